# An S3 server for trying backups, and the Secret that examples/team.yaml names.
# Do not keep data here: the passwords are public, and the backups end with the Pod.
apiVersion: v1
kind: Secret
metadata: {name: team-backup}
stringData:
  RESTIC_REPOSITORY: s3:http://trial-store:7070/backups
  RESTIC_PASSWORD: only-for-trying
  AWS_ACCESS_KEY_ID: trial-user
  AWS_SECRET_ACCESS_KEY: also-only-for-trying
---
apiVersion: v1
kind: Service
metadata: {name: trial-store}
spec:
  selector: {app: trial-store}
  ports: [{port: 7070}]
---
apiVersion: v1
kind: Pod
metadata:
  name: trial-store
  labels: {app: trial-store}
spec:
  securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: store
      image: docker.io/versity/versitygw:v1.12.0
      args: [--port=:7070, --quiet, posix, --sidecar=/metadata, /buckets]
      env:
        - {name: ROOT_ACCESS_KEY, valueFrom: {secretKeyRef: {name: team-backup, key: AWS_ACCESS_KEY_ID}}}
        - {name: ROOT_SECRET_KEY, valueFrom: {secretKeyRef: {name: team-backup, key: AWS_SECRET_ACCESS_KEY}}}
      readinessProbe: {tcpSocket: {port: 7070}, periodSeconds: 2}
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 512Mi}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: buckets, mountPath: /buckets}, {name: metadata, mountPath: /metadata}]
  volumes: [{name: buckets, emptyDir: {}}, {name: metadata, emptyDir: {}}]
