package v1alpha1

import corev1 "k8s.io/api/core/v1"

// A Profile chooses the settings of all components.
// +kubebuilder:validation:Enum=Production;Chart
type Profile string

// The profiles.
const (
	// ProfileProduction is the default.
	ProfileProduction Profile = "Production"
	// ProfileChart has the objects of ChromaDB.Operator, with the settings of Chroma's developers.
	ProfileChart Profile = "Chart"
)

// Distributed describes a distributed Chroma.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.profile) || self.profile != 'Chart' || !has(self.frontend) || !has(self.frontend.maxConcurrentRequests)`,message="maxConcurrentRequests has no effect with the profile Chart: remove one of them",fieldPath=`.frontend.maxConcurrentRequests`,reason=FieldValueForbidden
type Distributed struct {
	// Version is a commit of Chroma: at least the first 7 characters of its hash. Put it in quotes, because YAML reads a version like
	// 1234567 or 12e4567 as a number.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[0-9a-f]{7,40}$')`,message="version must be a commit of Chroma: the first 7 to 40 hexadecimal characters of its hash, like 52ce844"
	Version string `json:"version"`

	// Profile Production is the default. It closes the ports of the components, makes filters right, deletes old logs from the bucket,
	// sizes the caches, and runs the Pods at the Pod Security level restricted. With Chart, the objects are those of ChromaDB.Operator,
	// which have none of that. A change restarts the components whose Pods it changes.
	// +optional
	Profile Profile `json:"profile,omitempty"`

	// ImageRegistry is the registry and path of the images.
	// +optional
	// +kubebuilder:default="docker.io/chromadb"
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?(:[0-9]{1,5})?(/[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*)*$')`,message="imageRegistry must be a registry and a path without a tag and without a slash at the end, like docker.io/chromadb or mirror.example.com:5000/chroma"
	ImageRegistry string `json:"imageRegistry,omitempty"`

	// Postgres of the sysdb. It must exist.
	Postgres Postgres `json:"postgres"`

	// ObjectStorage that holds the data. The bucket must exist.
	ObjectStorage ObjectStorage `json:"objectStorage"`

	// Frontend serves the clients.
	// +optional
	Frontend *Frontend `json:"frontend,omitempty"`
	// SysDB stores the list of collections in Postgres. The Job that migrates Postgres runs on the same Nodes.
	// The API server refuses its replicas.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!has(self.replicas)`,message="the sysdb runs as one replica in every version: remove replicas",fieldPath=`.replicas`,reason=FieldValueForbidden
	SysDB *Component `json:"sysdb,omitempty"`
	// LogService accepts the writes.
	// +optional
	LogService *Component `json:"logService,omitempty"`
	// QueryService answers queries.
	// +optional
	QueryService *Component `json:"queryService,omitempty"`
	// CompactionService builds the indexes.
	// +optional
	CompactionService *Component `json:"compactionService,omitempty"`
	// GarbageCollector deletes data that is no longer used. The API server refuses its replicas.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!has(self.replicas)`,message="the garbage collector runs as one replica in every version: remove replicas",fieldPath=`.replicas`,reason=FieldValueForbidden
	GarbageCollector *Component `json:"garbageCollector,omitempty"`
	// WorkQueue gives work to the fnConsumer. The API server refuses its replicas.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!has(self.replicas)`,message="the work queue runs as one replica in every version: remove replicas",fieldPath=`.replicas`,reason=FieldValueForbidden
	WorkQueue *Component `json:"workQueue,omitempty"`
	// FnConsumer runs attached functions. The API server refuses its replicas.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!has(self.replicas)`,message="the fn-consumer runs as one replica in every version: remove replicas",fieldPath=`.replicas`,reason=FieldValueForbidden
	FnConsumer *Component `json:"fnConsumer,omitempty"`
}

// Postgres of the sysdb.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.caSecret) || self.sslMode in ['verify-ca', 'verify-full']`,message="caSecret needs a mode that verifies the certificate: set sslMode: verify-full",fieldPath=`.sslMode`
type Postgres struct {
	// Host name or IPv4 address. IPv6 addresses do not work.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[0-9.]+$') ? self.matches(r'^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.]|$)){4}$') : self.matches(r'^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?([.][a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?)*$')`,messageExpression=`self.contains(':') ? 'host must be a host name or an IPv4 address: IPv6 addresses do not work, and the port has its own field' : 'host must be a host name, like postgres.databases.svc, or an IPv4 address, like 10.0.0.5'`
	Host string `json:"host"`
	// Port of the server.
	// +optional
	// +kubebuilder:default=5432
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`
	// Database of the sysdb.
	// +optional
	// +kubebuilder:default=sysdb
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[A-Za-z0-9_][A-Za-z0-9_.~-]*$')`,message="database may contain only letters, digits and . _ ~ - and begins with a letter, a digit or _, because it is used in a shell and in a URL"
	Database string `json:"database,omitempty"`
	// SSLMode of the connection.
	// +optional
	// +kubebuilder:default=disable
	// +kubebuilder:validation:Enum=disable;allow;prefer;require;verify-ca;verify-full
	SSLMode string `json:"sslMode,omitempty"`
	// CredentialsSecret has the keys username and password. It is in the namespace of the Chroma.
	CredentialsSecret SecretReference `json:"credentialsSecret"`
	// CASecret has the key ca.crt with the authorities of the server's certificate. It needs the sslMode verify-ca or
	// verify-full. Empty: the public authorities.
	// +optional
	CASecret *SecretReference `json:"caSecret,omitempty"`
}

// ObjectStorage that holds the data.
type ObjectStorage struct {
	// S3 bucket.
	S3 S3 `json:"s3"`
}

// S3 is a bucket in AWS S3, or in a compatible store.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.caSecret) || !has(self.endpoint) || !self.endpoint.startsWith('http://')`,message="caSecret needs TLS: let endpoint begin with https://",fieldPath=`.endpoint`
type S3 struct {
	// Endpoint URL of the store, like https://s3.example.com, http://10.43.119.132:8333 or http://[fd00::5]:8333. Empty: AWS. For a
	// store in the cluster, use the IP address of its Service. With a name, Chroma connects to <bucket>.<name>, which the cluster's
	// DNS does not resolve.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self == '' || self.matches(r'^https?://([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}\])(:[0-9]{1,5})?(/[A-Za-z0-9._~-]+)*/?$')`,messageExpression=`self.contains('://') ? 'endpoint must be a plain URL, like http://10.43.119.132:8333 or http://[fd00::5]:8333: without user, query, fragment or special characters, because it is used in a shell' : 'endpoint must begin with http:// or https://, like http://10.43.119.132:8333; leave it empty for AWS S3'`
	Endpoint string `json:"endpoint,omitempty"`
	// Bucket name.
	// +optional
	// +kubebuilder:default=chroma-storage
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[A-Za-z0-9][A-Za-z0-9._-]+[A-Za-z0-9]$') && !self.contains('..')`,message="bucket must be the name of a bucket: at least 3 letters, digits, dots, hyphens and underscores, like chroma-storage"
	Bucket string `json:"bucket,omitempty"`
	// Region of the bucket.
	// +optional
	// +kubebuilder:default=us-east-1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[A-Za-z0-9]([-A-Za-z0-9]*[A-Za-z0-9])?$')`,message="region must be the name of a region: letters, digits and hyphens, like us-east-1"
	Region string `json:"region,omitempty"`
	// CredentialsSecret has the keys accessKeyId and secretAccessKey. It is in the namespace of the Chroma.
	// Empty: the components use the workload identity of spec.serviceAccountName.
	// +optional
	CredentialsSecret SecretReference `json:"credentialsSecret,omitzero"`
	// CASecret has the key ca.crt with the authorities of the store's certificate. Empty: the public authorities.
	// +optional
	CASecret *SecretReference `json:"caSecret,omitempty"`
}

// KeyCA is the key of the certificates in a caSecret.
const KeyCA = "ca.crt"

// SecretReference names a Secret in the namespace of the Chroma.
type SecretReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')`,message="name must be the name of a Secret: lowercase letters, digits, hyphens and dots"
	Name string `json:"name"`
}

// Frontend has the settings of the frontend.
type Frontend struct {
	Component `json:",inline"`

	// AllowReset lets every client delete all data with one request. Use it only for tests. The condition ResetAllowed warns you.
	// +optional
	AllowReset bool `json:"allowReset,omitempty"`
	// MaxConcurrentRequests is how many reads, and how many writes, each frontend accepts for one collection at a time. Further ones get
	// the status 429. It does not work with the profile Chart. Default: 256.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	MaxConcurrentRequests int32 `json:"maxConcurrentRequests,omitempty"`
}

// Component has the settings of one component. The supported fields depend on the component and the version. The API server
// refuses a field that no version of the component supports.
type Component struct {
	// Replicas of the component. Only for frontend, logService, queryService and compactionService. 0 stops the component.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Replicas *int32 `json:"replicas,omitempty"`
	// Resources (cpu, memory and ephemeral-storage). Missing values come from the chart. With the profile Production,
	// the CPU has no default limit, and the ephemeral-storage of a query service sizes its cache on disk.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`(!has(self.requests) || self.requests.all(name, name in ['cpu', 'memory', 'ephemeral-storage'])) && (!has(self.limits) || self.limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage']))`,message="a component has only cpu, memory and ephemeral-storage: remove the other resources"
	Resources *Resources `json:"resources,omitempty"`
	// NodeSelector of the Pods.
	// +optional
	// +mapType=atomic
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Tolerations of the Pods.
	// +optional
	// +listType=atomic
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	// Affinity of the Pods.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`
}

// PassedChecks has a checksum of the address and the credentials with which each check last passed.
type PassedChecks struct {
	// Postgres is for the condition PostgresReady.
	// +optional
	Postgres string `json:"postgres,omitempty"`
	// ObjectStorage is for the condition ObjectStorageReady.
	// +optional
	ObjectStorage string `json:"objectStorage,omitempty"`
}

// A CollectionReference identifies a collection of a distributed Chroma.
type CollectionReference struct {
	// ID of the collection.
	ID string `json:"id"`
	// Tenant of the collection. It is missing if its name or that of the database has unusual characters.
	// +optional
	Tenant string `json:"tenant,omitempty"`
	// Database of the collection.
	// +optional
	Database string `json:"database,omitempty"`
	// Name of the collection. It is missing if it has unusual characters.
	// +optional
	Name string `json:"name,omitempty"`
}
