package lifecycle

import (
	"fmt"
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func fromYAML(text string) (out map[string]any) {
	if err := yaml.UnmarshalStrict([]byte(text), &out); err != nil {
		panic(err)
	}
	return out
}

// shortest has only the required fields, with the defaults of the schema. More is laid over spec.vectorEngine.vald.
func shortest(more string) *crossplane {
	c := oneCluster(false)
	c.XR.Object["spec"].(map[string]any)["vectorEngine"].(map[string]any)["vald"] = fromYAML(`{
		agent: {ngt: {dimension: 768, distanceType: l2, objectType: float}}, gateway: {indexReplica: 1},
		indexer: {manager: true, concurrency: 1, indexSchedule: "* * * * *"}, discoverer: {kind: DaemonSet}}`)
	c.XR.Object = values.Values(c.XR.Object).With("spec.vectorEngine.vald", fromYAML(more))
	return c
}

// A summary has each value of a Vald that depends on its defaults.
type summary map[string]string

func (c *crossplane) summary() summary {
	v := values.Of(c.onlyVald())
	return summary{
		"volumes": v.Volume().Kind(), "tag": v.AgentTag(), "edges": fmt.Sprint(v.Edges()), "indexing": v.Indexing().String(), "saves": v.Saves().String(),
		"gateway":    v.Text("gateway.lb.serviceType", ""),
		"discoverer": v.Text("discoverer.serviceType", "") + v.Text("discoverer.externalTrafficPolicy", ""),
		"role":       v.Text("discoverer.clusterRole.name", ""), "closed": fmt.Sprint(c.closed()),
	}
}

// closed returns the workloads that the function's NetworkPolicy selects.
func (c *crossplane) closed() []string {
	for _, object := range c.Objects {
		if object.GetKind() == protocol.ObjectKind {
			object = protocol.Manifest(object)
		}
		if object.GetKind() == kindPolicy && object.GetLabels()[valdv1.LabelOperatorRelease] != "" {
			return reconcile.Convert[networkingv1.NetworkPolicy](object.Object).Spec.PodSelector.MatchExpressions[0].Values
		}
	}
	return nil
}

func (s summary) with(other summary) summary {
	out := maps.Clone(s)
	maps.Copy(out, other)
	return out
}

var (
	safe = summary{
		"volumes": "the default StorageClass with ReadWriteOnce", "tag": "v1.8.1", "edges": "{50 100}", "indexing": "every 20s", "saves": "every 1m",
		"gateway": "ClusterIP", "discoverer": "ClusterIP", "role": valdv1.DiscovererRole,
		"closed": "[vald-agent vald-discoverer vald-lb-gateway vald-manager-index]",
	}
	ofOperator = summary{
		"volumes": "none", "tag": "nightly", "edges": "{20 10}", "indexing": "every 1h", "saves": "never",
		"gateway": "NodePort", "discoverer": "NodePortLocal", "role": valdv1.DiscovererRole, "closed": "[]",
	}
)

func TestChoicesWinOverSafeDefaults(t *testing.T) {
	const allButGateway = "[vald-agent vald-discoverer vald-manager-index]"
	inMemory := summary{"volumes": "none", "saves": "never"}
	for name, tc := range map[string]struct {
		spec, config, template string
		want                   summary
	}{
		"Shortest":      {},
		"NoVolumes":     {spec: `agent: {persistentVolume: {enabled: false}}`, want: inMemory},
		"InMemory":      {spec: `overlay: {spec: {agent: {ngt: {enable_in_memory_mode: true}}}}`, want: inMemory},
		"NoStatefulSet": {spec: `overlay: {spec: {agent: {kind: Deployment}}}`, want: inMemory},
		"StoredValues": {
			spec: `{agent: {ngt: {creationEdgeSize: 20, searchEdgeSize: 10}}, indexer: {indexDuration: 1h, saveDuration: 1h}}`,
			want: summary{"edges": "{20 10}", "indexing": "every 1h", "saves": "every 1h"},
		},
		"AllEdges": {spec: `agent: {ngt: {searchEdgeSize: 0}}`, want: summary{"edges": "{50 0}"}},
		"CronJobs": {spec: `indexer: {manager: false}`, want: summary{
			"indexing": `on the schedule "* * * * *"`, "saves": `on the schedule "* * * * *"`, "closed": "[vald-agent vald-discoverer vald-lb-gateway]",
		}},
		"Tag":           {spec: `overlay: {spec: {defaults: {image: {tag: nightly}}}}`, want: summary{"tag": "nightly"}},
		"LoadBalancer":  {spec: `gateway: {serviceType: LoadBalancer}`, want: summary{"gateway": "LoadBalancer", "closed": allButGateway}},
		"Ingress":       {spec: `gateway: {ingress: {enabled: true, host: a.example.org}}`, want: summary{"closed": allButGateway}},
		"ChartPolicies": {spec: `overlay: {spec: {defaults: {networkPolicy: {enabled: true}}}}`, want: summary{"closed": "[]"}},
		"OwnRole":       {spec: `overlay: {spec: {discoverer: {clusterRole: {name: own}}}}`, want: summary{"role": "own"}},
		"Configuration": {
			config: `operator: {persistent_volume: {default_storage_class: standard}, networking: {gateway_service_type: NodePort}}`,
			want:   summary{"volumes": `StorageClass "standard" with ReadWriteOnce`, "gateway": "NodePort", "closed": allButGateway},
		},
		"Template": {
			template: `spec: {defaults: {image: {tag: v1.7.9}}, agent: {persistentVolume: {enabled: false}}, manager: {index: {indexer: {auto_index_length: 9}}}}`,
			want:     inMemory.with(summary{"tag": "v1.7.9", "indexing": "every 1h"}),
		},
	} {
		for _, delivered := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/Objects=%t", name, delivered), func(t *testing.T) {
				c := shortest(tc.spec)
				c.Settings.Vald.DeliverObjects = delivered
				c.Settings.Vald.Config, c.Settings.Vald.DefaultTemplate = fromYAML(tc.config), fromYAML(tc.template)
				wantReason(t, c.run(t), finding.ValdCompleted, finding.Succeeded)
				if diff := cmp.Diff(safe.with(tc.want), c.summary()); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		}
	}
}

// earlierVald returns a running Vald without a mark, as the Vald Operator and earlier releases have left it.
func earlierVald(t *testing.T, more string, delivered bool) *crossplane {
	t.Helper()
	c := shortest(more)
	c.Settings.Vald.DeliverObjects = delivered
	pvc := c.putPVC("25Gi")
	c.run(t)
	c.Delete("PersistentVolumeClaim/" + pvc.GetName())
	return c
}

func TestOnlyNewValdIsSafe(t *testing.T) {
	putMarkedPVC := func(c *crossplane) { c.putPVC("25Gi").SetAnnotations(defaultsMark(valdv1.DefaultsSafe)) }
	for name, tc := range map[string]struct {
		delivered bool
		before    func(*crossplane)
		want      summary
	}{
		"Volumes":             {false, func(c *crossplane) { c.putPVC("25Gi") }, ofOperator},
		"VolumesOfSafeVald":   {false, putMarkedPVC, safe},
		"OtherVolumes":        {true, func(c *crossplane) { c.putPVC("25Gi") }, ofOperator},
		"OtherVolumesOfSafe":  {true, putMarkedPVC, safe},
		"OtherVolumesUnknown": {true, func(c *crossplane) { c.clusters.forbidden = map[string]bool{"PersistentVolumeClaim": true} }, ofOperator},
		"NoRoleInOtherCluster": {
			true, func(c *crossplane) { c.clusters.forbidden = map[string]bool{"ClusterRole": true} }, safe.with(summary{"role": "search-prod"}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := shortest("")
			c.Settings.Vald.DeliverObjects = tc.delivered
			tc.before(c)
			c.run(t)
			if diff := cmp.Diff(tc.want, c.summary()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestRunningValdKeepsRoleUntilNarrowOneExists(t *testing.T) {
	c := shortest("")
	c.run(t)
	release := c.Objects[c.valds()[0]]
	release.Object["spec"] = map[string]any(values.Of(release.Object).With("discoverer.clusterRole", map[string]any{"enabled": true, "name": "search-prod"}))
	c.run(t)
	without := c.summary()["role"]
	c.Put(&unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](values.NarrowRole())})
	c.run(t)
	if diff := cmp.Diff([]string{"search-prod", valdv1.DiscovererRole}, []string{without, c.summary()["role"]}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestValdKeepsItsDefaults(t *testing.T) {
	for name, event := range map[string]func(*crossplane){
		"Nothing":        func(*crossplane) {},
		"StatusLost":     func(c *crossplane) { delete(c.XR.Object, "status") },
		"ReleaseDeleted": func(c *crossplane) { c.remove(c.valds()[0]) },
	} {
		for _, delivered := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/Objects=%t", name, delivered), func(t *testing.T) {
				fresh := shortest("")
				fresh.Settings.Vald.DeliverObjects = delivered
				fresh.run(t)
				var got []summary
				for _, c := range []*crossplane{earlierVald(t, "", delivered), fresh} {
					event(c)
					c.run(t)
					got = append(got, c.summary())
				}
				if diff := cmp.Diff([]summary{ofOperator, safe}, got); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		}
	}
}

func TestSafeValdMarksItsPVC(t *testing.T) {
	c := shortest("")
	c.run(t)
	pvc := c.putPVC("25Gi")
	c.run(t)
	if !hasSafeDefaults(pvc) {
		t.Errorf("want the mark, got %v", pvc.GetAnnotations())
	}
}

func TestClusterIPDropsTrafficPolicy(t *testing.T) {
	c := earlierVald(t, `overlay: {spec: {discoverer: {serviceType: ClusterIP}}}`, false)
	if diff := cmp.Diff(ofOperator.with(summary{"discoverer": "ClusterIP"}), c.summary()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestPolicyWidensNoOtherPolicy(t *testing.T) {
	type result struct {
		Closed []string
		Status *chroma.NetworkStatus
	}
	others := &chroma.NetworkStatus{Audience: chroma.AudienceOtherPolicies, OtherPolicies: []string{"own"}}
	all := result{[]string{"vald-agent", "vald-discoverer", "vald-lb-gateway", "vald-manager-index"}, &chroma.NetworkStatus{Audience: chroma.AudienceNamespace}}
	for selector, want := range map[string]result{
		"{}":                                    {nil, others},
		"{matchLabels: {app: vald-lb-gateway}}": {[]string{"vald-agent", "vald-discoverer", "vald-manager-index"}, others},
		"{matchLabels: {app: shop}}":            all,
	} {
		c := shortest("")
		c.run(t)
		c.Put(&unstructured.Unstructured{Object: fromYAML(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy,
			metadata: {name: own, namespace: search-prod}, spec: {podSelector: ` + selector + `}}`)})
		c.run(t)
		got := []result{{c.closed(), c.status(t).Clusters[0].Network}}
		c.Delete("NetworkPolicy/own")
		c.run(t)
		got = append(got, result{c.closed(), c.status(t).Clusters[0].Network})
		if diff := cmp.Diff([]result{want, all}, got); diff != "" {
			t.Errorf("%s, and after its deletion: -want, +got:\n%s", selector, diff)
		}
	}
}

func TestPolicyThatIsNotDeliveredIsReported(t *testing.T) {
	c := shortest("")
	c.Settings.Vald.DeliverObjects, c.clusters.forbidden = true, map[string]bool{kindPolicy: true}
	wantReason(t, c.run(t), finding.WaitingCreateVrs, finding.Progressing)
	if got := c.status(t).Clusters[0].Network.Audience; got != chroma.AudiencePending {
		t.Errorf("want the audience Pending, got %s", got)
	}
}
