//go:build e2e && linux

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/e2e/images"
)

// TestDefaultDeny uses the policies of examples/default-deny. It needs workers, because a Pod admits its own Node.
func TestDefaultDeny(t *testing.T) {
	newScene(t, 0).addWorkers()
	t.Run("SingleNode", deniedSingleNode)
	t.Run("Distributed", deniedDistributed)
	t.Run("Vald", deniedVald)
}

func deniedSingleNode(t *testing.T) {
	s, outside := newScene(t, 3), newScene(t, 1)
	s.denyByDefault()
	s.startStore()
	outside.kubectl("create", "secret", "generic", "demo-backup", "--from-env-file="+s.createBackupSecret()+"/backup.env")
	access := s.restrictedAccess()
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["access"], spec["gateway"], spec["backup"] = access, map[string]any{}, yearlyBackup()
	}))
	s.apply(manifest("plain", "1.5.9", func(spec map[string]any) { spec["access"] = access }))
	outside.admit("all", "ingress: [{}]")
	outside.apply(manifest("open", "1.5.9", func(spec map[string]any) { spec["image"] = vectura }))
	outside.waitVecturaDB("open")
	outside.write("open")
	s.waitReady("plain", "1.5.9")
	s.waitReady("demo", "1.5.9")
	s.waitGateway("demo")
	s.admitsOnly(outside, workload.ComponentLabels("demo", chroma.ComponentTransfer), "8000",
		s.addressOf("demo-rw"), s.pod("demo").Status.PodIP, s.addressOf("plain-rw"))

	wrote := fmt.Sprintf("Wrote %d records", records)
	s.works("copy "+outside.namespace+"/open demo", wrote)
	s.works("backup create demo --wait")
	s.works("backup list demo", fmt.Sprintf("%d records", records))
	outside.export("open", s.kubectl("get", "cronjob", "demo-backup", "-o", "jsonpath={..containers[0].image}"))
	s.works("restore latest --of open --into plain --secret demo-backup", "Restored")
	s.works("copy demo plain --all-tenants --job", "found no difference")
	s.works("restore --of demo --at " + time.Now().UTC().Format(time.RFC3339) + " --name earlier --wait")
	s.works("copy earlier demo --collection books --to-collection again --job", wrote)
	for _, name := range []string{"demo", "plain"} {
		s.works("check "+name+" --deep", "a collection was created, written to and deleted")
		s.works("status "+name+" -o json", `"records"`)
		s.works("history "+name, "books")
		s.works("token create " + name + " shop --tenant acme --database shop")
		s.works("token revoke " + name + " shop --yes")
	}
	s.forward("demo", "/api/v2/heartbeat", "heartbeat")
	s.works("report demo -f " + filepath.Join(t.TempDir(), "report.tar.gz"))
	s.works("upgrade check demo --image " + image("1.5.9"))
	s.works("repair plain --yes", "The check found no damage.")
	s.works("compact demo --yes")

	t.Log("A Job in another namespace needs the printed command")
	outside.secret("token", map[string]any{"CHROMA_TOKEN": wholeToken})
	across := "copy " + s.chroma("demo").Status.Endpoint + " open --source-token-secret token --job"
	s.says(outside.followAdvice(across), "may not reach", wrote)
	outside.works(across, "found no difference")
}

// followAdvice runs a command. When its Job waits for a server, it runs the patch that the command has printed.
func (s *scene) followAdvice(line string) string {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	s.must(err)
	ctx, cancel := context.WithTimeout(s.Context(), 3*time.Minute)
	defer cancel()
	cmd := s.command(ctx, program, strings.Fields(line+" -n "+s.namespace)...)
	pipe, err := cmd.StdoutPipe()
	s.must(err)
	cmd.Stderr = cmd.Stdout
	s.must(cmd.Start())
	output, patched := &strings.Builder{}, false
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		fmt.Fprintln(output, lines.Text())
		if !patched && strings.HasPrefix(lines.Text(), "waiting for http") {
			s.must(s.shell(regexp.MustCompile(`kubectl patch .*`).FindString(output.String())))
			patched = true
		}
	}
	if err := cmd.Wait(); err != nil || !patched {
		s.Fatalf("want a Job that succeeds only after the patch, got %v:\n%s", err, output)
	}
	return output.String()
}

func deniedDistributed(t *testing.T) {
	s := newScene(t, 0)
	s.denyByDefault()
	s.standIns()
	store, version := s.startStorePod(), distributed.Versions()[0].Commit

	t.Log("As with Cilium, no ipBlock matches the Pod of the bucket")
	const get = "get networkpolicy function-chroma -n crossplane-system -o jsonpath={.spec.egress}"
	installed, err := s.run(t.Context(), nil, "kubectl", strings.Fields(get)...)
	if err != nil {
		t.Fatal(err)
	}
	setEgress := func(rules string) {
		if _, err := s.run(contextOf(t), nil, "kubectl", "patch", "networkpolicy", "function-chroma",
			"-n", "crossplane-system", "-p", `{"spec":{"egress":`+rules+`}}`); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(func() { setEgress(installed) })
	cilium := strings.Replace(installed, `"except":[`, `"except":["`+store+`/32",`, 1)
	setEgress(strings.Replace(cilium, `{"namespaceSelector":{}},`, "", 1))
	s.apply(values.Values(s.distributedManifest(version)).
		With("spec.distributed.objectStorage.s3.endpoint", "http://"+net.JoinHostPort(store, "7070")).
		With("spec.access", s.restrictedAccess()).With("spec.gateway.replicas", 1))
	s.waitCondition("demo", "ObjectStorageReady", "False", "Unreachable")
	setEgress(cilium)
	s.waitTiers(version, 6*time.Minute)
	s.waitGateway("demo")

	s.admitsOnly(newScene(t, 0), workload.ComponentLabels("other", chroma.ComponentTransfer), "8000",
		s.addressOf("rust-frontend-service"))
	s.works("status demo")

	t.Log("One Job reads the tenants. The next reaches the stand-in, which has no API for records")
	s.createTenants()
	s.makeVolumes(1)
	s.apply(manifest("plain", "1.5.9", func(spec map[string]any) { spec["access"] = s.restrictedAccess() }))
	s.waitReady("plain", "1.5.9")
	s.says(s.chromaCommand(int(exit.Error), "copy", "demo", "plain", "--all-tenants", "--job"),
		"the Job failed", "does not have the API v2")
}

func deniedVald(t *testing.T) {
	s := newValdScene(t)
	const workers = "--selector=kubernetes.io/hostname!=" + cluster.NodeName
	s.kubectl("label", "nodes", workers, "--overwrite", "namespace=vald", "type=general")
	s.denyByDefault()
	s.startStore()
	s.createBackupSecret()
	s.change(s.spec.With(atDimension, backupDimension).With("vald.gateway.indexReplica", 2).With("backup", yearlyBackup()))
	s.admitsOnly(newScene(t, 0), workload.ValdLabels("small", chroma.ComponentTransfer), "8081",
		s.addressOf("vald-lb-gateway"), s.valdAgents()[0].Status.PodIP)
	s.works("check vor/small")
	s.kubectl("taint", "nodes", workers, "type=general:NoSchedule") // Jobs need the tolerations of the gateway now.

	s.admitTest()
	s.waitAdmitted()
	saved := s.spread("saved", 20)
	s.works("backup create vor/small --wait", "20 vectors")
	s.works("backup list vor/small")
	s.eachAgent(func(ctx context.Context, agent *valdclient.Client) error { return agent.Remove(ctx, "saved-7") })
	s.works("restore latest --into vor/small --timeout 3m")
	s.hasExactly(saved)
}

// admitTest opens all Pods for the test itself, which connects from the network of the Nodes.
func (s *valdScene) admitTest() {
	s.Helper()
	s.admit("test", "ingress: [{from: [{ipBlock: {cidr: 10.89.0.0/16}}]}]")
}

// waitAdmitted waits until the Node of each agent enforces a policy that admits the test.
func (s *valdScene) waitAdmitted() {
	s.Helper()
	for _, pod := range s.valdAgents() {
		s.poll("a connection to "+pod.Name, func() (string, bool) {
			err := s.call(pod, func(ctx context.Context, agent *valdclient.Client) error {
				_, err := agent.IndexInfo(ctx)
				return err
			})
			return fmt.Sprint(err), err == nil
		})
	}
}

func (s *scene) denyByDefault() {
	s.Helper()
	s.kubectl("apply", "-f", filepath.Join(s.root, "examples", "default-deny", "policies.yaml"))
}

// onlyAPI is an allowFrom that names none of our Pods.
func onlyAPI() []any {
	return []any{map[string]any{"podSelector": map[string]any{"matchLabels": map[string]any{"app": "api"}}}}
}

// restrictedAccess creates the Secret of the spec.access that it returns.
func (s *scene) restrictedAccess() map[string]any {
	s.Helper()
	s.secret("tokens", map[string]any{"app": wholeToken})
	return map[string]any{"tokensSecret": map[string]any{"name": "tokens"}, "allowFrom": onlyAPI()}
}

func yearlyBackup() map[string]any {
	return map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
}

// works expects a command to succeed with some texts, and without a warning about the network or a failed Pod.
func (s *scene) works(line string, texts ...string) {
	s.Helper()
	output := s.chromaCommand(fine, strings.Fields(line)...)
	s.says(output, texts...)
	if regexp.MustCompile(`may not reach|cannot check|pods/portforward|has failed`).MatchString(output) {
		s.Errorf("%s warns:\n%s", line, output)
	}
}

func (s *scene) addressOf(service string) string {
	s.Helper()
	return s.kubectl("get", "endpointslices", "-l", "kubernetes.io/service-name="+service,
		"-o", "jsonpath={.items[0].endpoints[0].addresses[0]}")
}

// admitsOnly expects that some hosts admit the client and the Job of their own namespace, and no other Pod.
func (s *scene) admitsOnly(outside *scene, job labels.Set, port string, hosts ...string) {
	s.Helper()
	clients := []struct {
		in                 *scene
		name, labels, want string
	}{
		{s, "api", "app=api", "open"},
		{s, "job", job.String(), "open"},
		{s, "stranger", "app=stranger", "closed"},
		{outside, "foreign-job", job.String(), "closed"},
	}
	for _, client := range clients {
		client.in.startCaller(client.name, client.labels)
	}
	for _, client := range clients {
		for _, host := range hosts {
			client.in.wantPort(client.name, host, port, client.want)
		}
		client.in.kubectl("delete", "pod", client.name, "--wait=false")
	}
}

// createTenants creates the table that the real sysdb has in Postgres.
func (s *scene) createTenants() {
	s.Helper()
	_, err := s.query("sysdb", "SET ROLE chroma; CREATE TABLE tenants AS SELECT 'default_tenant' id, false is_deleted")
	s.must(err)
}

// export backs up a VecturaDB like a distributed Chroma: both have forks. Only such a backup fits restore --into.
func (s *scene) export(name, agent string) {
	s.Helper()
	s.startPostgres()
	s.createTenants()
	s.must(s.applyText(s.Context(), fmt.Appendf(nil, `apiVersion: v1
kind: Pod
metadata: {name: export, namespace: %[1]s}
spec:
  restartPolicy: Never
  containers:
    - name: export
      image: %[2]s
      command: [/agent, export, "--server=http://%[3]s-rw:8000", "--postgres=postgres://%[4]s/sysdb"]
      args: [--folder=/tmp, --namespace=%[1]s, --name=%[3]s, --uid=%[3]s]
      env: [{name: SYSDB_USERNAME, value: chroma}, {name: SYSDB_PASSWORD, value: %[5]s}]
      envFrom: [{secretRef: {name: demo-backup}}]
      volumeMounts: [{name: tmp, mountPath: /tmp}]
  volumes: [{name: tmp, emptyDir: {}}]`, s.namespace, agent, name, postgresHost, postgresPassword)))
	s.kubectl("wait", "pod/export", "--for=jsonpath={.status.phase}=Succeeded", "--timeout="+patience.String())
}

// startStorePod starts an S3 server with the bucket in the namespace, and returns its IP address.
func (s *scene) startStorePod() string {
	s.Helper()
	program := images.Program(filepath.Join(s.binaries, "versitygw"), nil)
	built, err := program.Build()
	if err == nil {
		_, err = pushTags(built, "test/store", "v1")
	}
	if err == nil {
		err = s.applyText(s.Context(), fmt.Appendf(nil, `apiVersion: v1
kind: Pod
metadata: {name: store, namespace: %s, labels: {app: store}}
spec:
  containers:
    - name: store
      image: docker.io/test/store:v1
      args: ["--port=:7070", --access=%s, --secret=%s, --quiet, posix, --object-lock-mode=local, --sidecar=/metadata, /buckets]
      readinessProbe: {tcpSocket: {port: 7070}, periodSeconds: 1}
      volumeMounts:
        - {name: data, mountPath: /metadata, subPath: metadata}
        - {name: data, mountPath: /buckets/%s, subPath: bucket}
  volumes: [{name: data, emptyDir: {}}]`, s.namespace, storeKey, storeSecret, bucket))
	}
	s.must(err)
	s.kubectl("wait", "pod/store", "--for=condition=Ready", "--timeout="+patience.String())
	return s.kubectl("get", "pod/store", "-o", "jsonpath={.status.podIP}")
}
