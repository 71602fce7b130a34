# A distributed Chroma with an existing Postgres and an existing S3 bucket. Create the two Secrets in the same namespace:
#   kubectl create secret generic chroma-postgres --from-literal=username=... --from-literal=password=...
#   kubectl create secret generic chroma-storage --from-literal=accessKeyId=... --from-literal=secretAccessKey=...
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectors
  namespace: default
spec:
  mode: distributed
  distributed:
    version: 52ce844
    postgres:
      host: postgres
      credentialsSecret:
        name: chroma-postgres
    objectStorage:
      s3:
        # The IP address of the store's Service. With a name, Chroma connects to <bucket>.<name>, which the cluster's DNS
        # does not resolve.
        endpoint: http://10.43.119.132:8333
        bucket: chroma-storage
        credentialsSecret:
          name: chroma-storage
    # Kubernetes does not replace these Pods on a lost Node, so each component needs two Nodes.
    logService:
      replicas: 2
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: rust-log-service}}}
    queryService:
      replicas: 2
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: query-service}}}
      resources:
        requests: {cpu: 250m, memory: 1Gi}
        limits: {memory: 2Gi}
    compactionService:
      replicas: 2
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: compaction-service}}}
      resources: # What kubectl chroma create gives 100,000 vectors with 384 dimensions.
        requests: {cpu: 500m, memory: 3Gi}
        limits: {memory: 6Gi}
