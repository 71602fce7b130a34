# A Chroma that clients outside the cluster reach as https://chroma.example.com. The connection is encrypted up to the server.
# It needs cert-manager, a controller for the Gateway API, and an Issuer: see docs/guides/access.md.
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: shop
spec:
  storage: {size: 10Gi, maxSize: 100Gi}
  resources:
    limits: {memory: 2Gi}
  maxMemory: 8Gi
  access:
    tokensSecret: {name: shop-tokens}
    tlsSecret: {name: shop-tls}
  gateway: {replicas: 2, holdTimeout: 60s}
---
# cert-manager renews the certificate, and no Pod restarts for that.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shop
spec:
  secretName: shop-tls
  issuerRef: {name: company-ca}
  dnsNames:
  - chroma.example.com
  - shop-rw # for clients in the namespace, and for the BackendTLSPolicy
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: shop
spec:
  gatewayClassName: traefik
  listeners:
  - name: https
    hostname: chroma.example.com
    protocol: HTTPS
    port: 8443 # Traefik's chart publishes this port as 443. Most other controllers need 443 here.
    tls:
      certificateRefs: [{name: shop-tls}]
---
# The Gateway API has no limit for the size of a request. If your controller has one, allow 40 MiB, as Chroma does.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop
spec:
  parentRefs: [{name: shop}]
  hostnames: [chroma.example.com]
  rules:
  - matches: [{path: {type: PathPrefix, value: /api}}]
    backendRefs: [{name: shop-rw, port: 8000}]
    # holdTimeout for a restart, and another minute for the request itself.
    timeouts: {request: 120s}
---
# The server accepts only TLS, so the controller must use it too.
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: shop
spec:
  targetRefs: [{group: "", kind: Service, name: shop-rw}]
  validation:
    hostname: shop-rw
    caCertificateRefs: [{group: "", kind: Secret, name: shop-tls}]
