apiVersion: plugin.chroma.chromadotnet.org/v1
items:
- attention: Downgrade
  created: "2026-01-01T00:00:00Z"
  data: 1.5.9
  endpoint: http://demo-rw.default.svc:8000
  image: docker.io/chromadb/chroma:1.5.9
  mode: single-node
  name: demo
  namespace: default
  of: Chroma
  phase: Ready
  product: chroma
kind: StatusList
