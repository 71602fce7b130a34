# The clients of the Chroma. To add one, copy shop.yaml, and add the client in both places below.
# To revoke one, remove it from both places. For the last one, delete this file. The data stays.
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata:
  name: demo-limited-tokens
  namespace: team-a
spec:
  refreshInterval: 1m
  secretStoreRef: {kind: SecretStore, name: applications}
  data:
  - {secretKey: shop, remoteRef: {key: shop-chroma, property: CHROMA_TOKEN}}
  target:
    template:
      data:
        shop: '{token: "{{ index . "shop" }}", tenant: acme, database: shop}'
