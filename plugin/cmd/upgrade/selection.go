package upgrade

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func isDistributed(object *unstructured.Unstructured) bool {
	return live.Text(object, "spec", "mode") == string(chroma.ModeDistributed)
}

// singleNodes among Chromas. A note says of each other one what the command omits.
func singleNodes(objects []*unstructured.Unstructured, omitted string) (out []*unstructured.Unstructured, notes []string) {
	for _, object := range objects {
		if isDistributed(object) {
			notes = append(notes, fmt.Sprintf("%s/%s %s: it is distributed, and has a version instead of an image", object.GetNamespace(), object.GetName(), omitted))
			continue
		}
		out = append(out, object)
	}
	return out, notes
}

// specImage is the image that a Chroma asks for.
func specImage(object *unstructured.Unstructured) string {
	return cmp.Or(live.Text(object, "spec", "image"), live.Text(object, "status", "defaultImage"))
}

// satisfies tells whether an image is the one of the flag. A version alone fits each repository, and an image without a digest fits
// each digest.
func satisfies(current, flag string) bool {
	has, err := image.Parse(current)
	if err != nil {
		return false
	}
	if !strings.ContainsAny(flag, "/:@") {
		return flag != "" && has.Tag == flag
	}
	wanted, err := image.Parse(flag)
	if wanted.Digest == "" {
		has.Digest = ""
	}
	return err == nil && has == wanted
}

// imageFor one of several Chromas. It keeps its spelling of the image, because another spelling would replace the server.
func imageFor(v *live.View, flag string) string {
	if current := specImage(v.Object); satisfies(current, flag) {
		return current
	}
	return change.ImageOf(v, flag)
}

// readers is how many Chromas are read at a time. Each takes a dozen requests.
const readers = 8

// forEach of some Chromas, a few at a time. If this lasts, it prints how many are done.
func forEach(to io.Writer, done string, count int, do func(i int)) {
	var finished atomic.Int64
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		var group errgroup.Group
		group.SetLimit(readers)
		for i := range count {
			group.Go(func() error {
				do(i)
				finished.Add(1)
				return nil // One failure does not stop the others.
			})
		}
		_ = group.Wait()
	}()
	progress, ticks := terminal.NewProgress(to, time.Now()), time.Tick(2*time.Second)
	for {
		select {
		case <-ended:
			return
		case now := <-ticks:
			if count > 1 {
				progress.Tell(now, fmt.Sprintf("%s %d of %d Chromas", done, finished.Load(), count))
			}
		}
	}
}
