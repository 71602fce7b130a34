//go:build e2e && linux

package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestPlan compares `upgrade plan` with the upgrade: the audit log must have the predicted writes in the same order.
func TestPlan(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "the test needs the audit log of its own node")
	}
	s := newSceneIn(t, auditedNamespace, 1)
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitReady("demo", "1.5.0")
	s.waitQuiet()

	planned := plannedWrites(s.chromaCommand(fine, "upgrade", "plan", "demo", "--image", image("1.5.9"), "--trace"))
	if len(planned) < 3 {
		t.Fatalf("the plan is empty: %v", planned)
	}
	// provider-kubernetes can write the status of an Object at any time. From here on, the audit log has these writes.
	began, before := time.Now(), s.versions()
	s.chromaCommand(fine, "upgrade", "apply", "demo", "--image", image("1.5.9"), "--yes")
	s.waitReady("demo", "1.5.9")
	s.waitQuiet()
	if diff := cmp.Diff(planned, s.composedWrites(began, before)); diff != "" {
		t.Errorf("Crossplane's writes to composed resources: -plan, +audit log:\n%s", diff)
	}
	s.logf("TestPlan: planned and written: %s", strings.Join(planned, ", "))
}

// waitQuiet until no object of the scene has changed for some seconds.
func (s *scene) waitQuiet() {
	s.Helper()
	last, since := s.versions(), time.Now()
	s.waitState("quiet", 2*time.Minute, func() (string, bool) {
		time.Sleep(time.Second)
		now := s.versions()
		seen := changedNames(last, now)
		if len(seen) > 0 {
			last, since = now, time.Now()
		}
		return strings.Join(seen, ", "), time.Since(since) > 6*time.Second
	})
}

// changedNames of objects that were created, changed or deleted.
func changedNames(before, after map[string]string) []string {
	var out []string
	for name, version := range after {
		if before[name] != version {
			out = append(out, name)
		}
	}
	for name := range before {
		if _, there := after[name]; !there {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// plannedWrites of a plan. The number of repeated writes depends on the timing, so they count as one write.
func plannedWrites(plan string) []string {
	line := regexp.MustCompile(`(?m)^ +(creates|changes|deletes) +([A-Za-z]+) [^/ ]+/(\S+)$`)
	var out []string
	for _, found := range line.FindAllStringSubmatch(plan, -1) {
		out = append(out, found[1]+" "+found[2]+" "+found[3])
	}
	return slices.Compact(out)
}

// composedWrites are Crossplane's writes that changed a composed resource.
func (s *scene) composedWrites(since time.Time, versions map[string]string) []string {
	s.Helper()
	kinds := map[string]string{"objects": "Object", "pods": "Pod", "configmaps": "ConfigMap", "services": "Service"}
	verbs := map[string]string{"patch": "changes", "delete": "deletes"}
	var out []string
	for _, w := range s.written(since) {
		kind, composed := kinds[w.Object.Resource]
		if w.User.Username != "system:serviceaccount:"+crossplaneNamespace+":crossplane" || !composed || w.Object.Subresource != "" {
			s.follow(w, kinds, versions)
			continue
		}
		verb, counts := verbs[w.Verb]
		if w.Response.Code == 201 {
			verb = "creates"
		}
		// Crossplane removes its label from an object before it deletes the object.
		if counts && (verb != "changes" || versions[kind+" "+w.Object.Name] != w.Answer.Metadata.ResourceVersion) {
			out = append(out, verb+" "+kind+" "+w.Object.Name)
		}
		s.follow(w, kinds, versions)
	}
	return slices.Compact(out)
}

// follow the versions of objects, also after writes of others.
func (s *scene) follow(w write, kinds, versions map[string]string) {
	if kind, composed := kinds[w.Object.Resource]; composed && w.Answer.Metadata.ResourceVersion != "" {
		versions[kind+" "+w.Object.Name] = w.Answer.Metadata.ResourceVersion
	}
}
