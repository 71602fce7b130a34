package backups

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// ListingJob names the Job of an ordinary List in messages.
const ListingJob = "the Job that lists the backups"

// List the backups of an object, the oldest first. A Job reads them from the repository.
func List(
	ctx context.Context, o *change.Options, v *live.View, limits job.Limits, what string,
) ([]chroma.BackupStatus, error) {
	from, err := CronJobOf(ctx, o, v)
	if err != nil {
		return nil, err
	}
	// The Job is no backup. So the CronJob does not own it, and no label of its Pod names the object.
	// Its identity can need the user's labels, and NetworkPolicies select it by its component and manager.
	object := NewJob(o, from, func(job *batchv1.Job) {
		job.Name = from.Name + "-ls-" + strconv.FormatInt(o.Now().Unix(), 36) // A backup can start in the same second.
		maps.DeleteFunc(job.Spec.Template.Labels, func(key, _ string) bool {
			isForPolicies := key == workload.LabelComponent || key == chroma.LabelManagedBy
			return chroma.ReservedLabel(key) && !isForPolicies || key == valdv1.LabelOperatorRelease
		})
		job.Spec.Template.Spec.Containers[0].Args = arguments.Write(&arguments.Snapshots{Of: OwnerOf(v.Object).Host()})
	})
	found, err := RunListing(ctx, o, object, limits, what)
	restored := backup.LastRestored(v.Restore(), from) // The repository learns of a restore with the next backup.
	for i := range found {
		found[i] = *restored.EndLoss(&found[i])
	}
	return found, err
}

// The agent limits a listing itself, and gives it more time for many snapshots. So the deadline of its Job is only a
// last resort. Unless the caller has another limit, its Pod must start within listingStart.
const listingDeadline, listingStart = 24 * time.Hour, 10 * time.Minute

// RunListing runs a Job that prints the backups.
func RunListing(
	ctx context.Context, o *change.Options, object *unstructured.Unstructured, limits job.Limits, what string,
) ([]chroma.BackupStatus, error) {
	if err := job.CreateWithin(ctx, o.Cluster, object, listingDeadline); err != nil {
		return nil, err
	}
	limits.Start = cmp.Or(limits.Start, listingStart)
	return AwaitListing(ctx, o, object, limits, what)
}

// AwaitListing returns the backups that a running Job prints.
func AwaitListing(
	ctx context.Context, o *change.Options, object *unstructured.Unstructured, limits job.Limits, what string,
) ([]chroma.BackupStatus, error) {
	pod, _, err := Await(ctx, o, object, limits, what)
	if err != nil {
		return nil, err
	}
	log, err := o.Cluster.Read(ctx, cluster.Log{Pod: pod, Container: chroma.ComponentBackup, Tail: -1})
	if err != nil {
		return nil, fmt.Errorf("cannot read the list of backups: %w", err)
	}
	defer func() { _ = log.Close() }()
	var found []chroma.BackupStatus
	if err := json.NewDecoder(log).Decode(&found); err != nil {
		return nil, fmt.Errorf("cannot read the list of backups: %w", err)
	}
	return found, nil
}

// DamageIn a list of the repository says that it lacks a backup. Each entry has the same text.
func DamageIn(list []chroma.BackupStatus) string {
	if len(list) == 0 {
		return ""
	}
	return terminal.Escape(list[0].RepositoryDamage)
}

// HasTimes says whether a backup has stored the times that it covers.
func HasTimes(b *chroma.BackupStatus) bool {
	return b != nil && b.CoversFrom != nil && b.CoversTo != nil
}
