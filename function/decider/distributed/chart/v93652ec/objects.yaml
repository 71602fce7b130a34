# The objects of the chart with values.dev.yaml. chart.Version.With says what the placeholders stand for, and what is left out.
apiVersion: v1
kind: ServiceAccount
metadata: {name: rust-frontend-service-serviceaccount}
---
apiVersion: v1
kind: Service
metadata: {name: rust-frontend-service}
spec:
  selector: {app: rust-frontend-service}
  type: ClusterIP
  ports: [{name: server-port, port: 8000, targetPort: 8000}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: sysdb-serviceaccount}
---
apiVersion: v1
kind: Service
metadata: {name: sysdb}
spec:
  selector: {app: sysdb}
  type: ClusterIP
  ports: [{name: grpc, port: 50051, targetPort: grpc}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: rust-log-service-serviceaccount}
---
apiVersion: chroma.cluster/v1
kind: MemberList
metadata: {name: rust-log-service-memberlist}
spec:
  members: []
---
apiVersion: v1
kind: Service
metadata: {name: rust-log-service}
spec:
  selector: {app: rust-log-service}
  type: ClusterIP
  clusterIP: None
  ports: [{name: server-port, port: 50051, targetPort: 50051}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: query-service-serviceaccount}
---
apiVersion: chroma.cluster/v1
kind: MemberList
metadata: {name: query-service-memberlist}
spec:
  members: []
---
apiVersion: v1
kind: Service
metadata: {name: query-service}
spec:
  selector: {app: query-service}
  type: ClusterIP
  clusterIP: None
  ports: [{name: query-service-server-port, port: 50051, targetPort: 50051}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: compaction-service-serviceaccount}
---
apiVersion: chroma.cluster/v1
kind: MemberList
metadata: {name: compaction-service-memberlist}
spec:
  members: []
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: garbage-collector-serviceaccount}
---
apiVersion: chroma.cluster/v1
kind: MemberList
metadata: {name: garbage-collection-service-memberlist}
spec:
  members: []
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: work-queue-service-serviceaccount}
---
apiVersion: v1
kind: Service
metadata: {name: work-queue-service}
spec:
  selector: {app: work-queue-service}
  ports: [{name: grpc, port: 50051, targetPort: 50051}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: fn-consumer-service-account}
---
apiVersion: v1
kind: Service
metadata: {name: fn-consumer}
spec:
  selector: {app: fn-consumer}
  ports: [{name: grpc, port: 50051, targetPort: 50051}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pod-watcher}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: lease-watcher}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, watch, update, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: query-service-memberlist-readerwriter}
rules:
  - apiGroups: [chroma.cluster]
    resources: [memberlists]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: compaction-service-memberlist-readerwriter}
rules:
  - apiGroups: [chroma.cluster]
    resources: [memberlists]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: garbage-collection-service-memberlist-readerwriter}
rules:
  - apiGroups: [chroma.cluster]
    resources: [memberlists]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: rust-log-service-memberlist-readerwriter}
rules:
  - apiGroups: [chroma.cluster]
    resources: [memberlists]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-serviceaccount-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: query-service-serviceaccount-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: query-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: compaction-service-serviceaccount-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: compaction-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: garbage-collector-serviceaccount-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: garbage-collector-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rust-frontend-service-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: rust-frontend-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: fn-consumer-service-serviceaccount-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: fn-consumer-service-account, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: work-queue-service-serviceaccount-rolebinding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-watcher}
subjects: [{kind: ServiceAccount, name: work-queue-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-serviceaccount-lease-watcher-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: lease-watcher}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-query-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: query-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-compaction-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: compaction-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-garbage-collection-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: garbage-collection-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sysdb-rust-log-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rust-log-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: sysdb-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: query-service-query-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: query-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: query-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: compaction-service-compaction-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: compaction-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: compaction-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: garbage-collection-service-garbage-collection-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: garbage-collection-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: garbage-collector-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rust-frontend-service-query-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: query-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: rust-frontend-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rust-frontend-service-rust-log-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rust-log-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: rust-frontend-service-serviceaccount, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: fn-consumer-rust-log-service-memberlist-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rust-log-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: fn-consumer-service-account, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: query-service-memberlist-readerwriter-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: query-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: default, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: compaction-service-memberlist-readerwriter-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: compaction-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: default, namespace: "${namespace}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: garbage-collection-service-memberlist-readerwriter-binding}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: garbage-collection-service-memberlist-readerwriter}
subjects: [{kind: ServiceAccount, name: default, namespace: "${namespace}"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: sysdb-migration}
spec:
  template:
    metadata: {labels: {app: sysdb-migration}}
    spec:
      restartPolicy: OnFailure
      containers:
        - name: migration
          image: sysdb-migration
          imagePullPolicy: IfNotPresent
          args:
            - migrate
            - apply
            - --url
            - "postgres://$(POSTGRES_USERNAME):$(POSTGRES_PASSWORD)@${postgresHost}:${postgresPort}/${postgresDatabase}?sslmode=${postgresSSLMode}"
          env:
            - {name: OPTL_TRACING_ENDPOINT, value: "otel-collector.${namespace}.svc.cluster.local:4317"}
            - {name: POSTGRES_USERNAME, valueFrom: {secretKeyRef: {name: "${postgresSecret}", key: username}}}
            - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: "${postgresSecret}", key: password}}}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: sysdb}
spec:
  replicas: 1
  selector: {matchLabels: {app: sysdb}}
  template:
    metadata: {labels: {app: sysdb}}
    spec:
      serviceAccountName: sysdb-serviceaccount
      containers:
        - name: sysdb
          image: sysdb-service
          imagePullPolicy: IfNotPresent
          command:
            - /bin/sh
            - -c
            # The bucket is never created: the sysdb fails to start with credentials that may not do so. With empty keys it takes them
            # from its environment. The shell reads the credentials: the kubelet would paste $(NAME) into the command without quotes.
            - >-
              coordinator coordinator
              --bucket-name=${bucket}
              --create-bucket-if-not-exists=false
              --db-address=${postgresHost}
              --db-name=${postgresDatabase}
              --db-port=${postgresPort}
              --kubernetes-namespace=${namespace}
              --password="$POSTGRES_PASSWORD"
              --read-db-address=${postgresHost}
              --s3-access-key-id=
              ${endpointFlag}
              --s3-force-path-style=${forcePathStyle}
              --s3-region=${region}
              --s3-secret-access-key=
              --ssl-mode=${postgresSSLMode}
              --username="$POSTGRES_USERNAME"
              --version-file-enabled=true
          env:
            - {name: OPTL_TRACING_ENDPOINT, value: "otel-collector.${namespace}.svc.cluster.local:4317"}
            - {name: POSTGRES_USERNAME, valueFrom: {secretKeyRef: {name: "${postgresSecret}", key: username}}}
            - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: "${postgresSecret}", key: password}}}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          ports: [{name: grpc, containerPort: 50051}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051}, periodSeconds: 1}
          resources: {limits: {cpu: 100m, memory: 384Mi}, requests: {cpu: 100m, memory: 128Mi}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: rust-log-service}
spec:
  serviceName: rust-log-service
  replicas: 1
  selector: {matchLabels: {app: rust-log-service}}
  template:
    metadata: {labels: {app: rust-log-service, member-type: rust-log-service}}
    spec:
      serviceAccountName: rust-log-service-serviceaccount
      topologySpreadConstraints:
        - labelSelector: {matchLabels: {member-type: rust-log-service}}
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: rust-log-service
          image: rust-log-service
          imagePullPolicy: IfNotPresent
          env:
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: CHROMA_LOG_SERVICE__MY_MEMBER_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: AWS_REGION, value: "${region}"}
            - {name: AWS_ENDPOINT_URL, value: "${endpoint}"}
          ports: [{containerPort: 50051}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051}, periodSeconds: 5}
          resources: {limits: {cpu: 200m, memory: 768Mi}, requests: {cpu: 200m, memory: 512Mi}}
          volumeMounts: [{name: rust-log-service-config, mountPath: /config/}, {name: rust-log-service-cache, mountPath: /cache/}]
      volumes:
        - {name: rust-log-service-config, configMap: {name: rust-log-service-config}}
        - {name: rust-log-service-cache, hostPath: {type: DirectoryOrCreate, path: /local/cache/chroma-log-service}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: query-service}
spec:
  serviceName: query-service
  replicas: 2
  updateStrategy: {type: RollingUpdate}
  selector: {matchLabels: {app: query-service}}
  template:
    metadata: {labels: {app: query-service, member-type: query-service}}
    spec:
      serviceAccountName: query-service-serviceaccount
      topologySpreadConstraints:
        - labelSelector: {matchLabels: {member-type: query-service}}
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: query-service
          image: query-service
          imagePullPolicy: IfNotPresent
          env:
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: RUST_BACKTRACE, value: "1"}
            - {name: _RJEM_MALLOC_CONF, value: 'prof:true,prof_active:true,lg_prof_sample:19'}
            - {name: CHROMA_QUERY_SERVICE__MY_MEMBER_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: AWS_REGION, value: "${region}"}
            - {name: AWS_ENDPOINT_URL, value: "${endpoint}"}
          ports: [{containerPort: 50051}, {name: pprof, containerPort: 6060, protocol: TCP}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051, service: chroma.QueryExecutor}, periodSeconds: 1}
          resources: {limits: {cpu: 100m, memory: 1Gi}, requests: {cpu: 100m, memory: 512Mi}}
          volumeMounts: [{name: query-service-config, mountPath: /config/}, {name: query-service-cache, mountPath: /cache/}]
      volumes:
        - {name: query-service-config, configMap: {name: query-service-config}}
        - {name: query-service-cache, hostPath: {type: DirectoryOrCreate, path: /local/cache/chroma-query-service}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: compaction-service}
spec:
  replicas: 2
  selector: {matchLabels: {app: compaction-service}}
  template:
    metadata: {labels: {app: compaction-service, member-type: compaction-service}}
    spec:
      serviceAccountName: compaction-service-serviceaccount
      topologySpreadConstraints:
        - labelSelector: {matchLabels: {member-type: compaction-service}}
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: compaction-service
          image: compactor-service
          imagePullPolicy: IfNotPresent
          env:
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: RUST_BACKTRACE, value: "1"}
            - {name: CHROMA_COMPACTION_SERVICE__COMPACTOR__MAX_FAILURE_COUNT, value: "2147483647"}
            - {name: CHROMA_COMPACTION_SERVICE__MY_MEMBER_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: AWS_REGION, value: "${region}"}
            - {name: AWS_ENDPOINT_URL, value: "${endpoint}"}
          ports: [{containerPort: 50051}, {name: pprof, containerPort: 6060, protocol: TCP}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051}, periodSeconds: 1}
          resources: {limits: {cpu: 200m, memory: 1536Mi}, requests: {cpu: 200m, memory: 768Mi}}
          volumeMounts:
            - {name: compaction-service-config, mountPath: /config/}
            - {name: compaction-service-cache, mountPath: /cache/}
      volumes:
        - {name: compaction-service-config, configMap: {name: compaction-service-config}}
        - name: compaction-service-cache
          hostPath: {type: DirectoryOrCreate, path: /local/cache/chroma-compaction-service}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: garbage-collector, labels: {app: garbage-collector}}
spec:
  replicas: 1
  selector: {matchLabels: {app: garbage-collector}}
  template:
    metadata: {labels: {app: garbage-collector, member-type: garbage-collection-service}}
    spec:
      serviceAccountName: garbage-collector-serviceaccount
      topologySpreadConstraints:
        - labelSelector: {matchLabels: {member-type: garbage-collection-service}}
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: garbage-collector
          image: garbage-collector-service
          imagePullPolicy: IfNotPresent
          env:
            - {name: _RJEM_MALLOC_CONF, value: 'prof:true,prof_active:true,lg_prof_sample:19'}
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: CHROMA_GC_MY_MEMBER_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: AWS_REGION, value: "${region}"}
            - {name: AWS_ENDPOINT_URL, value: "${endpoint}"}
          ports: [{name: pprof, containerPort: 6060, protocol: TCP}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50055}, periodSeconds: 1}
          resources: {limits: {cpu: 100m, memory: 1Gi}, requests: {cpu: 100m, memory: 512Mi}}
          volumeMounts: [{name: garbage-collector-config, mountPath: /config/}, {name: garbage-collector-cache, mountPath: /cache/}]
      volumes:
        - {name: garbage-collector-config, configMap: {name: garbage-collector-config}}
        - name: garbage-collector-cache
          hostPath: {type: DirectoryOrCreate, path: /local/cache/chroma-garbage-collector}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: work-queue-service}
spec:
  replicas: 1
  selector: {matchLabels: {app: work-queue-service}}
  template:
    metadata: {labels: {app: work-queue-service}}
    spec:
      serviceAccountName: work-queue-service-serviceaccount
      containers:
        - name: work-queue-service
          image: work-queue-service
          imagePullPolicy: IfNotPresent
          env:
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: RUST_BACKTRACE, value: "1"}
            - {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: accessKeyId}}}
            - {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: "${s3Secret}", key: secretAccessKey}}}
            - {name: AWS_REGION, value: "${region}"}
            - {name: AWS_ENDPOINT_URL, value: "${endpoint}"}
          ports: [{name: grpc, containerPort: 50051, protocol: TCP}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051, service: chroma.WorkQueueService}, periodSeconds: 1}
          resources: {limits: {cpu: 200m, memory: 512Mi}, requests: {cpu: 200m, memory: 256Mi}}
          volumeMounts: [{name: work-queue-service-config, mountPath: /config/}]
      volumes:
        - {name: work-queue-service-config, configMap: {name: work-queue-service-config}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: fn-consumer}
spec:
  replicas: 1
  selector: {matchLabels: {app: fn-consumer}}
  template:
    metadata: {labels: {app: fn-consumer}}
    spec:
      serviceAccountName: fn-consumer-service-account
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
          ports: [{name: grpc, containerPort: 50051, protocol: TCP}]
          readinessProbe: {failureThreshold: 30, grpc: {port: 50051}, periodSeconds: 1}
          resources: {limits: {cpu: 200m, memory: 768Mi}, requests: {cpu: 200m, memory: 384Mi}}
          volumeMounts: [{name: fn-consumer-config, mountPath: /config/}]
      volumes:
        - {name: fn-consumer-config, configMap: {name: fn-consumer-config}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: rust-frontend-service}
spec:
  replicas: 1
  selector: {matchLabels: {app: rust-frontend-service}}
  template:
    metadata: {labels: {app: rust-frontend-service}}
    spec:
      serviceAccountName: rust-frontend-service-serviceaccount
      containers:
        - name: rust-frontend-service
          image: rust-frontend-service-oss
          imagePullPolicy: IfNotPresent
          command: [chroma, run, $(CONFIG_PATH)]
          env:
            - {name: CONFIG_PATH, value: /config/config.yaml}
            - {name: RUST_BACKTRACE, value: 'value: "1"'}
            - {name: CHROMA_ALLOW_RESET, value: "${allowReset}"}
          ports: [{containerPort: 8000}]
          readinessProbe: {failureThreshold: 30, httpGet: {path: /api/v2/healthcheck, port: 8000}, periodSeconds: 1}
          resources: {limits: {cpu: 100m, memory: 768Mi}, requests: {cpu: 100m, memory: 256Mi}}
          volumeMounts: [{name: rust-frontend-service-config, mountPath: /config/}]
      volumes:
        - {name: rust-frontend-service-config, configMap: {name: rust-frontend-service-config}}
