package restore

import (
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
)

// A smallVolumeError says that a backup does not fit on the volume.
type smallVolumeError struct {
	// database is the size that the backup has at least, and disk that of the file system.
	database, disk int64
	// isOfNode says that the file system is the Node's own.
	isOfNode bool
}

func (e smallVolumeError) Error() string {
	if e.isOfNode {
		return fmt.Sprintf("The backup has %s, and does not fit on the Node's own disk without making the kubelet evict Pods. "+
			"Free space on that disk, or use another Node.", words.Size(e.database))
	}
	return fmt.Sprintf("The backup does not fit on the volume, which has %s. "+
		"With its indexes, it needs a volume of about %s. Raise spec.storage.size, or spec.storage.maxSize.",
		words.Size(e.disk), words.Size(e.needs().Size))
}

// needs has room for indexes as large as the database, and leaves a third free.
func (e smallVolumeError) needs() *v1alpha1.Needs {
	return &v1alpha1.Needs{Size: 3 * e.database, FileSystem: e.disk, NodeDisk: e.isOfNode}
}

func (e smallVolumeError) result() report.Restore {
	return report.Restore{Found: report.FoundSmallVolume, Needs: e.needs(), Message: e.Error()}
}

// inSpace runs a download if a database of this size fits. The steps of a continuous backup have no known size, so a
// download that fills the volume counts too.
func (r Restore) inSpace(size int64, download func() error) error {
	before, err := filesystem.Read(r.Folder)
	if err == nil && float64(size) > before.Usable() {
		return smallVolumeError{database: size, disk: int64(before.Size), isOfNode: before.OfNode}
	}
	downloadErr := download()
	if after, err := filesystem.Read(r.Folder); downloadErr != nil && err == nil && after.Exhausted() {
		return smallVolumeError{database: int64(after.Size), disk: int64(after.Size)}
	}
	return downloadErr
}
