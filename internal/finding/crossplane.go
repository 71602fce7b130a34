package finding

// Crossplane is the part of the table for what keeps Crossplane from reconciling an object. Only the plugin finds these.
//
// <paused> is the paused object as an argument of kubectl, and <resumed> one whose status still says so.
// <release> is the version of the plugin, and <role> that of a composed object.
func Crossplane() []Entry {
	resume := do("To let Crossplane continue", "kubectl annotate <paused> -n <namespace> crossplane.io/paused-")
	install := do("To install the function and its Compositions", "kubectl chroma install --registry REGISTRY --version <release> --claims=<claims> --apply")
	follow := do("To follow the progress", "kubectl chroma status <target> -n <namespace> -w")
	return []Entry{
		waiting(Deleting, on(), "<object> is being deleted, together with its composed resources.",
			resume,
			do("If this lasts, see what is left", "kubectl chroma status <target> -n <namespace> --verbose")).
			inGeneral("An object is being deleted, together with its composed resources.").
			because("The PVC with the data stays, unless the PVC deletion policy in effect is Delete."),
		problem(Paused, on(), "Crossplane is paused for <paused>. Changes to the spec have no effect.", resume).
			inGeneral("Crossplane is paused for the object. Changes to the spec have no effect."),
		problem(FunctionMissing, on(), "Running servers continue, but changes have no effect: the Function <function> is not installed.", install),
		problem(FunctionDown, on(), "Running servers continue, but changes have no effect: the Function <function> is not healthy.",
			do("To see why", "kubectl describe function.pkg.crossplane.io <function>"),
			do("To see its Pod", "kubectl get pods -A -l pkg.crossplane.io/function=<function>")),
		problem(CompositionMissing, on(), "Crossplane has no Composition for <object>.",
			install,
			do("To see the Compositions", "kubectl get compositions.apiextensions.crossplane.io")).
			inGeneral("Crossplane has no Composition for an object."),
		problem(ObjectReplaced, on(), "Crossplane does not recognize <object>, probably because a user deleted it and created it again. "+
			"Until you correct this, changes have no effect, and a deleted Pod does not return.",
			do("To let Crossplane take over the object", "kubectl annotate <type/name> -n <namespace> crossplane.io/composition-resource-name=<role>"),
			do("To see the object", "kubectl get <type/name> -n <namespace> -o yaml")).
			inGeneral("Crossplane does not recognize an object, probably because a user deleted it and created it again. " +
				"Until you correct this, changes have no effect, and a deleted Pod does not return.").
			because("Crossplane finds its objects by the annotation crossplane.io/composition-resource-name. " +
				"If one object lacks it, Crossplane ends every reconciliation before it calls the function."),
		problem(NotSynced, on(), "Crossplane cannot reconcile <object>:",
			// While its circuit breaker is open, Crossplane drops events, and it has no timer for a paused object.
			do("If Crossplane has missed the end of a pause, wait 30 seconds, and request a reconciliation",
				"kubectl annotate <resumed> -n <namespace> --overwrite crossplane.io/reconcile-requested-at=<now>"),
			do("To see its composed resources and their events", "kubectl chroma status <target> -n <namespace> --verbose")).
			inGeneral("Crossplane cannot reconcile an object."),
		waiting(NotReconciled, on(), "The latest change has not taken effect yet.",
			follow,
			do("If this lasts, check whether Crossplane runs", "kubectl get pods -n crossplane-system")),
	}
}
