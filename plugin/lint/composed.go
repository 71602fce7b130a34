package lint

import (
	"fmt"
	"time"
	_ "time/tzdata" // Windows and small images have no time zones.

	"github.com/robfig/cron/v3"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// refusedInComposed are values that the API server accepts in a composite, but refuses in an object that it composes. The
// function learns of them only from the refusal, and keeps the server running.
func refusedInComposed(of subject) []manifest.Problem {
	errs := invalidSchedule(of.Object, "backup", "schedule")
	zone := untyped.Text(of.Unstructured, "spec", "backup", "timeZone")
	if _, err := time.LoadLocation(zone); err != nil {
		errs = append(errs, field.Invalid(field.NewPath("spec", "backup", "timeZone"), zone, "unknown time zone: use a name like Europe/Rome"))
	}
	for _, part := range []string{"backup", "gateway"} {
		resources := as[chroma.Resources](untyped.At[map[string]any](of.Unstructured, "spec", part, "resources"))
		errs = append(errs, admission.ValidateResources(resources, field.NewPath("spec", part, "resources"))...)
	}
	errs = append(errs, oversizedAnnotations(of.Object)...)
	var ambiguous []manifest.Problem
	index := 0
	for item := range untyped.Items(of.Unstructured, "spec", "access", "allowFrom") {
		peer, path := as[networkingv1.NetworkPolicyPeer](item), field.NewPath("spec", "access", "allowFrom").Index(index)
		errs = append(errs, invalidPeer(peer, path)...)
		ambiguous = append(ambiguous, ambiguousRanges(peer.IPBlock, path.Child("ipBlock"))...)
		index++
	}
	problems := append(problemsOf(errs), ambiguous...)
	// Vald has these CronJobs only without its index manager, and an overlay can replace their schedules.
	for _, name := range []string{"indexSchedule", "saveSchedule"} {
		for _, problem := range problemsOf(invalidSchedule(of.Object, "vectorEngine", "vald", "indexer", name)) {
			problem.Warning = true
			problems = append(problems, problem)
		}
	}
	return problems
}

// smallGateway can be killed while it holds requests, which then fail.
func smallGateway(of subject) []manifest.Problem {
	resources := as[chroma.Resources](untyped.At[map[string]any](of.Unstructured, "spec", "gateway", "resources"))
	if limit := resources.Limits.Memory(); limit.Sign() <= 0 || limit.Cmp(resource.MustParse(gateway.Memory)) >= 0 {
		return nil
	}
	message := "the gateway can run out of memory while it holds requests: set at least " + gateway.Memory
	return []manifest.Problem{{Field: "spec.gateway.resources.limits[memory]", Message: message, Warning: true}}
}

// oversizedAnnotations of a Pod or the PVC.
func oversizedAnnotations(object manifest.Object) field.ErrorList {
	var errs field.ErrorList
	for _, path := range [][]string{
		{"podMetadata"}, {"storage", "metadata"}, {"backup", "podMetadata"}, {"gateway", "podMetadata"}, {"storage", "source", "backup", "podMetadata"},
	} {
		metadata := as[chroma.Metadata](untyped.At[map[string]any](object.Unstructured, append([]string{"spec"}, path...)...))
		if apivalidation.ValidateAnnotationsSize(metadata.Annotations) != nil {
			errs = append(errs, field.TooLong(field.NewPath("spec", path...).Child("annotations"), "", apivalidation.TotalAnnotationSizeLimitB))
		}
	}
	return errs
}

// invalidSchedule in a field of the spec, by the parser of the API server.
func invalidSchedule(object manifest.Object, path ...string) (errs field.ErrorList) {
	schedule := untyped.Text(object.Unstructured, append([]string{"spec"}, path...)...)
	refuse := func(cause any) {
		errs = field.ErrorList{field.Invalid(field.NewPath("spec", path...), schedule, fmt.Sprintf("a CronJob cannot have this schedule: %v", cause))}
	}
	defer func() {
		if recover() != nil { // The parser panics on TZ= without a space after it.
			refuse("use the five fields of cron")
		}
	}()
	if _, err := cron.ParseStandard(schedule); err != nil && schedule != "" {
		refuse(err)
	}
	return errs
}

func invalidPeer(peer networkingv1.NetworkPolicyPeer, path *field.Path) field.ErrorList {
	var options metav1validation.LabelSelectorValidationOptions
	errs := metav1validation.ValidateLabelSelector(peer.PodSelector, options, path.Child("podSelector"))
	errs = append(errs, metav1validation.ValidateLabelSelector(peer.NamespaceSelector, options, path.Child("namespaceSelector"))...)
	if peer.IPBlock == nil {
		return errs
	}
	path = path.Child("ipBlock")
	if peer.PodSelector != nil || peer.NamespaceSelector != nil {
		errs = append(errs, field.Forbidden(path, "a peer cannot have both an ipBlock and a selector: use two peers"))
	}
	_, block, err := netutils.ParseCIDRSloppy(peer.IPBlock.CIDR)
	if err != nil {
		return append(errs, field.Invalid(path.Child("cidr"), peer.IPBlock.CIDR, "must be an address with a prefix length, like 10.0.0.0/8"))
	}
	blockBits, _ := block.Mask.Size()
	for i, text := range peer.IPBlock.Except {
		if _, except, err := netutils.ParseCIDRSloppy(text); err == nil {
			if bits, _ := except.Mask.Size(); bits > blockBits && block.Contains(except.IP) {
				continue
			}
		}
		errs = append(errs, field.Invalid(path.Child("except").Index(i), text, "must be a smaller range inside "+peer.IPBlock.CIDR+", with a prefix length"))
	}
	return errs
}

// ambiguousRanges, like 10.0.0.1/8, are only warnings, because Kubernetes up to 1.35 accepts them.
func ambiguousRanges(block *networkingv1.IPBlock, path *field.Path) (warnings []manifest.Problem) {
	if block == nil {
		return nil
	}
	for _, text := range append([]string{block.CIDR}, block.Except...) {
		if _, network, err := netutils.ParseCIDRSloppy(text); err == nil && len(validation.IsValidCIDRForLegacyField(path, text, true, nil)) > 0 {
			message := fmt.Sprintf("Kubernetes after 1.35 can refuse the range %s in a NetworkPolicy: write %s", text, network)
			warnings = append(warnings, manifest.Problem{Field: path.String(), Message: message, Warning: true})
		}
	}
	return warnings
}

// as a type, as far as the fields can be read.
func as[T any](fields map[string]any) T {
	var out T
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &out)
	return out
}
