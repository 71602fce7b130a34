package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

// grow simulates the agent's report, because a real import of 7 GiB would take an hour.
func grow(ctx context.Context, d *demo) error {
	const gibibyte = 1 << 30
	message, err := json.Marshal(chroma.VolumeStatus{State: chroma.VolumeIntact, Needs: &chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte}})
	if err != nil {
		return fmt.Errorf("cannot encode the agent's report: %w", err)
	}
	simulated := &pod{cluster: d.cluster, name: "demo"}
	d.lock.Lock()
	reported := faults.Of(d.Cluster).EndSideContainer(simulated.live().GetUID(), string(message))
	d.lock.Unlock()
	if !reported {
		return errors.New("cannot find the agent in the Pod")
	}
	d.say("The simulated agent reports that two thirds of the 10Gi are used. Nobody types a command.")
	err = simulated.until(ctx, func() bool {
		demo := d.Get(chroma.GroupVersionKind(), "default", "demo")
		_, reason, _ := simulator.Condition(demo, string(finding.CapacityAvailable))
		return untyped.At[string](demo, "status", "sizes", "storage") == "20Gi" && reason == string(finding.EnoughCapacity)
	})
	d.grep(ctx, "chroma status demo", "'Gi'")
	return err
}
