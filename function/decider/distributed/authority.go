package distributed

import (
	"crypto/x509"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The names of the questions about private authorities.
const (
	askPostgresCA = "ca-postgres"
	askBucketCA   = "ca-object-storage"
)

// withAuthority gives a service the certificates of its caSecret, which can be nil. Until they are known, the function
// does not connect, and restarts no component.
func (w world) withAuthority(of service, question string, secret *v1alpha1.SecretReference) service {
	if secret == nil {
		return of
	}
	isPEM := func(text string) bool { return x509.NewCertPool().AppendCertsFromPEM([]byte(text)) }
	values, wrong := readSecret(w.Required[question].Named(secret.Name), isPEM, []string{v1alpha1.KeyCA})
	switch {
	case len(values) > 0:
		of.authority = values[0]
		return of
	case !wrong.None() && !w.Settings.Checks.Disabled:
		of.check = finding.New(finding.InvalidCA, finding.Facts{"secret": secret.Name, "namespace": w.Namespace})
	}
	return service{check: of.check}
}

// secrets are all values that the components read when they start. None: the function does not know all of them.
func (s service) secrets() []string {
	if s.authority == "" || len(s.credentials) == 0 && s.check.Reason != finding.BucketUnchecked {
		return s.credentials
	}
	return append([]string{s.authority}, s.credentials...)
}
