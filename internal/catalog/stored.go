package catalog

// This file converts the tags that earlier releases wrote. A tag that they did not write at all needs nothing here: a snapshot that a user
// has saved with restic lacks it too, so each rule has to allow for that.

// impliesMeantEmpty says whether a user has accepted an empty backup that was saved before the tag meant-empty existed.
func (b Backup) impliesMeantEmpty() bool { return b.isDeclared || b.confirmed != "" }
