# A Chroma whose clients come from Git. No token is in Git: see docs/guides/tenants.md.
apiVersion: v1
kind: Namespace
metadata:
  name: team-a
---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: demo
  namespace: team-a
spec:
  image: docker.io/chromadb/chroma:1.5.9
  storage:
    size: 1Gi
  resources:
    limits: {memory: 2Gi}
  access:
    clients:
    - {name: shop, tenant: acme, database: shop}
