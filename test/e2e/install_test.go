//go:build e2e && linux

package e2e

import (
	"context"
	"debug/buildinfo"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/e2e/images"
	"github.com/function-chroma/function-chroma/test/e2e/provided"
	"github.com/function-chroma/function-chroma/test/support/server"
)

//go:embed manifests/*.yaml
var manifests embed.FS

const (
	crossplaneNamespace = "crossplane-system"
	providerRepository  = "crossplane-contrib/provider-kubernetes"
	// release of the packages under test.
	release = "v0.1.0"
)

// install everything as a user does.
func (e *environment) install(ctx context.Context) error {
	registry := os.Getenv("E2E_REGISTRY")
	if e.node != nil {
		registry = cluster.Registry
		installed, err := e.installed(ctx)
		if err != nil {
			return err
		}
		if installed {
			e.logf("took over the cluster that was kept, with the packages that it has")
			return nil
		}
		if err := e.installNode(ctx); err != nil {
			return err
		}
	}
	if registry == "" {
		return fmt.Errorf("cannot install the packages: set E2E_REGISTRY to where they can be pushed and pulled")
	}
	if err := e.installCrossplane(ctx, registry); err != nil {
		return err
	}
	return e.installPackages(ctx, registry)
}

// installed tells whether a kept cluster has the packages already.
func (e *environment) installed(ctx context.Context) (bool, error) {
	list, err := e.client.Resource(kindFunction.resource).List(ctx, listAll)
	if apierrors.IsNotFound(err) {
		return false, nil // Crossplane is not there either.
	}
	if err != nil {
		return false, fmt.Errorf("cannot list functions: %w", err)
	}
	return len(list.Items) > 0, nil
}

// installNode pushes the images, and installs what other clusters have by default.
func (e *environment) installNode(ctx context.Context) error {
	if err := e.pushImages(ctx); err != nil {
		return err
	}
	base, err := manifests.ReadFile("manifests/coredns.yaml")
	if err != nil {
		return fmt.Errorf("cannot read the manifests: %w", err)
	}
	if err := e.applyText(ctx, base); err != nil {
		return err
	}
	return e.untilDeployed(ctx, "kube-system", "coredns")
}

// pushImages to the node's registry.
func (e *environment) pushImages(ctx context.Context) error {
	pause := filepath.Join(e.node.Folder(), "pause")
	if err := e.goBuild(ctx, pause, "./test/e2e/pause"); err != nil {
		return err
	}
	core, coreVersion, err := e.sourceOf(ctx, "crossplane-core")
	if err != nil {
		return err
	}
	programs := map[string]images.Image{
		"pause:1":                              images.Program(pause, nil),
		"coredns:1":                            images.Program(filepath.Join(e.binaries, "coredns"), func(c *v1.Config) { c.User = "" }),
		"crossplane/crossplane:" + coreVersion: images.Crossplane(filepath.Join(e.binaries, "crossplane-core"), filepath.Join(core, "cluster")),
	}
	if programs[strings.TrimPrefix(vectura, "ghcr.io/")], err = images.VecturaDB(ctx, server.VecturaDB); err != nil {
		return err
	}
	if chosenInstaller() == pluginAlone { // After make up, the tutorial applies examples/tutorial/store.yaml.
		version, err := provided.StoreVersion(e.root)
		if err != nil {
			return err
		}
		programs[provided.Store+":"+version] = images.Program(filepath.Join(e.binaries, "versitygw"), nil)
	}
	all := map[string]v1.Image{}
	for tag, program := range programs {
		if all[tag], err = program.Build(); err != nil {
			return err
		}
	}
	for _, version := range provided.ChromaVersions() {
		if all[provided.Chroma+":"+version], err = chromaImage(ctx, version); err != nil {
			return err
		}
	}
	all["chromadb/chroma:latest"] = all["chromadb/chroma:1.5.9"] // Its version cannot be told.
	for tag, image := range all {
		if err := images.Push(ctx, image, cluster.Registry+"/"+tag, e.node.Transport()); err != nil {
			return err
		}
	}
	e.logf("pushed %d images", len(all))
	return nil
}

// chromaImage is from the repository in E2E_CHROMA_IMAGES, like the official one. Without it, the image has the server of Chroma's npm package.
func chromaImage(ctx context.Context, version string) (v1.Image, error) {
	if repository := os.Getenv("E2E_CHROMA_IMAGES"); repository != "" {
		tag, err := name.NewTag(repository + ":" + version)
		if err != nil {
			return nil, fmt.Errorf("cannot read E2E_CHROMA_IMAGES: %w", err)
		}
		image, err := remote.Image(tag, remote.WithContext(ctx))
		if err != nil {
			return nil, fmt.Errorf("cannot pull Chroma %s from E2E_CHROMA_IMAGES: %w", version, err)
		}
		return image, nil
	}
	packaged, err := images.Chroma(ctx, version)
	if err != nil {
		return nil, err
	}
	return packaged.Build()
}

// installCrossplane with its own chart.
func (e *environment) installCrossplane(ctx context.Context, registry string) error {
	core, version, err := e.sourceOf(ctx, "crossplane-core")
	if err != nil {
		return err
	}
	// Do this first: the API server serves a definition only some time after its creation.
	if _, err := e.run(ctx, nil, "kubectl", "apply", "--server-side", "-f", filepath.Join(core, "cluster", "crds")); err != nil {
		return err
	}
	activations := "{none}"
	if chosenInstaller() == chartBesideProvider {
		activations = "{*}"
	}
	_, err = e.run(ctx, nil, "helm", "upgrade", "--install", "crossplane", filepath.Join(core, "cluster", "charts", "crossplane"),
		"--namespace", crossplaneNamespace, "--create-namespace", "--wait", "--timeout", "5m",
		"--set", "image.repository="+registry+"/crossplane/crossplane", "--set", "image.tag="+version,
		"--set", "provider.defaultActivations="+activations,
		// As docs/start/install.md recommends.
		"--set", "args={--circuit-breaker-burst=500,--max-concurrent-reconciles=10}",
		"--set", "resourcesCrossplane.limits.cpu=2")
	if err != nil {
		return err
	}
	e.logf("Crossplane %s runs", version)
	return nil
}

// pushPackages of this project, and of provider-kubernetes.
func (e *environment) pushPackages(ctx context.Context, registry string) error {
	folder, err := os.MkdirTemp("", "e2e-packages-")
	if err != nil {
		return fmt.Errorf("cannot create a folder for packages: %w", err)
	}
	defer os.RemoveAll(folder)

	builder := filepath.Join(folder, "build")
	if err := e.goBuild(ctx, builder, "./package/build"); err != nil {
		return err
	}
	crossplane := filepath.Join(e.binaries, "crossplane")
	arguments := []string{
		"-root", e.root, "-crossplane", crossplane, "-output", filepath.Join(folder, "dist"), "-version", release, "-registry", registry, "-native",
	}
	if output, err := exec.CommandContext(ctx, builder, arguments...).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build the packages: %w: %s", err, output)
	}
	if _, err := e.run(ctx, nil, builder, append(arguments, "-push")...); err != nil {
		return err
	}
	return e.pushTool(ctx, "provider-kubernetes", registry)
}

// pushTool builds the package of a provider or a function of crossplane-contrib from its Go module and its binary.
func (e *environment) pushTool(ctx context.Context, tool, registry string) error {
	folder, err := os.MkdirTemp("", "e2e-package-")
	if err != nil {
		return fmt.Errorf("cannot create a folder for a package: %w", err)
	}
	defer os.RemoveAll(folder)
	module, version, err := e.sourceOf(ctx, tool)
	if err != nil {
		return err
	}
	image, err := images.Program(filepath.Join(e.binaries, tool), nil).Build()
	if err != nil {
		return err
	}
	archive, built := filepath.Join(folder, "image.tar"), filepath.Join(folder, "package.xpkg")
	if err := images.Save(image, archive); err != nil {
		return err
	}
	crossplane := filepath.Join(e.binaries, "crossplane")
	cmd := exec.CommandContext(ctx, crossplane, "xpkg", "build",
		"--package-root="+filepath.Join(module, "package"), "--examples-root="+filepath.Join(folder, "none"),
		"--embed-runtime-image-tarball="+archive, "--package-file="+built)
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build the package of %s: %w: %s", tool, err, output)
	}
	_, err = e.run(ctx, nil, crossplane, "xpkg", "push", "--package-files="+built, registry+"/crossplane-contrib/"+tool+":"+version)
	return err
}

// goBuild a program of this module, statically.
func (e *environment) goBuild(ctx context.Context, output, path string) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", output, path)
	cmd.Dir, cmd.Env = e.root, append(os.Environ(), "CGO_ENABLED=0")
	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build %s: %w: %s", path, err, said)
	}
	return nil
}

// sourceOf a tool: the folder and the version of the module that it was built from. So the tools alone decide the line of Crossplane.
func (e *environment) sourceOf(ctx context.Context, tool string) (folder, version string, err error) {
	built, err := buildinfo.ReadFile(filepath.Join(e.binaries, tool))
	if err != nil {
		return "", "", fmt.Errorf("cannot read the version of %s: %w", tool, err)
	}
	// Go refuses to download a module that needs a newer Go.
	folder, err = e.module(ctx, "test/support/tools", built.Main.Path+"@"+built.Main.Version, "GOTOOLCHAIN="+strings.Fields(built.GoVersion)[0])
	return folder, built.Main.Version, err
}

// module is the folder of a module's sources, at the version that a folder's go.mod has. The tools can be older than the module cache.
func (e *environment) module(ctx context.Context, folder, path string, variables ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", path)
	cmd.Dir, cmd.Env = filepath.Join(e.root, folder), append(os.Environ(), variables...)
	output, err := cmd.Output()
	found := struct{ Dir string }{}
	if err = errors.Join(err, json.Unmarshal(output, &found)); err != nil {
		return "", fmt.Errorf("cannot download %s: %w", path, err)
	}
	return found.Dir, nil
}

// untilDeployed waits until every replica of a Deployment is ready.
func (e *environment) untilDeployed(ctx context.Context, namespace, name string) error {
	return e.until(ctx, "Deployment "+name, 3*time.Minute, func(ctx context.Context) (string, bool) {
		object, err := e.get(ctx, kindDeployment, namespace, name)
		if err != nil || object == nil {
			return fmt.Sprint(err), false
		}
		ready, _, _ := unstructured.NestedInt64(object.Object, "status", "readyReplicas")
		wanted, _, _ := unstructured.NestedInt64(object.Object, "spec", "replicas")
		return fmt.Sprintf("%d of %d replicas are ready", ready, wanted), ready == wanted && wanted > 0
	})
}

// untilHealthy waits until a kind has packages, and all of them are healthy.
func (e *environment) untilHealthy(ctx context.Context, of kind) error {
	return e.until(ctx, "healthy "+of.resource.Resource, 5*time.Minute, func(ctx context.Context) (string, bool) {
		list, err := e.client.Resource(of.resource).List(ctx, listAll)
		if err != nil {
			return err.Error(), false
		}
		var waiting []string
		for i := range list.Items {
			for _, condition := range []string{"Installed", "Healthy"} {
				if status, reason, message := conditionOf(&list.Items[i], condition); status != "True" {
					waiting = append(waiting, fmt.Sprintf("%s %s=%s %s %s", list.Items[i].GetName(), condition, status, reason, message))
				}
			}
		}
		return strings.Join(waiting, "; "), len(waiting) == 0 && len(list.Items) > 0
	})
}
