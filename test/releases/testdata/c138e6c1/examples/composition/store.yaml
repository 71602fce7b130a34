# What an application team writes. It gets the Chroma shop-vectors.
apiVersion: platform.example.org/v1alpha1
kind: VectorStore
metadata:
  name: shop
spec:
  size: 1Gi
