package create

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/lint"
)

// lint the manifest, because a printed one reaches no API server. It prints the warnings, and returns the errors.
func (o *options) lint(ctx context.Context, manifest []byte, knowsInstallation bool) error {
	o.files.Stdin, o.files.Generated = o.Streams.In, manifest
	findings, err := lint.Run(ctx, o.files)
	if err != nil {
		return err
	}
	var shown []string
	var problems []error
	for _, found := range findings {
		text := found.Message
		if flag := flagOf(found.Field); flag != "" {
			text = flag + ": " + text
		}
		switch reason := finding.Reason(found.Reason); {
		case slices.Contains(shown, text): // --memory sets two fields.
		case found.Level != v1.LevelError:
			fmt.Fprintln(o.Streams.ErrOut, "warning: "+text)
		case !knowsInstallation && (reason == finding.ImageNotAllowed || reason == finding.UnknownProduct):
			fmt.Fprintln(o.Streams.ErrOut, "warning: --image runs only if the settings of the installation allow it. "+
				"To check that, name them with --input.")
		default:
			problems = append(problems, errors.New(text))
		}
		shown = append(shown, text)
	}
	if len(problems) > 0 {
		return exit.With(exit.Usage, errors.Join(problems...))
	}
	return nil
}

// flagOf returns the flag or the argument that sets a field. It is empty if none does.
func flagOf(field string) string {
	name, _, _ := strings.Cut(field, "[")
	if strings.HasPrefix(name, "spec.distributed.postgres") {
		return "--postgres"
	}
	return map[string]string{
		"metadata.name": "NAME", "metadata.namespace": "--namespace", "spec.image": "--image", "spec.storage.size": "--size",
		"spec.resources.limits": "--memory", "spec.resources.requests": "--memory", "spec.backup.schedule": "--schedule",
		"spec.storage.maxSize": "--max-size", "spec.maxMemory": "--max-memory",
		"spec.distributed.version": "--image", "spec.distributed.objectStorage.s3.bucket": "--bucket",
		"spec.distributed.objectStorage.s3.endpoint": "--s3-endpoint", "spec.distributed.objectStorage.s3.region": "--s3-region",
	}[name]
}
