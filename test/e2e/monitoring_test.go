//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// prometheus listens on this address of the node.
const prometheus = "127.0.0.1:9090"

// TestMonitoring runs Prometheus and kube-state-metrics with the files in examples/monitoring. Each query of the dashboard and of the alerts
// must return data. test/monitoring tests when the alerts fire.
func TestMonitoring(t *testing.T) {
	overlap(t, &nodePorts)
	s := newScene(t, 1)
	if _, err := exec.LookPath("prometheus"); err != nil || s.node == nil {
		skip.CannotRunf(t, "the test runs Debian's package prometheus on its own node")
	}
	// The panels also show a backup, requests with tokens, a gateway, a memory limit, a refused change and a ValdOperatorRelease.
	s.startStore()
	s.applyDistributed("large") // Two alerts read its conditions.
	s.createBackupSecret()
	const token = "T0ken.s3cret~5b2e"
	s.kubectl("create", "secret", "generic", "demo-tokens", "--from-literal=app="+token)
	s.apply(manifest("demo", "1.5.0", func(spec map[string]any) { spec["backup"] = restoringBackup() }))
	s.waitReady("demo", "1.5.0")
	s.waitCondition("demo", "BackupReady", "Unknown", "BackupPending")
	s.explainsUnschedulableBackup()
	monitored := func(version string) map[string]any {
		return manifest("demo", version, func(spec map[string]any) {
			spec["access"] = map[string]any{"tokensSecret": map[string]any{"name": "demo-tokens"}}
			spec["gateway"] = map[string]any{"replicas": 1}
			backup := restoringBackup()
			backup["continuous"] = map[string]any{}
			spec["backup"] = backup
			spec["resources"] = map[string]any{"requests": map[string]any{"cpu": "20m", "memory": "64Mi"}, "limits": map[string]any{"memory": "1Gi"}}
		})
	}
	s.apply(monitored("1.5.9"))
	s.waitReady("demo", "1.5.9")
	s.waitGateway("demo")
	app := s.newApplication("demo", token, nil)
	s.waitCondition("demo", "ContinuousBackupReady", "True", "ContinuousCurrent")
	s.kubectl("create", "job", "--from=cronjob/demo-backup", "now")
	s.apply(monitored("1.5.0"))
	search := s.valdManifest()
	setStandby(search, true, valdv1.Cluster{Name: "taiwan"}) // Without an id, there are no ValdReleases yet.
	search["spec"].(map[string]any)["backup"] = map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
	s.apply(search)

	s.startPrometheus()
	// The waiting time needs a restart, after which Prometheus no longer has the address of the server.
	isWaitingTime := func(query string) bool { return strings.Contains(query, "chroma_gateway_hold_duration_seconds_bucket") }
	app.waitForData(slices.DeleteFunc(s.queries(), isWaitingTime))
	s.says(s.shown(fine, "backup", "list", "-o", "json"), `"proven": true`)
	app.underLoad("a restart", func() {
		old := s.pod("demo").UID
		s.evict(s.pod("demo").Name)
		s.waitState("a new server", patience, func() (string, bool) {
			pod := s.pod("demo")
			return "none", pod != nil && pod.UID != old && podReady(pod)
		})
	})
	app.waitForData(slices.DeleteFunc(s.queries(), func(query string) bool { return !isWaitingTime(query) }))
}

// explainsUnschedulableBackup starts a backup of demo that fits on no node, and deletes it.
func (s *scene) explainsUnschedulableBackup() {
	s.Helper()
	const cause = "Insufficient cpu"
	setResources := func(value string) {
		s.kubectl("patch", "chroma", "demo", "--type=merge", "-p", `{"spec":{"backup":{"resources":`+value+`}}}`)
	}
	setResources(`{"requests":{"cpu":"999"}}`)
	s.waitState("the request in the CronJob", patience, func() (string, bool) {
		cpu, _ := s.tryKubectl("get", "cronjob", "demo-backup", "-o", "jsonpath={..resources.requests.cpu}")
		return cpu, cpu == "999"
	})
	output, ended := s.startChromaCommand("backup", "create", "demo", "--wait")
	s.waitState("the scheduler's reason", patience, func() (string, bool) { return output(), strings.Contains(output(), cause) })
	setResources("null") // The Job keeps its request. The change also saves the wait for the next reconciliation.
	message := s.waitCondition("demo", "BackupReady", "False", "BackupCannotStart")
	s.says(message, cause)
	deletion, _, _ := strings.Cut(s.printed(message, "kubectl delete job"), " && ") // TestAdvice runs the whole line.
	s.kubectl(strings.Fields(deletion)[1:]...)
	<-ended
}

// applyDistributed creates a distributed Chroma of stand-ins, with its Postgres and its bucket.
func (s *scene) applyDistributed(name string) {
	s.Helper()
	s.startPostgres()
	s.makeBucket()
	s.pushComponents()
	s.secret("postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	s.secret("bucket", map[string]any{"accessKeyId": storeKey, "secretAccessKey": storeSecret})
	object := s.distributedManifest(distributed.Versions()[0].Commit)
	object["metadata"] = map[string]any{"name": name}
	s.apply(object)
}

// waitForData of each query.
func (a *application) waitForData(left []string) {
	a.Helper()
	data := regexp.MustCompile("=> [^N]") // A quantile without requests is NaN.
	a.wait("data for each query", 2*time.Minute, func() (string, bool) {
		time.Sleep(time.Second)
		a.ask(a.token, time.Second) // The proxy counts the request.
		left = slices.DeleteFunc(left, func(query string) bool {
			found, _ := a.node.Inside(a.Context(), "promtool", "query", "instant", "http://"+prometheus, query).Output()
			return data.Match(found)
		})
		return strings.Join(left, "\n"), len(left) == 0
	})
}

// startPrometheus and kube-state-metrics on the node.
func (s *scene) startPrometheus() {
	s.Helper()
	folder := s.TempDir()
	write := func(name string, value any) string {
		text, err := yaml.Marshal(value)
		path := filepath.Join(folder, name)
		if err != nil || os.WriteFile(path, text, 0o600) != nil {
			s.Fatalf("cannot write %s: %v", name, err)
		}
		return path
	}
	var values map[string]struct{ CustomResourceState struct{ Config any } }
	s.readExample("kube-state-metrics.yaml", &values)
	kubeconfig := filepath.Join(folder, "kubeconfig")
	if err := os.WriteFile(kubeconfig, []byte(s.kubeconfig(s.config.Host)), 0o600); err != nil {
		s.Fatal(err)
	}
	s.start(filepath.Join(s.binaries, "kube-state-metrics"), "--kubeconfig="+kubeconfig, "--resources=deployments,pods",
		"--custom-resource-state-config-file="+write("state.yaml", values["kube-state-metrics"].CustomResourceState.Config),
		"--host=127.0.0.1", "--port=9091", "--telemetry-host=127.0.0.1", "--telemetry-port=9092")
	jobs := append(s.podJobs(), map[string]any{
		"job_name": "kube-state-metrics", "honor_labels": true, "static_configs": []any{map[string]any{"targets": []string{"127.0.0.1:9091"}}},
	})
	s.start("prometheus", "--storage.tsdb.path="+filepath.Join(folder, "data"), "--web.listen-address="+prometheus,
		"--config.file="+write("prometheus.yaml", map[string]any{"global": map[string]any{"scrape_interval": "1s"}, "scrape_configs": jobs}))
}

// podJobs scrape the Pods that the PodMonitors select. Debian's Prometheus cannot ask Kubernetes for Pods.
func (s *scene) podJobs() (jobs []any) {
	s.Helper()
	monitors := [3]struct {
		Metadata struct{ Name string }
		Spec     struct {
			Selector            struct{ MatchLabels map[string]string }
			PodMetricsEndpoints []struct {
				Port        string
				Relabelings []struct {
					SourceLabels []string
					TargetLabel  string
				}
			}
		}
	}{}
	s.readExample("podmonitors.yaml", &monitors[0], &monitors[1], &monitors[2])
	for _, monitor := range monitors {
		endpoint, pods := monitor.Spec.PodMetricsEndpoints[0], corev1.PodList{}
		found := s.kubectl("get", "pods", "-A", "-l", labels.FormatLabels(monitor.Spec.Selector.MatchLabels), "-o", "json")
		if err := json.Unmarshal([]byte(found), &pods); err != nil {
			s.Fatal(err)
		}
		var targets, relabelings []any
		for _, pod := range pods.Items {
			known := map[string]string{"namespace": pod.Namespace, "pod": pod.Name}
			for label, value := range pod.Labels {
				known["__meta_kubernetes_pod_label_"+regexp.MustCompile(`\W`).ReplaceAllString(label, "_")] = value
			}
			for _, container := range pod.Spec.Containers {
				for _, port := range container.Ports {
					if port.Name == endpoint.Port {
						targets = append(targets, map[string]any{"targets": []string{fmt.Sprintf("%s:%d", pod.Status.PodIP, port.ContainerPort)}, "labels": known})
					}
				}
			}
		}
		for _, relabeling := range endpoint.Relabelings {
			relabelings = append(relabelings, map[string]any{"source_labels": relabeling.SourceLabels, "target_label": relabeling.TargetLabel})
		}
		jobs = append(jobs, map[string]any{"job_name": monitor.Metadata.Name, "static_configs": targets, "relabel_configs": relabelings})
	}
	return jobs
}

// queries of the dashboard and of the alerts. Here, Crossplane runs and the data is intact, so the queries of the alerts accept this too.
func (s *scene) queries() (found []string) {
	s.Helper()
	var rules struct {
		Spec struct {
			Groups []struct{ Rules []struct{ Expr string } }
		}
	}
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	s.readExample("alerts.yaml", &rules)
	s.readExample("dashboard.json", &dashboard)
	healthy := strings.NewReplacer("> 0.82", "> 0", "> 0.8", "> 0", "== 0", ">= 0", "!= 0", ">= 0", " offset 15m", "",
		// This condition stays False, so that only the two metrics of the delay can answer.
		"> clamp_min", "< clamp_min", `"ContinuousBackupReady", status="False"`, `"ContinuousBackupReady", status="False"`,
		"chroma_server_fault) == 1", "chroma_server_fault) == 0",
		// CapacityAvailable appears only with a shortage.
		`"CapacityAvailable", status="False"`, `"ServerReady"`,
		"VolumeFull", "PodReady", "RecentlyKilled", "PodReady", "(Volume|Memory)(AtCeiling|CannotGrow)", "PodReady",
		`, status="False"`, "", `reason="ServerStalled"`, `reason="Intact"`, `reason="NodeLost"`, `reason="PodReady"`,
		`"BackupReady", reason="BackupShrank"`, `"BackupReady", reason="BackupSucceeded"`, "RestoreBlocked", "StartedEmpty")
	for _, rule := range rules.Spec.Groups[0].Rules {
		found = append(found, healthy.Replace(rule.Expr))
	}
	variables := strings.NewReplacer("$namespace", s.namespace, "$chroma", "demo", "$__rate_interval", "1m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			found = append(found, variables.Replace(target.Expr))
		}
	}
	if len(found) < 20 {
		s.Fatalf("want the queries of the dashboard and of the alerts, got %v", found)
	}
	return found
}

// readExample reads the documents of a file in examples/monitoring.
func (s *scene) readExample(name string, into ...any) {
	s.Helper()
	text, err := os.ReadFile(filepath.Join(s.root, "examples", "monitoring", name))
	if err != nil {
		s.Fatal(err)
	}
	for i, document := range strings.SplitN(string(text), "\n---\n", len(into)) {
		if err := yaml.Unmarshal([]byte(document), into[i]); err != nil {
			s.Fatalf("cannot read %s: %v", name, err)
		}
	}
}
