# Turns ../kubernetes/roster.yaml into a registry, with an HTTP port and without a database.
# It needs the secrets roster, roster-http and roster-tls: see docs/operations/kubernetes.md.
#
#   kubectl apply -k deploy/registry

resources: [../kubernetes]

# Set this to your image.
images:
  - {name: roster, newName: registry.example/roster, newTag: "1"}

patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: roster
      spec:
        template:
          spec:
            # The loss of a machine with two voters would stop all grants, so this needs three machines.
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/name: roster
            containers:
              - name: roster
                env:
                  # The prefixes of the names and locks that clients with a certificate may own.
                  - {name: ROSTER_CLUSTER_CLIENT_OWNS, value: "*"}
                  - {name: ROSTER_HTTP_BIND, value: 0.0.0.0}
                  - {name: ROSTER_HTTP_PORT, value: "7401"}
                  - {name: ROSTER_HTTP_TOKENS_FILE, value: /etc/roster/http/http-tokens.jsonl}
                  - {name: ROSTER_STORE, $patch: delete}
                  - {name: ROSTER_STORE_USER, $patch: delete}
                  - {name: ROSTER_STORE_PASSWORD_FILE, $patch: delete}
                volumeMounts:
                  - {name: http, mountPath: /etc/roster/http, readOnly: true}
                  - {mountPath: /etc/roster/store, $patch: delete}
            volumes:
              - name: http
                secret:
                  secretName: roster-http
                  defaultMode: 288
                  items:
                    - {key: http-tokens.jsonl, path: http-tokens.jsonl}
              - {name: store, $patch: delete}
  - target: {kind: StatefulSet}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: https, containerPort: 7401}}
  - target: {kind: Service, name: roster}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: https, port: 7401, targetPort: https}}
  - target: {kind: NetworkPolicy}
    patch: |
      - {op: add, path: /spec/ingress/1/ports/-, value: {port: https}}
