apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: chromas.chroma.chromadotnet.org
spec:
  compositeTypeRef:
    apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
  mode: Pipeline
  pipeline:
  - functionRef:
      name: function-chroma
    input:
      apiVersion: chroma.fn.crossplane.io/v1beta1
      checks:
        mode: Disabled
      kind: Input
    step: chroma
