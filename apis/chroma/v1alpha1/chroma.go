package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Mode of running Chroma.
// +kubebuilder:validation:Enum=single-node;distributed
type Mode string

// The modes.
const (
	ModeSingleNode  Mode = "single-node"
	ModeDistributed Mode = "distributed"
)

// A Product that serves the API of Chroma. Empty: the repository of the image determines it.
// +kubebuilder:validation:Enum="";chroma;vecturadb
type Product string

// The products.
const (
	ProductChroma    Product = "chroma"
	ProductVecturaDB Product = "vecturadb"
)

// A Tuning says what the agent adds to the database of a single node.
// +kubebuilder:validation:Enum=None;Standard;LargeCollection
type Tuning string

// The tunings.
const (
	TuningNone            Tuning = "None"
	TuningStandard        Tuning = "Standard"
	TuningLargeCollection Tuning = "LargeCollection"
)

// A PVCDeletionPolicy says what happens to the PVC when its Chroma is deleted.
// +kubebuilder:validation:Enum=Retain;Delete
type PVCDeletionPolicy string

// The policies.
const (
	PVCRetain PVCDeletionPolicy = "Retain"
	PVCDelete PVCDeletionPolicy = "Delete"
)

// Chroma runs a Chroma 1.x or VecturaDB server with one volume, or a distributed Chroma that uses an existing Postgres and an
// existing S3 bucket. The function starts a version only on data that this version can read. Its name has at most 60 lowercase
// letters, digits and hyphens, and begins and ends with a letter or digit. In mode single-node, the name begins with a letter.
//
// The rules about the name are for Chroma. The XChroma that Crossplane creates for a claim has the same schema, but a longer
// name. For an XChroma the function checks the name of the claim.
//
// +kubebuilder:object:root=true
// +kubebuilder:printcolumn:name="PHASE",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="IMAGE",type=string,JSONPath=`.status.image`
// +kubebuilder:printcolumn:name="DATA",type=string,JSONPath=`.status.dataVersion`
// +kubebuilder:printcolumn:name="BLOCKED",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=='UpgradeBlocked')].status`
// +kubebuilder:printcolumn:name="MODE",type=string,priority=1,JSONPath=`.spec.mode`
// +kubebuilder:printcolumn:name="PRODUCT",type=string,priority=1,JSONPath=`.status.dataProduct`
// +kubebuilder:printcolumn:name="VERSION",type=string,priority=1,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="ENDPOINT",type=string,priority=1,JSONPath=`.status.endpoint`
// +kubebuilder:printcolumn:name="PVC",type=string,priority=1,JSONPath=`.status.pvc`
// +kubebuilder:printcolumn:name="DELETION",type=string,priority=1,JSONPath=`.status.pvcDeletionPolicy`
// +kubebuilder:validation:XValidation:rule=`self.kind != 'Chroma' || size(self.metadata.name) <= 60`,message="the name is too long: choose one of at most 60 characters, so that its Service <name>-rw has a valid name",fieldPath=`.metadata.name`
// +kubebuilder:validation:XValidation:rule=`self.kind != 'Chroma' || self.metadata.name.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')`,message="the name must be a DNS label: lowercase letters, digits and hyphens, without dots, beginning and ending with a letter or digit",fieldPath=`.metadata.name`
// +kubebuilder:validation:XValidation:rule=`self.kind != 'Chroma' || self.spec.mode != 'single-node' || !self.metadata.name.matches(r'^[0-9]')`,message="the name of a single-node Chroma must begin with a letter, because the name of its Service <name>-rw must",fieldPath=`.metadata.name`
// +kubebuilder:validation:XValidation:rule=`!has(oldSelf.spec.storage) || !has(oldSelf.spec.storage.source) || has(self.spec.storage) && has(self.spec.storage.source) || has(oldSelf.status) && (has(oldSelf.status.restore) ? oldSelf.status.restore.data == 'InUse' : has(oldSelf.status.image))`,message="source cannot be removed before the restore has ended: wait until the Chroma is ready, or give up the data with kubectl chroma restore --cancel",fieldPath=`.spec.storage.source`,reason=FieldValueForbidden
type Chroma struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ChromaSpec `json:"spec"`
	// +optional
	Status ChromaStatus `json:"status,omitempty"`
}

// ChromaSpec is the desired state. In mode distributed, the API server refuses affinity, hibernate, maxMemory, storage.history,
// storage.keepLog, storage.maxSize, storage.metadata, storage.source and storage.tuning.
// The fields access, backup, gateway, imagePullSecrets,
// podMetadata and serviceAccountName work there, and telemetry works without the profile Chart. The other fields of a single-node
// Chroma have no effect there, and the condition FieldsIgnored lists them.
//
// +kubebuilder:validation:XValidation:rule=`self.mode != 'single-node' || (has(self.storage) && has(self.storage.size))`,message="a single-node Chroma needs storage.size: set the size of its volume, for example storage: {size: 10Gi}",fieldPath=`.storage`,reason=FieldValueRequired
// +kubebuilder:validation:XValidation:rule=`self.mode == 'distributed' || !has(self.distributed)`,message="distributed is only for mode distributed: remove it, or create another Chroma with mode: distributed",fieldPath=`.distributed`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || has(self.distributed)`,message="mode distributed needs distributed: set its version, postgres and objectStorage",fieldPath=`.distributed`,reason=FieldValueRequired
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.hibernate) || !self.hibernate`,message="hibernate is only for mode single-node: remove it",fieldPath=`.hibernate`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.telemetry) || !has(self.distributed) || !has(self.distributed.profile) || self.distributed.profile != 'Chart'`,message="telemetry has no effect with the profile Chart: remove distributed.profile, or create a Service otel-collector in the namespace of this Chroma",fieldPath=`.telemetry`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.podMetadata) || !has(self.podMetadata.labels) || !('app' in self.podMetadata.labels || 'member-type' in self.podMetadata.labels)`,message="the components find each other by the labels app and member-type: remove them",fieldPath=`.podMetadata.labels`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.serviceAccountName) || self.serviceAccountName != 'default'`,message="the ServiceAccount of the components may change their routing, so it cannot be default: create one only for them",fieldPath=`.serviceAccountName`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`!has(self.distributed) || has(self.distributed.objectStorage.s3.credentialsSecret) || has(self.serviceAccountName) && size(self.serviceAccountName) > 0`,message="the bucket needs credentials: set credentialsSecret, or spec.serviceAccountName for workload identity",fieldPath=`.distributed.objectStorage.s3.credentialsSecret`,reason=FieldValueRequired
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.affinity)`,message="affinity is only for mode single-node: remove it, and set the affinity of each component in distributed",fieldPath=`.affinity`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.storage) || !has(self.storage.metadata)`,message="metadata is only for mode single-node: remove it",fieldPath=`.storage.metadata`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.storage) || !has(self.storage.source)`,message="source is only for mode single-node: remove it",fieldPath=`.storage.source`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.storage) || !has(self.storage.history)`,message="history is only for mode single-node: remove it",fieldPath=`.storage.history`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || self.?storage.?keepLog.orValue(true) || !oldSelf.?storage.?keepLog.orValue(true)`,message="keepLog is only for mode single-node: remove it",fieldPath=`.storage.keepLog`,reason=FieldValueForbidden,optionalOldSelf=true
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.storage) || !has(self.storage.tuning)`,message="tuning is only for mode single-node: remove it",fieldPath=`.storage.tuning`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.backup) || !has(self.backup.continuous)`,message="continuous is only for mode single-node: remove it",fieldPath=`.backup.continuous`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`!has(self.backup) || !has(self.storage) || !has(self.storage.keepLog) || self.storage.keepLog`,message="a backup needs Chroma's log to restore the vectors: remove storage.keepLog: false, or remove backup",fieldPath=`.backup`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.storage) || !has(self.storage.maxSize)`,message="maxSize is only for mode single-node: remove it",fieldPath=`.storage.maxSize`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.exactSearch) || !self.exactSearch`,message="exactSearch is only for mode single-node: remove it",fieldPath=`.exactSearch`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode != 'distributed' || !has(self.maxMemory)`,message="maxMemory is only for mode single-node: remove it",fieldPath=`.maxMemory`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`self.mode == 'distributed' || !has(self.maxMemory) || has(self.resources) && has(self.resources.limits) && 'memory' in self.resources.limits`,message="maxMemory needs a limit to start from: set resources.limits.memory",fieldPath=`.maxMemory`,reason=FieldValueForbidden
type ChromaSpec struct {
	// Mode of running Chroma: single-node is one server with one volume, distributed has the components of Chroma's Helm chart.
	// It cannot change.
	// +optional
	// +kubebuilder:default=single-node
	// +kubebuilder:validation:XValidation:rule=`self == oldSelf`,message="mode cannot change, because the two modes store their data differently: create another Chroma",reason=FieldValueForbidden
	Mode Mode `json:"mode,omitempty"`

	// Image of Chroma or VecturaDB with an exact version tag, optionally followed by @sha256:<digest>. Empty: the default image of
	// the function when the Chroma is created. It does not change later.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self == '' || self.matches(r'^([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?(:[0-9]{1,5})?/)?[a-z0-9]+(([._]|__|-+|/)[a-z0-9]+)*:[1-9][0-9]{0,8}[.](0|[1-9][0-9]{0,8})[.](0|[1-9][0-9]{0,8})(-preview[.](0|[1-9][0-9]{0,8})([.]post[1-9])?)?(@sha256:[a-f0-9]{64})?$')`,messageExpression=`self.matches(r'-(amd64|arm64)(@|$)') ? 'drop the suffix -amd64 or -arm64 from the tag: the tag without it is the same version for every architecture' : self.matches(r':0[.][0-9]+[.][0-9]+(@|$)') ? 'only Chroma 1.x can run: 0.x has another configuration and another data format' : self.matches(r':v[0-9]') ? 'drop the v from the tag: images are tagged like 1.5.9' : self.matches(r'[.]dev[0-9]+(@|$)') ? 'development tags are unreleased code: use a release like docker.io/chromadb/chroma:1.5.9' : self.matches(r'(^|/)[^:/]+@sha256:') ? 'a digest alone hides the version: put the exact version before it, like docker.io/chromadb/chroma:1.5.9@sha256:<64 hex digits>' : 'image needs an exact version tag of three numbers, like docker.io/chromadb/chroma:1.5.9, or a preview like ghcr.io/vecturadb/vecturadb:1.0.0-preview.3, optionally followed by @sha256:<64 hex digits>'`
	Image string `json:"image,omitempty"`

	// Product of the image. Set it only if the function does not know the repository, for example a mirror.
	// +optional
	Product Product `json:"product,omitempty"`

	// ImagePullPolicy of the server's container.
	// +optional
	// +kubebuilder:default=IfNotPresent
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`

	// Storage of a single-node Chroma. It is required in mode single-node.
	// +optional
	Storage *Storage `json:"storage,omitempty"`

	// Resources of the server's container.
	// +optional
	Resources *Resources `json:"resources,omitempty"`

	// MaxMemory lets the memory of the server grow with its data, from resources.limits.memory up to this limit, like 8Gi. Each
	// step doubles the limit and the request, and restarts the server. Not set: the memory does not change.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!string(self).matches('[eE][-+]?[0-9]{3}') && isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))`,message="maxMemory must be a quantity above 0, like 8Gi"
	MaxMemory *resource.Quantity `json:"maxMemory,omitempty"`

	// Config has settings of Chroma's configuration file.
	// +optional
	Config *Config `json:"config,omitempty"`

	// Service through which clients reach the server.
	// +optional
	Service *Service `json:"service,omitempty"`

	// PVCDeletionPolicy says what happens to the PVC when this Chroma is deleted: Retain keeps it, Delete deletes it. The reclaim
	// policy of the StorageClass decides whether the volume of a deleted PVC is deleted too.
	// +optional
	// +kubebuilder:default=Retain
	PVCDeletionPolicy PVCDeletionPolicy `json:"pvcDeletionPolicy,omitempty"`

	// NodeSelector of the Pod.
	// +optional
	// +mapType=atomic
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// Tolerations of the Pod.
	// +optional
	// +listType=atomic
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// Affinity of the Pod. The Pods of backups get its nodeAffinity.
	// +optional
	// +structType=atomic
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// PodMetadata has labels and annotations for the Pod of the server. A change restarts nothing.
	// In mode distributed, they are for the migration and all components, which a change restarts.
	// +optional
	PodMetadata *PodMetadata `json:"podMetadata,omitempty"`

	// ServiceAccountName of the server's Pod. The Pod gets no token for the API server. Empty: the ServiceAccount default.
	// In mode distributed, it is for the components that use the bucket, and gets their token and permissions.
	// +optional
	ServiceAccountName ServiceAccountName `json:"serviceAccountName,omitempty"`

	// ImagePullSecrets for the images of the server and of the agent, also in the Pods of backups.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	ImagePullSecrets []SecretReference `json:"imagePullSecrets,omitempty"`

	// PriorityClassName of the Pod.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	PriorityClassName string `json:"priorityClassName,omitempty"`

	// Access says who can use the server. Without it, all Pods of the namespace can read and change the data, and no others can connect.
	// +optional
	Access *Access `json:"access,omitempty"`

	// The agent speeds up filters, unless this field is false. Then it only corrects their answers, and Chroma does all other work.
	// A change to or from true restarts the server, and other changes take effect at the next restart. Default: true.
	// +optional
	FastFilters *bool `json:"exactSearch,omitempty"`
	// ExactSearch is neither sent nor read, because true is the default.
	//
	// Deprecated: Use FastFilters, which can also say false.
	ExactSearch bool `json:"-"`

	// Gateway holds the requests of clients while the server restarts. Adding, changing or removing it does not restart the server.
	// +optional
	Gateway *Gateway `json:"gateway,omitempty"`

	// Backup saves the data on a schedule. In mode distributed, it reads the records through the API.
	// +optional
	Backup *Backup `json:"backup,omitempty"`

	// Telemetry sends traces and metrics of the server to a collector for OpenTelemetry.
	// +optional
	Telemetry *Telemetry `json:"telemetry,omitempty"`

	// Hibernate stops the server of a single-node Chroma. The volume, the Service and the version record stay.
	// +optional
	Hibernate bool `json:"hibernate,omitempty"`

	// Distributed describes a distributed Chroma. It is required with mode distributed, and not allowed otherwise.
	// +optional
	Distributed *Distributed `json:"distributed,omitempty"`
}

// Storage of a single-node Chroma.
//
// +kubebuilder:validation:XValidation:rule=`(has(self.storageClass) ? self.storageClass : "") == (has(oldSelf.storageClass) ? oldSelf.storageClass : "")`,message="storageClass cannot change, because a PVC cannot move to another class: create another Chroma and copy the data",fieldPath=`.storageClass`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`!has(self.source) || has(oldSelf.source) && (self.source.backup.of == oldSelf.source.backup.of && self.source.backup.snapshot == oldSelf.source.backup.snapshot && self.source.backup.repositorySecret.name == oldSelf.source.backup.repositorySecret.name && has(self.source.backup.before) == has(oldSelf.source.backup.before) && (!has(self.source.backup.before) || self.source.backup.before == oldSelf.source.backup.before) && has(self.source.backup.at) == has(oldSelf.source.backup.at) && (!has(self.source.backup.at) || self.source.backup.at == oldSelf.source.backup.at || timestamp(self.source.backup.at) == timestamp(oldSelf.source.backup.at)))`,message="source cannot change, because a backup is only restored into a new volume: create another Chroma",fieldPath=`.source`,reason=FieldValueForbidden
type Storage struct {
	// Size of the volume, like 10Gi. It is required in mode single-node, and must be above 0. It can grow if the StorageClass allows
	// expansion. It cannot shrink. If another tool enlarges the PVC, the PVC keeps that size.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!string(self).matches('[eE][-+]?[0-9]{3}') && isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))`,message="size must be a quantity above 0, like 10Gi"
	Size *resource.Quantity `json:"size,omitempty"`

	// MaxSize lets the volume grow with its data, up to this size, like 100Gi. Each step but the last at least doubles it. The StorageClass must allow
	// expansion. Not set: the size does not change.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!string(self).matches('[eE][-+]?[0-9]{3}') && isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))`,message="maxSize must be a quantity above 0, like 100Gi"
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// StorageClass of the PVC. Empty: the default class of the cluster. It cannot change.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$')`,message="storageClass must be the name of a StorageClass: lowercase letters, digits, hyphens and dots; leave it empty for the default class"
	StorageClass string `json:"storageClass,omitempty"`

	// Metadata has labels and annotations for the PVC. The keys of Argo CD, and those with which Kubernetes binds a PVC, are reserved too.
	// +optional
	Metadata *PVCMetadata `json:"metadata,omitempty"`

	// KeepLog keeps Chroma's write-ahead log, from which the agent builds a damaged index again. Without the log, a power failure can
	// lose records. The log needs about as much extra space as the vectors. Set false only for data that you can create again. A
	// change takes effect at the next restart of the server.
	// +optional
	// +kubebuilder:default=true
	KeepLog *bool `json:"keepLog,omitempty"`

	// Tuning says how the agent changes the SQLite database to speed up requests. It changes no answer. Standard adds indexes, and turns
	// off the unused full-text index. LargeCollection means the same, and None undoes it. A change takes effect at the next restart. Default: Standard.
	// +optional
	Tuning Tuning `json:"tuning,omitempty"`

	// History is how long the log keeps old states of records, like 48h or 30m. A backup restores each second of its history. 0s keeps only
	// the present. Default: 48h. A change restarts the server.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`type(self) == string && self.matches(r'^([0-9]{1,9}([.][0-9]{1,3})?[hms]){1,3}$') && duration(self) <= duration('87600h')`,message="history must be a duration from 0s to 87600h with the units h, m or s, like 48h for two days"
	History *metav1.Duration `json:"history,omitempty"`

	// Source fills the first volume from a backup before the server starts. It is ignored if the volume has data. Only its
	// serviceAccountName and podMetadata can change. You can remove it after the restore.
	// +optional
	Source *StorageSource `json:"source,omitempty"`
}

// Resources of a container, like CPU and memory.
type Resources struct {
	// Requests are what the scheduler reserves.
	// +optional
	Requests corev1.ResourceList `json:"requests,omitempty"`

	// Limits are the most that the container can use.
	// +optional
	Limits corev1.ResourceList `json:"limits,omitempty"`
}

// Config has settings of Chroma's configuration file.
type Config struct {
	// MaxPayloadSizeBytes is the size of the largest request that the server accepts, in bytes. It must be above 0. Default: 40 MiB.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`self > 0`,message="maxPayloadSizeBytes must be above 0, in bytes: leave it out for Chroma's default of 40 MiB"
	// +kubebuilder:validation:XValidation:rule=`self <= 9007199254740991`,message="maxPayloadSizeBytes must be at most 9007199254740991"
	MaxPayloadSizeBytes *int64 `json:"maxPayloadSizeBytes,omitempty"`

	// CORSAllowOrigins are the origins from which browsers can call the server, like https://app.example.com, without a slash at
	// the end. "*" alone allows all origins.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`!('*' in self) || size(self) == 1`,message="\"*\" allows any origin and must stand alone: remove it or the other origins"
	// +kubebuilder:validation:XValidation:rule=`self.all(origin, !origin.matches(r'[\x00-\x1f\x7f]'))`,message="an origin must not contain control characters like tabs or newlines: write it like https://app.example.com"
	CORSAllowOrigins []string `json:"corsAllowOrigins,omitempty"`
}

// Telemetry of a Chroma.
type Telemetry struct {
	// OTLPEndpoint is the URL of a collector that accepts OTLP over gRPC, like http://otel-collector.monitoring.svc:4317. Chroma does not use
	// TLS.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^http://([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?/?$')`,messageExpression=`self.startsWith('https://') ? 'otlpEndpoint must begin with http://, because Chroma sends its telemetry without TLS' : 'otlpEndpoint must be the URL of a collector, like http://otel-collector.monitoring.svc:4317'`
	OTLPEndpoint string `json:"otlpEndpoint"`
}

// Service through which clients reach the server.
type Service struct {
	// Type of the Service.
	// +optional
	// +kubebuilder:default=ClusterIP
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	Type corev1.ServiceType `json:"type,omitempty"`

	// Annotations of the Service, for example for a load balancer.
	// +optional
	// +mapType=atomic
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule=`self.all(key, size(key) <= 317 && key.matches(r'^([a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?([.][a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))`,message="an annotation key is a name of at most 63 letters, digits and - _ . that begins and ends with a letter or digit, optionally after a domain and a slash, like service.beta.kubernetes.io/aws-load-balancer-type"
	// +kubebuilder:validation:XValidation:rule=`self.all(key, !key.contains('crossplane.io/'))`,message="annotations of crossplane.io are Crossplane's own: remove them"
	Annotations map[string]string `json:"annotations,omitempty"`
}
