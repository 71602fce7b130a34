package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// pushChart as `helm push` does, so that a release needs no Helm.
func (r Release) pushChart(ctx context.Context) error {
	to, err := name.NewTag(r.reference(r.Chart), name.StrictValidation)
	if err != nil {
		return fmt.Errorf("cannot name the chart: %w", err)
	}
	archive, err := os.ReadFile(r.chartArchive())
	if err != nil {
		return fmt.Errorf("cannot read the chart: %w", err)
	}
	metadata, err := r.chartMetadata()
	if err != nil {
		return err
	}
	options := []remote.Option{remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)}
	var blobs []v1.Descriptor
	for _, blob := range []v1.Layer{
		static.NewLayer(metadata, "application/vnd.cncf.helm.config.v1+json"),
		static.NewLayer(archive, "application/vnd.cncf.helm.chart.content.v1.tar+gzip"),
	} {
		descriptor, err := partial.Descriptor(blob)
		if err == nil {
			err = remote.WriteLayer(to.Repository, blob, options...)
		}
		if err != nil {
			return fmt.Errorf("cannot push the chart to %s: %w", to, err)
		}
		blobs = append(blobs, *descriptor)
	}
	manifest, err := json.Marshal(v1.Manifest{SchemaVersion: 2, MediaType: types.OCIManifestSchema1, Config: blobs[0], Layers: blobs[1:]})
	if err == nil {
		err = remote.Put(to, &remote.Descriptor{MediaType: types.OCIManifestSchema1, Manifest: manifest}, options...)
	}
	if err != nil {
		return fmt.Errorf("cannot push the chart to %s: %w", to, err)
	}
	return nil
}
