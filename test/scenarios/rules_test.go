package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A rule has its number in docs/development/simulation.md.
type rule int

const (
	ruleOneServer rule = iota + 1
	ruleAllowedVersion
	ruleRecorded
	rulePVCKept
	ruleRefusalStopsNothing
	ruleSteady
	ruleBecomesReady
	ruleOthersUntouched
	ruleRecovery
	ruleAgentOptional
	ruleHibernation
	ruleBackupFirst
	ruleAccess
	ruleCompactOnce
	ruleGatewayFirst
	ruleGatewayPolicy
	ruleRestoreHolds
	ruleCeilings
	ruleLostWrites
	ruleTokens
)

// A violation of a rule.
type violation struct {
	rule rule
	at   time.Time
	text string
}

type violations []violation

func (vs violations) String() string {
	lines := make([]string, 0, len(vs))
	for _, v := range vs {
		lines = append(lines, fmt.Sprintf("rule %d at %s: %s", v.rule, v.at.Format("15:04:05.000"), v.text))
	}
	return strings.Join(lines, "\n")
}

func (vs violations) include(broken rule) bool {
	return slices.ContainsFunc(vs, func(v violation) bool { return v.rule == broken })
}

func (o *oracle) violatef(broken rule, format string, args ...any) {
	o.violations = append(o.violations, violation{rule: broken, at: o.w.Now(), text: fmt.Sprintf(format, args...)})
}
