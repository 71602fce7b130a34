{{- $role := .Values.discoverer.clusterRole }}
{{- $name := ternary (print (include "prefix" .) $role.name) $role.name $role.enabled }}
{{- if .Values.discoverer.enabled }}
# No ValdRelease can own these objects, so only Helm removes them.
{{- if $role.enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: { {{- include "labels" . }}}
rules:
- {apiGroups: [""], resources: [pods], verbs: [list]}
- {apiGroups: [batch], resources: [jobs], verbs: [create]}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ print (include "prefix" .) .Values.discoverer.clusterRoleBinding.name }}
  labels: { {{- include "labels" . }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name | quote }}}
subjects: # The stand-in runs with the first, and the real discoverer with the second.
- {kind: ServiceAccount, name: default, namespace: {{ .Release.Namespace }}}
- {kind: ServiceAccount, name: vald, namespace: {{ .Release.Namespace }}}
{{- end }}
