# Settings for ValdOperatorReleases that deliver Vald to other clusters. Every ValdOperatorRelease names this Composition in
# spec.crossplane.compositionRef.name. For all settings see docs/guides/vald.md.
# To create the namespace first: kubectl create namespace vald
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: vald-delivery
spec:
  compositeTypeRef:
    apiVersion: vald.vdaas.org/v1
    kind: ValdOperatorRelease
  mode: Pipeline
  pipeline:
    - step: vald
      functionRef:
        name: function-chroma
      input:
        apiVersion: chroma.fn.crossplane.io/v1beta1
        kind: Input
        vald:
          delivery: Objects
---
# Each cluster needs a ProviderConfig with its id as the name, and a Secret with a kubeconfig. Its user needs permission to read and write
# ValdReleases in the namespace. To create the Secret: kubectl create secret generic eks-blue -n vald --from-file=kubeconfig
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ProviderConfig
metadata:
  name: eks-blue
  namespace: vald
spec:
  credentials:
    source: Secret
    secretRef:
      namespace: vald
      name: eks-blue
      key: kubeconfig
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ProviderConfig
metadata:
  name: eks-green
  namespace: vald
spec:
  credentials:
    source: Secret
    secretRef:
      namespace: vald
      name: eks-green
      key: kubeconfig
