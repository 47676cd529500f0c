# Turns ../kubernetes/roster.yaml into a registry of three voters, with TLS and without a database.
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
        # One voter alone never becomes ready, so the second must not wait for it.
        podManagementPolicy: Parallel
        # A rolling update would then stop a voter while another is down. Use the script update-voters.
        updateStrategy: {type: OnDelete}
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
                args: [node, --wait-for-quorum]
                # The disruption budget counts ready pods. A voter that cannot vote, as with a full disk, must not be one.
                readinessProbe:
                  httpGet: {path: "/health/ready?voting=1", port: admin, scheme: HTTPS}
                env:
                  - {name: ROSTER_QUORUM_VOTERS, value: "roster-0,roster-1,roster-2"}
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
