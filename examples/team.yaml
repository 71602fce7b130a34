# A Chroma for a team: tokens, TLS, backups and the gateway. docs/start/tutorial.md creates its two Secrets.
# Alerts are installed once for the whole cluster: see docs/guides/monitoring.md.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: team
  namespace: default
spec:
  image: docker.io/chromadb/chroma:1.5.9
  # Enough for half a million vectors with 384 dimensions: see docs/guides/capacity.md.
  storage:
    size: 10Gi
    maxSize: 100Gi
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}
  maxMemory: 8Gi
  access:
    clients:
    - name: app # The Secret team-client-app gets its token, the address and the CA.
    tlsSecret: {name: team-tls}
  gateway: {replicas: 2}
  backup:
    schedule: "0 3 * * *"
    repositorySecret: {name: team-backup}
    continuous: {} # Saves new writes every 10 seconds.
    keep: {last: 3, daily: 7, weekly: 4, monthly: 6}
