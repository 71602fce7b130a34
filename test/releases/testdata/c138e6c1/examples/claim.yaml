# A Chroma as a Crossplane claim, for clusters with configuration-chroma-claims. Crossplane creates an XChroma from it, like
# claim-xchroma.yaml. To create the namespace first: kubectl create namespace team-a
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: demo
  namespace: team-a
spec:
  compositionUpdatePolicy: Automatic
  storage:
    size: 10Gi
  resources:
    limits: {memory: 2Gi}
