--- # serviceaccount-sysdb-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-serviceaccount
  namespace: worker
--- # serviceaccount-rust-frontend-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-frontend-service-serviceaccount
  namespace: worker
--- # service-rust-frontend-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-frontend-service
  namespace: worker
spec:
  ports:
  - name: server-port
    port: 8000
    targetPort: 8000
  selector:
    app: rust-frontend-service
  type: ClusterIP
--- # service-sysdb
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb
  namespace: worker
spec:
  ports:
  - name: grpc
    port: 50051
    targetPort: grpc
  selector:
    app: sysdb
  type: ClusterIP
--- # serviceaccount-rust-log-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-log-service-serviceaccount
  namespace: worker
--- # memberlist-rust-log-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-log-service-memberlist
  namespace: worker
spec:
  members: []
--- # service-rust-log-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-log-service
  namespace: worker
spec:
  clusterIP: None
  ports:
  - name: server-port
    port: 50051
    targetPort: 50051
  selector:
    app: rust-log-service
  type: ClusterIP
--- # serviceaccount-query-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service-serviceaccount
  namespace: worker
--- # memberlist-query-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service-memberlist
  namespace: worker
spec:
  members: []
--- # service-query-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service
  namespace: worker
spec:
  clusterIP: None
  ports:
  - name: query-service-server-port
    port: 50051
    targetPort: 50051
  selector:
    app: query-service
  type: ClusterIP
--- # serviceaccount-compaction-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service-serviceaccount
  namespace: worker
--- # memberlist-compaction-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service-memberlist
  namespace: worker
spec:
  members: []
--- # serviceaccount-garbage-collector-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collector-serviceaccount
  namespace: worker
--- # memberlist-garbage-collection-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collection-service-memberlist
  namespace: worker
spec:
  members: []
--- # serviceaccount-work-queue-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: work-queue-service-serviceaccount
  namespace: worker
--- # service-work-queue-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: work-queue-service
  namespace: worker
spec:
  ports:
  - name: grpc
    port: 50051
    targetPort: 50051
  selector:
    app: work-queue-service
--- # serviceaccount-fn-consumer-service-account
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer-service-account
  namespace: worker
--- # service-fn-consumer
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer
  namespace: worker
spec:
  ports:
  - name: grpc
    port: 50051
    targetPort: 50051
  selector:
    app: fn-consumer
--- # role-pod-watcher
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: pod-watcher
  namespace: worker
rules:
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - watch
--- # role-lease-watcher
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: lease-watcher
  namespace: worker
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - get
  - create
  - watch
  - update
  - delete
--- # role-query-service-memberlist-readerwriter
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service-memberlist-readerwriter
  namespace: worker
rules:
- apiGroups:
  - chroma.cluster
  resources:
  - memberlists
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
--- # role-compaction-service-memberlist-readerwriter
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service-memberlist-readerwriter
  namespace: worker
rules:
- apiGroups:
  - chroma.cluster
  resources:
  - memberlists
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
--- # role-garbage-collection-service-memberlist-readerwriter
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collection-service-memberlist-readerwriter
  namespace: worker
rules:
- apiGroups:
  - chroma.cluster
  resources:
  - memberlists
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
--- # role-rust-log-service-memberlist-readerwriter
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-log-service-memberlist-readerwriter
  namespace: worker
rules:
- apiGroups:
  - chroma.cluster
  resources:
  - memberlists
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
--- # memberlist-fn-consumer-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer-memberlist
  namespace: worker
spec:
  members: []
--- # role-fn-consumer-memberlist-writer
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer-memberlist-writer
  namespace: worker
rules:
- apiGroups:
  - chroma.cluster
  resourceNames:
  - fn-consumer-memberlist
  resources:
  - memberlists
  verbs:
  - get
  - update
  - patch
--- # role-fn-consumer-memberlist-reader
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer-memberlist-reader
  namespace: worker
rules:
- apiGroups:
  - chroma.cluster
  resources:
  - memberlists
  verbs:
  - get
  - list
  - watch
--- # rolebinding-sysdb-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-serviceaccount-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-query-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service-serviceaccount-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: query-service-serviceaccount
  namespace: worker
--- # rolebinding-compaction-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service-serviceaccount-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: compaction-service-serviceaccount
  namespace: worker
--- # rolebinding-garbage-collector-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collector-serviceaccount-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: garbage-collector-serviceaccount
  namespace: worker
--- # rolebinding-rust-frontend-service-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-frontend-service-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: rust-frontend-service-serviceaccount
  namespace: worker
--- # rolebinding-fn-consumer-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer-service-serviceaccount-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: fn-consumer-service-account
  namespace: worker
--- # rolebinding-work-queue-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: work-queue-service-serviceaccount-rolebinding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: work-queue-service-serviceaccount
  namespace: worker
--- # rolebinding-sysdb-serviceaccount-lease-watcher-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-serviceaccount-lease-watcher-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lease-watcher
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-sysdb-query-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-query-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-sysdb-compaction-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-compaction-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: compaction-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-sysdb-garbage-collection-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-garbage-collection-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: garbage-collection-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-sysdb-rust-log-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-rust-log-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rust-log-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-query-service-query-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service-query-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: query-service-serviceaccount
  namespace: worker
--- # rolebinding-compaction-service-compaction-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service-compaction-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: compaction-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: compaction-service-serviceaccount
  namespace: worker
--- # rolebinding-garbage-collection-service-garbage-collection-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collection-service-garbage-collection-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: garbage-collection-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: garbage-collector-serviceaccount
  namespace: worker
--- # rolebinding-rust-frontend-service-query-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-frontend-service-query-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: rust-frontend-service-serviceaccount
  namespace: worker
--- # rolebinding-rust-frontend-service-rust-log-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-frontend-service-rust-log-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rust-log-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: rust-frontend-service-serviceaccount
  namespace: worker
--- # rolebinding-fn-consumer-rust-log-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer-rust-log-service-memberlist-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rust-log-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: fn-consumer-service-account
  namespace: worker
--- # rolebinding-query-service-memberlist-readerwriter-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service-memberlist-readerwriter-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: default
  namespace: worker
--- # rolebinding-compaction-service-memberlist-readerwriter-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service-memberlist-readerwriter-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: compaction-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: default
  namespace: worker
--- # rolebinding-garbage-collection-service-memberlist-readerwriter-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collection-service-memberlist-readerwriter-binding
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: garbage-collection-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: default
  namespace: worker
--- # rolebinding-sysdb-fn-consumer-memberlist-writer
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-fn-consumer-memberlist-writer
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fn-consumer-memberlist-writer
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: worker
--- # rolebinding-work-queue-service-fn-consumer-memberlist-reader
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: work-queue-service-fn-consumer-memberlist-reader
  namespace: worker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fn-consumer-memberlist-reader
subjects:
- kind: ServiceAccount
  name: work-queue-service-serviceaccount
  namespace: worker
--- # job-sysdb-migration-52ce844
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    chroma.chromadotnet.org/user-hash: b36b55b4bed2038492b2c0873637f961
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb-migration-52ce844
  namespace: worker
spec:
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/postgres-credentials-checksum: 8ba1af16
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: sysdb-migration
    spec:
      containers:
      - args:
        - migrate
        - apply
        - --url
        - postgres://$(POSTGRES_USERNAME):$(POSTGRES_PASSWORD)@10.0.0.5:6432/sysdb?sslmode=disable
        env:
        - name: OPTL_TRACING_ENDPOINT
          value: otel-collector.worker.svc.cluster.local:4317
        - name: POSTGRES_USERNAME
          valueFrom:
            secretKeyRef:
              key: username
              name: postgres
        - name: POSTGRES_PASSWORD
          valueFrom:
            secretKeyRef:
              key: password
              name: postgres
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        image: mirror.example.com:5000/chroma/sysdb-migration:52ce844
        imagePullPolicy: IfNotPresent
        name: migration
      enableServiceLinks: false
      restartPolicy: OnFailure
--- # deployment-sysdb
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: b7c674a55e21716a6f3d6d0cbcd26ea3
    chroma.chromadotnet.org/user-hash: b36b55b4bed2038492b2c0873637f961
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: sysdb
  namespace: worker
spec:
  replicas: 1
  selector:
    matchLabels:
      app: sysdb
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/postgres-credentials-checksum: 8ba1af16
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: sysdb
    spec:
      containers:
      - command:
        - /bin/sh
        - -c
        - coordinator coordinator --bucket-name=sysdb.chroma --create-bucket-if-not-exists=false
          --db-address=10.0.0.5 --db-name=sysdb --db-port=6432 --kubernetes-namespace=worker
          --password="$POSTGRES_PASSWORD" --read-db-address=10.0.0.5 --s3-access-key-id=
          --s3-endpoint=http://10.43.119.132:8333 --s3-force-path-style=true --s3-region=us-east-1
          --s3-secret-access-key= --ssl-mode=disable --username="$POSTGRES_USERNAME"
          --version-file-enabled=true
        env:
        - name: OPTL_TRACING_ENDPOINT
          value: otel-collector.worker.svc.cluster.local:4317
        - name: POSTGRES_USERNAME
          valueFrom:
            secretKeyRef:
              key: username
              name: postgres
        - name: POSTGRES_PASSWORD
          valueFrom:
            secretKeyRef:
              key: password
              name: postgres
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        image: mirror.example.com:5000/chroma/sysdb-service:52ce844
        imagePullPolicy: IfNotPresent
        name: sysdb
        ports:
        - containerPort: 50051
          name: grpc
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50051
          periodSeconds: 1
        resources:
          limits:
            cpu: 100m
            memory: 384Mi
          requests:
            cpu: 100m
            memory: 128Mi
      enableServiceLinks: false
      serviceAccountName: sysdb-serviceaccount
--- # statefulset-rust-log-service
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 986b0236f9e3f73d84a57ab8c9f1bed4
    chroma.chromadotnet.org/user-hash: eac1cb917f7f9dd2f7d570ae2393de9a
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-log-service
  namespace: worker
spec:
  replicas: 1
  selector:
    matchLabels:
      app: rust-log-service
  serviceName: rust-log-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 10a0f5ee1766f08fa5b71ffa27562010f6223bf54538625d839523bfb518307e
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: rust-log-service
        member-type: rust-log-service
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: rust-log-service
              topologyKey: kubernetes.io/hostname
            weight: 10
      containers:
      - env:
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: CHROMA_LOG_SERVICE__MY_MEMBER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: AWS_REGION
          value: us-east-1
        - name: AWS_ENDPOINT_URL
          value: http://10.43.119.132:8333
        image: mirror.example.com:5000/chroma/rust-log-service:52ce844
        imagePullPolicy: IfNotPresent
        name: rust-log-service
        ports:
        - containerPort: 50051
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50051
          periodSeconds: 5
        resources:
          limits:
            cpu: 200m
            memory: 768Mi
          requests:
            cpu: 200m
            memory: 512Mi
        volumeMounts:
        - mountPath: /config/
          name: rust-log-service-config
        - mountPath: /cache/
          name: rust-log-service-cache
      enableServiceLinks: false
      serviceAccountName: rust-log-service-serviceaccount
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            member-type: rust-log-service
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: rust-log-service-config
        name: rust-log-service-config
      - hostPath:
          path: /local/cache/chroma-log-service
          type: DirectoryOrCreate
        name: rust-log-service-cache
--- # statefulset-query-service
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 1a0b163d71a0d2345d853fb5a1f92a92
    chroma.chromadotnet.org/user-hash: 7b55b276666fafe614540034a231eb70
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: query-service
  namespace: worker
spec:
  replicas: 2
  selector:
    matchLabels:
      app: query-service
  serviceName: query-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 10a0f5ee1766f08fa5b71ffa27562010f6223bf54538625d839523bfb518307e
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: query-service
        member-type: query-service
    spec:
      containers:
      - env:
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: RUST_BACKTRACE
          value: "1"
        - name: _RJEM_MALLOC_CONF
          value: prof:true,prof_active:true,lg_prof_sample:19
        - name: CHROMA_QUERY_SERVICE__MY_MEMBER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: AWS_REGION
          value: us-east-1
        - name: AWS_ENDPOINT_URL
          value: http://10.43.119.132:8333
        image: mirror.example.com:5000/chroma/query-service:52ce844
        imagePullPolicy: IfNotPresent
        name: query-service
        ports:
        - containerPort: 50051
        - containerPort: 6060
          name: pprof
          protocol: TCP
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50051
            service: chroma.QueryExecutor
          periodSeconds: 1
        resources:
          limits:
            cpu: 100m
            memory: 1Gi
          requests:
            cpu: 100m
            memory: 512Mi
        volumeMounts:
        - mountPath: /config/
          name: query-service-config
        - mountPath: /cache/
          name: query-service-cache
      enableServiceLinks: false
      serviceAccountName: query-service-serviceaccount
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            member-type: query-service
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: query-service-config
        name: query-service-config
      - hostPath:
          path: /local/cache/chroma-query-service
          type: DirectoryOrCreate
        name: query-service-cache
  updateStrategy:
    type: RollingUpdate
--- # statefulset-compaction-service
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: d3a6c55952464e0f3f39cbd118698ae1
    chroma.chromadotnet.org/user-hash: 7b55b276666fafe614540034a231eb70
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: compaction-service
  namespace: worker
spec:
  replicas: 2
  selector:
    matchLabels:
      app: compaction-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 10a0f5ee1766f08fa5b71ffa27562010f6223bf54538625d839523bfb518307e
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: compaction-service
        member-type: compaction-service
    spec:
      containers:
      - env:
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: RUST_BACKTRACE
          value: "1"
        - name: CHROMA_COMPACTION_SERVICE__MY_MEMBER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: AWS_REGION
          value: us-east-1
        - name: AWS_ENDPOINT_URL
          value: http://10.43.119.132:8333
        image: mirror.example.com:5000/chroma/compactor-service:52ce844
        imagePullPolicy: IfNotPresent
        name: compaction-service
        ports:
        - containerPort: 50051
        - containerPort: 6060
          name: pprof
          protocol: TCP
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50051
          periodSeconds: 1
        resources:
          limits:
            cpu: 200m
            memory: 1536Mi
          requests:
            cpu: 200m
            memory: 768Mi
        volumeMounts:
        - mountPath: /config/
          name: compaction-service-config
        - mountPath: /cache/
          name: compaction-service-cache
      enableServiceLinks: false
      serviceAccountName: compaction-service-serviceaccount
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            member-type: compaction-service
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: compaction-service-config
        name: compaction-service-config
      - hostPath:
          path: /local/cache/chroma-compaction-service
          type: DirectoryOrCreate
        name: compaction-service-cache
--- # statefulset-garbage-collector
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 205748e95ab3c1d2f130c44ffd8e5f7c
    chroma.chromadotnet.org/user-hash: 7b55b276666fafe614540034a231eb70
  labels:
    app: garbage-collector
    chroma.chromadotnet.org/chroma: demo
  name: garbage-collector
  namespace: worker
spec:
  replicas: 1
  selector:
    matchLabels:
      app: garbage-collector
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 10a0f5ee1766f08fa5b71ffa27562010f6223bf54538625d839523bfb518307e
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: garbage-collector
        member-type: garbage-collection-service
    spec:
      containers:
      - env:
        - name: _RJEM_MALLOC_CONF
          value: prof:true,prof_active:true,lg_prof_sample:19
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: CHROMA_GC_MY_MEMBER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: AWS_REGION
          value: us-east-1
        - name: AWS_ENDPOINT_URL
          value: http://10.43.119.132:8333
        image: mirror.example.com:5000/chroma/garbage-collector-service:52ce844
        imagePullPolicy: IfNotPresent
        name: garbage-collector
        ports:
        - containerPort: 6060
          name: pprof
          protocol: TCP
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50055
          periodSeconds: 1
        resources:
          limits:
            cpu: 100m
            memory: 1Gi
          requests:
            cpu: 100m
            memory: 512Mi
        volumeMounts:
        - mountPath: /config/
          name: garbage-collector-config
        - mountPath: /cache/
          name: garbage-collector-cache
      enableServiceLinks: false
      serviceAccountName: garbage-collector-serviceaccount
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            member-type: garbage-collection-service
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: garbage-collector-config
        name: garbage-collector-config
      - hostPath:
          path: /local/cache/chroma-garbage-collector
          type: DirectoryOrCreate
        name: garbage-collector-cache
--- # statefulset-work-queue-service
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 22a34dcf4898ebab89a9af83e3f37dfd
    chroma.chromadotnet.org/user-hash: 7b55b276666fafe614540034a231eb70
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: work-queue-service
  namespace: worker
spec:
  replicas: 1
  selector:
    matchLabels:
      app: work-queue-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 10a0f5ee1766f08fa5b71ffa27562010f6223bf54538625d839523bfb518307e
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: work-queue-service
    spec:
      containers:
      - env:
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: RUST_BACKTRACE
          value: "1"
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: AWS_REGION
          value: us-east-1
        - name: AWS_ENDPOINT_URL
          value: http://10.43.119.132:8333
        image: mirror.example.com:5000/chroma/work-queue-service:52ce844
        imagePullPolicy: IfNotPresent
        name: work-queue-service
        ports:
        - containerPort: 50051
          name: grpc
          protocol: TCP
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50051
            service: chroma.WorkQueueService
          periodSeconds: 1
        resources:
          limits:
            cpu: 200m
            memory: 512Mi
          requests:
            cpu: 200m
            memory: 256Mi
        volumeMounts:
        - mountPath: /config/
          name: work-queue-service-config
      enableServiceLinks: false
      serviceAccountName: work-queue-service-serviceaccount
      volumes:
      - configMap:
          name: work-queue-service-config
        name: work-queue-service-config
--- # deployment-fn-consumer
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: f9012d0c3d939aa36b39bb1604469f4b
    chroma.chromadotnet.org/user-hash: 0ca7b002bb4163e0c4f1e12fc6b76ddc
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: fn-consumer
  namespace: worker
spec:
  replicas: 1
  selector:
    matchLabels:
      app: fn-consumer
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 10a0f5ee1766f08fa5b71ffa27562010f6223bf54538625d839523bfb518307e
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: fn-consumer
        member-type: fn-consumer
    spec:
      containers:
      - env:
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: RUST_BACKTRACE
          value: "1"
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: accessKeyId
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: secretAccessKey
              name: bucket
        - name: AWS_REGION
          value: us-east-1
        - name: AWS_ENDPOINT_URL
          value: http://10.43.119.132:8333
        - name: CHROMA_FN_CONSUMER_SERVICE__MY_MEMBER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        image: mirror.example.com:5000/chroma/fn-consumer-service:52ce844
        imagePullPolicy: IfNotPresent
        name: fn-consumer
        ports:
        - containerPort: 50051
          name: grpc
          protocol: TCP
        readinessProbe:
          failureThreshold: 30
          grpc:
            port: 50051
          periodSeconds: 1
        resources:
          limits:
            cpu: 200m
            memory: 768Mi
          requests:
            cpu: 200m
            memory: 384Mi
        volumeMounts:
        - mountPath: /config/
          name: fn-consumer-config
      enableServiceLinks: false
      nodeSelector:
        pool: background
      serviceAccountName: fn-consumer-service-account
      tolerations:
      - effect: NoExecute
        key: spot
        operator: Exists
        tolerationSeconds: 60
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            member-type: fn-consumer
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: fn-consumer-config
        name: fn-consumer-config
--- # deployment-rust-frontend-service
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 7d22973b1bca7305060d866390dc2cbf
    chroma.chromadotnet.org/user-hash: 196e2756512b7d868ad7aa359bb0299c
  labels:
    chroma.chromadotnet.org/chroma: demo
  name: rust-frontend-service
  namespace: worker
spec:
  replicas: 1
  selector:
    matchLabels:
      app: rust-frontend-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 542b6cc3803ed280530db7f37ca7322c28b46054073edf49a493562f7d0ebe16
      labels:
        app: rust-frontend-service
    spec:
      containers:
      - command:
        - chroma
        - run
        - $(CONFIG_PATH)
        env:
        - name: CONFIG_PATH
          value: /config/config.yaml
        - name: RUST_BACKTRACE
          value: 'value: "1"'
        image: mirror.example.com:5000/chroma/rust-frontend-service-oss:52ce844
        imagePullPolicy: IfNotPresent
        name: rust-frontend-service
        ports:
        - containerPort: 8000
        readinessProbe:
          failureThreshold: 30
          httpGet:
            path: /api/v2/healthcheck
            port: 8000
          periodSeconds: 1
        resources:
          limits:
            cpu: 100m
            memory: 768Mi
          requests:
            cpu: 100m
            memory: 256Mi
        volumeMounts:
        - mountPath: /config/
          name: rust-frontend-service-config
      enableServiceLinks: false
      serviceAccountName: rust-frontend-service-serviceaccount
      volumes:
      - configMap:
          name: rust-frontend-service-config
        name: rust-frontend-service-config
