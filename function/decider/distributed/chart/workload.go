package chart

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	applyappsv1 "k8s.io/client-go/applyconfigurations/apps/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	parts "github.com/function-chroma/function-chroma/function/shared/workload"
)

const (
	// LabelApp has the name of the workload.
	LabelApp = "app"
	// LabelMemberType is the label by which the sysdb finds the members of a MemberList.
	LabelMemberType = "member-type"
)

// workload of a component, or the migration Job: the fields that are used here have the same names in all three kinds.
func (v Version) workload(from template, text json.RawMessage, config string, values Values) Object {
	object, workload := from.Object, decode[applyappsv1.StatefulSetApplyConfiguration](text)
	template := workload.Spec.Template
	container := &template.Spec.Containers[0]
	container.WithImage(v.image(values.Registry, *container.Image))
	container.Env = slices.DeleteFunc(container.Env, func(variable applycorev1.EnvVarApplyConfiguration) bool {
		return variable.Value != nil && *variable.Value == ""
	})
	if values.S3.Secret == "" {
		removeKeys(container)
	}

	isProtected := values.isProtected()
	values = from.readPart(values)
	wanted := values.Components[object.Component]
	specified := wanted.Specified
	if object.Kind == KindJob {
		// The chart's own settings for the Job have no field in the API.
		specified = nodesOf(values.Components[SysDB].Specified)
		object.Name, object.Role = MigrationPrefix+v.Commit, MigrationRole(v.Commit)
		workload.WithName(object.Name)
		if values.DatabaseIdentity != "" {
			workload.WithAnnotations(map[string]string{AnnotationDatabase: values.DatabaseIdentity})
		}
	} else {
		workload.Spec.WithReplicas(wanted.Replicas)
		container.WithResources(applycorev1.ResourceRequirements().WithLimits(wanted.Limits).WithRequests(wanted.Requests))
	}
	placed := reconcile.Convert[applycorev1.PodSpecApplyConfiguration](placement(specified)) // The fields have the same names.
	template.Spec.NodeSelector, template.Spec.Tolerations, template.Spec.Affinity = placed.NodeSelector, placed.Tolerations, placed.Affinity
	if values.Production != nil {
		values.productionOf(object.Component).Apply(template.Spec, wanted.memory())
		hidePassword(container)
		template.WithAnnotations(profile.Annotations())
		if object.Kind == Deployment {
			profile.LeaveLostNodes(template.Spec, cmp.Or(specified, &v1alpha1.Component{}).Tolerations)
		}
		if object.Kind != KindJob {
			parts.SpreadOverNodes(template.Spec, workload.Spec.Selector.MatchLabels)
			parts.SpreadOverZones(template.Spec, workload.Spec.Selector.MatchLabels)
		}
	}
	values.Identity.addTo(template)
	addTo(template, values, config)
	addAuthorities(template.Spec, values)
	if isProtected && (object.Component == CompactionService || object.Component == FnConsumer) {
		awaitWorkQueue(template.Spec, values.Namespace)
	}
	if object.Component == Frontend && (values.isProtected() || values.HasFrontDoor) {
		asServer(template, values)
	}

	object.UserHash = v.userHash(values, specified)
	workload.WithAnnotations(map[string]string{v1alpha1.AnnotationUserHash: object.UserHash})
	if object.Kind != KindJob {
		object.Rendering = protocol.Fingerprint(template)
		workload.WithAnnotations(map[string]string{AnnotationRendering: object.Rendering})
	}
	object.Manifest = workload
	return object
}

// readPart returns the values without those that the Pods do not read, so that these do not change them.
func (t template) readPart(values Values) Values {
	if !strings.Contains(t.text, "${postgresSecret}") {
		values.Postgres, values.Checksums.Postgres = Postgres{}, ""
	}
	// Pods with the credentials of the bucket also read its name.
	if !strings.Contains(t.text, "${s3Secret}") {
		values.S3, values.Identity.Account = S3{}, ""
	}
	if values.S3.Secret == "" && values.S3.CASecret == "" {
		values.Checksums.S3 = ""
	}
	values.AllowReset = values.AllowReset && strings.Contains(t.text, "${allowReset}")
	if t.Component != Frontend {
		values = withoutFrontDoor(values)
	}
	if t.Kind == KindJob {
		values.Restart, values.Identity.Account, values.S3.CASecret = "", "", ""
	}
	return values
}

// withoutFrontDoor returns the values without those that only the frontend reads.
func withoutFrontDoor(values Values) Values {
	values.Proxy, values.HasFrontDoor = nil, false
	if values.Production != nil {
		production := *values.Production
		production.MaxRequests = 0
		values.Production = &production
	}
	return values
}

// placement of a component's Pods, as the user specified it. Nil: anywhere.
func placement(component *v1alpha1.Component) *v1alpha1.Component {
	if component == nil || len(component.NodeSelector)+len(component.Tolerations) == 0 && component.Affinity == nil {
		return nil
	}
	return &v1alpha1.Component{NodeSelector: component.NodeSelector, Tolerations: component.Tolerations, Affinity: component.Affinity}
}

// nodesOf returns the placement of a component without its rules about other Pods, which are not meant for a Job.
func nodesOf(component *v1alpha1.Component) *v1alpha1.Component {
	nodes := placement(component)
	if nodes != nil && nodes.Affinity != nil {
		nodes.Affinity = &corev1.Affinity{NodeAffinity: nodes.Affinity.NodeAffinity}
	}
	return nodes
}

// userHash of what the user decides about Pods, without the chart's defaults and our additions.
func (v Version) userHash(values Values, specified *v1alpha1.Component) string {
	if specified != nil {
		copied := *specified
		copied.Replicas = nil // Scaling replaces no Pod.
		specified = &copied
	}
	// A spec without a profile has the same hash as when it got the objects of the chart, so it keeps those Pods until its next restart.
	production, isChart := values.Production, values.Profile == v1alpha1.ProfileChart
	if values.Profile == "" && production != nil && production.Collector == "" && production.MaxRequests == 0 {
		production = nil
	}
	return protocol.Fingerprint(struct {
		Commit, Namespace, Registry string
		Postgres                    Postgres            `json:",omitzero"`
		PostgresChecksum            string              `json:",omitempty"`
		S3                          S3                  `json:",omitzero"`
		S3Checksum                  string              `json:",omitempty"`
		Component                   *v1alpha1.Component `json:",omitempty"`
		AllowReset                  bool                `json:",omitempty"`
		Production                  *profile.Production `json:",omitempty"`
		Access                      *v1alpha1.Access    `json:",omitempty"`
		// With the profile Production, tokens or TLS, a gateway or a NetworkPolicy changes no Pod.
		OnlyGateway bool     `json:",omitempty"`
		Restart     string   `json:",omitempty"`
		Identity    Identity `json:",omitzero"`
		Chart       bool     `json:",omitempty"`
		// With the profile Chart, a gateway brings the proxy.
		ChartWithProxy bool `json:",omitempty"`
	}{
		v.Commit, values.Namespace, values.Registry, values.Postgres, values.Checksums.Postgres, values.S3, values.Checksums.S3,
		specified, values.AllowReset, production, values.Proxy.secrets(),
		values.HasFrontDoor && production == nil && values.Proxy.secrets() == nil, values.Restart, values.Identity,
		isChart, isChart && values.Proxy != nil,
	})
}
