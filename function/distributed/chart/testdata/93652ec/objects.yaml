--- # serviceaccount-sysdb-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-serviceaccount
  namespace: "2026"
--- # serviceaccount-rust-frontend-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-frontend-service-serviceaccount
  namespace: "2026"
--- # service-rust-frontend-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-frontend-service
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: rust-log-service-serviceaccount
  namespace: "2026"
--- # memberlist-rust-log-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-log-service-memberlist
  namespace: "2026"
spec:
  members: []
--- # service-rust-log-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-log-service
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: query-service-serviceaccount
  namespace: "2026"
--- # memberlist-query-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: query-service-memberlist
  namespace: "2026"
spec:
  members: []
--- # service-query-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: query-service
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service-serviceaccount
  namespace: "2026"
--- # memberlist-compaction-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service-memberlist
  namespace: "2026"
spec:
  members: []
--- # serviceaccount-garbage-collector-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collector-serviceaccount
  namespace: "2026"
--- # memberlist-garbage-collection-service-memberlist
apiVersion: chroma.cluster/v1
kind: MemberList
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collection-service-memberlist
  namespace: "2026"
spec:
  members: []
--- # serviceaccount-work-queue-service-serviceaccount
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: work-queue-service-serviceaccount
  namespace: "2026"
--- # service-work-queue-service
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: work-queue-service
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: fn-consumer-service-account
  namespace: "2026"
--- # service-fn-consumer
apiVersion: v1
kind: Service
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: fn-consumer
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: pod-watcher
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: lease-watcher
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: query-service-memberlist-readerwriter
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service-memberlist-readerwriter
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collection-service-memberlist-readerwriter
  namespace: "2026"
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
    chroma.chromadotnet.org/chroma: numbers
  name: rust-log-service-memberlist-readerwriter
  namespace: "2026"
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
--- # rolebinding-sysdb-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-serviceaccount-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: "2026"
--- # rolebinding-query-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: query-service-serviceaccount-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: query-service-serviceaccount
  namespace: "2026"
--- # rolebinding-compaction-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service-serviceaccount-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: compaction-service-serviceaccount
  namespace: "2026"
--- # rolebinding-garbage-collector-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collector-serviceaccount-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: garbage-collector-serviceaccount
  namespace: "2026"
--- # rolebinding-rust-frontend-service-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-frontend-service-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: rust-frontend-service-serviceaccount
  namespace: "2026"
--- # rolebinding-fn-consumer-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: fn-consumer-service-serviceaccount-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: fn-consumer-service-account
  namespace: "2026"
--- # rolebinding-work-queue-service-serviceaccount-rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: work-queue-service-serviceaccount-rolebinding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-watcher
subjects:
- kind: ServiceAccount
  name: work-queue-service-serviceaccount
  namespace: "2026"
--- # rolebinding-sysdb-serviceaccount-lease-watcher-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-serviceaccount-lease-watcher-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lease-watcher
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: "2026"
--- # rolebinding-sysdb-query-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-query-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: "2026"
--- # rolebinding-sysdb-compaction-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-compaction-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: compaction-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: "2026"
--- # rolebinding-sysdb-garbage-collection-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-garbage-collection-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: garbage-collection-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: "2026"
--- # rolebinding-sysdb-rust-log-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-rust-log-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rust-log-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: sysdb-serviceaccount
  namespace: "2026"
--- # rolebinding-query-service-query-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: query-service-query-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: query-service-serviceaccount
  namespace: "2026"
--- # rolebinding-compaction-service-compaction-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service-compaction-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: compaction-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: compaction-service-serviceaccount
  namespace: "2026"
--- # rolebinding-garbage-collection-service-garbage-collection-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collection-service-garbage-collection-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: garbage-collection-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: garbage-collector-serviceaccount
  namespace: "2026"
--- # rolebinding-rust-frontend-service-query-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-frontend-service-query-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: rust-frontend-service-serviceaccount
  namespace: "2026"
--- # rolebinding-rust-frontend-service-rust-log-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-frontend-service-rust-log-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rust-log-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: rust-frontend-service-serviceaccount
  namespace: "2026"
--- # rolebinding-fn-consumer-rust-log-service-memberlist-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: fn-consumer-rust-log-service-memberlist-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rust-log-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: fn-consumer-service-account
  namespace: "2026"
--- # rolebinding-query-service-memberlist-readerwriter-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: query-service-memberlist-readerwriter-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: query-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: default
  namespace: "2026"
--- # rolebinding-compaction-service-memberlist-readerwriter-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service-memberlist-readerwriter-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: compaction-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: default
  namespace: "2026"
--- # rolebinding-garbage-collection-service-memberlist-readerwriter-binding
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collection-service-memberlist-readerwriter-binding
  namespace: "2026"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: garbage-collection-service-memberlist-readerwriter
subjects:
- kind: ServiceAccount
  name: default
  namespace: "2026"
--- # job-sysdb-migration-93652ec
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    chroma.chromadotnet.org/user-hash: 7abeac3875139a214a5bb6849e7d60d4
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb-migration-93652ec
  namespace: "2026"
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
        - postgres://$(POSTGRES_USERNAME):$(POSTGRES_PASSWORD)@db.example.com:5432/1e3?sslmode=require
        env:
        - name: OPTL_TRACING_ENDPOINT
          value: otel-collector.2026.svc.cluster.local:4317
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
        image: docker.io/chromadb/sysdb-migration:93652ec
        imagePullPolicy: IfNotPresent
        name: migration
      enableServiceLinks: false
      restartPolicy: OnFailure
--- # deployment-sysdb
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 35fd06e7da601add690ac8dec573edd8
    chroma.chromadotnet.org/user-hash: 7abeac3875139a214a5bb6849e7d60d4
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: sysdb
  namespace: "2026"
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
        - coordinator coordinator --bucket-name=0123 --create-bucket-if-not-exists=false
          --db-address=db.example.com --db-name=1e3 --db-port=5432 --kubernetes-namespace=2026
          --password="$POSTGRES_PASSWORD" --read-db-address=db.example.com --s3-access-key-id=
          --s3-endpoint= --s3-force-path-style=false --s3-region=eu-central-1 --s3-secret-access-key=
          --ssl-mode=require --username="$POSTGRES_USERNAME" --version-file-enabled=true
        env:
        - name: OPTL_TRACING_ENDPOINT
          value: otel-collector.2026.svc.cluster.local:4317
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
        image: docker.io/chromadb/sysdb-service:93652ec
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
    chroma.chromadotnet.org/rendering: ca478decdc3b72117e4fa44e87454d77
    chroma.chromadotnet.org/user-hash: 0f4f0e3a68889a43ad26c8b0dad5aff1
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-log-service
  namespace: "2026"
spec:
  replicas: 1
  selector:
    matchLabels:
      app: rust-log-service
  serviceName: rust-log-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: c029c692f2edebe659552b60c24334be803e2eea608b9c058326c2f23392fc60
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: rust-log-service
        member-type: rust-log-service
    spec:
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
          value: eu-central-1
        image: docker.io/chromadb/rust-log-service:93652ec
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
    chroma.chromadotnet.org/rendering: cff4ffd190c257a29d91e54767f4b2bd
    chroma.chromadotnet.org/user-hash: 244527ea3c369e3478d8f92c2c5532c3
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: query-service
  namespace: "2026"
spec:
  replicas: 3
  selector:
    matchLabels:
      app: query-service
  serviceName: query-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: c029c692f2edebe659552b60c24334be803e2eea608b9c058326c2f23392fc60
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
          value: eu-central-1
        image: docker.io/chromadb/query-service:93652ec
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
            memory: 8Gi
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
    chroma.chromadotnet.org/rendering: 01aa437f8950c43fff6bb86925183a81
    chroma.chromadotnet.org/user-hash: 0f4f0e3a68889a43ad26c8b0dad5aff1
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: compaction-service
  namespace: "2026"
spec:
  replicas: 2
  selector:
    matchLabels:
      app: compaction-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: c029c692f2edebe659552b60c24334be803e2eea608b9c058326c2f23392fc60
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
          value: eu-central-1
        image: docker.io/chromadb/compactor-service:93652ec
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
    chroma.chromadotnet.org/rendering: 7c1f01505ebcafbfc9e6e139a5b32e8c
    chroma.chromadotnet.org/user-hash: 0f4f0e3a68889a43ad26c8b0dad5aff1
  labels:
    app: garbage-collector
    chroma.chromadotnet.org/chroma: numbers
  name: garbage-collector
  namespace: "2026"
spec:
  replicas: 1
  selector:
    matchLabels:
      app: garbage-collector
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: c029c692f2edebe659552b60c24334be803e2eea608b9c058326c2f23392fc60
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
          value: eu-central-1
        image: docker.io/chromadb/garbage-collector-service:93652ec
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
    chroma.chromadotnet.org/rendering: 463b3c77d574b275c320195733767771
    chroma.chromadotnet.org/user-hash: 0f4f0e3a68889a43ad26c8b0dad5aff1
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: work-queue-service
  namespace: "2026"
spec:
  replicas: 1
  selector:
    matchLabels:
      app: work-queue-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: c029c692f2edebe659552b60c24334be803e2eea608b9c058326c2f23392fc60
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
          value: eu-central-1
        image: docker.io/chromadb/work-queue-service:93652ec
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
    chroma.chromadotnet.org/rendering: 538096f488d7b6e741b465f5e1013c54
    chroma.chromadotnet.org/user-hash: 0f4f0e3a68889a43ad26c8b0dad5aff1
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: fn-consumer
  namespace: "2026"
spec:
  replicas: 1
  selector:
    matchLabels:
      app: fn-consumer
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: c029c692f2edebe659552b60c24334be803e2eea608b9c058326c2f23392fc60
        chroma.chromadotnet.org/s3-credentials-checksum: 53ce7972
      labels:
        app: fn-consumer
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
          value: eu-central-1
        image: docker.io/chromadb/fn-consumer-service:93652ec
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
      serviceAccountName: fn-consumer-service-account
      volumes:
      - configMap:
          name: fn-consumer-config
        name: fn-consumer-config
--- # deployment-rust-frontend-service
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    chroma.chromadotnet.org/rendering: 7badbfcfd75f81629f08d7b85cf81ee0
    chroma.chromadotnet.org/user-hash: b0e1a00d82c5088ba00ad1bf78334e96
  labels:
    chroma.chromadotnet.org/chroma: numbers
  name: rust-frontend-service
  namespace: "2026"
spec:
  replicas: 1
  selector:
    matchLabels:
      app: rust-frontend-service
  template:
    metadata:
      annotations:
        chroma.chromadotnet.org/config-checksum: 2237cf355815961d769212951cbedd23db3e6fd540135a4a9154b7f48b52718b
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
        image: docker.io/chromadb/rust-frontend-service-oss:93652ec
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
