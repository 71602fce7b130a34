//go:build e2e && linux

package e2e

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newSmallInstallation returns the manifest of a Chroma with one Pod of each component.
func newSmallInstallation(t *testing.T) (*installation, values.Values) {
	t.Helper()
	requireChromaImages(t)
	overlap(t, &nodePorts)
	s := newScene(t, 0)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	return in, values.Values(in.prepare(nil)).
		With("spec.distributed.queryService.replicas", 1).With("spec.distributed.compactionService.replicas", 1)
}

// TestDistributedStores loses the bucket of the real servers, whose Postgres accepts only TLS.
func TestDistributedStores(t *testing.T) {
	in, file := newSmallInstallation(t)
	in.createBackupSecret()
	file = file.With("spec.distributed.postgres.sslMode", "verify-full").With("spec.backup", map[string]any{
		"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"},
	})
	in.secret("authority", map[string]any{"ca.crt": in.demandPostgresTLS()})
	in.execute("sysdb", "CREATE SCHEMA metric_helpers")
	in.apply(file)
	in.says(in.waitCondition("demo", "PostgresReady", "False", "TLSFailed"), "caSecret")
	file = file.With("spec.distributed.postgres.caSecret.name", "authority")
	in.apply(file)
	in.says(in.waitCondition("demo", "PostgresReady", "False", "DatabaseNotEmpty"), "metric_helpers")
	in.execute("sysdb", "DROP SCHEMA metric_helpers")
	in.waitCondition("demo", "PostgresReady", "True", "CheckPassed")
	in.waitSettled(8 * time.Minute)

	collection := in.collection("docs")
	records := in.forkWhileReady(collection)
	function := map[string]any{"name": "counter", "function_id": "record_counter", "output_collection": "counts"}
	in.must(in.admin().Call(t.Context(), http.MethodPost, recordsPath(in.collection("input"), "functions/attach"),
		function, nil))
	in.chromaCommand(fine, "backup", "create", "demo", "--wait")
	in.loseBucket(collection, records)

	// As the condition says.
	in.chromaCommand(fine, "backup", "list", "demo")
	in.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes")
	in.kubectl("wait", "pods", "-l", "app", "--for=delete", "--timeout=3m")
	in.execute("postgres", "DROP DATABASE sysdb (FORCE)", "CREATE DATABASE sysdb OWNER chroma")
	in.changeBucket(emptyBucket)
	in.apply(file)
	in.waitSettled(8 * time.Minute)
	in.says(in.waitCondition("demo", "DataRestored", "True", "Restored"), `attached function "counter"`)
	restored, err := in.query("sysdb", "SELECT id FROM collections WHERE name = 'docs'")
	in.must(err)
	in.waitCount(restored[0], records)
	in.deleteNamespace()
}

func (in *installation) execute(database string, statements ...string) {
	in.Helper()
	for _, statement := range statements {
		_, err := in.query(database, statement)
		in.must(err)
	}
}

// demandPostgresTLS of the user chroma, and return the self-signed certificate.
func (in *installation) demandPostgresTLS() string {
	_, as, folder := in.postgres()
	in.inside("", append(as, "sh", "-ec", `cd "$0"; umask 077; sed -i '1i hostnossl all chroma all reject' pg_hba.conf
		openssl req -x509 -nodes -subj /CN=postgres -addext "subjectAltName=IP:$1" -keyout server.key -out server.crt`,
		folder+"/data", postgresHost)...)
	in.execute("postgres", "ALTER SYSTEM SET ssl = on", "SELECT pg_reload_conf()")
	return in.inside("", "cat", folder+"/data/server.crt")
}

// forkWhileReady writes, forks and deletes for three checks, and returns the number of records.
func (in *installation) forkWhileReady(collection string) (records int) {
	admin := in.admin()
	for began := time.Now(); time.Since(began) < 100*time.Second; time.Sleep(5 * time.Second) {
		in.must(in.add(admin, collection, ""))
		records += 10
		name := map[string]string{"new_name": fmt.Sprint("fork-", records)}
		in.must(admin.Call(in.Context(), http.MethodPost, recordsPath(collection, "fork"), name, nil))
		if records > 30 {
			in.must(admin.DeleteCollection(in.Context(), fmt.Sprint("fork-", records-20)))
		}
		if status := in.chroma("demo").Status; len(status.LostCollections)+len(status.OutdatedCollections) > 0 {
			in.Fatalf("a false alarm: lost %v, outdated %v", status.LostCollections, status.OutdatedCollections)
		}
	}
	return records
}

// emptyBucket also removes what the store knows of the objects. Otherwise it would refuse to create them again.
const emptyBucket = `rm -rf "$0"/*/; cd "$0/../../sidecar/${0##*/}"; ls | grep -vx meta | xargs rm -rf`

// changeBucket runs a script on the folder of the bucket, while the store is stopped.
func (in *installation) changeBucket(script string) {
	in.stopStore()
	in.inside("", "sh", "-ec", script, filepath.Join(in.bucketFolder(), bucket))
	in.stopStore = in.startStore()
}

func (in *installation) loseBucket(collection string, records int) {
	in.waitIndexed(collection)
	in.changeBucket(`cp -a "$0" "$0-older"`)
	in.must(in.add(in.admin(), collection, ""))
	in.waitIndexed(collection)
	in.changeBucket(`mv "$0" "$0-latest"; mv "$0-older" "$0"`)
	in.says(in.waitUnready("BucketOutdated"), collection, "restores its latest backup")
	in.says(in.chromaCommand(unhealthy, "check", "demo", "--write=false"), "BucketOutdated")
	in.changeBucket(`cp -a "$0-latest/." "$0"`)
	in.waitCondition("demo", "ServerReady", "True", "ComponentsReady")
	in.waitCount(collection, records+10)
	in.changeBucket(emptyBucket)
	in.waitUnready("BucketOutdated")
}

func (in *installation) waitCount(collection string, want int) {
	in.Helper()
	admin := in.admin()
	in.wait(fmt.Sprint(want, " records"), time.Minute, func() (string, bool) {
		got, err := admin.Count(in.Context(), collection)
		return fmt.Sprint(got, err), got == want
	})
}

// TestDistributedUpgrade takes indexed and unindexed records from the oldest version to the newest. Then it rotates the
// credentials as the guide says.
func TestDistributedUpgrade(t *testing.T) {
	in, file := newSmallInstallation(t)
	versions := distributed.Versions()
	oldest, newest := versions[0], versions[len(versions)-1]
	in.copyImages(append(oldest.Images("chromadb"), newest.Images("chromadb")...)...)
	in.apply(file.With("spec.distributed.version", oldest.Commit))
	in.waitSettled(8 * time.Minute)
	collection := in.collection("docs")
	in.must(in.add(in.admin(), collection, "deleted"))
	in.waitIndexed(collection)
	first := map[string]any{"ids": []string{"first"}}
	in.must(in.admin().Call(t.Context(), http.MethodPost, recordsPath(collection, "delete"), first, nil))

	for i, change := range []func(){
		func() { in.apply(file.With("spec.distributed.version", newest.Commit)) }, in.rotateCredentials,
	} {
		change()
		in.waitSettled(10 * time.Minute)
		in.waitCount(collection, 9+10*i)
		in.must(in.add(in.admin(), collection, ""))
		in.waitIndexed(collection)
	}
	if got := in.chroma("demo").Status.Version; got != newest.Commit {
		t.Errorf("want version %s, got %s", newest.Commit, got)
	}
}

// TestDistributedNamespace deletes it after the function has corrected the policies of an earlier release.
func TestDistributedNamespace(t *testing.T) {
	in := &installation{scene: newScene(t, 0)}
	if in.node == nil {
		skip.CannotRunf(t, "Postgres and the S3 server need the node of the tests")
	}
	in.startPostgres()
	in.startStore()
	in.makeBucket()
	in.pushComponents()
	in.secret("postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	in.secret("bucket", map[string]any{"accessKeyId": storeKey, "secretAccessKey": storeSecret})
	in.apply(in.distributedManifest(distributed.Versions()[0].Commit))
	in.waitCondition("demo", "Migrated", "True", "MigrationComplete")
	lists := func() string { return in.kubectl("get", "memberlists", "-o", "jsonpath={.items[*].metadata.uid}") }
	before := lists()
	const object = "objects.kubernetes.m.crossplane.io/query-service-memberlist"
	in.kubectl("patch", object, "--type=merge", "-p", `{"spec": {"managementPolicies": ["Observe", "Create", "Delete"]}}`)
	in.waitState("the corrected policies", time.Minute, func() (string, bool) {
		policies := in.kubectl("get", object, "-o", "jsonpath={.spec.managementPolicies}")
		return policies, !strings.Contains(policies, "Delete")
	})
	if after := lists(); after != before || before == "" {
		t.Errorf("want the MemberLists %q, got %q", before, after)
	}
	in.deleteNamespace()
}

func (in *installation) deleteNamespace() {
	in.kubectl("delete", "namespace", in.namespace, "--wait=false")
	in.wait("the namespace gone", 5*time.Minute, func() (string, bool) {
		time.Sleep(3 * time.Second)
		output, _ := in.tryKubectl("get", "namespace", in.namespace, "-o", "name")
		return output, strings.Contains(output, "NotFound")
	})
}

// rotateCredentials has a second user of Postgres, so that the running sysdb can still connect.
func (in *installation) rotateCredentials() {
	const name, secret = "second", "R0tated~5c1d"
	in.execute("postgres", "CREATE ROLE second LOGIN PASSWORD '"+secret+"' IN ROLE chroma",
		"ALTER ROLE second SET role = chroma")
	in.inside("", filepath.Join(in.binaries, "versitygw"), "admin", "--access", storeKey, "--secret", storeSecret,
		"--endpoint-url", storeEndpoint, "create-user", "--access", name, "--secret", secret, "--role", "admin")
	in.secret("postgres", map[string]any{"username": name, "password": secret})
	in.secret("bucket", map[string]any{"accessKeyId": name, "secretAccessKey": secret})
	in.chromaCommand(fine, "restart", "demo", "--yes", "--wait", "--timeout=10m")
	in.execute("postgres", "ALTER ROLE chroma NOLOGIN")
	if old, err := in.query("postgres", "SELECT pid FROM pg_stat_activity WHERE usename = 'chroma'"); len(old) > 0 {
		in.Errorf("the old user still has the connections %v: %v", old, err)
	}
}
