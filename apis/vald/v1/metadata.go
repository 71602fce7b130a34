package v1

// Annotations that users set on a ValdOperatorRelease.
const (
	// AnnotationConfirmSwitch "<id>,<id>" deletes these old Valds. The condition SwitchPending has the value.
	AnnotationConfirmSwitch = Group + "/confirm-switch"
	// AnnotationSwitchImmediately "true" deletes old Valds as soon as the new ValdReleases exist, like the Vald Operator.
	AnnotationSwitchImmediately = Group + "/switch-immediately"
	// AnnotationAllowChange "<id>,<id>" applies these held changes, each once. The ids are in status.clusters.
	AnnotationAllowChange = Group + "/allow-change"
	// AnnotationDisposableData "true" applies all changes, even if they lose vectors.
	AnnotationDisposableData = Group + "/disposable-data"
	// AnnotationLossHandled "<time>" ends the reports of status and check about indexes that were lost until then.
	AnnotationLossHandled = Group + "/loss-handled"
)

// Annotations that the function writes on the PVCs of Vald's agents.
const (
	// AnnotationDimension is the dimension of the stored vectors.
	AnnotationDimension = Group + "/dimension"
	// AnnotationDistanceType is the distance of the stored index.
	AnnotationDistanceType = Group + "/distance-type"
	// AnnotationObjectType is the type of the elements of the stored vectors.
	AnnotationObjectType = Group + "/object-type"
	// AnnotationCreationEdgeSize is the creationEdgeSize of the stored index.
	AnnotationCreationEdgeSize = Group + "/creation-edge-size"
	// AnnotationSearchEdgeSize is the searchEdgeSize of the stored index.
	AnnotationSearchEdgeSize = Group + "/search-edge-size"
)

// Annotations that the function writes on a ValdRelease.
const (
	// AnnotationDefaults "Safe" marks a Vald that was new. Its PVCs get it too. A Vald without it has the defaults of the Vald Operator.
	AnnotationDefaults = Group + "/defaults"
	// AnnotationUninstallingSince is the time at which the function disabled all components, before it deletes the ValdRelease.
	AnnotationUninstallingSince = Group + "/uninstalling-since"
)

// Labels of a generated ValdRelease.
const (
	// LabelManagedBy and ManagedBy say who generated it.
	LabelManagedBy = "app.kubernetes.io/managed-by"
	ManagedBy      = Group

	// LabelManagedResource and KindValdRelease mark what the Vald Operator, or this function, generated. A ValdRelease
	// that carries it and has no controller may be adopted.
	LabelManagedResource = Group + "/managed-resource"

	// LabelManagedGeneration is the default key of the generation at the last change of the user's spec.
	LabelManagedGeneration = "managed-generation"
)

// Keys of the labels of nodes and ValdReleases. A configured prefix, "<prefix>/", goes before them.
const (
	LabelNamespace = "namespace"
	LabelType      = "type"
	LabelRole      = "role"
)

// DiscovererRole is the ClusterRole that lets a discoverer read Nodes, Pods and their metrics.
const DiscovererRole = "function-chroma:vald-discoverer"

// Pool types: the keys of nodePools, and the values of LabelType on nodes.
const (
	// PoolGeneral hosts the gateway, the discoverer and the index manager, and the agents without PoolAgent.
	PoolGeneral = "general"
	// PoolAgent hosts the agents.
	PoolAgent = "agent"
)
