package replace

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/words"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// A Target is the volume and the server that the spec asks for.
type Target struct {
	// Size of the new PVC, which can grow to Largest.
	Size, Largest resource.Quantity
	// Field of the spec that sets Largest. Empty: the volume has outgrown the spec.
	Field   string
	Image   string
	Product chroma.Product
	// Blocked is the condition UpgradeBlocked.
	Blocked      metav1.Condition
	Allowances   compatibility.Overrides
	Repositories image.AllowList
}

// TargetOf a single node.
func TargetOf(v *live.View) Target {
	spec, blocked := v.Chroma.Spec, live.ConditionOf(v.Reported(), string(finding.UpgradeBlocked))
	with, _ := settings.Parse(v.Input(), settings.Environment{}) // Without them, Check has a note.
	size, largest := live.VolumeSizes(v.Chroma)
	return Target{
		Size: size, Largest: largest, Field: fieldOf(spec.Storage, largest), Product: spec.Product,
		Image:      cmp.Or(spec.Image, v.Chroma.Status.DefaultImage),
		Blocked:    metav1.Condition{Reason: blocked.Reason, Message: blocked.Message},
		Allowances: v.Object.GetAnnotations(), Repositories: with.Images.Allowed,
	}
}

func fieldOf(spec *chroma.Storage, size resource.Quantity) string {
	switch {
	case spec.MaxSize != nil && size.Equal(*spec.MaxSize):
		return "spec.storage.maxSize"
	case spec.Size == nil || size.Equal(*spec.Size):
		return "spec.storage.size"
	}
	return ""
}

// Check refuses a full backup on which no server would start. The warnings are sentences.
func (t Target) Check(full chroma.BackupStatus) (warnings []string, err error) {
	sizes := fmt.Sprintf("the backup has %s, and %s is %s",
		words.Size(full.Size), cmp.Or(t.Field, "the size of the volume"), &t.Largest)
	unusable := []finding.Reason{
		finding.InvalidSpec, finding.ImageInvalid, finding.ImageNotAllowed, finding.ImageWithoutVersion,
		finding.VersionNotSupported, finding.UnknownProduct, finding.ProductMismatch, finding.PodRefused,
	}
	switch {
	case slices.Contains(unusable, finding.Reason(t.Blocked.Reason)):
		return nil, fmt.Errorf("no new server can start with this spec. %s", t.Blocked.Message)
	case full.Size > t.Largest.Value():
		return nil, fmt.Errorf("%s. Raise %s first, with room for the indexes", sizes, cmp.Or(t.Field, "spec.storage.size"))
	case full.Size > t.Largest.Value()/2:
		warnings = append(warnings, "Warning: "+sizes+". The indexes may not fit.")
	case full.Size > t.Size.Value()/2:
		warnings = append(warnings, fmt.Sprintf("Warning: the backup has %s, and the new volume starts with %s. "+
			"It may have to grow, so its StorageClass must allow expansion.", words.Size(full.Size), &t.Size))
	}
	if full.Method == chroma.BackupThroughAPI { // Records have no data format.
		return warnings, nil
	}
	aboutVersion, err := t.checkVersion(terminal.Escape(full.Image))
	return append(warnings, aboutVersion...), err
}

func (t Target) checkVersion(savedImage string) (warnings []string, err error) {
	saved, wanted := t.versionOf(savedImage), t.versionOf(t.Image)
	if saved.IsZero() || wanted.IsZero() {
		return []string{"Warning: a version is unknown, so only the restore shows whether spec.image opens the backup."}, nil
	}
	data := compatibility.Data{
		Versions: map[chroma.Product]compatibility.Version{saved.Product: saved}, Last: saved.Product, Ready: saved,
	}
	switch {
	case !compatibility.Judge(compatibility.Question{Data: data, Wanted: wanted, Overrides: t.Allowances}).Allowed:
		return nil, fmt.Errorf("the backup is from %s, and %s may not open it. Name another backup, or set spec.image to %s",
			saved.Title(), wanted.Title(), savedImage)
	case saved.Equal(wanted), wanted.OlderThan(saved):
		return nil, nil
	}
	return []string{fmt.Sprintf("Warning: the backup is from %s, and %s upgrades the restored data again. "+
		"To avoid that, first set spec.image to %s.", saved.Title(), wanted.Title(), savedImage)}, nil
}

// versionOf an image is zero if it is unknown. spec.product can be about another repository than that of a backup.
func (t Target) versionOf(text string) compatibility.Version {
	release, refused := image.Resolve(text, t.Product, t.Repositories)
	if !refused.None() {
		release, _ = image.Resolve(text, "", t.Repositories)
	}
	return release.Version
}
