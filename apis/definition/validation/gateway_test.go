package validation

import "testing"

func TestGateway(t *testing.T) {
	const replicas, duration = "replicas must be from 1 to 8", "holdTimeout must be a duration from 1s to 10m"
	with := func(fields string) string { return "storage: {size: 1Gi}\ngateway: {" + fields + "}" }
	checkRules(t, map[string]ruleCase{
		"Defaults":        {reason: "No field is required.", spec: with("")},
		"Documented":      {reason: "What the documents show.", spec: with("replicas: 2, holdTimeout: 60s")},
		"Least":           {reason: "The lower limits.", spec: with("replicas: 1, holdTimeout: 1s")},
		"Most":            {reason: "The upper limits, as a client in Go writes them.", spec: with("replicas: 8, holdTimeout: 10m0s")},
		"NoReplicas":      {reason: "Clients would reach nothing.", spec: with("replicas: 0"), want: replicas},
		"ManyReplicas":    {reason: "There is one server.", spec: with("replicas: 9"), want: replicas},
		"TooShort":        {reason: "No server restarts so fast.", spec: with("holdTimeout: 0.9s"), want: duration},
		"TooLong":         {reason: "A drain waits for held requests.", spec: with("holdTimeout: 10m1s"), want: duration},
		"Number":          {reason: "The unit is missing.", spec: with("holdTimeout: 60"), want: duration},
		"Empty":           {reason: "The function could not read the Chroma.", spec: with(`holdTimeout: ""`), want: duration},
		"Negative":        {reason: "No time.", spec: with("holdTimeout: -5s"), want: duration},
		"NegativeRequest": {reason: "No Pod would be valid.", spec: with("resources: {requests: {cpu: -1}}"), want: "must be a quantity of at least 0"},
		"ReservedLabel": {
			reason: "The Services select by it.", spec: with("podMetadata: {labels: {app.kubernetes.io/component: server}}"), want: "the function sets the labels",
		},
		"Distributed": {reason: "It stands before the frontends.", spec: distributed("") + "gateway: {}"},
	})
}
