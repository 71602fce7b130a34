{{- define "prefix" }}{{ if eq (toString .Values.sharedNamespace) "true" }}{{ .Release.Name }}-{{ end }}{{ end }}

{{- define "labels" }}app.kubernetes.io/name: vald, app.kubernetes.io/instance: {{ .Release.Name }}{{ end }}

{{- define "image" }}{{ .Values.image }}:{{ .Values.defaults.image.tag }}{{ end }}

{{- /* The gateway and the correction job find the agents at this path of the API server. */}}
{{- define "agents" -}}
/api/v1/namespaces/{{ .Release.Namespace }}/pods?labelSelector=app=vald-agent,app.kubernetes.io/instance={{ .Release.Name }}
{{- end }}
