// Package cluster has the manifests of an installation: permissions, the admission policies that protect PVCs and composed objects,
// the runtime settings of the function, and the packages. `kubectl chroma install` prints them, and the Helm chart is generated from
// them.
//
// # The admission policies
//
// The policies in admission.yaml have these limits:
//
//   - chroma-retain prevents mistakes, not attacks: a user who can change the spec can also set Delete.
//   - chroma-objects does not protect the composed objects of a Crossplane claim.
//   - chroma-keep-pvc knows only the usual ServiceAccounts of Argo CD.
//   - chroma-provider-config, in provider.yaml, guards only the ClusterProviderConfig function-chroma. It does not guard one that the
//     setting pvcs.providerConfigRef names.
//
// # Argo CD and the PVC
//
// Argo CD can track its objects by the label app.kubernetes.io/instance. It then lists the PVC of the Chroma demo in an Application demo,
// and would prune the PVC. So the function gives each PVC two annotations, which stay after the Chroma is deleted:
//
//	argocd.argoproj.io/sync-options: Prune=false,Delete=false
//	argocd.argoproj.io/compare-options: IgnoreExtraneous
package cluster
