# The same kind as a claim, on clusters that install apis/claims instead of apis/chroma. The objects are named after the
# claim and live in its namespace. Crossplane makes the XR of claim-xchroma.yaml from it.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: demo
  namespace: team-a
spec:
  compositionUpdatePolicy: Automatic
  storage:
    size: 10Gi
