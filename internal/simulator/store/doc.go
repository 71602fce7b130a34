// Package store is the API server of the simulator. It keeps objects with their versions, generations, finalizers and
// owner references, and merges writes with the code of Kubernetes' own server-side apply.
//
// A run can be repeated exactly: identifiers are counted, and the time comes from the caller.
//
// Objects that the store returns are shared. Copy an object before you change it.
package store
