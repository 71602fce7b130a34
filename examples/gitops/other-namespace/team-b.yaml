# A namespace for the application blog, which uses the Chroma of ../application: see docs/guides/tenants.md.
apiVersion: v1
kind: Namespace
metadata:
  name: team-b
---
apiVersion: generators.external-secrets.io/v1alpha1
kind: Password
metadata:
  name: token
  namespace: team-b
spec: {length: 48, symbols: 0, noUpper: false, allowRepeat: true}
---
# Through this store, clients.yaml reads the token of the application.
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata:
  name: team-b
  namespace: team-a
spec:
  provider:
    kubernetes:
      remoteNamespace: team-b
      server:
        url: https://kubernetes.default
        caProvider: {type: ConfigMap, name: kube-root-ca.crt, key: ca.crt}
      auth:
        serviceAccount: {name: token-reader}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: token-reader
  namespace: team-b
rules:
- {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [blog-chroma]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: token-reader
  namespace: team-b
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: token-reader}
subjects:
- {kind: ServiceAccount, name: token-reader, namespace: team-a}
