package v1

// Kinds of the documents here.
const (
	KindPVCList    = "PVCList"
	KindCheckList  = "CheckList"
	KindLintResult = "LintResult"
)

// PVCList is the output of volume list.
type PVCList struct {
	Header
	// The PVCs, sorted by namespace and name.
	Items []RetainedPVC `json:"items"`
}

// RetainedPVC is a PVC with Chroma's data.
type RetainedPVC struct {
	// The namespace of the PVC.
	Namespace string `json:"namespace"`
	// The name of the PVC.
	Name string `json:"name"`
	// The name of the Chroma that the PVC belongs to. This Chroma may be deleted.
	Chroma string `json:"chroma,omitempty"`
	// Whether a Chroma, an Object or a Pod uses the PVC.
	InUse bool `json:"inUse"`
	// The Chroma, the Objects and the Pods that use the PVC.
	UsedBy []string `json:"usedBy,omitempty"`
	// The product that opened the data last: chroma or vecturadb.
	Product string `json:"product,omitempty"`
	// The highest version of this product that may have opened the data.
	Version string `json:"version,omitempty"`
	// Whether an unknown version may have opened the data.
	Unknown bool `json:"unknown,omitempty"`
	// The size of the volume, or the requested size while the PVC has no volume.
	Size string `json:"size,omitempty"`
	// The phase of the PVC: Pending, Bound or Lost.
	Phase string `json:"phase,omitempty"`
	// When the PVC was created.
	Created string `json:"created,omitempty"`
}

// CheckList is the output of check.
type CheckList struct {
	Header
	// The checks, in the order in which they ran.
	Items []Check `json:"items"`
}

// Check is the result of one check.
type Check struct {
	// What was checked, like StorageClass.
	Name string `json:"name"`
	// passed, failed, warning or skipped.
	Result string `json:"result"`
	// What the check found, and how to fix it.
	Message string `json:"message,omitempty"`
}

// Results of a Check.
const (
	ResultPassed  = "passed"
	ResultFailed  = "failed"
	ResultWarning = "warning"
	ResultSkipped = "skipped"
)

// LintResult is the output of lint.
type LintResult struct {
	Header
	// The problems, in the order of the files.
	Items []Finding `json:"items"`
}

// Finding is a problem of an object in a file.
type Finding struct {
	// The file.
	Source string `json:"source"`
	// The line of the field or its nearest parent, from 1. Absent if the problem concerns the whole file.
	Line int `json:"line,omitempty"`
	// The kind, namespace and name of the object.
	Object string `json:"object"`
	// The path of the field.
	Field string `json:"field,omitempty"`
	// The reason. To see what it means: kubectl chroma explain REASON
	Reason string `json:"reason,omitempty"`
	// What is wrong.
	Message string `json:"message"`
	// error or warning.
	Level string `json:"level"`
}

// Levels of a Finding.
const (
	LevelError   = "error"
	LevelWarning = "warning"
)
