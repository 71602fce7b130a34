# A PVC that a Chroma of this name has retained: Chroma 1.5.9 has run on it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: demo-1
  namespace: default
  labels:
    app.kubernetes.io/managed-by: chroma-operator
    chroma.chromadotnet.org/chroma: demo
  annotations:
    chroma.chromadotnet.org/data-version: 1.5.9
    chroma.chromadotnet.org/data-product: chroma
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: standard
  resources:
    requests:
      storage: 10Gi
