# A single-node Chroma that only clients with a token can use. The Secrets protected-client-api and protected-client-report get the tokens.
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
  access:
    clients:
    - name: api
    - {name: report, readOnly: true}
    # tlsSecret: {name: demo-tls} # of type kubernetes.io/tls, for example from cert-manager
    allowFrom: # only Pods with this label can connect, if the cluster's network enforces NetworkPolicies
    - podSelector: {matchLabels: {app: api}}
