//go:build e2e && gitops && linux

package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/dataset"
)

// TestGitOps tells one story under the real Argo CD and the real Flux, with the files of examples/gitops.
func TestGitOps(t *testing.T) {
	t.Run("Story", func(t *testing.T) {
		newScene(t, 0).pushCurl()
		withEachTool(t, tellStory)
	})
	t.Run("Application", func(t *testing.T) { withEachTool(t, syncApplication) })
	t.Run("Vald", func(t *testing.T) { withEachTool(t, syncVald) })
	t.Run("Claim", func(t *testing.T) {
		newScene(t, 0).useClaims()
		withEachTool(t, syncClaim)
	})
	t.Run("Chart", syncChart)
}

// withEachTool starts the tools anew, because Argo CD stops watching a kind whose definition is replaced. Each gets its own port.
func withEachTool(t *testing.T, play func(t *testing.T, tool gitTool, port string)) {
	t.Helper()
	s := newScene(t, 0)
	for i, tool := range []gitTool{s.startArgoCD(), s.startFlux()} {
		t.Run(tool.manager(), func(t *testing.T) { play(t, tool, strconv.Itoa(7101+i)) })
	}
}

// A synced namespace has its objects from a repository.
type synced struct {
	*scene

	tool gitTool
	git  gitRepository
}

// syncWith a tool. Suspend it before the test ends, or it restores what the test deletes.
func (s *scene) syncWith(tool gitTool) synced {
	return synced{scene: s, tool: tool, git: s.newGitRepository()}
}

func (n synced) start(want syncState) (details string) {
	n.Helper()
	revision := n.git.commit("Add the first objects")
	n.resume()
	return n.waitSync(n.tool, revision, want)
}

func (n synced) resume()  { n.tool.follow(n.scene, n.git.url, true) }
func (n synced) suspend() { n.tool.follow(n.scene, n.git.url, false) }

func (n synced) push(message string, want syncState) (details string) {
	n.Helper()
	return n.waitSync(n.tool, n.git.commit(message), want)
}

// A story has the Chroma of the example, with backups.
type story struct {
	synced

	c *chromaVictim
}

func tellStory(t *testing.T, tool gitTool, port string) {
	t.Parallel()
	s := newScene(t, 0)
	s.makeClass(s.namespace, "10Gi", 3)
	st := story{synced: s.syncWith(tool), c: newChromaVictim(newDisaster(s, kindChroma, "demo", port), "demo-rw")}
	defer st.suspend()
	st.firstSync()
	st.addAndRevokeTenant()
	st.refuseDowngrade()
	st.hibernate()
	st.compactAndRestore()
	st.loseNamespace()
	st.replaceAndRevokeLastToken()
}

// firstSync forgets the Secret of the backups at first.
func (st story) firstSync() {
	files, err := filepath.Glob(filepath.Join(st.root, "examples/gitops/application/*.yaml"))
	st.must(err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		st.must(err)
		st.git.write(filepath.Base(file), strings.ReplaceAll(string(text), "team-a", st.namespace))
	}
	st.git.replace("chroma.yaml", "  resources:\n", "  resources:\n    requests: {cpu: 20m, memory: 64Mi}\n")
	st.git.replace("chroma.yaml", "    size: 1Gi\n", "    size: 1Gi\n    storageClass: "+st.namespace+`
  backup: {schedule: "0 3 * * *", repositorySecret: {name: demo-backup}, keep: {daily: 7}}
`)
	st.says(st.shown(fine, "lint", st.git.folder), "No problems found")
	st.kubectl("delete", "secret", "demo-backup")
	st.says(st.start(syncDegraded), "demo")
	st.c.waitReason("BackupReady", "BackupNeedsSecret")

	st.git.writeObject("backup.yaml", st.c.files[0])
	st.push("Add the Secret of the backups", syncHealthy)
	st.queried("shop")
}

// queried expects that the Job of an application has found its record.
func (st story) queried(application string) {
	st.Helper()
	st.kubectl("wait", "--for=condition=Complete", "job/"+application, "--timeout=5m")
	st.says(st.kubectl("logs", "job/"+application), `"documents":[["A desk lamp"]]`)
}

func (st story) token(secret, key string) string {
	return st.kubectl("get", "secret", secret, "-o", `go-template={{index .data "`+key+`" | base64decode}}`)
}

// answers waits for the status that a token gets for a database.
func (st story) answers(token, tenant, database string, want int) {
	st.Helper()
	st.wait(fmt.Sprint("status ", want, " for ", database), 3*time.Minute, eachSecond(func() (string, bool) {
		collections, err := st.c.via("demo-rw", token).In(tenant, database).Collections(st.Context())
		if want == http.StatusOK {
			return fmt.Sprint(collections, err), len(collections) == 1
		}
		return fmt.Sprint(err), statusOfAnswer(err) == want
	}))
}

func (st story) addAndRevokeTenant() {
	asBlog := strings.NewReplacer("shop", "blog", "acme", "press")
	const shop = "    - {name: shop, tenant: acme, database: shop}\n"
	pod := st.pod("demo").UID
	st.git.write("blog.yaml", asBlog.Replace(st.git.read("shop.yaml")))
	st.git.replace("chroma.yaml", shop, shop+asBlog.Replace(shop))
	st.push("Add the blog", syncHealthy)
	st.queried("blog")
	blog := st.token("demo-client-blog", "CHROMA_TOKEN")
	st.answers(blog, "acme", "shop", http.StatusForbidden)

	st.says(st.shown(refused, "token", "revoke", "demo", "blog", "--yes"), "spec.access.clients")
	st.git.replace("chroma.yaml", asBlog.Replace(shop), "")
	st.git.git("rm", "--quiet", "blog.yaml")
	st.push("Remove the blog", syncHealthy)
	st.answers(blog, "press", "blog", http.StatusUnauthorized)
	st.answers(st.token("demo-issued-tokens", "system.admin"), "press", "blog", http.StatusOK)
	if st.pod("demo").UID != pod {
		st.Error("a client has restarted the server")
	}
}

func (st story) refuseDowngrade() {
	pod := st.pod("demo").UID
	st.git.replace("chroma.yaml", "1.5.9", "1.4.1")
	st.shown(refused, "upgrade", "check", "-f", filepath.Join(st.git.folder, "chroma.yaml"))
	st.push("Go back to an older version", syncDegraded)
	st.c.waitReason("UpgradeBlocked", "DowngradeChangesFormat")
	st.git.git("revert", "--no-commit", "HEAD")
	st.push("Revert", syncHealthy)
	if st.pod("demo").UID != pod {
		st.Error("the refused downgrade or its revert has replaced the Pod")
	}
}

func (st story) hibernate() {
	st.shown(fine, "hibernate", "demo", "--yes")
	st.c.waitReason("ServerReady", "Hibernated")
	st.git.replace("chroma.yaml", "metadata:\n  name: demo\n", "metadata:\n  name: demo\n  labels: {team: a}\n")
	st.push("Label the Chroma", syncHealthy)
	if got := st.chroma("demo"); got.Labels["team"] != "a" || got.Status.Phase != "Hibernated" {
		st.Fatalf("want a hibernated Chroma after the sync, got the labels %v and the phase %s", got.Labels, got.Status.Phase)
	}
	st.says(st.shown(fine, "wake", "demo", "--wait"), "undoes this change if the field is in Git")

	// Without the label, the commit would equal the cluster, and neither tool would apply it.
	st.git.replace("chroma.yaml", "{team: a}", "{team: b}")
	st.git.replace("chroma.yaml", "spec:\n", "spec:\n  hibernate: false\n")
	st.push("Keep the Chroma awake", syncHealthy)
	st.says(st.shown(refused, "hibernate", "demo", "--yes"), st.tool.manager()+" will undo this change", "set spec.hibernate to true")
}

func (st story) compactAndRestore() {
	admin := st.c.via("demo-rw", st.token("demo-issued-tokens", "system.admin"))
	st.c.data = dataset.Data{dataset.Default("plain"): st.c.data[dataset.Default("plain")]}
	st.must(st.c.data.Load(st.Context(), admin))
	st.shown(fine, "compact", "demo", "--yes", "--wait")
	st.c.waitReason("Compacted", "CompactErased")
	backup := st.c.backUp("BackupSucceeded")

	st.must(admin.DeleteCollection(st.Context(), "plain"))
	st.shown(fine, "restore", backup.Snapshot[:8], "--into=demo", "--replace", "--yes")
	st.push("Change nothing", syncHealthy)
	st.hasData()
}

// hasData uses the current tokens.
func (st story) hasData() {
	st.Helper()
	admin := st.token("demo-issued-tokens", "system.admin")
	st.answers(admin, "press", "blog", http.StatusOK)
	st.answers(st.token("demo-client-shop", "CHROMA_TOKEN"), "acme", "shop", http.StatusOK)
	st.wantData(st.c.via("demo-rw", admin), st.c.data)
}

// loseNamespace while the tool is suspended, as docs/guides/restore.md says. The same commit brings all back, with new tokens.
func (st story) loseNamespace() {
	old := st.token("demo-client-shop", "CHROMA_TOKEN")
	st.suspend()
	st.c.loseNamespace()
	st.resume()
	st.c.waitRestored("Restored")
	st.waitSync(st.tool, st.git.git("rev-parse", "HEAD"), syncHealthy)
	st.queried("shop")
	st.hasData()
	st.answers(old, "acme", "shop", http.StatusUnauthorized)
}

func (st story) replaceAndRevokeLastToken() {
	leaked := st.token("demo-client-shop", "CHROMA_TOKEN")
	st.git.replace("chroma.yaml", "database: shop}", "database: shop, rotation: 1}")
	st.push("Rotate the token", syncHealthy)
	st.answers(leaked, "acme", "shop", http.StatusUnauthorized)
	next := st.token("demo-client-shop", "CHROMA_TOKEN")
	st.answers(next, "acme", "shop", http.StatusOK)

	st.git.replace("chroma.yaml", "  access:\n    clients:\n    - {name: shop, tenant: acme, database: shop, rotation: 1}\n", "")
	st.push("Revoke the last client", syncHealthy)
	st.answers(next, "acme", "shop", http.StatusUnauthorized)
}

// syncApplication also expects that the tool, which compares every few seconds, finds nothing to correct.
func syncApplication(t *testing.T, tool gitTool, port string) {
	t.Parallel()
	s := newScene(t, 0)
	a, n := newShop(s, port), s.syncWith(tool)
	a.outlivesNamespace(func(file string) {
		n.git.write("shop.yaml", file)
		n.start(syncHealthy)
		versions := func() string {
			return s.kubectl("get", "chroma/demo", "deployment/shop", "-o", "jsonpath={.items[*].metadata.generation}") + " " +
				s.kubectl("get", "secret/demo-client-shop", "-o", "jsonpath={.metadata.resourceVersion}")
		}
		before, stop := versions(), s.meanwhile(func() error {
			// Flux is in progress during each comparison.
			if state, details := tool.state(s, ""); state == syncDegraded || strings.Contains(details, "OutOfSync") {
				return fmt.Errorf("%s: %s", state, details)
			}
			return nil
		})
		time.Sleep(40 * time.Second)
		stop()
		if diff := cmp.Diff(before, versions()); diff != "" {
			t.Errorf("the generations of the Chroma and the Deployment, and the version of the Secret: -before, +after:\n%s", diff)
		}
	}, n.suspend)
}

// syncVald refuses a change that would lose the vectors.
func syncVald(t *testing.T, tool gitTool, _ string) {
	v := newValdScene(t)
	n := v.syncWith(tool)
	defer n.suspend()
	n.git.writeObject("vald.yaml", v.manifestOf(v.spec))
	n.start(syncHealthy)
	v.waitServing()
	n.git.writeObject("vald.yaml", v.manifestOf(v.spec.With(atDimension, 64)))
	n.push("Change the dimension", syncDegraded)
	n.git.git("revert", "--no-commit", "HEAD")
	n.push("Revert", syncHealthy)
}

// syncClaim has its tokens in a plain Secret.
func syncClaim(t *testing.T, tool gitTool, _ string) {
	t.Parallel()
	s := newScene(t, 0)
	s.makeClass(s.namespace, "10Gi", 1)
	n := s.syncWith(tool)
	defer n.suspend()
	// As docs/guides/gitops.md says, Flux cannot wait for a claim, but for its XChroma.
	waitFor := func(objects ...any) {
		if checking, isFlux := tool.(flux); isFlux {
			checking.healthChecks = append([]any{}, objects...)
			n.tool = checking
		}
	}
	waitFor()
	tokens := values.Values{"apiVersion": "v1", "kind": "Secret"}.With("metadata.name", "tokens").With("data.admin", []byte(adminToken))
	n.git.writeObject("tokens.yaml", tokens.With("data.old", []byte("a token that leaves")))
	n.git.writeObject("chroma.yaml", values.Values(manifest("demo", "1.5.9", nil)).
		With("spec.storage.storageClass", s.namespace).With("spec.access.tokensSecret.name", "tokens"))
	n.start(syncHealthy)
	s.waitReady("demo", "1.5.9")
	pvc, composite := s.pvc("demo").UID, s.composite("demo")
	waitFor(map[string]any{"apiVersion": composite.GetAPIVersion(), "kind": composite.GetKind(), "name": composite.GetName()})
	n.resume()

	s.says(s.shown(unhealthy, "token", "revoke", "demo", "old", "--yes"), tool.manager(), "remove the key old")
	s.wait("the restored token", patience, eachSecond(func() (string, bool) {
		keys := s.kubectl("get", "secret", "tokens", "-o", "go-template={{range $key, $_ := .data}}{{$key}} {{end}}")
		return keys, keys == "admin old "
	}))
	n.git.writeObject("tokens.yaml", tokens)
	n.push("Revoke a token", syncHealthy)
	secret, err := s.get(s.Context(), kindOf("", "v1", "secrets", "Secret"), s.namespace, "tokens")
	s.must(err)
	if keys, _, _ := unstructured.NestedMap(secret.Object, "data"); len(keys) != 1 || keys["admin"] == nil {
		t.Errorf("want only the key admin, got %d keys", len(keys))
	}

	waitFor()
	n.resume()
	n.git.git("rm", "--quiet", "chroma.yaml")
	n.push("Remove the Chroma", syncHealthy)
	s.waitGone("demo")
	if diff := cmp.Diff(pvc, s.pvc("demo").UID); diff != "" {
		t.Errorf("the PVC after the pruning: -before, +after:\n%s", diff)
	}
}

// syncChart installs function-chroma with Argo CD, and removes it again.
func syncChart(t *testing.T) {
	s := newChartScene(t, 1)
	s.removeChart()
	s.kubectl("delete", "job", "function-chroma-delete", "-n", crossplaneNamespace) // As docs/guides/gitops.md says.
	argo := s.startArgoCD()
	argo.installChart(s)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.checkNeighbour()

	s.kubectl("delete", "chroma", "demo")
	application := []string{"application.argoproj.io/" + s.namespace, "-n", argo.namespace}
	s.kubectl(append([]string{
		"patch", "--type=json", "-p", `[{"op": "add", "path": "/metadata/finalizers/-", "value": "resources-finalizer.argocd.argoproj.io"}]`,
	}, application...)...)
	s.kubectl(append([]string{"delete", "--timeout=5m"}, application...)...)
	s.waitState("everything removed", patience, func() (string, bool) {
		seen := s.installedObjects()
		return seen, seen == ""
	})
}
