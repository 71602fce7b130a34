apiVersion: v1
data:
  config.yaml: |
    persist_path: /data
    port: 8000
    stdout_tracing: true
kind: ConfigMap
metadata:
  annotations:
    crossplane.io/composition-resource-name: config
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-config
  namespace: default
---
apiVersion: batch/v1
kind: CronJob
metadata:
  annotations:
    crossplane.io/composition-resource-name: backup
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-backup
  namespace: default
spec:
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/instance: team
        app.kubernetes.io/managed-by: function-chroma
        app.kubernetes.io/name: chroma
        chroma.chromadotnet.org/chroma: team
    spec:
      activeDeadlineSeconds: 86400
      backoffLimit: 2
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/instance: team
            app.kubernetes.io/managed-by: function-chroma
            app.kubernetes.io/name: chroma
            chroma.chromadotnet.org/chroma: team
        spec:
          automountServiceAccountToken: false
          containers:
          - args:
            - backup
            - --agent=https://team-backup.default.svc:8003
            - --folder=/tmp
            - --uid=8ff34739-0000-4000-8000-000000000009
            - --namespace=default
            - --name=team
            - --product=chroma
            - --image=docker.io/chromadb/chroma:1.5.9
            - --keep=daily=7
            - --keep=last=3
            - --keep=monthly=6
            - --keep=weekly=4
            command:
            - /agent
            envFrom:
            - secretRef:
                name: team-backup
                optional: true
            image: ghcr.io/function-chroma/function-chroma:v0.1.0
            name: backup
            resources:
              limits:
                memory: 2Gi
              requests:
                cpu: 100m
                memory: 128Mi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            volumeMounts:
            - mountPath: /tmp
              name: tmp
            - mountPath: /repository
              name: repository
              readOnly: true
          enableServiceLinks: false
          restartPolicy: Never
          securityContext:
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 1000
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          volumes:
          - emptyDir: {}
            name: tmp
          - name: repository
            secret:
              optional: true
              secretName: team-backup
  schedule: 0 3 * * *
  startingDeadlineSeconds: 86400
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    crossplane.io/composition-resource-name: continuous
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-continuous
  namespace: default
spec:
  replicas: 1
  revisionHistoryLimit: 0
  selector:
    matchLabels:
      chroma.chromadotnet.org/continuous: team
  strategy:
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
    type: RollingUpdate
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/instance: team
        app.kubernetes.io/managed-by: function-chroma
        app.kubernetes.io/name: chroma
        chroma.chromadotnet.org/chroma: team
        chroma.chromadotnet.org/continuous: team
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - continuous
        - --agent=https://team-backup.default.svc:8003
        - --folder=/tmp
        - --uid=8ff34739-0000-4000-8000-000000000009
        - --namespace=default
        - --name=team
        - --product=chroma
        - --image=docker.io/chromadb/chroma:1.5.9
        - --interval=10s
        command:
        - /agent
        envFrom:
        - secretRef:
            name: team-backup
            optional: true
        image: ghcr.io/function-chroma/function-chroma:v0.1.0
        name: continuous
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: /current
            port: 8001
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /tmp
          name: tmp
        - mountPath: /repository
          name: repository
          readOnly: true
      - args:
        - announce
        - --folder=/tmp
        command:
        - /agent
        image: ghcr.io/function-chroma/function-chroma:v0.1.0
        name: announce
        resources:
          limits:
            cpu: 50m
            memory: 32Mi
          requests:
            cpu: 50m
            memory: 32Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      restartPolicy: Always
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 30
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 30
      volumes:
      - emptyDir: {}
        name: tmp
      - name: repository
        secret:
          optional: true
          secretName: team-backup
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    crossplane.io/composition-resource-name: gateway
  labels:
    app.kubernetes.io/component: gateway
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-gateway
  namespace: default
spec:
  replicas: 2
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: gateway
      chroma.chromadotnet.org/chroma: team
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      labels:
        app.kubernetes.io/component: gateway
        app.kubernetes.io/instance: team
        app.kubernetes.io/managed-by: function-chroma
        app.kubernetes.io/name: chroma
        chroma.chromadotnet.org/chroma: team
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: gateway
                  chroma.chromadotnet.org/chroma: team
              topologyKey: topology.kubernetes.io/zone
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - gateway
        - --server=https://team-server.default.svc:8000
        - --hold-timeout=1m0s
        - --limited-tokens=/limited-tokens
        - --issued-tokens=/issued-tokens
        - --certificate=/certificate
        command:
        - /agent
        image: ghcr.io/function-chroma/function-chroma:v0.1.0
        livenessProbe:
          failureThreshold: 6
          periodSeconds: 10
          tcpSocket:
            port: agent
          timeoutSeconds: 5
        name: gateway
        ports:
        - containerPort: 8000
          name: http
          protocol: TCP
        - containerPort: 8001
          name: agent
          protocol: TCP
        - containerPort: 8004
          name: hibernated
          protocol: TCP
        readinessProbe:
          failureThreshold: 5
          httpGet:
            path: /ready
            port: agent
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /issued-tokens
          name: issued-tokens
          readOnly: true
        - mountPath: /limited-tokens
          name: limited-tokens
          readOnly: true
        - mountPath: /certificate
          name: certificate
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: gateway
            chroma.chromadotnet.org/chroma: team
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: issued-tokens
        secret:
          secretName: team-issued-tokens
      - name: limited-tokens
        secret:
          optional: true
          secretName: team-limited-tokens
      - name: certificate
        secret:
          secretName: team-tls
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: network-policy
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-access
  namespace: default
spec:
  ingress:
  - ports:
    - port: 8000
      protocol: TCP
    - endPort: 7999
      port: 1
      protocol: TCP
    - endPort: 65535
      port: 8004
      protocol: TCP
  - ports:
    - port: 8001
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: backup
          chroma.chromadotnet.org/chroma: team
    ports:
    - port: 8003
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: server
      chroma.chromadotnet.org/chroma: team
  policyTypes:
  - Ingress
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    crossplane.io/composition-resource-name: pvc
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-pvc
  namespace: default
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          argocd.argoproj.io/compare-options: IgnoreExtraneous
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          chroma.chromadotnet.org/closed-by-default: "true"
          chroma.chromadotnet.org/created-for: 8ff34739-0000-4000-8000-000000000009/2026-01-01T00:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: team
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: team
        name: team-1
        namespace: default
        uid: 81af14c1-0000-4000-8000-000000000011
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
        storageClassName: standard
  managementPolicies:
  - Observe
  - Create
  - Update
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    chroma.chromadotnet.org/reconcile-request: "52"
    crossplane.io/composition-resource-name: version-record
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-version-record
  namespace: default
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          chroma.chromadotnet.org/data-ahead: ""
          chroma.chromadotnet.org/data-incidents-settled: ""
          chroma.chromadotnet.org/data-product: chroma
          chroma.chromadotnet.org/data-ready: chroma=1.5.9
          chroma.chromadotnet.org/data-record: 81af14c1-0000-4000-8000-000000000011/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: team-1
        namespace: default
        uid: 81af14c1-0000-4000-8000-000000000011
  managementPolicies:
  - Observe
  - Create
  - Update
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    chroma.chromadotnet.org/config: |
      persist_path: /data
      port: 8000
      stdout_tracing: true
    chroma.chromadotnet.org/data-before: '{"dataRecord":"81af14c1-0000-4000-8000-000000000011/0","dataSchema":1}'
    chroma.chromadotnet.org/needs-data: "true"
    chroma.chromadotnet.org/restore-id: on-create
    chroma.chromadotnet.org/user-hash: 9d368fd8f1d43f8a
    chroma.chromadotnet.org/wanted-agent: ghcr.io/function-chroma/function-chroma:v0.1.0
    chroma.chromadotnet.org/wanted-image: docker.io/chromadb/chroma:1.5.9
    chroma.chromadotnet.org/wanted-product: chroma
    crossplane.io/composition-resource-name: pod
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-1
  namespace: default
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - run
    - /config.yaml
    env:
    - name: CHROMA_LISTEN_ADDRESS
      value: 127.0.0.1
    - name: CHROMA_PORT
      value: "8002"
    image: docker.io/chromadb/chroma:1.5.9
    imagePullPolicy: IfNotPresent
    name: chroma
    ports:
    - containerPort: 8000
      name: http
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        path: /api/v2/heartbeat
        port: http
        scheme: HTTPS
      periodSeconds: 5
      timeoutSeconds: 5
    resources:
      limits:
        memory: 2Gi
      requests:
        cpu: 250m
        memory: 2Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 2147483647
      httpGet:
        path: /api/v2/heartbeat
        port: http
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 5
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /config.yaml
      name: config
      readOnly: true
      subPath: config.yaml
    - mountPath: /tmp
      name: tmp
  - args:
    - watch
    - --folder=/data
    - --server=http://127.0.0.1:8002
    - --certificate=/certificate
    - --limited-tokens=/limited-tokens
    - --issued-tokens=/issued-tokens
    - --continuous
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/team-1
    - name: CHROMA_MEMORY_LIMIT
      valueFrom:
        resourceFieldRef:
          containerName: chroma
          divisor: "1"
          resource: limits.memory
    - name: CHROMA_NODE_STORAGE
      valueFrom:
        resourceFieldRef:
          containerName: watch
          divisor: "1"
          resource: limits.ephemeral-storage
    - name: POD_UID
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.uid
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    imagePullPolicy: IfNotPresent
    name: watch
    ports:
    - containerPort: 8001
      name: agent
      protocol: TCP
    resources:
      limits:
        cpu: "1"
        memory: 256Mi
      requests:
        cpu: 100m
        memory: 64Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 2147483647
      periodSeconds: 1
      tcpSocket:
        port: 8000
      timeoutSeconds: 5
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
    - mountPath: /backup
      name: backup
      readOnly: true
    - mountPath: /issued-tokens
      name: issued-tokens
      readOnly: true
    - mountPath: /limited-tokens
      name: limited-tokens
      readOnly: true
    - mountPath: /certificate
      name: certificate
      readOnly: true
  - args:
    - report
    command:
    - /agent
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    imagePullPolicy: IfNotPresent
    name: report
    resources:
      limits:
        cpu: 50m
        memory: 32Mi
      requests:
        cpu: 50m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /tmp
      name: tmp
  dnsPolicy: ClusterFirst
  enableServiceLinks: false
  initContainers:
  - args:
    - restore
    - --folder=/data
    - --of=default/team
    - --snapshot=latest
    - --on-create
    - --id=8ff34739-0000-4000-8000-000000000009/on-create
    command:
    - /agent
    env:
    - name: CHROMA_NEEDS_DATA
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.annotations['chroma.chromadotnet.org/needs-data']
    envFrom:
    - secretRef:
        name: team-backup
        optional: true
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    name: restore
    resources:
      limits:
        memory: 2Gi
      requests:
        cpu: 250m
        memory: 2Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
    - mountPath: /repository
      name: repository
      readOnly: true
  - args:
    - prepare
    - --folder=/data
    - --pvc=81af14c1-0000-4000-8000-000000000011
    - --version=chroma=1.5.9
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/team-1
    - name: CHROMA_MEMORY_LIMIT
      valueFrom:
        resourceFieldRef:
          containerName: chroma
          divisor: "1"
          resource: limits.memory
    - name: CHROMA_NODE_STORAGE
      valueFrom:
        resourceFieldRef:
          containerName: watch
          divisor: "1"
          resource: limits.ephemeral-storage
    - name: CHROMA_NEEDS_DATA
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.annotations['chroma.chromadotnet.org/needs-data']
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    name: prepare
    resources:
      limits:
        memory: 2Gi
      requests:
        cpu: 250m
        memory: 2Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  shareProcessNamespace: true
  terminationGracePeriodSeconds: 30
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: team-1
  - configMap:
      name: team-config
    name: config
  - emptyDir: {}
    name: tmp
  - name: backup
    secret:
      items:
      - key: RESTIC_PASSWORD
        path: RESTIC_PASSWORD
      optional: true
      secretName: team-backup
  - name: issued-tokens
    secret:
      secretName: team-issued-tokens
  - name: limited-tokens
    secret:
      optional: true
      secretName: team-limited-tokens
  - name: certificate
    secret:
      secretName: team-tls
  - name: repository
    secret:
      optional: true
      secretName: team-backup
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    crossplane.io/composition-resource-name: gateway-budget
  labels:
    app.kubernetes.io/component: gateway
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-gateway
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: gateway
      chroma.chromadotnet.org/chroma: team
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
data:
  CHROMA_DATABASE: ZGVmYXVsdF9kYXRhYmFzZQ==
  CHROMA_HOST: dGVhbS1ydy5kZWZhdWx0LnN2Yw==
  CHROMA_PORT: ODAwMA==
  CHROMA_SSL: dHJ1ZQ==
  CHROMA_TENANT: ZGVmYXVsdF90ZW5hbnQ=
  CHROMA_TOKEN: KGxlZnQgb3V0KQo=
kind: Secret
metadata:
  annotations:
    crossplane.io/composition-resource-name: client-secret.app
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-client-app
  namespace: default
type: Opaque
---
apiVersion: v1
data:
  clients.json: W3sibmFtZSI6ImFwcCIsInRva2VuIjoiKGxlZnQgb3V0KVxuIn1d
  system.admin: KGxlZnQgb3V0KQo=
kind: Secret
metadata:
  annotations:
    crossplane.io/composition-resource-name: issued-tokens
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-issued-tokens
  namespace: default
type: Opaque
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: backup-service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-backup
  namespace: default
spec:
  internalTrafficPolicy: Cluster
  ports:
  - name: backup
    port: 8003
    protocol: TCP
    targetPort: 8003
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: team
  sessionAffinity: None
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-rw
  namespace: default
spec:
  internalTrafficPolicy: Cluster
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/component: gateway
    chroma.chromadotnet.org/chroma: team
  sessionAffinity: None
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: server-service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-server
  namespace: default
spec:
  internalTrafficPolicy: Cluster
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: team
  sessionAffinity: None
  type: ClusterIP
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    chroma.chromadotnet.org/closed-by-default: "true"
    chroma.chromadotnet.org/created-for: 8ff34739-0000-4000-8000-000000000009/2026-01-01T00:00:00Z
    chroma.chromadotnet.org/data-ahead: ""
    chroma.chromadotnet.org/data-incidents-settled: ""
    chroma.chromadotnet.org/data-product: chroma
    chroma.chromadotnet.org/data-ready: chroma=1.5.9
    chroma.chromadotnet.org/data-record: 81af14c1-0000-4000-8000-000000000011/3
    chroma.chromadotnet.org/data-schema: "1"
    chroma.chromadotnet.org/data-version: 1.5.9
    chroma.chromadotnet.org/data-version-unknown: ""
    chroma.chromadotnet.org/data-versions: chroma=1.5.9
    chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: chroma-operator
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
  name: team-1
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
  storageClassName: standard
  volumeMode: Filesystem
