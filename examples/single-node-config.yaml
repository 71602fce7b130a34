# A single-node Chroma with its own image, configuration, Service and scheduling.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: search
  namespace: default
spec:
  image: docker.io/chromadb/chroma:1.5.9
  imagePullPolicy: IfNotPresent
  storage:
    size: 50Gi
    storageClass: fast-ssd # cannot change later; leave it out for the default class
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 8Gi}
  config:
    maxPayloadSizeBytes: 104857600 # 100 MiB
    corsAllowOrigins:
    - https://app.example.com
    - http://localhost:3000
  access: # without tokens, everyone who reaches the load balancer could delete the data
    tokensSecret: {name: search-tokens}
  service:
    type: LoadBalancer
    annotations:
      service.beta.kubernetes.io/aws-load-balancer-scheme: internal
      service.beta.kubernetes.io/aws-load-balancer-type: external
  pvcDeletionPolicy: Retain # Delete also deletes the PVC
  nodeSelector:
    kubernetes.io/arch: amd64
  tolerations:
  - key: dedicated
    operator: Equal
    value: search
    effect: NoSchedule
  priorityClassName: search-critical
