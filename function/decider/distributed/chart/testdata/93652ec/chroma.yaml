# Names that YAML would read as something else, the whole hash of the version, and a bucket of AWS.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: numbers
  namespace: "2026"
spec:
  mode: distributed
  distributed:
    version: 93652ec0869489b803fe1682427fc02bd47bec14
    profile: Chart
    postgres:
      host: db.example.com
      database: "1e3"
      sslMode: require
      credentialsSecret: {name: postgres}
    objectStorage:
      s3:
        bucket: "0123"
        region: eu-central-1
        credentialsSecret: {name: bucket}
    queryService:
      replicas: 3
      resources:
        limits: {memory: 8Gi}
