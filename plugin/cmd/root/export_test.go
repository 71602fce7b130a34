package root

// NewRelease is for tests of a released plugin, because a test program is always a development build.
var NewRelease = newRelease
