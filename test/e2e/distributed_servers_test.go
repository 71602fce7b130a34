//go:build e2e && linux

package e2e

import (
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const adminToken = "admin-5f1c9e7b2d"

// An installation is a distributed Chroma with its real servers, Postgres and an S3 server.
type installation struct {
	*scene

	// owner starts the processes, which must outlive a subtest.
	owner                   *scene
	stopPostgres, stopStore func()
}

// TestDistributedServers runs the real servers through a bad day. The steps build on each other.
//
//nolint:tparallel // The steps share one Chroma.
func TestDistributedServers(t *testing.T) {
	requireChromaImages(t)
	overlap(t, &nodePorts)
	s := newScene(t, 0)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	in.apply(values.Values(in.prepare(nil)).With("spec.distributed.profile", "Chart"))
	in.waitSettled(5 * time.Minute)
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"Profile", in.setProfile}, {"Tokens", in.useTokens}, {"Concurrency", in.queryConcurrently}, {"LargeRecord", in.writeLargeRecords},
		{"BadDay", in.surviveBadDay}, {"RestoredPostgres", in.restorePostgres},
	} {
		t.Run(step.name, func(t *testing.T) {
			in.scene = &scene{environment: world, T: t, namespace: s.namespace, unique: s.unique}
			step.run()
		})
	}
}

// TestDistributedExample applies the small installation, as its comment says. Then it adds TLS and a read-only token.
func TestDistributedExample(t *testing.T) {
	requireChromaImages(t)
	overlap(t, &nodePorts)
	in := newSceneIn(t, "vectors", 2)
	file := filepath.Join(in.root, "examples", "distributed-small", "installation.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`version: "\w+"`).ReplaceAll(text, []byte(`version: "`+in.pushChromaImages().Commit+`"`))
	file = filepath.Join(t.TempDir(), "installation.yaml")
	in.must(os.WriteFile(file, text, 0o600))
	for _, found := range regexp.MustCompile(`image: docker.io/(\S+)`).FindAllSubmatch(text, -1) {
		in.copyImages(string(found[1]))
	}
	in.kubectl("apply", "--server-side", "-f", file)
	in.secret("chroma-postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	in.secret("chroma-storage", map[string]any{"accessKeyId": "chroma", "secretAccessKey": storeSecret})
	in.chromaCommand(fine, "token", "create", "vectors", "admin", "--timeout=6m")
	in.chromaCommand(fine, "status", "vectors", "--watch", "--timeout=6m")
	in.waitCondition("vectors", "GatewayReady", "True", "GatewayAvailable")
	in.says(in.chromaCommand(fine, "check", "vectors"), "written, read and removed", "passes requests on")

	in.apply(tlsSecret(t, "certificate"))
	in.kubectl("patch", "chroma", "vectors", "--type=merge", "-p", `{"spec": {"access": {"tlsSecret": {"name": "certificate"}}}}`)
	in.chromaCommand(fine, "status", "vectors", "--watch", "--timeout=3m")
	in.kubectl("rollout", "status", "deployment/vectors-gateway", "--timeout=2m")
	in.says(in.chromaCommand(fine, "status", "vectors"), "https://rust-frontend-service.vectors.svc:8000")
	in.chromaCommand(fine, "token", "create", "vectors", "audit", "--read-only")
	token := in.kubectl("get", "secret", "chroma-tokens", "-o", `go-template={{index .data "reader.audit" | base64decode}}`)
	address := strings.TrimSuffix(in.config.Host, "/") + "/api/v1/namespaces/vectors/services/https:rust-frontend-service:8000/proxy"
	reader := client.NewVia(address, &http.Client{Transport: withToken{in.http.Transport, token}})
	_, reading := reader.Collections(t.Context())
	_, writing := reader.CreateCollection(t.Context(), client.Collection{Name: "refused"})
	if reading != nil || statusOfAnswer(writing) != http.StatusForbidden {
		t.Errorf("a read-only token over TLS: want a list and then 403, got %v and %v", reading, writing)
	}
	frontend := in.kubectl("get", "pods", "-l", "app=rust-frontend-service", "--sort-by=.metadata.creationTimestamp", "-o", "jsonpath={.items[-1].metadata.name}")
	metrics := in.kubectl("get", "--raw", "/api/v1/namespaces/vectors/pods/"+frontend+":8001/proxy/metrics")
	in.says(metrics, `chroma_request_duration_seconds_count{operation="create_collection",status="403"} 1`)
}

func requireChromaImages(t *testing.T) {
	t.Helper()
	if os.Getenv("E2E_DISTRIBUTED_IMAGES") == "" {
		t.Skip("E2E_DISTRIBUTED_IMAGES names no images of distributed Chroma") //nolint:forbidigo // Only the scheduled workflow has them.
	}
}

// pushChromaImages returns the newest version. The archives in a folder have no version, and count as the oldest.
func (s *scene) pushChromaImages() chart.Version {
	versions := distributed.Versions()
	version := versions[len(versions)-1]
	if filepath.IsAbs(os.Getenv("E2E_DISTRIBUTED_IMAGES")) {
		version = versions[0]
	}
	s.copyImages(version.Images("chromadb")...)
	return version
}

func (s *scene) copyImages(references ...string) {
	for _, reference := range references {
		repository, tag, _ := strings.Cut(reference, ":")
		image, err := readImage(os.Getenv("E2E_DISTRIBUTED_IMAGES"), repository, tag)
		if err == nil {
			_, err = pushTags(image, repository, tag)
		}
		if err != nil {
			s.Fatalf("cannot copy %s from E2E_DISTRIBUTED_IMAGES: %v", reference, err)
		}
	}
}

// install the Chroma demo, with more fields in its spec.
func (in *installation) install(more map[string]any) {
	in.apply(in.prepare(more))
	in.waitSettled(5 * time.Minute)
}

// prepare all that the Chroma demo needs, and return its manifest.
func (in *installation) prepare(more map[string]any) map[string]any {
	version := in.pushChromaImages()
	in.makeBucket()
	in.secret("postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	in.secret("bucket", map[string]any{"accessKeyId": storeKey, "secretAccessKey": storeSecret})
	in.secret("tokens", map[string]any{"admin": adminToken})
	manifest := in.distributedManifest(version.Commit)
	for _, value := range manifest["spec"].(map[string]any)["distributed"].(map[string]any) {
		if component, ok := value.(map[string]any); ok && component["resources"] != nil {
			component["resources"].(map[string]any)["limits"] = map[string]any{"cpu": "1"} // The memory limits are the chart's.
		}
	}
	maps.Copy(manifest["spec"].(map[string]any), more)
	return manifest
}

func (in *installation) waitSettled(limit time.Duration) {
	in.Helper()
	in.chromaCommand(fine, "status", "demo", "--watch", "--timeout", limit.String())
}

// client of a Service, as an application on the node.
func (in *installation) client(service, token string) *client.Client {
	transport := withToken{in.node.Transport(), token}
	return client.NewVia("http://"+in.addressOf(service)+":8000", &http.Client{Transport: transport, Timeout: 2 * time.Minute})
}

func (in *installation) admin() *client.Client { return in.client("rust-frontend-service", adminToken) }

// pastProxy returns a client of the frontend itself, which only its Pod can reach.
func (in *installation) pastProxy() *client.Client {
	port := strconv.Itoa(20_000 + mathrand.IntN(10_000))
	in.start(filepath.Join(in.binaries, "kubectl"), "--kubeconfig", filepath.Join(in.node.Folder(), "pki", "admin.kubeconfig"),
		"-n", in.namespace, "port-forward", "deployment/rust-frontend-service", port+":8002")
	direct := client.NewVia("http://127.0.0.1:"+port, &http.Client{Transport: in.node.Transport(), Timeout: 2 * time.Minute})
	in.waitState("a forwarded port", time.Minute, func() (string, bool) {
		err := direct.Heartbeat(in.Context())
		return fmt.Sprint(err), err == nil
	})
	return direct
}

func (in *installation) addressOf(service string) string {
	return in.kubectl("get", "service", service, "-o", "jsonpath={.spec.clusterIP}")
}

// collection creates one, and returns its ID.
func (in *installation) collection(name string) string {
	in.Helper()
	created, err := in.admin().CreateCollection(in.Context(), client.Collection{Name: name})
	in.must(err)
	return created.ID
}

func recordsPath(collection, verb string) string {
	return "/tenants/default_tenant/databases/default_database/collections/" + collection + "/" + verb
}

// batch returns ten new records, which a compactor waits for. The first has the ID "first" if it has a value.
func batch(value string) map[string]any {
	ids, embeddings, metadatas := make([]string, 10), make([][]float32, 10), make([]map[string]any, 10)
	for i := range ids {
		ids[i], embeddings[i], metadatas[i] = rand.Text(), embedding(i), map[string]any{"value": "short"}
	}
	if value != "" {
		ids[0], metadatas[0]["value"] = "first", value
	}
	return map[string]any{"ids": ids, "embeddings": embeddings, "metadatas": metadatas}
}

func (in *installation) add(via *client.Client, collection, value string) error {
	return via.Call(in.Context(), http.MethodPost, recordsPath(collection, "add"), batch(value), nil)
}

func (in *installation) deleteFirst(collection string) {
	in.Helper()
	in.must(in.admin().Call(in.Context(), http.MethodPost, recordsPath(collection, "delete"), map[string]any{"ids": []string{"first"}}, nil))
	in.must(in.add(in.admin(), collection, ""))
}

func (in *installation) waitIndexed(collection string) {
	in.Helper()
	admin := in.admin()
	in.wait("collection "+collection+" indexed", 3*time.Minute, func() (string, bool) {
		var status struct {
			Backlog int `json:"num_unindexed_ops"`
		}
		time.Sleep(time.Second)
		err := admin.Call(in.Context(), http.MethodGet, recordsPath(collection, "indexing_status"), nil, &status)
		return fmt.Sprint(status, err), err == nil && status.Backlog == 0
	})
}

// setProfile to the default on a running Chroma, with a collection that a compactor of an earlier release has given up.
func (in *installation) setProfile() {
	collection := in.collection("before")
	_, err := in.query("sysdb", "UPDATE collections SET compaction_failure_count = 5")
	in.must(errors.Join(err, in.add(in.admin(), collection, "")))
	in.waitIndexed(collection)
	in.must(in.add(in.admin(), collection, ""))

	in.kubectl("patch", "chroma", "demo", "--type=merge", "-p", `{"spec": {
		"access": {"tokensSecret": {"name": "tokens"}, "allowFrom": [{"podSelector": {}}]}, "gateway": {"replicas": 1},
		"distributed": {"profile": null, "frontend": {"replicas": 2}}}}`)
	in.waitSettled(8 * time.Minute)
	in.waitCondition("demo", "GatewayReady", "True", "GatewayAvailable")
	if count, err := in.admin().Count(in.Context(), collection); count != 20 {
		in.Errorf("want 20 records with the profile, got %d: %v", count, err)
	}
	// All later Pods must pass this level.
	in.kubectl("label", "namespace", in.namespace, "pod-security.kubernetes.io/enforce=restricted")
	in.says(in.kubectl("get", "networkpolicies,poddisruptionbudgets", "-o", "name"),
		"/chroma-components", "/demo-access", "/query-service", "/compaction-service", "/rust-frontend-service", "/demo-gateway")
	logs := in.kubectl("logs", "-l", "app in (query-service, rust-log-service, rust-frontend-service)", "--tail=-1")
	const faint = "\x1b[2m" // It begins a line of the log. The frontend's banner has other colours, whatever the settings are.
	for _, unwanted := range []string{faint, " TRACE ", " DEBUG ", "ExportError"} {
		if strings.Contains(logs, unwanted) {
			in.Errorf("the logs have %q", unwanted)
		}
	}
}

func statusOfAnswer(err error) int {
	if answer, ok := errors.AsType[*client.Error](err); ok {
		return answer.Status
	}
	return 0
}

func (in *installation) useTokens() {
	for _, service := range []string{"rust-frontend-service", "demo-server"} {
		if _, err := in.client(service, "wrong").Collections(in.Context()); statusOfAnswer(err) != http.StatusUnauthorized {
			in.Errorf("Service %s without a token: want 401, got %v", service, err)
		}
	}
	in.says(in.chromaCommand(fine, "check", "demo"), "written, read and removed")
	in.chromaCommand(fine, "token", "create", "demo", "shop", "--tenant", "acme", "--secret", "shop")
	token := in.kubectl("get", "secret", "shop", "-o", `go-template={{index .data "CHROMA_TOKEN" | base64decode}}`)
	shop := in.client("rust-frontend-service", token).In("acme", "default_database")
	own, err := shop.CreateCollection(in.Context(), client.Collection{Name: "own"})
	in.must(err)
	_, err = shop.Count(in.Context(), own.ID)
	in.must(err)
	// Chroma itself does not compare the tenant in this path with that of the collection.
	foreign := "/tenants/acme/databases/default_database/collections/" + in.collection("foreign") + "/fork_count"
	if err := shop.Call(in.Context(), http.MethodGet, foreign, nil, nil); statusOfAnswer(err) != http.StatusNotFound {
		in.Errorf("the collection of another tenant: want 404, got %v", err)
	}
	in.chromaCommand(fine, "token", "revoke", "demo", "shop", "--yes")
}

func (in *installation) queryConcurrently() {
	collection, admin := in.collection("popular"), in.admin()
	in.must(in.add(admin, collection, ""))
	var group sync.WaitGroup
	failures := make([]error, 100)
	for i := range failures {
		group.Go(func() {
			query := map[string]any{"query_embeddings": [][]float32{embedding(i)}, "n_results": 3}
			failures[i] = admin.Call(in.Context(), http.MethodPost, recordsPath(collection, "query"), query, nil)
		})
	}
	group.Wait()
	in.must(errors.Join(failures...))
}

func (in *installation) writeLargeRecords() {
	largest, stalled, tooLarge := in.collection("largest"), in.collection("stalled"), strings.Repeat("x", 9_000_000)
	in.must(in.add(in.admin(), largest, tooLarge[:4<<20-100]))
	if err := in.add(in.admin(), stalled, tooLarge); statusOfAnswer(err) != http.StatusBadRequest {
		in.Errorf("a value of 9 MB: want 400 from the proxy, got %v", err)
	}
	in.must(in.add(in.pastProxy(), stalled, tooLarge))
	// Chroma can overlook a slow write until the next one: it marks the collection for the compactors before the write is in its log.
	in.must(in.add(in.admin(), stalled, ""))
	in.waitIndexed(largest)
	in.wait("a stalled collection in the status", 4*time.Minute, func() (string, bool) {
		found := in.chroma("demo").Status.StalledCollections
		return fmt.Sprint(found), len(found) == 1 && found[0].ID == stalled
	})
	in.says(in.waitCondition("demo", "Indexing", "False", "IndexingStalled"), stalled)
	in.says(in.chromaCommand(fine, "status", "demo"), "default_tenant/default_database/stalled", "20 writes not indexed")
	in.deleteFirst(stalled)
	in.waitIndexed(stalled)
}

// restorePostgres to an earlier time, as a managed Postgres does.
func (in *installation) restorePostgres() {
	collection := in.collection("restored")
	postgres := "postgres://postgres:" + postgresPassword + "@" + postgresHost + "/sysdb"
	dump := in.inside("", "pg_dump", "--clean", "--schema=public", postgres)
	in.must(in.add(in.admin(), collection, ""))
	in.waitIndexed(collection)
	latest := in.inside("", "pg_dump", "--clean", "--schema=public", postgres)
	in.inside(dump, "psql", "--quiet", "--single-transaction", postgres)
	in.says(in.waitUnready("PostgresOutdated"), collection)
	in.inside(latest, "psql", "--quiet", "--single-transaction", postgres)
	in.waitCondition("demo", "ServerReady", "True", "ComponentsReady")
}

// waitUnready for the two minutes that the docs promise, and return the message.
func (in *installation) waitUnready(reason string) (message string) {
	in.Helper()
	in.wait("Ready=False with "+reason, 2*time.Minute, func() (string, bool) {
		object, err := in.get(in.Context(), kindChroma, in.namespace, "demo")
		if err != nil {
			return err.Error(), false
		}
		ready, _, _ := conditionOf(object, "Ready")
		var got string
		_, got, message = conditionOf(object, "ServerReady")
		return ready + " " + got, ready == "False" && got == reason
	})
	return message
}
