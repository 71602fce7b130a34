package lifecycle

import (
	"strings"
	"testing"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/model"
)

func TestConditionReportsIgnoredFields(t *testing.T) {
	cases := map[string]struct{ reason, overlay, want, message string }{
		"Known": {"All fields have an effect.", `{"metadata":{"labels":{"a":"b"}},"spec":{"agent":{"minReplicas":5,"nodeSelector":{"any":"key"}}}}`, atRest, ""},
		"WithoutSpec": {
			"The agent belongs below spec.", `{"agent":{"minReplicas":5}}`, atRest + " FieldsIgnored=True/UnknownFields", "spec.vectorEngine.vald.overlay.agent.",
		},
		"Misspelled": {
			"The field is minReplicas.", `{"spec":{"agent":{"minReplica":5}}}`,
			atRest + " FieldsIgnored=True/UnknownFields", "spec.vectorEngine.vald.overlay.spec.agent.minReplica.",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.VectorEngine.Vald.Overlay = overlay(tc.overlay) })
			answer := c.settle(t)
			if short(answer) != tc.want || !answer.Ready {
				t.Fatalf("\n%s\nwant %s, got %s", tc.reason, tc.want, short(answer))
			}
			if tc.message == "" {
				return
			}
			want := "A ValdRelease does not have these fields, so they have no effect: " + tc.message +
				" To correct the overlay: kubectl edit valdoperatorrelease my-vor -n search-prod"
			if got := answer.Conditions[3].Message; got != want {
				t.Errorf("\n%s\nwant %q\ngot  %q", tc.reason, want, got)
			}
			c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.VectorEngine.Vald.Overlay = nil })
			if got, want := short(c.settle(t)), atRest+" FieldsIgnored=False/FieldsKnown"; got != want {
				t.Errorf("\n%s\nafter the correction: want %s, got %s", tc.reason, want, got)
			}
		})
	}
}

// TestVolumesKeepSize: Kubernetes refuses another size in the template of an existing StatefulSet.
func TestVolumesKeepSize(t *testing.T) {
	const message = "The volumes of the agents keep their size in these clusters: green-a (25Gi, not 47Gi), green-b (25Gi, not 47Gi)."
	cases := map[string]struct {
		reason string
		change func(*crossplane)
		// want are the sizes of green-a and a new cluster, and the message.
		want, new, message string
	}{
		"Deployed": {"The StatefulSet exists.", func(*crossplane) {}, "25Gi", "47Gi", message},
		"NotDeployed": {"No StatefulSet exists yet.", func(c *crossplane) {
			c.Objects["ValdRelease/search-prod-green-a"].Object["status"] = map[string]any{}
			c.clusters.install(c.Objects)
		}, "47Gi", "47Gi", "green-b (25Gi, not 47Gi)"},
		"NoVolume": {"The volume is switched off.", edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.VectorEngine.Vald.Agent.PersistentVolume.Enabled = false
		}), "", "", ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.edit(func(v *valdv1.ValdOperatorRelease) {
				v.Spec.VectorEngine.Vald.Agent.PersistentVolume = &valdv1.PersistentVolume{Enabled: true}
			})
			c.settle(t)
			c.edit(func(v *valdv1.ValdOperatorRelease) {
				green := &v.Spec.Infrastructure[0]
				green.NodePools["agent"] = valdv1.NodePool{Replicas: 6, MachineResource: valdv1.MachineResource{CPU: "8", Memory: "62Gi"}}
				green.Clusters = append(green.Clusters, valdv1.Cluster{ID: "id", Name: "new"})
			})
			tc.change(c)
			c.annotate(valdv1.AnnotationDisposableData, "true")
			answer := c.pass(t)
			size := func(cluster string) string {
				release := vald.Release{Manifest: model.Sent(c.Objects["ValdRelease/search-prod-"+cluster]).Object}
				return release.Size().Volume
			}
			if size("green-a") != tc.want || size("new") != tc.new {
				t.Errorf("\n%s\nwant %q and %q for a new cluster, got %q and %q", tc.reason, tc.want, tc.new, size("green-a"), size("new"))
			}
			got := ""
			if last := answer.Conditions[len(ofPhases(answer))-1]; last.Type == finding.FieldsIgnored {
				got = last.Message
			}
			if (got == "") != (tc.message == "") || !strings.Contains(got, tc.message) {
				t.Errorf("\n%s\nwant message %q, got %q", tc.reason, tc.message, got)
			}
		})
	}
}
