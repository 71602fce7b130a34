package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A NoBackupError is the proof that a repository has no backup of an object.
type NoBackupError struct {
	// Of is the object, as NAMESPACE/NAME.
	Of string
	// Namespaces have backups of an object with the same name.
	Namespaces []string
}

func (e *NoBackupError) Error() string {
	text := fmt.Sprintf("The repository has no backup of %s.", e.Of)
	if len(e.Namespaces) > 0 {
		text += fmt.Sprintf(" It has backups with this name from other namespaces: %.400s. "+
			"kubectl chroma restore takes them with --of NAMESPACE/NAME.", transfer.Quoted(e.Namespaces, len(e.Namespaces)))
	}
	return text
}

// ChooseOwn chooses the backup for a new object. Each error except a NoBackupError is a doubt.
func (r Restic) ChooseOwn(ctx context.Context, choice Choice) (Snapshot, error) {
	if r.secret() == "" {
		return Snapshot{}, errors.New("the Secret in spec.backup.repositorySecret does not exist, or has no " +
			PasswordVariable)
	}
	ctx, cancel := context.WithTimeout(ctx, longestSearch)
	defer cancel()
	all, err := r.AllSnapshots(ctx)
	if err != nil {
		if err = r.createIfAbsent(ctx, choice.Of, err); err == nil {
			all, err = r.AllSnapshots(ctx)
		}
	}
	if err != nil {
		return Snapshot{}, err
	}
	return chooseOwn(all, choice)
}

// createIfAbsent proves that a repository which does not open has never existed. restic says the same about a missing
// repository, a lost file config, and a proxy that answers 404. Only restic init tells them apart, in any store.
func (r Restic) createIfAbsent(ctx context.Context, of string, cause error) error {
	switch {
	case failed(cause, exitPassword):
		if r.finishCreation(ctx, of) == nil {
			return nil
		}
		return fmt.Errorf("%w. Correct %s in the Secret. If the folder snapshots of the repository is empty, "+
			"its creation may have been interrupted: then name a new one in RESTIC_REPOSITORY", cause, PasswordVariable)
	case !failed(cause, exitAbsent) && !lacksBucket(cause):
		return cause
	case lacksFolder(cause):
		return errInsideContainer
	}
	err := r.create(ctx, of)
	if failed(err, exitAbsent) {
		return errors.New("the repository has keys or snapshots, but its file config is missing. " +
			"Bring that file back, or set RESTIC_REPOSITORY to a new repository to start empty")
	} else if err != nil {
		return fmt.Errorf("the store shows no repository, but cannot create one either. Check RESTIC_REPOSITORY: %w", err)
	}
	return nil
}

var errInsideContainer = errors.New("RESTIC_REPOSITORY is a path inside the container, where no backup can be. " +
	"Set it to the address of a store, like s3:https://HOST/BUCKET")

func lacksFolder(err error) bool {
	return failed(err, exitAbsent) && strings.HasSuffix(err.Error(), "no such file or directory")
}

func lacksBucket(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.noBucket
}

// AllSnapshots fails unless restic reads each snapshot. restic itself leaves out those that it cannot read, and still
// succeeds. That includes those that a continuous backup has just replaced. That error comes with the others.
func (r Restic) AllSnapshots(ctx context.Context) ([]Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, longestSearch)
	defer cancel()
	for unread := map[string]bool{}; ; {
		output, err := r.run(ctx, r.Scratch, "list", "snapshots", "--no-lock")
		if err != nil {
			return nil, err
		}
		all, err := r.Snapshots(ctx)
		missing := sets.New(strings.Fields(string(output))...)
		for _, s := range all {
			missing.Delete(s.ID)
		}
		if err != nil || len(missing) == 0 {
			return all, err
		}
		for _, id := range sets.List(missing) {
			if unread[id] {
				return all, fmt.Errorf("restic cannot read the file snapshots/%s of the repository, which may be the latest "+
					"backup. Bring that file back, move it out of the repository, or restore another backup by its ID", id)
			}
			unread[id] = true
		}
	}
}

func chooseOwn(all []Snapshot, choice Choice) (Snapshot, error) {
	_, name, _ := strings.Cut(choice.Of, "/")
	var own []Snapshot
	var namespaces []string
	for _, s := range all {
		if (Choice{Of: choice.Of}).matches(s) {
			own = append(own, s)
		} else if namespace, same := strings.CutSuffix(s.Of(), "/"+name); same {
			namespaces = append(namespaces, namespace)
		}
	}
	if len(own) == 0 {
		slices.Sort(namespaces)
		return Snapshot{}, &NoBackupError{Of: choice.Of, Namespaces: slices.Compact(namespaces)}
	}
	chosen, err := Choose(own, choice)
	if err != nil || choice.byID() || !chosen.empty() {
		return chosen, err
	}
	if own = slices.DeleteFunc(own, func(s Snapshot) bool { return s.Contents().Records == 0 }); len(own) > 0 {
		return Snapshot{}, fmt.Errorf("%w: only incomplete ones of %s have records. "+
			"To restore the last one, name its ID: %.8s", ErrNoChoice, choice.Of, slices.MaxFunc(own, byTime).ID)
	}
	return chosen, nil
}
