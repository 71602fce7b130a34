package restore

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
)

var snapshotPattern = regexp.MustCompile(`^(latest|[0-9a-f]{4,64})$`)

// checkSnapshot of a request. The API server checks the one in spec.storage.source.
func checkSnapshot(snapshot string) error {
	if snapshotPattern.MatchString(snapshot) {
		return nil
	}
	return exit.Errorf(exit.Usage,
		"%q is neither latest nor the ID of a backup, which has at least 4 hexadecimal characters", snapshot)
}

// requestFor an object, from the flags.
func (o *options) requestFor(ctx context.Context, v *live.View, snapshot string) (chroma.RestoreRequest, error) {
	var original *unstructured.Unstructured
	from, err := o.ownerFor(ctx, backups.OwnerOf(v.Object))
	if err == nil && from.Namespace == v.Namespace() {
		original, err = o.Cluster.Find(ctx, from.Kind, from.Namespace, from.Name)
	}
	// The identity belongs to the repository, so both come from the same spec.
	spec := ptr.Deref(cmp.Or(live.BackupsOf(original).Spec, live.BackupsOf(v.Object).Spec), chroma.Backup{})
	request := chroma.RestoreRequest{
		ID: v.NextRestoreID(), Of: from.Host(), Snapshot: snapshot, Choice: chroma.RestoreChoice(o.choice.Choice),
		RepositorySecret:   cmp.Or(o.secret, spec.RepositorySecret.Name, from.CronJob()),
		ServiceAccountName: cmp.Or(chroma.ServiceAccountName(o.account), spec.ServiceAccountName),
		PodMetadata:        spec.PodMetadata, Resources: spec.Resources,
	}
	own := ptr.Deref(live.BackupsOf(v.Object).Spec, chroma.Backup{})
	if own.ServiceAccountName != "" || !own.PodMetadata.OrEmpty().IsEmpty() && spec.PodMetadata.OrEmpty().IsEmpty() {
		// A request without an identity would get that of the target.
		request.ServiceAccountName = cmp.Or(request.ServiceAccountName, "default")
	}
	switch {
	case o.onlyMissing:
		request.Existing = chroma.KeepExisting
	case o.overwrite:
		request.Existing = chroma.OverwriteExisting
	}
	return request, err
}

// ownerFor a target is the object in --of, which has the kind of the target. Without a namespace, it has that of
// the target if it exists there. Otherwise the agent looks for the name in all namespaces.
func (o *options) ownerFor(ctx context.Context, into backups.Owner) (backups.Owner, error) {
	from := backups.Owner{Kind: into.Kind, Name: cmp.Or(o.of, into.Name)}
	if name, err := target.Vald(from.Name); err == nil {
		if !into.IsVald() {
			return from, exit.Errorf(exit.Usage,
				"--of %s has only vectors, which restore into a ValdOperatorRelease: use --into vor/NAME", o.of)
		}
		from.Name = name
	}
	if namespace, name, qualified := strings.Cut(from.Name, "/"); qualified {
		from.Namespace, from.Name = namespace, name
	}
	isNamespace := from.Namespace == "" || len(validation.IsDNS1123Label(from.Namespace)) == 0
	if !isNamespace || len(validation.IsDNS1123Subdomain(from.Name)) > 0 || strings.HasPrefix(o.of, "/") {
		return from, exit.Errorf(exit.Usage, "--of must be NAME or NAMESPACE/NAME, not %q", o.of)
	}
	if from.Namespace != "" {
		return from, nil
	}
	found, err := o.Cluster.Find(ctx, from.Kind, into.Namespace, from.Name)
	// An object that was created again in another namespace has no backups under its own name yet.
	last := live.BackupsOf(found)
	if found != nil && (from.Name != into.Name || last.Complete != nil || last.Incomplete != nil) {
		from.Namespace = into.Namespace
	}
	return from, err
}

// currentRequest is the restore that runs, or that the function starts next. Without one, its ID is empty.
func currentRequest(v *live.View) chroma.RestoreRequest {
	switch pending, last := v.PendingRestore(), v.Restore(); {
	case pending != nil && !pending.Cancel:
		return *pending
	case pending == nil && last.Runs():
		request := live.RestoreRequest(last.Request)
		request.ID = last.ID
		return request
	}
	return chroma.RestoreRequest{}
}

// isSame says whether two requests ask for the same restore.
func isSame(a, b chroma.RestoreRequest) bool {
	a.ID = b.ID
	return equality.Semantic.DeepEqual(a, b)
}

// isWhole says whether a request takes a backup as it is.
func isWhole(request chroma.RestoreRequest) bool {
	return isSame(chroma.RestoreRequest{Existing: request.Existing, Choice: request.Choice}, chroma.RestoreRequest{})
}

// isOwn says whether a request names the backups that an object makes itself.
func isOwn(v *live.View, request chroma.RestoreRequest) bool {
	spec, host := live.BackupsOf(v.Object).Spec, backups.OwnerOf(v.Object).Host()
	return spec != nil && request.RepositorySecret == spec.RepositorySecret.Name &&
		(request.Of == host || v.Namespace()+"/"+request.Of == host)
}

// send a request to the function.
func (o *options) send(ctx context.Context, v *live.View, request chroma.RestoreRequest) error {
	text, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("cannot encode the request: %w", err)
	}
	return o.Annotate(ctx, v.Object, map[string]any{chroma.AnnotationRestore: string(text)})
}

// accepted says whether the function has accepted a request that was sent. After an error, it never will.
func accepted(v *live.View, request chroma.RestoreRequest) (bool, error) {
	switch pending, last := v.PendingRestore(), v.Restore(); {
	case pending != nil && pending.ID == request.ID && isSame(*pending, request):
		return false, nil
	case v.NextRestoreID() == request.ID && pending == nil:
		return false, exit.Errorf(exit.Refused, "the annotation %s of %s was changed before the function read it. "+
			"Run the command again", chroma.AnnotationRestore, change.Name(v.Object))
	case v.NextRestoreID() == request.ID:
	case request.Cancel && !last.Runs() && !last.LacksData(),
		last != nil && last.ID == request.ID && isSame(live.RestoreRequest(last.Request), request):
		return true, nil
	}
	return false, exit.Errorf(exit.Refused, "%s got another request at the same time, so this one has no effect. %s",
		change.Name(v.Object), seeStatus(v))
}

func seeStatus(v *live.View) string {
	return "To see the state: kubectl chroma status " + backups.OwnerOf(v.Object).Arguments()
}

func cancelCommand(v *live.View) string {
	return "kubectl chroma restore --cancel --into " + backups.OwnerOf(v.Object).Argument() + " -n " + v.Namespace()
}
