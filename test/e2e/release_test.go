//go:build e2e && linux

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestUpgradeFromRelease installs each released commit, creates its objects, and upgrades to the current packages without a manual
// step. E2E_RELEASES=<commits> tests only these. E2E_RECORD=<commit> also records its objects in test/releases/testdata.
func TestUpgradeFromRelease(t *testing.T) {
	recording := strings.Fields(os.Getenv("E2E_RECORD"))
	eachRelease(t, recording, func(t *testing.T, name string) {
		s := &upgrade{scene: newScene(t, 6), early: isEarly(name)}
		s.from = s.buildCommit(name)
		current := s.currentBuild()
		t.Cleanup(func() { s.installBuild(current) })
		s.installBuild(s.from)
		if s.early {
			s.allowOwners()
		} else {
			s.createShared()
		}
		s.createSingleNode()
		if releases.HasSteps(name) {
			s.createWithSteps()
		}
		s.createDistributed()
		s.createValds()
		if len(recording) > 0 {
			// The status follows the Pods a moment later.
			s.waitConditionOf(kindValdOperatorRelease, "search", "ServerReady", "True", "ValdServing")
			s.record(filepath.Join(recordings(), name))
		}

		outside := newScene(t, 0)
		outside.startCaller("stranger", "app=api")
		before := s.workloads()
		s.installBuild(current)
		s.waitReconciled()
		if diff := cmp.Diff(before, s.workloads()); diff != "" {
			t.Errorf("the upgrade changed what runs: -before, +after:\n%s", diff)
		}
		s.checkProviderConfig()
		s.checkSingleNode()
		s.checkStaysOpen(outside)
		s.checkLostPVC()
		s.checkDistributed()
		s.checkValds()
		if !s.early {
			s.checkShared()
		}
		if releases.HasSteps(name) {
			s.checkWithSteps()
		}
	})
}

func recordings() string { return filepath.Join(world.root, "test", "releases", "testdata") }

// isEarly says whether a release uses the provider's own ServiceAccount, and has neither limited tokens nor a gateway.
func isEarly(name string) bool { return name == releases.A || name == releases.B }

// eachRelease runs a test for some commits, or for all recorded releases.
func eachRelease(t *testing.T, commits []string, test func(t *testing.T, name string)) {
	t.Helper()
	if world.node == nil {
		skip.CannotRunf(t, "the test pushes earlier packages to the registry of its own node")
	}
	if len(commits) == 0 {
		commits = strings.Fields(os.Getenv("E2E_RELEASES"))
	}
	if len(commits) == 0 {
		commits = recordedReleases(t)
	}
	for _, commit := range commits {
		t.Run(commit, func(t *testing.T) {
			name, err := releases.Name(t.Context(), commit)
			releases.Require(t, err)
			test(t, name)
		})
	}
}

func recordedReleases(t *testing.T) (names []string) {
	t.Helper()
	commits, _ := filepath.Glob(filepath.Join(recordings(), "*", "commit.txt"))
	for _, commit := range commits {
		names = append(names, filepath.Base(filepath.Dir(commit)))
	}
	if len(names) == 0 {
		t.Fatalf("%s has no release", recordings())
	}
	return names
}

// An upgrade from a released commit.
type upgrade struct {
	*scene
	from  build
	early bool
	// single is the manifest of the Chroma with data, and delivered that of the Vald in another cluster.
	single, delivered map[string]any
	lostPVC           types.UID
}

func (s *upgrade) hasBackups() bool {
	return s.from.has("apis/chroma/definition.yaml", "repositorySecret")
}

// allowOwners of PVCs: the first releases lack a permission that OwnerReferencesPermissionEnforcement requires.
func (s *scene) allowOwners() {
	s.Helper()
	s.kubectl("create", "role", "owners", "--verb=delete", "--resource=persistentvolumeclaims")
	s.kubectl("create", "rolebinding", "owners", "--role=owners", "--serviceaccount=crossplane-system:provider-kubernetes")
}

// checkProviderConfig of the Objects is ours, and no GitOps tool can prune the one of the earlier release.
func (s *upgrade) checkProviderConfig() {
	s.Helper()
	s.wait("Objects with our ClusterProviderConfig", patience, func() (string, bool) {
		seen := s.kubectl("get", "objects.kubernetes.m.crossplane.io", "-l", chroma.LabelChroma+"=single", "-o",
			`jsonpath={range .items[*]}{.spec.providerConfigRef.name} {.status.conditions[?(@.type=="Synced")].status} {end}`)
		return seen, seen == "function-chroma True function-chroma True "
	})
	if s.early {
		output, _ := s.tryKubectl("delete", "clusterproviderconfig", "default", "--dry-run=server")
		s.says(output, "--keep-default")
	}
}

// createSingleNode creates the Chroma "single" with data, and the Chroma "lost", whose PVC is deleted.
func (s *upgrade) createSingleNode() {
	s.Helper()
	s.startStore()
	input := map[string]any{}
	if s.from.has("package/input/chroma.fn.crossplane.io_inputs.yaml", " pvcs:") {
		input["pvcs"] = map[string]any{"accessMode": "ReadWriteOnce"}
	}
	composition := s.copyComposition("chromas."+chroma.Group, "settings", input)
	s.single = manifest("single", "1.5.9", func(spec map[string]any) {
		policy(chroma.PVCDelete)(spec)
		spec["crossplane"] = map[string]any{"compositionRef": map[string]any{"name": composition}}
		if s.hasBackups() {
			s.createBackupSecret()
			spec["backup"] = map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
		}
	})
	s.apply(s.single)
	s.apply(manifest("lost", "1.5.0", func(spec map[string]any) { spec["crossplane"] = installedComposition("chromas." + chroma.Group) }))
	s.waitReady("single", "1.5.9")
	s.write("single")
	s.wait("PVC with an owner", patience, func() (string, bool) { return "no owner", len(s.pvc("single").OwnerReferences) == 1 })
	if s.hasBackups() {
		s.backUp("before")
	}

	s.waitReady("lost", "1.5.0")
	s.lostPVC = s.pvc("lost").UID
	s.kubectl("delete", "pvc/"+chroma.PVCName("lost"), "pod/"+chroma.PodName("lost"), "--timeout="+patience.String())
	s.wait("the loss in the status", patience, func() (string, bool) {
		seen, _ := s.settled("lost", "")
		return seen, strings.Contains(seen, "ServerReady=False ClaimLost") || strings.Contains(seen, "ServerReady=False PVCLost")
	})
}

// installedComposition for spec.crossplane. Beside a copy, Crossplane would choose at random.
func installedComposition(name string) map[string]any {
	return map[string]any{"compositionRef": map[string]any{"name": name}}
}

// backUp the Chroma "single" with its CronJob, and wait for the result in its status.
func (s *upgrade) backUp(job string) {
	s.Helper()
	last := s.chroma("single").Status.Backup
	s.wait("CronJob", patience, func() (string, bool) {
		output, err := s.tryKubectl("create", "job", "--from=cronjob/"+chroma.BackupName("single"), job)
		return output, err == nil
	})
	s.wait("backup "+job, 2*patience, func() (string, bool) {
		now := s.chroma("single").Status.Backup
		return fmt.Sprintf("%+v", now), now != nil && now.Records == records && (last == nil || now.Snapshot != last.Snapshot)
	})
}

func (s *upgrade) distributedChroma() map[string]any {
	out := s.distributedManifest(distributed.Versions()[0].Commit)
	out["spec"].(map[string]any)["crossplane"] = installedComposition("chromas." + chroma.Group)
	return out
}

func (s *upgrade) createDistributed() {
	s.Helper()
	s.startPostgres()
	s.makeBucket()
	s.pushComponents()
	s.secret("postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	s.secret("bucket", map[string]any{"accessKeyId": storeKey, "secretAccessKey": storeSecret})
	s.apply(s.distributedChroma())
	s.waitRuns(distributed.Versions()[0].Commit, 5*time.Minute, func() {})
}

// createValds creates "search" with ValdReleases in this cluster, and "delivered" with one that an Object delivers.
func (s *upgrade) createValds() {
	s.Helper()
	s.installValdRelease(s.config.Host, s.sharedChart())
	s.Cleanup(func() { // The operator removes its finalizers, and the provider needs its ProviderConfig.
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "-n", s.namespace, "delete", "valdoperatorreleases", "--all", "--cascade=foreground"); err != nil {
			s.Error(err)
		}
	})
	s.kubectl("create", "role", "vald", "--verb=get,create,patch,update,delete", "--resource=valdreleases.vald.vdaas.org")
	s.kubectl("create", "rolebinding", "vald", "--role=vald", "--serviceaccount=crossplane-system:provider-kubernetes")
	s.connect("here", false)
	installed := "valdoperatorreleases." + valdv1.Group
	// Earlier releases computed smaller volumes, and Kubernetes cannot change those of a StatefulSet.
	s.makeClass(s.namespace, "100Gi", 3)
	search := values.Values(s.valdManifest()).With(inEngine+atVolumes, true).With(inEngine+atClass, s.namespace)
	search["spec"].(map[string]any)["crossplane"] = installedComposition(installed)
	s.apply(search)

	s.delivered = s.valdManifest()
	s.delivered["metadata"].(map[string]any)["name"] = "delivered"
	spec := s.delivered["spec"].(map[string]any)
	spec["crossplane"] = installedComposition(s.copyComposition(installed, "delivery", map[string]any{"vald": map[string]any{"delivery": "Objects"}}))
	entry := spec["infrastructure"].([]any)[0].(map[string]any)
	entry["clusters"], spec["infrastructure"] = []valdv1.Cluster{{Name: "seoul", ID: "here"}}, []any{entry}
	s.valdDefaults()["time_zone"] = "Asia/Seoul"
	s.apply(s.delivered)
	s.waitValds()
	s.wait("an agent and a gateway of each Vald", patience, func() (string, bool) {
		seen := s.kubectl("get", "pods", "-l", "app.kubernetes.io/name=vald", "-o", "jsonpath={..containerStatuses[*].ready}")
		return seen, strings.Count(seen, "true") == 8
	})
}

// valdDefaults are those in the overlay of "delivered".
func (s *upgrade) valdDefaults() map[string]any {
	return values.Values(s.delivered).At(inEngine + atOverlay + ".defaults").(map[string]any)
}

func (s *upgrade) waitValds() {
	s.Helper()
	for _, name := range []string{"search", "delivered"} {
		s.waitVald(name, valdv1.PhaseCompleted, s.namespace+"-tokyo", s.namespace+"-osaka", s.namespace+"-taiwan", s.namespace+"-seoul")
	}
}

// record the objects of the namespace, and the objects of the cluster that they refer to.
func (s *upgrade) record(folder string) {
	s.Helper()
	kinds := "chromas,valdoperatorreleases,valdreleases,objects.kubernetes.m.crossplane.io,providerconfigs.kubernetes.m.crossplane.io,memberlists," +
		"pods,persistentvolumeclaims,configmaps,secrets,services,serviceaccounts,roles,rolebindings,deployments,statefulsets,jobs,cronjobs,compositions," +
		"networkpolicies,poddisruptionbudgets"
	list, err := s.command(s.Context(), "kubectl", "get", kinds, "-n", s.namespace, "-o", "json", "--show-managed-fields").Output()
	if err == nil {
		err = releases.WriteObjects(folder, list)
	}
	if err != nil {
		s.Fatal(err)
	}
}

// workloads and PVCs by their identity and the number of changes to their spec. A gateway gets the new agent with a rolling update.
func (s *scene) workloads() []string {
	s.Helper()
	return strings.Split(s.kubectl("get", "pods,persistentvolumeclaims,deployments,statefulsets,jobs",
		"-l", "app.kubernetes.io/component!="+chroma.ComponentGateway, "-o",
		`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.generation} {.metadata.deletionTimestamp}{"\n"}{end}`), "\n")
}

// waitReconciled until the current function has reconciled all objects. The labels are server-side applies, as by a GitOps tool.
func (s *upgrade) waitReconciled() {
	s.Helper()
	for _, object := range []map[string]any{s.single, s.distributedChroma(), s.delivered} {
		object["metadata"].(map[string]any)["labels"] = map[string]any{"upgraded": "true"}
		s.apply(object)
	}
	s.kubectl("annotate", "chromas,valdoperatorreleases", "--all", "upgraded=true")
	s.wait("today's status", 2*patience, func() (string, bool) {
		seen := s.kubectl("get", "chroma/single", "chroma/lost", "chroma/demo", "valdoperatorrelease/delivered", "-o",
			`jsonpath={range .items[*]}{.status.conditions[?(@.type=="Synced")].status} `+
				`{.status.pvcUID}{.status.migratedVersion}{.status.clusters[0].providerConfig} {.status.claimUID}{"\n"}{end}`)
		pvc := s.pvc("single").UID
		return seen, seen == fmt.Sprintf("True %s \nTrue %s \nTrue %s \nTrue here \n", pvc, s.lostPVC, distributed.Versions()[0].Commit)
	})
	s.wait("only today's Objects of the Chroma with data", patience, func() (string, bool) {
		seen := s.kubectl("get", "objects.kubernetes.m.crossplane.io", "-l", chroma.LabelChroma+"=single", "-o", "jsonpath={.items[*].metadata.name}")
		return seen, seen == chroma.PVCObjectName("single")+" "+chroma.LedgerObjectName("single")
	})
	time.Sleep(10 * time.Second) // Crossplane reconciles several times.
}

// checkStaysOpen expects that a Pod of another namespace still reaches both kinds of Chroma, and that status says so.
func (s *upgrade) checkStaysOpen(outside *scene) {
	s.Helper()
	outside.wantPort("stranger", s.pod("single").Status.PodIP, "8000", "open")
	outside.wantPort("stranger", s.addressOf("rust-frontend-service"), "8000", "open")
	s.says(s.chromaCommand(fine, "status", "single"), "allowFrom: "+chroma.AllowFromEveryone)
}

// checkSingleNode with its old Pod, and with the next one.
func (s *upgrade) checkSingleNode() {
	s.Helper()
	s.verify("single")
	s.chromaCommand(fine, "status", "single")
	if s.hasBackups() {
		s.backUp("old-agent")
	}
	if owners := s.pvc("single").OwnerReferences; len(owners) != 1 {
		s.Errorf("with the policy Delete, the PVC has the owners %v", owners)
	}
	policy(chroma.PVCRetain)(s.single["spec"].(map[string]any))
	s.apply(s.single)
	s.waitEffective("single", chroma.PVCRetain)
	if owners := s.pvc("single").OwnerReferences; len(owners) != 0 {
		s.Errorf("with the policy Retain, the PVC has the owners %v", owners)
	}

	s.losePod("single")
	s.waitReady("single", "1.5.9")
	s.waitCondition("single", "DataIntact", "True", "Intact")
	s.verify("single")
	if s.hasBackups() {
		s.backUp("new-agent")
		if list := s.chromaCommand(fine, "backup", "list", "single"); strings.Count(list, "50 records in 1 collection") != 3 {
			s.Errorf("want the backups of both releases, got:\n%s", list)
		}
	}
}

// checkLostPVC is replaced only after a user has accepted its loss.
func (s *upgrade) checkLostPVC() {
	s.Helper()
	s.waitCondition("lost", "ServerReady", "False", "PVCLost")
	if pvc := s.pvc("lost"); pvc != nil {
		s.Fatalf("PVC %s replaced the lost one without a confirmation", pvc.UID)
	}
	s.kubectl("annotate", "chroma", "lost", chroma.AnnotationAcceptPVC+"=new/"+string(s.lostPVC))
	s.waitReady("lost", "1.5.0")
}

// checkDistributed follows a change of its spec.
func (s *upgrade) checkDistributed() {
	s.Helper()
	changed := s.distributedChroma()
	changed["spec"].(map[string]any)["distributed"].(map[string]any)["frontend"].(map[string]any)["replicas"] = 2
	s.apply(changed)
	s.wait("two frontends in the list of components", patience, func() (string, bool) {
		seen := s.kubectl("get", "chroma", "demo", "-o", `jsonpath={.status.components[?(@.name=="rust-frontend-service")].ready}`)
		return seen, seen == "2"
	})
	s.waitRuns(distributed.Versions()[0].Commit, patience, func() {})
}

// checkValds loses a field that the earlier release delivered.
func (s *upgrade) checkValds() {
	s.Helper()
	s.waitValds()
	s.waitConditionOf(kindValdOperatorRelease, "search", "ServerReady", "True", "ValdServing")
	s.waitConditionOf(kindValdOperatorRelease, "delivered", "Ready", "True", "Available")
	if held := s.kubectl("get", "valdoperatorreleases", "-o", "jsonpath={..heldChange}"); held != "" {
		s.Errorf("after the upgrade, the function holds the changes %s", held)
	}
	if got := s.kubectl("get", "valdoperatorreleases", "-o", "jsonpath={..clusters[*].defaults}"); got+" " != strings.Repeat("Operator ", 4) {
		s.Errorf("want the defaults of the operator for each Vald, got %s", got)
	}
	delete(s.valdDefaults(), "time_zone")
	s.apply(s.delivered)
	s.wait("the overlay removed", patience, func() (string, bool) {
		seen := s.kubectl("get", "valdrelease", s.namespace+"-seoul", "-o", "jsonpath={.spec.defaults.time_zone}")
		return seen, seen != "Asia/Seoul"
	})
}
