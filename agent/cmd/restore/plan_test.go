package restore

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestEarlierDataCountsEachTenant(t *testing.T) {
	address := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: t.TempDir()}).URL
	withTenants := func(listErr error, tenants ...string) *chromaapi.Server {
		return chromaapi.New(chromaapi.Config{URL: address, Tenants: func(context.Context) ([]string, error) { return tenants, listErr }})
	}
	data := dataset.Data{{Tenant: "acme", Database: "shop", Name: "docs"}: {Space: "l2"}}
	if err := data.Load(t.Context(), client.New(address)); err != nil {
		t.Fatal(err)
	}
	for tenant, want := range map[string]string{"acme": "collections", "other": ""} {
		got, err := earlierData(t.Context(), withTenants(nil, transfer.DefaultTenant, tenant), time.Now())
		if got != want || err != nil {
			t.Errorf("%s: want %q, got %q, %v", tenant, want, got, err)
		}
	}
	if _, err := earlierData(t.Context(), withTenants(io.EOF), time.Now()); err == nil {
		t.Error("a server whose tenants are unknown counts as empty")
	}
}

func TestErrorsFitIntoStatus(t *testing.T) {
	for text, want := range map[string]string{
		"read udp 10.0.0.7:41234->10.0.0.2:53: i/o timeout": "read udp 10.0.0.2:53: i/o timeout",
		"read tcp [fd00::7]:41234->[fd00::2]:443: reset":    "read tcp [fd00::2]:443: reset",
		strings.Repeat("ä", 1500):                           strings.Repeat("ä", 998) + "…",
	} {
		if diff := cmp.Diff(want, forStatus(errors.New(text)).Error()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}
