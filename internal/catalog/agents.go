package catalog

import (
	"maps"
	"slices"
)

// LostIndex returns an agent of Vald whose loss is still reported at this backup. Empty: there is none.
func (d *Draft) LostIndex() string { return d.losses.agentAt(d.Backup) }

func (l Losses) agentAt(b Backup) string {
	for _, one := range l {
		if one.Agent != "" && one.State == LossOpen && b.Time.Before(one.until()) {
			return one.Agent
		}
	}
	return ""
}

// lostAgent returns an agent of Vald that has lost its index between two backups, and how such a loss begins.
func lostAgent(before, b Backup) (string, LossState) {
	if b.LostAgent != "" {
		return b.LostAgent, LossOpen
	}
	// The numbers count only if no sample was compared: for example, the listing was incomplete.
	if len(before.Samples) > 0 && len(b.Samples) > 0 && (b.ID == "" || len(b.recordedLosses) > 0) {
		return "", LossOpen
	}
	emptied := emptiedAgent(before, b)
	if emptied != "" && b.Records >= before.Records && hasReplicasAgain(before, b) {
		return emptied, LossRefilled
	}
	return emptied, LossOpen
}

// emptiedAgent has less than a tenth of its vectors: clients can have written some since it was empty. The agents of
// another Vald only have the same names.
func emptiedAgent(before, b Backup) string {
	for _, name := range slices.Sorted(maps.Keys(b.Agents)) {
		if before.UID == b.UID && 10*b.Agents[name] < before.Agents[name] {
			return name
		}
	}
	return ""
}

// hasReplicasAgain lets an agent stay empty if the others have its share: the gateway chooses where a restore writes.
func hasReplicasAgain(before, b Backup) bool {
	return emptiedAgent(before, b) == "" || b.replicas() >= before.replicas()
}

func (c Contents) replicas() (sum int64) {
	for _, count := range c.Agents {
		sum += count
	}
	return sum
}
