//go:build e2e && linux

package e2e

import (
	"testing"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// TestRenameAndMove follows docs/guides/restore.md, and loses the new namespace while the manifest still has its source.
func TestRenameAndMove(t *testing.T) {
	overlap(t)
	c := newSingleNodeVictim(t, "7099", 5, nil)
	c.firstDay()
	old, last := c.scene, len(c.files)-1
	original := values.Values(c.files[last])
	renamed := func(name string) values.Values {
		c.target, c.service = name, name+"-rw"
		return original.With("metadata", map[string]any{"name": name, "namespace": c.namespace}).
			With("spec.access.limitedTokensSecret.name", "demo-limited-tokens")
	}

	c.scene = newScene(t, 0)
	for i, secret := range c.files[:last] {
		c.files[i] = values.Values(secret).With("metadata.namespace", c.namespace)
	}
	c.files[last] = renamed("shop").With("spec.storage.source.backup", map[string]any{
		"repositorySecret": map[string]any{"name": "demo-backup"}, "of": old.namespace + "/demo",
	})
	c.comesBack(c.applyFiles)
	c.addRecords()
	c.backUp("BackupSucceeded")
	old.kubectl("delete", "chroma", "demo")

	c.worstDay()
	c.apply(renamed("shop"))
	if source := c.kubectl("get", "chroma", "shop", "-o", "jsonpath={.spec.storage.source}"); source != "" {
		t.Errorf("the source was not removed: %s", source)
	}
	c.hasData()

	c.kubectl("delete", "chroma", "shop")
	c.apply(renamed("store"))
	c.waitRestored("StartedEmpty")
	status := c.showStatus(fine)
	c.says(status, old.namespace+"/demo", c.namespace+"/shop")
	c.obey(fine, status, "restore", "--yes")
	c.waitRestored("Restored")
	c.hasData()
}
