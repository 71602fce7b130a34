package filesystem

// Less returns the space that is left after a write of some bytes.
func (d Space) Less(bytes int64) Space {
	d.Free -= float64(bytes)
	return d
}
