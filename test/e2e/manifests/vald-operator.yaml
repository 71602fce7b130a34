# Like the ClusterRole of the Vald Helm Operator, this one lacks valdreleases/finalizers.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: vald-helm-operator
rules:
- apiGroups: ["", apps, batch, autoscaling, policy, scheduling.k8s.io, rbac.authorization.k8s.io, apiextensions.k8s.io]
  resources: ["*"]
  verbs: ["*"]
- apiGroups: [vald.vdaas.org]
  resources: [valdreleases, valdreleases/status]
  verbs: ["*"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: vald-helm-operator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: vald-helm-operator}
subjects:
- {kind: User, name: vald-helm-operator}
