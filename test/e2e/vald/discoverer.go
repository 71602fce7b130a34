package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// discover returns the addresses of the Pods that the API server lists at a path. It needs the ClusterRole of the chart.
func discover(ctx context.Context, path string) (addresses []string, err error) {
	const account = "/var/run/secrets/kubernetes.io/serviceaccount/"
	token, tokenErr := os.ReadFile(account + "token")
	authority, authorityErr := os.ReadFile(account + "ca.crt")
	server := net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT"))
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+server+path, nil)
	if err = errors.Join(err, tokenErr, authorityErr); err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+string(token))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	response, err := (&http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("cannot list the agents: %s", response.Status)
	}
	var pods struct {
		Items []struct {
			Status struct {
				PodIP string `json:"podIP"`
			} `json:"status"`
		} `json:"items"`
	}
	err = json.NewDecoder(response.Body).Decode(&pods)
	for _, pod := range pods.Items {
		if pod.Status.PodIP != "" {
			addresses = append(addresses, net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(valdclient.Port)))
		}
	}
	return addresses, err
}
