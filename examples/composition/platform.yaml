# A platform team's own kind, which composes a Chroma: see docs/guides/gitops.md.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-patch-and-transform
spec:
  package: xpkg.crossplane.io/crossplane-contrib/function-patch-and-transform:v0.10.7
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: vectorstores.platform.example.org
spec:
  group: platform.example.org
  names: {kind: VectorStore, plural: vectorstores}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    additionalPrinterColumns:
    - {name: ENDPOINT, type: string, jsonPath: .status.endpoint}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: string, default: 1Gi, description: The size of the volume.}
          status:
            type: object
            properties:
              endpoint: {type: string, description: The address for clients.}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: vectorstore
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1alpha1, kind: VectorStore}
  mode: Pipeline
  pipeline:
  - step: chroma
    functionRef: {name: function-patch-and-transform}
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      # The VectorStore is Ready when its Chroma is Ready.
      - name: chroma
        base:
          apiVersion: chroma.chromadotnet.org/v1alpha1
          kind: Chroma
          spec:
            image: docker.io/chromadb/chroma:1.5.9
        patches:
        # The PVC and the backups belong to this name. A name from Crossplane would be different in a new cluster.
        - type: FromCompositeFieldPath
          fromFieldPath: metadata.name
          toFieldPath: metadata.name
          transforms:
          - {type: string, string: {type: Format, fmt: "%s-vectors"}}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.size, toFieldPath: spec.storage.size}
        - {type: ToCompositeFieldPath, fromFieldPath: status.endpoint, toFieldPath: status.endpoint}
