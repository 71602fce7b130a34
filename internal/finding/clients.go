package finding

// StillOpen is about a server whose spec asks for tokens.
const StillOpen = "The server still accepts requests without a token."

// Clients is the part of the table for spec.access.clients.
func Clients() []Entry {
	alsoServer := on(ClientsReady, ServerReady, UpgradeBlocked)
	return []Entry{
		good(ClientSecretsWritten, on(ClientsReady), "Each client has its token and the address in Secret <name>-client-CLIENT.").
			inGeneral("Each client has its token and the address in Secret NAME-client-CLIENT."),
		good(NoClients, on(ClientsReady), "spec.access lists no clients, but the server still requires tokens. To open it, set spec.access.allowAnonymous: true."),
		good(ClientsDisabled, on(ClientsReady), "The function issues no tokens."),
		waiting(ClientSecretsPending, on(ClientsReady), "<object> is not up to date yet.",
			advise("If this lasts, Crossplane may lack a permission.").then(do("To check", "kubectl chroma check <name> -n <namespace>"))).
			inGeneral("A Secret for spec.access.clients is not up to date yet."),
		problem(ClientSecretTaken, alsoServer, "<object> already exists. The function did not create it and does not change it.",
			advise("Delete this Secret if it is not needed, or choose another name for the client or the Chroma.").
				then(do("To see the Secret", "kubectl describe <type/name> -n <namespace>"))).at("spec.access.clients").
			inGeneral("A Secret for spec.access.clients already exists. The function did not create it and does not change it."),
		problem(ClientSecretRefused, alsoServer, "The API server refused a Secret for spec.access.clients.",
			do("To see why", "kubectl events -n <events> --for=<xr>"),
			advise("Correct the cause, like a quota.").then(do("To check the permissions of Crossplane", "kubectl chroma check <name> -n <namespace>"))).
			because("Until the write succeeds, a new client has no token, and a removed client can still have access."),
	}
}
