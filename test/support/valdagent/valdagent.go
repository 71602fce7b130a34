// Package valdagent reads an agent of Vald.
package valdagent

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// Vectors of an agent. It fails if the agent cannot read one.
func Vectors(ctx context.Context, agent *valdclient.Client) (all []valdclient.Vector, err error) {
	var failure error
	err = agent.EachObject(ctx, func(vector valdclient.Vector) { all = append(all, vector) },
		func(cause valdclient.UnreadableError) { failure = cause })
	if err = errors.Join(err, failure); err != nil {
		return nil, err
	}
	return all, nil
}
