package lifecycle

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestFateOfOldVald(t *testing.T) {
	cases := map[string]struct {
		reason string
		old    oldVald
		want   fate
	}{
		"Removed":                 {"The user only removes a cluster.", oldVald{settled: true, created: true, ready: true}, deleted},
		"RemovedWhileOthersFail":  {"The others were deployed before.", oldVald{settled: true, created: true}, deleted},
		"RemovedWithDeletion":     {"A successor was deleted manually, and is created again.", oldVald{settled: true}, awaitsSuccessor},
		"SuccessorNotCreated":     {"Crossplane deletes before it applies.", oldVald{}, awaitsSuccessor},
		"SuccessorNotDeployed":    {"It has no Pods.", oldVald{created: true}, awaitsSuccessor},
		"ConfirmedTooEarly":       {"It has no Pods.", oldVald{created: true, confirmed: true}, awaitsSuccessor},
		"SuccessorDeployed":       {"It may have no index.", oldVald{created: true, ready: true}, awaitsUser},
		"SuccessorDeployedBefore": {"The switch began earlier.", oldVald{switching: true, settled: true, created: true, ready: true}, awaitsUser},
		"Confirmed":               {"The user says that the new Vald has the index.", oldVald{switching: true, created: true, ready: true, confirmed: true}, deleted},
		"Unreachable": {
			"Its deletion would hang.", oldVald{switching: true, created: true, ready: true, confirmed: true, unreachable: true}, awaitsCluster,
		},
		"RemovedUnreachable":    {"Its deletion would hang.", oldVald{settled: true, created: true, ready: true, unreachable: true}, awaitsCluster},
		"Immediately":           {"Like the Vald Operator.", oldVald{immediately: true, switching: true, created: true}, deleted},
		"ImmediatelyNotCreated": {"The Vald Operator also creates first.", oldVald{immediately: true}, awaitsSuccessor},
		"Same": {
			"Deleting it would delete the new Vald.", oldVald{immediately: true, same: true, confirmed: true, created: true, ready: true}, detached,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.old.fate(); got != tc.want {
				t.Errorf("\n%s\n%+v.fate(): want %d, got %d", tc.reason, tc.old, tc.want, got)
			}
		})
	}
}

// annotate the object, as a user would.
func (c *crossplane) annotate(name, value string) {
	c.XR.SetAnnotations(map[string]string{name: value})
}

// valds returns the ValdReleases and their Objects, as kind/name.
func (c *crossplane) valds() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.Objects)), func(name string) bool {
		return isAuxiliaryObject(c.Objects[name]) || c.Objects[name].GetLabels()[valdv1.LabelManagedResource] == ""
	})
}

// idIn the command that a message ends with.
func idIn(message string) string {
	_, id, _ := strings.Cut(message, valdv1.AnnotationConfirmSwitch+"=")
	return id
}

// TestSwitchAwaitsConfirmation: old Valds stay until the new ones are deployed and a user has confirmed the switch.
func TestSwitchAwaitsConfirmation(t *testing.T) {
	moved := edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].ID = "new" })
	cases := map[string]struct {
		reason string
		// before and change of the spec or the settings.
		before, change func(*crossplane)
		// old Valds as the message names them, and all resources at the end.
		old  string
		want []string
	}{
		"ActiveEntry": {"Blue and green.", edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[2].Active = false }),
			edited(func(v *valdv1.ValdOperatorRelease) {
				v.Spec.Infrastructure[0].Active, v.Spec.Infrastructure[2].Active = false, true
			}), "green-a", []string{"ValdRelease/search-prod-blue-a"}},
		"Renamed": {"The ValdRelease gets another name.",
			func(*crossplane) {}, edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].Name = "new" }),
			"green-a", []string{"ValdRelease/search-prod-blue-a", "ValdRelease/search-prod-new"}},
		"ChangedID": {"Another cluster has the name.", func(c *crossplane) { c.Settings.Vald.DeliverObjects = true }, moved,
			"green-a (id-green-a)", []string{"Object/search-prod-blue-a.id-blue-a", "Object/search-prod-green-a.new"}},
		"Delivery": {"Vald moves to another cluster.", func(*crossplane) {}, func(c *crossplane) { c.Settings.Vald.DeliverObjects = true },
			"blue-a, green-a", []string{"Object/search-prod-blue-a.id-blue-a", "Object/search-prod-green-a.id-green-a"}},
		"DeliveryBack": {"Vald moves to this cluster.", func(c *crossplane) { c.Settings.Vald.DeliverObjects = true },
			func(c *crossplane) { c.Settings.Vald.DeliverObjects = false },
			"blue-a (id-blue-a), green-a (id-green-a)", []string{"ValdRelease/search-prod-blue-a", "ValdRelease/search-prod-green-a"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.edit(func(v *valdv1.ValdOperatorRelease) {
				for i := range v.Spec.Infrastructure {
					v.Spec.Infrastructure[i].Clusters = v.Spec.Infrastructure[i].Clusters[:1]
				}
			})
			tc.before(c)
			run := func() string {
				t.Helper()
				c.settle(t)
				c.provide(nil)
				answer := c.settle(t)
				if len(ofPhases(answer)) < 4 {
					return short(answer)
				}
				return answer.Conditions[3].Message
			}
			if got := run(); got != atRest {
				t.Fatalf("before: want %s, got %s", atRest, got)
			}
			before := c.valds()
			still := func(when, got, want string) {
				t.Helper()
				if !strings.Contains(got, want) || !strings.Contains(got, " "+tc.old+".") {
					t.Errorf("\n%s\n%s: want %q about %s, got %q", tc.reason, when, want, tc.old, got)
				}
				for _, name := range before {
					if c.Objects[name] == nil {
						t.Fatalf("\n%s\n%s: %s was deleted", tc.reason, when, name)
					}
				}
			}
			reports := c.clusters.reports
			c.clusters.reports = nil
			tc.change(c)
			still("not deployed", run(), "These old Valds stay until the new ones are ready:")
			c.clusters.reports = reports
			for range 2 { // The second time, nothing in the status differs from a removed cluster.
				still("deployed", run(), "These old Valds still run:")
			}
			if got := short(c.pass(t)); got != atRest+" SwitchPending=True/SwitchUnconfirmed" {
				t.Errorf("\n%s\ndeployed: got %s", tc.reason, got)
			}
			c.annotate(valdv1.AnnotationConfirmSwitch, "other")
			still("another confirmation", run(), "These old Valds still run:")
			c.annotate(valdv1.AnnotationConfirmSwitch, idIn(run()))
			if got := run(); got != "Only the Valds of the spec run." {
				t.Errorf("\n%s\nconfirmed: got %q", tc.reason, got)
			}
			if diff := cmp.Diff(tc.want, c.valds()); diff != "" {
				t.Errorf("\n%s\nconfirmed: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestRemovalNeedsNoConfirmation: no new Vald replaces the old one.
func TestRemovalNeedsNoConfirmation(t *testing.T) {
	skip.Below(t, level.Merge)
	removed := edited(func(v *valdv1.ValdOperatorRelease) {
		v.Spec.Infrastructure[0].Clusters = v.Spec.Infrastructure[0].Clusters[:1]
	})
	greenB := []string{"Object/search-prod-green-b.id-green-b"}
	cases := map[string]struct {
		reason string
		change func(*crossplane)
		want   []string
	}{
		"Removed": {"green-b has left the spec.", removed, greenB},
		"Inactive": {
			"The entry is no longer active.", edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[2].Active = false }),
			[]string{"Object/search-prod-blue-a.id-blue-a", "Object/search-prod-blue-b.id-blue-b"},
		},
		"OtherUnreachable": {"Another cluster does not delay the deletion.", func(c *crossplane) {
			c.clusters.unreachable["id-green-a"] = true
			removed(c)
		}, greenB},
		"OtherFails": {"green-b may be the only Vald that answers.", func(c *crossplane) {
			c.clusters.reports = []any{map[string]any{"type": "ReleaseFailed", "status": "True"}}
			c.provide(nil)
			c.settle(t)
			removed(c)
		}, nil},
		"Unreachable": {"Its deletion would hang.", func(c *crossplane) {
			c.clusters.unreachable["id-green-b"] = true
			removed(c)
		}, nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.Settings.Vald.DeliverObjects = true
			c.settle(t)
			c.provide(nil)
			c.settle(t)
			tc.change(c)
			c.provide(nil)
			c.pass(t)
			if diff := cmp.Diff(tc.want, keys(c.Deleted)); diff != "" {
				t.Errorf("\n%s\ndeleted: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestSwitchImmediately deletes old Valds as soon as the new ValdReleases exist, like the Vald Operator.
func TestSwitchImmediately(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	c.annotate(valdv1.AnnotationSwitchImmediately, "true")
	c.clusters.reports = nil
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].Name = "new" })
	if c.pass(t); len(keys(c.Deleted)) > 0 {
		t.Errorf("deleted before the new ValdRelease exists: %v", keys(c.Deleted))
	}
	c.pass(t)
	if diff := cmp.Diff([]string{"ValdRelease/search-prod-green-a"}, keys(c.Deleted)); diff != "" {
		t.Errorf("deleted: -want, +got:\n%s", diff)
	}
}

// TestUnreachableOldClusterIsNamed, and its Vald is deleted when the cluster can be reached again.
func TestUnreachableOldClusterIsNamed(t *testing.T) {
	skip.Below(t, level.Merge)
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	step := func() string {
		t.Helper()
		c.settle(t)
		c.provide(nil)
		answer := c.settle(t)
		return answer.Conditions[len(ofPhases(answer))-1].Message
	}
	step()
	c.clusters.unreachable["id-green-a"] = true
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].ID = "new" })
	c.annotate(valdv1.AnnotationConfirmSwitch, idIn(step()))
	const want = "provider-kubernetes cannot reach the clusters of these old Valds, so the function cannot delete them: green-a (id-green-a)."
	if got := step(); !strings.HasPrefix(got, want) || len(c.names("Object")) != 5 {
		t.Errorf("unreachable: want %q and 5 Objects, got %q and %v", want, got, c.names("Object"))
	}
	delete(c.clusters.unreachable, "id-green-a")
	if got := step(); got != "Only the Valds of the spec run." || c.clusters.valds["id-green-a/search-prod-green-a"] != "" {
		t.Errorf("reachable: want the old Vald deleted, got %q, %v", got, c.clusters.valds)
	}
}

// TestTwoIDsOfOneCluster: the old Object is deleted without the ValdRelease, which the new Object has.
func TestTwoIDsOfOneCluster(t *testing.T) {
	skip.Below(t, level.Merge)
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	c.clusters.alias["new"] = "id-green-a"
	c.settle(t)
	c.provide(nil)
	c.settle(t)
	before := maps.Clone(c.clusters.valds)
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].ID = "new" })
	c.settle(t)
	c.provide(nil)
	c.settle(t)
	if diff := cmp.Diff(before, c.clusters.valds); diff != "" || len(c.names("Object")) != 4 {
		t.Errorf("want the same Valds and 4 Objects, got %v, -want, +got:\n%s", c.names("Object"), diff)
	}
}

// TestOwnClusterKeepsValdRelease: Crossplane would delete the only ValdRelease.
func TestOwnClusterKeepsValdRelease(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	c.annotate(valdv1.AnnotationSwitchImmediately, "true")
	for _, name := range []string{"green-a", "green-b", "blue-a", "blue-b"} {
		c.clusters.valds["id-"+name+"/search-prod-"+name] = c.Objects["ValdRelease/search-prod-"+name].GetUID()
	}
	c.Settings.Vald.DeliverObjects = true
	c.settle(t)
	c.provide(nil)
	if answer := c.settle(t); len(c.names("ValdRelease")) != 4 || !strings.HasSuffix(short(answer), "SwitchPending=True/SuccessorNotDeployed") {
		t.Errorf("want all ValdReleases kept, got %v, %s", c.names("ValdRelease"), short(answer))
	}
}

// TestRevertedSwitchAwaitsConfirmation: clients may already use the new Vald.
func TestRevertedSwitchAwaitsConfirmation(t *testing.T) {
	cases := map[string]struct{ reason, overlay string }{
		"Valid":   {"The function sees the return at once.", `{}`},
		"Invalid": {"The function first reports the overlay, and builds nothing.", `[]`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			use := func(green bool, text string) {
				c.edit(func(v *valdv1.ValdOperatorRelease) {
					v.Spec.Infrastructure[0].Active, v.Spec.Infrastructure[2].Active = green, !green
					v.Spec.VectorEngine.Vald.Overlay = overlay(text)
				})
				c.settle(t)
			}
			use(true, `{}`)
			use(false, `{}`)
			before := slices.Sorted(maps.Keys(c.Objects))
			use(true, tc.overlay)
			use(true, `{}`)
			if diff := cmp.Diff(before, slices.Sorted(maps.Keys(c.Objects))); diff != "" {
				t.Errorf("\n%s\nValds without a confirmation: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestConfirmationHoldsForOneSwitch: the user reverts the switch before the function can delete the old Vald.
func TestConfirmationHoldsForOneSwitch(t *testing.T) {
	skip.Below(t, level.Merge)
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	move := func(id string) string {
		c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].ID = id })
		c.settle(t)
		c.provide(nil)
		answer := c.settle(t)
		return answer.Conditions[len(ofPhases(answer))-1].Message
	}
	move("id-green-a")
	c.clusters.unreachable["id-green-a"] = true
	c.annotate(valdv1.AnnotationConfirmSwitch, idIn(move("second")))
	move("id-green-a")
	delete(c.clusters.unreachable, "id-green-a")
	if got := move("third"); !strings.Contains(got, "These old Valds still run: green-a (id-green-a)") {
		t.Errorf("want the old Vald unchanged, got %q", got)
	}
}
