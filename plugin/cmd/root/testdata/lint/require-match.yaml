apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: vald}
spec:
  compositeTypeRef: {apiVersion: vald.vdaas.org/v1, kind: ValdOperatorRelease}
  mode: Pipeline
  pipeline:
    - step: vald
      functionRef: {name: function-chroma}
      input:
        apiVersion: chroma.fn.crossplane.io/v1beta1
        kind: Input
        vald: {config: {operator: {node_pool: {require_match: true}}}}
