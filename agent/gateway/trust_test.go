package gateway

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"testing"
	"testing/synctest"
	"time"

	"github.com/function-chroma/function-chroma/internal/trust"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

type issued struct {
	*x509.Certificate

	key ed25519.PrivateKey
}

// issue a certificate. Without an issuer, it signs itself and can sign others.
func issue(t *testing.T, by *issued, names ...string) *issued {
	t.Helper()
	public, key, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, DNSNames: names, NotAfter: time.Now().Add(time.Hour), IsCA: by == nil, BasicConstraintsValid: true,
	}
	if by == nil {
		by = &issued{template, key}
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, by.Certificate, public, by.key)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := x509.ParseCertificate(raw)
	if err != nil {
		t.Fatal(err)
	}
	return &issued{certificate, key}
}

func (i *issued) text() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: i.Raw}))
}

// files of a Secret, with more text in tls.crt and in ca.crt.
func (i *issued) files(chain, authority string) map[string]string {
	key, _ := x509.MarshalPKCS8PrivateKey(i.key)
	return map[string]string{"tls.crt": i.text() + chain, "ca.crt": authority, "tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))}
}

func TestTrustedServers(t *testing.T) {
	const name = "demo-rw.apps.svc"
	authority := issue(t, nil)
	own, selfSigned := issue(t, authority, "localhost", name), issue(t, nil, name)
	wildcard := issue(t, authority, "*.apps.svc").files("", authority.text())
	for label, test := range map[string]struct {
		files  map[string]string
		server *issued
		want   bool
	}{
		"Same":               {own.files("", ""), own, true},
		"SameSelfSigned":     {selfSigned.files("", ""), selfSigned, true},
		"Renewed":            {own.files("", authority.text()), issue(t, authority, name), true},
		"RenewedByOwnIssuer": {own.files(authority.text(), ""), issue(t, authority, name), true},
		"AnotherChroma":      {own.files("", authority.text()), issue(t, authority, "localhost", "other-rw.apps.svc"), false},
		"AnotherAuthority":   {own.files("", authority.text()), issue(t, issue(t, nil), name), false},
		"AnotherSelfSigned":  {selfSigned.files("", selfSigned.text()), issue(t, nil, name), false},
		"OwnWithoutAnyName":  {issue(t, authority).files("", authority.text()), issue(t, authority, name), false},
		"RenewedWildcard":    {wildcard, issue(t, authority, "*.apps.svc"), true},
		"NameBelowWildcard":  {wildcard, issue(t, authority, "any.apps.svc"), false},
		"DamagedAuthority":   {own.files(authority.text(), "text"), issue(t, authority, name), false},
		"OwnCannotBeReadYet": {nil, own, false},
	} {
		folder := t.TempDir()
		mounted.Secret(t, folder, test.files)
		state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{test.server.Certificate}}
		if err := sameCertificate(folder).VerifyConnection(state); (err == nil) != test.want {
			t.Errorf("%s: want trust %t, got %v", label, test.want, err)
		}
		if test.files == nil {
			continue
		}
		ofJob, err := trust.Config([]byte(test.files["tls.crt"]), []byte(test.files["ca.crt"]))
		if err == nil {
			err = ofJob.VerifyConnection(state)
		}
		if (err == nil) != test.want {
			t.Errorf("%s in a Job: want trust %t, got %v", label, test.want, err)
		}
	}
}

func TestServerCanLagBehindRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, old, renewed := t.TempDir(), issue(t, nil, "demo-rw"), issue(t, nil, "demo-rw")
		verify := sameCertificate(folder).VerifyConnection
		for _, step := range []struct{ own, server *issued }{{old, old}, {renewed, renewed}, {renewed, old}} {
			mounted.Secret(t, folder, step.own.files("", ""))
			state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{step.server.Certificate}}
			time.Sleep(5 * time.Second)
			if err := verify(state); err != nil {
				t.Fatal(err)
			}
		}
	})
}
