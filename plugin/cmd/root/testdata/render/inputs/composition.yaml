apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: ours
spec:
  compositeTypeRef:
    apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
  mode: Pipeline
  pipeline:
  - step: before
    functionRef:
      name: function-other
  - step: chroma
    functionRef:
      name: example-org-function-chroma
    input:
      apiVersion: chroma.fn.crossplane.io/v1beta1
      kind: Input
      images:
        default: docker.io/chromadb/chroma:1.5.8
