package validation

import "testing"

func TestContinuousBackup(t *testing.T) {
	const duration = "interval must be a duration from 1s to 10m"
	const backup = `backup: {schedule: "@daily", repositorySecret: {name: backup}, continuous: `
	with := func(value string) string { return "storage: {size: 1Gi}\n" + backup + "{interval: " + value + "}}" }
	checkRules(t, map[string]ruleCase{
		"Default":   {reason: "What the documents show.", spec: "storage: {size: 1Gi}\n" + backup + "{}}"},
		"Shortest":  {reason: "The limit.", spec: with("1s")},
		"Marshaled": {reason: "A client in Go writes all units.", old: with("600s"), spec: with("10m0s")},
		"Fraction":  {reason: "A form of a duration.", spec: with("2.5s")},
		"TooShort":  {reason: "A step takes longer.", spec: with("0.999s"), want: duration},
		"TooLong":   {reason: "The limit.", spec: with("10m1s"), want: duration},
		"Negative":  {reason: "No interval.", spec: with("-10s"), want: duration},
		"Overflow":  {reason: "The function could not read it.", spec: with("99999999999m"), want: duration},
		"Empty":     {reason: "The function could not read it.", spec: with(`""`), want: duration},
		"Number":    {reason: "The unit is missing.", spec: with("10"), want: duration},
		"Distributed": {
			reason: "It has no agent.", spec: distributed("") + backup + "{}}", want: "continuous is only for mode single-node",
		},
		"WithoutLog": {
			reason: "The steps are parts of the log.", spec: "storage: {size: 1Gi, keepLog: false}\n" + backup + "{}}",
			want: "remove storage.keepLog: false",
		},
	})
}
