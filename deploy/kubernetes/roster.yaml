# Three Roster voters. They need PostgreSQL and the secrets roster, roster-store and roster-tls: see docs/operations/kubernetes.md.

# The name of this service resolves to all pods, which makes it the list of seeds.
apiVersion: v1
kind: Service
metadata:
  name: roster-headless
  labels:
    app.kubernetes.io/name: roster
spec:
  clusterIP: None
  # A node must find the others before it is ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: roster
  ports:
    - {name: gossip, port: 7001, protocol: UDP}
    - {name: gossip-tcp, port: 7001}
    - {name: link, port: 7101}
    - {name: admin, port: 7201}
    - {name: hazelcast, port: 7301}
---
# Clients connect to roster:7101 and learn the addresses of the other pods from that node.
apiVersion: v1
kind: Service
metadata:
  name: roster
  labels:
    app.kubernetes.io/name: roster
spec:
  selector:
    app.kubernetes.io/name: roster
  ports:
    - {name: link, port: 7101, targetPort: link}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: roster
  labels:
    app.kubernetes.io/name: roster
spec:
  serviceName: roster-headless
  replicas: 3
  # One voter alone never becomes ready, so the second must not wait for it.
  podManagementPolicy: Parallel
  # A rolling update could then stop a voter while another is down. Use the script ../registry/update-voters.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: roster
  template:
    metadata:
      labels:
        app.kubernetes.io/name: roster
    spec:
      # SIGTERM drains the node, so there is no preStop hook. This period exceeds roster.stop.drain plus roster.stop.rest.
      terminationGracePeriodSeconds: 45
      # A service named roster-admin would otherwise set ROSTER_ADMIN_PORT, which is an option of the node.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      # On separate machines, one failure takes only one voter, and the workers of one node.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: roster
      containers:
        - name: roster
          image: roster
          args: [node, --wait-for-quorum]
          env:
            - name: ROSTER_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ROSTER_LISTEN_ADVERTISE
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - {name: ROSTER_LISTEN_BIND, value: 0.0.0.0}
            - {name: ROSTER_ADMIN_BIND, value: 0.0.0.0}
            - {name: ROSTER_CLUSTER_SEEDS, value: "roster-headless:7001"}
            - {name: ROSTER_QUORUM_VOTERS, value: "roster-0,roster-1,roster-2"}
            - {name: ROSTER_CLUSTER_SECRET_FILE, value: /etc/roster/secrets/secret}
            - {name: ROSTER_ADMIN_TOKEN_FILE, value: /etc/roster/secrets/token}
            # In a secret of its own, which Prometheus can mount without getting those above.
            - name: ROSTER_ADMIN_METRICS_TOKEN
              valueFrom:
                secretKeyRef: {name: roster-metrics, key: metrics-token, optional: true}
            - {name: ROSTER_CLUSTER_CERTS, value: /etc/roster/tls}
            - {name: ROSTER_DATA_DIR, value: /var/lib/roster}
            # Set these two to your database and its user.
            - {name: ROSTER_STORE, value: "jdbc:postgresql://postgres:5432/roster"}
            - {name: ROSTER_STORE_USER, value: roster}
            - {name: ROSTER_STORE_PASSWORD_FILE, value: /etc/roster/store/password}
          ports:
            - {name: gossip, containerPort: 7001, protocol: UDP}
            # Without its protocol, Kustomize would merge this port with the one above.
            - {name: gossip-tcp, containerPort: 7001, protocol: TCP}
            - {name: link, containerPort: 7101}
            - {name: admin, containerPort: 7201}
            - {name: hazelcast, containerPort: 7301}
          # With certificates, the admin port accepts only HTTPS from outside the pod.
          startupProbe:
            httpGet: {path: /health/live, port: admin, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # The disruption budget counts ready pods. A voter that cannot vote, as with a full disk, must not be one.
          readinessProbe:
            httpGet: {path: "/health/ready?voting=1", port: admin, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 2
            failureThreshold: 3
          # Not /health/ready: a network fault would then restart nodes that recover by themselves.
          livenessProbe:
            httpGet: {path: /health/live, port: admin, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # The heap is half of the memory limit. There is no CPU limit: other nodes declare a throttled node dead.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: secrets, mountPath: /etc/roster/secrets, readOnly: true}
            - {name: store, mountPath: /etc/roster/store, readOnly: true}
            - {name: tls, mountPath: /etc/roster/tls, readOnly: true}
            - {name: data, mountPath: /var/lib/roster}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # Mode 288 is 0440. With items, a missing key stops the pod with an event that names it.
        - name: secrets
          secret:
            secretName: roster
            defaultMode: 288
            items:
              - {key: secret, path: secret}
              - {key: token, path: token}
        - name: store
          secret:
            secretName: roster-store
            defaultMode: 288
            items:
              - {key: password, path: password}
        - name: tls
          secret:
            secretName: roster-tls
            defaultMode: 288
            items:
              - {key: tls.crt, path: tls.crt}
              - {key: tls.key, path: tls.key}
              - {key: ca.crt, path: ca.crt}
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi # twice the heap, for snapshots of the voters' log
  # Known addresses, rotated gossip keys and a voter's log. The workers are in the database.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
---
# Evictions take one node at a time, so that the others keep the quorum and take over its workers.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: roster
  labels:
    app.kubernetes.io/name: roster
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: roster
---
# Only nodes reach gossip and Hazelcast. The link port needs a certificate, and the admin port a token.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: roster
  labels:
    app.kubernetes.io/name: roster
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: roster
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: roster
    - from:
        - namespaceSelector: {}
      ports:
        - port: link
        - port: admin
