//go:build e2e && linux

package e2e

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// TestDistributedServersWithIdentity runs without keys of the bucket. The test plays the webhook and the token service
// of a cloud.
func TestDistributedServersWithIdentity(t *testing.T) {
	requireChromaImages(t)
	overlap(t, &nodePorts)
	s := newScene(t, 0)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	s.kubectl("create", "serviceaccount", "cloud")
	demo := in.prepare(map[string]any{"serviceAccountName": "cloud"})
	spec := section(demo, "spec", "distributed")
	delete(section(spec, "objectStorage", "s3"), "credentialsSecret")
	const cloud = cluster.Address + ":7072"
	script := filepath.Join(s.root, "test", "e2e", "distributed_cloud.py")
	s.start("python3", script, cloud, in.requireTLS(spec), storeKey, storeSecret)
	authority := s.kubectl("get", "secret", "authority", "-o", `jsonpath={.data.ca\.crt}`)
	s.must(s.applyText(t.Context(), fmt.Appendf(nil, identityWebhook, cloud, authority, s.namespace)))
	defer s.kubectl("delete", "mutatingwebhookconfiguration", "identity")
	in.apply(demo)
	in.waitSettled(5 * time.Minute)
	in.wantRouting(map[string]bool{"default": false, "cloud": true})
	books := in.collection("books")
	in.must(in.add(in.admin(), books, ""))
	in.waitIndexed(books)
	if count, err := in.admin().Count(t.Context(), books); count != 10 {
		t.Errorf("want 10 records, got %d: %v", count, err)
	}
}

const identityWebhook = `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: identity}
webhooks:
- name: identity.example.org
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {url: "https://%s/admit", caBundle: %s}
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
`

// requireTLS gives Postgres and the bucket a certificate of a private authority, and lets a spec verify it.
func (in *installation) requireTLS(spec map[string]any) (certificates string) {
	_, as, folder := in.postgres()
	in.inside(`cd `+folder+`/data
		issue() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }
		issue -subj /CN=authority -keyout ca.key -out ca.crt
		issue -subj /CN=server -keyout server.key -out server.crt -CA ca.crt -CAkey ca.key \
			-addext basicConstraints=CA:FALSE -addext subjectAltName=IP:`+cluster.Address+`
		echo ssl=on >>postgresql.conf
		sed -i '1i hostnossl all chroma 0.0.0.0/0 reject' pg_hba.conf`, append(as, "sh", "-e")...)
	_, err := in.query("postgres", "SELECT pg_reload_conf()")
	in.must(err)
	in.secret("authority", map[string]any{"ca.crt": in.inside("", "cat", folder+"/data/ca.crt")})

	// The first server of these files stays, for the backups.
	address, files := cluster.Address+":7443", "/run/"+in.namespace+"-store"
	in.start(filepath.Join(in.binaries, "versitygw"), "--port", address, "--access", storeKey, "--secret", storeSecret,
		"--cert", folder+"/data/server.crt", "--key", folder+"/data/server.key", "--quiet",
		"posix", "--sidecar", files+"/sidecar", files+"/buckets")
	secret := map[string]any{"name": "authority"}
	maps.Copy(section(spec, "postgres"), map[string]any{"sslMode": "verify-full", "caSecret": secret})
	maps.Copy(section(spec, "objectStorage", "s3"), map[string]any{"endpoint": "https://" + address, "caSecret": secret})
	return folder + "/data"
}

// wantRouting checks which ServiceAccounts may write the MemberLists.
func (in *installation) wantRouting(accounts map[string]bool) {
	in.Helper()
	for account, allowed := range accounts {
		// The exit code of "no" is 1.
		got, _ := in.run(in.Context(), nil, "kubectl", "auth", "can-i", "patch", "memberlists.chroma.cluster",
			"--namespace="+in.namespace, "--as=system:serviceaccount:"+in.namespace+":"+account)
		if want := map[bool]string{true: "yes", false: "no"}[allowed]; strings.TrimSpace(got) != want {
			in.Errorf("may ServiceAccount %s write the MemberLists? Want %s, got %s", account, want, got)
		}
	}
}
