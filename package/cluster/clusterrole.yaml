# The permissions that Crossplane needs to compose the function's resources. The label adds them to Crossplane's ClusterRole. If
# a permission is missing, there is no error: reconciliation hangs silently.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:crossplane
  labels:
    app.kubernetes.io/name: function-chroma
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
# Composed resources. Crossplane also needs the verbs on the status. Without them, it reports each refused write as a missing
# permission. Of the Secrets, the function asks only for its own, and for those that the spec of a Chroma names.
- apiGroups: [""]
  resources:
  - configmaps
  - configmaps/status
  - pods
  - pods/status
  - secrets
  - secrets/status
  - serviceaccounts
  - serviceaccounts/status
  - services
  - services/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [apps]
  resources:
  - deployments
  - deployments/status
  - statefulsets
  - statefulsets/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [batch]
  resources:
  - cronjobs
  - cronjobs/status
  - jobs
  - jobs/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [networking.k8s.io]
  resources:
  - networkpolicies
  - networkpolicies/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [policy]
  resources:
  - poddisruptionbudgets
  - poddisruptionbudgets/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [rbac.authorization.k8s.io]
  resources:
  - rolebindings
  - rolebindings/status
  - roles
  - roles/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [kubernetes.m.crossplane.io]
  resources:
  - objects
  - objects/status
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [vald.vdaas.org]
  resources:
  - valdreleases
  - valdreleases/status
  verbs: [get, list, watch, create, update, patch, delete]
# Objects that the function reads.
- apiGroups: [""]
  resources:
  - limitranges
  - nodes
  - persistentvolumeclaims
  - resourcequotas
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources:
  - storageclasses
  verbs: [get, list, watch]
- apiGroups: [scheduling.k8s.io]
  resources:
  - priorityclasses
  verbs: [get, list, watch]
- apiGroups: [rbac.authorization.k8s.io]
  resources:
  - clusterroles
  verbs: [get, list, watch]
# The permissions in the Roles of a distributed Chroma. Crossplane can grant only permissions that it has.
- apiGroups: [coordination.k8s.io]
  resources:
  - leases
  verbs: [get, create, watch, update, delete]
- apiGroups: [chroma.cluster]
  resources:
  - memberlists
  verbs: [get, list, watch, create, update, patch, delete]
---
# The discoverer of each Vald gets this role instead of the one in Vald's chart, which can create Jobs in each namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:vald-discoverer
  labels:
    app.kubernetes.io/name: function-chroma
rules:
- apiGroups: [""]
  resources: [nodes, pods]
  verbs: [get, list, watch]
- apiGroups: [metrics.k8s.io]
  resources: [nodes, pods]
  verbs: [get, list]
