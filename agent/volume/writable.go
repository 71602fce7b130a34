package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// WhyUnwritable says why no server can write to a folder. Empty: one can, or the cause is another. Do not call it with
// an open database, because closing the file would release this process's locks.
func WhyUnwritable(folder string) v1alpha1.Unwritable {
	// After an error, ext4 can refuse writes although it still seems to be mounted for them.
	database, err := os.OpenFile(filepath.Join(folder, sqlite.Database), os.O_RDWR|unix.O_NONBLOCK, 0)
	if err == nil {
		_ = database.Close() // Nothing was written.
	}
	switch err = errors.Join(err, unix.Access(folder, unix.W_OK|unix.X_OK)); {
	case errors.Is(err, unix.EROFS):
		return v1alpha1.VolumeReadOnly
	case errors.Is(err, fs.ErrPermission):
		return v1alpha1.VolumeOfOtherUser
	}
	return ""
}
