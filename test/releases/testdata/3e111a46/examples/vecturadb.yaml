# VecturaDB, a fork of Chroma, on a claim of its own. A Chroma moves to it, with its data, when its image is changed to
# this one, along the passages that were tried.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectura
  namespace: default
spec:
  image: ghcr.io/vecturadb/vecturadb:1.0.0-preview.3
  storage:
    size: 10Gi
