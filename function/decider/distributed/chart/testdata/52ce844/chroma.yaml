# Words of the config files as names, a mirror of the images, and a store inside the cluster.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: demo
  namespace: worker
spec:
  mode: distributed
  distributed:
    version: 52ce844
    imageRegistry: mirror.example.com:5000/chroma
    postgres:
      host: 10.0.0.5
      port: 6432
      credentialsSecret: {name: postgres}
    objectStorage:
      s3:
        endpoint: http://10.43.119.132:8333
        bucket: sysdb.chroma
        credentialsSecret: {name: bucket}
    logService:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 10
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app: rust-log-service}}
    fnConsumer:
      nodeSelector: {pool: background}
      tolerations:
        - {key: spot, operator: Exists, effect: NoExecute, tolerationSeconds: 60}
