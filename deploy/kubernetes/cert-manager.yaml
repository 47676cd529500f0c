# Optional: cert-manager creates and renews the secrets roster-tls, for nodes, and roster-client-tls, for clients.
# Nodes do not verify host names, so the authority must sign only for this cluster.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: roster-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: roster-authority
spec:
  isCA: true
  commonName: roster-authority
  secretName: roster-authority
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: roster-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: roster
spec:
  ca:
    secretName: roster-authority
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: roster
spec:
  commonName: roster
  dnsNames: [roster]
  secretName: roster-tls
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8}
  issuerRef: {name: roster}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: roster-client
spec:
  commonName: roster-client
  secretName: roster-client-tls
  # Without server auth, a client cannot act as a node.
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8}
  issuerRef: {name: roster}
