package v1

// Kinds of the documents that only deprecated commands and flags print.
const (
	KindClaimList       = "ClaimList"
	KindEventList       = "EventList"
	KindExplanationList = "ExplanationList"
	KindTree            = "Tree"
	KindVersion         = "Version"
)

// Claim is the old name of PVC.
//
// Deprecated: Use PVC.
type Claim = PVC

// RetainedClaim is the old name of RetainedPVC.
//
// Deprecated: Use RetainedPVC.
type RetainedClaim = RetainedPVC

// ClaimList is the output of the deprecated command claims.
type ClaimList struct {
	Header
	// The PVCs, sorted by namespace and name.
	Items []RetainedPVC `json:"items"`
}

// EventList is the output of the deprecated command events.
type EventList struct {
	Header
	// The events, oldest first.
	Items []Event `json:"items"`
}

// ExplanationList is the output of explain with the deprecated flag --output.
type ExplanationList struct {
	Header
	// One item for the reason, or one for each condition of the object.
	Items []Explanation `json:"items"`
}

// Explanation of a reason.
type Explanation struct {
	// The current name of the reason.
	Reason string `json:"reason"`
	// The kinds of objects that can have the reason.
	Of []string `json:"of"`
	// The conditions that can have the reason.
	Conditions []string `json:"conditions,omitempty"`
	// What the reason means.
	Meaning string `json:"meaning"`
	// The fixes, one on each line.
	Remedy string `json:"remedy"`
	// The condition of the object that has the reason. Only with the name of an object.
	Condition string `json:"condition,omitempty"`
	// The message of this condition.
	Message string `json:"message,omitempty"`
}

// Tree is the output of the deprecated command tree.
type Tree struct {
	Header
	// The kind of the object: Chroma or ValdOperatorRelease.
	Of string `json:"of"`
	// The namespace of the object.
	Namespace string `json:"namespace"`
	// The name of the object.
	Name string `json:"name"`
	// The object itself, and then its parts. Each part follows its parent.
	Items []TreeItem `json:"items"`
	// What the plugin could not read.
	Notes []string `json:"notes,omitempty"`
}

// TreeItem is one object of a tree.
type TreeItem struct {
	// The API version of the object.
	APIVersion string `json:"apiVersion"`
	// The kind of the object.
	Kind string `json:"kind"`
	// The namespace of the object. Empty for a cluster-scoped object.
	Namespace string `json:"namespace,omitempty"`
	// The name of the object.
	Name string `json:"name"`
	// The kind and name of the parent. Empty for the first item.
	Parent string `json:"parent,omitempty"`
	// The name of the resource in the composition.
	Role string `json:"role,omitempty"`
	// The state, like ready.
	State string `json:"state"`
	// good, waiting or bad. Empty if the object does not report its health.
	Health string `json:"health,omitempty"`
}

// The health of a TreeItem.
const (
	HealthGood    = "good"
	HealthWaiting = "waiting"
	HealthBad     = "bad"
)

// Version is the output of version with the deprecated flag --output.
type Version struct {
	Header
	// The version of the plugin.
	ClientVersion ClientVersion `json:"clientVersion"`
	// The functions in the cluster. Missing with --client.
	Functions []InstalledFunction `json:"functions,omitempty"`
}

// ClientVersion is the version of the plugin.
type ClientVersion struct {
	// The version of the release, or (devel).
	Version string `json:"version"`
	// The commit that the plugin was built from.
	Commit string `json:"commit,omitempty"`
	// The time of this commit.
	Time string `json:"time,omitempty"`
	// The version of Go that built the plugin.
	GoVersion string `json:"goVersion"`
	// The operating system and the architecture.
	Platform string `json:"platform"`
}

// InstalledFunction is a Function of this project in the cluster.
type InstalledFunction struct {
	// The name of the Function.
	Name string `json:"name"`
	// The package with its version.
	Package string `json:"package"`
	// The status of its condition Healthy.
	Healthy string `json:"healthy,omitempty"`
}
