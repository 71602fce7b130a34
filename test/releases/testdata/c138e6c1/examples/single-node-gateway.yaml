# A single-node Chroma whose clients notice no restart: a gateway holds their requests until the server is back.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: patient
  namespace: default
spec:
  storage:
    size: 10Gi
  resources:
    limits: {memory: 2Gi}
  gateway:
    replicas: 2
    holdTimeout: 60s # after that, a client gets 503
