package chart_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

func TestPostgresOfEachVersion(t *testing.T) {
	for _, version := range known() {
		values := derive(t, version, readChroma(t, "testdata/93652ec/chroma.yaml"))
		values.Postgres = chart.Postgres{Host: "2001:db8::1", Port: 6432, Database: "a-b", SSLMode: "require", Secret: "pg"}
		got := map[string]chart.Postgres{}
		for _, object := range version.Objects(values) {
			if object.Kind != "Deployment" {
				continue
			}
			pod := reconcile.Convert[appsv1.Deployment](object.Manifest).Spec.Template
			if postgres, found := chart.PostgresOf(pod.Spec); found {
				got[pod.Labels[chart.LabelApp]] = postgres
			}
		}
		if diff := cmp.Diff(map[string]chart.Postgres{chart.SysDB: values.Postgres}, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", version.Commit, diff)
		}
	}
}
