package upgrade

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// findTag in its registry. Without the tag, the old server would stop and no new one would start.
func (o *applyOptions) findTag(ctx context.Context, _ *live.View) (note string, err error) {
	if !o.registry {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	reference, err := name.ParseReference(o.image)
	if err == nil {
		_, err = remote.Head(reference, remote.WithContext(ctx))
	}
	var answer *transport.Error
	if errors.As(err, &answer) && answer.StatusCode == http.StatusNotFound {
		return "", exit.Errorf(exit.Refused, "the registry does not have %s, so nothing was changed. To skip this check: --check-registry=false", o.image)
	}
	if err != nil {
		return fmt.Sprintf("cannot check whether the registry has the image: %v", err), nil
	}
	return "", nil
}
