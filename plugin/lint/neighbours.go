package lint

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	quota "k8s.io/apiserver/pkg/quota/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// neighbours finds the conflicts of a composite with the other objects of its namespace, without a simulation of them all. A conflict
// within one file is an error. Two files can be for two clusters, so a conflict between them is a warning.
type neighbours struct {
	areas map[scope]*area
	// charts have the names of the objects of a distributed Chroma, by version.
	charts map[string][]finding.Object
	// sources of the composites so far, by folder and key.
	sources map[[2]any]string
}

// A scope is a namespace in one file. Without a source, it is the namespace in all files.
type scope struct{ source, namespace string }

// An area has what the objects of a scope use so far.
type area struct {
	rules admission.Rules
	// others are the objects that no Chroma has composed.
	others map[finding.Object]bool
	// owners of composed objects, and the distributed Chroma, by title.
	owners      map[store.Key]string
	distributed string
	composites  map[string]bool
	storage     corev1.ResourceList
}

func newNeighbours(s *render.Cluster) neighbours {
	n := neighbours{areas: map[scope]*area{}, charts: map[string][]finding.Object{}, sources: map[[2]any]string{}}
	for namespace, all := range s.ByNamespace {
		for _, o := range all {
			n.area(scope{o.Source, namespace}).add(o)
			n.area(scope{"", namespace}).add(o)
		}
	}
	return n
}

func (n neighbours) area(of scope) *area {
	if n.areas[of] == nil {
		n.areas[of] = &area{others: map[finding.Object]bool{}, owners: map[store.Key]string{}, composites: map[string]bool{}}
	}
	return n.areas[of]
}

func (a *area) add(o manifest.Object) {
	a.others[finding.Object{Kind: o.GetKind(), Name: o.GetName()}] = o.GetLabels()[chroma.LabelChroma] == "" && o.GetAnnotations()[render.AnnotationRole] == ""
	switch o.GetAPIVersion() + " " + o.GetKind() {
	case "v1 LimitRange":
		a.rules.Limits = append(a.rules.Limits, as[corev1.LimitRange](o.Object))
	case "v1 ResourceQuota":
		// The status from a cluster would count the Pods twice.
		unused := as[corev1.ResourceQuota](o.Object)
		unused.Status = corev1.ResourceQuotaStatus{Hard: unused.Spec.Hard, Used: admission.Used(unused, nil)}
		a.rules.Quotas = append(a.rules.Quotas, unused)
	}
}

// duplicate warns of a composite that one folder has twice. Other folders can be for other clusters.
func duplicate(of subject) []manifest.Problem {
	place := [2]any{filepath.Dir(of.Source), store.KeyOf(of.Unstructured)}
	first := of.before.sources[place]
	of.before.sources[place] = cmp.Or(first, of.Source)
	isNamed := of.GetName() != "" && of.GetGenerateName() == ""
	if first == "" || !isNamed || !slices.ContainsFunc(of.cluster.Composites, func(o manifest.Object) bool { return o.Unstructured == of.Unstructured }) {
		return nil
	}
	message := first + " already has this object, and kubectl applies one over the other. Remove or rename one of them."
	return []manifest.Problem{{Field: "metadata.name", Message: message, Warning: true}}
}

// conflicts of a composite that the function accepts. It then counts for the later ones.
func conflicts(of subject) []manifest.Problem {
	n, object, expected := of.before, of.Object, of.expected
	namespace, names := render.NamespaceOf(object.Unstructured), n.namesToCheck(object, expected)
	inFile := n.area(scope{object.Source, namespace}).admit(object, names, expected.Composed)
	inAll := n.area(scope{"", namespace}).admit(object, names, expected.Composed)
	// A LimitRange of another file can give the Pod what a quota requires, and a Pod that runs already stays.
	if inFile.Reason == finding.PodRefused && (inAll.None() || object.GetUID() != "") {
		inFile = finding.Finding{}
	}
	switch {
	case !inFile.None():
		return []manifest.Problem{{Reason: inFile.Reason, Message: inFile.Text()}}
	case !inAll.None():
		return warn(inAll)
	}
	// The function can also object to what another composite has composed. The conditions of a simulation name no file.
	for _, c := range expected.Conditions {
		if c.Reason == finding.NameConflict {
			return []manifest.Problem{{Message: render.MessageOf(c), Warning: true}}
		}
	}
	return nil
}

// namesToCheck are the names that the function has found taken, and all those of a distributed Chroma: the function asks for most of
// them only after it has created the first objects.
func (n neighbours) namesToCheck(object manifest.Object, expected render.Prediction) []finding.Object {
	var names []finding.Object
	for _, c := range expected.Conditions {
		if c.Reason == finding.NameConflict {
			names = append(names, c.Finding.Object)
		}
	}
	version, known := distributed.Version(untyped.Text(object.Unstructured, "spec", "distributed", "version"))
	if known && n.charts[version.Commit] == nil {
		for _, of := range version.Objects(chart.Values{}) {
			if of.Kind != chart.KindMemberList { // Only the name of its Object counts.
				n.charts[version.Commit] = append(n.charts[version.Commit], finding.Object{Kind: of.Kind, Name: of.Name})
			}
		}
	}
	return append(names, n.charts[version.Commit]...)
}

func (a *area) admit(object manifest.Object, names []finding.Object, composed []store.Key) finding.Finding {
	title := object.Title()
	// The XChroma of a claim from kubectl get stands for the same server.
	if a.composites[title] || object.GetKind() == chroma.KindXChroma {
		return finding.Finding{}
	}
	a.composites[title] = true
	for _, name := range names {
		if a.others[name] {
			return finding.Finding{Reason: finding.NameConflict, Object: name, Detail: "Rename it, or remove it from the files."}
		}
	}
	switch {
	case object.GetKind() != chroma.Kind:
		return a.takeNames(title, composed)
	case !isDistributed(object):
		return a.startPod(object)
	case a.distributed != "":
		return finding.Finding{Reason: finding.DistributedNamespaceTaken, Facts: finding.Facts{"owner": a.distributed}, Detail: "Use another namespace."}
	}
	a.distributed = object.GetName()
	return finding.Finding{}
}

func (a *area) takeNames(owner string, composed []store.Key) finding.Finding {
	for _, key := range composed {
		if other := a.owners[key]; other != "" {
			return finding.Finding{
				Reason: finding.NameConflict, Object: finding.Object{Kind: key.GVK.Kind, Name: key.Name},
				Detail: fmt.Sprintf("It belongs to %s. Use another namespace or another cluster.", other),
			}
		}
		a.owners[key] = owner
	}
	return finding.Finding{}
}

// startPod with only the server. The function leaves out an agent that does not fit.
func (a *area) startPod(object manifest.Object) finding.Finding {
	if len(a.rules.Limits)+len(a.rules.Quotas) == 0 || untyped.At[bool](object.Unstructured, "spec", "hibernate") {
		return finding.Finding{}
	}
	spec := as[chroma.ChromaSpec](untyped.At[map[string]any](object.Unstructured, "spec"))
	server := corev1.Container{Name: objects.Container}
	if spec.Resources != nil {
		server.Resources = corev1.ResourceRequirements{Requests: spec.Resources.Requests, Limits: spec.Resources.Limits}
	}
	pod := a.rules.WithDefaults(corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{server}, PriorityClassName: spec.PriorityClassName}})
	if refusal := a.rules.Judge(corev1.PodTemplateSpec{Spec: pod.Spec}, nil); refusal.Message != "" {
		return finding.Finding{
			Reason: finding.PodRefused, Detail: fmt.Sprintf("%s %s: %s. Change it, or spec.resources.", refusal.Kind, refusal.Name, refusal.Message),
		}
	}
	for i, of := range a.rules.Quotas {
		a.rules.Quotas[i].Status.Used = quota.Add(of.Status.Used, admission.Used(of, []corev1.Pod{pod}))
	}
	return finding.Finding{}
}

func isDistributed(object manifest.Object) bool {
	return untyped.Text(object.Unstructured, "spec", "mode") == string(chroma.ModeDistributed)
}

// storageAboveQuota counts the PVC of a composite, and warns if a quota has no room for it. The simulated cluster has no quotas for storage.
func storageAboveQuota(checked subject) []manifest.Problem {
	object, namespace := checked.Object, checked.GetNamespace()
	quotas := checked.cluster.Others.Find(reconcile.Requirement{APIVersion: "v1", Kind: "ResourceQuota", Namespace: namespace})
	if len(quotas) == 0 || object.GetKind() != chroma.Kind || isDistributed(object) {
		return nil
	}
	storage := as[chroma.ChromaSpec](untyped.At[map[string]any](object.Unstructured, "spec")).Storage
	if storage == nil || storage.Size == nil {
		return nil
	}
	requested := corev1.ResourceList{}
	for _, prefix := range []string{"", storage.StorageClass + ".storageclass.storage.k8s.io/"} {
		requested[corev1.ResourceName(prefix)+corev1.ResourceRequestsStorage] = *storage.Size
		requested[corev1.ResourceName(prefix)+corev1.ResourcePersistentVolumeClaims] = *resource.NewQuantity(1, resource.DecimalSI)
	}
	used := checked.before.area(scope{"", namespace})
	total := quota.Add(used.storage, requested)
	for _, of := range quotas {
		hard := as[corev1.ResourceQuota](of.Object).Spec.Hard
		for _, name := range slices.Sorted(maps.Keys(requested)) {
			if limit, limited := hard[name]; limited && limit.Cmp(total[name]) < 0 {
				return []manifest.Problem{{Field: "spec.storage", Warning: true, Message: fmt.Sprintf(
					"ResourceQuota %s would refuse the PVC: it limits %s to %s, and the Chromas need %s. Raise the quota, or request less.",
					of.GetName(), name, &limit, new(total[name]))}}
			}
		}
	}
	used.storage = total
	return nil
}
