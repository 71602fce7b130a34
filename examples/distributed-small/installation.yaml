# A small distributed Chroma with its own Postgres and S3 server, each on one volume and without backups. After you apply this file:
#   kubectl create secret generic chroma-postgres -n vectors --from-literal=username=chroma --from-literal=password=$(openssl rand -hex 16)
#   kubectl create secret generic chroma-storage -n vectors --from-literal=accessKeyId=chroma --from-literal=secretAccessKey=$(openssl rand -hex 16)
#   kubectl chroma token create vectors admin -n vectors
apiVersion: v1
kind: Namespace
metadata:
  name: vectors
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata: {name: vectors, namespace: vectors}
spec:
  mode: distributed
  access:
    tokensSecret: {name: chroma-tokens}
  gateway: {}
  distributed:
    version: "52ce844"
    postgres:
      host: postgres
      credentialsSecret: {name: chroma-postgres}
    objectStorage:
      s3:
        # Chroma connects to <bucket>.<endpoint>, which is the name of the Service chroma-storage.
        endpoint: http://vectors.svc:7070
        bucket: chroma-storage
        credentialsSecret: {name: chroma-storage}
    # With these requests, all fits on a node with two cores. It does not survive the loss of a Node, as lint says.
    # The limits are what kubectl chroma create gives 20,000 vectors with 384 dimensions.
    queryService: {replicas: 2, resources: {requests: {cpu: 20m}, limits: {memory: 2Gi}}}
    compactionService: {replicas: 1, resources: {requests: {cpu: 20m}, limits: {memory: 2Gi}}}
    logService: {resources: {requests: {cpu: 20m}}}
    garbageCollector: {resources: {requests: {cpu: 10m}}}
    workQueue: {resources: {requests: {cpu: 10m}}}
    fnConsumer: {resources: {requests: {cpu: 10m}}}
---
apiVersion: v1
kind: Service
metadata: {name: postgres, namespace: vectors}
spec:
  selector: {app: postgres}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres, namespace: vectors}
spec:
  serviceName: postgres
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: postgres
          image: docker.io/library/postgres:15
          env:
            - {name: PGDATA, value: /data/postgres}
            - {name: POSTGRES_DB, value: sysdb}
            - {name: POSTGRES_USER, valueFrom: {secretKeyRef: {name: chroma-postgres, key: username}}}
            - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: chroma-postgres, key: password}}}
          readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2}
          resources: {requests: {cpu: 50m, memory: 256Mi}, limits: {memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: chroma-storage, namespace: vectors}
spec:
  selector: {app: store}
  ports: [{port: 7070}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store, namespace: vectors}
spec:
  serviceName: chroma-storage
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, seccompProfile: {type: RuntimeDefault}}
      initContainers:
        # For this server, a bucket is a folder.
        - name: bucket
          image: docker.io/library/postgres:15
          command: [mkdir, -p, /data/buckets/chroma-storage, /data/metadata]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: store
          image: docker.io/versity/versitygw:v1.12.0
          args: [--port=:7070, --virtual-domain=vectors.svc, --quiet, posix, --sidecar=/data/metadata, /data/buckets]
          env:
            - {name: ROOT_ACCESS_KEY, valueFrom: {secretKeyRef: {name: chroma-storage, key: accessKeyId}}}
            - {name: ROOT_SECRET_KEY, valueFrom: {secretKeyRef: {name: chroma-storage, key: secretAccessKey}}}
          readinessProbe: {tcpSocket: {port: 7070}, periodSeconds: 2}
          resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
