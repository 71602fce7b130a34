// Package gitops tests the health checks in examples/gitops with the interpreters of Argo CD and Flux.
package gitops

import (
	"context"
	"os"
	"testing"
	"time"

	"cel.dev/cel-go/cel"
	lua "github.com/yuin/gopher-lua"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"
)

const (
	argoFile = "../../examples/gitops/argocd-cm.yaml"
	fluxFile = "../../examples/gitops/flux-kustomization.yaml"
)

// A health in the words of Argo CD. Flux says Current, InProgress and Failed.
type health string

const (
	healthy     health = "Healthy"
	progressing health = "Progressing"
	degraded    health = "Degraded"
	suspended   health = "Suspended"
)

func read(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return text
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// argo has the keys of argocd-cm. It follows util/lua of Argo CD 3.6.
type argo map[string]string

func newArgo(t *testing.T) argo {
	t.Helper()
	config := corev1.ConfigMap{}
	must(t, yaml.UnmarshalStrict(read(t, argoFile), &config))
	return config.Data
}

func (a argo) judge(t *testing.T, object *unstructured.Unstructured) (health, string) {
	t.Helper()
	if object.GetDeletionTimestamp() != nil { // Argo CD runs no script then.
		return progressing, "Pending deletion"
	}
	script, found := a["resource.customizations.health."+object.GroupVersionKind().Group+"_"+object.GetKind()]
	if !found {
		t.Fatalf("there is no script for %s", object.GetKind())
	}
	// By default, a script has no library for strings or numbers, and one second.
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	for _, open := range []lua.LGFunction{lua.OpenPackage, lua.OpenBase, lua.OpenTable} {
		state.Pop(open(state))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // More, because the machine can be busy.
	defer cancel()
	state.SetContext(ctx)
	state.SetGlobal("obj", toLua(state, object.Object))
	must(t, state.DoString(script))
	result, isTable := state.Get(-1).(*lua.LTable)
	if !isTable {
		t.Fatalf("the script returns %v", state.Get(-1))
	}
	return health(result.RawGetString("status").String()), result.RawGetString("message").String()
}

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch value := value.(type) {
	case map[string]any:
		for key, field := range value {
			table.RawSetString(key, toLua(state, field))
		}
	case []any:
		for _, item := range value {
			table.Append(toLua(state, item))
		}
	case string:
		return lua.LString(value)
	case int64:
		return lua.LNumber(value)
	case float64:
		return lua.LNumber(value)
	case bool:
		return lua.LBool(value)
	default:
		return lua.LNil
	}
	return table
}

// flux has the expressions of each kind, in the order of their evaluation. It follows runtime/cel of github.com/fluxcd/pkg.
type flux map[schema.GroupKind][]expression

type expression struct {
	program cel.Program
	means   health
}

func newFlux(t *testing.T) flux {
	t.Helper()
	var kustomization struct {
		Spec struct {
			HealthCheckExprs []struct {
				metav1.TypeMeta

				InProgress, Failed, Current string
			}
		}
	}
	must(t, yaml.Unmarshal(read(t, fluxFile), &kustomization))
	// Flux also has functions for strings, sets and encodings. It only parses: the fields of the object are undeclared variables.
	environment, err := cel.NewEnv(cel.HomogeneousAggregateLiterals(), cel.CrossTypeNumericComparisons(true), cel.OptionalTypes())
	must(t, err)
	compile := func(text string, means health) expression {
		parsed, issues := environment.Parse(text)
		must(t, issues.Err())
		program, err := environment.Program(parsed, cel.EvalOptions(cel.OptOptimize))
		must(t, err)
		return expression{program, means}
	}
	out := flux{}
	for _, check := range kustomization.Spec.HealthCheckExprs {
		out[check.GroupVersionKind().GroupKind()] = []expression{
			compile(check.InProgress, progressing), compile(check.Failed, degraded), compile(check.Current, healthy),
		}
	}
	return out
}

func (f flux) judge(t *testing.T, object *unstructured.Unstructured) health {
	t.Helper()
	if observed, found, _ := unstructured.NestedInt64(object.Object, "status", "observedGeneration"); found && observed != object.GetGeneration() {
		return progressing
	}
	expressions, found := f[object.GroupVersionKind().GroupKind()]
	if !found {
		t.Fatalf("there are no expressions for %s", object.GetKind())
	}
	for _, e := range expressions {
		value, _, err := e.program.Eval(object.Object)
		if err != nil && object.Object["status"] == nil {
			return progressing // CEL cannot ask whether a variable exists. After an error, Flux continues to wait.
		}
		must(t, err)
		if value.Value().(bool) {
			return e.means
		}
	}
	return progressing
}
