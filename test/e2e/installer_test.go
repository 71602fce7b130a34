//go:build e2e && linux

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"time"
)

// An installer is a way to install function-chroma, which E2E_INSTALL chooses.
type installer string

const (
	// chartBesideProvider installs the chart into a cluster in which another team uses provider-kubernetes.
	chartBesideProvider installer = ""
	// chartAlone and pluginAlone install into a cluster that has only Crossplane, which activates no kinds of providers.
	chartAlone  installer = "chart"
	pluginAlone installer = "plugin"
)

func chosenInstaller() installer { return installer(os.Getenv("E2E_INSTALL")) }

// installPackages builds and pushes the packages, and installs them with one command.
func (e *environment) installPackages(ctx context.Context, registry string) error {
	if err := e.pushPackages(ctx, registry); err != nil {
		return err
	}
	// The node has no internet access, so Crossplane pulls packages from a mirror.
	err := e.applyText(ctx, fmt.Appendf(nil, `
apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata: {name: mirror}
spec:
  matchImages: [{type: Prefix, prefix: xpkg.crossplane.io}]
  rewriteImage: {prefix: %q}
`, registry))
	if err != nil {
		return err
	}
	switch chosenInstaller() {
	case chartBesideProvider:
		if err = e.installNeighbour(ctx); err == nil {
			err = e.installChart(ctx, registry)
		}
	case chartAlone:
		err = e.installChart(ctx, registry, "--set", "openshiftProvider=true,providerRepository="+registry+"/"+providerRepository)
	case pluginAlone:
		// make up has built the plugin already.
		plugin := cmp.Or(os.Getenv("E2E_PLUGIN"), "kubectl-chroma")
		_, err = e.run(ctx, nil, plugin, "install", "--registry", registry, "--version", release, "--apply", "--yes")
	default:
		err = fmt.Errorf("cannot install with E2E_INSTALL=%s: want %s, %s or nothing", chosenInstaller(), chartAlone, pluginAlone)
	}
	if err == nil {
		e.logf("the packages are healthy")
	}
	return err
}

// installChart from the registry, or upgrade it.
func (e *environment) installChart(ctx context.Context, registry string, flags ...string) error {
	_, err := e.run(ctx, nil, "helm", append([]string{
		"upgrade", "--install", "function-chroma", "oci://" + registry + "/charts/function-chroma", "--version", release, "--plain-http",
		"--namespace", crossplaneNamespace,
	}, flags...)...)
	return err
}

// installNeighbour installs another team's provider and its Object.
func (e *environment) installNeighbour(ctx context.Context) error {
	_, version, err := e.sourceOf(ctx, "provider-kubernetes")
	if err != nil {
		return err
	}
	provider, err := manifests.ReadFile("manifests/neighbour.yaml")
	if err != nil {
		return err
	}
	objects, err := manifests.ReadFile("manifests/neighbour-objects.yaml")
	if err != nil {
		return err
	}
	if err := e.applyText(ctx, bytes.ReplaceAll(provider, []byte("VERSION"), []byte(version))); err != nil {
		return err
	}
	if err := e.untilHealthy(ctx, kindProvider); err != nil {
		return err
	}
	return e.until(ctx, "the Object of another team", time.Minute, func(ctx context.Context) (string, bool) {
		err := e.applyText(ctx, objects)
		return fmt.Sprint(err), err == nil
	})
}
