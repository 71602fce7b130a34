package v1

// Kinds of the documents about images and data.
const (
	KindUpgradeCheck      = "UpgradeCheckList"
	KindUpgradePlan       = "UpgradePlan"
	KindUpgradePlanList   = "UpgradePlanList"
	KindUpgradeResultList = "UpgradeResultList"
	KindIncidentList      = "IncidentList"
)

// UpgradeCheckList is the output of upgrade check.
type UpgradeCheckList struct {
	Header
	// One result for each Chroma.
	Items []UpgradeCheck `json:"items"`
	// Which Chromas were not checked, and why.
	Notes []string `json:"notes,omitempty"`
}

// UpgradeCheck says whether an image can run on the data of a Chroma.
type UpgradeCheck struct {
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The image of the last ready server.
	From string `json:"from,omitempty"`
	// The image that was checked.
	To string `json:"to"`
	// Whether the image can run. False if there is an error.
	Allowed bool `json:"allowed"`
	// Why the plugin could not check the image.
	Error string `json:"error,omitempty"`
	// The reason that the function would report.
	Reason string `json:"reason"`
	// The message that the function would report.
	Message string `json:"message,omitempty"`
	// The current data format.
	FormatBefore string `json:"formatBefore,omitempty"`
	// The data format of the checked version.
	FormatAfter string `json:"formatAfter,omitempty"`
	// How this change was tested.
	Trial string `json:"trial,omitempty"`
	// What a downgrade to the current image would need afterwards.
	WayBack string `json:"wayBack,omitempty"`
	// The annotations that would allow the image, as key=value.
	Annotations []string `json:"annotations,omitempty"`
	// What to do next.
	NextSteps []NextStep `json:"nextSteps,omitempty"`
	// What the plugin could not read, and other remarks.
	Notes []string `json:"notes,omitempty"`
}

// UpgradePlanList is the output of upgrade plan without a name.
type UpgradePlanList struct {
	Header
	// One plan for each Chroma.
	Items []UpgradePlan `json:"items"`
	// Which Chromas have no plan, and why.
	Notes []string `json:"notes,omitempty"`
}

// UpgradePlan is the output of upgrade plan with a name.
type UpgradePlan struct {
	Header
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The image of the last ready server.
	From string `json:"from,omitempty"`
	// The new image.
	To string `json:"to"`
	// Whether the spec has this image already.
	Unchanged bool `json:"unchanged,omitempty"`
	// Why the plugin could not preview the upgrade. Only in a list.
	Error string `json:"error,omitempty"`
	// The reason why the function refuses the image.
	Refused string `json:"refused,omitempty"`
	// Why the function refuses the image, or why the new server does not become ready.
	Message string `json:"message,omitempty"`
	// The newest version in the version record after the upgrade.
	Recorded string `json:"recorded,omitempty"`
	// Whether the server is replaced.
	Replaced bool `json:"replaced"`
	// When the server stops, in seconds after the change.
	Down *float64 `json:"down,omitempty"`
	// When the new server is ready, in seconds after the change. Missing if it does not become ready.
	Up *float64 `json:"up,omitempty"`
	// Whether requests wait or fail between down and up. Missing if the server is not replaced, or does not become ready.
	Clients *Clients `json:"clients,omitempty"`
	// The image that runs after the upgrade.
	Runs string `json:"runs,omitempty"`
	// How this change was tested.
	Trial string `json:"trial,omitempty"`
	// How to go back to the current image after the upgrade, and the risk.
	WayBack string `json:"wayBack,omitempty"`
	// What to do next.
	NextSteps []NextStep `json:"nextSteps,omitempty"`
	// The steps, in their order.
	Steps []PlanStep `json:"steps"`
	// What the plugin could not read, and other remarks.
	Notes []string `json:"notes,omitempty"`
}

// PlanStep is a reconciliation, a change by another controller, or some reconciliations without a change.
type PlanStep struct {
	// The time, in seconds after the change.
	At float64 `json:"at"`
	// The number of the reconciliation. 0 for a change by another controller.
	Pass int `json:"pass,omitempty"`
	// How many reconciliations in a row changed nothing.
	Quiet int `json:"quiet,omitempty"`
	// The object that was reconciled, or that another controller changed.
	Object string `json:"object,omitempty"`
	// The other controller, like kubelet.
	By string `json:"by,omitempty"`
	// What the other controller changed.
	Change string `json:"change,omitempty"`
	// The writes of the reconciliation.
	Writes []PlanWrite `json:"writes,omitempty"`
	// The status fields that the reconciliation changes, as field: value.
	Status []string `json:"status,omitempty"`
	// The error that ended the reconciliation.
	Error string `json:"error,omitempty"`
	// The conditions that changed.
	Conditions []Condition `json:"conditions,omitempty"`
}

// PlanWrite is one write of a reconciliation.
type PlanWrite struct {
	// creates, changes, deletes or refused.
	Verb string `json:"verb"`
	// The name of the resource in the composition.
	Role string `json:"role"`
	// The kind, namespace and name of the object.
	Object string `json:"object"`
	// The changed fields, as path: before -> after.
	Changes []string `json:"changes,omitempty"`
	// Why the API server refused the write.
	Error string `json:"error,omitempty"`
}

// UpgradeResultList is the output of upgrade apply without a name.
type UpgradeResultList struct {
	Header
	// One result for each Chroma, in the order of the upgrades.
	Items []UpgradeResult `json:"items"`
}

// UpgradeResult says how far the upgrade of one of several Chromas has come.
type UpgradeResult struct {
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The image of the last ready server before the command.
	From string `json:"from,omitempty"`
	// The new image.
	To string `json:"to,omitempty"`
	// Pending, Started, Upgraded, Current, Skipped, Refused, Unknown or Failed. [Operate](../guides/operate.md#upgrade-many-chromas) explains them.
	State UpgradeState `json:"state"`
	// Whether requests wait or fail while the server restarts. Missing if this command does not restart the server.
	Clients *Clients `json:"clients,omitempty"`
	// Why the Chroma has this state, in one word.
	Reason string `json:"reason,omitempty"`
	// Why the Chroma has this state, and what to do.
	Message string `json:"message,omitempty"`
	// What the plugin could not read, and other remarks.
	Notes []string `json:"notes,omitempty"`
}

// UpgradeState of one of several Chromas.
type UpgradeState string

// The states of an upgrade.
const (
	// UpgradePending can be upgraded, and is unchanged.
	UpgradePending UpgradeState = "Pending"
	// UpgradeStarted has the image in its spec, but has not passed the check yet.
	UpgradeStarted UpgradeState = "Started"
	// UpgradeUpgraded got the image from this command, and has passed the check.
	UpgradeUpgraded UpgradeState = "Upgraded"
	// UpgradeCurrent had the image already, and has passed the check.
	UpgradeCurrent UpgradeState = "Current"
	// UpgradeSkipped has no server to upgrade.
	UpgradeSkipped UpgradeState = "Skipped"
	// UpgradeRefused cannot be upgraded now, and is unchanged.
	UpgradeRefused UpgradeState = "Refused"
	// UpgradeUnknown is unchanged because of an error, like a missing permission.
	UpgradeUnknown UpgradeState = "Unknown"
	// UpgradeFailed has stopped the other upgrades.
	UpgradeFailed UpgradeState = "Failed"
)

// IncidentList is the output of incident list and incident show.
type IncidentList struct {
	Header
	// The open incidents.
	Items []Incident `json:"items"`
}

// Incident is data that an unknown version may have opened.
type Incident struct {
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The code of the incident.
	Code string `json:"code"`
	// The product that opened the data last: chroma or vecturadb.
	Product string `json:"product,omitempty"`
	// The highest version that is known to have opened the data.
	Known string `json:"known,omitempty"`
	// The highest version of each product that opened the data, according to the volume. Only with incident show.
	VolumeVersions map[string]string `json:"volumeVersions,omitempty"`
	// The version that opened the data last, according to the volume, like chroma 1.5.9.
	VolumeLast string `json:"volumeLast,omitempty"`
	// The image of the last ready server.
	LastReady string `json:"lastReady,omitempty"`
	// The image of the current Pod. Only with incident show.
	Running string `json:"running,omitempty"`
	// The field manager that set this image manually, like kubectl-edit.
	ChangedBy string `json:"changedBy,omitempty"`
	// When this field manager last changed the Pod.
	Changed string `json:"changed,omitempty"`
	// The image of the running container, with its digest.
	ImageID string `json:"imageID,omitempty"`
	// When the container started. After a manual edit of the image, this is later than the creation of the Pod.
	Started string `json:"started,omitempty"`
	// How often the container was restarted.
	Restarts int64 `json:"restarts,omitempty"`
	// Since when the function has held back changes.
	Since string `json:"since,omitempty"`
	// The message of the condition UpgradeBlocked.
	Message string `json:"message,omitempty"`
	// How to end the incident.
	NextSteps []NextStep `json:"nextSteps,omitempty"`
	// What the plugin could not read.
	Notes []string `json:"notes,omitempty"`
}
