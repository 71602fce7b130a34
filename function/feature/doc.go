// Package feature has the contract between a decider and its features, like the gateway or the backups.
//
// A feature first declares a Table of its composed resources, and the questions that Crossplane must answer. Then it
// gets an Input and the few facts that it needs about the server, and returns a Result. The decider merges the results.
// So a feature never sees the state of a decider, and can serve more than one.
//
// The Contents of a feature have a fingerprint for each role: when one changes, a refused write is tried again at once. A resource that a
// feature omits is kept. To delete it, set Wanted to false, and return Table.Deletions. Pass all resources through Input.Writable.
package feature
