package faults

import (
	"errors"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Refusal of writes by the API server.
type Refusal struct {
	// Actor whose writes are refused, Kind and Name of the object. Any when empty.
	Actor, Kind, Name string
	// Code is 403, 409 or 422. Any other is an internal error.
	Code    int
	Message string
	// Times that it happens, forever when 0.
	Times int
}

func (r *Refusal) matches(request *store.Request) bool {
	is := func(wanted, got string) bool { return wanted == "" || wanted == got }
	return r.Times >= 0 && is(r.Actor, request.Actor) && is(r.Kind, request.Key.GVK.Kind) && is(r.Name, request.Key.Name)
}

func (r *Refusal) err(key store.Key) error {
	switch r.Code {
	case http.StatusConflict:
		return store.NewConflict(key)
	case http.StatusUnprocessableEntity:
		return store.NewInvalid(key, "%s", r.Message)
	case http.StatusForbidden:
		return store.NewForbidden(key, "%s", r.Message)
	default:
		return apierrors.NewInternalError(errors.New(r.Message))
	}
}

// Refuse writes from now on.
func (f *Faults) Refuse(r *Refusal) { f.refusals = append(f.refusals, r) }

// AcceptAll writes again.
func (f *Faults) AcceptAll() { f.refusals = nil }

// Admit writes only as a policy wants: it can refuse or change them.
func (f *Faults) Admit(policy func(*store.Request) error) { f.policies = append(f.policies, policy) }

// SetImageWebhook changes the images of Pods at their creation, and at updates if wished. Nil removes the webhook.
func (f *Faults) SetImageWebhook(change func(image string) string, updates bool) {
	f.webhook, f.webhookUpdates = change, updates
}

// Admit a write through refusals, policies and the webhook.
func (f hooks) Admit(request *store.Request) error {
	for _, r := range f.refusals {
		if !r.matches(request) {
			continue
		}
		switch {
		case r.Times == 1:
			r.Times = -1 // It is over.
		case r.Times > 1:
			r.Times--
		}
		return r.err(request.Key)
	}
	for _, policy := range f.policies {
		if err := policy(request); err != nil {
			return err
		}
	}
	// The scheduler binds through a subresource of its own.
	seen := request.Key.GVK.Kind == "Pod" && request.Verb != store.VerbDelete && request.Subresource == "" && request.Actor != simulator.ActorScheduler
	if f.webhook == nil || !seen || (request.Before != nil && !f.webhookUpdates) {
		return nil
	}
	for container := range untyped.Items(request.Object, "spec", "containers") {
		if image, ok := container["image"].(string); ok {
			container["image"] = f.webhook(image)
		}
	}
	return nil
}
