package cluster_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	clientcmd "k8s.io/client-go/tools/clientcmd/api"

	"github.com/function-chroma/function-chroma/internal/cluster"
)

func TestLoginsOfKubectlWork(t *testing.T) {
	token := "header." + base64.RawURLEncoding.EncodeToString([]byte(`{"exp":99999999999}`)) + ".signature"
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.Header.Get("Authorization") != "Bearer "+token {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, `{"apiVersion": "v1", "kind": "Pod"}`)
	}))
	defer server.Close()
	const version = "client.authentication.k8s.io/v1"
	for name, config := range map[string]*rest.Config{
		"OIDC": {AuthProvider: &clientcmd.AuthProviderConfig{
			Name: "oidc", Config: map[string]string{"idp-issuer-url": server.URL, "client-id": "kubectl", "id-token": token},
		}},
		"SlowerThanTimeout": {ExecProvider: &clientcmd.ExecConfig{
			APIVersion: version, InteractiveMode: clientcmd.NeverExecInteractiveMode, Command: "sh",
			Args: []string{"-c", `sleep 3; echo '{"apiVersion": "` + version + `", "kind": "ExecCredential", "status": {"token": "` + token + `"}}'`},
		}},
	} {
		config.Host, config.Insecure, config.Timeout = server.URL, true, 2*time.Second
		client, err := cluster.New(config)
		if err == nil {
			_, err = client.Get(t.Context(), cluster.Pod(), "default", "demo-1")
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
