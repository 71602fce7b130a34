// Package chart creates the objects of Chroma's Helm chart distributed-chroma.
//
// They equal the output of helm template with the chart's values.dev.yaml, without the Namespace and with additions.go. Each
// folder is named after a commit of Chroma: the version of the chart does not identify its output.
package chart

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
)

// CommitLength is the number of characters by which Chroma tags its images.
const CommitLength = 7

// A Version of distributed Chroma.
type Version struct {
	// Commit of Chroma, its first 7 characters: the tag of the images.
	Commit string

	// Chart is the version of the chart whose output the objects are.
	Chart string

	// Components of the version.
	Components []Component

	// Migration of Postgres, before all components.
	Migration Migration

	// templates of the objects, tier by tier.
	templates []template
	// configs are the decoded config files by component. Only the profile Production needs them.
	configs func() map[string]profile.Config
}

// Component finds a component by its name.
func (v Version) Component(name string) (Component, bool) {
	for _, component := range v.Components {
		if component.Name == name {
			return component, true
		}
	}
	return Component{}, false
}

// Images that the version runs from a registry path like docker.io/chromadb, in the order of the components, the
// migration last.
func (v Version) Images(registry string) []string {
	images := make([]string, 0, len(v.Components)+1)
	for _, component := range v.Components {
		images = append(images, v.image(registry, component.Image))
	}
	return append(images, v.image(registry, v.Migration.Image))
}

func (v Version) image(registry, repository string) string {
	return registry + "/" + repository + ":" + v.Commit
}

// The kinds of workloads.
const (
	Deployment  = "Deployment"
	StatefulSet = "StatefulSet"
)

// A Component of distributed Chroma.
type Component struct {
	// Name in spec.distributed and in status.components.
	Name string
	// Workload is the name of the workload, which is also the name of its container and the value of the label app.
	Workload string
	// Tier in the order of start and update.
	Tier Tier
	// Scales says whether it can have another number of replicas.
	Scales bool
	// Config file with the placeholders of Values.replacer, mounted on /config/. Empty: none.
	Config string
	// Section of the config file that it reads.
	Section profile.Section
	// MemberList that the sysdb keeps of the ready Pods. Empty: none.
	MemberList string

	// What follows comes from the workload in the chart.

	// Kind of the workload.
	Kind string
	// Image is the published repository below the registry path.
	Image string
	// Replicas by default.
	Replicas int32
	// Resources by default, cpu and memory only.
	Limits, Requests corev1.ResourceList
	// MemberType is the label of the Pods by which the sysdb finds the members. Empty: none.
	MemberType string
}

// ConfigName is the name of the ConfigMap, and of its volume.
func (c Component) ConfigName() string { return c.Workload + "-config" }

// Migration of Postgres by a Job.
type Migration struct {
	// Image is the published repository below the registry path.
	Image string
	// Latest revision of the version's migrations that we know, as the migration tool records it.
	Latest string
	// MayHaveLater says that the version can have later migrations than Latest, because this project has not seen all its files.
	MayHaveLater bool
}

// A Tier in the order of start and update: each follows when the one before is updated and ready.
type Tier int

// The tiers.
const (
	// TierNone has no objects.
	TierNone Tier = iota
	// TierNamespace is the ServiceAccount NamespaceAccount.
	TierNamespace
	// TierFoundation has ServiceAccounts, Roles, Services and MemberLists.
	TierFoundation
	// TierBindings has the RoleBindings: the API server refuses them while their Role does not exist.
	TierBindings
	// TierMigration is the Job that migrates Postgres.
	TierMigration
	// TierSysDB needs Postgres migrated, and the bucket.
	TierSysDB
	// TierLog is the log and the work queue, which need the sysdb. A compactor or fn-consumer exits without the work queue.
	TierLog
	// TierWorkers are query, compaction, garbage collector and fn-consumer.
	TierWorkers
	// TierFrontend answers clients, so it comes last.
	TierFrontend
)

// NamespaceAccount is the ServiceAccount that decides which Chroma has the namespace. Kubernetes lets an object have only one
// controller: of two Chromas that create it at once, one is refused, and has created nothing else yet.
const NamespaceAccount = "sysdb-serviceaccount"
