package distributed_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestVersionIsFoundByCommit(t *testing.T) {
	whole := "93652ec0869489b803fe1682427fc02bd47bec14"
	cases := map[string]struct {
		reason, commit, want string
	}{
		"Short":    {"the first 7 characters", "93652ec", "93652ec"},
		"Whole":    {"a whole hash is cut", whole, "93652ec"},
		"Between":  {"so is a part of it", whole[:20], "93652ec"},
		"Short6":   {"Chroma tags its images with 7 characters", whole[:6], ""},
		"TooLong":  {"a hash has 40 characters", whole + "0", ""},
		"Unknown":  {"a commit of which nothing is known", "0123456", ""},
		"Capitals": {"a tag of an image is what it is", "93652EC", ""},
		"Empty":    {"none", "", ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			version, known := distributed.Version(tc.commit)
			if diff := cmp.Diff(tc.want, version.Commit); diff != "" || known != (tc.want != "") {
				t.Errorf("\n%s\nVersion(%q): known %t, -want, +got:\n%s", tc.reason, tc.commit, known, diff)
			}
		})
	}
}

func TestUnknownVersionNamesKnownOnes(t *testing.T) {
	c := newCluster(t, "0123456")
	c.pass()
	if got := c.condition(finding.ServerReady).Message; !strings.Contains(got, "version 0123456") || !strings.Contains(got, "93652ec, 26e51e7, 52ce844") {
		t.Errorf("got %q", got)
	}
}

// TestChartVerified: every version was compared with its own chart.
func TestChartVerified(t *testing.T) {
	for version, chart := range map[string]string{"93652ec": "0.1.92", "26e51e7": "0.1.93", "52ce844": "0.1.94"} {
		t.Run(version, func(t *testing.T) {
			c := newCluster(t, version)
			c.pass()
			got := c.condition(finding.ChartVerified)
			if got.Status != metav1.ConditionTrue || got.Reason != finding.Compared || !strings.Contains(got.Message, "chart "+chart) {
				t.Errorf("ChartVerified: got %+v", got)
			}
		})
	}
}
