// Package clients issues a token for each entry of spec.access.clients, and composes a Secret for its application.
//
// One Secret is the only record of the tokens, and the server mounts it. A token is random, and exists only while that Secret has it, so a
// revoked token cannot be computed again. Each write names the resourceVersion that it has seen: the API server refuses a decision from an
// outdated cache. The Secret of an application only gets a token that was observed in that record.
//
// Access.RequiresTokens says whether requests need a token, and Access.OfProxy returns the part of spec.access that changes a Pod. A
// server that has had clients stays closed without the list. So outside the deciders, ask Chroma.EffectiveAccess. The deciders have that
// value in their copy of the spec.
//
// The package keeps all issued tokens in one Secret, which the Pods mount. The plugin's predictions have no Seed, so they read and compose
// no Secrets.
package clients
