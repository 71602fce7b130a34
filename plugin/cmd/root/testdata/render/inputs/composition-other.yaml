apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: others
spec:
  compositeTypeRef:
    apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
  mode: Pipeline
  pipeline:
  - step: other
    functionRef:
      name: function-other
