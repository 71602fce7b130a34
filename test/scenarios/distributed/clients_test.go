package distributed_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestClientsChangeNoPod(t *testing.T) {
	skip.Below(t, level.Merge)
	s := start(t)
	data := func(secret string) map[string][]byte {
		return reconcile.Convert[corev1.Secret](s.Get(kindSecret(), namespace, name+secret).Object).Data
	}
	template := func(deployment string) corev1.PodTemplateSpec {
		return reconcile.Convert[appsv1.Deployment](s.Get(store.Kind("apps/v1", "Deployment"), namespace, deployment).Object).Spec.Template
	}
	pods := func() []corev1.PodTemplateSpec {
		return []corev1.PodTemplateSpec{template("rust-frontend-service"), template(name + "-gateway")}
	}
	repository := map[string]any{"name": "s3"}
	s.more = map[string]any{
		"access":  map[string]any{"clients": []any{map[string]any{"name": "app", "readOnly": true}}},
		"gateway": map[string]any{},
		"backup":  map[string]any{"schedule": "github.com/function-chroma/function-chroma/daily", "repositorySecret": repository, "restoreOnCreate": false},
	}
	s.create(newer)
	before, app := pods(), data("-client-app")
	if issued := token.IssuedIn(data("-issued-tokens")); !s.is(newer) || len(issued) != 1 || issued[0].Token != string(app[token.KeyToken]) {
		s.oracle.t.Fatalf("want a ready Chroma that accepts the token of the application")
	}
	if host := string(app[token.KeyHost]); host != "rust-frontend-service."+namespace+".svc" {
		t.Errorf("want the Service of the frontends, got %s", host)
	}
	for _, pod := range before {
		if !access.Of(&corev1.Pod{Spec: pod.Spec}).IssuesTokens() {
			t.Errorf("the Pods with the labels %v do not mount the tokens", pod.Labels)
		}
	}
	job := untyped.At[any](s.Get(store.Kind("batch/v1", "CronJob"), namespace, name+"-backup"), "spec")
	if !strings.Contains(fmt.Sprint(job), "system.admin") {
		t.Error("the backups get no token for the whole server")
	}
	delete(s.more, "access")
	s.create(newer)
	s.Advance(time.Minute)
	if protocol.Hash(pods()) != protocol.Hash(before) || len(token.IssuedIn(data("-issued-tokens"))) > 0 {
		t.Error("the removal of the list must revoke the token, and change no Pod")
	}
}
