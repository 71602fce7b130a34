package lifecycle

import (
	"testing"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/apis/definition/validation"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// TestDefinitionDeclaresStatus: the API server refuses a status with an undeclared field, conditions included.
func TestDefinitionDeclaresStatus(t *testing.T) {
	v, err := validation.New(definition.KindValdOperatorRelease)
	if err != nil {
		t.Fatal(err)
	}
	c := newCrossplane(object())
	c.edit(func(vor *valdv1.ValdOperatorRelease) {
		vor.Spec.VectorEngine.Vald.Agent.PersistentVolume = &valdv1.PersistentVolume{Enabled: true}
	})
	c.settle(t)
	for _, object := range c.Objects {
		object.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Deployed", "status": "True"}}}
	}
	c.Forbidden = map[string]string{"ValdRelease/search-prod-blue-a": "no"}
	c.edit(func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Vald.Indexer.Concurrency = 3 })
	c.pass(t)
	c.pass(t)
	if status := c.status(t); len(status.Retries) != 1 || status.Clusters[0].Deployed == nil || status.Clusters[0].Volume == "" {
		t.Fatalf("want a status with everything in it, got %+v", status)
	}
	unknown, err := v.UnknownFields(c.XR.Object)
	if err != nil || len(unknown) > 0 {
		t.Errorf("UnknownFields(...): %v, %v", unknown, err)
	}
	if errs := v.Validate(c.XR.Object, nil); len(errs) > 0 {
		t.Errorf("Validate(...): %v", errs.ToAggregate())
	}
}
