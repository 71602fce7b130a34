package admission

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestInvalidPodIsPredicted, so that the function does not delete the running Pod.
func TestInvalidPodIsPredicted(t *testing.T) {
	seconds := int64(5)
	amounts := func(name, amount string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceName(name): resource.MustParse(amount)}
	}
	tolerate := func(toleration corev1.Toleration) chroma.ChromaSpec {
		return chroma.ChromaSpec{Tolerations: []corev1.Toleration{toleration}}
	}
	const required, preferred = "spec.affinity.nodeAffinity." + requiredTerms + ".nodeSelectorTerms", "spec.affinity.podAntiAffinity." + preferredTerms + "[0]."
	nodes := func(terms ...corev1.NodeSelectorTerm) chroma.ChromaSpec {
		selector := &corev1.NodeSelector{NodeSelectorTerms: terms}
		return chroma.ChromaSpec{Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: selector}}}
	}
	cases := map[string]struct {
		reason string
		spec   chroma.ChromaSpec
		// want is the path of each problem, in its order.
		want []string
	}{
		"Nothing": {reason: "An empty spec is valid."},
		"Fine": {
			reason: "The spec is valid for Kubernetes.",
			spec: chroma.ChromaSpec{
				NodeSelector: map[string]string{"disktype": "ssd", "example.org/zone": ""}, PriorityClassName: "system-node-critical",
				Tolerations: []corev1.Toleration{
					{Operator: corev1.TolerationOpExists}, {Key: "dedicated", Value: "chroma", Effect: corev1.TaintEffectNoSchedule},
					{Key: "node.kubernetes.io/not-ready", Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: &seconds},
				},
				Resources: &chroma.Resources{Requests: amounts("cpu", "500m"), Limits: amounts("nvidia.com/gpu", "1")},
			},
		},
		"AffinityWithoutTerms": {"No node would match.", nodes(), []string{required}},
		"AffinityWithoutValues": {
			"In needs values.", nodes(corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "zone", Operator: "In"}}}),
			[]string{required + "[0].matchExpressions[0].values"},
		},
		"AffinityOperator": {
			"There are six operators.", nodes(corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "zone", Operator: "Is"}}}),
			[]string{required + "[0].matchExpressions[0].operator"},
		},
		"AffinityFine": {
			"It names a zone.",
			nodes(corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "zone", Operator: "In", Values: []string{"a"}}}}), nil,
		},
		"AntiAffinity": {
			"A term needs a weight and a topology.",
			chroma.ChromaSpec{
				Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{}}}},
			},
			[]string{preferred + "podAffinityTerm.topologyKey", preferred + "weight"},
		},
		"NodeSelectorKey": {"A label has a name.", chroma.ChromaSpec{NodeSelector: map[string]string{"disk type": "ssd"}}, []string{"spec.nodeSelector"}},
		"NodeSelectorValue": {
			"A label's value has no blanks.", chroma.ChromaSpec{NodeSelector: map[string]string{"disktype": "very fast"}}, []string{"spec.nodeSelector"},
		},
		"PriorityClassName": {
			"A priority class has the name of an object.", chroma.ChromaSpec{PriorityClassName: "High Priority"}, []string{"spec.priorityClassName"},
		},
		"TolerationKey":        {"A taint's key is a label's.", tolerate(corev1.Toleration{Key: "a b"}), []string{"spec.tolerations[0].key"}},
		"TolerationWithoutKey": {"Without a key, the operator must be Exists.", tolerate(corev1.Toleration{Value: "a"}), []string{"spec.tolerations[0].operator"}},
		"TolerationOfAnyValue": {
			"Exists compares no value.", tolerate(corev1.Toleration{Key: "a", Operator: corev1.TolerationOpExists, Value: "b"}), []string{"spec.tolerations[0].value"},
		},
		"TolerationOperator": {"There are two operators.", tolerate(corev1.Toleration{Key: "a", Operator: "Is"}), []string{"spec.tolerations[0].operator"}},
		"TolerationEffect":   {"There are three effects.", tolerate(corev1.Toleration{Key: "a", Effect: "NoStart"}), []string{"spec.tolerations[0].effect"}},
		"TolerationSeconds": {
			"Only NoExecute has a time.", tolerate(corev1.Toleration{Key: "a", Effect: corev1.TaintEffectNoSchedule, TolerationSeconds: &seconds}),
			[]string{"spec.tolerations[0].effect"},
		},
		"ResourceName": {
			"Only cpu, memory and ephemeral-storage have no domain.",
			chroma.ChromaSpec{Resources: &chroma.Resources{Limits: amounts("mem", "1Gi")}}, []string{"spec.resources.limits[mem]"},
		},
		"ResourceDomain": {
			"A name in Kubernetes' own domain passes, whatever the amount.",
			chroma.ChromaSpec{Resources: &chroma.Resources{Limits: amounts("kubernetes.io/gpu", "500m")}}, nil,
		},
		"ResourceWithoutAName": {
			"A domain needs a name after it.", chroma.ChromaSpec{Resources: &chroma.Resources{Limits: amounts("example.org/", "1")}},
			[]string{"spec.resources.limits[example.org/]", "spec.resources.limits[example.org/]"},
		},
		"NegativeAmount": {
			"A quantity cannot be negative.", chroma.ChromaSpec{Resources: &chroma.Resources{Requests: amounts("cpu", "-1")}}, []string{"spec.resources.requests[cpu]"},
		},
		"RequestAboveLimit": {
			"A request is at most its limit.", chroma.ChromaSpec{Resources: &chroma.Resources{Requests: amounts("memory", "2Gi"), Limits: amounts("memory", "1Gi")}},
			[]string{"spec.resources.requests[memory]"},
		},
		"PartOfADevice": {
			"Devices are whole.", chroma.ChromaSpec{Resources: &chroma.Resources{Limits: amounts("nvidia.com/gpu", "500m")}},
			[]string{"spec.resources.limits[nvidia.com/gpu]"},
		},
		"DeviceWithoutALimit": {"A LimitRange may add it.", chroma.ChromaSpec{Resources: &chroma.Resources{Requests: amounts("nvidia.com/gpu", "1")}}, nil},
		"DevicesOvercommitted": {
			"Devices cannot be overcommitted.",
			chroma.ChromaSpec{Resources: &chroma.Resources{Requests: amounts("nvidia.com/gpu", "1"), Limits: amounts("nvidia.com/gpu", "2")}},
			[]string{"spec.resources.requests[nvidia.com/gpu]"},
		},
		"HugePagesOvercommitted": {
			"The request of huge pages must equal the limit.",
			chroma.ChromaSpec{Resources: &chroma.Resources{Requests: amounts("hugepages-2Mi", "2Mi"), Limits: amounts("hugepages-2Mi", "4Mi")}},
			[]string{"spec.resources.requests[hugepages-2Mi]"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := make([]string, 0, len(tc.want))
			for _, problem := range ValidatePod(tc.spec) {
				got = append(got, problem.Field)
			}
			if strings.Join(got, " ") != strings.Join(tc.want, " ") {
				t.Errorf("\n%s\nvalidatePod(...): want problems of %q, got %q", tc.reason, tc.want, got)
			}
		})
	}
}

// TestInvalidLabelsGiveStableMessage: a condition that changes starts another reconciliation.
func TestInvalidLabelsGiveStableMessage(t *testing.T) {
	spec := chroma.ChromaSpec{NodeSelector: map[string]string{"a b": "", "c d": "", "e f": "", "g": "h i", "j": "k l"}}
	want := ValidatePod(spec).ToAggregate().Error()
	for range 20 {
		if got := ValidatePod(spec).ToAggregate().Error(); got != want {
			t.Fatalf("want the same message, got:\n%s\n%s", want, got)
		}
	}
}
