// Package history holds the agent against its rule: after the agent has run, the server returns everything that it would have returned
// without the agent. The real server is the judge.
//
// Each seed gives a history of writes, versions and damage. One copy of its folder is served by Chroma alone, one after the agent, and one
// after a backup and a restore. `make histories` runs more seeds than `make test`.
//
// A timeline adds compactions, erasures and restores to earlier times. A journal of the clients' requests says what the server must return.
//
// A disaster loses the volumes of a Chroma with a continuous backup. It runs the agent and restic as programs.
//
// The tests with VecturaDB add sparse vectors, forks and changes of the product in both directions.
//
// Chroma 0.4 to 0.6 wrote the folders in testdata. Their file vectors.json has the vectors that the clients wrote last. Chroma 0.x has lost
// some of them, or kept older ones. The folders "mixed" have every operation in several spaces and tenants, "edge" has short sequences of
// operations with a deletion, and "readd" has gaps between its labels.
package history
