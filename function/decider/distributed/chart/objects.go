package chart

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// An Object of the chart.
type Object struct {
	// Role is the composition-resource-name.
	Role string
	// Tier in the order of start and update.
	Tier Tier
	// APIVersion, Kind and Name of the object.
	APIVersion, Kind, Name string
	// Component whose workload, ConfigMap or MemberList it is, by name. Empty: none.
	Component string
	// UserHash of what the user decides about the Pods of a workload or Job. Empty for all others.
	UserHash string
	// Rendering is a fingerprint of the Pod template of a workload. Empty for all others.
	Rendering string
	// Manifest is an apply configuration, or a map[string]any.
	Manifest any
}

// RoleOf the object of a kind and name. Roles are an interface: Crossplane finds the composed object by it.
func RoleOf(kind, name string) string { return strings.ToLower(kind) + "-" + name }

// Kinds of the objects that are told apart by their kind.
const (
	KindConfigMap      = "ConfigMap"
	KindJob            = "Job"
	KindMemberList     = "MemberList"
	KindRole           = "Role"
	KindRoleBinding    = "RoleBinding"
	KindServiceAccount = "ServiceAccount"
)

// MemberListAPIVersion of the MemberLists, whose definition comes with Chroma's chart.
const MemberListAPIVersion = "chroma.cluster/v1"

// MigrationPrefix begins the name of every migration Job. The commit follows.
const MigrationPrefix = "sysdb-migration-"

// MigrationRole is the role of the Job of a version. Jobs of different versions are different objects.
func MigrationRole(commit string) string { return RoleOf(KindJob, MigrationPrefix+commit) }

// A template of an object: its JSON with placeholders.
type template struct {
	Object

	text string
}

// With the objects of a chart, as YAML documents. Each replaces the object of the same kind and name. They have:
//
//   - the placeholders of Values.replacer;
//   - no namespace;
//   - only the repository of an image, without its registry and tag;
//   - the variables that some Chromas lack. They are left out where they have no value.
func (v Version) With(documents string) Version {
	v.Components, v.templates = slices.Clone(v.Components), slices.Clone(v.templates)
	for document := range strings.SplitSeq(documents, "\n---\n") {
		v.add(document)
	}
	slices.SortStableFunc(v.templates, func(a, b template) int { return cmp.Compare(a.Tier, b.Tier) })
	components := v.Components
	v.configs = sync.OnceValue(func() map[string]profile.Config {
		configs := map[string]profile.Config{}
		for _, component := range components {
			if component.Config != "" {
				configs[component.Name] = profile.ParseConfig(component.Config)
			}
		}
		return configs
	})
	return v
}

func (v *Version) add(document string) {
	var manifest unstructured.Unstructured
	if err := yaml.Unmarshal([]byte(document), &manifest.Object); err != nil {
		panic(err) // The documents are compiled in.
	}
	manifest.SetNamespace("${namespace}")
	manifest.SetLabels(labels.Merge(manifest.GetLabels(), labels.Set{v1alpha1.LabelChroma: "${name}"}))
	kind, name := manifest.GetKind(), manifest.GetName()
	added := template{
		Role: RoleOf(kind, name), Tier: TierFoundation, APIVersion: manifest.GetAPIVersion(), Kind: kind, Name: name,
		text: string(*reconcile.Convert[json.RawMessage](manifest.Object)),
	}
	switch kind {
	case KindServiceAccount:
		if name == NamespaceAccount {
			added.Tier = TierNamespace
		}
	case KindRoleBinding:
		added.Tier = TierBindings
	case KindJob:
		added.Tier = TierMigration
		v.Migration.Image = reconcile.Convert[appsv1.StatefulSet](manifest.Object).Spec.Template.Spec.Containers[0].Image
	case KindMemberList:
		added.Component = v.Components[slices.IndexFunc(v.Components, func(c Component) bool { return c.MemberList == name })].Name
	case Deployment, StatefulSet:
		component := &v.Components[slices.IndexFunc(v.Components, func(c Component) bool { return c.Workload == name })]
		spec := reconcile.Convert[appsv1.StatefulSet](manifest.Object).Spec // That of a Deployment has the same fields.
		container := spec.Template.Spec.Containers[0]
		added.Component, added.Tier = component.Name, component.Tier
		component.Kind, component.Image, component.MemberType = kind, container.Image, spec.Template.Labels[LabelMemberType]
		component.Replicas, component.Limits, component.Requests = *spec.Replicas, container.Resources.Limits, container.Resources.Requests
	}
	v.templates = append(slices.DeleteFunc(v.templates, func(old template) bool { return old.Role == added.Role }), added)
}

// Objects of the version for the values of a Chroma, tier by tier.
func (v Version) Objects(values Values) []Object {
	replacer, accounts := values.replacer(), v.userAccounts(values)
	objects := make([]Object, 0, len(v.templates)+len(v.Components))
	for _, template := range v.templates {
		if values.isProtected() && BindsDefault(template.Role) {
			continue
		}
		object, text := template.Object, json.RawMessage(replacer.Replace(template.text))
		if object.Tier < TierMigration {
			manifest := *decode[map[string]any](text)
			if object.Kind == KindRoleBinding && len(accounts) > 0 {
				bind(manifest, accounts)
			}
			if object.Tier == TierNamespace && values.ClosedByDefault {
				(&unstructured.Unstructured{Object: manifest}).SetAnnotations(map[string]string{v1alpha1.AnnotationClosedByDefault: v1alpha1.AnnotationTrue})
			}
			object.Manifest = manifest
			objects = append(objects, object)
			continue
		}
		component, _ := v.Component(object.Component)
		config := replacer.Replace(v.config(component, values))
		if config != "" {
			files := map[string]string{"config.yaml": config}
			if component.Name == Frontend && values.Production != nil {
				files[keyBacklog] = strconv.Itoa(values.Backlog())
			}
			objects = append(objects, Object{
				Role: RoleOf(KindConfigMap, component.ConfigName()), Tier: object.Tier,
				APIVersion: "v1", Kind: KindConfigMap, Name: component.ConfigName(), Component: component.Name,
				Manifest: applycorev1.ConfigMap(component.ConfigName(), values.Namespace).
					WithLabels(map[string]string{v1alpha1.LabelChroma: values.Name}).
					WithData(files),
			})
		}
		objects = append(objects, v.workload(template, text, config, values))
	}
	objects = append(objects, v.protections(values)...)
	slices.SortStableFunc(objects, func(a, b Object) int { return cmp.Compare(a.Tier, b.Tier) })
	return objects
}

// config returns the file of a component, with placeholders. Empty: it has none.
func (v Version) config(of Component, values Values) string {
	if values.Production == nil || of.Config == "" {
		return of.Config
	}
	return values.productionOf(of.Name).Config(v.configs()[of.Name], of.Section, values.Components[of.Name].memory())
}

// decode a template whose placeholders are filled.
func decode[T any](text json.RawMessage) *T {
	out := new(T)
	if err := json.Unmarshal(text, out); err != nil {
		panic(err) // The templates are compiled in, and the values are escaped.
	}
	return out
}
