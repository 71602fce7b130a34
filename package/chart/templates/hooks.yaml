{{/*
Jobs do what Helm cannot. Argo CD needs separate objects for each event.
- takeover lets Helm 4 change the objects that kubectl or the plugin has applied. Other installations do not have this Job.
- install creates the ClusterProviderConfig when its kind exists, and the definition of MemberLists if it is missing.
- delete knows at the time of the removal whether a Chroma exists.
*/}}
{{- define "function-chroma.hook" }}
  labels:
    app.kubernetes.io/name: function-chroma-hook
  annotations:
    helm.sh/hook: {{ get (dict "takeover" "pre-install,pre-upgrade" "install" "post-install,post-upgrade,post-rollback" "delete" "post-delete") . }}
{{- end }}
{{- define "function-chroma.permission" }}
  {{- include "function-chroma.hook" . }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- $events := list "install" "delete" }}
{{- /* package/setup/takeover.go has the same condition, and changes this object last. */}}
{{- range dig "metadata" "managedFields" list (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "function-chroma:crossplane") }}
{{- if and (hasPrefix "kubectl" .manager) (hasKey (dig "fieldsV1" "f:metadata" "f:labels" dict .) "f:app.kubernetes.io/name") }}
{{- $events = list "takeover" "install" "delete" }}
{{- end }}
{{- end }}
{{- range $event := $events }}
{{- $name := print "function-chroma-" $event }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Values.crossplaneNamespace }}
  {{- include "function-chroma.permission" $event }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  {{- include "function-chroma.permission" $event }}
rules:
{{- if eq $event "takeover" }}
${takeovers}
# To change the binding chroma-objects, the Job must be able to read its parameters. Without the kind Chroma, the API server asks for *.
- {apiGroups: [chroma.chromadotnet.org], resources: ["*"], verbs: [get, list]}
{{- else }}
- apiGroups: [chroma.chromadotnet.org, vald.vdaas.org]
  resources: [chromas, xchromas, valdoperatorreleases]
  verbs: [list]
{{- end }}
{{- if eq $event "install" }}
- apiGroups: [apiextensions.crossplane.io]
  resources: [compositeresourcedefinitions]
  resourceNames: [${definitions}]
  verbs: [get]
# For the dry run that shows why the API server refuses a definition.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [${definitions}]
  verbs: [create, patch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [memberlists.chroma.cluster]
  verbs: [get, create, patch]
- apiGroups: [pkg.crossplane.io]
  resources: [configurations, functions, providers]
  verbs: [get, list]
- apiGroups: [kubernetes.m.crossplane.io]
  resources: [objects]
  verbs: [list]
- apiGroups: [kubernetes.m.crossplane.io]
  resources: [clusterproviderconfigs]
  resourceNames: [function-chroma]
  verbs: [create, patch]
{{- else if eq $event "delete" }}
- apiGroups: [pkg.crossplane.io]
  resources: [configurationrevisions]
  verbs: [list]
${deletions}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  {{- include "function-chroma.permission" $event }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
- kind: ServiceAccount
  name: {{ $name }}
  namespace: {{ quote $.Values.crossplaneNamespace }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Values.crossplaneNamespace }}
  {{- include "function-chroma.hook" $event }}
    helm.sh/hook-delete-policy: before-hook-creation{{ if ne $event "delete" }},hook-succeeded{{ end }}
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
    helm.sh/hook-weight: "1"
spec:
  {{- if eq $event "delete" }}
  # Only the log says whether anything was removed, and not every tool prints it.
  ttlSecondsAfterFinished: 86400
  {{- end }}
  # The program tries again itself.
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: function-chroma-hook
        # A sidecar would keep the Job from ending.
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      imagePullSecrets: {{ include "function-chroma.pullSecrets" $ }}
      nodeSelector: {{ toJson $.Values.hooks.nodeSelector }}
      tolerations: {{ toJson $.Values.hooks.tolerations }}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: {{ $event }}
        image: {{ $.Values.hooks.image | default (print $.Values.registry "/function-chroma:" $.Chart.AppVersion) | quote }}
        args:
        - --hook-event={{ $event }}
        - --hook-timeout={{ $.Values.hooks.timeout }}
        - {{ include "function-chroma.json" (set (omit $.Values "global" "hooks" "monitoring") "version" $.Chart.AppVersion) | print "--hook-values=" | quote }}
        terminationMessagePolicy: FallbackToLogsOnError
        resources:
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 256Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
{{- end }}
