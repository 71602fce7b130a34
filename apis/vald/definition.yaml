# Generated from the Go types by `go generate ./apis/...`. Edit the types, not this file.
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: valdoperatorreleases.vald.vdaas.org
spec:
  group: vald.vdaas.org
  names:
    kind: ValdOperatorRelease
    listKind: ValdOperatorReleaseList
    plural: valdoperatorreleases
    shortNames:
    - vor
    singular: valdoperatorrelease
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: PHASE
      type: string
    - jsonPath: .status.progress.completed
      name: COMPLETED
      type: integer
    - jsonPath: .status.progress.total
      name: TOTAL
      type: integer
    name: v1
    referenceable: true
    schema:
      openAPIV3Schema:
        description: ValdOperatorRelease generates one ValdRelease for each cluster
          of its active infrastructure entries.
        properties:
          spec:
            description: ValdOperatorReleaseSpec is the desired state.
            properties:
              backup:
                description: |-
                  Backup saves the vectors of the Vald that serves, on a schedule. It needs the delivery Local in the settings of the installation: with
                  Objects, the condition BackupReady refuses it.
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
                x-kubernetes-validations:
                - fieldPath: .continuous
                  message: 'continuous is only for a single-node Chroma: remove it'
                  reason: FieldValueForbidden
                  rule: '!has(self.continuous)'
              infrastructure:
                description: Infrastructure lists groups of clusters, with their machines.
                items:
                  description: Infrastructure is a group of clusters with the same
                    role and machines.
                  properties:
                    active:
                      description: Active entries get ValdReleases.
                      type: boolean
                    clusters:
                      description: Clusters of this group.
                      items:
                        description: Cluster is one Kubernetes cluster.
                        properties:
                          id:
                            default: ""
                            description: ID of the cluster. Another system can fill
                              it in. The function generates no ValdRelease until every
                              active cluster has an id.
                            maxLength: 253
                            type: string
                          name:
                            description: Name of the cluster. Its ValdRelease is named
                              "<namespace>-<name>", at most 63 characters.
                            maxLength: 61
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: 'must be valid in the name of an object: lowercase
                                letters, digits, ''-'' and ''.'', with a letter or
                                digit first and last'
                              rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - name
                        type: object
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    nodePools:
                      additionalProperties:
                        description: NodePool is a group of equal machines.
                        properties:
                          machineResource:
                            description: MachineResource describes one machine.
                            properties:
                              cpu:
                                description: CPU of the machine, like 8 or 3920m.
                                maxLength: 63
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - message: must be a quantity that is not negative,
                                    like 8 or 3920m
                                  rule: '!self.matches(''[eE][-+]?[0-9]{3}'') && isQuantity(self)
                                    && quantity(self).compareTo(quantity(''0'')) >=
                                    0'
                              memory:
                                description: Memory of the machine, like 32Gi.
                                maxLength: 63
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - message: must be a quantity that is not negative,
                                    like 32Gi
                                  rule: '!self.matches(''[eE][-+]?[0-9]{3}'') && isQuantity(self)
                                    && quantity(self).compareTo(quantity(''0'')) >=
                                    0'
                              name:
                                default: ""
                                description: Name of the machine type, for information.
                                type: string
                              storage:
                                description: Storage of the machine, for information.
                                type: string
                            required:
                            - cpu
                            - memory
                            type: object
                          name:
                            default: ""
                            description: Name of the pool, for information.
                            type: string
                          replicas:
                            description: Replicas is the number of machines.
                            format: int64
                            minimum: 0
                            type: integer
                        required:
                        - machineResource
                        - replicas
                        type: object
                      description: |-
                        NodePools by type. The pool general is required, and hosts the gateway, the discoverer and the index manager. The pool agent
                        is optional, and hosts the agents. Without it, the agents run in the general pool. If it has no machines, the agents get their
                        number and size from the general pool, and the condition FieldsIgnored warns you. Other keys have no effect.
                      maxProperties: 16
                      type: object
                      x-kubernetes-validations:
                      - message: 'a pool named general is required: it hosts the gateway,
                          the discoverer and the index manager'
                        rule: '''general'' in self'
                    role:
                      description: Role is any word, like green, blue, hot or standby.
                        It becomes a label of the ValdReleases.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: must be a valid label value
                        rule: self.matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                    type:
                      description: Type of the clusters, for information. It becomes
                        a label of the ValdReleases.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: must be a valid label value
                        rule: self.matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')
                  required:
                  - active
                  - clusters
                  - nodePools
                  - role
                  - type
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .clusters
                    message: 'the name of a cluster must be unique in the object:
                      each cluster gets a ValdRelease with its name'
                    rule: self.clusters.all(c, self.clusters.exists_one(d, d.name
                      == c.name))
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              vectorEngine:
                description: VectorEngine describes the Vald in each cluster.
                properties:
                  name:
                    description: Name, for information.
                    type: string
                  vald:
                    description: Vald has the settings of Vald.
                    properties:
                      agent:
                        description: Agent stores the vectors and their index.
                        properties:
                          logLevel:
                            description: LogLevel of the agents.
                            enum:
                            - ""
                            - debug
                            - info
                            - warn
                            - error
                            - fatal
                            type: string
                          ngt:
                            description: NGT is the index.
                            properties:
                              creationEdgeSize:
                                description: 'CreationEdgeSize is the number of edges
                                  that a new node of the graph gets. Default: 50,
                                  and 20 with the defaults of the Vald Operator.'
                                format: int64
                                type: integer
                              dimension:
                                description: Dimension of the vectors.
                                format: int64
                                minimum: 2
                                type: integer
                              distanceType:
                                default: l2
                                description: DistanceType is the distance function.
                                enum:
                                - l1
                                - l2
                                - ang
                                - angle
                                - ham
                                - hamming
                                - cos
                                - cosine
                                - poincare
                                - poinc
                                - lorentz
                                - loren
                                - jac
                                - jaccard
                                - spjac
                                - sparsejaccard
                                - norml2
                                - normalizedl2
                                - normang
                                - normalizedangle
                                - normcos
                                - normalizedcosine
                                - dotproduct
                                - innerproduct
                                - dp
                                - ip
                                type: string
                              objectType:
                                default: float
                                description: ObjectType of the elements of a vector.
                                enum:
                                - float
                                - float16
                                - uint8
                                type: string
                              searchEdgeSize:
                                description: 'SearchEdgeSize is the number of edges
                                  of a node that a search follows. Default: 100, and
                                  10 with the defaults of the Vald Operator.'
                                format: int64
                                type: integer
                            required:
                            - dimension
                            type: object
                          persistentVolume:
                            description: 'PersistentVolume stores the index. Empty:
                              a new Vald has volumes, and one with the defaults of
                              the Vald Operator has none.'
                            properties:
                              accessMode:
                                description: 'AccessMode of the volumes. Empty: the
                                  mode in vald.config in the settings of the installation.'
                                type: string
                              enabled:
                                description: Enabled is true if the agents have volumes.
                                type: boolean
                              storageClass:
                                description: |-
                                  StorageClass of the volumes. Empty: the class in vald.config in the settings of the installation, or else the default class of the cluster.
                                  With the defaults of the Vald Operator, that is the class standard.
                                type: string
                            required:
                            - enabled
                            type: object
                        required:
                        - ngt
                        type: object
                      defaults:
                        default: {}
                        description: Defaults of all components.
                        properties:
                          logLevel:
                            description: LogLevel of all components.
                            enum:
                            - ""
                            - debug
                            - info
                            - warn
                            - error
                            - fatal
                            type: string
                        type: object
                      discoverer:
                        default: {}
                        description: Discoverer finds the agents.
                        properties:
                          kind:
                            default: DaemonSet
                            description: 'Kind of workload: DaemonSet or Deployment.'
                            enum:
                            - DaemonSet
                            - Deployment
                            type: string
                          logLevel:
                            description: LogLevel of the discoverer.
                            enum:
                            - ""
                            - debug
                            - info
                            - warn
                            - error
                            - fatal
                            type: string
                        type: object
                      gateway:
                        description: Gateway serves the clients.
                        properties:
                          indexReplica:
                            description: IndexReplica is the number of agents that
                              store each vector. The condition FieldsIgnored warns
                              you if there are fewer agents.
                            format: int64
                            minimum: 1
                            type: integer
                          ingress:
                            description: Ingress to the gateway.
                            properties:
                              enabled:
                                description: Enabled creates an Ingress, unless vald.config
                                  in the settings of the installation forbids it.
                                type: boolean
                              host:
                                description: Host of the ingress.
                                type: string
                            type: object
                          logLevel:
                            description: LogLevel of the gateway.
                            enum:
                            - ""
                            - debug
                            - info
                            - warn
                            - error
                            - fatal
                            type: string
                          serviceType:
                            description: |-
                              ServiceType of the gateway. Empty: the type in vald.config in the settings of the installation, or else ClusterIP.
                              With the defaults of the Vald Operator, that is NodePort.
                            enum:
                            - ""
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                            type: string
                        required:
                        - indexReplica
                        type: object
                      indexer:
                        default: {}
                        description: Indexer builds and saves the indexes.
                        properties:
                          concurrency:
                            default: 1
                            description: Concurrency is the number of agents that
                              build their index at the same time.
                            format: int64
                            minimum: 1
                            type: integer
                          indexDuration:
                            description: 'IndexDuration is the time between two builds.
                              Only with manager. Default: 20s, and 1h with the defaults
                              of the Vald Operator.'
                            type: string
                          indexSchedule:
                            default: '* * * * *'
                            description: IndexSchedule of the CronJob that builds
                              the indexes. Only without manager.
                            type: string
                          indexSuspend:
                            default: false
                            description: IndexSuspend suspends the CronJob that builds
                              the indexes.
                            type: boolean
                          logLevel:
                            description: LogLevel of the indexer.
                            enum:
                            - ""
                            - debug
                            - info
                            - warn
                            - error
                            - fatal
                            type: string
                          manager:
                            default: true
                            description: Manager selects the index manager, which
                              uses the durations. If false, two CronJobs use the schedules.
                            type: boolean
                          saveDuration:
                            description: |-
                              SaveDuration is the time between two saves of the indexed vectors. Only with manager and volumes.
                              Default: 1m, and 1h with the defaults of the Vald Operator.
                            type: string
                          saveSchedule:
                            description: |-
                              SaveSchedule of the CronJob that saves the indexes. Only without manager.
                              Default: every minute, and every three hours with the defaults of the Vald Operator.
                            type: string
                          saveSuspend:
                            default: false
                            description: SaveSuspend suspends the CronJob that saves
                              the indexes.
                            type: boolean
                        type: object
                      overlay:
                        description: |-
                          Overlay sets fields of the ValdReleases that have no field here. It starts at the root of a ValdRelease, with spec. Objects
                          are merged, arrays are replaced, and null removes a field. Name, namespace, apiVersion and kind cannot change.
                          Apply a null with kubectl apply --server-side: a plain apply drops it.
                        nullable: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    required:
                    - agent
                    - gateway
                    type: object
                required:
                - name
                - vald
                type: object
            required:
            - infrastructure
            - vectorEngine
            type: object
            x-kubernetes-validations:
            - fieldPath: .infrastructure
              message: 'the name of a cluster must be unique in the object: each cluster
                gets a ValdRelease with its name'
              rule: self.infrastructure.all(i, i.clusters.all(c, self.infrastructure.exists_one(j,
                j.clusters.exists(d, d.name == c.name))))
          status:
            description: ValdOperatorReleaseStatus is the observed state.
            properties:
              backup:
                description: Backup is the last successful backup. It has the vectors
                  of all agents.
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
              clusters:
                description: Clusters of all entries, active or not, in the order
                  of the spec. A removed cluster stays while the deletion of its Vald
                  is held.
                items:
                  description: ClusterStatus is one cluster and its ValdRelease.
                  properties:
                    active:
                      description: Active is true if the entry of the cluster is active.
                      type: boolean
                    agents:
                      description: Agents is the number of agents.
                      format: int64
                      type: integer
                    cpu:
                      description: CPU that one agent requests.
                      type: string
                    created:
                      description: Created is true if the ValdRelease exists in the
                        cluster to which it is delivered.
                      type: boolean
                    defaults:
                      description: Defaults is Safe for a new Vald, and Operator for
                        one from the Vald Operator or from an earlier release.
                      type: string
                    deployed:
                      description: 'Deployed says whether the Vald Helm Operator has
                        installed the ValdRelease. Missing: the operator has not reported
                        yet.'
                      type: boolean
                    heldChange:
                      description: HeldChange is the id of a change that the function
                        holds, for the annotation vald.vdaas.org/allow-change.
                      type: string
                    id:
                      description: ID of the cluster.
                      type: string
                    index:
                      description: Index has the settings in the ValdRelease, without
                        manual edits.
                      properties:
                        dimension:
                          description: Dimension of the vectors.
                          format: int64
                          type: integer
                        distanceType:
                          description: DistanceType is the longest name of the distance
                            function.
                          type: string
                        objectType:
                          description: ObjectType of the elements of a vector.
                          type: string
                      required:
                      - dimension
                      - distanceType
                      - objectType
                      type: object
                    memory:
                      description: Memory that one agent requests.
                      type: string
                    name:
                      description: Name of the cluster.
                      type: string
                    network:
                      description: Network says who can connect to the gateway.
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
                          description: OtherPolicies are the NetworkPolicies that
                            select the server or its gateway, so that the default
                            admits nobody there.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - audience
                      type: object
                    providerConfig:
                      description: 'ProviderConfig that leads to the cluster. Empty:
                        the ValdRelease is beside the ValdOperatorRelease.'
                      type: string
                    ready:
                      description: 'Ready says whether the agents and the gateway
                        serve. Missing: the function cannot see them.'
                      type: boolean
                    reason:
                      description: Reason that the Vald Helm Operator reports, like
                        InstallSuccessful or UpgradeError.
                      type: string
                    release:
                      description: Release is the name of its ValdRelease.
                      type: string
                    role:
                      description: Role of its entry.
                      type: string
                    servingAgents:
                      description: ServingAgents is the number of agents when all
                        of them were last ready. It is missing while Vald does not
                        serve.
                      format: int64
                      type: integer
                    volume:
                      description: Volume is the size of the volume of one agent,
                        if it has one.
                      type: string
                  required:
                  - active
                  - created
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              firstStarts:
                additionalProperties:
                  format: date-time
                  type: string
                description: FirstStarts says when each agent in this cluster started
                  before it first served. A later start is a restart.
                type: object
                x-kubernetes-map-type: atomic
              incompleteBackup:
                description: IncompleteBackup is the last backup, if it lacks the
                  vectors of an agent.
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
              lossHandledAt:
                description: LossHandledAt is the time of the last successful restore,
                  or of the last backup that confirmed a loss.
                format: date-time
                type: string
              managedGeneration:
                description: |-
                  ManagedGeneration is the generation at the last change of the spec by a user. The ValdReleases have it as a label. Unlike
                  metadata.generation, it does not change when Crossplane writes to the spec.
                format: int64
                type: integer
              nextRestoreID:
                description: NextRestoreID is the id that the next request in the
                  annotation restore needs.
                type: string
              observedGeneration:
                description: ObservedGeneration of the object that this status describes.
                format: int64
                type: integer
              oldDeliveries:
                description: OldDeliveries are no longer in the spec. They stay until
                  the new Valds are deployed and a user has confirmed the switch.
                items:
                  description: Delivery of a ValdRelease to a cluster.
                  properties:
                    cluster:
                      description: Cluster is the name of the cluster.
                      type: string
                    providerConfig:
                      description: 'ProviderConfig that leads to the cluster. Empty:
                        the ValdRelease is beside the ValdOperatorRelease.'
                      type: string
                  required:
                  - cluster
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              phase:
                description: Phase is the current phase.
                type: string
              progress:
                description: Progress through the phases.
                properties:
                  completed:
                    description: Completed is the number of phases whose condition
                      is True.
                    format: int64
                    type: integer
                  total:
                    description: Total number of phases.
                    format: int64
                    type: integer
                required:
                - completed
                - total
                type: object
              restarts:
                additionalProperties:
                  items:
                    format: date-time
                    type: string
                  type: array
                description: Restarts has the last three restarts of each agent that
                  no user has handled, the latest first.
                type: object
                x-kubernetes-map-type: atomic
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
              specHash:
                description: SpecHash is the hash of the spec of ManagedGeneration,
                  without what Crossplane writes to it.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
