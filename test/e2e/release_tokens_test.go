//go:build e2e && linux

package e2e

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// createShared creates the Chroma "shared" with a gateway. The plugin of the release creates each kind of limited token. The names are those
// of the recorded volume, with which test/releases tries the tokens.
func (s *upgrade) createShared() {
	s.Helper()
	s.kubectl("create", "secret", "generic", "shared-tokens", "--from-literal=app="+wholeToken)
	s.apply(manifest("shared", "1.5.9", func(spec map[string]any) {
		spec["crossplane"] = installedComposition("chromas." + chroma.Group)
		spec["access"] = map[string]any{"tokensSecret": map[string]any{"name": "shared-tokens"}, "allowFrom": []any{map[string]any{"podSelector": map[string]any{}}}}
		spec["gateway"] = map[string]any{}
	}))
	s.waitReady("shared", "1.5.9")
	s.waitGateway("shared")
	for name, limits := range map[string][]string{"tenant": nil, "database": {"--database=archive"}, "readonly": {"--database=archive", "--read-only"}} {
		arguments := append([]string{"token", "create", "shared", name, "-n", s.namespace, "--tenant=default_tenant", "--secret=" + name + "-chroma"}, limits...)
		if _, err := s.run(s.Context(), nil, s.from.plugin, arguments...); err != nil {
			s.Fatal(err)
		}
	}
}

// checkShared with its old Pod, and with the next one. Today's plugin then revokes an old token.
func (s *upgrade) checkShared() {
	s.Helper()
	token, err := base64.StdEncoding.DecodeString(s.kubectl("get", "secret", "database-chroma", "-o", "jsonpath={.data.CHROMA_TOKEN}"))
	if err != nil {
		s.Fatal(err)
	}
	address := fmt.Sprintf("%s/api/v1/namespaces/%s/services/shared-rw:8000/proxy", strings.TrimSuffix(s.config.Host, "/"), s.namespace)
	server := client.NewVia(address, &http.Client{Transport: withToken{s.http.Transport, string(token)}, Timeout: 30 * time.Second})
	want := func(database string, status int) {
		s.Helper()
		_, err := server.In("default_tenant", database).Collections(s.Context())
		answer := &client.Error{Status: http.StatusOK}
		if err != nil && !errors.As(err, &answer) || answer.Status != status {
			s.Errorf("the old token in the database %s: want %d, got %v", database, status, err)
		}
	}
	s.kubectl("rollout", "status", "deployment", "-l", "app.kubernetes.io/component="+chroma.ComponentGateway, "--timeout="+patience.String())
	want("archive", http.StatusOK)
	want("default_database", http.StatusForbidden)
	s.losePod("shared")
	s.waitReady("shared", "1.5.9")
	want("archive", http.StatusOK)
	want("default_database", http.StatusForbidden)
	s.chromaCommand(fine, "token", "revoke", "shared", "database", "--yes")
	want("archive", http.StatusUnauthorized)
}
