# A large distributed Chroma on AWS, with tokens, a gateway, backups, and resources and nodes for each component.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectors
  namespace: default
spec:
  mode: distributed
  access:
    tokensSecret:
      name: chroma-tokens
  gateway:
    replicas: 3
  backup: # docs/guides/backup.md says what the Secret has.
    schedule: "0 3 * * *"
    repositorySecret:
      name: vectors-backup
    keep: {daily: 7, weekly: 4}
  distributed:
    version: 52ce844
    postgres:
      host: sysdb.example.eu-west-1.rds.amazonaws.com
      database: sysdb
      sslMode: require
      credentialsSecret:
        name: chroma-postgres
    objectStorage:
      s3:
        bucket: example-vectors
        region: eu-west-1
        credentialsSecret:
          name: chroma-storage
    frontend:
      replicas: 3
      maxConcurrentRequests: 1000
    logService:
      replicas: 3
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: rust-log-service}}}
      resources:
        limits:
          cpu: "1"
          memory: 2Gi
    queryService:
      replicas: 6
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: query-service}}}
      resources:
        requests:
          cpu: "2"
          memory: 8Gi
          ephemeral-storage: 12Gi # For the cache. The default for this memory limit is 40Gi.
        limits:
          cpu: "4"
          memory: 16Gi
      nodeSelector:
        pool: query
      tolerations:
        - key: dedicated
          operator: Equal
          value: query
          effect: NoSchedule
    compactionService:
      replicas: 3
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: compaction-service}}}
      resources: # What kubectl chroma create gives 500,000 vectors with 384 dimensions, and more CPU.
        requests:
          cpu: "2"
          memory: 14Gi
        limits:
          cpu: "4"
          memory: 28Gi
    fnConsumer:
      nodeSelector:
        pool: background
