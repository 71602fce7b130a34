package report

// A Step of the agent's work before the server starts.
type Step string

// The steps, and what their Progress counts.
const (
	// StepCheckDatabase counts tables.
	StepCheckDatabase Step = "CheckDatabase"
	// StepCheckIndexes counts collections.
	StepCheckIndexes Step = "CheckIndexes"
	// StepCompleteLog counts the records of one collection.
	StepCompleteLog Step = "CompleteLog"
	// StepBuildIndex counts the records of one collection.
	StepBuildIndex Step = "BuildIndex"
)

// Progress of a step.
type Progress struct {
	Step Step `json:"step"`
	// Collection that the step works on, if it is one.
	Collection string `json:"collection,omitempty"`
	// Done is how much of the Total is finished.
	Done  int64 `json:"done"`
	Total int64 `json:"total"`
}
