//go:build linux

package cluster

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// runNode prepares the namespaces of the node, and starts all components. It restarts a component that ends.
func runNode(ctx context.Context, options Options) error {
	if err := prepareMounts(options.Folder); err != nil {
		return err
	}
	if err := prepareNetwork(ctx); err != nil {
		return err
	}
	if err := writeFiles(options.Folder, firstNode); err != nil {
		return err
	}
	go func() {
		if err := serveRegistry(filepath.Join(options.Folder, "registry")); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}()

	specs := append(controlPlaneSpecs(options), nodeSpecs(options, firstNode)...)
	for worker := firstNode + 1; worker <= lastWorker; worker++ {
		if err := routeTo(ctx, worker); err != nil {
			return err
		}
		specs = append(specs, workerSpec(worker))
	}
	n := &node{folder: options.Folder, components: map[string]*component{}}
	for _, spec := range specs {
		n.components[spec.name] = newComponent(spec, options)
	}
	n.start(ctx, atOnce)
	if err := waitForReadyz(ctx, filepath.Join(options.Folder, "pki", "admin.kubeconfig")); err != nil {
		return err
	}
	n.start(ctx, afterAPIServer)
	return n.serveControl(ctx)
}

func (n *node) start(ctx context.Context, when startTime) {
	for _, component := range n.components {
		if component.spec.start == when {
			component.start(ctx)
		}
	}
}

// serveRegistry with the layers on disk, and the list of images in memory.
func serveRegistry(folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("cannot make the registry's folder: %w", err)
	}
	server := &http.Server{
		Addr:              Registry,
		Handler:           registry.New(registry.WithBlobHandler(registry.NewDiskBlobHandler(folder)), registry.Logger(log.New(io.Discard, "", 0))),
		ReadHeaderTimeout: 30 * time.Second,
	}
	return fmt.Errorf("cannot serve the registry: %w", server.ListenAndServe())
}

// waitForReadyz of the API server without a limit. The test limits how long it waits for the node.
func waitForReadyz(ctx context.Context, kubeconfig string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("cannot read the administrator's kubeconfig: %w", err)
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return fmt.Errorf("cannot make a client of the API server: %w", err)
	}
	for !isReady(ctx, client) {
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

// isReady asks the API server.
func isReady(ctx context.Context, client *http.Client) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, apiServer+"/readyz", http.NoBody)
	if err != nil {
		return false
	}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}
