package render

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/manifest/inputfile"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// AnnotationRole marks a composed object.
const (
	AnnotationRole  = "crossplane.io/composition-resource-name"
	KindComposition = "Composition"
)

// Files with composites, for render and lint.
type Files struct {
	Stdin io.Reader
	// Namespace of objects that name none.
	Namespace string
	// Generated is a manifest to read instead of files with composites.
	Generated []byte

	composites, compositions, previous []string
	// required is only for render.
	required          []string
	recursive, claims bool
	// input is the file with the settings of the installation.
	input string
}

// AddFlags to a command.
func (f *Files) AddFlags(command *cobra.Command) {
	f.AddSourceFlags(command.Flags(), "Chromas and ValdOperatorReleases")
	f.AddInputFlag(command.Flags())
	command.Flags().BoolVar(&f.claims, "claims", false, "treat a Chroma as the claim of an XChroma")
}

// AddInputFlag adds the flag for the settings of the installation.
func (f *Files) AddInputFlag(flags *pflag.FlagSet) {
	flags.StringVar(&f.input, "input", "", inputfile.FlagHelp)
}

// AddRequiredFlag adds the flag for objects that exist already.
func (f *Files) AddRequiredFlag(flags *pflag.FlagSet) {
	flags.StringSliceVar(&f.required, "required", nil, "files with other objects that exist already, like PVCs, Nodes and StorageClasses")
}

// TakeArguments checks the arguments of a command, and adds them to the files of -f.
func (f *Files) TakeArguments(command *cobra.Command, args []string) error {
	f.composites = append(f.composites, args...)
	readers := 0
	for _, name := range slices.Concat(f.composites, f.compositions, f.previous, f.required, []string{f.input}) {
		if name == "-" {
			readers++
		}
	}
	switch {
	case len(f.composites) == 0:
		return exit.Errorf(exit.Usage, "%s takes files or folders, or - for standard input, but got 0", command.CommandPath())
	case readers > 1:
		return exit.Errorf(exit.Usage, "standard input can be read only once: use - for one file")
	}
	return nil
}

// AddSourceFlags adds only the flags that name files.
func (f *Files) AddSourceFlags(flags *pflag.FlagSet, kinds string) {
	flags.StringSliceVarP(&f.composites, "filename", "f", nil, "files and folders with "+kinds+"; - reads standard input")
	flags.BoolVarP(&f.recursive, "recursive", "R", false, "read subfolders too")
	flags.StringSliceVar(&f.compositions, "composition", nil, "files with Compositions that have settings for the function")
}

// A Cluster is what the files describe.
type Cluster struct {
	// Objects of -f and --required, in the order of the files. The composites are among them.
	Objects, Composites []manifest.Object
	// Previous are the ValdOperatorReleases, Compositions and ConfigMaps of --previous. It is nil without this flag.
	Previous map[store.Key]manifest.Object
	// previousChromas are those of --previous. Folders for several clusters can have the same one.
	previousChromas map[store.Key][]manifest.Object
	// IsReal says that a real cluster has the Compositions that the files lack.
	IsReal bool
	// Others are the objects beside the composites, and ByNamespace the same for a simulation that needs them all.
	Others      preview.Pool
	ByNamespace map[string][]manifest.Object
	// running are the namespaces in which the files have composed objects.
	running map[string]bool
	// compositions of this function by kind of composite, in the order of the files.
	compositions map[schema.GroupVersionKind][]composition
	// named are the Compositions that a composite names.
	named map[string]bool
	// installation has the settings for all Compositions. It has no name.
	installation composition
	claims       bool
	// Findings are the parts of the files that cannot be read or used, and the settings that had to be assumed.
	Findings []v1.Finding
	// Incomplete says that some files of -f cannot be read, or that none has a composite. The rest can still be checked.
	Incomplete error
	defaults   definition.Defaults
}

// Read the files. Objects beside the composites are part of the cluster.
func (f *Files) Read() (*Cluster, error) {
	s := &Cluster{
		claims: f.claims, Others: preview.Pool{}, ByNamespace: map[string][]manifest.Object{}, running: map[string]bool{},
		compositions: map[schema.GroupVersionKind][]composition{}, named: map[string]bool{},
	}
	if err := s.readInput(f); err != nil {
		return nil, err
	}
	if f.Generated != nil {
		f.Stdin, f.composites = bytes.NewReader(f.Generated), []string{"-"}
	}
	var given, compositions, required []manifest.Object
	var errs [4]error
	given, s.Incomplete = s.read(f, f.composites)
	compositions, errs[0] = s.read(f, f.compositions)
	required, errs[1] = s.read(f, f.required)
	s.defaults, errs[2] = definition.NewDefaults()
	errs[3] = s.readPrevious(f)
	if err := errors.Join(errs[:]...); err != nil {
		return nil, errors.Join(s.Incomplete, err)
	}
	if err := s.addCompositions(compositions); err != nil {
		return nil, err
	}
	s.Objects = slices.Concat(given, required)
	if err := s.findInstallation(s.Objects); err != nil {
		return nil, err
	}
	for i, o := range s.Objects {
		o.Complete(NamespaceFor(o, cmp.Or(f.Namespace, simulator.Namespace)))
		if i < len(given) && o.Composite() {
			s.Composites = append(s.Composites, o)
			continue
		}
		// A repository can have Compositions of other functions.
		if err := s.addComposition(o); err != nil && !errors.Is(err, pipeline.ErrNoStep) {
			return nil, err
		}
		composed := o.GetAnnotations()[AnnotationRole] != ""
		if composed && o.GetUID() != "" && untyped.At[any](o.Unstructured, "metadata", "managedFields") == nil {
			continue // kubectl get has left out which fields the function applied. The simulation composes the object again.
		}
		o = asStored(o)
		s.Others.Add(o.Unstructured)
		s.running[o.GetNamespace()] = s.running[o.GetNamespace()] || composed
		s.ByNamespace[o.GetNamespace()] = append(s.ByNamespace[o.GetNamespace()], o)
	}
	s.detectClaims()
	for _, o := range s.Composites {
		name, _, _ := s.choiceOf(o)
		s.named[name] = true
	}
	// An object with a problem can be a mistyped Chroma.
	isInvalid := func(o manifest.Object) bool { return manifest.HasErrors(o.Problems()) }
	if s.Incomplete == nil && len(s.Composites) == 0 && !slices.ContainsFunc(given, isInvalid) {
		s.Incomplete = exit.Errorf(exit.Usage, "the files contain no %s and no %s", chroma.Kind, vald.Kind)
		s.Objects = nil
	}
	return s, nil
}

// read the objects for a cluster. After an error, they are those of the other files.
func (s *Cluster) read(f *Files, names []string) ([]manifest.Object, error) {
	if len(names) == 0 {
		return nil, nil
	}
	content, err := manifest.ReadContent(f.Stdin, f.recursive, names...)
	for _, file := range content.Unreadable {
		s.Findings = append(s.Findings, v1.Finding{
			Source: file.Source, Line: file.Line, Reason: string(finding.FileUnreadable), Level: v1.LevelError, Message: file.Message,
		})
	}
	for _, part := range content.Skipped {
		s.ignore(v1.Finding{Source: part.Source, Line: part.Line, Message: part.Message})
	}
	for _, source := range content.Foreign {
		if source != filepath.Clean(f.input) {
			s.ignore(v1.Finding{
				Source: source, Message: "skipped, because it has no apiVersion and no kind. If it is a manifest, set both. kubectl apply refuses this file.",
			})
		}
	}
	for _, key := range content.Repeated {
		s.ignore(v1.Finding{Source: key.Source, Line: key.Line, Field: key.Key, Message: fmt.Sprintf(
			"line %d repeats this key of line %d, and only the last value counts. Remove one key, or put a line with --- between two objects.", key.Line, key.First)})
	}
	return slices.DeleteFunc(content.Objects, func(o manifest.Object) bool {
		if o.GroupVersionKind().Group != manifest.GroupKustomize {
			return false
		}
		s.ignore(FindingOf(o, manifest.Problem{Message: "only Kustomize reads this file, so the other files count without its changes. " +
			"To check the result: kustomize build " + finding.Quote(filepath.Dir(o.Source)) + " | kubectl chroma lint -"}))
		return true
	}), err
}

// ignore warns of a part of the files that does not count.
func (s *Cluster) ignore(part v1.Finding) {
	part.Level, part.Reason = v1.LevelWarning, string(finding.PartIgnored)
	s.Findings = append(s.Findings, part)
}

// assumef warns of settings that the files leave open.
func (s *Cluster) assumef(about manifest.Object, field, format string, args ...any) {
	s.Findings = append(s.Findings,
		FindingOf(about, manifest.Problem{Reason: finding.SettingsAssumed, Field: field, Warning: true, Message: fmt.Sprintf(format, args...)}))
}

// FindingOf a problem, with its line. Without a field, that is the usual one of its reason, or the first that the message names.
func FindingOf(object manifest.Object, problem manifest.Problem) v1.Finding {
	field := cmp.Or(problem.Field, finding.Lookup(problem.Reason).Field, finding.FieldIn(problem.Message))
	return v1.Finding{
		Source: object.Source, Line: object.Line(field), Object: object.Title(), Field: problem.Field, Reason: string(problem.Reason),
		Message: manifest.MaskCredentials(problem.Message), Level: map[bool]string{false: v1.LevelError, true: v1.LevelWarning}[problem.Warning],
	}
}

// detectClaims without --claims. A cluster serves Chroma either as a claim or as a composite, so one object decides for all.
func (s *Cluster) detectClaims() {
	s.claims = s.claims || slices.ContainsFunc(s.Composites, func(o manifest.Object) bool { return o.GetKind() == chroma.KindXChroma })
	for _, o := range s.Composites {
		if field := fieldOfClaims(o.Unstructured); !s.claims && o.GetKind() == chroma.Kind && field != "" {
			s.claims = true
			s.assumef(o, "spec."+field, "only a claim has this field, so all Chromas count as claims. If your cluster has claims, add --claims. "+
				"If not, Crossplane's fields belong in spec.crossplane.")
		}
	}
}

// NamespaceFor an object that names none. It is empty for the cluster-scoped kinds that matter to a simulation.
func NamespaceFor(o manifest.Object, namespace string) string {
	if strings.HasPrefix(o.GetKind(), "Cluster") || slices.Contains([]string{
		chroma.KindXChroma, KindComposition, "Namespace", "Node", "StorageClass", "PriorityClass", "PersistentVolume", "CustomResourceDefinition", "FunctionRevision",
	}, o.GetKind()) {
		return ""
	}
	return namespace
}

// fieldOfClaims that an object has, if any: a claim has Crossplane's fields in spec, a namespaced composite in spec.crossplane.
func fieldOfClaims(object *unstructured.Unstructured) string {
	for _, field := range []string{
		"compositionRef", "compositionSelector", "compositionRevisionRef", "compositionRevisionSelector",
		"compositionUpdatePolicy", "compositeDeletePolicy", "resourceRef", "writeConnectionSecretToRef",
	} {
		if untyped.At[any](object, "spec", field) != nil {
			return field
		}
	}
	return ""
}

func (s *Cluster) isClaim(object manifest.Object) bool {
	return s.claims && object.GetKind() == chroma.Kind
}

// Definition of an object.
func (s *Cluster) Definition(object manifest.Object) definition.Kind {
	switch {
	case object.GetKind() == vald.Kind:
		return definition.KindValdOperatorRelease
	case object.GetKind() == chroma.KindXChroma:
		return definition.KindXChroma
	case s.claims:
		return definition.KindChromaClaim
	}
	return definition.KindChroma
}
