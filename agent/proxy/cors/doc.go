// Package cors lets a page in a browser read the answers that the agent makes itself. Chroma alone decides which
// origins are allowed, so the package asks Chroma, and remembers the answer for the time in which Chroma is away.
//
// Before an error of ours goes to a page, the agent asks Chroma with a heartbeat from that origin. While Chroma is away, the last answer
// counts. A new gateway starts with the origins of the spec.
//
// A browser hides the error of a preflight. So the preflight of an allowed origin always passes, and the request itself waits or gets the
// error. The gateway holds the preflight of an origin that it does not know.
package cors
