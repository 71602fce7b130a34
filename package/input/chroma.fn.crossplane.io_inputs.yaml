# Generated from the Go types by `go generate ./apis/...`. Edit the types, not this file.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: inputs.chroma.fn.crossplane.io
spec:
  group: chroma.fn.crossplane.io
  names:
    categories:
    - crossplane
    kind: Input
    listKind: InputList
    plural: inputs
    singular: input
  scope: Namespaced
  versions:
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: Input has the settings of the function for one step of a Composition.
          All fields are optional.
        properties:
          agent:
            description: Agent checks and repairs the volumes of single-node Chromas.
            properties:
              image:
                description: |-
                  Image of the agent, like a copy in a mirror. It must have the version of the function, so change it with each upgrade.
                  Empty: the image of the function.
                maxLength: 512
                minLength: 1
                type: string
              mode:
                default: Enabled
                description: Mode is Enabled or Disabled.
                enum:
                - Enabled
                - Disabled
                type: string
              pullSecrets:
                description: |-
                  PullSecrets are the names of the Secrets for the registry of the image. Each namespace with a Chroma needs them. Kubernetes
                  then ignores the pull secrets of the ServiceAccount, so add those for the image of Chroma.
                items:
                  maxLength: 253
                  minLength: 1
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              resources:
                description: |-
                  Resources of the agent's container watch, which is the proxy in front of the server. Default: requests of 100m CPU and 64Mi
                  memory, and limits of 1 CPU and 256Mi. If the LimitRanges and quotas of the namespace lack the room, the default limits are
                  lower. The container report needs 50m and 32Mi more. If that does not fit, both containers share these resources.
                properties:
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: 'must be a quantity of at least 0, like cpu: 500m
                          or memory: 2Gi'
                        rule: 'type(self) in [int] ? self >= 0 : self != '''' && !self.startsWith(''-'')
                          && self.charAt(size(self) - 1) in ''0123456789.inumkMGTPE''.split('''')'
                    description: Limits are the most that the agent can use.
                    maxProperties: 32
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: 'must be a quantity of at least 0, like cpu: 500m
                          or memory: 2Gi'
                        rule: 'type(self) in [int] ? self >= 0 : self != '''' && !self.startsWith(''-'')
                          && self.charAt(size(self) - 1) in ''0123456789.inumkMGTPE''.split('''')'
                    description: Requests are what the scheduler reserves.
                    maxProperties: 32
                    type: object
                type: object
            type: object
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          checks:
            description: Checks of the Postgres and the bucket of distributed Chromas.
            properties:
              hosts:
                description: Hosts that the checks may connect to.
                properties:
                  allowed:
                    description: |-
                      Allowed hosts, "*.<domain>" or networks like 10.0.0.0/8. List a loopback, link-local or metadata address to allow it: the
                      function refuses them by default. ::ffff:10.0.0.0/8 allows nothing: write 10.0.0.0/8.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 256
                    type: array
                    x-kubernetes-list-type: atomic
                  denied:
                    description: Denied hosts, "*.<domain>" or networks. The function
                      also compares the addresses that a name resolves to.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 256
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              mode:
                default: Enabled
                description: Mode is Enabled or Disabled.
                enum:
                - Enabled
                - Disabled
                type: string
            type: object
          images:
            description: Images says which images may run.
            properties:
              allowed:
                description: |-
                  Allowed repositories: a repository, "<path>/*" for every repository below a path, or "*" for all. Empty: the environment
                  variable CHROMA_ALLOWED_IMAGES of the function, or else the repositories of Chroma, VecturaDB and distributed Chroma.
                items:
                  maxLength: 512
                  minLength: 1
                  type: string
                maxItems: 256
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              default:
                description: |-
                  Default image for a new Chroma without spec.image: an exact version from an allowed repository. Empty: the environment
                  variable CHROMA_DEFAULT_IMAGE of the function, or else docker.io/chromadb/chroma:1.5.9. If the function cannot use the
                  default, only the Chromas that need it do not start.
                maxLength: 512
                minLength: 1
                type: string
              products:
                additionalProperties:
                  description: A Product that a repository contains.
                  enum:
                  - chroma
                  - vecturadb
                  type: string
                description: |-
                  Products maps a repository, like a mirror, to the product that it contains: chroma or vecturadb. Without an entry, each Chroma
                  with an image from this repository needs spec.product.
                maxProperties: 256
                type: object
            type: object
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          pvcs:
            description: PVCs has the settings of the PVCs of single-node Chromas.
            properties:
              accessMode:
                default: ReadWriteOnce
                description: |-
                  AccessMode of new PVCs. Existing PVCs keep their access mode. With ReadWriteOncePod, Kubernetes lets only one Pod use the
                  volume, if the CSI driver supports it.
                enum:
                - ReadWriteOnce
                - ReadWriteOncePod
                type: string
              providerConfigRef:
                description: |-
                  ProviderConfigRef is the configuration that provider-kubernetes uses to write PVCs. It must point to this cluster.
                  Empty: the ClusterProviderConfig function-chroma, or default with the manifests of earlier releases.
                properties:
                  kind:
                    default: ClusterProviderConfig
                    description: 'Kind of the configuration: ProviderConfig, in the
                      namespace of the Chroma, or ClusterProviderConfig.'
                    enum:
                    - ProviderConfig
                    - ClusterProviderConfig
                    type: string
                  name:
                    default: default
                    description: Name of the configuration.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
            type: object
          security:
            description: Security of the single-node server's Pod.
            properties:
              assignment:
                default: Function
                description: |-
                  Assignment says who assigns the user and the groups. Function: the function sets the numbers below. Platform: the function
                  sets none, and the platform assigns them, like OpenShift.
                enum:
                - Function
                - Platform
                type: string
              fsGroup:
                description: FSGroup that owns the volume. Without it, the server
                  cannot write to a volume that belongs to root.
                format: int64
                minimum: 1
                type: integer
              runAsGroup:
                description: RunAsGroup of the server.
                format: int64
                minimum: 1
                type: integer
              runAsUser:
                description: RunAsUser of the server. Never 0.
                format: int64
                minimum: 1
                type: integer
            type: object
            x-kubernetes-validations:
            - message: 'with assignment Platform leave out runAsUser, runAsGroup and
                fsGroup: the platform assigns them'
              rule: '!has(self.assignment) || self.assignment != ''Platform'' || !(has(self.runAsUser)
                || has(self.runAsGroup) || has(self.fsGroup))'
          vald:
            description: Vald has the settings of ValdOperatorReleases.
            properties:
              config:
                description: Config is the configuration document of the Vald Operator,
                  unchanged.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              defaultTemplate:
                description: 'DefaultTemplate is a ValdRelease with default values.
                  Empty: the template of the Vald Operator.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              defaultTemplateFrom:
                description: DefaultTemplateFrom reads the default template from another
                  object.
                properties:
                  configMap:
                    description: ConfigMap in the namespace of the ValdOperatorRelease.
                    properties:
                      key:
                        description: Key whose value is the template.
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
                        description: Name of the ConfigMap.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - key
                    - name
                    type: object
                required:
                - configMap
                type: object
              delivery:
                default: Local
                description: |-
                  Delivery of the ValdReleases. Local: into the namespace of the ValdOperatorRelease. Objects: each one into its own cluster,
                  through an Object of provider-kubernetes.
                enum:
                - Local
                - Objects
                type: string
              providerConfigName:
                description: |-
                  ProviderConfigName is the name of the ProviderConfig of a cluster. The function replaces {id}, {name}, {role} and {type} with
                  the values of the cluster. Empty: the id of the cluster.
                maxLength: 253
                type: string
            type: object
            x-kubernetes-validations:
            - message: set defaultTemplate or defaultTemplateFrom, not both
              rule: '!(has(self.defaultTemplate) && has(self.defaultTemplateFrom))'
        type: object
    served: true
    storage: true
