# VecturaDB, a fork of Chroma. To move an existing Chroma with its data, change its image. docs/compatibility.md lists the versions
# that allow this.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectura
  namespace: default
spec:
  image: ghcr.io/vecturadb/vecturadb:1.0.0-preview.3
  storage:
    size: 10Gi
