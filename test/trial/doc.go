// Package trial tries what follows what: a server writes data, another opens a copy of it, and then the first opens it
// again. The table of package compatibility says what will happen; a trial shows it.
//
// For a new release, make new-format runs the trials and prints the rows: see docs/development/formats.md. With RUNTIME=docker, make trial
// takes container images for FROM and TO.
package trial
