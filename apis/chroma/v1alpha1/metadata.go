package v1alpha1

// Annotations that users set on a Chroma. They allow what the function refuses by default.
const (
	// AnnotationAllowDowngrade "true" allows an older image within one data format.
	AnnotationAllowDowngrade = Group + "/allow-downgrade"
	// AnnotationAllowFormatDowngrade "<version>" additionally allows this version, which has an older data format.
	AnnotationAllowFormatDowngrade = Group + "/allow-format-downgrade"
	// AnnotationAllowProductChange "true" allows the change from VecturaDB back to Chroma.
	AnnotationAllowProductChange = Group + "/allow-product-change"
	// AnnotationAllowUntestedUpgrade "<version>" allows the upgrade to this version of VecturaDB, although nobody has tested it on the data.
	AnnotationAllowUntestedUpgrade = Group + "/allow-untested-upgrade"
	// AnnotationAllowDataChange "<old> -> <new>" allows another database or bucket of a distributed Chroma.
	AnnotationAllowDataChange = Group + "/allow-data-change"
	// AnnotationDeclaredDataVersion "<x.y.z>/<code>" or "<product>:<version>/<code>" declares the version of the data, and
	// ends the incident with this code.
	AnnotationDeclaredDataVersion = Group + "/declared-data-version"
	// AnnotationAcceptPVC "<uid>" uses the existing PVC with this UID. "new/<lost uid>" starts with an empty PVC.
	AnnotationAcceptPVC = Group + "/accept-pvc"
	// AcceptNewPVCPrefix begins the value of AnnotationAcceptPVC that asks for an empty PVC.
	AcceptNewPVCPrefix = "new/"
	// AnnotationCompact "<new value>" restarts the server once, to give space back and to erase deleted data. The history ends. The value
	// has at most 63 letters, digits and characters of -_.:+/, like 2026-12-18.
	AnnotationCompact = Group + "/compact"
	// AnnotationCompactRemoveFolders "<value of the annotation compact>" lets this request also remove the folders *.damaged and lost-*.
	AnnotationCompactRemoveFolders = Group + "/compact-remove-folders"
	// AnnotationRestart "<new value>" restarts all components of a distributed Chroma once, tier by tier. Removing it restarts nothing.
	AnnotationRestart = Group + "/restart"
	// AnnotationTrue is the only value that turns a permission on.
	AnnotationTrue = "true"
)

// UserAnnotations are all annotations that the function reads on a Chroma. kubectl chroma lint warns of others in our group.
func UserAnnotations() []string {
	return []string{
		AnnotationAllowDowngrade, AnnotationAllowFormatDowngrade, AnnotationAllowProductChange, AnnotationAllowUntestedUpgrade, AnnotationAllowDataChange,
		AnnotationDeclaredDataVersion, AnnotationAcceptPVC, AnnotationCompact, AnnotationCompactRemoveFolders, AnnotationRestart,
		AnnotationRestore,
	}
}

// DataChange is the value of AnnotationAllowDataChange.
func DataChange(from, to string) string { return from + " -> " + to }

// Annotations of the PVC. They are the version record, which the function writes through provider-kubernetes.
const (
	// AnnotationDataVersion is the highest version of the current product that has opened the data.
	AnnotationDataVersion = Group + "/data-version"
	// AnnotationDataProduct is the product that opened the data last: chroma or vecturadb.
	AnnotationDataProduct = Group + "/data-product"
	// AnnotationDataVersionUnknown is the code of the incident, if an unknown version may have opened the data.
	AnnotationDataVersionUnknown = Group + "/data-version-unknown"
	// AnnotationDataRecord "<UID of the PVC>/<serial number>" shows which record is newer: that in the status, or that on the PVC.
	AnnotationDataRecord = Group + "/data-record"
	// AnnotationDataVersions is the list of the products that have opened the data, each with its highest version.
	AnnotationDataVersions = Group + "/data-versions"
	// AnnotationDataSchema is the format of the record. A function that does not know it starts no server.
	AnnotationDataSchema = Group + "/data-schema"
	// AnnotationDataAhead is the list of the products whose recorded version has not been ready yet.
	AnnotationDataAhead = Group + "/data-ahead"
	// AnnotationDataReady has the highest version of each product that was ready on the data, like chroma=1.5.9. A version ends with
	// ":assumed" if the function knows it only from the volume or from a manual edit.
	AnnotationDataReady = Group + "/data-ready"
	// AnnotationRecoveryImage is the last image that was ready on the data. If no image was ready in this data format, it is the
	// image that is not ready yet. It restarts the server while the wanted image is refused.
	AnnotationRecoveryImage = Group + "/recovery-image"
	// AnnotationDataIncidentsSettled is the list of the incidents that declarations have ended.
	AnnotationDataIncidentsSettled = Group + "/data-incidents-settled"
	// AnnotationCreatedFor is the UID of the XR that the function created the PVC for. Such a PVC was empty.
	AnnotationCreatedFor = Group + "/created-for"
	// AnnotationClosedByDefault "true" says that a Chroma on this PVC admits only its own namespace by default. It counts when the status is
	// new or lost. A distributed Chroma has it on its first ServiceAccount.
	AnnotationClosedByDefault = Group + "/closed-by-default"
)

// Annotations of the Pod.
const (
	// AnnotationAdmittedImage is the image after a webhook changed it.
	AnnotationAdmittedImage = Group + "/admitted-image"
	// AnnotationWantedImage is the image that the function applied.
	AnnotationWantedImage = Group + "/wanted-image"
	// AnnotationWantedAgent is the image of the agent that the function applied.
	AnnotationWantedAgent = Group + "/wanted-agent"
	// AnnotationWantedProduct is the product of the wanted image. The repository of a mirror does not show it.
	AnnotationWantedProduct = Group + "/wanted-product"
	// AnnotationConfig is the configuration file that the server was started with.
	AnnotationConfig = Group + "/config"
	// AnnotationDataBefore is the version record before the version of the Pod was recorded. It counts again if the version
	// never started.
	AnnotationDataBefore = Group + "/data-before"
	// AnnotationHasData "true" says that a server was ready on the volume before this Pod, so the volume must not be empty.
	AnnotationHasData = Group + "/has-data"
	// AnnotationRestoresAs is the ServiceAccount with which the Pod restores a backup. After the restore, the function replaces the Pod.
	AnnotationRestoresAs = Group + "/restores-as"
	// AnnotationUserHash is the hash of what the user set. Another hash replaces the Pod.
	AnnotationUserHash = Group + "/user-hash"
	// AnnotationTokensChanged is the time when kubectl chroma token changed a token. A new value makes the kubelet update the Secrets in the Pod.
	AnnotationTokensChanged = Group + "/tokens-changed"
)

// Labels.
const (
	// LabelChroma names the Chroma an object belongs to.
	LabelChroma = Group + "/chroma"
	// LabelTemporary marks the Chroma that restore --at creates for a copy, and the Job that limits its life.
	LabelTemporary = Group + "/temporary"
	// LabelManagedBy with ManagedByOperator marks PVCs, like those of the original operator.
	LabelManagedBy    = "app.kubernetes.io/managed-by"
	ManagedByOperator = "chroma-operator"
)

// Roles of composed resources: crossplane.io/composition-resource-name. They must never change.
const (
	RolePVC     = "pvc"
	RoleLedger  = "version-record"
	RoleConfig  = "config"
	RoleService = "service"
	RolePod     = "pod"
	// RoleBackup is the CronJob, RoleBackupService the Service through which it reads the data.
	RoleBackup        = "backup"
	RoleBackupService = "backup-service"
	// RoleNetworkPolicy is the NetworkPolicy that says who may connect.
	RoleNetworkPolicy = "network-policy"
)

// ComponentBackup is the label app.kubernetes.io/component of the Pods that make backups.
const ComponentBackup = "backup"

// ComponentTransfer is the label app.kubernetes.io/component of the Pods that restore or copy records through the API.
const ComponentTransfer = "transfer"

// Names of the objects of a single-node Chroma.

// PVCName of the PVC with the data.
func PVCName(chroma string) string { return chroma + "-1" }

// PodName of the server. It never changes, so the API server admits only one Pod at a time.
func PodName(chroma string) string { return chroma + "-1" }

// ConfigName of the ConfigMap.
func ConfigName(chroma string) string { return chroma + "-config" }

// ServiceName for clients.
func ServiceName(chroma string) string { return chroma + "-rw" }

// NetworkPolicyName of the NetworkPolicy.
func NetworkPolicyName(chroma string) string { return chroma + "-access" }

// PVCObjectName of the Object that manages the PVC.
func PVCObjectName(chroma string) string { return chroma + "-pvc" }

// LedgerObjectName of the Object that writes the version record to the PVC.
func LedgerObjectName(chroma string) string { return chroma + "-version-record" }

// Endpoint of a single-node Chroma for clients.
func Endpoint(chroma, namespace string) string {
	return "http://" + ServiceName(chroma) + "." + namespace + ".svc:8000"
}
