package finding

// Gateway is the part of the table for the gateway of a single-node Chroma.
//
// <gateway> is its Deployment, and <service> the Service for clients.
func Gateway() []Entry {
	pods := do("To see why", "kubectl describe pods -n <namespace> -l "+gatewayPods)
	log := do("To read the log", "kubectl logs -n <namespace> -l "+gatewayPods+" --prefix --tail=20")
	edit := editSpec("To correct spec.gateway")
	return []Entry{
		good(GatewayAvailable, on(GatewayReady), "Service <service> leads to the gateway, which holds requests for up to <hold-timeout> while the server restarts.").
			inGeneral("The Service leads to the gateway, which holds requests while the server restarts."),
		waiting(GatewayStarting, on(GatewayReady), "The gateway is starting. It gets clients after it has reached the server.", pods, log).
			because("A Service that leads to the server changes only when a Pod of the gateway is ready."),
		waiting(GatewayBudgetPending, on(GatewayReady), "The gateway holds requests. It gets its PodDisruptionBudget when the server is ready.",
			advise("If this lasts, Crossplane may lack a permission.").then(do("To check", "kubectl chroma check <name> -n <namespace>"))).
			because("The ClusterRole of an earlier release does not permit PodDisruptionBudgets. Each change of this Chroma then takes minutes."),
		problem(GatewayInvalid, on(GatewayReady), "The function ignores the invalid spec.gateway, and leaves an existing gateway unchanged:", edit),
		problem(GatewayDegraded, on(GatewayReady), "The gateway holds requests, but not all Pods of Deployment <gateway> are ready and up to date.", pods, log),
		problem(GatewayUnavailable, on(GatewayReady), "No Pod of Deployment <gateway> is ready.", pods, log,
			patch("To let clients reach the server directly", `{"gateway":null}`)).
			because("A Pod of the gateway is ready after it has reached the server. A NetworkPolicy or a service mesh can prevent this."),
		problem(GatewayPodsRefused, on(GatewayReady), "The API server refuses the Pods of Deployment <gateway>.",
			advise("Correct the cause, like a quota.").then(editSpec("To change spec.gateway"))),
		problem(GatewayRefused, on(GatewayReady), "The API server refused an object of the gateway, or its change to a Service or the NetworkPolicy.",
			do("To see why", "kubectl events -n <events> --for=<xr>"),
			advise("Correct the cause.").then(do("To check the permissions of Crossplane", "kubectl chroma check <name> -n <namespace>")), edit),
		problem(GatewayNeedsAgent, on(GatewayReady), "The gateway needs the image of the agent. An existing gateway keeps its image.",
			advise("Set agent.mode and agent.image in the installation's settings (the chart's value input, or install --input), or remove spec.gateway.")),
		problem(GatewayNeedsSecret, on(GatewayReady), "New Pods of the gateway cannot start: Secret <secret> in spec.access does not exist.",
			createToken(),
			editSpec("Create the Secret, or correct its name").unless(LacksTokens)),
		waiting(GatewayStopping, on(GatewayReady), "spec.gateway is not set. The gateway stops after Service <service> leads to the server.", pods).
			because("Its Pods first finish their requests."),
		good(GatewayDisabled, on(GatewayReady), "spec.gateway is not set, so requests fail while the server restarts."),
	}
}

// gatewayPods selects the Pods of the gateway of a Chroma.
const gatewayPods = "chroma.chromadotnet.org/chroma=<name>,app.kubernetes.io/component=gateway"
