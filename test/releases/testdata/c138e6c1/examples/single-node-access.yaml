# A single-node Chroma that only clients with a token can use. First create the tokens. A client whose name begins with reader. can only read:
#   kubectl create secret generic demo-tokens --from-literal=api="$(openssl rand -hex 32)" --from-literal=reader.report="$(openssl rand -hex 32)"
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: protected
  namespace: default
spec:
  storage:
    size: 10Gi
  resources:
    limits: {memory: 2Gi}
  exactSearch: true # fast searches within one user or one file
  access:
    tokensSecret: {name: demo-tokens}
    # tlsSecret: {name: demo-tls} # of type kubernetes.io/tls, for example from cert-manager
    allowFrom: # only Pods with this label can connect, if the cluster's network enforces NetworkPolicies
    - podSelector: {matchLabels: {app: api}}
