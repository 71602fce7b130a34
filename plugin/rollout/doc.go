// Package rollout has what the commands share that replace many servers: it selects Chromas, and checks a new server.
//
// An upgrade of many keeps no state, so that a second run works on any machine. That run first checks each Chroma that already has the
// image, but cannot know of an earlier restart.
//
//   - A new server passes after 10 ready seconds without a restart, if the agent found no damage. NotChecked fails, except with an unknown
//     version.
//   - A problem like ImagePullBackOff can end by itself, so it fails only after 30 seconds. No other upgrade starts meanwhile.
//   - A server can break later. So before each upgrade, the command checks the first Chroma again, and one other in turn. At the end, it
//     checks all.
package rollout
