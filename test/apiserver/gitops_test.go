//go:build tools

package apiserver

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

func manifestOf(name, spec string) string {
	return fmt.Sprintf(`{"apiVersion":"chroma.chromadotnet.org/v1alpha1","kind":"Chroma","metadata":{"name":%q,"namespace":"default"},"spec":{%s}}`, name, spec)
}

// sync applies a manifest on the server, or as an apply on a client would create it.
func (s *server) sync(t *testing.T, manager, manifest string, onServer bool) {
	t.Helper()
	wanted := object(t, manifest)
	var err error
	if onServer {
		_, err = s.of(wanted).Apply(t.Context(), wanted.GetName(), wanted, metav1.ApplyOptions{FieldManager: manager, Force: true})
	} else {
		wanted.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: manifest})
		_, err = s.of(wanted).Create(t.Context(), wanted, metav1.CreateOptions{FieldManager: manager})
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestUpgradeCheckRefusesWhatAPIServerWould(t *testing.T) {
	const plain = `"storage":{"size":"1Gi"}`
	const source = `"storage":{"size":"1Gi","source":{"backup":{"of":"default/old","repositorySecret":{"name":"backup"}}}}`
	const distributed = `"mode":"distributed","distributed":{"version":"93652ec","postgres":{"host":"db","credentialsSecret":{"name":"db"}},` +
		`"objectStorage":{"s3":{"endpoint":"http://s3","credentialsSecret":{"name":"s3"}}}}`
	s := start(t)
	for name, tc := range map[string]struct {
		before, after string
		code          exit.Code
		want          string
	}{
		"unchanged":        {source, source, exit.Fine, ""},
		"removed-source":   {source, plain, exit.Refused, "source cannot be removed"},
		"other-class":      {plain, `"storage":{"size":"1Gi","storageClass":"fast"}`, exit.Refused, "storageClass cannot change"},
		"unknown-field":    {plain, plain + `,"hybernate":true`, exit.Refused, "hybernate"},
		"wrong-type":       {plain, plain + `,"hibernate":"yes"`, exit.Refused, "hibernate"},
		"new":              {"", plain, exit.Fine, ""},
		"new-without-size": {"", `"storage":{}`, exit.Refused, "size"},
		"distributed":      {distributed, distributed, exit.Fine, "The API server accepts its file"},
		"other-mode":       {plain, distributed, exit.Refused, "mode"},
	} {
		for _, onServer := range []bool{false, true} {
			name := fmt.Sprintf("%s-%t", name, onServer)
			t.Run(name, func(t *testing.T) {
				if tc.before != "" {
					s.sync(t, "argocd-controller", manifestOf(name, tc.before), onServer)
				}
				file := filepath.Join(t.TempDir(), "chroma.json")
				if err := os.WriteFile(file, []byte(manifestOf(name, tc.after)), 0o600); err != nil {
					t.Fatal(err)
				}
				want(t, s.run(t, "upgrade", "check", "-f", file), tc.code, tc.want)
			})
		}
	}
}

func TestCommandsBesideGit(t *testing.T) {
	s := start(t)
	for manager, onServer := range map[string]bool{"argocd-controller": false, "kustomize-controller": true} {
		s.sync(t, manager, manifestOf(manager, `"storage":{"size":"1Gi"},"hibernate":true,"pvcDeletionPolicy":"Delete"`), onServer)
		before := s.get(t, manager).GetResourceVersion()
		want(t, s.run(t, "wake", manager), exit.Refused, manager+" will undo this change", "set spec.hibernate to false")
		want(t, s.run(t, "delete", manager, "--keep-data", "-y"), exit.Refused, `set spec.pvcDeletionPolicy to "Retain"`)
		if after := s.get(t, manager).GetResourceVersion(); after != before {
			t.Errorf("the Chroma was written: %s, then %s", before, after)
		}
		want(t, s.run(t, "wake", manager, "--force-conflicts"), exit.Fine, "note: "+manager+" will undo this change")
		want(t, s.run(t, "delete", manager, "--delete-data", "--dry-run=client"), exit.Fine, "remove the object")
	}
}

// An apply on the client also manages the defaults, but never restores them.
func TestDefaultIsNoConflict(t *testing.T) {
	s := start(t)
	s.sync(t, "argocd-controller", manifestOf("demo", `"storage":{"size":"1Gi"}`), false)
	want(t, s.run(t, "delete", "demo", "--delete-data", "-y"), exit.Fine, "deleted")
}

func TestImageOfReleasedPluginStaysChangeable(t *testing.T) {
	s := start(t)
	s.sync(t, "kustomize-controller", manifestOf("demo", `"storage":{"size":"1Gi"}`), true)
	s.sync(t, cluster.ManifestManager, manifestOf("demo", `"image":"`+repository+`1.5.8"`), true)
	want(t, s.run(t, "upgrade", "apply", "demo", "--image", "1.5.9", "--check-registry=false", "-y"), exit.Fine, "applied")
	if diff := cmp.Diff([]string{cluster.Manager}, managers(s.get(t, "demo"))); diff != "" {
		t.Errorf("the managers of the image: -want, +got:\n%s", diff)
	}
}
