package live

import (
	"context"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
)

// PluginRelease is the version of a released plugin, empty for a development build.
func PluginRelease() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || released(info.Main.Version) == nil {
		return ""
	}
	return info.Main.Version
}

// released version, nil for a development build: it cannot be compared.
func released(text string) *semver.Version {
	version, err := semver.StrictNewVersion(strings.TrimPrefix(text, "v"))
	if err != nil || version.Prerelease() != "" || version.Metadata() != "" {
		return nil
	}
	return version
}

// tagOf the package of a Function. Without a tag, the result is no version.
func tagOf(function *unstructured.Unstructured) string {
	reference, _, _ := strings.Cut(Text(function, "spec", "package"), "@")
	return reference[strings.LastIndex(reference, ":")+1:]
}

// otherVersion notes that the cluster's function has another version than the plugin's release.
func otherVersion(function *unstructured.Unstructured, release string) error {
	tag := tagOf(function)
	theirs, err := semver.NewVersion(tag)
	ours := released(release)
	if err != nil || ours == nil || ours.Equal(theirs) {
		return nil
	}
	return fmt.Errorf("the function in the cluster has version %s, and this plugin has %s: the function may decide differently", tag, release)
}

// RefuseOlderFunction returns an error only if the installed function is known to be older than the plugin's release.
func RefuseOlderFunction(ctx context.Context, client *cluster.Client, release string) error {
	functions, _ := client.List(ctx, cluster.Function(), "", "") // The owner of a namespace may lack this permission.
	return olderFunction(functions, release)
}

// olderFunction refuses only if each of our Functions is older, because a change of the registry can leave an unused one behind.
func olderFunction(functions []*unstructured.Unstructured, release string) error {
	ours, older := released(release), ""
	for _, function := range functions {
		if !pipeline.IsFunction(function.GetName()) {
			continue
		}
		older = tagOf(function)
		if theirs := released(older); ours == nil || theirs == nil || !theirs.LessThan(ours) {
			return nil
		}
	}
	if older == "" {
		return nil
	}
	return exit.Errorf(exit.Refused, "the installed function %s is older than this plugin %s, so nothing was changed. "+
		"Upgrade the function first, or use the plugin %[1]s.\n"+
		"If Helm has installed the function, use helm upgrade. Otherwise, add the options of your installation to this command:\n"+
		"  kubectl chroma install --version %[2]s --apply", older, release)
}
