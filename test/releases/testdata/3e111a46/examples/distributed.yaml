# A distributed Chroma on a Postgres and an S3 bucket that exist. The two Secrets live in the same namespace:
#   kubectl create secret generic chroma-postgres --from-literal=username=... --from-literal=password=...
#   kubectl create secret generic chroma-storage --from-literal=accessKeyId=... --from-literal=secretAccessKey=...
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectors
  namespace: default
spec:
  mode: distributed
  distributed:
    version: 93652ec
    postgres:
      host: postgres
      credentialsSecret:
        name: chroma-postgres
    objectStorage:
      s3:
        # The IP address of the store's Service: with a name, Chroma asks for <bucket>.<name>, which the DNS of a
        # cluster does not resolve.
        endpoint: http://10.43.119.132:8333
        bucket: chroma-storage
        credentialsSecret:
          name: chroma-storage
