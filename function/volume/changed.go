package volume

import "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// Changed returns the Message of a volume's present status, and says whether the status has changed since Prepare. The message is nil if
// the volume has no status. Changed only reads the state file, so it works on a read-only mount.
func Changed(folder string) (message []byte, changed bool) {
	s, err := readState(folder)
	if err != nil || s.Prepared == nil {
		return nil, false
	}
	return Message(*s.Prepared), s.Prepared.State == v1alpha1.VolumeLogIncomplete
}
