package admission

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
)

// amounts of resources by name.
func amounts(pairs ...string) corev1.ResourceList {
	list := corev1.ResourceList{}
	for i := 0; i < len(pairs); i += 2 {
		list[corev1.ResourceName(pairs[i])] = resource.MustParse(pairs[i+1])
	}
	return list
}

func container(name string, requests, limits corev1.ResourceList) corev1.Container {
	return corev1.Container{Name: name, Resources: corev1.ResourceRequirements{Requests: requests, Limits: limits}}
}

func podOf(containers ...corev1.Container) corev1.Pod {
	return corev1.Pod{Spec: corev1.PodSpec{Containers: containers}}
}

func quotaOf(hard, used corev1.ResourceList) Rules {
	return Rules{Quotas: []corev1.ResourceQuota{{Name: "team", Status: corev1.ResourceQuotaStatus{Hard: hard, Used: used}}}}
}

func scoped(scope corev1.ResourceQuotaScope, operator corev1.ScopeSelectorOperator, values ...string) Rules {
	rules := quotaOf(amounts("pods", "0"), amounts("pods", "0"))
	rules.Quotas[0].Spec.ScopeSelector = &corev1.ScopeSelector{MatchExpressions: []corev1.ScopedResourceSelectorRequirement{
		{ScopeName: scope, Operator: operator, Values: values},
	}}
	return rules
}

func limitsOf(item corev1.LimitRangeItem) Rules {
	return Rules{Limits: []corev1.LimitRange{{Name: "team", Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{item}}}}}
}

func TestJudge(t *testing.T) {
	small, large := container("server", amounts("memory", "1Gi"), amounts("memory", "2Gi")), container("server", nil, amounts("memory", "4Gi"))
	running := podOf(small)
	important := podOf(small)
	important.Spec.PriorityClassName = "important"
	brief := podOf(small)
	brief.Spec.ActiveDeadlineSeconds = ptr.To[int64](60)
	const noPods = "exceeded quota: team, requested: pods=1, used: pods=0, limited: pods=0"
	for name, tc := range map[string]struct {
		rules    Rules
		pod      corev1.Pod
		replaced *corev1.Pod
		want     string
	}{
		"NoRules":         {Rules{}, running, nil, ""},
		"QuotaHasRoom":    {quotaOf(amounts("limits.memory", "4Gi"), amounts("limits.memory", "2Gi")), running, nil, ""},
		"QuotaNotCounted": {Rules{Quotas: []corev1.ResourceQuota{{Spec: corev1.ResourceQuotaSpec{Hard: amounts("pods", "0")}}}}, running, nil, ""},
		"QuotaExceeded": {
			quotaOf(amounts("limits.memory", "4Gi", "requests.memory", "2Gi"), amounts("limits.memory", "3Gi", "requests.memory", "1536Mi")), running, nil,
			"exceeded quota: team, requested: limits.memory=2Gi,requests.memory=1Gi, used: " +
				"limits.memory=3Gi,requests.memory=1536Mi, limited: limits.memory=4Gi,requests.memory=2Gi",
		},
		"ReplacedPodIsFreed": {quotaOf(amounts("pods", "1", "limits.memory", "2Gi"), amounts("pods", "1", "limits.memory", "2Gi")), running, &running, ""},
		"ReplacedPodFreesTooLittle": {
			quotaOf(amounts("limits.memory", "5Gi"), amounts("limits.memory", "4Gi")), podOf(large), &running,
			"exceeded quota: team, requested: limits.memory=4Gi, used: limits.memory=2Gi, limited: limits.memory=5Gi",
		},
		"AllContainersCount": {
			quotaOf(amounts("memory", "1Gi"), amounts("memory", "0")), podOf(small, container("agent", amounts("memory", "64Mi"), nil)), nil,
			"exceeded quota: team, requested: memory=1088Mi, used: memory=0, limited: memory=1Gi",
		},
		"DevicesCount": {
			quotaOf(amounts("requests.example.com/gpu", "1"), amounts("requests.example.com/gpu", "0")),
			podOf(container("server", nil, amounts("example.com/gpu", "2"))), nil,
			"exceeded quota: team, requested: requests.example.com/gpu=2, used: requests.example.com/gpu=0, limited: requests.example.com/gpu=1",
		},
		"DevicesCountOnlyAsRequests": {
			quotaOf(amounts("limits.example.com/gpu", "0", "example.com/gpu", "0"), nil), podOf(container("server", nil, amounts("example.com/gpu", "2"))), nil, "",
		},
		"HugePagesCountByName": {
			quotaOf(amounts("hugepages-2Mi", "0", "limits.hugepages-2Mi", "0"), amounts("hugepages-2Mi", "0")),
			podOf(container("server", nil, amounts("hugepages-2Mi", "2Mi"))), nil,
			"exceeded quota: team, requested: hugepages-2Mi=2Mi, used: hugepages-2Mi=0, limited: hugepages-2Mi=0",
		},
		"QuotaNeedsLimits": {
			quotaOf(amounts("limits.cpu", "8", "cpu", "8"), nil), podOf(small, container("agent", amounts("cpu", "1"), nil)), nil,
			"failed quota: team: must specify cpu for: server; limits.cpu for: agent,server",
		},
		"LimitRangeSetsMissingLimits": {
			Rules{
				Quotas: quotaOf(amounts("limits.cpu", "1"), nil).Quotas,
				Limits: limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Default: amounts("cpu", "2"), DefaultRequest: amounts("cpu", "1")}).Limits,
			},
			running, nil, "exceeded quota: team, requested: limits.cpu=2, used: , limited: limits.cpu=1",
		},
		"Min": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Min: amounts("memory", "2Gi")}), running,
			nil, "minimum memory usage per Container is 2Gi, but request is 1Gi",
		},
		"MinMissing": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Min: amounts("cpu", "1")}), running,
			nil, "minimum cpu usage per Container is 1.  No request is specified",
		},
		"Max": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Max: amounts("memory", "1Gi")}), running,
			nil, "maximum memory usage per Container is 1Gi, but limit is 2Gi",
		},
		"MaxMissing": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Max: amounts("cpu", "1")}), running,
			nil, "maximum cpu usage per Container is 1.  No limit is specified",
		},
		"MaxOfPod": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypePod, Max: amounts("memory", "3Gi")}), podOf(small, small),
			nil, "maximum memory usage per Pod is 3Gi, but limit is 4Gi",
		},
		"Ratio": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, MaxLimitRequestRatio: amounts("memory", "1500m")}), running,
			nil, "memory max limit to request ratio per Container is 1500m, but provided ratio is 2.000000",
		},
		"RatioMissing": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, MaxLimitRequestRatio: amounts("cpu", "2")}), running, nil,
			"cpu max limit to request ratio per Container is 2, but no request is specified or request is 0",
		},
		"DefaultBelowRequest": {
			limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Default: amounts("cpu", "1")}),
			podOf(small, container("agent", amounts("cpu", "2"), nil)), nil,
			`spec.containers[1].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1`,
		},
		"OfPVCs": {limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypePersistentVolumeClaim, Max: amounts("storage", "1Gi")}), running, nil, ""},

		"Class":           {scoped(corev1.ResourceQuotaScopePriorityClass, corev1.ScopeSelectorOpIn, "important"), important, nil, noPods},
		"OtherClass":      {scoped(corev1.ResourceQuotaScopePriorityClass, corev1.ScopeSelectorOpNotIn, "important"), important, nil, ""},
		"WithoutClass":    {scoped(corev1.ResourceQuotaScopePriorityClass, corev1.ScopeSelectorOpExists), running, nil, ""},
		"Terminating":     {scoped(corev1.ResourceQuotaScopeTerminating, corev1.ScopeSelectorOpExists), brief, nil, noPods},
		"NotTerminating":  {scoped(corev1.ResourceQuotaScopeNotTerminating, corev1.ScopeSelectorOpExists), running, nil, noPods},
		"BestEffort":      {scoped(corev1.ResourceQuotaScopeBestEffort, corev1.ScopeSelectorOpExists), running, nil, ""},
		"NotBestEffort":   {scoped(corev1.ResourceQuotaScopeNotBestEffort, corev1.ScopeSelectorOpExists), running, nil, noPods},
		"ScopeNotHandled": {scoped(corev1.ResourceQuotaScopeCrossNamespacePodAffinity, corev1.ScopeSelectorOpExists), running, nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := tc.rules.Judge(corev1.PodTemplateSpec{Spec: tc.pod.Spec}, tc.replaced)
			if diff := cmp.Diff(tc.want, got.Message); diff != "" {
				t.Error(diff)
			}
			if got.Message != "" && got.Name != "team" {
				t.Errorf("want the rule named, got %+v", got)
			}
		})
	}
}

func TestBesideCountsAwaitedPods(t *testing.T) {
	pod := corev1.PodTemplateSpec{Spec: podOf(container("gateway", nil, amounts("cpu", "1"))).Spec}
	rules := quotaOf(amounts("requests.cpu", "3"), amounts("requests.cpu", "1"))
	rules.Quotas[0].Spec.Hard = rules.Quotas[0].Status.Hard
	got := []string{rules.WithPods(pod, pod).Judge(pod, nil).Message, rules.WithPods(pod).Judge(pod, nil).Message}
	want := []string{"exceeded quota: team, requested: requests.cpu=1, used: requests.cpu=3, limited: requests.cpu=3", ""}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("beside two Pods and beside one: -want, +got:\n%s", diff)
	}
}

func TestAffords(t *testing.T) {
	limited := func(cpu string) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{Spec: podOf(container("server", amounts("cpu", "1"), amounts("cpu", cpu))).Spec}
	}
	running := &corev1.Pod{Spec: limited("1").Spec}
	for name, tc := range map[string]struct {
		rules    Rules
		replaced *corev1.Pod
		awaited  []corev1.PodTemplateSpec
		want     bool
	}{
		"NoRules":          {want: true},
		"QuarterOfTheRest": {rules: quotaOf(amounts("limits.cpu", "6"), amounts("limits.cpu", "1")), want: true},
		"MoreThanAQuarter": {rules: quotaOf(amounts("limits.cpu", "6"), amounts("limits.cpu", "1100m"))},
		"ReplacedIsFreed":  {rules: quotaOf(amounts("limits.cpu", "6"), amounts("limits.cpu", "2")), replaced: running, want: true},
		"AwaitedPod":       {rules: quotaOf(amounts("limits.cpu", "6"), amounts("limits.cpu", "1")), awaited: []corev1.PodTemplateSpec{limited("1")}},
		"OtherResource":    {rules: quotaOf(amounts("requests.cpu", "1"), amounts("requests.cpu", "0")), awaited: []corev1.PodTemplateSpec{limited("1")}, want: true},
		"LimitRange":       {rules: limitsOf(corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Max: amounts("cpu", "1")})},
	} {
		t.Run(name, func(t *testing.T) {
			if got := tc.rules.Affords(limited("2"), limited("1"), tc.replaced, tc.awaited...); got != tc.want {
				t.Errorf("2 CPUs instead of 1: want %t, got %t", tc.want, got)
			}
		})
	}
}

func TestStoredHasDefaults(t *testing.T) {
	type item = corev1.LimitRangeItem
	const ofContainer = corev1.LimitTypeContainer
	one, two := amounts("cpu", "1"), amounts("cpu", "2")
	for name, tc := range map[string]struct{ given, want item }{
		"Max":     {item{Type: ofContainer, Max: two}, item{Type: ofContainer, Max: two, Default: two, DefaultRequest: two}},
		"Min":     {item{Type: ofContainer, Min: one}, item{Type: ofContainer, Min: one, DefaultRequest: one}},
		"Both":    {item{Type: ofContainer, Min: one, Max: two}, item{Type: ofContainer, Min: one, Max: two, Default: two, DefaultRequest: two}},
		"Default": {item{Type: ofContainer, Max: two, Default: one}, item{Type: ofContainer, Max: two, Default: one, DefaultRequest: one}},
		"Pod":     {item{Type: corev1.LimitTypePod, Max: two}, item{Type: corev1.LimitTypePod, Max: two}},
	} {
		if diff := cmp.Diff([]item{tc.want}, Stored(corev1.LimitRangeSpec{Limits: []item{tc.given}}).Limits); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
