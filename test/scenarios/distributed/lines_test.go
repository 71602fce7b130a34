package distributed_test

import (
	"context"
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
)

// TestCredentialsGoOnlyToTheirServer: Crossplane 2.4 first calls the function with the new spec and the old Secrets.
func TestCredentialsGoOnlyToTheirServer(t *testing.T) {
	for seed := range uint64(len(crossplane.Lines())) {
		t.Run(string(lineOf(seed)), func(t *testing.T) {
			s := newSystem(t, seed, mistake{})
			sent := map[string]bool{}
			s.function.(*composition.Function).CheckWith(func(ctx context.Context, request reconcile.Request, to distributed.Targets) distributed.Checks {
				if to.Postgres != nil {
					sent[to.Postgres.Username+" to "+to.Postgres.Host] = true
				}
				if to.ObjectStorage != nil {
					sent[to.ObjectStorage.AccessKeyID+" to "+to.ObjectStorage.Endpoint] = true
				}
				return s.check(ctx, request, to)
			})
			s.secret("other", map[string]string{"username": "other", "password": password, "accessKeyId": "OTHER", "secretAccessKey": secretKey})
			s.apply(name)
			s.Advance(time.Second)
			other := map[string]any{"name": "other"}
			maps.Copy(s.spec, map[string]any{
				"postgres":      map[string]any{"host": "elsewhere", "credentialsSecret": other},
				"objectStorage": map[string]any{"s3": map[string]any{"endpoint": "http://10.0.0.2:9000", "credentialsSecret": other}},
			})
			s.apply(name)
			s.Advance(15 * time.Second)
			want := map[string]bool{
				"chroma to postgres": true, "AKIA to http://10.0.0.1:9000": true, "other to elsewhere": true, "OTHER to http://10.0.0.2:9000": true,
			}
			if diff := cmp.Diff(want, sent); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
