package lifecycle

import (
	"fmt"
	"strconv"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/decider/vald/config"
	"github.com/function-chroma/function-chroma/function/decider/vald/health"
	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/function/decider/vald/network"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// Messages of the Vald Operator about its build.
const (
	buildFailed = "failed to sync resources for condition WaitingCreateVrs: failed to build desired resource: "
	emptyBuild  = buildFailed + "builder rendered no ValdRelease objects; refusing to sync an empty desired set: built resource is nil"
)

// A wish is a resource that should exist for a cluster.
type wish struct {
	release  vald.Release
	delivery valdv1.Delivery
	role     string
	// manifest is nil while the creation of the ValdRelease is held, or waits for its lookup.
	manifest map[string]any
	// newVolume is the size that the spec asks for, if the agents keep another one.
	newVolume string
	defaults  valdv1.DefaultSet
	// wantsNarrowRole says that no user has chosen the role of the discoverer.
	wantsNarrowRole bool
	network         network.Decision
	// policy is the resource that closes the Vald. It can be nil.
	policy *unstructured.Unstructured

	lookup   lookupState
	existing installation
	change   hold.Change
	held     heldChange
	health   health.Verdict
}

// values returns those that the ValdRelease has after this reconciliation.
func (w wish) values() values.Values {
	if w.held.exists() {
		return values.Of(w.release.Manifest)
	}
	return w.change.To
}

// isInstallationHeld says whether a new Vald waits for a permission.
func (w wish) isInstallationHeld() bool { return w.held.exists() && w.change.From == nil }

// volume returns the one that the agents have, or else the one that they will get.
func (w wish) volume() values.Volume {
	if w.change.StatefulSet != nil {
		return w.change.Volume()
	}
	return w.values().Volume()
}

// build the resources for all clusters. Without any, the outcome says why.
func (w world) build() ([]wish, outcome) {
	if w.configError != nil {
		return nil, failed(w.configError.Error(), ttlSettled)
	}
	template, answered, err := w.template()
	if err != nil {
		return nil, failed(err.Error(), ttlRequired)
	}
	nodes := w.Required[askNodes]
	if !answered || w.config.NodePool.RequireMatch && !nodes.Answered {
		return nil, outcome{state: finding.Progressing, ttl: ttlComposed}
	}
	key := w.config.NodePool.Key(valdv1.LabelType)
	var capability vald.Capability
	for _, node := range nodes.Objects {
		capability.General = capability.General || node.GetLabels()[key] == valdv1.PoolGeneral
		capability.Agent = capability.Agent || node.GetLabels()[key] == valdv1.PoolAgent
	}
	// The defaults change neither the clusters nor the names of their objects, so one build shows where to look for each Vald.
	releases, err := w.releases(valdv1.DefaultsOperator, template, capability)
	if err != nil {
		return nil, failed(buildFailed+err.Error(), ttlSettled)
	}
	if len(releases) == 0 {
		return nil, failed(fmt.Sprintf("%s: no Node has the labels %s=%s and %s=%s",
			emptyBuild, w.config.NodePool.Key(valdv1.LabelNamespace), w.vor.GetNamespace(), key, valdv1.PoolGeneral), ttlRequired)
	}
	wishes := make([]wish, 0, len(releases))
	safe := sync.OnceValues(func() ([]vald.Release, error) { return w.releases(valdv1.DefaultsSafe, template, capability) })
	for i, release := range releases {
		wish, err := w.find(release)
		if err == nil && wish.defaults == valdv1.DefaultsSafe {
			var all []vald.Release
			if all, err = safe(); err == nil {
				wish.release = all[i]
			}
		}
		if err == nil {
			wish, err = w.compare(wish)
		}
		if err != nil {
			return nil, failed(err.Error(), ttlSettled)
		}
		wishes = append(wishes, wish)
	}
	return wishes, outcome{}
}

// releases builds the ValdReleases of all clusters with one set of defaults.
func (w world) releases(set valdv1.DefaultSet, template map[string]any, capability vald.Capability) ([]vald.Release, error) {
	with, err := config.Parse(set, w.Settings.Vald.Config, w.Settings.Vald.Environment)
	if err != nil {
		return nil, err
	}
	object, template := vald.Choices{Object: w.vor, Spec: values.Of(w.XR.Object), Template: template}.WithDefaults(set)
	return vald.Build(object, with, template, capability)
}

// find returns a wish with what exists in its cluster, and with the defaults that follow from that.
func (w world) find(release vald.Release) (out wish, err error) {
	delivery := w.delivery(release.Role, release.Type, release.Cluster)
	out = wish{release: release, delivery: delivery, role: w.role(delivery)}
	if out.existing, err = w.installation(out); err != nil {
		return wish{}, err
	}
	var found *unstructured.Unstructured
	if out.lookup, found = w.lookup(out); found != nil {
		out.existing.resource = found
	}
	out.defaults = w.tracesOf(out).defaults()
	return out, nil
}

// compare a built ValdRelease with what exists. If the change is held, the wish is the existing ValdRelease.
func (w world) compare(out wish) (_ wish, err error) {
	release, delivery, namespace := out.release, out.delivery, w.vor.GetNamespace()
	out.wantsNarrowRole = values.Of(release.Manifest).HasUsualRole(namespace)
	if out.wantsNarrowRole && w.hasDiscovererRole(out) {
		release.Manifest["spec"] = map[string]any(values.Of(release.Manifest).WithNarrowRole(namespace))
	}
	// Kubernetes refuses another size in the template of an existing StatefulSet, and Helm refuses the whole upgrade then.
	if size, wanted := out.existing.volumeSize(), release.Size().Volume; size != "" && wanted != "" && !hold.SameQuantity(size, wanted) {
		release.KeepVolume(size)
		if size != release.OperatorVolume {
			out.newVolume = wanted
		}
	}
	if !w.Settings.Vald.DeliverObjects { // The target of a restore needs no spec.backup.
		release.Manifest["spec"] = map[string]any(values.Of(release.Manifest).Admitting(w.vor.GetName()))
	}
	object := &unstructured.Unstructured{Object: release.Manifest}
	generation := labels.Set{w.config.VRS.ManagedGenerationLabel: strconv.FormatInt(w.managedGeneration(), 10)}
	object.SetLabels(labels.Merge(object.GetLabels(), generation))
	if mark := defaultsMark(out.defaults); mark != nil {
		object.SetAnnotations(labels.Merge(object.GetAnnotations(), mark))
	}

	out.change = changeOf(out.existing, values.Of(release.Manifest), w.lastStatus(delivery).Index)
	out.change.OldAgents = w.agentsToReplace()
	out.held = w.heldChange(out)
	if out.held.exists() && out.existing.resource != nil {
		out.release.Manifest, out.newVolume = unchangedRelease(out), ""
	}
	out.health = w.health(out)
	if out.lookup != lookupPending && (!out.held.exists() || out.existing.resource != nil) {
		if out.manifest, err = w.manifest(out); err != nil {
			return wish{}, err
		}
	}
	out.network, err = w.network(out)
	out.policy = w.policy(out)
	return out, err
}

// template that everything is laid over: from the Input, a ConfigMap or a file. It is nil if the settings name none.
func (w world) template() (template map[string]any, answered bool, err error) {
	from, found := w.Settings.Vald.DefaultTemplateFrom, w.Required[askTemplate]
	switch {
	case w.Settings.Vald.DefaultTemplate != nil:
		template = w.Settings.Vald.DefaultTemplate
	case from.Name != "" && !found.Answered:
		return nil, false, nil
	case from.Name != "":
		template, err = templateIn(found.Object(), from)
	case w.Settings.Vald.DefaultTemplateFile != nil:
		template, err = config.ParseTemplate(w.Settings.Vald.DefaultTemplateFile)
	}
	return template, true, err
}

func templateIn(configMap *unstructured.Unstructured, from settings.ConfigMapKey) (map[string]any, error) {
	if configMap == nil {
		return nil, fmt.Errorf("cannot read the default template: ConfigMap %s does not exist", from.Name)
	}
	text, ok, _ := unstructured.NestedString(configMap.Object, "data", from.Key)
	if !ok {
		return nil, fmt.Errorf("cannot read the default template: ConfigMap %s has no key %s", from.Name, from.Key)
	}
	return config.ParseTemplate([]byte(text))
}

// manifest to compose for a ValdRelease: itself, or an Object that writes it to its own cluster.
func (w world) manifest(wish wish) (map[string]any, error) {
	release, name := wish.release, wish.delivery.ProviderConfig
	if !w.Settings.Vald.DeliverObjects {
		return w.withRetry(release.Manifest, w.observed[wish.role]), nil
	}
	if invalid := validation.IsDNS1123Subdomain(name); len(invalid) > 0 {
		return nil, fmt.Errorf("cannot deliver to cluster %s: %q is not a valid name of a ProviderConfig: %s",
			release.Cluster.Name, name, strings.Join(invalid, ", "))
	}
	return protocol.Object{
		Name: w.name(wish), Namespace: w.vor.GetNamespace(), Manifest: release.Manifest,
		Labels:           map[string]string{valdv1.LabelManagedResource: protocol.ObjectKind},
		ReconcileRequest: w.reconcileRequest(w.observed[wish.role]),
		Config:           providerConfigOf(wish.delivery),
	}.Resource(), nil
}

// providerConfigOf is namespaced, because users write the ids. A ClusterProviderConfig would let each namespace write to all clusters.
func providerConfigOf(delivery valdv1.Delivery) settings.ProviderConfig {
	return settings.ProviderConfig{Kind: "ProviderConfig", Name: delivery.ProviderConfig}
}
