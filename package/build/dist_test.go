//go:build release

package main

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestReleaseIsComplete checks what `make release` wrote into the folder DIST, and publishes it to a registry of its own.
// `make release rehearse` runs both.
func TestReleaseIsComplete(t *testing.T) {
	dist, cosign := os.Getenv("DIST"), os.Getenv("COSIGN_PROGRAM")
	if dist == "" || cosign == "" {
		skip.CannotRunf(t, "DIST and COSIGN_PROGRAM are not set: run make release rehearse")
	}
	t.Run("Files", func(t *testing.T) { wantFiles(t, dist) })
	// With --help, gh checks the flags and changes nothing.
	gh := "gh --help"
	t.Run("GitHub", func(t *testing.T) {
		if _, err := exec.LookPath("gh"); err != nil {
			gh = "true" // The other tools can still be tried.
			skip.CannotRunf(t, "there is no gh: install GitHub's CLI")
		}
	})
	t.Run("Registry", func(t *testing.T) { rehearse(t, dist, cosign, gh) })
}

// execute a command in the root of the module. Its input is the password of the registry.
func execute(t *testing.T, program string, arguments ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, arguments...)
	command.Dir, command.Stdin = root, strings.NewReader(registryPassword)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
}

// rehearse the targets of the workflow. A key replaces the identity of the workflow, so nothing leaves the machine.
func rehearse(t *testing.T, dist, cosign, gh string) {
	guarded, folder := startRegistry(t), t.TempDir()
	r, key := release(t, guarded.host+"/team/function-chroma"), filepath.Join(folder, "cosign")
	t.Setenv("DOCKER_CONFIG", folder)
	t.Setenv("COSIGN_PASSWORD", "")
	bundle := filepath.Join(dist, "plugin", "checksums.txt.bundle")
	t.Cleanup(func() { os.Remove(bundle) })
	variables := []string{
		"VERSION=" + r.Version, "REGISTRY=" + r.Registry, "LOGIN=" + registryUser, "GH=" + gh,
		"SIGN_FLAGS=--key " + key + ".key --tlog-upload=false",
	}
	execute(t, cosign, "generate-key-pair", "--output-key-prefix", key)
	for _, target := range []string{"draft", "publish"} {
		execute(t, "make", append(variables, target)...)
	}
	if _, err := os.Stat(bundle); err != nil {
		t.Errorf("the checksums have no signature: %v", err)
	}

	guarded.private.Store(regexp.MustCompile("^$"))
	execute(t, "make", append(variables, "pull")...)
	wantPushed(t, r, "linux/amd64", "linux/arm64")
	index, err := remote.Index(functionTag(t, r), remote.WithContext(t.Context()))
	must(t, err)
	manifest, err := index.IndexManifest()
	must(t, err)
	signed, platforms := r.published(), []string(nil)
	for _, image := range manifest.Manifests {
		signed, platforms = append(signed, r.function()+"@"+image.Digest.String()), append(platforms, image.Platform.String())
	}
	slices.Sort(platforms)
	if diff := cmp.Diff([]string{"linux/amd64", "linux/arm64"}, platforms); diff != "" {
		t.Errorf("the platforms of the index: -want, +got:\n%s", diff)
	}
	for _, text := range signed {
		reference, err := name.ParseReference(text)
		must(t, err)
		found, err := remote.Get(reference, remote.WithContext(t.Context()))
		must(t, err)
		// cosign verify would download Sigstore's keys.
		if _, err := remote.Get(reference.Context().Tag("sha256-"+found.Digest.Hex+".sig"), remote.WithContext(t.Context())); err != nil {
			t.Errorf("%s has no signature: %v", text, err)
		}
	}
}

func wantFiles(t *testing.T, dist string) {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(dist, name))
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	const archive = "kubectl-chroma_linux_amd64.tar.gz"
	digest := sha256.Sum256([]byte(read("plugin/" + archive)))
	sum := hex.EncodeToString(digest[:])

	cases := map[string]struct{ reason, file, want string }{
		"Checksum":      {"Users check the archive.", "plugin/checksums.txt", sum + "  " + archive},
		"Krew":          {"Krew checks the archive.", "plugin/chroma.yaml", "sha256: " + sum},
		"Modules":       {"The SBOM has the modules of the function.", "sbom.json", `"github.com/crossplane/function-sdk-go"`},
		"ModulesRestic": {"The image of the function also has restic.", "sbom-restic.json", `"github.com/restic/restic"`},
		"Notes":         {"The notes say how to install the release.", "notes.md", "kubectl chroma install --registry "},
		"Function":      {"There is a package for amd64.", "function-chroma-amd64.xpkg", "manifest.json"},
		"FunctionArm":   {"There is a package for arm64.", "function-chroma-arm64.xpkg", "manifest.json"},
		"Configuration": {"There is a Configuration.", "configuration-chroma.xpkg", "manifest.json"},
		"Chart":         {"There is a Helm chart, which is compressed with gzip.", "function-chroma-chart.tgz", "\x1f\x8b"},
		"Claims":        {"There is a Configuration for claims.", "configuration-chroma-claims.xpkg", "manifest.json"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if !strings.Contains(read(tc.file), tc.want) {
				t.Errorf("\n%s\n%s does not contain %q", tc.reason, tc.file, tc.want)
			}
		})
	}
	if strings.Contains(read("plugin/chroma.yaml"), "/VERSION/") {
		t.Error("the Krew manifest has no version")
	}
}
