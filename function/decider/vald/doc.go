// Package vald builds the ValdReleases of a ValdOperatorRelease from the object, the configuration and the Nodes.
//
// Package values says what Vald's chart makes of one. lifecycle compares each with what exists: the table in hold/rules.go finds changes
// that lose vectors, and health says whether Vald serves. A held ValdRelease is sent again unchanged. defaults.go has the two sets of
// defaults, and lifecycle/defaults.go chooses one. network closes a new Vald. restarts tells an agent's restart from its first start, so
// that backups and the plugin find a lost index.
package vald
