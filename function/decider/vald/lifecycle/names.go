package lifecycle

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Names of the questions to Crossplane.
const (
	askTemplate = "default-template"
	askNodes    = "nodes"
)

// askName asks who has the name of a resource.
func askName(role string) string { return "name-of-" + role }

// requirements of the second phase: the template, the Nodes, and who has the names of what is not composed yet.
func (w world) requirements() map[string]reconcile.Requirement {
	namespace := w.vor.GetNamespace()
	required := map[string]reconcile.Requirement{}
	if w.configError != nil {
		return required
	}
	if from := w.Settings.Vald.DefaultTemplateFrom; w.Settings.Vald.DefaultTemplate == nil && from.Name != "" {
		required[askTemplate] = reconcile.Requirement{APIVersion: "v1", Kind: "ConfigMap", Namespace: namespace, Name: from.Name}
	}
	if w.config.NodePool.RequireMatch {
		required[askNodes] = reconcile.Requirement{APIVersion: "v1", Kind: "Node", Labels: map[string]string{w.config.NodePool.Key(valdv1.LabelNamespace): namespace}}
	}
	apiVersion := valdv1.GroupVersion().String()
	if w.Settings.Vald.DeliverObjects {
		apiVersion = protocol.ObjectAPIVersion
	}
	for _, entry := range w.vor.Spec.Infrastructure {
		for _, cluster := range entry.Clusters {
			delivery := w.delivery(entry.Role, entry.Type, cluster)
			if role := w.role(delivery); entry.Active && w.observed[role] == nil {
				required[askName(role)] = reconcile.Requirement{
					APIVersion: apiVersion, Kind: w.kind(), Namespace: namespace, Name: resourceName(namespace, delivery),
				}
			}
		}
	}
	return required
}

// requirementsOfWishes asks for what exists of each Vald, and for the names of new auxiliary Objects.
func (w world) requirementsOfWishes(wishes []wish, auxiliaries map[string]protocol.Object) map[string]reconcile.Requirement {
	required := map[string]reconcile.Requirement{}
	if len(wishes) > 0 && !w.Settings.Vald.DeliverObjects {
		required = localQuestions(w.vor.GetNamespace(), wishes[0].change.To)
	}
	for _, wish := range wishes {
		maps.Copy(required, schedulingQuestions(wish))
		maps.Copy(required, nodes.Questions(wish.existing.pods...))
		if w.asksForRole(wish) {
			required[askRole] = reconcile.Requirement{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "ClusterRole", Name: valdv1.DiscovererRole}
		}
		if w.seesPolicies(wish) {
			required[reconcile.AskPolicies] = reconcile.Requirement{APIVersion: "networking.k8s.io/v1", Kind: kindPolicy, Namespace: w.vor.GetNamespace()}
		}
		if role, policy := policyRole(wish.delivery), wish.policy; policy != nil && w.Observed[role] == nil {
			required[askName(role)] = reconcile.Requirement{
				APIVersion: policy.GetAPIVersion(), Kind: policy.GetKind(), Namespace: policy.GetNamespace(), Name: policy.GetName(),
			}
		}
	}
	for role, object := range auxiliaries {
		if w.Observed[role] == nil {
			required[askName(role)] = reconcile.Requirement{
				APIVersion: protocol.ObjectAPIVersion, Kind: protocol.ObjectKind, Namespace: object.Namespace, Name: object.Name,
			}
		}
	}
	return required
}

// owner of the composed resources. The Vald Operator marks its ValdReleases, too: they are adopted.
func (w world) owner() protocol.Owner {
	owner := protocol.OwnerOf(w.Request, valdv1.LabelManagedResource, w.kind())
	marksRelease := owner.Marks
	owner.Marks = func(object metav1.Object) bool {
		return marksRelease(object) || object.GetLabels()[valdv1.LabelOperatorRelease] == owner.Name
	}
	return owner
}

// kind of the resource for each cluster.
func (w world) kind() string {
	if w.Settings.Vald.DeliverObjects {
		return protocol.ObjectKind
	}
	return valdv1.KindValdRelease
}

// delivery to a cluster of the spec.
func (w world) delivery(role, kind string, cluster valdv1.Cluster) valdv1.Delivery {
	out := valdv1.Delivery{Cluster: cluster.Name}
	if w.Settings.Vald.DeliverObjects {
		replacer := strings.NewReplacer("{id}", cluster.ID, "{name}", cluster.Name, "{role}", role, "{type}", kind)
		out.ProviderConfig = replacer.Replace(cmp.Or(w.Settings.Vald.ProviderConfigName, "{id}"))
	}
	return out
}

// deliveryOf an observed resource.
func deliveryOf(object *unstructured.Unstructured) valdv1.Delivery {
	config, _, _ := unstructured.NestedString(object.Object, "spec", "providerConfigRef", "name")
	name := object.GetName()
	if object.GetKind() == protocol.ObjectKind {
		name = protocol.Manifest(object).GetName()
	}
	return valdv1.Delivery{Cluster: strings.TrimPrefix(name, vald.ReleaseName(object.GetNamespace(), "")), ProviderConfig: config}
}

// resourceName of a delivery. An Object belongs to one cluster, so another ProviderConfig needs another Object.
func resourceName(namespace string, of valdv1.Delivery) string {
	name := vald.ReleaseName(namespace, of.Cluster)
	if of.ProviderConfig == "" {
		return name
	}
	return fit(name+"."+of.ProviderConfig, validation.DNS1123SubdomainMaxLength)
}

// The roles of the two kinds begin with these.
const (
	localPrefix    = "valdrelease-"
	deliveryPrefix = "delivery-"
)

// roleOf the resource of a delivery. It has to be a valid label value.
func roleOf(of valdv1.Delivery) string {
	if of.ProviderConfig == "" {
		return fit(localPrefix+of.Cluster, content.LabelValueMaxLength)
	}
	return fit(deliveryPrefix+of.Cluster+"."+of.ProviderConfig, content.LabelValueMaxLength)
}

// role of a delivery's resource. An existing resource keeps its role and its name: the name of an
// Object is its field manager, and another manager could not remove the fields of the ValdRelease.
func (w world) role(of valdv1.Delivery) string {
	usual := roleOf(of)
	if w.observed[usual] != nil {
		return usual
	}
	for _, role := range slices.Sorted(maps.Keys(w.observed)) {
		if deliveryOf(w.observed[role]) == of {
			return role
		}
	}
	return usual
}

// name of a wished resource.
func (w world) name(of wish) string {
	if observed := w.observed[of.role]; observed != nil {
		return observed.GetName()
	}
	return resourceName(w.vor.GetNamespace(), of.delivery)
}

// fit a name into a length. A hash keeps long names apart.
func fit(name string, most int) string {
	const digits = 10
	if len(name) <= most {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return strings.TrimRight(name[:most-digits-1], ".-") + "-" + hex.EncodeToString(sum[:digits/2])
}

// composes says whether an observed resource is ours. Crossplane shows those of other steps of the pipeline, too.
func composes(role string, object *unstructured.Unstructured) bool {
	return strings.HasPrefix(role, localPrefix) && object.GetKind() == valdv1.KindValdRelease ||
		strings.HasPrefix(role, deliveryPrefix) && object.GetKind() == protocol.ObjectKind
}
