package release

import "testing"

func TestEmbeddedSchemaDecodes(t *testing.T) {
	nodes := Schema()
	for _, member := range []string{"agent", "defaults", "discoverer", "gateway", "manager"} {
		if _, declared := nodes[len(nodes)-1].Properties[member]; !declared {
			t.Errorf("the schema of spec has no %s", member)
		}
	}
	for i, node := range nodes {
		for name, index := range node.Properties {
			if index >= i { // A cycle would never end.
				t.Errorf("node %d names node %d for %s, which does not precede it", i, index, name)
			}
		}
		if node.Items != nil && *node.Items >= i {
			t.Errorf("node %d names node %d for its items, which does not precede it", i, *node.Items)
		}
	}
}
