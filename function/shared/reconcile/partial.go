package reconcile

import chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// The answers to these questions have only the fields in FieldsOfAnswers. The server removes the others before it knows
// which decider gets the request, so each name means the same for all deciders. To read other fields, use another name.
const (
	// AskNeighbours asks for all Pods of a namespace, which can be thousands. No selector finds those that mount a PVC.
	AskNeighbours = "neighbours"
	// AskPolicies asks for all NetworkPolicies of a namespace, to find those that select a server.
	AskPolicies = "network-policies"
	// AskNodeSizes asks for all Nodes, to learn how much memory a Pod can get.
	AskNodeSizes = "node-sizes"

	// AskTokens and AskCertificate ask whether the Secrets in spec.access exist.
	AskTokens      = "tokens-secret"
	AskCertificate = "tls-secret"
	// AskPodTokens and AskPodCertificate ask for the Secrets of the running Pod, which can differ from those in the spec.
	AskPodTokens      = "pod-tokens-secret"
	AskPodCertificate = "pod-tls-secret"
	// AskGatewayTokens and AskGatewayCertificate ask for the Secrets of the gateway, which can differ again.
	AskGatewayTokens      = "gateway-tokens-secret"
	AskGatewayCertificate = "gateway-tls-secret"
	// AskAuthority asks for the certificates that the Secrets of clients get. The private key is not among the fields.
	AskAuthority = "clients-tls-secret"
	// AskRepository asks whether the Secret of the backups exists.
	AskRepository = "repository-secret"
)

// FieldsOfAnswers returns the paths of the fields that the function reads, for the answers that are large or secret.
// A name that ends with a dot stands for all questions that begin with it. In a path, a backslash escapes the dot of a key.
func FieldsOfAnswers() map[string][]string {
	nameAnd := func(paths ...string) []string { return append(paths, "apiVersion", "kind", "metadata.name") }
	return map[string][]string{
		AskNeighbours:         nameAnd("metadata.namespace", "metadata.uid", "spec.volumes", "status.phase"),
		AskPolicies:           nameAnd("metadata.labels", "spec.podSelector", "spec.policyTypes"),
		AskNodeSizes:          nameAnd("status.allocatable"),
		AskTokens:             nameAnd(),
		AskCertificate:        nameAnd(),
		AskPodTokens:          nameAnd("metadata.creationTimestamp"),
		AskPodCertificate:     nameAnd("metadata.creationTimestamp"),
		AskGatewayTokens:      nameAnd(),
		AskGatewayCertificate: nameAnd(),
		AskAuthority:          nameAnd(`data.ca\.crt`, `data.tls\.crt`),
		chroma.RoleClientPrefix: nameAnd("metadata.labels", "metadata.ownerReferences", "metadata.deletionTimestamp", "metadata.resourceVersion",
			`metadata.annotations.crossplane\.io/composition-resource-name`),
		AskRepository: nameAnd(),
	}
}
