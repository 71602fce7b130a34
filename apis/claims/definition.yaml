# Generated from the Go types by `go generate ./apis/...`. Edit the types, not this file.
#
# Chroma as a claim, for clusters that use claims. Install either this definition or the namespaced one, never
# both: the two serve the same kind.
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xchromas.chroma.chromadotnet.org
spec:
  claimNames:
    kind: Chroma
    listKind: ChromaList
    plural: chromas
    singular: chroma
  group: chroma.chromadotnet.org
  names:
    kind: XChroma
    listKind: XChromaList
    plural: xchromas
    singular: xchroma
  scope: LegacyCluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: PHASE
      type: string
    - jsonPath: .status.image
      name: IMAGE
      type: string
    - jsonPath: .status.dataVersion
      name: DATA
      type: string
    - jsonPath: .status.conditions[?(@.type=='UpgradeBlocked')].status
      name: BLOCKED
      priority: 1
      type: string
    - jsonPath: .spec.mode
      name: MODE
      priority: 1
      type: string
    - jsonPath: .status.dataProduct
      name: PRODUCT
      priority: 1
      type: string
    - jsonPath: .status.version
      name: VERSION
      priority: 1
      type: string
    - jsonPath: .status.endpoint
      name: ENDPOINT
      priority: 1
      type: string
    - jsonPath: .status.pvc
      name: PVC
      priority: 1
      type: string
    - jsonPath: .status.pvcDeletionPolicy
      name: DELETION
      priority: 1
      type: string
    name: v1alpha1
    referenceable: true
    schema:
      openAPIV3Schema:
        description: |-
          Chroma runs a Chroma 1.x or VecturaDB server with one volume, or a distributed Chroma that uses an existing Postgres and an
          existing S3 bucket. The function starts a version only on data that this version can read. Its name has at most 60 lowercase
          letters, digits and hyphens, and begins and ends with a letter or digit. In mode single-node, the name begins with a letter.

          The rules about the name are for Chroma. The XChroma that Crossplane creates for a claim has the same schema, but a longer
          name. For an XChroma the function checks the name of the claim.
        properties:
          spec:
            description: |-
              ChromaSpec is the desired state. In mode distributed, the API server refuses affinity, hibernate, maxMemory, storage.history,
              storage.keepLog, storage.maxSize, storage.metadata, storage.source and storage.tuning.
              The fields access, backup, gateway, imagePullSecrets,
              podMetadata and serviceAccountName work there, and telemetry works without the profile Chart. The other fields of a single-node
              Chroma have no effect there, and the condition FieldsIgnored lists them.
            properties:
              access:
                description: Access says who can use the server. Without it, all Pods
                  of the namespace can read and change the data, and no others can
                  connect.
                properties:
                  allowAnonymous:
                    description: AllowAnonymous opens a server that has required tokens.
                      Every client that can connect can then read and delete the data.
                    type: boolean
                  allowFrom:
                    description: |-
                      AllowFrom are the peers of a NetworkPolicy, like podSelector: {matchLabels: {app: api}}. Only they can reach the port for clients, if the
                      network of the cluster enforces NetworkPolicies. Backups, restores and copies in the same namespace need no peer.
                      For everyone: [{namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0}}]. Empty: a new Chroma admits only its own namespace,
                      unless it has tokens or a Service of the type NodePort or LoadBalancer.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: 'each peer needs a podSelector, a namespaceSelector
                        or an ipBlock, like podSelector: {matchLabels: {app: api}}'
                      rule: self.all(peer, has(peer.podSelector) || has(peer.namespaceSelector)
                        || has(peer.ipBlock))
                  clients:
                    description: |-
                      Clients each get a random token, in a Secret <name>-client-<client> that also has the address of the server. Removing an entry
                      revokes its token for ever. The first list restarts the server. Later changes take effect within about a minute, without a restart.
                      After you have removed the list, the server still requires tokens, until you set allowAnonymous.
                    items:
                      description: A Client of the server, for which the function
                        issues a token.
                      properties:
                        database:
                          description: Database limits the token to this database
                            of the tenant, or of default_tenant. The first request
                            creates both, if the client can write.
                          maxLength: 128
                          type: string
                          x-kubernetes-validations:
                          - message: the name needs at least 3 characters, without
                              slashes, control characters, or spaces at its ends
                            rule: size(self) >= 3 && self == self.trim() && !self.matches(r'[/\x5c\p{Cc}]')
                        name:
                          description: Name of the client in logs and metrics, and
                            the end of the name of its Secret.
                          maxLength: 40
                          type: string
                          x-kubernetes-validations:
                          - message: name must have only lowercase letters, digits
                              and hyphens, and begin and end with a letter or digit
                            rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                        readOnly:
                          description: ReadOnly keeps the client from changing anything.
                          type: boolean
                        rotation:
                          description: Rotation replaces the token whenever this number
                            changes. An earlier number gives another new token. Then
                            restart the application.
                          format: int32
                          minimum: 0
                          type: integer
                        tenant:
                          description: Tenant limits the token to this tenant. Without
                            a tenant and a database, the token opens the whole server.
                          maxLength: 128
                          type: string
                          x-kubernetes-validations:
                          - message: the name needs at least 3 characters, without
                              slashes, control characters, or spaces at its ends
                            rule: size(self) >= 3 && self == self.trim() && !self.matches(r'[/\x5c\p{Cc}]')
                      required:
                      - name
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limitedTokensSecret:
                    description: |-
                      LimitedTokensSecret has the tokens for one tenant or database: the key is the client's name, the value is YAML with token, tenant,
                      and optionally database and readOnly. The Secret need not exist. Default: <name>-limited-tokens. Another name restarts the server.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: 'name must be the name of a Secret: lowercase letters,
                            digits, hyphens and dots'
                          rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  tlsSecret:
                    description: TLSSecret of type kubernetes.io/tls, for example
                      from cert-manager. With it, the server accepts only TLS.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: 'name must be the name of a Secret: lowercase letters,
                            digits, hyphens and dots'
                          rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  tokensSecret:
                    description: |-
                      TokensSecret has tokens that you manage: the key is the client's name, the value its token. A client whose name begins with
                      reader. cannot change anything. Changes take effect within about a minute, without a restart.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: 'name must be the name of a Secret: lowercase letters,
                            digits, hyphens and dots'
                          rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'access has no known field: check their spelling, or require
                    tokens with clients: [{name: app}]'
                  optionalOldSelf: true
                  rule: oldSelf.hasValue() || has(self.clients) || has(self.tokensSecret)
                    || has(self.tlsSecret) || has(self.allowFrom) || has(self.allowAnonymous)
                - fieldPath: .tokensSecret
                  message: 'without tokensSecret, the server would need no token:
                    keep it, list clients, or set allowAnonymous: true'
                  reason: FieldValueRequired
                  rule: '!has(oldSelf.tokensSecret) || has(self.tokensSecret) || has(self.clients)
                    || has(self.allowAnonymous) && self.allowAnonymous'
                - fieldPath: .allowAnonymous
                  message: 'with allowAnonymous, no token is checked: remove it, or
                    remove clients and tokensSecret'
                  reason: FieldValueForbidden
                  rule: '!has(self.allowAnonymous) || !self.allowAnonymous || !has(self.clients)
                    && !has(self.tokensSecret)'
                - fieldPath: .limitedTokensSecret
                  message: 'limitedTokensSecret alone requires no token: also set
                    clients, which can be [], or tokensSecret'
                  rule: '!has(self.limitedTokensSecret) || has(self.clients) || has(self.tokensSecret)'
                - fieldPath: .limitedTokensSecret
                  message: 'limitedTokensSecret must be another Secret than tokensSecret,
                    whose tokens open the whole server: choose another name'
                  rule: '!has(self.limitedTokensSecret) || !has(self.tokensSecret)
                    || self.limitedTokensSecret.name != self.tokensSecret.name'
              affinity:
                description: Affinity of the Pod. The Pods of backups get its nodeAffinity.
                properties:
                  nodeAffinity:
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            preference:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchFields:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                              x-kubernetes-map-type: atomic
                            weight:
                              format: int32
                              type: integer
                          required:
                          - preference
                          - weight
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      requiredDuringSchedulingIgnoredDuringExecution:
                        properties:
                          nodeSelectorTerms:
                            items:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchFields:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                              x-kubernetes-map-type: atomic
                            type: array
                            x-kubernetes-list-type: atomic
                        required:
                        - nodeSelectorTerms
                        type: object
                        x-kubernetes-map-type: atomic
                    type: object
                  podAffinity:
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            podAffinityTerm:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            weight:
                              format: int32
                              type: integer
                          required:
                          - podAffinityTerm
                          - weight
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      requiredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            labelSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            mismatchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            namespaceSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            namespaces:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            topologyKey:
                              type: string
                          required:
                          - topologyKey
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podAntiAffinity:
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            podAffinityTerm:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            weight:
                              format: int32
                              type: integer
                          required:
                          - podAffinityTerm
                          - weight
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      requiredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            labelSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            mismatchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            namespaceSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            namespaces:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            topologyKey:
                              type: string
                          required:
                          - topologyKey
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                type: object
                x-kubernetes-map-type: atomic
              backup:
                description: Backup saves the data on a schedule. In mode distributed,
                  it reads the records through the API.
                properties:
                  continuous:
                    description: Continuous also saves new writes every few seconds.
                      It is only for a single-node Chroma, which restarts once.
                    properties:
                      interval:
                        description: 'Interval between two steps, from 1s to 10m.
                          A lost volume loses the writes of about this time. Default:
                          10s.'
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: interval must be a duration from 1s to 10m with
                            the units m or s, like 10s
                          rule: type(self) == string && self.matches(r'^([0-9]{1,4}([.][0-9]{1,3})?[ms]){1,2}$')
                            && duration(self) >= duration('1s') && duration(self)
                            <= duration('10m')
                    type: object
                  keep:
                    description: 'Keep says how many backups of this object stay in
                      the repository. Empty: all.'
                    properties:
                      daily:
                        description: Daily keeps the last backup of each day, for
                          the last n days with a backup.
                        format: int32
                        minimum: 1
                        type: integer
                      last:
                        description: Last keeps the last n backups.
                        format: int32
                        minimum: 1
                        type: integer
                      monthly:
                        description: Monthly keeps the last backup of each month,
                          for the last n months with a backup.
                        format: int32
                        minimum: 1
                        type: integer
                      weekly:
                        description: Weekly keeps the last backup of each week, for
                          the last n weeks with a backup.
                        format: int32
                        minimum: 1
                        type: integer
                    type: object
                  podMetadata:
                    description: PodMetadata has labels and annotations for the Pods
                      that make backups. They do not get those in spec.podMetadata.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations to add. The keys of chroma.chromadotnet.org
                          and crossplane.io are reserved.
                        maxProperties: 64
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: an annotation key is a name of at most 63 letters,
                            digits and - _ . that begins and ends with a letter or
                            digit, optionally after a lowercase domain and a slash,
                            like karpenter.sh/do-not-disrupt
                          rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                            && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                        - message: 'the annotations of chroma.chromadotnet.org and
                            crossplane.io are reserved for the function and Crossplane:
                            remove them'
                          rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                      labels:
                        additionalProperties:
                          description: A LabelValue has at most 63 letters, digits
                            and characters of -_.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: 'a label value has only letters, digits and -
                              _ . and begins and ends with a letter or digit: put
                              other text into an annotation'
                            rule: self.matches(r'^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                        description: |-
                          Labels to add. The keys of chroma.chromadotnet.org and crossplane.io are reserved, as are app.kubernetes.io/name, instance, component
                          and managed-by.
                        maxProperties: 64
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: a label key is a name of at most 63 letters, digits
                            and - _ . that begins and ends with a letter or digit,
                            optionally after a lowercase domain and a slash, like
                            example.org/team
                          rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                            && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                        - message: 'the labels of chroma.chromadotnet.org and crossplane.io
                            are reserved for the function and Crossplane: remove them'
                          rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                        - message: 'the function sets the labels app.kubernetes.io/name,
                            instance, component and managed-by: remove them, or use
                            app.kubernetes.io/part-of'
                          rule: self.all(key, !key.matches(r'^app[.]kubernetes[.]io/(name|instance|component|managed-by)$'))
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .labels
                      message: 'Kubernetes finds the Pods of a Job by the labels job-name,
                        controller-uid and those of batch.kubernetes.io: remove them'
                      rule: '!has(self.labels) || self.labels.all(key, !key.matches(r''^(batch[.]kubernetes[.]io/|(job-name|controller-uid)$)''))'
                    - fieldPath: .annotations
                      message: 'annotations for AppArmor, seccomp and static Pods
                        would change how the Pod is secured: remove them'
                      rule: '!has(self.annotations) || self.annotations.all(key, !key.matches(r''^([^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/|kubernetes[.]io/config[.])''))'
                  repositorySecret:
                    description: |-
                      RepositorySecret has restic's environment variables, like RESTIC_REPOSITORY, RESTIC_PASSWORD and AWS_ACCESS_KEY_ID. Another name
                      restarts a single-node Chroma, whose agent needs the password.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: 'name must be the name of a Secret: lowercase letters,
                            digits, hyphens and dots'
                          rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - name
                    type: object
                  resources:
                    description: |-
                      Resources of the container that makes a backup. Its copy of the data needs ephemeral-storage. If cpu or memory is not named, the
                      container of a single-node Chroma requests little of it, and has the limit of the server. Others request 100m and 512Mi, with the
                      limits 1 and 1Gi.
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
                          - message: 'must be a quantity of at least 0, like cpu:
                              500m or memory: 2Gi'
                            rule: 'type(self) in [int] ? self >= 0 : self != ''''
                              && !self.startsWith(''-'') && self.charAt(size(self)
                              - 1) in ''0123456789.inumkMGTPE''.split('''')'
                        description: Limits are the most that the container can use.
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
                          - message: 'must be a quantity of at least 0, like cpu:
                              500m or memory: 2Gi'
                            rule: 'type(self) in [int] ? self >= 0 : self != ''''
                              && !self.startsWith(''-'') && self.charAt(size(self)
                              - 1) in ''0123456789.inumkMGTPE''.split('''')'
                        description: Requests are what the scheduler reserves.
                        maxProperties: 32
                        type: object
                    type: object
                  restoreOnCreate:
                    description: |-
                      A new object without data restores the latest backup with its namespace and name, unless this field is false. It starts empty only
                      if the repository has none, and waits while that is unknown. It changes no existing data. spec.storage.source comes first,
                      unless that backup descends from it. A single node also restores that backup if its volume is emptied.
                      Empty: true for an object that is created with spec.backup, and false for one that gets spec.backup later.
                    type: boolean
                  schedule:
                    description: Schedule in the format of cron, like "0 3 * * *"
                      for each day at 3:00.
                    maxLength: 100
                    type: string
                    x-kubernetes-validations:
                    - message: schedule must have the five fields of cron, like "0
                        3 * * *" for each day at 3:00, or be a word like @daily
                      rule: self.matches(r'^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[-0-9A-Za-z*/,?]+(
                        [-0-9A-Za-z*/,?]+){4})$')
                  serviceAccountName:
                    description: |-
                      ServiceAccountName of the Pods that make backups. With workload identity, the Secret needs no keys of the store. Empty: the
                      ServiceAccount default.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: 'serviceAccountName must be the name of a ServiceAccount:
                        lowercase letters, digits, hyphens and dots'
                      rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$')
                  skipReadBack:
                    description: |-
                      SkipReadBack saves the download of each full backup, for stores that charge for it. Then nothing proves that a backup
                      restores, and a damaged backup can replace a good one.
                    type: boolean
                  timeZone:
                    description: 'TimeZone of the schedule, like Europe/Rome. Empty:
                      the time zone of the cluster, usually UTC.'
                    maxLength: 64
                    type: string
                    x-kubernetes-validations:
                    - message: timeZone must be the name of a time zone, like Europe/Rome
                      rule: self.matches(r'^([A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*)?$')
                        && self != 'Local'
                required:
                - repositorySecret
                - schedule
                type: object
              config:
                description: Config has settings of Chroma's configuration file.
                properties:
                  corsAllowOrigins:
                    description: |-
                      CORSAllowOrigins are the origins from which browsers can call the server, like https://app.example.com, without a slash at
                      the end. "*" alone allows all origins.
                    items:
                      maxLength: 512
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: '"*" allows any origin and must stand alone: remove
                        it or the other origins'
                      rule: '!(''*'' in self) || size(self) == 1'
                    - message: 'an origin must not contain control characters like
                        tabs or newlines: write it like https://app.example.com'
                      rule: self.all(origin, !origin.matches(r'[\x00-\x1f\x7f]'))
                  maxPayloadSizeBytes:
                    description: 'MaxPayloadSizeBytes is the size of the largest request
                      that the server accepts, in bytes. It must be above 0. Default:
                      40 MiB.'
                    format: int64
                    type: integer
                    x-kubernetes-validations:
                    - message: 'maxPayloadSizeBytes must be above 0, in bytes: leave
                        it out for Chroma''s default of 40 MiB'
                      rule: self > 0
                    - message: maxPayloadSizeBytes must be at most 9007199254740991
                      rule: self <= 9007199254740991
                type: object
              distributed:
                description: Distributed describes a distributed Chroma. It is required
                  with mode distributed, and not allowed otherwise.
                properties:
                  compactionService:
                    description: CompactionService builds the indexes.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  fnConsumer:
                    description: FnConsumer runs attached functions. The API server
                      refuses its replicas.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .replicas
                      message: 'the fn-consumer runs as one replica in every version:
                        remove replicas'
                      reason: FieldValueForbidden
                      rule: '!has(self.replicas)'
                  frontend:
                    description: Frontend serves the clients.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      allowReset:
                        description: AllowReset lets every client delete all data
                          with one request. Use it only for tests. The condition ResetAllowed
                          warns you.
                        type: boolean
                      maxConcurrentRequests:
                        description: |-
                          MaxConcurrentRequests is how many reads, and how many writes, each frontend accepts for one collection at a time. Further ones get
                          the status 429. It does not work with the profile Chart. Default: 256.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  garbageCollector:
                    description: GarbageCollector deletes data that is no longer used.
                      The API server refuses its replicas.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .replicas
                      message: 'the garbage collector runs as one replica in every
                        version: remove replicas'
                      reason: FieldValueForbidden
                      rule: '!has(self.replicas)'
                  imageRegistry:
                    default: docker.io/chromadb
                    description: ImageRegistry is the registry and path of the images.
                    maxLength: 255
                    type: string
                    x-kubernetes-validations:
                    - message: imageRegistry must be a registry and a path without
                        a tag and without a slash at the end, like docker.io/chromadb
                        or mirror.example.com:5000/chroma
                      rule: self.matches(r'^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?(:[0-9]{1,5})?(/[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*)*$')
                  logService:
                    description: LogService accepts the writes.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  objectStorage:
                    description: ObjectStorage that holds the data. The bucket must
                      exist.
                    properties:
                      s3:
                        description: S3 bucket.
                        properties:
                          bucket:
                            default: chroma-storage
                            description: Bucket name.
                            maxLength: 255
                            type: string
                            x-kubernetes-validations:
                            - message: 'bucket must be the name of a bucket: at least
                                3 letters, digits, dots, hyphens and underscores,
                                like chroma-storage'
                              rule: self.matches(r'^[A-Za-z0-9][A-Za-z0-9._-]+[A-Za-z0-9]$')
                                && !self.contains('..')
                          caSecret:
                            description: 'CASecret has the key ca.crt with the authorities
                              of the store''s certificate. Empty: the public authorities.'
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                type: string
                                x-kubernetes-validations:
                                - message: 'name must be the name of a Secret: lowercase
                                    letters, digits, hyphens and dots'
                                  rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            required:
                            - name
                            type: object
                          credentialsSecret:
                            description: |-
                              CredentialsSecret has the keys accessKeyId and secretAccessKey. It is in the namespace of the Chroma.
                              Empty: the components use the workload identity of spec.serviceAccountName.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                type: string
                                x-kubernetes-validations:
                                - message: 'name must be the name of a Secret: lowercase
                                    letters, digits, hyphens and dots'
                                  rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            required:
                            - name
                            type: object
                          endpoint:
                            description: |-
                              Endpoint URL of the store, like https://s3.example.com, http://10.43.119.132:8333 or http://[fd00::5]:8333. Empty: AWS. For a
                              store in the cluster, use the IP address of its Service. With a name, Chroma connects to <bucket>.<name>, which the cluster's
                              DNS does not resolve.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - messageExpression: 'self.contains(''://'') ? ''endpoint
                                must be a plain URL, like http://10.43.119.132:8333
                                or http://[fd00::5]:8333: without user, query, fragment
                                or special characters, because it is used in a shell''
                                : ''endpoint must begin with http:// or https://,
                                like http://10.43.119.132:8333; leave it empty for
                                AWS S3'''
                              rule: self == '' || self.matches(r'^https?://([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}\])(:[0-9]{1,5})?(/[A-Za-z0-9._~-]+)*/?$')
                          region:
                            default: us-east-1
                            description: Region of the bucket.
                            maxLength: 63
                            type: string
                            x-kubernetes-validations:
                            - message: 'region must be the name of a region: letters,
                                digits and hyphens, like us-east-1'
                              rule: self.matches(r'^[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?$')
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .endpoint
                          message: 'caSecret needs TLS: let endpoint begin with https://'
                          rule: '!has(self.caSecret) || !has(self.endpoint) || !self.endpoint.startsWith(''http://'')'
                    required:
                    - s3
                    type: object
                  postgres:
                    description: Postgres of the sysdb. It must exist.
                    properties:
                      caSecret:
                        description: |-
                          CASecret has the key ca.crt with the authorities of the server's certificate. It needs the sslMode verify-ca or
                          verify-full. Empty: the public authorities.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: 'name must be the name of a Secret: lowercase
                                letters, digits, hyphens and dots'
                              rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - name
                        type: object
                      credentialsSecret:
                        description: CredentialsSecret has the keys username and password.
                          It is in the namespace of the Chroma.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: 'name must be the name of a Secret: lowercase
                                letters, digits, hyphens and dots'
                              rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - name
                        type: object
                      database:
                        default: sysdb
                        description: Database of the sysdb.
                        maxLength: 63
                        type: string
                        x-kubernetes-validations:
                        - message: database may contain only letters, digits and .
                            _ ~ - and begins with a letter, a digit or _, because
                            it is used in a shell and in a URL
                          rule: self.matches(r'^[A-Za-z0-9_][A-Za-z0-9_.~-]*$')
                      host:
                        description: Host name or IPv4 address. IPv6 addresses do
                          not work.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - messageExpression: 'self.contains('':'') ? ''host must be
                            a host name or an IPv4 address: IPv6 addresses do not
                            work, and the port has its own field'' : ''host must be
                            a host name, like postgres.databases.svc, or an IPv4 address,
                            like 10.0.0.5'''
                          rule: 'self.matches(r''^[0-9.]+$'') ? self.matches(r''^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.]|$)){4}$'')
                            : self.matches(r''^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?([.][a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?)*$'')'
                      port:
                        default: 5432
                        description: Port of the server.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      sslMode:
                        default: disable
                        description: SSLMode of the connection.
                        enum:
                        - disable
                        - allow
                        - prefer
                        - require
                        - verify-ca
                        - verify-full
                        type: string
                    required:
                    - credentialsSecret
                    - host
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .sslMode
                      message: 'caSecret needs a mode that verifies the certificate:
                        set sslMode: verify-full'
                      rule: '!has(self.caSecret) || self.sslMode in [''verify-ca'',
                        ''verify-full'']'
                  profile:
                    description: |-
                      Profile Production is the default. It closes the ports of the components, makes filters right, deletes old logs from the bucket,
                      sizes the caches, and runs the Pods at the Pod Security level restricted. With Chart, the objects are those of ChromaDB.Operator,
                      which have none of that. A change restarts the components whose Pods it changes.
                    enum:
                    - Production
                    - Chart
                    type: string
                  queryService:
                    description: QueryService answers queries.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  sysdb:
                    description: |-
                      SysDB stores the list of collections in Postgres. The Job that migrates Postgres runs on the same Nodes.
                      The API server refuses its replicas.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .replicas
                      message: 'the sysdb runs as one replica in every version: remove
                        replicas'
                      reason: FieldValueForbidden
                      rule: '!has(self.replicas)'
                  version:
                    description: |-
                      Version is a commit of Chroma: at least the first 7 characters of its hash. Put it in quotes, because YAML reads a version like
                      1234567 or 12e4567 as a number.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: 'version must be a commit of Chroma: the first 7 to
                        40 hexadecimal characters of its hash, like 52ce844'
                      rule: self.matches(r'^[0-9a-f]{7,40}$')
                  workQueue:
                    description: WorkQueue gives work to the fnConsumer. The API server
                      refuses its replicas.
                    properties:
                      affinity:
                        description: Affinity of the Pods.
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector of the Pods.
                        type: object
                        x-kubernetes-map-type: atomic
                      replicas:
                        description: Replicas of the component. Only for frontend,
                          logService, queryService and compactionService. 0 stops
                          the component.
                        format: int32
                        minimum: 0
                        type: integer
                      resources:
                        description: |-
                          Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
                          the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Limits are the most that the container can
                              use.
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
                              - message: 'must be a quantity of at least 0, like cpu:
                                  500m or memory: 2Gi'
                                rule: 'type(self) in [int] ? self >= 0 : self != ''''
                                  && !self.startsWith(''-'') && self.charAt(size(self)
                                  - 1) in ''0123456789.inumkMGTPE''.split('''')'
                            description: Requests are what the scheduler reserves.
                            maxProperties: 32
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a component has only cpu, memory and ephemeral-storage:
                            remove the other resources'
                          rule: (!has(self.requests) || self.requests.all(name, name
                            in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits)
                            || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))
                      tolerations:
                        description: Tolerations of the Pods.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                tolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .replicas
                      message: 'the work queue runs as one replica in every version:
                        remove replicas'
                      reason: FieldValueForbidden
                      rule: '!has(self.replicas)'
                required:
                - objectStorage
                - postgres
                - version
                type: object
                x-kubernetes-validations:
                - fieldPath: .frontend.maxConcurrentRequests
                  message: 'maxConcurrentRequests has no effect with the profile Chart:
                    remove one of them'
                  reason: FieldValueForbidden
                  rule: '!has(self.profile) || self.profile != ''Chart'' || !has(self.frontend)
                    || !has(self.frontend.maxConcurrentRequests)'
              exactSearch:
                description: |-
                  The agent speeds up filters, unless this field is false. Then it only corrects their answers, and Chroma does all other work.
                  A change to or from true restarts the server, and other changes take effect at the next restart. Default: true.
                type: boolean
              gateway:
                description: Gateway holds the requests of clients while the server
                  restarts. Adding, changing or removing it does not restart the server.
                properties:
                  holdTimeout:
                    description: 'HoldTimeout is how long a request waits for the
                      server, from 1s to 10m. After that, the client gets 503. Default:
                      60s.'
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: holdTimeout must be a duration from 1s to 10m with
                        the units m or s, like 60s
                      rule: type(self) == string && self.matches(r'^([0-9]{1,4}([.][0-9]{1,3})?[hms]){1,3}$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('10m')
                  podMetadata:
                    description: PodMetadata has labels and annotations for the Pods
                      of the gateway. They do not get those in spec.podMetadata.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations to add. The keys of chroma.chromadotnet.org
                          and crossplane.io are reserved.
                        maxProperties: 64
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: an annotation key is a name of at most 63 letters,
                            digits and - _ . that begins and ends with a letter or
                            digit, optionally after a lowercase domain and a slash,
                            like karpenter.sh/do-not-disrupt
                          rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                            && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                        - message: 'the annotations of chroma.chromadotnet.org and
                            crossplane.io are reserved for the function and Crossplane:
                            remove them'
                          rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                      labels:
                        additionalProperties:
                          description: A LabelValue has at most 63 letters, digits
                            and characters of -_.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: 'a label value has only letters, digits and -
                              _ . and begins and ends with a letter or digit: put
                              other text into an annotation'
                            rule: self.matches(r'^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                        description: |-
                          Labels to add. The keys of chroma.chromadotnet.org and crossplane.io are reserved, as are app.kubernetes.io/name, instance, component
                          and managed-by.
                        maxProperties: 64
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: a label key is a name of at most 63 letters, digits
                            and - _ . that begins and ends with a letter or digit,
                            optionally after a lowercase domain and a slash, like
                            example.org/team
                          rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                            && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                        - message: 'the labels of chroma.chromadotnet.org and crossplane.io
                            are reserved for the function and Crossplane: remove them'
                          rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                        - message: 'the function sets the labels app.kubernetes.io/name,
                            instance, component and managed-by: remove them, or use
                            app.kubernetes.io/part-of'
                          rule: self.all(key, !key.matches(r'^app[.]kubernetes[.]io/(name|instance|component|managed-by)$'))
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .labels
                      message: 'Kubernetes finds the Pods of a Job by the labels job-name,
                        controller-uid and those of batch.kubernetes.io: remove them'
                      rule: '!has(self.labels) || self.labels.all(key, !key.matches(r''^(batch[.]kubernetes[.]io/|(job-name|controller-uid)$)''))'
                    - fieldPath: .annotations
                      message: 'annotations for AppArmor, seccomp and static Pods
                        would change how the Pod is secured: remove them'
                      rule: '!has(self.annotations) || self.annotations.all(key, !key.matches(r''^([^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/|kubernetes[.]io/config[.])''))'
                  replicas:
                    default: 2
                    description: Replicas is the number of Pods, from 1 to 8. With
                      1, requests fail while this Pod is evicted.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: 'replicas must be from 1 to 8: to run without a gateway,
                        remove spec.gateway'
                      rule: self >= 1 && self <= 8
                  resources:
                    description: |-
                      Resources of the gateway's container. If cpu or memory is not named, it requests 50m and 64Mi. Its memory limit is 256Mi. If the
                      server has a CPU limit, the gateway has the same, but at most 1 CPU.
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
                          - message: 'must be a quantity of at least 0, like cpu:
                              500m or memory: 2Gi'
                            rule: 'type(self) in [int] ? self >= 0 : self != ''''
                              && !self.startsWith(''-'') && self.charAt(size(self)
                              - 1) in ''0123456789.inumkMGTPE''.split('''')'
                        description: Limits are the most that the container can use.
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
                          - message: 'must be a quantity of at least 0, like cpu:
                              500m or memory: 2Gi'
                            rule: 'type(self) in [int] ? self >= 0 : self != ''''
                              && !self.startsWith(''-'') && self.charAt(size(self)
                              - 1) in ''0123456789.inumkMGTPE''.split('''')'
                        description: Requests are what the scheduler reserves.
                        maxProperties: 32
                        type: object
                    type: object
                type: object
              hibernate:
                description: Hibernate stops the server of a single-node Chroma. The
                  volume, the Service and the version record stay.
                type: boolean
              image:
                description: |-
                  Image of Chroma or VecturaDB with an exact version tag, optionally followed by @sha256:<digest>. Empty: the default image of
                  the function when the Chroma is created. It does not change later.
                maxLength: 512
                type: string
                x-kubernetes-validations:
                - messageExpression: 'self.matches(r''-(amd64|arm64)(@|$)'') ? ''drop
                    the suffix -amd64 or -arm64 from the tag: the tag without it is
                    the same version for every architecture'' : self.matches(r'':0[.][0-9]+[.][0-9]+(@|$)'')
                    ? ''only Chroma 1.x can run: 0.x has another configuration and
                    another data format'' : self.matches(r'':v[0-9]'') ? ''drop the
                    v from the tag: images are tagged like 1.5.9'' : self.matches(r''[.]dev[0-9]+(@|$)'')
                    ? ''development tags are unreleased code: use a release like docker.io/chromadb/chroma:1.5.9''
                    : self.matches(r''(^|/)[^:/]+@sha256:'') ? ''a digest alone hides
                    the version: put the exact version before it, like docker.io/chromadb/chroma:1.5.9@sha256:<64
                    hex digits>'' : ''image needs an exact version tag of three numbers,
                    like docker.io/chromadb/chroma:1.5.9, or a preview like ghcr.io/vecturadb/vecturadb:1.0.0-preview.3,
                    optionally followed by @sha256:<64 hex digits>'''
                  rule: self == '' || self.matches(r'^([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?(:[0-9]{1,5})?/)?[a-z0-9]+(([._]|__|-+|/)[a-z0-9]+)*:[1-9][0-9]{0,8}[.](0|[1-9][0-9]{0,8})[.](0|[1-9][0-9]{0,8})(-preview[.](0|[1-9][0-9]{0,8})([.]post[1-9])?)?(@sha256:[a-f0-9]{64})?$')
              imagePullPolicy:
                default: IfNotPresent
                description: ImagePullPolicy of the server's container.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              imagePullSecrets:
                description: ImagePullSecrets for the images of the server and of
                  the agent, also in the Pods of backups.
                items:
                  description: SecretReference names a Secret in the namespace of
                    the Chroma.
                  properties:
                    name:
                      description: Name of the Secret.
                      maxLength: 253
                      type: string
                      x-kubernetes-validations:
                      - message: 'name must be the name of a Secret: lowercase letters,
                          digits, hyphens and dots'
                        rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  required:
                  - name
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              maxMemory:
                anyOf:
                - type: integer
                - type: string
                description: |-
                  MaxMemory lets the memory of the server grow with its data, from resources.limits.memory up to this limit, like 8Gi. Each
                  step doubles the limit and the request, and restarts the server. Not set: the memory does not change.
                maxLength: 64
                pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: maxMemory must be a quantity above 0, like 8Gi
                  rule: '!string(self).matches(''[eE][-+]?[0-9]{3}'') && isQuantity(string(self))
                    && quantity(string(self)).isGreaterThan(quantity(''0''))'
              mode:
                default: single-node
                description: |-
                  Mode of running Chroma: single-node is one server with one volume, distributed has the components of Chroma's Helm chart.
                  It cannot change.
                enum:
                - single-node
                - distributed
                type: string
                x-kubernetes-validations:
                - message: 'mode cannot change, because the two modes store their
                    data differently: create another Chroma'
                  reason: FieldValueForbidden
                  rule: self == oldSelf
              nodeSelector:
                additionalProperties:
                  type: string
                description: NodeSelector of the Pod.
                type: object
                x-kubernetes-map-type: atomic
              podMetadata:
                description: |-
                  PodMetadata has labels and annotations for the Pod of the server. A change restarts nothing.
                  In mode distributed, they are for the migration and all components, which a change restarts.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations to add. The keys of chroma.chromadotnet.org
                      and crossplane.io are reserved.
                    maxProperties: 64
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: an annotation key is a name of at most 63 letters,
                        digits and - _ . that begins and ends with a letter or digit,
                        optionally after a lowercase domain and a slash, like karpenter.sh/do-not-disrupt
                      rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                        && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                    - message: 'the annotations of chroma.chromadotnet.org and crossplane.io
                        are reserved for the function and Crossplane: remove them'
                      rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                  labels:
                    additionalProperties:
                      description: A LabelValue has at most 63 letters, digits and
                        characters of -_.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: 'a label value has only letters, digits and - _ .
                          and begins and ends with a letter or digit: put other text
                          into an annotation'
                        rule: self.matches(r'^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                    description: |-
                      Labels to add. The keys of chroma.chromadotnet.org and crossplane.io are reserved, as are app.kubernetes.io/name, instance, component
                      and managed-by.
                    maxProperties: 64
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: a label key is a name of at most 63 letters, digits
                        and - _ . that begins and ends with a letter or digit, optionally
                        after a lowercase domain and a slash, like example.org/team
                      rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                        && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                    - message: 'the labels of chroma.chromadotnet.org and crossplane.io
                        are reserved for the function and Crossplane: remove them'
                      rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                    - message: 'the function sets the labels app.kubernetes.io/name,
                        instance, component and managed-by: remove them, or use app.kubernetes.io/part-of'
                      rule: self.all(key, !key.matches(r'^app[.]kubernetes[.]io/(name|instance|component|managed-by)$'))
                type: object
                x-kubernetes-validations:
                - fieldPath: .labels
                  message: 'Kubernetes finds the Pods of a Job by the labels job-name,
                    controller-uid and those of batch.kubernetes.io: remove them'
                  rule: '!has(self.labels) || self.labels.all(key, !key.matches(r''^(batch[.]kubernetes[.]io/|(job-name|controller-uid)$)''))'
                - fieldPath: .annotations
                  message: 'annotations for AppArmor, seccomp and static Pods would
                    change how the Pod is secured: remove them'
                  rule: '!has(self.annotations) || self.annotations.all(key, !key.matches(r''^([^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/|kubernetes[.]io/config[.])''))'
              priorityClassName:
                description: PriorityClassName of the Pod.
                maxLength: 253
                type: string
              product:
                description: Product of the image. Set it only if the function does
                  not know the repository, for example a mirror.
                enum:
                - ""
                - chroma
                - vecturadb
                type: string
              pvcDeletionPolicy:
                default: Retain
                description: |-
                  PVCDeletionPolicy says what happens to the PVC when this Chroma is deleted: Retain keeps it, Delete deletes it. The reclaim
                  policy of the StorageClass decides whether the volume of a deleted PVC is deleted too.
                enum:
                - Retain
                - Delete
                type: string
              resources:
                description: Resources of the server's container.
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
                    description: Limits are the most that the container can use.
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
              service:
                description: Service through which clients reach the server.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the Service, for example for a load
                      balancer.
                    maxProperties: 64
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: an annotation key is a name of at most 63 letters,
                        digits and - _ . that begins and ends with a letter or digit,
                        optionally after a domain and a slash, like service.beta.kubernetes.io/aws-load-balancer-type
                      rule: self.all(key, size(key) <= 317 && key.matches(r'^([a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?([.][a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                    - message: 'annotations of crossplane.io are Crossplane''s own:
                        remove them'
                      rule: self.all(key, !key.contains('crossplane.io/'))
                  type:
                    default: ClusterIP
                    description: Type of the Service.
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                type: object
              serviceAccountName:
                description: |-
                  ServiceAccountName of the server's Pod. The Pod gets no token for the API server. Empty: the ServiceAccount default.
                  In mode distributed, it is for the components that use the bucket, and gets their token and permissions.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: 'serviceAccountName must be the name of a ServiceAccount:
                    lowercase letters, digits, hyphens and dots'
                  rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$')
              storage:
                description: Storage of a single-node Chroma. It is required in mode
                  single-node.
                properties:
                  history:
                    description: |-
                      History is how long the log keeps old states of records, like 48h or 30m. A backup restores each second of its history. 0s keeps only
                      the present. Default: 48h. A change restarts the server.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: history must be a duration from 0s to 87600h with the
                        units h, m or s, like 48h for two days
                      rule: type(self) == string && self.matches(r'^([0-9]{1,9}([.][0-9]{1,3})?[hms]){1,3}$')
                        && duration(self) <= duration('87600h')
                  keepLog:
                    default: true
                    description: |-
                      KeepLog keeps Chroma's write-ahead log, from which the agent builds a damaged index again. Without the log, a power failure can
                      lose records. The log needs about as much extra space as the vectors. Set false only for data that you can create again. A
                      change takes effect at the next restart of the server.
                    type: boolean
                  maxSize:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      MaxSize lets the volume grow with its data, up to this size, like 100Gi. Each step but the last at least doubles it. The StorageClass must allow
                      expansion. Not set: the size does not change.
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: maxSize must be a quantity above 0, like 100Gi
                      rule: '!string(self).matches(''[eE][-+]?[0-9]{3}'') && isQuantity(string(self))
                        && quantity(string(self)).isGreaterThan(quantity(''0''))'
                  metadata:
                    description: Metadata has labels and annotations for the PVC.
                      The keys of Argo CD, and those with which Kubernetes binds a
                      PVC, are reserved too.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations to add. The keys of chroma.chromadotnet.org
                          and crossplane.io are reserved.
                        maxProperties: 64
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: an annotation key is a name of at most 63 letters,
                            digits and - _ . that begins and ends with a letter or
                            digit, optionally after a lowercase domain and a slash,
                            like karpenter.sh/do-not-disrupt
                          rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                            && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                        - message: 'the annotations of chroma.chromadotnet.org and
                            crossplane.io are reserved for the function and Crossplane:
                            remove them'
                          rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                      labels:
                        additionalProperties:
                          description: A LabelValue has at most 63 letters, digits
                            and characters of -_.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: 'a label value has only letters, digits and -
                              _ . and begins and ends with a letter or digit: put
                              other text into an annotation'
                            rule: self.matches(r'^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                        description: |-
                          Labels to add. The keys of chroma.chromadotnet.org and crossplane.io are reserved, as are app.kubernetes.io/name, instance, component
                          and managed-by.
                        maxProperties: 64
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: a label key is a name of at most 63 letters, digits
                            and - _ . that begins and ends with a letter or digit,
                            optionally after a lowercase domain and a slash, like
                            example.org/team
                          rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                            && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                        - message: 'the labels of chroma.chromadotnet.org and crossplane.io
                            are reserved for the function and Crossplane: remove them'
                          rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                        - message: 'the function sets the labels app.kubernetes.io/name,
                            instance, component and managed-by: remove them, or use
                            app.kubernetes.io/part-of'
                          rule: self.all(key, !key.matches(r'^app[.]kubernetes[.]io/(name|instance|component|managed-by)$'))
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .labels
                      message: 'with a label of argocd.argoproj.io, Argo CD takes
                        the PVC for its own: remove it'
                      rule: '!has(self.labels) || self.labels.all(key, !key.startsWith(''argocd.argoproj.io/''))'
                    - fieldPath: .annotations
                      message: 'the function sets the annotations of argocd.argoproj.io,
                        so that Argo CD never deletes the PVC: remove them'
                      rule: '!has(self.annotations) || self.annotations.all(key, !key.startsWith(''argocd.argoproj.io/''))'
                    - fieldPath: .annotations
                      message: 'Kubernetes binds the PVC with the annotations of pv.kubernetes.io
                        and volume.kubernetes.io: remove them, and set a class in
                        storage.storageClass'
                      rule: '!has(self.annotations) || self.annotations.all(key, !key.matches(r''^(pv|volume|volume[.](alpha|beta))[.]kubernetes[.]io/''))'
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Size of the volume, like 10Gi. It is required in mode single-node, and must be above 0. It can grow if the StorageClass allows
                      expansion. It cannot shrink. If another tool enlarges the PVC, the PVC keeps that size.
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: size must be a quantity above 0, like 10Gi
                      rule: '!string(self).matches(''[eE][-+]?[0-9]{3}'') && isQuantity(string(self))
                        && quantity(string(self)).isGreaterThan(quantity(''0''))'
                  source:
                    description: |-
                      Source fills the first volume from a backup before the server starts. It is ignored if the volume has data. Only its
                      serviceAccountName and podMetadata can change. You can remove it after the restore.
                    properties:
                      backup:
                        description: Backup to restore.
                        properties:
                          at:
                            description: At restores the records as they were at the
                              end of this second, like 2026-12-18T09:41:07Z. The history
                              of a backup must cover it.
                            maxLength: 64
                            type: string
                            x-kubernetes-validations:
                            - message: at must be a time in whole seconds with its
                                time zone, like 2026-12-18T09:41:07Z or 2026-12-18T10:41:07+01:00
                              rule: self.matches(r'^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[-+][0-9]{2}:[0-9]{2})$')
                                && timestamp(self) > timestamp('1970-01-01T00:00:00Z')
                          before:
                            description: Before restores the latest backup from before
                              this time, like 2026-12-18T09:00:00Z.
                            format: date-time
                            type: string
                          of:
                            description: 'Of is the Chroma whose data is in the backup:
                              its name, or its namespace and name, like apps/demo.'
                            maxLength: 127
                            type: string
                            x-kubernetes-validations:
                            - message: of must be the name of a Chroma, or its namespace
                                and name, like apps/demo
                              rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?/)?[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          podMetadata:
                            description: PodMetadata that the Pod has while it restores,
                              in addition to spec.podMetadata.
                            properties:
                              annotations:
                                additionalProperties:
                                  type: string
                                description: Annotations to add. The keys of chroma.chromadotnet.org
                                  and crossplane.io are reserved.
                                maxProperties: 64
                                type: object
                                x-kubernetes-map-type: atomic
                                x-kubernetes-validations:
                                - message: an annotation key is a name of at most
                                    63 letters, digits and - _ . that begins and ends
                                    with a letter or digit, optionally after a lowercase
                                    domain and a slash, like karpenter.sh/do-not-disrupt
                                  rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                                    && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                                - message: 'the annotations of chroma.chromadotnet.org
                                    and crossplane.io are reserved for the function
                                    and Crossplane: remove them'
                                  rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                              labels:
                                additionalProperties:
                                  description: A LabelValue has at most 63 letters,
                                    digits and characters of -_.
                                  maxLength: 63
                                  type: string
                                  x-kubernetes-validations:
                                  - message: 'a label value has only letters, digits
                                      and - _ . and begins and ends with a letter
                                      or digit: put other text into an annotation'
                                    rule: self.matches(r'^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                                description: |-
                                  Labels to add. The keys of chroma.chromadotnet.org and crossplane.io are reserved, as are app.kubernetes.io/name, instance, component
                                  and managed-by.
                                maxProperties: 64
                                type: object
                                x-kubernetes-map-type: atomic
                                x-kubernetes-validations:
                                - message: a label key is a name of at most 63 letters,
                                    digits and - _ . that begins and ends with a letter
                                    or digit, optionally after a lowercase domain
                                    and a slash, like example.org/team
                                  rule: self.all(key, key.matches(r'^([^/]{1,253}/)?[^/]{1,63}$')
                                    && key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$'))
                                - message: 'the labels of chroma.chromadotnet.org
                                    and crossplane.io are reserved for the function
                                    and Crossplane: remove them'
                                  rule: self.all(key, !key.matches(r'^([^/]*[.])?(chroma[.]chromadotnet[.]org|crossplane[.]io)/'))
                                - message: 'the function sets the labels app.kubernetes.io/name,
                                    instance, component and managed-by: remove them,
                                    or use app.kubernetes.io/part-of'
                                  rule: self.all(key, !key.matches(r'^app[.]kubernetes[.]io/(name|instance|component|managed-by)$'))
                            type: object
                            x-kubernetes-validations:
                            - fieldPath: .labels
                              message: 'Kubernetes finds the Pods of a Job by the
                                labels job-name, controller-uid and those of batch.kubernetes.io:
                                remove them'
                              rule: '!has(self.labels) || self.labels.all(key, !key.matches(r''^(batch[.]kubernetes[.]io/|(job-name|controller-uid)$)''))'
                            - fieldPath: .annotations
                              message: 'annotations for AppArmor, seccomp and static
                                Pods would change how the Pod is secured: remove them'
                              rule: '!has(self.annotations) || self.annotations.all(key,
                                !key.matches(r''^([^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/|kubernetes[.]io/config[.])''))'
                          repositorySecret:
                            description: |-
                              RepositorySecret has restic's environment variables, like RESTIC_REPOSITORY, RESTIC_PASSWORD and AWS_ACCESS_KEY_ID. You can delete it
                              when the Chroma is ready.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                type: string
                                x-kubernetes-validations:
                                - message: 'name must be the name of a Secret: lowercase
                                    letters, digits, hyphens and dots'
                                  rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            required:
                            - name
                            type: object
                          resources:
                            description: Resources of the Pod that writes a backup
                              of records. Without this field, those of spec.backup
                              count.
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
                                  - message: 'must be a quantity of at least 0, like
                                      cpu: 500m or memory: 2Gi'
                                    rule: 'type(self) in [int] ? self >= 0 : self
                                      != '''' && !self.startsWith(''-'') && self.charAt(size(self)
                                      - 1) in ''0123456789.inumkMGTPE''.split('''')'
                                description: Limits are the most that the container
                                  can use.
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
                                  - message: 'must be a quantity of at least 0, like
                                      cpu: 500m or memory: 2Gi'
                                    rule: 'type(self) in [int] ? self >= 0 : self
                                      != '''' && !self.startsWith(''-'') && self.charAt(size(self)
                                      - 1) in ''0123456789.inumkMGTPE''.split('''')'
                                description: Requests are what the scheduler reserves.
                                maxProperties: 32
                                type: object
                            type: object
                          serviceAccountName:
                            description: ServiceAccountName of the Pod while it restores,
                              for workload identity. Without this field and podMetadata,
                              those of spec.backup count.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: 'serviceAccountName must be the name of a ServiceAccount:
                                lowercase letters, digits, hyphens and dots'
                              rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$')
                          snapshot:
                            default: latest
                            description: Snapshot is the ID of a backup, or latest.
                            maxLength: 64
                            type: string
                            x-kubernetes-validations:
                            - message: 'snapshot must be latest, or the ID of a backup:
                                at least 4 hexadecimal characters'
                              rule: self.matches(r'^(latest|[0-9a-f]{4,64})$')
                        required:
                        - of
                        - repositorySecret
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .at
                          message: 'at and before exclude each other: keep at for
                            the records of that second, or before for the last backup
                            before that time'
                          reason: FieldValueForbidden
                          rule: '!has(self.at) || !has(self.before)'
                    required:
                    - backup
                    type: object
                  storageClass:
                    description: 'StorageClass of the PVC. Empty: the default class
                      of the cluster. It cannot change.'
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: 'storageClass must be the name of a StorageClass: lowercase
                        letters, digits, hyphens and dots; leave it empty for the
                        default class'
                      rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$')
                  tuning:
                    description: |-
                      Tuning says how the agent changes the SQLite database to speed up requests. It changes no answer. Standard adds indexes, and turns
                      off the unused full-text index. LargeCollection means the same, and None undoes it. A change takes effect at the next restart. Default: Standard.
                    enum:
                    - None
                    - Standard
                    - LargeCollection
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .storageClass
                  message: 'storageClass cannot change, because a PVC cannot move
                    to another class: create another Chroma and copy the data'
                  reason: FieldValueForbidden
                  rule: '(has(self.storageClass) ? self.storageClass : "") == (has(oldSelf.storageClass)
                    ? oldSelf.storageClass : "")'
                - fieldPath: .source
                  message: 'source cannot change, because a backup is only restored
                    into a new volume: create another Chroma'
                  reason: FieldValueForbidden
                  rule: '!has(self.source) || has(oldSelf.source) && (self.source.backup.of
                    == oldSelf.source.backup.of && self.source.backup.snapshot ==
                    oldSelf.source.backup.snapshot && self.source.backup.repositorySecret.name
                    == oldSelf.source.backup.repositorySecret.name && has(self.source.backup.before)
                    == has(oldSelf.source.backup.before) && (!has(self.source.backup.before)
                    || self.source.backup.before == oldSelf.source.backup.before)
                    && has(self.source.backup.at) == has(oldSelf.source.backup.at)
                    && (!has(self.source.backup.at) || self.source.backup.at == oldSelf.source.backup.at
                    || timestamp(self.source.backup.at) == timestamp(oldSelf.source.backup.at)))'
              telemetry:
                description: Telemetry sends traces and metrics of the server to a
                  collector for OpenTelemetry.
                properties:
                  otlpEndpoint:
                    description: |-
                      OTLPEndpoint is the URL of a collector that accepts OTLP over gRPC, like http://otel-collector.monitoring.svc:4317. Chroma does not use
                      TLS.
                    maxLength: 512
                    type: string
                    x-kubernetes-validations:
                    - messageExpression: 'self.startsWith(''https://'') ? ''otlpEndpoint
                        must begin with http://, because Chroma sends its telemetry
                        without TLS'' : ''otlpEndpoint must be the URL of a collector,
                        like http://otel-collector.monitoring.svc:4317'''
                      rule: self.matches(r'^http://([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?/?$')
                required:
                - otlpEndpoint
                type: object
              tolerations:
                description: Tolerations of the Pod.
                items:
                  description: |-
                    The pod this Toleration is attached to tolerates any taint that matches
                    the triple <key,value,effect> using the matching operator <operator>.
                  properties:
                    effect:
                      description: |-
                        effect indicates the taint effect to match. Empty means match all taint effects.
                        When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                      type: string
                    key:
                      description: |-
                        key is the taint key that the toleration applies to. Empty means match all taint keys.
                        If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                      type: string
                    operator:
                      description: |-
                        operator represents a key's relationship to the value.
                        Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                        Exists is equivalent to wildcard for value, so that a pod can
                        tolerate all taints of a particular category.
                        Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                      type: string
                    tolerationSeconds:
                      description: |-
                        tolerationSeconds represents the period of time the toleration (which must be
                        of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                        it is not set, which means tolerate the taint forever (do not evict). Zero and
                        negative values will be treated as 0 (evict immediately) by the system.
                      format: int64
                      type: integer
                    value:
                      description: |-
                        value is the taint value the toleration matches to.
                        If the operator is Exists, the value should be empty, otherwise just a regular string.
                      type: string
                  type: object
                type: array
                x-kubernetes-list-type: atomic
            type: object
            x-kubernetes-validations:
            - fieldPath: .storage
              message: 'a single-node Chroma needs storage.size: set the size of its
                volume, for example storage: {size: 10Gi}'
              reason: FieldValueRequired
              rule: self.mode != 'single-node' || (has(self.storage) && has(self.storage.size))
            - fieldPath: .distributed
              message: 'distributed is only for mode distributed: remove it, or create
                another Chroma with mode: distributed'
              reason: FieldValueForbidden
              rule: self.mode == 'distributed' || !has(self.distributed)
            - fieldPath: .distributed
              message: 'mode distributed needs distributed: set its version, postgres
                and objectStorage'
              reason: FieldValueRequired
              rule: self.mode != 'distributed' || has(self.distributed)
            - fieldPath: .hibernate
              message: 'hibernate is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.hibernate) || !self.hibernate
            - fieldPath: .telemetry
              message: 'telemetry has no effect with the profile Chart: remove distributed.profile,
                or create a Service otel-collector in the namespace of this Chroma'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.telemetry) || !has(self.distributed)
                || !has(self.distributed.profile) || self.distributed.profile != 'Chart'
            - fieldPath: .podMetadata.labels
              message: 'the components find each other by the labels app and member-type:
                remove them'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.podMetadata) || !has(self.podMetadata.labels)
                || !('app' in self.podMetadata.labels || 'member-type' in self.podMetadata.labels)
            - fieldPath: .serviceAccountName
              message: 'the ServiceAccount of the components may change their routing,
                so it cannot be default: create one only for them'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.serviceAccountName) ||
                self.serviceAccountName != 'default'
            - fieldPath: .distributed.objectStorage.s3.credentialsSecret
              message: 'the bucket needs credentials: set credentialsSecret, or spec.serviceAccountName
                for workload identity'
              reason: FieldValueRequired
              rule: '!has(self.distributed) || has(self.distributed.objectStorage.s3.credentialsSecret)
                || has(self.serviceAccountName) && size(self.serviceAccountName) >
                0'
            - fieldPath: .affinity
              message: 'affinity is only for mode single-node: remove it, and set
                the affinity of each component in distributed'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.affinity)
            - fieldPath: .storage.metadata
              message: 'metadata is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.storage) || !has(self.storage.metadata)
            - fieldPath: .storage.source
              message: 'source is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.storage) || !has(self.storage.source)
            - fieldPath: .storage.history
              message: 'history is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.storage) || !has(self.storage.history)
            - fieldPath: .storage.keepLog
              message: 'keepLog is only for mode single-node: remove it'
              optionalOldSelf: true
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || self.?storage.?keepLog.orValue(true)
                || !oldSelf.?storage.?keepLog.orValue(true)
            - fieldPath: .storage.tuning
              message: 'tuning is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.storage) || !has(self.storage.tuning)
            - fieldPath: .backup.continuous
              message: 'continuous is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.backup) || !has(self.backup.continuous)
            - fieldPath: .backup
              message: 'a backup needs Chroma''s log to restore the vectors: remove
                storage.keepLog: false, or remove backup'
              reason: FieldValueForbidden
              rule: '!has(self.backup) || !has(self.storage) || !has(self.storage.keepLog)
                || self.storage.keepLog'
            - fieldPath: .storage.maxSize
              message: 'maxSize is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.storage) || !has(self.storage.maxSize)
            - fieldPath: .exactSearch
              message: 'exactSearch is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.exactSearch) || !self.exactSearch
            - fieldPath: .maxMemory
              message: 'maxMemory is only for mode single-node: remove it'
              reason: FieldValueForbidden
              rule: self.mode != 'distributed' || !has(self.maxMemory)
            - fieldPath: .maxMemory
              message: 'maxMemory needs a limit to start from: set resources.limits.memory'
              reason: FieldValueForbidden
              rule: self.mode == 'distributed' || !has(self.maxMemory) || has(self.resources)
                && has(self.resources.limits) && 'memory' in self.resources.limits
          status:
            description: ChromaStatus is the observed state.
            properties:
              acceptedClaim:
                description: AcceptedClaim is only in a status that an earlier release
                  has stored. The function moves its value to acceptedPVC.
                type: string
              acceptedPVC:
                description: AcceptedPVC is the last value of the annotation accept-pvc
                  that took effect. A value takes effect only once.
                type: string
              backup:
                description: Backup is the last successful backup. It restores all
                  records.
                properties:
                  agents:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: Agents of Vald with the numbers of their vectors,
                      by the name of the Pod. Of very many agents, some are left out.
                    type: object
                    x-kubernetes-map-type: atomic
                  behind:
                    description: Behind is set if the volume had gone back in time.
                      This backup is then incomplete.
                    properties:
                      receipt:
                        description: Receipt of that backup.
                        type: string
                      snapshot:
                        description: Snapshot is the ID of that backup.
                        type: string
                      time:
                        description: Time of that backup.
                        format: date-time
                        type: string
                    required:
                    - snapshot
                    type: object
                  collections:
                    description: Collections is the number of collections.
                    format: int64
                    type: integer
                  confirmedLoss:
                    description: |-
                      ConfirmedLoss is the ID of the earlier backup whose loss a user has confirmed with this backup. In a list, it
                      marks the first backup of a replaced volume, and each backup that is empty on purpose.
                    type: string
                  continues:
                    description: Continues is the ID of a full backup. This backup
                      is that one with the later steps of a continuous backup.
                    type: string
                  coversFrom:
                    description: 'CoversFrom is the first second that this backup
                      can restore. Not set: only a restore can find it out.'
                    format: date-time
                    type: string
                  coversTo:
                    description: CoversTo is the last second that this backup can
                      restore.
                    format: date-time
                    type: string
                  image:
                    description: Image of the server whose data is in the backup.
                    type: string
                  incomplete:
                    description: Incomplete names what this backup lacks, like collections
                      or agents of Vald. Such a backup is restored only by its ID.
                      A long list ends with "…".
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  loss:
                    description: |-
                      Loss is set after a backup had less than half the records of the one before, or an agent of Vald lost its index.
                      The message describes it.
                    properties:
                      agent:
                        description: Agent of Vald that has lost its index, if that
                          is a cause. Commas separate several.
                        type: string
                      at:
                        description: 'At is the second to restore, if the steps of
                          that backup also have the deletion. Not set: restore the
                          whole backup.'
                        format: date-time
                        type: string
                      records:
                        description: Records of the earlier backup.
                        format: int64
                        type: integer
                      size:
                        description: Size of the earlier backup in bytes, before compression.
                        format: int64
                        type: integer
                      snapshot:
                        description: Snapshot is the ID of the earlier backup.
                        type: string
                      time:
                        description: Time of the earlier backup.
                        format: date-time
                        type: string
                      warnUntil:
                        description: WarnUntil is a week after the last loss. Until
                          then, the condition BackupReady is False.
                        format: date-time
                        type: string
                    required:
                    - records
                    - size
                    - snapshot
                    - time
                    - warnUntil
                    type: object
                  message:
                    description: Message about a problem that did not stop the backup.
                    type: string
                  method:
                    description: 'Method is API if the backup has records that were
                      read through the API. Not set: it has the files of a volume.'
                    type: string
                  notLatest:
                    description: 'NotLatest: a restore of latest would stop and ask
                      for an ID, instead of choosing this backup.'
                    type: boolean
                  ownerUID:
                    description: OwnerUID is the UID of the object that was backed
                      up. Only a list of the repository has it.
                    type: string
                  provenAt:
                    description: 'ProvenAt is when the backup was read back from the
                      store, and had the saved bytes. Not set: it was not proven.'
                    format: date-time
                    type: string
                  receipt:
                    description: Receipt names the state of the volume that is in
                      the backup. Only the function and the agent read it.
                    type: string
                  records:
                    description: Records of all collections.
                    format: int64
                    type: integer
                  replacement:
                    description: Replacement is the ID of the last restore that had
                      replaced the volume when this backup began.
                    type: string
                  repositoryDamage:
                    description: RepositoryDamage is what restic check reported after
                      this backup. Older backups may not restore.
                    type: string
                  size:
                    description: Size of the database in bytes, before compression.
                    format: int64
                    type: integer
                  snapshot:
                    description: Snapshot is the ID of the backup in the repository.
                    type: string
                  time:
                    description: Time of the backup, which has all earlier writes.
                    format: date-time
                    type: string
                required:
                - size
                - snapshot
                - time
                type: object
              backupFailure:
                description: BackupFailure is the last attempt that saved no backup.
                  It stays until a backup is saved.
                properties:
                  damaged:
                    description: 'Damaged: SQLite has found damage in the copy of
                      the database.'
                    type: boolean
                  message:
                    description: Message with the cause, if it is known.
                    type: string
                  time:
                    description: Time when the attempt was scheduled, or when its
                      Pod was created.
                    format: date-time
                    type: string
                  type:
                    description: Type is Failed or Overdue.
                    enum:
                    - Failed
                    - Overdue
                    type: string
                required:
                - time
                - type
                type: object
              bucket:
                description: Bucket with the data, as <endpoint>/<bucket>. Distributed
                  only.
                type: string
              claimUID:
                description: ClaimUID is only in a status that an earlier release
                  has stored. The function moves its value to pvcUID.
                type: string
              compact:
                description: Compact is the result of the last request in the annotation
                  compact that has ended.
                properties:
                  folders:
                    description: Folders is the number of folders *.damaged and lost-*
                      that remain. They can have deleted vectors.
                    format: int64
                    type: integer
                  freed:
                    description: Freed space in bytes.
                    format: int64
                    type: integer
                  message:
                    description: Message with more details, like the collections that
                      were left out, or an error.
                    type: string
                  needed:
                    description: Needed free space in bytes, with the state NoSpace.
                    format: int64
                    type: integer
                  request:
                    description: Request is the value of the annotation compact.
                    type: string
                  state:
                    description: State is Erased, Incomplete, NoSpace, Unsupported
                      or Failed.
                    enum:
                    - Erased
                    - Incomplete
                    - NoSpace
                    - Unsupported
                    - Failed
                    type: string
                  time:
                    description: Time when the request ended.
                    format: date-time
                    type: string
                required:
                - request
                - state
                type: object
              components:
                description: |-
                  Components of a distributed Chroma. Each entry has the name of a Deployment or StatefulSet, the replicas that it should have,
                  the ready replicas, and the members of its MemberList, if it has one. It is a list. The schema has no type, because the API
                  server must also accept the map that the first release stored.
                items:
                  description: ComponentStatus of a distributed Chroma.
                  properties:
                    members:
                      description: Members of the MemberList, if the component has
                        one.
                      format: int32
                      type: integer
                    name:
                      description: Name of the Deployment or StatefulSet.
                      type: string
                    ready:
                      description: Ready replicas.
                      format: int32
                      type: integer
                    replicas:
                      description: Replicas that the component should have.
                      format: int32
                      type: integer
                  required:
                  - name
                  - ready
                  - replicas
                  type: object
                x-kubernetes-preserve-unknown-fields: true
              dataAhead:
                description: DataAhead are the products whose recorded version has
                  not yet been ready.
                items:
                  description: 'A Product that serves the API of Chroma. Empty: the
                    repository of the image determines it.'
                  enum:
                  - ""
                  - chroma
                  - vecturadb
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              dataAttempt:
                description: DataAttempt is set while a version is recorded whose
                  Pod does not exist yet. The version does not count if it never starts.
                properties:
                  ahead:
                    description: Ahead are the products whose version has not yet
                      been ready.
                    items:
                      description: 'A Product that serves the API of Chroma. Empty:
                        the repository of the image determines it.'
                      enum:
                      - ""
                      - chroma
                      - vecturadb
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  incidentsSettled:
                    description: IncidentsSettled are incidents that a declaration
                      ended.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  product:
                    description: Product that opened the data last.
                    enum:
                    - ""
                    - chroma
                    - vecturadb
                    type: string
                  record:
                    description: Record identifies the version record, like dataRecord.
                    type: string
                  recoveryImage:
                    description: RecoveryImage of the version record.
                    type: string
                  state:
                    description: State is Recorded, or Sent after the function has
                      sent the Pod to Crossplane.
                    type: string
                  versions:
                    additionalProperties:
                      type: string
                    description: Versions has the highest version of each product
                      that may have opened the data.
                    type: object
                required:
                - record
                - state
                type: object
                x-kubernetes-map-type: atomic
              dataBefore:
                description: DataBefore is only in a status that an earlier release
                  has stored. The function moves its value to dataAttempt.
                type: string
              dataIncidentsSettled:
                description: DataIncidentsSettled are incidents that a declaration
                  ended, while their Pod still runs.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              dataProduct:
                description: 'DataProduct is the product that opened the data last:
                  chroma or vecturadb.'
                enum:
                - ""
                - chroma
                - vecturadb
                type: string
              dataRecord:
                description: 'DataRecord identifies the version record: "<UID of the
                  PVC>/<serial number>". An annotation of the PVC has the same value.'
                type: string
              dataSchema:
                description: DataSchema is the schema of the version record.
                format: int64
                type: integer
              dataVersion:
                description: |-
                  DataVersion is the highest version of dataProduct that may have opened the data. The function raises it before it creates
                  the Pod of a newer version.
                type: string
              dataVersionUnknown:
                description: |-
                  DataVersionUnknown is true if an unknown version may have opened the data. An image without an exact version ran, or the PVC
                  has no version record.
                type: boolean
              dataVersionUnknownIncident:
                description: 'DataVersionUnknownIncident is the code of this incident.
                  To end it: kubectl chroma incident show NAME'
                type: string
              dataVersions:
                additionalProperties:
                  type: string
                description: DataVersions has the highest version of each product
                  that may have opened the data.
                type: object
              databaseIdentity:
                description: DatabaseIdentity identifies migratedDatabase by what
                  Postgres reports, as <system identifier>/<database>. Distributed
                  only.
                type: string
              defaultImage:
                description: DefaultImage is the default image of the function when
                  the Chroma was created. It is used if spec.image is empty.
                type: string
              earlierCompactRequests:
                description: EarlierCompactRequests are the last values of the annotation
                  compact before that one. A value takes effect only once.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              endpoint:
                description: Endpoint for clients. It begins with https if the Pod
                  of the server uses TLS.
                type: string
              image:
                description: Image of the last ready Pod.
                type: string
              incompleteBackup:
                description: IncompleteBackup is the last backup, if it lacks a part
                  of the data.
                properties:
                  agents:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: Agents of Vald with the numbers of their vectors,
                      by the name of the Pod. Of very many agents, some are left out.
                    type: object
                    x-kubernetes-map-type: atomic
                  behind:
                    description: Behind is set if the volume had gone back in time.
                      This backup is then incomplete.
                    properties:
                      receipt:
                        description: Receipt of that backup.
                        type: string
                      snapshot:
                        description: Snapshot is the ID of that backup.
                        type: string
                      time:
                        description: Time of that backup.
                        format: date-time
                        type: string
                    required:
                    - snapshot
                    type: object
                  collections:
                    description: Collections is the number of collections.
                    format: int64
                    type: integer
                  confirmedLoss:
                    description: |-
                      ConfirmedLoss is the ID of the earlier backup whose loss a user has confirmed with this backup. In a list, it
                      marks the first backup of a replaced volume, and each backup that is empty on purpose.
                    type: string
                  continues:
                    description: Continues is the ID of a full backup. This backup
                      is that one with the later steps of a continuous backup.
                    type: string
                  coversFrom:
                    description: 'CoversFrom is the first second that this backup
                      can restore. Not set: only a restore can find it out.'
                    format: date-time
                    type: string
                  coversTo:
                    description: CoversTo is the last second that this backup can
                      restore.
                    format: date-time
                    type: string
                  image:
                    description: Image of the server whose data is in the backup.
                    type: string
                  incomplete:
                    description: Incomplete names what this backup lacks, like collections
                      or agents of Vald. Such a backup is restored only by its ID.
                      A long list ends with "…".
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  loss:
                    description: |-
                      Loss is set after a backup had less than half the records of the one before, or an agent of Vald lost its index.
                      The message describes it.
                    properties:
                      agent:
                        description: Agent of Vald that has lost its index, if that
                          is a cause. Commas separate several.
                        type: string
                      at:
                        description: 'At is the second to restore, if the steps of
                          that backup also have the deletion. Not set: restore the
                          whole backup.'
                        format: date-time
                        type: string
                      records:
                        description: Records of the earlier backup.
                        format: int64
                        type: integer
                      size:
                        description: Size of the earlier backup in bytes, before compression.
                        format: int64
                        type: integer
                      snapshot:
                        description: Snapshot is the ID of the earlier backup.
                        type: string
                      time:
                        description: Time of the earlier backup.
                        format: date-time
                        type: string
                      warnUntil:
                        description: WarnUntil is a week after the last loss. Until
                          then, the condition BackupReady is False.
                        format: date-time
                        type: string
                    required:
                    - records
                    - size
                    - snapshot
                    - time
                    - warnUntil
                    type: object
                  message:
                    description: Message about a problem that did not stop the backup.
                    type: string
                  method:
                    description: 'Method is API if the backup has records that were
                      read through the API. Not set: it has the files of a volume.'
                    type: string
                  notLatest:
                    description: 'NotLatest: a restore of latest would stop and ask
                      for an ID, instead of choosing this backup.'
                    type: boolean
                  ownerUID:
                    description: OwnerUID is the UID of the object that was backed
                      up. Only a list of the repository has it.
                    type: string
                  provenAt:
                    description: 'ProvenAt is when the backup was read back from the
                      store, and had the saved bytes. Not set: it was not proven.'
                    format: date-time
                    type: string
                  receipt:
                    description: Receipt names the state of the volume that is in
                      the backup. Only the function and the agent read it.
                    type: string
                  records:
                    description: Records of all collections.
                    format: int64
                    type: integer
                  replacement:
                    description: Replacement is the ID of the last restore that had
                      replaced the volume when this backup began.
                    type: string
                  repositoryDamage:
                    description: RepositoryDamage is what restic check reported after
                      this backup. Older backups may not restore.
                    type: string
                  size:
                    description: Size of the database in bytes, before compression.
                    format: int64
                    type: integer
                  snapshot:
                    description: Snapshot is the ID of the backup in the repository.
                    type: string
                  time:
                    description: Time of the backup, which has all earlier writes.
                    format: date-time
                    type: string
                required:
                - size
                - snapshot
                - time
                type: object
              issuedTokensSecret:
                description: IssuedTokensSecret has the tokens of spec.access.clients
                  for the server. While it is set, the server requires tokens, even
                  without that list.
                type: string
              lastCleanup:
                description: LastCleanup is when the function last restarted the server
                  to free what deleted data held. It stays for ten minutes.
                format: date-time
                type: string
              lastKill:
                description: LastKill is when the server last ran out of memory. It
                  stays for an hour, or until the limit is raised.
                properties:
                  limit:
                    anyOf:
                    - type: integer
                    - type: string
                    description: 'Limit of the container. Zero: it had none, so its
                      Node ran out of memory.'
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                  time:
                    description: Time of the kill.
                    format: date-time
                    type: string
                required:
                - limit
                - time
                type: object
              lastReadySpec:
                description: |-
                  LastReadySpec has the fields of the last spec whose Pod was ready, as JSON. If the API server refuses a new Pod, the
                  function starts the server with these fields.
                type: string
              lostCollections:
                description: LostCollections are the IDs of up to five collections
                  whose latest files the bucket lacks. Distributed only.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              migratedDatabase:
                description: MigratedDatabase is the database of versionHistory, as
                  <host>:<port>/<database>. Distributed only.
                type: string
              migratedVersion:
                description: MigratedVersion is the newest version that migrated the
                  database. Distributed only.
                type: string
              network:
                description: Network says who can connect to the endpoint.
                properties:
                  audience:
                    description: |-
                      Audience is Namespace (only its Pods), AllowFrom (only these peers) or OtherPolicies (only what your own NetworkPolicies admit).
                      The other values admit everyone, and say why: Everyone (allowFrom says so), Tokens, Exposed (by the type of the Service),
                      UnknownClients (see openByDefault) or Pending (the NetworkPolicy is not written yet).
                    type: string
                  openByDefault:
                    description: |-
                      OpenByDefault is true for a Chroma from an earlier release or from ChromaDB.Operator, until it has spec.access.allowFrom.
                      Its clients are unknown, so it is not limited to its namespace.
                    type: boolean
                  otherPolicies:
                    description: OtherPolicies are the NetworkPolicies that select
                      the server or its gateway, so that the default admits nobody
                      there.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - audience
                type: object
              nextRestoreID:
                description: NextRestoreID is the id that the next request in the
                  annotation restore needs.
                type: string
              node:
                description: |-
                  Node of the last observed Pod. If this Pod is missing, the function creates no other Pod until the node is Ready, deleted or
                  marked as out of service.
                type: string
              observedGeneration:
                description: ObservedGeneration of the spec that this status describes.
                format: int64
                type: integer
              outdatedCollections:
                description: OutdatedCollections are the IDs of up to five collections
                  of which Postgres has an earlier state than the bucket. Distributed
                  only.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              passedChecks:
                description: PassedChecks says which checks have worked. Only such
                  a check makes the Chroma unready when it fails. Distributed only.
                properties:
                  objectStorage:
                    description: ObjectStorage is for the condition ObjectStorageReady.
                    type: string
                  postgres:
                    description: Postgres is for the condition PostgresReady.
                    type: string
                type: object
              phase:
                description: Phase is Creating, Migrating (distributed only), Ready,
                  Updating, Hibernated or Failed.
                enum:
                - Creating
                - Migrating
                - Ready
                - Updating
                - Hibernated
                - Failed
                type: string
              pod:
                description: Pod that runs the server.
                type: string
              podUID:
                description: PodUID is the UID of the last observed Pod.
                type: string
              pvc:
                description: PVC is the PersistentVolumeClaim with the data.
                type: string
              pvcDeletionPolicy:
                description: PVCDeletionPolicy in effect. It follows the spec within
                  seconds.
                enum:
                - Retain
                - Delete
                type: string
              pvcUID:
                description: |-
                  PVCUID is the UID of the PVC. The function uses a PVC with another UID only if a user restored this PVC with its version
                  record, or after kubectl chroma volume accept.
                type: string
              recoveryImage:
                description: RecoveryImage is the image that the server restarts with
                  while the function refuses spec.image.
                type: string
              refusedDataChange:
                description: |-
                  RefusedDataChange is the change of the database or bucket that the function refuses, as "<old> -> <new>". To allow it, set the
                  annotation allow-data-change to this value. Distributed only.
                type: string
              repairs:
                additionalProperties:
                  description: Repair of a component of a distributed Chroma.
                  properties:
                    reason:
                      description: Reason of the restart.
                      type: string
                    restarted:
                      description: Restarted is when the function restarted the component.
                      format: date-time
                      type: string
                    unreadySince:
                      description: UnreadySince is when the component stopped being
                        ready.
                      format: date-time
                      type: string
                  type: object
                description: Repairs of a distributed Chroma, by component.
                type: object
              restart:
                description: Restart is the last value of the annotation restart.
                  Distributed only.
                type: string
              restore:
                description: Restore is the state of the last restore.
                properties:
                  agents:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: Agents of Vald with the numbers of their vectors
                      after the restore. Of very many agents, some are left out.
                    type: object
                    x-kubernetes-map-type: atomic
                  attempts:
                    description: Attempts counts the Pods that have failed or were
                      interrupted.
                    format: int32
                    type: integer
                  data:
                    description: Data is InUse, Partial or New. With the last two,
                      the object is not Ready and has no backups.
                    type: string
                  emptiedPVC:
                    description: EmptiedPVC is the UID of a PVC whose volume has lost
                      its data, until a server is ready again.
                    type: string
                  failures:
                    description: Failures counts the errors in this phase. A drain
                      or a lost Node is none.
                    format: int32
                    type: integer
                  id:
                    description: |-
                      ID of the request, source for spec.storage.source, on-create for spec.backup.restoreOnCreate, emptied for a
                      volume that has lost its data, or interrupted for a restore that a deleted object has left unfinished.
                    type: string
                  message:
                    description: Message is the last result or error of the agent.
                    type: string
                  onCreate:
                    description: OnCreate says that the object began with spec.backup.restoreOnCreate,
                      which then counts as true while the spec omits it.
                    type: boolean
                  phase:
                    description: |-
                      Phase is Choosing, Filling, Checking or Writing, and in the end Succeeded, StartedEmpty, KeptData, Refused,
                      Failed or Cancelled.
                    type: string
                  pod:
                    description: Pod that works on the phase, or did so last. While
                      Filling, the server's Pod does.
                    type: string
                  replacement:
                    description: |-
                      Replacement is set if the restore replaces the data of a single node. It is Restoring, then BackingUp, and in the
                      end BackedUp or NotBackedUp.
                    type: string
                  request:
                    description: Request is the value of the annotation restore, if
                      it has started the restore.
                    type: string
                  snapshot:
                    description: Snapshot is the ID of the backup whose records are
                      written. It is chosen once.
                    type: string
                  stuckSince:
                    description: StuckSince is when a restore into a server in use
                      began to wait for anything but a backup.
                    format: date-time
                    type: string
                  time:
                    description: Time of the last change of the phase, or of the last
                      failure.
                    format: date-time
                    type: string
                required:
                - data
                - id
                - phase
                - time
                type: object
              restored:
                description: 'Restored is what the agent reported when it filled the
                  volume: the backup, and what it lacks.'
                type: string
              retries:
                description: Retries of writes that the API server refused.
                items:
                  description: 'Retry of a write that the API server refused: after
                    10 s, 20 s, 40 s, then every minute.'
                  properties:
                    attempts:
                      description: Attempts that were refused.
                      format: int32
                      type: integer
                    last:
                      description: Last is the time of the last refusal.
                      format: date-time
                      type: string
                    message:
                      description: Message of the API server, if it is known.
                      type: string
                    refused:
                      description: Refused is a hash of the refused content, or the
                        agent's image for the role agent. Other content is tried immediately.
                      type: string
                    role:
                      description: Role of the composed resource.
                      type: string
                    tried:
                      description: Tried in the last reconciliation. If the write
                        was not refused again, it succeeded.
                      type: boolean
                  required:
                  - attempts
                  - last
                  - role
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - role
                x-kubernetes-list-type: map
              sizes:
                description: Sizes that the volume and the memory have now. Only a
                  Chroma with spec.storage.maxSize or spec.maxMemory gets them.
                properties:
                  memory:
                    anyOf:
                    - type: integer
                    - type: string
                    description: 'Memory is the limit of the server. Not set: it is
                      that of the spec.'
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                  previousMemory:
                    anyOf:
                    - type: integer
                    - type: string
                    description: PreviousMemory is the limit that returns if the larger
                      Pod cannot start. It is removed when that Pod has a Node.
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                  refusedMemory:
                    description: RefusedMemory is a limit whose Pod did not start.
                      It is tried again after six hours, or sooner after a kill.
                    properties:
                      limit:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Limit that was tried.
                        maxLength: 64
                        pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                        x-kubernetes-int-or-string: true
                      message:
                        description: Message with the cause.
                        type: string
                      time:
                        description: Time of the try.
                        format: date-time
                        type: string
                    required:
                    - limit
                    - time
                    type: object
                  refusedStorage:
                    anyOf:
                    - type: integer
                    - type: string
                    description: RefusedStorage is a size that the volume needed,
                      and that its driver could not provide. The PVC asks for less
                      instead.
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                  storage:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Storage that the PVC requests. A PVC that replaces
                      it gets this size too.
                    maxLength: 64
                    pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                  storageWait:
                    description: StorageWait is set while the volume lacks the size
                      that the PVC requests.
                    properties:
                      capacity:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Capacity of the PVC.
                        maxLength: 64
                        pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                        x-kubernetes-int-or-string: true
                      request:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Request of the PVC.
                        maxLength: 64
                        pattern: ^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                        x-kubernetes-int-or-string: true
                      since:
                        description: Since is the time at which the wait began.
                        format: date-time
                        type: string
                    required:
                    - capacity
                    - request
                    - since
                    type: object
                type: object
              stalledCollections:
                description: StalledCollections are up to five collections whose indexing
                  stands still. Distributed only.
                items:
                  description: A CollectionReference identifies a collection of a
                    distributed Chroma.
                  properties:
                    database:
                      description: Database of the collection.
                      type: string
                    id:
                      description: ID of the collection.
                      type: string
                    name:
                      description: Name of the collection. It is missing if it has
                        unusual characters.
                      type: string
                    tenant:
                      description: Tenant of the collection. It is missing if its
                        name or that of the database has unusual characters.
                      type: string
                  required:
                  - id
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              version:
                description: Version that all components run. Distributed only.
                type: string
              versionHistory:
                description: VersionHistory has the versions that migrated the database,
                  oldest first. Distributed only.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              volume:
                description: Volume is what the agent reported when it last prepared
                  the volume for the server.
                properties:
                  collections:
                    description: |-
                      Collections whose index was rebuilt, is damaged, or lacks vectors in the log, or whose log the server does not apply.
                      A long list ends with "…".
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  compact:
                    description: Compact is the result of the last request to compact
                      the volume.
                    properties:
                      folders:
                        description: Folders is the number of folders *.damaged and
                          lost-* that remain. They can have deleted vectors.
                        format: int64
                        type: integer
                      freed:
                        description: Freed space in bytes.
                        format: int64
                        type: integer
                      message:
                        description: Message with more details, like the collections
                          that were left out, or an error.
                        type: string
                      needed:
                        description: Needed free space in bytes, with the state NoSpace.
                        format: int64
                        type: integer
                      request:
                        description: Request is the value of the annotation compact.
                        type: string
                      state:
                        description: State is Erased, Incomplete, NoSpace, Unsupported
                          or Failed.
                        enum:
                        - Erased
                        - Incomplete
                        - NoSpace
                        - Unsupported
                        - Failed
                        type: string
                      time:
                        description: Time when the request ended.
                        format: date-time
                        type: string
                    required:
                    - request
                    - state
                    type: object
                  emptied:
                    description: 'Emptied: the volume has lost its database, although
                      a server had data on it.'
                    type: boolean
                  fault:
                    description: 'Fault says why the agent refuses all writes: DiskFull,
                      QuotaExceeded, DiskError, WriteLock or NoAnswer. Not set: it
                      refuses none.'
                    type: string
                  historyShortened:
                    description: 'HistoryShortened: the volume was short of space,
                      so the log keeps less history than spec.storage.history.'
                    type: boolean
                  lastProduct:
                    description: LastProduct opened the data last, with LastVersion.
                    enum:
                    - ""
                    - chroma
                    - vecturadb
                    type: string
                  lastVersion:
                    description: LastVersion of lastProduct that opened the data.
                    type: string
                  message:
                    description: Message with more details, like an error.
                    type: string
                  needs:
                    description: 'Needs of the server for space and memory. Not set:
                      it has enough.'
                    properties:
                      fileSystem:
                        description: FileSystem is the size that the volume had then.
                          It can be a shared disk that is much larger than the PVC.
                        format: int64
                        type: integer
                      full:
                        description: 'Full: the server refuses additions and updates
                          until the volume has room.'
                        type: boolean
                      indexLacksRoom:
                        description: 'IndexLacksRoom: an index was not built, because
                          it does not fit on the volume.'
                        type: boolean
                      killedAt:
                        description: KilledAt is the Unix time at which the agent
                          last saw the kernel kill the server for lack of memory.
                        format: int64
                        type: integer
                      memory:
                        description: Memory that the server uses, or will use for
                          its indexes. It is set only above 80 % of the limit, or
                          if the limit is only seconds away.
                        format: int64
                        type: integer
                      nodeDisk:
                        description: 'NodeDisk: that file system is the Node''s own,
                          so the kubelet evicts Pods when it fills.'
                        type: boolean
                      restartBuildsIndex:
                        description: 'RestartBuildsIndex: the volume now has room
                          for that index.'
                        type: boolean
                      restartFreesMemory:
                        description: 'RestartFreesMemory: deleted collections hold
                          much of the memory.'
                        type: boolean
                      restartFreesSpace:
                        description: 'RestartFreesSpace: the volume is full, and its
                          indexes have many deleted vectors.'
                        type: boolean
                      size:
                        description: Size that the volume should get. The agent last
                          raised it when two thirds of the volume were used.
                        format: int64
                        type: integer
                    type: object
                  receipt:
                    description: Receipt names the state of the volume at the last
                      start. The function compares it with that of the last backup.
                    type: string
                  restart:
                    description: 'Restart: the agent asks the function to replace
                      the Pod, because a new server would end a stall or a fault.'
                    type: boolean
                  sparseReady:
                    description: |-
                      SparseReady: the agent has prepared a new volume for a server with sparse vectors, like VecturaDB. An older agent does not protect
                      such a volume, and does not set this field.
                    type: boolean
                  state:
                    description: State of the volume.
                    enum:
                    - Empty
                    - Intact
                    - IndexRebuilt
                    - IndexDamaged
                    - IndexNotBuilt
                    - LogIncomplete
                    - NotChecked
                    - Refused
                    - DatabaseDamaged
                    - ServerStalled
                    type: string
                  suspectVectors:
                    description: 'SuspectVectors: the agent took vectors from a damaged
                      index, so some of them can be old or torn.'
                    type: boolean
                  unwritable:
                    description: 'Unwritable says why the agent cannot write to the
                      volume: ReadOnly or OtherUser. Not set: it can.'
                    type: string
                  versions:
                    additionalProperties:
                      type: string
                    description: 'Versions has the highest version of each product
                      that opened the data. Empty: the volume does not show it.'
                    type: object
                  wasEmpty:
                    description: 'WasEmpty: no server had opened the volume. A new
                      volume that the agent does not protect has this field instead
                      of the state Empty.'
                    type: boolean
                  withoutWAL:
                    description: 'WithoutWAL: SQLite''s WAL mode does not work on
                      this volume, for example on NFS. Without it, backups are not
                      possible.'
                    type: boolean
                required:
                - state
                type: object
              walAtStop:
                description: |-
                  WALAtStop says what becomes of SQLite's WAL mode when the last Pod with the agent stops. Ends: the agent switches
                  it off. Stays: it may stay on, which is a risk for a server without the agent.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata.name
          message: 'the name is too long: choose one of at most 60 characters, so
            that its Service <name>-rw has a valid name'
          rule: self.kind != 'Chroma' || size(self.metadata.name) <= 60
        - fieldPath: .metadata.name
          message: 'the name must be a DNS label: lowercase letters, digits and hyphens,
            without dots, beginning and ending with a letter or digit'
          rule: self.kind != 'Chroma' || self.metadata.name.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
        - fieldPath: .metadata.name
          message: the name of a single-node Chroma must begin with a letter, because
            the name of its Service <name>-rw must
          rule: self.kind != 'Chroma' || self.spec.mode != 'single-node' || !self.metadata.name.matches(r'^[0-9]')
        - fieldPath: .spec.storage.source
          message: 'source cannot be removed before the restore has ended: wait until
            the Chroma is ready, or give up the data with kubectl chroma restore --cancel'
          reason: FieldValueForbidden
          rule: '!has(oldSelf.spec.storage) || !has(oldSelf.spec.storage.source) ||
            has(self.spec.storage) && has(self.spec.storage.source) || has(oldSelf.status)
            && (has(oldSelf.status.restore) ? oldSelf.status.restore.data == ''InUse''
            : has(oldSelf.status.image))'
    served: true
