{{- $name := print (include "prefix" .) .Values.discoverer.clusterRole.name }}
{{- if .Values.discoverer.enabled }}
# No ValdRelease can own these objects, so only Helm removes them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: { {{- include "labels" . }}}
rules:
- {apiGroups: [""], resources: [pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: { {{- include "labels" . }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
- {kind: ServiceAccount, name: default, namespace: {{ .Release.Namespace }}}
{{- end }}
