package distributed_test

import (
	"encoding/pem"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func withoutKeys(c *cluster) {
	delete(c.spec()["objectStorage"].(map[string]any)["s3"].(map[string]any), "credentialsSecret")
}

func TestConditionsNameTheCause(t *testing.T) {
	skip.Below(t, level.Merge)
	type steps = []func(*cluster)
	healthy := func(c *cluster) { c.checks.Catalog = &distributed.Catalog{} }
	stalled := func(c *cluster) {
		c.checks.Catalog = &distributed.Catalog{Stalled: []v1alpha1.CollectionReference{{ID: collectionID}}}
	}
	unread := func(c *cluster) { c.checks.Catalog, c.checks.CatalogUnread = nil, true }
	withoutLogs := func(c *cluster) { c.checks.Catalog = &distributed.Catalog{BacklogsUnread: true} }
	ofChart := func(c *cluster) { c.spec()["profile"] = "Chart" }
	recorded := func(c *cluster) { c.checks.Database, c.checks.Revision = "7/sysdb", "20260810120000" }
	upgraded := func(c *cluster) { c.checks.Database = "8/sysdb" }
	emptied := func(c *cluster) { c.checks.Database, c.checks.Revision = "8/sysdb", "" }
	private := func(c *cluster) { c.spec()["postgres"].(map[string]any)["caSecret"] = map[string]any{"name": "ca"} }
	noPEM := func(c *cluster) { c.secret("ca", map[string]string{"ca.crt": "text"}) }
	for name, tc := range map[string]struct {
		steps        steps
		of           finding.ConditionType
		status, text string
	}{
		"StalledWithChart":     {steps{ofChart, stalled}, finding.Indexing, "False", `{"profile":"Production"}`},
		"Stalled":              {steps{stalled}, finding.Indexing, "False", "keep trying. The compactors request 200m"},
		"Unread":               {steps{healthy, unread}, finding.Indexing, "Unknown", "cannot read the collections"},
		"LogsUnread":           {steps{healthy, withoutLogs}, finding.Indexing, "Unknown", "cannot tell whether indexing works"},
		"StalledAndLogsUnread": {steps{stalled, withoutLogs}, finding.Indexing, "False", collectionID},
		"StalledAndUnread":     {steps{stalled, unread}, finding.Indexing, "", ""}, // Crossplane keeps the condition.
		"MajorUpgrade":         {steps{recorded, upgraded}, finding.UpgradeBlocked, "True", "A major upgrade"},
		"ChecksGoOn":           {steps{recorded, healthy, upgraded, stalled}, finding.Indexing, "False", collectionID},
		"EmptyPostgres":        {steps{recorded, emptied}, finding.UpgradeBlocked, "True", "restore Postgres first"},
		"NoKeys":               {steps{withoutKeys}, finding.ObjectStorageReady, "Unknown", "does not notice"},
		"NoCA":                 {steps{private}, finding.PostgresReady, "False", "generic ca -n vectors --from-file=ca.crt="},
		"NoPEM":                {steps{private, noPEM}, finding.PostgresReady, "False", "PEM"},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "93652ec")
			for _, step := range tc.steps {
				step(c)
				c.pass()
			}
			if got := c.condition(tc.of); string(got.Status) != tc.status || !strings.Contains(got.Message, tc.text) {
				t.Errorf("want %s with %q, got %s: %s", tc.status, tc.text, got.Status, got.Message)
			}
		})
	}
}

func TestRenewedAuthorityRestartsComponents(t *testing.T) {
	skip.Below(t, level.Merge)
	server := httptest.NewTLSServer(nil)
	server.Close()
	authority := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	c := running(t, "93652ec")
	withoutKeys(c)
	c.spec()["objectStorage"].(map[string]any)["s3"].(map[string]any)["caSecret"] = map[string]any{"name": "ca"}
	var restarted []bool
	for _, content := range []string{authority, authority, "mistyped", authority + authority} {
		before := generationsOf(c)
		c.secret("ca", map[string]string{"ca.crt": content})
		c.converge()
		restarted = append(restarted, !cmp.Equal(before, generationsOf(c)))
	}
	if diff := cmp.Diff([]bool{true, false, false, true}, restarted); diff != "" || !c.Last.Ready {
		t.Errorf("ready %t, -want, +got:\n%s", c.Last.Ready, diff)
	}
}
