# VecturaDB, a fork of Chroma. To move an existing Chroma with its data, change its image. docs/guides/vecturadb.md has the steps.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectura
  namespace: default
spec:
  image: ghcr.io/vecturadb/vecturadb:1.0.0-preview.3
  storage:
    size: 10Gi
  resources:
    limits: {memory: 2Gi}
