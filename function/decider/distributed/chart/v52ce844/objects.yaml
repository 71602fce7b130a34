# The objects that the fn-consumers have beside those of 93652ec, or that differ.
apiVersion: chroma.cluster/v1
kind: MemberList
metadata: {name: fn-consumer-memberlist}
spec:
  members: []
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: fn-consumer-memberlist-writer}
rules:
  - apiGroups: [chroma.cluster]
    resourceNames: [fn-consumer-memberlist]
    resources: [memberlists]
    verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: fn-consumer-memberlist-reader}
rules:
  - {apiGroups: [chroma.cluster], resources: [memberlists], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-fn-consumer-memberlist-writer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: fn-consumer-memberlist-writer}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: work-queue-service-fn-consumer-memberlist-reader}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: fn-consumer-memberlist-reader}
subjects: [{kind: ServiceAccount, name: work-queue-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: fn-consumer}
spec:
  replicas: 1
  selector: {matchLabels: {app: fn-consumer}}
  template:
    metadata: {labels: {app: fn-consumer, member-type: fn-consumer}}
    spec:
      serviceAccountName: fn-consumer-service-account
      topologySpreadConstraints:
        - labelSelector: {matchLabels: {member-type: fn-consumer}}
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: fn-consumer
          image: fn-consumer-service
          imagePullPolicy: IfNotPresent
          env:
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: RUST_BACKTRACE, value: "1"}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: AWS_REGION, value: "${region}"}
            - {name: AWS_ENDPOINT_URL, value: "${endpoint}"}
            - {name: CHROMA_FN_CONSUMER_SERVICE__MY_MEMBER_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          ports: [{name: grpc, containerPort: 50051, protocol: TCP}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051}, periodSeconds: 1}
          resources: {limits: {cpu: 200m, memory: 768Mi}, requests: {cpu: 200m, memory: 384Mi}}
          volumeMounts: [{name: fn-consumer-config, mountPath: /config/}]
      volumes:
        - {name: fn-consumer-config, configMap: {name: fn-consumer-config}}
