package root_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// logOfCopy is the log of a Job that has worked on one collection.
func logOfCopy(applied bool, one transfer.CollectionReport) string {
	one.Source = transfer.Path{Tenant: transfer.DefaultTenant, Database: transfer.DefaultDatabase, Name: "books"}
	one.Target = one.Source
	line, _ := json.Marshal(transfer.Report{Tenants: []string{transfer.DefaultTenant}, Collections: []transfer.CollectionReport{one}, Applied: applied})
	return "comparing books: 0 of 2000 records\n" + string(line) + "\n"
}

var copied = logOfCopy(true, transfer.CollectionReport{
	New: true, Searches: transfer.SearchesSame, Changes: []string{"The index changes from HNSW to SPANN."}, Records: 2000, Missing: 2000, Written: 2000,
})

func TestCopyJob(t *testing.T) {
	const far = "https://demo-rw.old.svc:8000"
	secret := func(s *fixture.Server) {
		s.AgentAddress = tenantsAgent(t, s)
		s.Add(fixture.Secret("old", map[string]string{"CHROMA_TOKEN": "s3cret-old", "ca.crt": "PEM", "CHROMA_HOST": "demo-rw"}))
	}
	of := func(reason, args, want string, code exit.Code, end *ending) jobCase {
		change := fixture.Change{Reason: reason, State: "tokens", Before: secret, Args: strings.Fields("copy --job " + args), Want: want, Code: code}
		if end != nil {
			change.Writes = 1
		}
		return jobCase{change, end}
	}
	cases := map[string]jobCase{
		"FromURL": of("The Job gets single keys of the user's Secret.",
			far+" demo --source-token-secret old --source-ca-secret old", "The copy is verified, but", exit.Fine, &ending{log: copied}),
		"AllFlags": of("The agent gets each choice.",
			"demo default/demo --tenant a --tenant b --database d --collection c --to-tenant t --to-database e --to-collection x "+
				"--rename-key $ref=ref --only-missing --delete --yes --dry-run --target-token-secret old:CHROMA_HOST -o yaml",
			"result: Compared", exit.Fine, &ending{log: logOfCopy(false, transfer.CollectionReport{})}),
		"TwoURLs": of("No Chroma tells the image.", far+" http://chroma.example.org --agent-image example.org/agent", "verified", exit.Fine, &ending{log: copied}),
		"NeedsYes": of("The Job cannot ask.", far+" demo", "use --yes", exit.Usage,
			&ending{code: 3, message: "it needs --yes", log: logOfCopy(false, transfer.CollectionReport{
				Records: 9, Different: 7, Examples: transfer.Examples{Different: []string{"a", "b\x1b[2J"}},
			})}),
		"Refused": of("The target lacks a feature.", far+" demo", "refused: It has sparse vectors.", exit.Refused,
			&ending{code: 3, message: "refused", log: logOfCopy(false, transfer.CollectionReport{New: true, Refusal: "It has sparse vectors."})}),
		"NotVerified": of("The record is named.", far+" demo", `failed: "a": the source cannot deliver it`,
			exit.Unhealthy, &ending{code: 4, message: "not verified", log: logOfCopy(true, transfer.CollectionReport{
				Records: 9, Missing: 9, Written: 6, Failed: 3, Failures: []transfer.Failure{{ID: "a", Cause: "the source cannot deliver it"}},
			})}),
		"Typo": of("The exit code is that without --job.", far+" demo --collection typo", "cannot select", exit.Usage,
			&ending{code: 3, message: `cannot select the collection "typo"`, log: `{"tenants":null,"collections":null}` + "\n"}),
		"Unchosen": of("The Job finds out whether the other tenants have collections.", "demo "+far+" --yes", "--yes --tenant=default_tenant", exit.Usage,
			&ending{code: 3, message: "other tenants", log: `{"tenants":null,"unchosen":["acme"],"collections":null}` + "\n"}),
		"Fails": of("An empty report is no result.", far+" demo", "the Job failed: the token is wrong",
			exit.Error, &ending{code: 1, message: "the token is wrong", log: `{"tenants":null,"collections":null}` + "\n"}),
		"FailsLater": of("A report without a failed record is no success.", far+" demo", "The copy is not verified.",
			exit.Error, &ending{code: 1, message: "cannot create the database", log: copied}),
		"NoReport":    of("Success needs a report.", far+" demo", "no report", exit.Error, &ending{log: "comparing\n"}),
		"Namespace":   of("No Secret is copied.", "old/demo demo", "--source-token-secret", exit.Usage, nil),
		"Context":     of("The Job has no kubeconfig.", "old demo --target-context other", "as a URL", exit.Usage, nil),
		"File":        of("The Job has no files of the user.", far+" demo --source-token-file token", "cannot read your files", exit.Usage, nil),
		"Localhost":   of("Docker is not in the Pod.", "http://localhost:8000 demo", "the Job itself", exit.Usage, nil),
		"NoSecret":    of("The Pod would wait for it.", far+" demo --source-token-secret none", "none does not exist", exit.Error, nil),
		"NoKey":       of("The Pod would wait for it too.", far+" demo --source-token-secret old:admin", "no key admin", exit.Error, nil),
		"SameName":    of("Both names are one Chroma.", "demo default/demo", "its own target", exit.Refused, nil),
		"SameService": of("The URL is that of the Chroma.", "http://demo-rw.default.svc.cluster.local:8000/ demo", "its own target", exit.Refused, nil),
	}
	cases["LaterAgent"] = of("Its exit code counts.", far+" demo", "The copy is not verified.",
		exit.Unhealthy, &ending{code: 4, message: "a new cause", log: copied})
	suspect := of("The Job learns of the damage.", "demo "+far+" --delete --yes", "the source is suspect",
		exit.Unhealthy, &ending{code: 4, log: logOfCopy(true, transfer.CollectionReport{
			Suspect: "its condition DataIntact reports IndexDamaged", Records: 9, Missing: 2, Written: 2, Different: 7, Kept: 7, Surplus: 1,
		})})
	suspect.Before = func(s *fixture.Server) { secret(s); reportDamage(s, "IndexDamaged", "books") }
	cases["Suspect"] = suspect
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestJobPrefersImageOfFunction(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
	installed(server)
	server.Fault = backupJobOf("Failed")
	for _, target := range []string{"demo", "http://b.example.org"} {
		fixture.Run(t, server, "", "copy", "--job", "http://a.example.org", target, "-n", "default")
	}
	for _, write := range server.Writes() {
		if !strings.Contains(write.Body, `"image":"example.org/function-chroma:v1"`) {
			t.Errorf("want the image of the revision, got %s", write)
		}
	}
	if got := len(server.Writes()); got != 2 {
		t.Errorf("want 2 Jobs, got %d", got)
	}
}

func TestJobIsFollowedThroughRetries(t *testing.T) {
	const name = "demo-copy-1767229200"
	created := parsed(`{apiVersion: batch/v1, kind: Job, metadata: {name: ` + name + `}, spec: {template: {spec: {containers: [{name: copy}]}}}}`)
	server, looks, reads := fixture.Serve(t, fixture.Load(t, "tokens")...), 0, 0
	with(`{apiVersion: v1, kind: Event, metadata: {namespace: default, name: e}, type: Warning, message: exceeded quota, involvedObject: {kind: Job, name: ` +
		name + `}}`)(server)
	with(`{apiVersion: v1, kind: Event, metadata: {namespace: default, name: a}, type: Warning, message: of another Job,
  lastTimestamp: "2026-01-01T00:30:00Z", involvedObject: {kind: Job, uid: other, name: ` + name + `}}`)(server)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case strings.HasSuffix(r.URL.Path, "/jobs/"+name):
			switch looks++; looks {
			case 2:
				server.Add(podOfJob(created, "a", ending{code: 137}))
			case 5:
				server.Add(podOfJob(created, "b", ending{}))
				return backupJobOf("Complete")(w, r)
			}
		case strings.HasSuffix(r.URL.Path, "-a/log"):
			if reads++; reads == 1 { // The connection breaks within a line.
				w.Header().Set("Content-Length", "100")
				_, _ = io.WriteString(w, "one\ntw")
			} else {
				_, _ = io.WriteString(w, "one\ntwo\n")
			}
			return true
		case strings.HasSuffix(r.URL.Path, "-b/log"):
			_, _ = io.WriteString(w, copied)
			return true
		}
		return false
	}
	got := fixture.Run(t, server, "", "copy", "--job", "http://old.example.org", "demo", "-n", "default")
	want := []string{
		"0s      waiting for the Pod of the Job: exceeded quota", "one", "1s      trying again: cannot read the log of Pod " + name + "-a: unexpected EOF", "two",
		"2s      Pod " + name + "-a has failed: its container ended with exit code 137 (Error)", "comparing books: 0 of 2000 records", "",
	}
	if diff := cmp.Diff(want, strings.Split(got.Err, "\n")[2:]); diff != "" || got.Code != exit.Fine {
		t.Errorf("-want, +got:\n%s\n%s", diff, got)
	}
}

func TestInterruptLeavesJob(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "tokens")...)
	server.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
		if strings.Contains(r.URL.Path, "/jobs/") {
			server.Interrupt()
		}
		return false
	}
	got := fixture.Run(t, server, "", "copy", "--job", "http://old.example.org", "demo", "-n", "default")
	if want := "To stop it: kubectl delete -n default job/demo-copy-"; got.Code != exit.Error || !strings.Contains(got.Err, want) || len(server.Writes()) != 1 {
		t.Errorf("want one write and %q, got %v and:\n%s", want, server.Writes(), got)
	}
}
