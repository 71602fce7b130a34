# NetworkPolicies for a namespace that denies everything by default. Apply them with -n NAMESPACE.
# Give each Chroma spec.access.allowFrom, because its default admits nobody here. The function's own policies then admit its clients,
# its gateway, its components and the Jobs. kubectl chroma needs no rule, but the permission to create pods/portforward.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
# Each Pod may ask DNS, and connect to the Pods of this namespace that admit it. OpenShift's DNS listens on 5353.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: dns-and-namespace}
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}, {port: 5353, protocol: UDP}, {port: 5353}]
    - to: [{podSelector: {}}]
---
# Jobs reach the repository of the backups, and read the tenants of a distributed Chroma from Postgres.
# The Pod of a server reads the repository when it restores. In each rule without "to", add your addresses and ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: backups}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/managed-by: function-chroma}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [backup, transfer, server]}]
  policyTypes: [Egress]
  egress:
    - ports: [{port: 443}, {port: 7070}, {port: 5432}]
    # With workload identity, enable the rule of your platform, here and for distributed Chroma below. IRSA and AKS need
    # only port 443. Enable no other rule: elsewhere, 169.254.169.254 gives out the credentials of the Node.
    # EKS Pod Identity:
    # - {to: [{ipBlock: {cidr: 169.254.170.23/32}}, {ipBlock: {cidr: "fd00:ec2::23/128"}}], ports: [{port: 80}]}
    # GKE with Dataplane V2:
    # - {to: [{ipBlock: {cidr: 169.254.169.254/32}}], ports: [{port: 80}, {port: 8080}]}
    # GKE without Dataplane V2:
    # - {to: [{ipBlock: {cidr: 169.254.169.252/32}}], ports: [{port: 987}, {port: 988}]}
---
# Only for distributed Chroma: its components reach the bucket, Postgres, and the API server on 443 or 6443.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: distributed-chroma}
spec:
  podSelector:
    matchExpressions:
      - key: app
        operator: In
        values: [rust-frontend-service, sysdb, sysdb-migration, rust-log-service, query-service, compaction-service,
          garbage-collector, work-queue-service, fn-consumer]
  policyTypes: [Egress]
  egress:
    - ports: [{port: 443}, {port: 7070}, {port: 5432}, {port: 6443}]
---
# Only for Postgres or an S3 server in this namespace, as in examples/distributed-small. The function checks both.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: stores}
spec:
  podSelector:
    matchExpressions: [{key: app, operator: In, values: [postgres, store]}]
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: crossplane-system}}
          podSelector: {matchLabels: {app.kubernetes.io/name: function-chroma}}
      ports: [{port: 5432}]
    # Only credentials protect the bucket. A selector can refuse a new Pod for some seconds, and Chroma's work queue
    # never becomes ready if its first request fails.
    - ports: [{port: 7070}]
---
# Only for Vald: its Pods admit each other, its backups and restores, and your clients. They reach the API server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: vald}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: vald}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {app.kubernetes.io/name: vald}}}]
    - from:
        - podSelector: {matchExpressions: [{key: vald.vdaas.org/operator-release, operator: Exists}]}
        - podSelector: {matchLabels: {app: api}}
      ports: [{port: 8081}]
  egress:
    - ports: [{port: 443}, {port: 6443}]
