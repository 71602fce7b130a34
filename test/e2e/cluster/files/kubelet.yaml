apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: {{ .Address }}
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: {{ .PKI }}/ca.crt}
authorization: {mode: Webhook}
tlsCertFile: {{ .PKI }}/{{ .Node }}-server.crt
tlsPrivateKeyFile: {{ .PKI }}/{{ .Node }}-server.key
healthzBindAddress: 127.0.0.1
containerRuntimeEndpoint: unix://{{ .ContainerdSocket }}
{{- if .CgroupV1 }}
failCgroupV1: false
{{- end }}
cgroupDriver: cgroupfs
cgroupRoot: {{ .CgroupRoot }}
cgroupsPerQOS: true
enforceNodeAllocatable: [pods]
failSwapOn: false
# What it would set for the whole machine it finds set, in the node's own mounts.
protectKernelDefaults: true
clusterDNS: ["{{ .DNS }}"]
clusterDomain: cluster.local
resolvConf: {{ .Folder }}/resolv.conf
evictionHard: {memory.available: 100Mi, nodefs.available: {{ if .HasOwnDisk }}10%{{ else }}1%{{ end }}, imagefs.available: 1%, nodefs.inodesFree: 1%}
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
serializeImagePulls: false
makeIPTablesUtilChains: true
maxPods: 200
