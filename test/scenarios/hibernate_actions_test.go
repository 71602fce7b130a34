package scenarios

import (
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

func (r *run) switchHibernation(*choice) bool {
	r.spec.Spec.Hibernate = !r.spec.Spec.Hibernate
	return r.applySpec()
}

// switchBackup adds continuous backups, leaves only the scheduled ones, or removes those.
func (r *run) switchBackup(*choice) bool {
	of := &chroma.Chroma{}
	if backup := r.spec.Spec.Backup; backup == nil {
		secret := store.Key{GVK: kindSecret, Namespace: namespace, Name: "demo-backup"}
		_ = r.Apply(secret.Object(map[string]any{})) // The namespace can be terminating.
		withContinuous(of)
	} else if backup.Continuous != nil {
		withBackup(of)
	}
	r.spec.Spec.Backup = of.Spec.Backup
	return r.applySpec()
}

// hibernate is rule 11: the server stops, and its data and its Service stay. The next server starts on the same PVC.
func (r *run) hibernate(c *choice) bool {
	pvc := r.pvc("demo").GetUID()
	if !r.switchHibernation(c) {
		return false
	}
	stopped := r.await("the server hibernates", 500, func() bool { return r.because(finding.ServerReady) == finding.Hibernated })
	if !stopped && r.because(finding.UpgradeBlocked) == finding.PVCLost {
		return r.switchHibernation(c) // The server runs on: nothing could start it again before the user accepts its PVC.
	}
	if !stopped {
		r.oracle.violatef(ruleHibernation, "the server does not stop: %s", r.condition("demo", finding.ServerReady))
	}
	r.Advance(5 * time.Minute)
	if r.pod("demo") != nil || r.pvc("demo") == nil || r.pvc("demo").GetUID() != pvc || r.Get(kindNamed("Service"), namespace, "demo-rw") == nil {
		r.oracle.violatef(ruleHibernation, "a hibernated Chroma has a Pod, or lost its PVC or its Service")
	}
	return r.switchHibernation(c)
}

// checkHibernation is rule 11, when Crossplane creates a Pod. A Pod that the function kept, and that was deleted before the write, is created again.
func (o *oracle) checkHibernation(c store.Change) {
	seen := o.seen.read()
	last := seen.chroma.Status.Restore
	replaces := last.AwaitsBackup() || last.Runs() && last.Replacement != ""
	if seen.chroma.Spec.Hibernate && seen.pod.pod == "" && !replaces {
		o.violatef(ruleHibernation, "Pod %s was created for a hibernated Chroma", c.After.GetUID())
	}
}
