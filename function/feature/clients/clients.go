package clients

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/token"
)

// ttlWriting is the time to the next step, if Crossplane drops the event of the last one.
const ttlWriting = 2 * time.Second

// EffectiveAccess returns spec.access, and keeps a server closed that has had clients. Each of three witnesses is enough, because the
// status, the references to composed resources and the Pod can each be lost. served is the access of the Pod, and can be nil.
func EffectiveAccess(of *chroma.Chroma, request reconcile.Request, served *chroma.Access) *chroma.Access {
	if request.Observed[chroma.RoleIssuedTokens] != nil || served.IssuesTokens() {
		return of.Spec.Access.AfterClients()
	}
	return of.EffectiveAccess()
}

// Clients of one Chroma.
type Clients struct {
	Name, Namespace string
	// Service is the one for clients.
	Service string
	// Access is the effective one, and Served that of the server's Pods. Both can be nil.
	Access, Served *chroma.Access
	// Seed is that of the request. Without one, the feature leaves everything to the function in the cluster.
	Seed []byte
}

// IssuedTokensSecret is the field of the status. Empty: the function issues no tokens.
func (c Clients) IssuedTokensSecret() string {
	if !c.Access.IssuesTokens() {
		return ""
	}
	return chroma.IssuedTokensSecretName(c.Name)
}

func (c Clients) entries() []chroma.Client {
	if c.Access == nil || c.Seed == nil {
		return nil
	}
	return c.Access.Clients
}

// keepsRecord is also true for a server that is about to be opened, as long as its Pod mounts the Secret.
func (c Clients) keepsRecord() bool {
	return c.Seed != nil && (c.Access.IssuesTokens() || c.Served.IssuesTokens())
}

func roleOf(client chroma.Client) string { return chroma.RoleClientPrefix + client.Name }

// Table has the record, and then the Secret of each client.
func (c Clients) Table() feature.Table {
	row := func(role, name string, wanted bool) feature.Row {
		return feature.Row{Role: role, APIVersion: "v1", Kind: "Secret", Name: name, Wanted: wanted, Refusal: finding.ClientSecretRefused}
	}
	table := feature.Table{row(chroma.RoleIssuedTokens, chroma.IssuedTokensSecretName(c.Name), c.keepsRecord())}
	for _, client := range c.entries() {
		table = append(table, row(roleOf(client), chroma.ClientSecretName(c.Name, client.Name), true))
	}
	return table
}

// Contents come only from the spec, because the status shows them.
func (c Clients) Contents() map[string]string {
	contents := map[string]string{}
	if c.keepsRecord() {
		contents[chroma.RoleIssuedTokens] = protocol.Hash(c.entries())
	}
	for _, client := range c.entries() {
		contents[roleOf(client)] = protocol.Hash(client)
	}
	return contents
}

// Questions ask for the names of new Secrets, and for the certificate.
func (c Clients) Questions(state protocol.State) map[string]reconcile.Requirement {
	questions := c.Table().NameQuestions(state, c.Namespace)
	if len(c.entries()) > 0 && c.usesTLS() {
		questions[reconcile.AskAuthority] = reconcile.Requirement{APIVersion: "v1", Kind: "Secret", Namespace: c.Namespace, Name: c.Served.TLSSecret.Name}
	}
	return questions
}

func (c Clients) usesTLS() bool { return c.Served != nil && c.Served.TLSSecret != nil }

// strict returns a state that adopts a Secret only if Crossplane has composed it. Users give our label to Secrets of their own.
func strict(state protocol.State) protocol.State {
	hasLabel := state.Owner.Marks
	state.Owner.Marks = func(object metav1.Object) bool { return hasLabel(object) && roleIn(object) != "" }
	return state
}

func roleIn(object metav1.Object) string {
	return object.GetAnnotations()["crossplane.io/composition-resource-name"]
}

// Obstacle says why no new Pod may mount the record yet. None: it has its tokens, or no Pod needs it.
func (c Clients) Obstacle(state protocol.State) finding.Finding {
	state = strict(state)
	if c.Seed == nil || !c.Access.IssuesTokens() || recordIn(state).administrator != "" {
		return finding.Finding{}
	}
	sent := []protocol.Resource{{Role: chroma.RoleIssuedTokens, Policy: protocol.Apply}}
	return finding.First(writeFinding(c.Table()[:1], state, sent), finding.Finding{Reason: finding.Observing, Detail: "The server waits for its tokens."})
}

func writeFinding(table feature.Table, state protocol.State, sent []protocol.Resource) finding.Finding {
	return finding.First(table.Blocked(state, protocol.HeldByAnother, finding.ClientSecretTaken), table.WriteFinding(state, sent))
}

// Decide about the Secrets.
func (c Clients) Decide(in feature.Input) feature.Result {
	if c.Seed == nil {
		return feature.Result{}
	}
	state, table := strict(in.State), c.Table()
	result := feature.Result{Questions: c.Questions(state), Resources: in.Writable(deletions(table, state)...)}
	if !c.keepsRecord() {
		if in.Previous.Exists() {
			result.Conditions = in.Report(finding.ClientsReady, metav1.ConditionTrue, finding.New(finding.ClientsDisabled, nil))
		}
		return result
	}
	var sent []protocol.Resource
	var pending finding.Finding
	for i, next := range c.nextSecrets(state) {
		row := table[i]
		if next.data != nil && state.Obstacle(row.Role) == protocol.None {
			sent = append(sent, protocol.Applied(row.Role, c.secret(row, next.data, state)))
		}
		if !next.isIn(state.Observed[row.Role]) {
			pending = finding.First(pending, finding.Finding{Reason: finding.ClientSecretsPending, Detail: next.awaits}.On("Secret", row.Name))
		}
	}
	result.Resources = append(result.Resources, in.Writable(sent...)...)
	found := finding.First(writeFinding(table, state, sent), pending, c.settled())
	result.Conditions = in.Report(finding.ClientsReady, protocol.Status(found.Level() == finding.Good), found)
	switch {
	case found.Reason == finding.ClientSecretsPending && found.Detail == "":
		result.TTL = ttlWriting
	case found.Level() != finding.Good:
		result.TTL = feature.TTLWaiting
	}
	return result
}

func (c Clients) secret(row feature.Row, data map[string][]byte, state protocol.State) *applycorev1.SecretApplyConfiguration {
	secret := applycorev1.Secret(row.Name, c.Namespace).
		WithLabels(workload.Labels(c.Name)).WithResourceVersion(state.Version(row.Role)).WithType(corev1.SecretTypeOpaque).WithData(data)
	// The cache can still show a record that Crossplane has deleted. With its UID, the API server does not create it again.
	if named := state.Existing(row.Role); named != nil && state.Observed[row.Role] == nil && row.Role == chroma.RoleIssuedTokens {
		secret.WithUID(named.GetUID())
	}
	return secret
}

func (c Clients) settled() finding.Finding {
	switch {
	case !c.Access.IssuesTokens():
		return finding.New(finding.ClientsDisabled, nil)
	case len(c.entries()) == 0:
		return finding.New(finding.NoClients, nil)
	}
	return finding.New(finding.ClientSecretsWritten, nil)
}

// deletions are the record that no server needs, and the Secrets of removed clients.
func deletions(table feature.Table, state protocol.State) []protocol.Resource {
	resources := table.Deletions()
	for _, role := range slices.Sorted(maps.Keys(state.Observed)) {
		if strings.HasPrefix(role, chroma.RoleClientPrefix) && !table.Wants(role) {
			resources = append(resources, protocol.Resource{Role: role, Policy: protocol.Delete})
		}
	}
	return resources
}

// nextSecrets returns the content of each row of the Table.
func (c Clients) nextSecrets(state protocol.State) []content {
	observed := recordIn(state)
	all := []content{observed.next(c.entries(), c.Seed)}
	for _, client := range c.entries() {
		all = append(all, c.forApplication(client, observed, state))
	}
	return all
}

// forApplication returns the content of a client's Secret. A new one waits for the certificate, because a Pod can start with it at once.
func (c Clients) forApplication(client chroma.Client, observed record, state protocol.State) content {
	issued, isIssued := observed.tokenOf(client)
	if !isIssued {
		return content{}
	}
	if c.Access.TLSSecret != nil && !c.usesTLS() && state.Observed[roleOf(client)] == nil { // The application would send its token as plain text.
		return content{awaits: "The server does not use TLS yet."}
	}
	connection := token.Connection{Service: c.Service, Namespace: c.Namespace, Port: workload.Port, TLS: c.usesTLS()}
	if c.usesTLS() {
		name, existing := c.Served.TLSSecret.Name, state.Observed[roleOf(client)]
		switch answer := state.Names[reconcile.AskAuthority].Named(name); {
		case !answer.Answered:
			return content{}
		case answer.Absent() && existing == nil:
			return content{awaits: "Secret " + name + " of spec.access.tlsSecret does not exist."}
		case answer.Absent(): // The running server keeps its certificate.
			connection.Authority = dataOf(existing)[token.KeyCA]
		default:
			connection.Authority = token.AuthorityIn(dataOf(answer.Object()))
		}
	}
	return content{data: connection.Data(entryOf(client, issued.Token).Client())}
}

// entryOf the record for a client.
func entryOf(client chroma.Client, text string) token.Issued {
	tenant := string(client.Tenant)
	if client.Database != "" {
		tenant = cmp.Or(tenant, token.Scope{}.Home().Tenant)
	}
	return token.Issued{
		Name: client.Name, Token: text, Tenant: tenant, Database: string(client.Database), ReadOnly: client.ReadOnly, Rotation: client.Rotation,
	}
}
