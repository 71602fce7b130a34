# This Job stands for your Deployment. It writes a record and searches for it.
# The function composes its Secret, because chroma.yaml lists the client shop.
apiVersion: batch/v1
kind: Job
metadata:
  name: shop
  namespace: team-a
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: client
        image: docker.io/curlimages/curl:8.14.1
        envFrom:
        - secretRef: {name: demo-client-shop}
        command: [sh, -ec]
        args:
        - |
          collections=http://$CHROMA_HOST:$CHROMA_PORT/api/v2/tenants/$CHROMA_TENANT/databases/$CHROMA_DATABASE/collections
          # The server can still be starting, and it needs up to a minute to know a new token.
          post() {
            curl --silent --show-error --fail --retry 100 --retry-delay 3 --retry-all-errors --connect-timeout 3 \
              --header "X-Chroma-Token: $CHROMA_TOKEN" --json "$2" "$collections$1"
          }
          id=$(post '' '{"name": "products", "get_or_create": true}' | sed 's/^{"id":"\([^"]*\)".*/\1/')
          post "/$id/upsert" '{"ids": ["lamp"], "embeddings": [[1, 0]], "documents": ["A desk lamp"]}' >/dev/null
          post "/$id/query" '{"query_embeddings": [[1, 0]], "n_results": 1}'
