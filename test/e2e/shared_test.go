//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A landlord runs one Chroma for the tenants acme and press, and may edit only its namespace.
type landlord struct{ *scene }

const asLandlord = "--as=landlord"

// TestSharedChroma follows the page on teams: a deleted collection comes back, and a team leaves.
func TestSharedChroma(t *testing.T) {
	overlap(t, &nodePorts)
	l := landlord{newScene(t, 6)}
	if l.node == nil {
		skip.CannotRunf(t, "the store for the backups runs on the node, and the test reads the volume")
	}
	for _, role := range []string{"edit", "function-chroma:edit"} {
		l.kubectl("create", "rolebinding", role, "--clusterrole="+role, "--user=landlord")
	}
	l.startStore()
	folder := l.createBackupSecret()
	l.applyWith("acme", "press")
	l.waitReady("demo", "1.5.9")
	for _, tenant := range []string{"acme", "press"} {
		l.wait("a handbook", patience, eachSecond(func() (string, bool) {
			err := l.add(tenant, "old", 500)
			return fmt.Sprint(err), err == nil
		}))
	}
	l.waitSaved("demo")
	l.bringsBackCollection()
	l.cleansUpAfterInterruption()
	l.removesTeam(folder)
}

func (l landlord) applyWith(tenants ...string) {
	l.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		var clients []any
		for _, tenant := range tenants {
			clients = append(clients, map[string]any{"name": tenant, "tenant": tenant, "database": "wiki"})
		}
		spec["access"] = map[string]any{"clients": clients}
		spec["backup"] = map[string]any{"schedule": dailyLater, "repositorySecret": map[string]any{"name": "demo-backup"}, "continuous": map[string]any{}}
	}))
}

// clientOf a tenant has its limited token.
func (l landlord) clientOf(tenant string) *client.Client {
	token := l.kubectl("get", "secret", "demo-client-"+tenant, "-o", `go-template={{index .data "CHROMA_TOKEN" | base64decode}}`)
	address := l.kubectl("get", "service", "demo-rw", "-o", "jsonpath={.spec.clusterIP}")
	return client.NewVia("http://"+address+":8000", &http.Client{Transport: withToken{l.node.Transport(), token}, Timeout: time.Minute}).In(tenant, "wiki")
}

// add records to the handbook of a tenant, which it creates if necessary.
func (l landlord) add(tenant, prefix string, count int) error {
	server, records := l.clientOf(tenant), client.Records{}
	collection, err := server.Collection(l.Context(), "handbook")
	if statusOfAnswer(err) == http.StatusNotFound {
		collection, err = server.CreateCollection(l.Context(), client.Collection{Name: "handbook"})
	}
	if err != nil {
		return err
	}
	for i := range count {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(prefix, "-", i)), append(records.Embeddings, embedding(i))
		records.Documents = append(records.Documents, new("secret-of-"+tenant))
	}
	return server.Upsert(l.Context(), collection.ID, records)
}

// records of each tenant, as status shows them.
func (l landlord) wantRecords(want map[string]int64) {
	l.Helper()
	status, got := v1.Status{}, map[string]int64{}
	l.must(json.Unmarshal([]byte(l.chromaCommand(fine, "status", "demo", "-o=json", asLandlord)), &status))
	for _, tenant := range status.Volume.Tenants {
		got[tenant.Name] = tenant.Records
	}
	if diff := cmp.Diff(want, got); diff != "" {
		l.Errorf("the records of the tenants: -want, +got:\n%s", diff)
	}
}

// bringsBackCollection with two commands, while the application creates it again and writes to it.
func (l landlord) bringsBackCollection() {
	time.Sleep(time.Second) // The log has only whole seconds.
	l.must(l.clientOf("acme").DeleteCollection(l.Context(), "handbook"))
	var written atomic.Int64
	stop := l.meanwhile(func() error {
		return l.add("acme", fmt.Sprint("new-", written.Add(1)), 1)
	})
	history := l.shown(fine, "history", "demo", "--tenant=acme", asLandlord)
	l.says(history, "500 with the collection")
	command := strings.Fields(regexp.MustCompile(`kubectl chroma (restore .*)`).FindString(history))
	began := time.Now()
	l.says(l.shown(fine, append(command[2:], asLandlord)...), "Wrote 500 records", "verified", "and its PVC are deleted")
	l.logf("RESULT the collection is back after %.0f s", time.Since(began).Seconds())
	stop()
	l.wantRecords(map[string]int64{"acme": 500 + written.Load(), "press": 500})
	l.wantNothingLeft()
	l.says(l.shown(misused, "restore", "--at="+command[4], "--into=demo", "--collection=handbook", "--only-missing", asLandlord), "--tenant press --database wiki")
	l.wantNothingLeft()
}

func (l landlord) wantNothingLeft() {
	l.Helper()
	l.wait("the end of the temporary Chroma", patience, eachSecond(func() (string, bool) {
		left := l.kubectl("get", "chromas,pvc,jobs,pods", "-o", "name")
		return left, !regexp.MustCompile(`/demo-at-`).MatchString(left)
	}))
}

// cleansUpAfterInterruption by Ctrl-C, and by a kill, after which only the deadline of the Job is left.
func (l landlord) cleansUpAfterInterruption() {
	program, err := l.pluginProgram(l.Context())
	l.must(err)
	for _, signal := range []string{"INT", "KILL"} {
		l.must(l.shell(`set -m; ` + program + ` restore --at=5s --into=demo --only-missing ` + asLandlord + ` >/dev/null 2>&1 &
			until kubectl get pvc -o name | grep -q /demo-at-; do kill -0 $!; sleep 0.5; done
			kill -` + signal + ` $!; wait $! || true`))
		if signal == "KILL" {
			timer := strings.TrimSpace(l.kubectl("get", "jobs", "-l", "chroma.chromadotnet.org/temporary", "-o", "name"))
			l.kubectl("wait", "chroma/"+strings.TrimPrefix(timer, "job.batch/"), "--for=condition=Ready", "--timeout=3m")
			l.kubectl("patch", timer, "-p", `{"spec": {"activeDeadlineSeconds": 1}}`)
		}
		l.wantNothingLeft()
	}
}

// removesTeam with the commands of the manual. The folder has the file backup.env.
func (l landlord) removesTeam(folder string) {
	l.applyWith("acme")
	l.kubectl("wait", "--for=delete", "secret/demo-client-press", "--timeout=2m")
	steps := l.documented("tenants.md", "Remove a team")
	inRepository := func() string {
		return l.inside("", "sh", "-ec", `cd "$0"; set -a; . ./backup.env; set +a
			for id in $("$1" --no-cache list snapshots); do "$1" --no-cache dump "$id" /; done | grep -aoh 'secret-of-\(acme\|press\)' | sort -u`,
			folder, os.Getenv("RESTIC"))
	}
	l.says(inRepository(), "secret-of-press")
	l.must(l.shell("cd " + folder + "\n" + strings.ReplaceAll(steps[0]+steps[1], "compact demo", "compact demo --yes")))
	l.must(l.shell("cd " + folder + "\nsed -i '/^RESTIC_REPOSITORY/s/$/-2/' backup.env\n" + strings.Join(steps[2:], "")))
	if diff := cmp.Diff([]string{"secret-of-acme"}, strings.Fields(inRepository())); diff != "" {
		l.Errorf("the texts in the new repository: -want, +got:\n%s", diff)
	}
	if files := l.filesWith("demo", "secret-of-press"); len(files) > 0 {
		l.Errorf("the team's documents are still in %v", files)
	}
	l.must(l.add("acme", "later", 1))
	l.waitSaved("demo")
	l.says(l.shown(fine, "status", "demo", "--verbose", asLandlord), "Tenants")
	l.shown(fine, "check", "demo", asLandlord)
}
