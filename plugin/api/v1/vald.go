package v1

// KindChangePlanList is the kind of the output of upgrade plan with files.
const KindChangePlanList = "ChangePlanList"

// Vald is the running Vald of a ValdOperatorRelease.
type Vald struct {
	// The Pods of all components, without those of finished Jobs.
	Pods []Pod `json:"pods,omitempty"`
	// The agents that have a Pod.
	Agents []ValdAgent `json:"agents,omitempty"`
	// Whether the agents have no volumes.
	OnlyInMemory bool `json:"onlyInMemory"`
	// What a crash of all agents would lose, as a part of a sentence.
	CrashLoses string `json:"crashLoses"`
	// Problems that no condition reports, like a missing metrics API. The name is the reason.
	Warnings []Check `json:"warnings,omitempty"`
}

// ValdAgent has the vectors of one agent.
type ValdAgent struct {
	// The name of the Pod.
	Name string `json:"name"`
	// The number of indexed vectors. Missing if the agent has not answered.
	Stored *int64 `json:"stored,omitempty"`
	// The number of inserts and removals that are not yet indexed. Missing if the agent has not answered.
	Unindexed *int64 `json:"unindexed,omitempty"`
	// Why the agent has not answered.
	Error string `json:"error,omitempty"`
}

// ChangePlanList is the output of upgrade plan with files.
type ChangePlanList struct {
	Header
	// One plan for each ValdOperatorRelease.
	Items []ChangePlan `json:"items"`
}

// ChangePlan says what the function does with a new manifest of a ValdOperatorRelease.
type ChangePlan struct {
	// The namespace of the object.
	Namespace string `json:"namespace"`
	// The name of the object.
	Name string `json:"name"`
	// Applied, Allowed (by an annotation, although it loses vectors), Held, or Refused (the function cannot build the ValdReleases).
	Verdict Verdict `json:"verdict"`
	// The reason that the function would report without a permission.
	Reason string `json:"reason,omitempty"`
	// What the change would lose, or why it is refused.
	Message string `json:"message,omitempty"`
	// The annotation that allows a held change, as key=value. Only for an object in the cluster.
	Annotation string `json:"annotation,omitempty"`
	// What the plugin could not read, and other remarks.
	Notes []string `json:"notes,omitempty"`
}

// Verdict on a new manifest.
type Verdict string

// The verdicts of a ChangePlan.
const (
	VerdictApplied Verdict = "Applied"
	VerdictAllowed Verdict = "Allowed"
	VerdictHeld    Verdict = "Held"
	VerdictRefused Verdict = "Refused"
)
