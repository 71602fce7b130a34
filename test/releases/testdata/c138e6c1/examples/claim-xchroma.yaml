# The XChroma that Crossplane creates from claim.yaml. Users create only the claim. To render this file, use the Composition in
# apis/claims.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: XChroma
metadata:
  name: demo-x7k2p
  labels:
    crossplane.io/claim-name: demo
    crossplane.io/claim-namespace: team-a
    crossplane.io/composite: demo-x7k2p
spec:
  claimRef:
    apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
    name: demo
    namespace: team-a
  compositionUpdatePolicy: Automatic
  storage:
    size: 10Gi
  resources:
    limits: {memory: 2Gi}
