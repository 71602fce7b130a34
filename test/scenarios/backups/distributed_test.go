package backups_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestDistributedBackupPassesAccess(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, distributed, withAgent)
	w.set("spec.access", "{tokensSecret: {name: tokens}, tlsSecret: {name: tls}, allowFrom: [{podSelector: {matchLabels: {app: api}}}]}")
	w.set("spec.backup", scheduled)
	const want = "--server=https://rust-frontend-service.default.svc:8000 --tokens=/tokens --certificate=/certificate"
	if got := w.command(); !strings.Contains(got, want) {
		t.Errorf("want %s in %s", want, got)
	}
	pod, variables := w.pod(), map[string]string{}
	for _, variable := range pod.Spec.Containers[0].Env {
		variables[variable.Name] = variable.ValueFrom.SecretKeyRef.Name + "/" + variable.ValueFrom.SecretKeyRef.Key
	}
	if diff := cmp.Diff(map[string]string{"SYSDB_USERNAME": "postgres/username", "SYSDB_PASSWORD": "postgres/password"}, variables); diff != "" {
		t.Errorf("variables: -want, +got:\n%s", diff)
	}
	admitted := func(pod labels.Set) bool {
		var policy networkingv1.NetworkPolicy
		w.must(reconcile.Decode(w.Get(store.Kind("networking.k8s.io/v1", "NetworkPolicy"), namespace, chroma.NetworkPolicyName(name)), &policy))
		return slices.ContainsFunc(policy.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
			return rule.Ports[0].Port.IntVal == 8000 && slices.ContainsFunc(rule.From, func(peer networkingv1.NetworkPolicyPeer) bool {
				selector, err := metav1.LabelSelectorAsSelector(peer.PodSelector)
				return err == nil && selector.Matches(pod)
			})
		})
	}
	got := map[string]bool{
		"backup": admitted(pod.Labels), "restore": admitted(workload.ComponentLabels(name, chroma.ComponentTransfer)),
		"another Chroma's backup": admitted(workload.Selector("other", chroma.ComponentBackup)),
	}
	w.removeBackup()
	if !admitted(workload.ComponentLabels("other", chroma.ComponentTransfer)) {
		t.Error("a copy into another Chroma is kept out")
	}
	got["without spec.backup"] = admitted(pod.Labels)
	if diff := cmp.Diff(map[string]bool{"backup": true, "restore": true, "another Chroma's backup": false, "without spec.backup": false}, got); diff != "" {
		t.Errorf("admitted: -want, +got:\n%s", diff)
	}
}

func TestDistributedBackupKeepsDatabaseOfRefusedChange(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, distributed, withAgent)
	w.set("spec.backup", scheduled)
	before := w.command()
	w.set("spec.distributed.postgres.database", "other")
	w.expect(finding.UpgradeBlocked, "True DataChange")
	if diff := cmp.Diff(before, w.command()); diff != "" {
		t.Errorf("-before, +after:\n%s", diff)
	}
}

func TestDistributedBackupStartsDuringRefusedDowngrade(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, distributed, withAgent)
	w.set("spec.distributed.version", "93652ec")
	w.set("spec.backup", scheduled)
	if got := w.command(); !strings.Contains(got, ":52ce844") {
		t.Errorf("want the image that runs, got %s", got)
	}
}

func TestDistributedBackupHasPullSecrets(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, distributed, withAgent)
	w.set("spec.imagePullSecrets", "[{name: pull}]")
	w.set("spec.backup", scheduled)
	if got := w.pod().Spec.ImagePullSecrets; len(got) == 0 || got[len(got)-1].Name != "pull" {
		t.Errorf("want the pull Secret of the spec, got %v", got)
	}
}

func TestDistributedRestoreLimitsBacklog(t *testing.T) {
	skip.Below(t, level.Merge)
	w := emptyWorld(t, distributed, withAgent)
	w.useRepository(&repository{latest: "aaaa", lacksData: true, isNew: true})
	var got int
	w.Watch(func(change store.Change) {
		pod := w.Get(change.Key.GVK, namespace, change.Key.Name)
		if change.Key.GVK.Kind != "Pod" || pod == nil || pod.GetName() != w.restore("pod") {
			return
		}
		told, err := arguments.Parse[arguments.Import](reconcile.Convert[corev1.Pod](pod.Object).Spec.Containers[0].Args)
		w.must(err)
		got = max(got, told.Compactors.Backlog)
	})
	w.file = w.file.With("spec", w.parse(distributed.spec+"\nbackup: "+scheduled)).
		With("spec.distributed.profile", "Production")
	w.send()
	w.wait()
	w.expect(finding.DataRestored, "True Restored")
	if diff := cmp.Diff(16<<20, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
