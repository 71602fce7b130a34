# A Chroma and its application. The Secrets demo-tls and demo-backup come from elsewhere.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: demo
  namespace: team-a
spec:
  storage: {size: 1Gi, storageClass: team-a}
  resources:
    requests: {cpu: 20m, memory: 64Mi}
  access:
    tlsSecret: {name: demo-tls}
    clients:
    - {name: shop, tenant: acme, database: shop}
  backup:
    schedule: 0 3 1 1 *
    repositorySecret: {name: demo-backup}
---
# Each Pod writes a record with its own name, and searches all records.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  namespace: team-a
spec:
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      terminationGracePeriodSeconds: 1
      volumes:
      - name: chroma
        secret:
          secretName: demo-client-shop
          items: [{key: ca.crt, path: ca.crt}]
      containers:
      - name: client
        image: docker.io/curlimages/curl:8.14.1
        envFrom:
        - secretRef: {name: demo-client-shop}
        volumeMounts:
        - {name: chroma, mountPath: /chroma}
        command: [sh, -ec]
        args:
        - |
          test "$CHROMA_SSL" = true
          collections=https://$CHROMA_HOST:$CHROMA_PORT/api/v2/tenants/$CHROMA_TENANT/databases/$CHROMA_DATABASE/collections
          post() {
            curl --silent --show-error --fail --retry 200 --retry-delay 2 --retry-all-errors --connect-timeout 3 \
              --cacert /chroma/ca.crt --header "X-Chroma-Token: $CHROMA_TOKEN" --json "$2" "$collections$1"
          }
          id=$(post '' '{"name": "visits", "get_or_create": true}' | sed 's/^{"id":"\([^"]*\)".*/\1/')
          post "/$id/upsert" '{"ids": ["'"$HOSTNAME"'"], "embeddings": [[1, 0]]}' >/dev/null
          post "/$id/query" '{"query_embeddings": [[1, 0]]}'
          echo
          sleep infinity
