//go:build e2e && linux

package e2e

import (
	"fmt"
	"strings"
	"time"
)

// startCaller starts a Pod from which wantPort connects.
func (s *scene) startCaller(name, labels string) {
	s.Helper()
	s.kubectl("run", name, "--labels="+labels, "--image="+image("1.5.9"), "--command", "--", "dumb-init", "node", "-e", "setInterval(() => {}, 1000)")
}

// wantPort waits until a port is "open" or "closed" for a caller. A network needs a moment to apply its policies to a new Pod.
func (s *scene) wantPort(caller, host, port, want string) {
	s.Helper()
	const connect = `const end = state => () => { console.log(state); process.exit() }
		net.connect({host: %q, port: %s, timeout: 3000}, end("open")).on("error", end("closed")).on("timeout", end("closed"))`
	s.kubectl("wait", "pod/"+caller, "--for=condition=Ready", "--timeout="+patience.String())
	s.wait(host+":"+port+" "+want+" for "+caller, 30*time.Second, func() (string, bool) {
		got := s.kubectl("exec", caller, "--", "node", "-e", fmt.Sprintf(connect, host, port))
		return got, strings.TrimSpace(got) == want
	})
}

// admitFirstNode opens the Chromas of the namespace. The test and the API server connect from the first Node, which a Pod on a
// worker does not admit by default.
func (s *scene) admitFirstNode() {
	s.Helper()
	s.must(s.applyText(s.Context(), fmt.Appendf(nil, `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: first-node, namespace: %s}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: chroma}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [server, gateway]}]
  ingress: [{}]`, s.namespace)))
}
