package fakeapi

import (
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/token"
)

// Secret with a name. Nil: there is none.
func (s *Server) Secret(name string) *corev1.Secret {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, object := range s.objects {
		if object.GetKind() == "Secret" && object.GetName() == name {
			return reconcile.Convert[corev1.Secret](object.Object)
		}
	}
	return nil
}

// SecretData of a Secret. Nil: there is none.
func (s *Server) SecretData(name string) map[string][]byte {
	if secret := s.Secret(name); secret != nil {
		return secret.Data
	}
	return nil
}

// proxy answers for the port for clients of a Pod of the Chroma demo. Each change of the Secrets arrives at once, and all tenants exist.
func (s *Server) proxy(w http.ResponseWriter, r *http.Request) bool {
	if !strings.Contains(r.URL.Path, "/pods/") || !strings.Contains(r.URL.Path, ":8000/proxy/") {
		return false
	}
	clients := token.Clients(s.SecretData("demo-tokens"), s.SecretData("demo-limited-tokens"), token.IssuedClients(s.SecretData("demo-issued-tokens"))...)
	if !slices.ContainsFunc(clients, func(c token.Client) bool { return c.Problem == "" && c.Token == r.Header.Get(chroma.TokenHeader) }) {
		w.WriteHeader(http.StatusUnauthorized)
	}
	return true
}
