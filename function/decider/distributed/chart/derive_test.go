package chart_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applyappsv1 "k8s.io/client-go/applyconfigurations/apps/v1"
	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v52ce844"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v93652ec"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func quantities(cpu, memory string) corev1.ResourceList {
	list := corev1.ResourceList{}
	if cpu != "" {
		list[corev1.ResourceCPU] = resource.MustParse(cpu)
	}
	if memory != "" {
		list[corev1.ResourceMemory] = resource.MustParse(memory)
	}
	return list
}

func TestDeriveRefused(t *testing.T) {
	cases := map[string]struct {
		reason  string
		version chart.Version
		change  func(*v1alpha1.Distributed)
		want    finding.Finding
	}{
		"Replicas": {
			reason:  "the API refuses it too, but a Chroma may be older than the API: two work queues would overwrite each other's state",
			version: v52ce844.Version(),
			change: func(d *v1alpha1.Distributed) {
				d.WorkQueue = &v1alpha1.Component{Replicas: new(int32(2))}
			},
			want: finding.Finding{Reason: finding.InvalidSpec, Detail: "spec.distributed.workQueue.replicas is not possible: this component runs once"},
		},
		"RequestAboveDefaultLimit": {
			reason:  "the merge is by leaf, so a request alone can pass the chart's limit, which the API server refuses",
			version: v52ce844.Version(),
			change: func(d *v1alpha1.Distributed) {
				d.Profile, d.QueryService = v1alpha1.ProfileChart, &v1alpha1.Component{Resources: &v1alpha1.Resources{Requests: quantities("2", "")}}
			},
			want: finding.New(finding.RequestAboveLimit,
				finding.Facts{"resources": "spec.distributed.queryService.resources", "resource": "cpu", "request": "2", "limit": "100m"}),
		},
		"LimitBelowDefaultRequest": {
			reason:  "a limit alone can fall below the chart's request",
			version: v52ce844.Version(),
			change: func(d *v1alpha1.Distributed) {
				d.SysDB = &v1alpha1.Component{Resources: &v1alpha1.Resources{Limits: quantities("", "64Mi")}}
			},
			want: finding.New(finding.RequestAboveLimit,
				finding.Facts{"resources": "spec.distributed.sysdb.resources", "resource": "memory", "request": "128Mi", "limit": "64Mi"}),
		},
		"RequestAboveOwnLimit": {
			reason:  "both are the user's",
			version: v52ce844.Version(),
			change: func(d *v1alpha1.Distributed) {
				d.SysDB = &v1alpha1.Component{Resources: &v1alpha1.Resources{Requests: quantities("2", ""), Limits: quantities("1", "")}}
			},
			want: finding.New(finding.RequestAboveLimit,
				finding.Facts{"resources": "spec.distributed.sysdb.resources", "resource": "cpu", "request": "2", "limit": "1"}),
		},
		"OtherResource": {
			reason:  "the chart's templates would lose it silently",
			version: v52ce844.Version(),
			change: func(d *v1alpha1.Distributed) {
				d.LogService = &v1alpha1.Component{Resources: &v1alpha1.Resources{Limits: corev1.ResourceList{"nvidia.com/gpu": resource.MustParse("1")}}}
			},
			want: finding.Finding{
				Reason: finding.InvalidSpec, Detail: "spec.distributed.logService.resources.limits.nvidia.com/gpu is not possible: use cpu, memory or ephemeral-storage",
			},
		},
		"Shell": {
			reason:  "the host stands unquoted in a shell word of the sysdb",
			version: v52ce844.Version(),
			change:  func(d *v1alpha1.Distributed) { d.Postgres.Host = "a;reboot" },
			want: finding.Finding{
				Reason: finding.InvalidSpec, Detail: `spec.distributed.postgres.host is "a;reboot", which does not match ^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$`,
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			spec := exampleSpec()
			tc.change(&spec)
			_, got := chart.Derive("demo", "vectors", spec, tc.version)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nDerive(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// sysdbCommand is what the sysdb's shell gets.
func sysdbCommand(version chart.Version, values chart.Values) string {
	objects := version.Objects(values)
	sysdb := objects[slices.IndexFunc(objects, func(object chart.Object) bool { return object.Role == "deployment-sysdb" })]
	workload, _ := sysdb.Manifest.(*applyappsv1.StatefulSetApplyConfiguration)
	return workload.Spec.Template.Spec.Containers[0].Command[2]
}

// quoted words of a shell.
var quoted = regexp.MustCompile(`"''"|'[^']*'|"\$[A-Z_]+"`)

// TestDeriveInert gives every value that reaches the sysdb's shell or a URL any text. What is accepted is inert there.
func TestDeriveInert(t *testing.T) {
	version := v52ce844.Version()
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.StringMatching(`[a-z./:$;&|<>'"\\ ()*?\[\]{}!#~@%=-]{0,12}`))
		spec := exampleSpec()
		for _, field := range []*string{
			&spec.Postgres.Host, &spec.Postgres.Database, &spec.Postgres.SSLMode,
			&spec.ObjectStorage.S3.Endpoint, &spec.ObjectStorage.S3.Bucket, &spec.ObjectStorage.S3.Region,
		} {
			if rapid.Bool().Draw(t, "changed") {
				*field = text.Draw(t, "text")
			}
		}
		values, wrong := chart.Derive("demo", "vectors", spec, version)
		if !wrong.None() {
			return
		}
		_, flags, _ := strings.Cut(sysdbCommand(version, values), "coordinator coordinator ")
		inert := quoted.ReplaceAllString(flags, "")
		if at := strings.IndexFunc(inert, func(r rune) bool {
			return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~:/= ", r)
		}); at >= 0 {
			t.Errorf("a shell would act on %q at %d", inert, at)
		}
		if words := len(strings.Fields(flags)); words != 16 {
			t.Errorf("%d flags instead of 16: %q", words, flags)
		}
	})
}

// To a shell, the brackets of an IPv6 address are a pattern for the names of files. A Secret can change after the function checked it.
func TestShellKeepsValues(t *testing.T) {
	folder := t.TempDir()
	if err := os.MkdirAll(filepath.Join(folder, "--s3-endpoint=http:", "5"), 0o700); err != nil {
		t.Fatal(err)
	}
	spec := exampleSpec()
	spec.ObjectStorage.S3.Endpoint = "http://[fd00::5]"
	version := v52ce844.Version()
	values, wrong := chart.Derive("demo", "vectors", spec, version)
	if !wrong.None() {
		t.Fatal(wrong.Text())
	}
	const secret = `a b;echo 'c' "$(id)"`
	// The kubelet replaces $(NAME) before the shell starts.
	kubelet := strings.NewReplacer("coordinator coordinator", "printf '%s\n'", "$(POSTGRES_USERNAME)", secret, "$(POSTGRES_PASSWORD)", secret)
	skip.Below(t, level.Quick)
	shell := exec.CommandContext(t.Context(), "/bin/sh", "-c", kubelet.Replace(sysdbCommand(version, values)))
	shell.Dir, shell.Env = folder, []string{"POSTGRES_USERNAME=" + secret, "POSTGRES_PASSWORD=" + secret, "PGPASSFILE=pgpass"}
	output, err := shell.Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"--s3-endpoint=http://[fd00::5]", "--username=" + secret, "--password=''"} {
		if !slices.Contains(strings.Split(string(output), "\n"), want) {
			t.Errorf("the sysdb gets %s, got:\n%s", want, output)
		}
	}
	if got, err := os.ReadFile(filepath.Join(folder, "pgpass")); string(got) != "*:*:*:*:"+secret+"\n" {
		t.Errorf("want the password in its file, got %q and %v", got, err)
	}
}

func TestForcePathStyle(t *testing.T) {
	cases := map[string]struct {
		reason, endpoint string
		want             bool
	}{
		"AWS":        {"AWS has the bucket in the host name", "", false},
		"IPv4":       {"an address cannot carry the bucket in front", "http://10.43.119.132:8333", true},
		"IPv6":       {"as an address of the other family", "http://[fd00::5]:8333", true},
		"Name":       {"the services ask for bucket.name, and so must the sysdb", "http://minio.storage:9000", false},
		"NoAddress":  {"256.1.1.1 is a name to the SDK's endpoint rules", "http://256.1.1.1:9000", false},
		"NameOfIPv4": {"a name that begins with an address is a name", "https://10.0.0.1.nip.io", false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := (chart.S3{Endpoint: tc.endpoint}).ForcePathStyle(); got != tc.want {
				t.Errorf("\n%s\nForcePathStyle(): want %t, got %t", tc.reason, tc.want, got)
			}
		})
	}
}

func TestImages(t *testing.T) {
	want := []string{
		"mirror/chroma/rust-frontend-service-oss:93652ec",
		"mirror/chroma/sysdb-service:93652ec",
		"mirror/chroma/rust-log-service:93652ec",
		"mirror/chroma/query-service:93652ec",
		"mirror/chroma/compactor-service:93652ec",
		"mirror/chroma/garbage-collector-service:93652ec",
		"mirror/chroma/work-queue-service:93652ec",
		"mirror/chroma/fn-consumer-service:93652ec",
		"mirror/chroma/sysdb-migration:93652ec",
	}
	if diff := cmp.Diff(want, v93652ec.Version().Images("mirror/chroma")); diff != "" {
		t.Errorf("\nthe nine images as Chroma publishes them\nImages(...): -want, +got:\n%s", diff)
	}
}

func TestCredentialsChecksum(t *testing.T) {
	one := chart.CredentialsChecksum("salt", "ab", "c")
	for name, other := range map[string]string{
		"another salt":            chart.CredentialsChecksum("pepper", "ab", "c"),
		"another password":        chart.CredentialsChecksum("salt", "ab", "d"),
		"the same, cut elsewhere": chart.CredentialsChecksum("salt", "a", "bc"),
	} {
		if one == other {
			t.Errorf("%s gives the same checksum", name)
		}
	}
	if again := chart.CredentialsChecksum("salt", "ab", "c"); one != again {
		t.Errorf("the same credentials give %s and %s", one, again)
	}
}
