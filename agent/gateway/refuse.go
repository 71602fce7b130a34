package gateway

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/function-chroma/function-chroma/agent/proxy"
)

// refuse a request that got no answer from the server.
func (h *holder) refuse(response http.ResponseWriter, err error) {
	if errors.Is(err, errLostWrite) {
		h.metrics.lostWrites.Inc()
	}
	status, message := h.explain(err)
	proxy.Refuse(response, status, message)
}

func (h *holder) explain(err error) (status int, message string) {
	const notSent, see = " The request changed nothing. Try again later.", " If this lasts, run kubectl chroma status."
	switch {
	case errors.Is(err, errAway):
		return http.StatusServiceUnavailable, fmt.Sprintf("The Chroma server did not answer within %s.", h.timeout) + notSent + see
	case errors.Is(err, errBusy):
		return http.StatusServiceUnavailable,
			fmt.Sprintf("The Chroma server is busy: this request has waited behind others for %s.", h.timeout) + notSent
	case errors.Is(err, errComponent):
		return http.StatusServiceUnavailable,
			fmt.Sprintf("A component of the Chroma did not answer within %s.", h.timeout) + notSent + see
	case errors.Is(err, errTooMany):
		return http.StatusServiceUnavailable, fmt.Sprintf("The Chroma server is away or busy, and the gateway holds %d requests. "+
			"Your token or address has the most of them.", MostHeld) + notSent
	case errors.Is(err, errTooLarge):
		return http.StatusServiceUnavailable, fmt.Sprintf("The gateway must keep this body until the Chroma server takes it, but has no room for it. "+
			"It holds %d MiB in all, and no body above %d MiB.", MostBytes>>20, largestBody>>20) + notSent
	case errors.Is(err, errNotHeld):
		return http.StatusServiceUnavailable, "The Chroma server is away. The gateway holds only requests with a token."
	case errors.Is(err, errLostWrite):
		return http.StatusBadGateway,
			"The Chroma server may have got this write, but did not answer. Check whether it took effect before you send it again."
	case errors.Is(err, proxy.ErrEnded):
		return http.StatusBadGateway, proxy.MessageEnded
	}
	return http.StatusBadGateway, "The Chroma server got this request, but did not answer. Its log may say why."
}
