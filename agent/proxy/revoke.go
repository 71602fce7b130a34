package proxy

import (
	"net/http"
	"net/netip"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/token"
)

// revokeIfAsked refuses the token of a request until the process ends, and says whether it has begun to. A controller can
// restore a token in its Secret before the kubelet has seen the removal, and an urgent revocation must work all the same.
func (t *Tokens) revokeIfAsked(request *http.Request) bool {
	sent := request.Header.Get(v1alpha1.TokenHeader)
	if request.Header.Get(token.HeaderRevoke) == "" || sent == "" || !isPortForward(request) {
		return false
	}
	// The token may be unknown here only because the kubelet has not delivered it yet.
	t.revoked.Store(hashOf(sent), true)
	t.revoked.Store(hashOf(history.Token(sent)), true)
	return true
}

// isPortForward keeps one holder of a token from locking out the others. Other loopback addresses do not count, because
// a service mesh passes on all requests from 127.0.0.6.
func isPortForward(request *http.Request) bool {
	from, err := netip.ParseAddrPort(request.RemoteAddr)
	return err == nil && (from.Addr().Unmap() == netip.AddrFrom4([4]byte{127, 0, 0, 1}) || from.Addr() == netip.IPv6Loopback())
}
