// Command published looks up all images of each version of distributed Chroma, and fails if one is missing.
package main

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
)

func main() {
	if missing := lookUp(context.Background(), chart.DefaultRegistry, os.Stdout); len(missing) > 0 {
		fmt.Fprintln(os.Stderr, len(missing), "images were not found")
		os.Exit(1)
	}
}

// lookUp prints a line for each image. Docker Hub does not count these requests as pulls.
func lookUp(ctx context.Context, registry string, out io.Writer) (missing []string) {
	for _, version := range distributed.Versions() {
		for _, image := range version.Images(registry) {
			tag, err := name.NewTag(image)
			if err == nil {
				_, err = remote.Head(tag, remote.WithContext(ctx))
			}
			if err != nil {
				missing = append(missing, image)
				fmt.Fprintf(out, "missing %s: %v\n", image, err)
			} else {
				fmt.Fprintln(out, "found   "+image)
			}
		}
	}
	return missing
}
