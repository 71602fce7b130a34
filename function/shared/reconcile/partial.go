package reconcile

// The answers to these questions have only the fields in FieldsOfAnswers. The server removes the others before it knows
// which decider gets the request, so each name means the same for all deciders. To read other fields, use another name.
const (
	// AskNeighbours asks for all Pods of a namespace, which can be thousands. No selector finds those that mount a PVC.
	AskNeighbours = "neighbours"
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
	// AskRepository asks whether the Secret of the backups exists.
	AskRepository = "repository-secret"
)

// FieldsOfAnswers returns the paths of the fields that the function reads, for the answers that are large or secret.
func FieldsOfAnswers() map[string][]string {
	nameAnd := func(paths ...string) []string { return append(paths, "apiVersion", "kind", "metadata.name") }
	return map[string][]string{
		AskNeighbours:         nameAnd("metadata.namespace", "metadata.uid", "spec.volumes", "status.phase"),
		AskNodeSizes:          nameAnd("status.allocatable"),
		AskTokens:             nameAnd(),
		AskCertificate:        nameAnd(),
		AskPodTokens:          nameAnd("metadata.creationTimestamp"),
		AskPodCertificate:     nameAnd("metadata.creationTimestamp"),
		AskGatewayTokens:      nameAnd(),
		AskGatewayCertificate: nameAnd(),
		AskRepository:         nameAnd(),
	}
}
