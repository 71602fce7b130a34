package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// ReadFrontend lets a ready frontend of a distributed Chroma stand for the server in Pod. It also reads the gateway.
func (v *View) ReadFrontend(ctx context.Context, client *cluster.Client) {
	if !v.Distributed() {
		return
	}
	var pods []*unstructured.Unstructured
	pods, v.PodError = client.List(ctx, cluster.Pod(), v.Namespace(), chart.LabelApp+"="+chart.FrontendWorkload)
	v.note(v.PodError)
	serves := func(pod *unstructured.Unstructured) bool { return IsServing(pod) && pod.GetDeletionTimestamp() == nil }
	if at := slices.IndexFunc(pods, serves); at >= 0 {
		v.Pod = pods[at]
	}
	if v.Chroma.Spec.Gateway == nil || v.XR == nil {
		return
	}
	ofGateway := func(one corev1.ObjectReference) bool {
		return one.Kind == "Service" && one.Name == chart.FrontendWorkload || one.Kind == "Deployment" && one.Name == chroma.GatewayName(v.Name())
	}
	for _, reference := range References(v.XR, v.Namespace()) {
		if ofGateway(reference) {
			v.readComposed(ctx, client, reference.GroupVersionKind(), []corev1.ObjectReference{reference})
		}
	}
}

// Service returns the name and the role of the Service for clients.
func (v *View) Service() (name, role string) {
	if v.Distributed() {
		return chart.FrontendWorkload, distributed.ServiceRole
	}
	return chroma.ServiceName(v.Name()), chroma.RoleService
}

// StalledCollections returns those in the status, with the names and backlogs that a frontend tells.
func (v *View) StalledCollections(ctx context.Context, client *cluster.Client) (out []v1.StalledCollection) {
	if !v.Distributed() || len(v.Chroma.Status.StalledCollections) == 0 {
		return nil
	}
	frontend, err := Authorize(ctx, client, v.Pod)
	if v.Pod == nil {
		err = errors.Join(errors.New("no frontend is ready"), v.PodError)
	}
	if err == nil {
		frontend, err = v.Connect(ctx, frontend, v.Pod, "")
	}
	for _, reference := range v.Chroma.Status.StalledCollections {
		collection := v1.StalledCollection{ID: reference.ID, Tenant: reference.Tenant, Database: reference.Database, Name: reference.Name}
		if err == nil && reference.Tenant != "" {
			var failed error
			if collection, failed = withNameAndBacklog(ctx, frontend, collection); failed != nil {
				v.note(fmt.Errorf("cannot read the name or the backlog of collection %s: %w", reference.ID, failed))
			}
		}
		out = append(out, collection)
	}
	if err != nil {
		v.note(fmt.Errorf("cannot read the names and backlogs of the collections: %w", err))
	}
	return out
}

func withNameAndBacklog(ctx context.Context, frontend *cluster.Client, of v1.StalledCollection) (v1.StalledCollection, error) {
	path := "/tenants/" + url.PathEscape(of.Tenant) + "/databases/" + url.PathEscape(of.Database) + "/collections/"
	var collection Collection
	if err := frontend.Call(ctx, http.MethodGet, path+"by-id/"+url.PathEscape(of.ID), nil, &collection); err != nil {
		return of, err
	}
	var indexing struct {
		Backlog *int64 `json:"num_unindexed_ops"`
	}
	err := frontend.Call(ctx, http.MethodGet, path+url.PathEscape(of.ID)+"/indexing_status", nil, &indexing)
	of.Name, of.Backlog = collection.Name, indexing.Backlog
	return of, err
}
