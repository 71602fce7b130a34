package restore

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"
	strictjson "sigs.k8s.io/json"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/quantity"
)

const latest = "latest"

var (
	snapshotPattern = regexp.MustCompile(`^(latest|[0-9a-f]{4,64})$`)
	hostPattern     = regexp.MustCompile(`^([-a-z0-9]+/)?(vald:)?[-a-z0-9.]+$`)
)

// parseRequest reads the annotation. It refuses an unknown field, which could limit what a later release restores.
// After an error, the request has at most its ID.
func parseRequest(text string) (request chroma.RestoreRequest, err error) {
	var plain map[string]any
	if err := json.Unmarshal([]byte(text), &plain); err != nil {
		return request, fmt.Errorf("it is no JSON: %w", err)
	}
	if err = quantity.Check(plain); err == nil {
		// encoding/json ignores the case of names, so it would read quantities that were not checked.
		unknown, unreadable := strictjson.UnmarshalStrict([]byte(text), &request)
		err = errors.Join(append(unknown, unreadable)...)
	}
	if err != nil {
		id, _ := plain["id"].(string)
		return chroma.RestoreRequest{ID: id}, fmt.Errorf("this release cannot read it: %w", err)
	}
	return request, nil
}

// validate does what a schema does for a field.
func validate(request chroma.RestoreRequest) error {
	known := []chroma.ExistingRecords{chroma.RefuseExisting, chroma.KeepExisting, chroma.OverwriteExisting}
	switch reserved := request.PodMetadata.OrEmpty().ReservedKeys(); {
	case !snapshotPattern.MatchString(request.Snapshot):
		return errors.New("snapshot must be latest, or the ID of a backup")
	case !hostPattern.MatchString(request.Of):
		return errors.New("of must be NAME or NAMESPACE/NAME")
	case len(validation.IsDNS1123Subdomain(request.RepositorySecret)) > 0:
		return errors.New("repositorySecret must be the name of a Secret")
	case !slices.Contains(known, request.Existing):
		return errors.New("existing must be Keep or Overwrite")
	case len(reserved) > 0:
		return fmt.Errorf("podMetadata has the reserved key %q", reserved[0])
	}
	return nil
}

// request returns what the restore in the status asks for. One that the spec has started follows the spec, so that a
// user can correct its identity and its resources there.
func (r Restore) request() chroma.RestoreRequest {
	request, _ := parseRequest(r.status.Request) // It was checked before it got into the status.
	own := ptr.Deref(r.Backup, chroma.Backup{})
	switch from := r.Source; {
	case r.status.ID == chroma.RestoreFromSource && from != nil:
		request = chroma.RestoreRequest{
			Of: from.Of, Snapshot: from.Snapshot, RepositorySecret: from.RepositorySecret.Name,
			ServiceAccountName: from.ServiceAccountName, PodMetadata: from.PodMetadata, Resources: from.Resources,
		}
	case r.status.ID == chroma.RestoreOnCreate, r.status.ID == chroma.RestoreEmptied, r.status.ID == chroma.RestoreInterrupted:
		request = chroma.RestoreRequest{Of: r.ownBackups(), Snapshot: latest, RepositorySecret: own.RepositorySecret.Name}
	}
	if request.ServiceAccountName == "" && request.PodMetadata.OrEmpty().IsEmpty() { // An identity needs both parts.
		request.ServiceAccountName, request.PodMetadata = own.ServiceAccountName, own.PodMetadata
	}
	request.Resources = cmp.Or(request.Resources, own.Resources)
	return request
}

// ownBackups is the name under which a repository has the backups of the object.
func (r Restore) ownBackups() string {
	if r.Kind == backup.Vald {
		return r.Object.Namespace + "/" + arguments.ValdBackupName(r.Object.Name)
	}
	return r.Object.Namespace + "/" + r.Object.Name
}

// keepAlarm of a restored backup, which can be nil, if the next backup of the object would raise it again.
func (r Restore) keepAlarm(restored *chroma.BackupStatus) Restore {
	request := r.request()
	if r.Backup != nil && request.RepositorySecret == r.Backup.RepositorySecret.Name && request.Of == r.ownBackups() {
		r.alarm = restored
	}
	return r
}

// restoreCommand returns the command for a request. On a single node it ends with a backup, so the next disaster has no doubt.
func (r Restore) restoreCommand(from chroma.RestoreRequest) string {
	of, target := strings.Replace(from.Of, arguments.ValdBackupName(""), "", 1), r.Object.Name
	words := []string{"kubectl", "chroma", "restore", from.Snapshot, "--of", of}
	if from.RepositorySecret != "" {
		words = append(words, "--secret", from.RepositorySecret)
	}
	if from.At != nil {
		words = append(words, "--at", coverage.Text(from.At.Time))
	}
	if from.ServiceAccountName != "" {
		words = append(words, "--service-account", string(from.ServiceAccountName))
	}
	if r.Kind == backup.Vald {
		target = "vor/" + target
	}
	if words = append(words, "--into", target); r.Kind == backup.SingleNode {
		words = append(words, "--replace")
	}
	return finding.Fix{Command: append(words, "-n", r.Object.Namespace)}.Line()
}
