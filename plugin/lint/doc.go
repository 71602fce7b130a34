// Package lint finds the problems of files. The list in checks.go has all checks.
//
// lint, render, check -f and upgrade check -f read files like kubectl: YAML documents, JSON streams and Lists, in UTF-8, or in UTF-16 with
// a byte order mark. make plugin-apiserver compares lint with kubectl apply --dry-run=server.
//
// A file can have 32 MiB, 2,000,000 values, and 100 levels of nesting. Aliases count expanded. Lines, and marks like , and [, count as
// values, also in text.
//
// A conflict between two objects in one file is an error. Two files can be for two clusters, so a conflict between them is a warning.
//
// # What lint does not check
//
//   - Most rules of the API server for other objects, and the spec of another project's object.
//   - The data on a volume. A PVC in the files counts as intact, with the versions in its version record.
//   - Whether a quota has room for the agent of a Chroma with tokens or TLS, or for the Pods of a distributed Chroma.
//   - The id that allows a change of a Vald. --previous simulates a ready Vald without PVCs, so it only warns of a new id.
package lint
