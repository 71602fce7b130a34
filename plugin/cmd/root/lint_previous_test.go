package root_test

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

func singleNodeWith(image string) string {
	return "spec: {" + memoryLimit + ", storage: {size: 2Gi}, image: '" + image + "'}\n"
}

func distributedWith(version string) string {
	return "spec: {mode: distributed, distributed: {version: '" + version + "', profile: Production, postgres: {host: pg, credentialsSecret: {name: a}}, " +
		"objectStorage: {s3: {endpoint: 'http://10.0.0.1', credentialsSecret: {name: b}}}, " + onTwoNodes + "}}\n"
}

func TestLintComparesChromas(t *testing.T) {
	const (
		downgrade = `chroma.chromadotnet.org/allow-downgrade: "true"`
		format    = `chroma.chromadotnet.org/allow-format-downgrade: "1.4.1"`
		source    = "source: {backup: {of: a, snapshot: latest, repositorySecret: {name: b}}}"
	)
	at := func(version string) string { return singleNodeWith("docker.io/chromadb/chroma:" + version) }
	current, byDefault := at("1.5.9"), strings.Replace(singleNodeWith(""), ", image: ''", "", 1)
	restored := strings.Replace(current, "size: 2Gi", "size: 2Gi, "+source, 1)
	cases := map[string]struct{ before, after, annotations, want string }{
		"unchanged":      {current, current, "", ""},
		"upgrade":        {at("1.4.1"), current, "", ""},
		"other-registry": {current, singleNodeWith("ghcr.io/chroma-core/chroma:1.5.9"), "", ""},
		"downgrade":      {current, at("1.5.8"), "", "error Downgrade"},
		"format":         {current, at("1.4.1"), "", "error DowngradeChangesFormat"},
		"allowed":        {current, at("1.5.8"), downgrade, ""},
		"half-allowed":   {current, at("1.4.1"), downgrade, "error DowngradeChangesFormat"},
		"format-allowed": {current, at("1.4.1"), downgrade + ", " + format, ""},
		"product":        {singleNodeWith("ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"), current, "", "error ProductChange"},
		"new":            {"", current, "", "warning ChangeNotCompared"},
		"moving-tag":     {at("latest"), current, "", "warning ChangeNotCompared"},
		"default":        {byDefault, byDefault, "", ""},
		"from-default":   {byDefault, at("1.4.1"), "", "warning DowngradeChangesFormat"},
		"pinned":         {byDefault, current, "", ""},
		"to-default":     {current, byDefault, "", "warning ChangeNotCompared"},
		"grown":          {current, strings.Replace(current, "size: 2Gi", "size: 3Gi", 1), "", ""},
		"shrunk":         {current, strings.Replace(current, "size: 2Gi", "size: 1Gi", 1), "", "warning StorageNotShrunk"},
		"class":          {current, strings.Replace(current, "size: 2Gi", "size: 2Gi, storageClass: a", 1), "", "error InvalidObject"},
		"mistyped":       {at("1.5.19"), current, "", "warning DowngradeChangesFormat"},
		"source":         {current, restored, "", "error InvalidObject"},
		"source-dropped": {restored, current, "", ""},
		"source-changed": {restored, strings.Replace(restored, "latest", "1a2b3c4d", 1), "", "error InvalidObject"},
		"other-database": {
			distributedWith("52ce844"), strings.Replace(distributedWith("52ce844"), "host: pg", "host: pg, database: b", 1), "", "warning ChangeNotCompared",
		},
		"same-database":  {distributedWith("52ce844"), strings.Replace(distributedWith("52ce844"), "host: pg", "host: pg, database: sysdb, port: 5432", 1), "", ""},
		"mode":           {distributedWith("52ce844"), current, "", "error InvalidObject"},
		"commit-newer":   {distributedWith("93652ec"), distributedWith("52ce844"), "", ""},
		"commit-older":   {distributedWith("52ce844"), distributedWith("93652ec"), "", "error Downgrade"},
		"commit-allowed": {distributedWith("52ce844"), distributedWith("93652ec"), downgrade, ""},
		"commit-unknown": {distributedWith("abcdef0"), distributedWith("52ce844"), "", "warning ChangeNotCompared"},
		"other-postgres": {distributedWith("52ce844"), strings.Replace(distributedWith("52ce844"), "host: pg", "host: db", 1), "", "warning ChangeNotCompared"},
	}
	var before, after strings.Builder
	want, got := map[string]string{}, map[string]string{}
	for name, tc := range cases {
		// Two distributed Chromas cannot share a namespace.
		object := "---\n" + strings.Replace(head, "demo", "demo, namespace: "+name, 1)
		if tc.before != "" {
			before.WriteString(object + tc.before)
		}
		after.WriteString(strings.Replace(object, "demo", "demo, annotations: {"+tc.annotations+"}", 1) + tc.after)
		want["Chroma "+name+"/demo"], got["Chroma "+name+"/demo"] = tc.want, ""
	}
	previous := filepath.Join(fileTree{"old.yaml": before.String()}.write(t), "old.yaml")
	ran := fixture.Run(t, nil, after.String(), "lint", "-", "--previous", previous, "-o", "json")
	var result v1.LintResult
	if err := json.Unmarshal([]byte(ran.Out), &result); err != nil || ran.Code != exit.Refused {
		t.Fatalf("want a document and a refusal, got:\n%s", ran)
	}
	for _, item := range result.Items {
		if item.Reason != "DoubtfulAnnotation" { // The permission never expires.
			got[item.Object] += item.Level + " " + item.Reason
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestLintFindsPreviousByPath(t *testing.T) {
	older, newer := head+singleNodeWith("chromadb/chroma:1.4.1"), head+singleNodeWith("chromadb/chroma:1.5.9")
	t.Chdir(fileTree{
		"old/production/chroma.yaml": older, "old/test/chroma.yaml": newer,
		"new/production/chroma.yaml": older, "new/test/chroma.yaml": older, "new/other/chroma.yaml": older,
	}.write(t))
	var got strings.Builder
	for _, folder := range []string{"production", "test", "other"} {
		got.WriteString(fixture.Run(t, nil, "", "lint", "-R", "new/"+folder, "--previous", "old").String())
	}
	for _, want := range []string{"No problems found", "new/test/chroma.yaml:4: Chroma default/demo: DowngradeChangesFormat", "Name only one file"} {
		if strings.Count(got.String(), want) != 1 {
			t.Errorf("want %q once, got:\n%s", want, &got)
		}
	}
}

func TestLintNamesAllowances(t *testing.T) {
	previous := filepath.Join(fileTree{"old.yaml": head + singleNodeWith("chromadb/chroma:1.5.9")}.write(t), "old.yaml")
	golden.Compare(t, "lint/downgrade.txt", fixture.Run(t, nil, head+singleNodeWith("chromadb/chroma:1.4.1"), "lint", "-", "--previous", previous).String())
}
