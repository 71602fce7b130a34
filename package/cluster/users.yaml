# Roles for the users of function-chroma. With the labels set to true, Kubernetes adds the first two to its roles view, edit and admin.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:view
  labels:
    app.kubernetes.io/name: function-chroma
    rbac.authorization.k8s.io/aggregate-to-view: "${aggregateRoles}"
rules:
- apiGroups: [chroma.chromadotnet.org]
  resources: [chromas]
  verbs: [get, list, watch]
- apiGroups: [vald.vdaas.org]
  resources: [valdoperatorreleases, valdreleases]
  verbs: [get, list, watch]
- apiGroups: [chroma.cluster]
  resources: [memberlists]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:edit
  labels:
    app.kubernetes.io/name: function-chroma
    rbac.authorization.k8s.io/aggregate-to-edit: "${aggregateRoles}"
rules:
- apiGroups: [chroma.chromadotnet.org]
  resources: [chromas]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
- apiGroups: [vald.vdaas.org]
  resources: [valdoperatorreleases, valdreleases]
  verbs: [get, list, watch]
# kubectl chroma delete removes the MemberLists of a distributed Chroma.
- apiGroups: [chroma.cluster]
  resources: [memberlists]
  verbs: [get, list, watch, delete]
# The Object of another application can contain a Secret, so viewers do not get this rule.
- apiGroups: [kubernetes.m.crossplane.io]
  resources: [objects]
  verbs: [get, list, watch]
---
# The overlay of a Vald can name ClusterRoles and PriorityClasses, which Vald's operator then creates. So this role is never aggregated.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:edit-vald
  labels:
    app.kubernetes.io/name: function-chroma
rules:
- apiGroups: [vald.vdaas.org]
  resources: [valdoperatorreleases]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
# What the plugin reads outside a namespace. This role works only in a ClusterRoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:cluster-view
  labels:
    app.kubernetes.io/name: function-chroma
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get, list]
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
  verbs: [get]
- apiGroups: [apiextensions.crossplane.io]
  resources: [compositions, compositionrevisions]
  verbs: [get]
- apiGroups: [pkg.crossplane.io]
  resources: [functions, functionrevisions]
  verbs: [get, list]
