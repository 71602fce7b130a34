package checks

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/hosts"
)

// failed checks have details of our own. They repeat nothing that the other side sent: otherwise, a user who can create
// a Chroma could read answers from the network of the function.
func failed(why finding.Reason, detail string) finding.Finding {
	return finding.Finding{Reason: why, Detail: detail}
}

// notAllowed hosts: why says which setting or rule refuses them.
func notAllowed(why error) finding.Finding {
	return finding.New(finding.HostNotAllowed, finding.Facts{"why": why.Error()})
}

// connectionFailure says what keeps any client from talking to the other side. None: something else does.
func connectionFailure(err error) finding.Finding {
	refusal, refused := errors.AsType[*hosts.ForbiddenError](err)
	switch {
	case refused:
		return notAllowed(refusal)
	case isTimeout(err):
		return failed(finding.Timeout, "")
	case notFound(err):
		return failed(finding.Unreachable, "Its name does not resolve.")
	}
	return tlsFailure(err)
}

func isTimeout(err error) bool {
	network, ok := errors.AsType[net.Error](err)
	return errors.Is(err, context.DeadlineExceeded) || ok && network.Timeout()
}

// tlsFailure repeats nothing of the certificate.
func tlsFailure(err error) finding.Finding {
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return failed(finding.TLSFailed, "The function does not trust the authority that signed its certificate. "+
			"For a private one, set caSecret to a Secret with its ca.crt.")
	case errors.As(err, new(x509.HostnameError)):
		return failed(finding.TLSFailed, "Its certificate is for another name.")
	case errors.As(err, new(x509.CertificateInvalidError)):
		return failed(finding.TLSFailed, "Its certificate is not valid. It may have expired.")
	case errors.As(err, new(*tls.CertificateVerificationError)), errors.As(err, new(tls.RecordHeaderError)), errors.As(err, new(tls.AlertError)),
		errors.Is(err, http.ErrSchemeMismatch):
		return failed(finding.TLSFailed, "")
	}
	return finding.Finding{}
}
