package scenarios

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

func encode64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func clientNames() []string { return []string{"app", "shop", "report"} }

func disturbancesOfClients() []action {
	edit := action{"spec: clients", (*run).editClients}
	return []action{
		edit, edit, edit, edit, edit,
		{"all well again", (*run).heal},
		{"all well again", (*run).heal},
		{"stale caches", (*run).staleCaches},
		{"stale Secrets", func(r *run, _ *choice) bool { r.FreezeCaches(kindSecret); return true }},
		{"write of a Secret refused", (*run).refuseSecret},
		{"write refused", (*run).refuse},
		{"Crossplane crashes", (*run).crash},
		{"a reconciliation that applies late", (*run).delayDecision},
		{"status lost", (*run).loseStatus},
		{"older status restored", (*run).restoreStatus},
		{"manual: owners removed", (*run).disownSecrets},
		{"manual: Secret of a client deleted", (*run).deleteClientSecret},
		{"manual: Pod deleted", (*run).deletePod},
		{"name of a Secret taken by another user", (*run).takeSecretName},
		{"invalid spec, or corrected", (*run).switchInvalidSpec},
	}
}

// editClients adds, removes or changes one entry. With two rotations, each second change is a revert.
func (r *run) editClients(c *choice) bool {
	if !r.spec.Spec.Access.RequiresTokens() && !r.switchAccess(c) {
		return false
	}
	spec, name := r.spec.Spec.Access, pick(c, clientNames())
	r.hadClients = true
	switch at := slices.IndexFunc(spec.Clients, func(client chroma.Client) bool { return client.Name == name }); {
	case at < 0:
		spec.Clients = append(spec.Clients, chroma.Client{Name: name})
	case c.between(0, 2) == 0:
		spec.Clients = slices.Delete(spec.Clients, at, at+1)
	case c.coin():
		spec.Clients[at].Rotation = 1 - spec.Clients[at].Rotation
	default:
		spec.Clients[at].Tenant, spec.Clients[at].ReadOnly = pick(c, []chroma.ScopeName{"", "acme"}), c.coin()
	}
	return r.applySpec()
}

func (r *run) refuseSecret(c *choice) bool {
	r.Refuse(&faults.Refusal{Actor: "crossplane", Kind: "Secret", Code: pick(c, []int{403, 409, 422}), Message: "refused by the test", Times: c.between(1, 3)})
	return true
}

// loseStatus as a tool does that restores the objects of a namespace.
func (r *run) loseStatus(*choice) bool {
	of := r.xr("demo")
	if of == nil {
		return false
	}
	lost := of.DeepCopy()
	lost.Object["status"] = map[string]any{}
	r.oracle.muted = true // The rules about the version record do not cover this.
	_, err := r.Store().Update(lost, store.Options{Actor: simulator.ActorUser, Manager: "restore", Subresource: "status"})
	r.oracle.muted = false
	return err == nil
}

func (r *run) disownSecrets(*choice) (did bool) {
	for _, object := range r.composed() {
		if object.GroupVersionKind() == kindSecret {
			r.must(r.disown(object))
			did = true
		}
	}
	return did
}

func (r *run) deleteClientSecret(c *choice) bool {
	return r.Delete(kindSecret, namespace, chroma.ClientSecretName("demo", pick(c, clientNames())), metav1.DeletePropagationBackground) == nil
}

// takeSecretName unless the policy chroma-objects refuses that.
func (r *run) takeSecretName(c *choice) bool {
	name, xr := chroma.ClientSecretName("demo", pick(c, clientNames())), r.xr("demo")
	if xr == nil || r.Get(kindSecret, namespace, name) != nil || strings.Contains(asJSON(xr.Object["spec"]), name) {
		return false
	}
	r.must(r.Apply(secretWith(name, nil, map[string]any{"theirs": encode64("theirs")})))
	r.oracle.foreign[r.Get(kindSecret, namespace, name).GetUID()] = true
	return true
}

// switchInvalidSpec lets the function keep all objects as it observes them.
func (r *run) switchInvalidSpec(*choice) bool {
	of := r.Get(kindChroma, namespace, "demo")
	if of == nil {
		return false
	}
	return r.Apply(chromaOf("demo", "", func(c *chroma.Chroma) {
		c.Spec = *r.spec.Spec.DeepCopy()
		if untyped.At[any](of, "spec", "distributed") == nil {
			c.Spec.Distributed = &chroma.Distributed{}
		}
	})) == nil
}

func asJSON(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

// tokenHistory is what the oracle knows about all tokens that were ever issued.
type tokenHistory struct {
	// owners has the client of each token.
	owners map[string]string
	// revoked tokens have left a record that stayed.
	revoked map[string]bool
	// closed has the composites whose server has had issued tokens, and was not opened on purpose.
	closed map[types.UID]bool
}

func newTokenHistory() tokenHistory {
	return tokenHistory{owners: map[string]string{}, revoked: map[string]bool{}, closed: map[types.UID]bool{}}
}

// checkTokens is a part of rule 20, after each write. A restored cluster has its old tokens.
func (o *oracle) checkTokens(c store.Change) {
	switch {
	case o.muted && c.Key.GVK == kindSecret:
		clear(o.tokens.revoked)
	case o.muted, c.Actor != simulator.ActorCrossplane:
	case c.Key.GVK != kindSecret && c.After != nil && len(o.tokens.owners) > 0:
		o.checkNoToken(c.Key.String(), asJSON(c.After.Object))
	case c.Key.GVK != kindSecret:
	case c.Before != nil && o.foreign[c.Before.GetUID()]:
		o.violatef(ruleTokens, "Crossplane wrote to %s, which belongs to another user", c.Key)
	case c.After == nil:
	case c.Key.Name == issuedSecret:
		o.checkRecord(c.Before, c.After)
	default:
		o.checkNoToken("the metadata of "+c.Key.String(), asJSON(c.After.Object["metadata"]))
		if owner := o.tokens.owners[string(dataOfSecret(o.w.t, c.After)[token.KeyToken])]; chroma.ClientSecretName("demo", owner) != c.Key.Name {
			o.violatef(ruleTokens, "%s has a token that was never issued to its client", c.Key)
		}
	}
}

func (o *oracle) checkNoToken(where, text string) {
	for secret, client := range o.tokens.owners {
		if strings.Contains(text, secret) || strings.Contains(text, encode64(secret)) {
			o.violatef(ruleTokens, "%s shows the token of %s", where, client)
		}
	}
}

// checkRecord compares a write of the issued tokens with the spec that the reconciliation has seen.
func (o *oracle) checkRecord(before, after *unstructured.Unstructured) {
	old, next := dataOfSecret(o.w.t, before), dataOfSecret(o.w.t, after)
	for _, client := range token.IssuedClients(next) {
		if owner, known := o.tokens.owners[client.Token]; o.tokens.revoked[client.Token] || known && owner != client.Name {
			o.violatef(ruleTokens, "%s has a token that was revoked, or is of another client", client.Name)
		}
		o.tokens.owners[client.Token] = client.Name
	}
	if administrator := string(old[token.KeyAdministrator]); administrator != "" && administrator != string(next[token.KeyAdministrator]) {
		o.violatef(ruleTokens, "the token of the Jobs has changed")
	}
	for _, issued := range token.IssuedIn(old) {
		if strings.Contains(string(next[token.KeyIssued]), issued.Token) {
			continue
		}
		o.tokens.revoked[issued.Token] = true
		o.counts["token revoked"]++
		spec := o.seen.read().chroma.Spec.Access
		if spec != nil && slices.ContainsFunc(spec.Clients, func(c chroma.Client) bool { return c.Name == issued.Name && c.Rotation == issued.Rotation }) {
			o.violatef(ruleTokens, "the token of %s has changed by accident", issued.Name)
		}
	}
}

// checkStaysClosed is the part of rule 20 for a new Pod.
func (o *oracle) checkStaysClosed(pod *corev1.Pod) {
	seen := o.seen.read()
	switch spec := seen.chroma.Spec.Access; {
	case spec != nil && spec.AllowAnonymous:
		delete(o.tokens.closed, seen.xr)
	case spec.IssuesTokens():
		o.tokens.closed[seen.xr] = true
	case o.tokens.closed[seen.xr] && seen.pod.pod == "" && !protected(pod):
		o.violatef(ruleTokens, "Pod %s is open, although nobody has allowed anonymous clients", pod.GetUID())
	}
}

// checkClients is the part of rule 20 for a settled Chroma: the server accepts exactly the tokens in the Secrets of the listed clients.
func (r *run) checkClients() {
	r.Advance(time.Minute)
	var listed []chroma.Client
	if spec := r.spec.Spec.Access; spec != nil {
		listed = spec.Clients
	}
	if issued := token.IssuedIn(dataOfSecret(r.t, r.Get(kindSecret, namespace, issuedSecret))); len(issued) != len(listed) {
		r.oracle.violatef(ruleTokens, "the server accepts %d tokens, but %d clients are listed", len(issued), len(listed))
	}
	for _, client := range listed {
		got := r.accepted(r.secretOf(client.Name)[token.KeyToken])
		if got.Name != client.Name || got.Tenant != string(client.Tenant) || got.ReadOnly != client.ReadOnly {
			r.oracle.violatef(ruleTokens, "the Secret of %+v has the token of %q, for %s", client, got.Name, got.Scope)
		}
	}
	r.oracle.checkNoToken("an event", asJSON(r.Events()))
}
