// Package permission has the permissions that each command of the plugin needs. docs/reference/permissions.md is generated from it.
package permission

import "slices"

// A Rule is what a command may do to a resource.
type Rule struct {
	Verb, Group, Resource string
	// Optional rules make the answer more complete. Without them the command prints a note.
	Optional bool
	// Namespace, if it is not the one of the object.
	Namespace string
}

// A Command and its rules.
type Command struct {
	Name  string
	Rules []Rule
}

const (
	groupChroma     = "chroma.chromadotnet.org"
	groupVald       = "vald.vdaas.org"
	groupProvider   = "kubernetes.m.crossplane.io"
	groupCrossplane = "apiextensions.crossplane.io"
	groupPackages   = "pkg.crossplane.io"
	groupRights     = "rbac.authorization.k8s.io"
	groupAdmission  = "admissionregistration.k8s.io"
)

func need(verb, group, resource string) Rule {
	return Rule{Verb: verb, Group: group, Resource: resource}
}

func like(verb, group, resource string) Rule {
	return Rule{Verb: verb, Group: group, Resource: resource, Optional: true}
}

// reading a single-node Chroma with its composed resources, its PVC and its Function.
func reading() []Rule {
	return []Rule{
		need("get", groupChroma, "chromas"), like("get", groupChroma, "xchromas"), like("get", "", "pods"),
		like("get", "", "persistentvolumeclaims"), like("get", "", "configmaps"), like("get", "", "services"), like("get", groupProvider, "objects"),
		like("get", groupCrossplane, "compositionrevisions"), like("get", groupCrossplane, "compositions"), like("get", groupPackages, "functions"),
		like("get", groupPackages, "functionrevisions"), like("get", "apps", "deployments"), like("get", "policy", "poddisruptionbudgets"),
		like("get", "networking.k8s.io", "networkpolicies"), like("get", "batch", "cronjobs"),
	}
}

// deciding adds what the function asks for.
func deciding() []Rule {
	return append(reading(), like("list", "", "pods"), like("get", "", "nodes"), like("get", "storage.k8s.io", "storageclasses"),
		like("get", "scheduling.k8s.io", "priorityclasses"), like("list", "", "resourcequotas"), like("list",
			"", "limitranges"), like("list", groupProvider, "objects"),
		like("get", "", "serviceaccounts"))
}

// forward is the first choice of each command that reaches a Pod.
func forward() Rule { return like("create", "", "pods/portforward") }

// upgrading adds the settings of the collections, from the agent or the server.
func upgrading(rules []Rule) []Rule {
	return both(rules, []Rule{forward(), like("get", "", "pods/proxy"), like("get", "", "services/proxy"), like("get", "", "secrets")})
}

// withAgent adds the agent of the server, and the tokens for it.
func withAgent(rules []Rule) []Rule {
	return append(rules, forward(), need("get", "", "pods/proxy"), like("get", "", "secrets"))
}

// readingTokens of a Chroma with spec.access.
func readingTokens() []Rule {
	return append(reading(), need("get", "", "secrets"))
}

// changingTokens adds the Pods that must confirm the change.
func changingTokens() []Rule {
	return firm(append(readingTokens(), need("patch", "", "secrets"), need("list", "", "pods"), need("get", "", "pods/proxy"),
		like("list", groupChroma, "chromas"), like("patch", "", "pods"), forward()), getXChromas)
}

// view adds the events.
func view() []Rule { return append(deciding(), like("list", "", "events"), compositeEvents()) }

// vald has what the function reads about a ValdOperatorRelease.
func vald() []Rule {
	return []Rule{
		like("get", groupVald, "valdoperatorreleases"), like("get", groupVald, "valdreleases"), like("list", groupVald, "valdreleases"),
		like("list", "", "pods"), like("list", "apps", "statefulsets"), like("list", "", "persistentvolumeclaims"), like("list", "", "nodes"),
		like("get", "storage.k8s.io", "storageclasses"), like("list", groupProvider, "objects"),
	}
}

// release is a ValdOperatorRelease with its ValdReleases.
func release() []Rule {
	return []Rule{like("get", groupVald, "valdoperatorreleases"), like("get", groupVald, "valdreleases"), like("list", groupVald, "valdreleases")}
}

// orVald adds what finds the ValdRelease of an argument.
func orVald(rules ...Rule) []Rule {
	return both(rules, []Rule{
		like("get", groupVald, "valdoperatorreleases"), like("get", groupVald, "valdreleases"),
		like("get", groupProvider, "objects"),
	})
}

// transferring records in a Job.
func transferring() []Rule {
	return []Rule{
		like("create", "batch", "jobs"), like("get", "batch", "jobs"),
		like("list", "", "pods"), like("get", "", "pods/log"), like("list", "", "events"), like("list", groupPackages, "functions"),
		like("list", "networking.k8s.io", "networkpolicies"), like("get", "", "namespaces"),
	}
}

// parts are the objects that distributed Chromas and ValdOperatorReleases are composed of.
func parts() []Rule {
	out := vald()
	for _, part := range []Rule{
		{Group: groupVald, Resource: "valdreleases"}, {Group: "apps", Resource: "deployments"}, {Group: "apps", Resource: "statefulsets"},
		{Group: "batch", Resource: "jobs"}, {Resource: "configmaps"}, {Resource: "services"}, {Resource: "serviceaccounts"},
		{Group: groupRights, Resource: "roles"}, {Group: groupRights, Resource: "rolebindings"}, {Group: "chroma.cluster", Resource: "memberlists"},
	} {
		out = both(out, []Rule{like("get", part.Group, part.Resource), like("list", part.Group, part.Resource)})
	}
	return out
}

// both kinds of rules, each once.
func both(rules, more []Rule) []Rule {
	for _, rule := range more {
		if !slices.Contains(rules, rule) {
			rules = append(rules, rule)
		}
	}
	return rules
}

// firm makes rules required, named by verb and resource, for commands that could lose data without them.
func firm(rules []Rule, firmly ...string) []Rule {
	for i, rule := range rules {
		if slices.Contains(firmly, rule.Verb+" "+rule.Resource) {
			rules[i].Optional = false
		}
	}
	return rules
}

// decided rules are for commands that do what the function decides. They must read all that it decides by.
func decided(rules []Rule, more ...string) []Rule {
	return firm(rules, append(more, getPVCs, getXChromas, "get pods", "get configmaps", "get services",
		"get objects", "get priorityclasses", "list resourcequotas", "list limitranges")...)
}

// restarting a single-node server, but only if the function would start the next one.
func restarting() []Rule {
	return decided(append(deciding(), need("delete", "", "pods")), "list pods")
}

const (
	getPVCs     = "get persistentvolumeclaims"
	getXChromas = "get xchromas"
)

// compositeEvents are the events of cluster-scoped composites.
func compositeEvents() Rule {
	return Rule{Verb: "list", Resource: "events", Optional: true, Namespace: "default"}
}

// Commands by name. Without a cluster they need no rules.
func Commands() []Command {
	patch := need("patch", groupChroma, "chromas")
	return []Command{
		{"allow", both(firm(append(reading(), patch, like("patch", groupVald, "valdoperatorreleases")), getXChromas), vald())},
		{"backup create", both(append(firm(reading(), "get cronjobs"), need("create", "batch", "jobs"),
			like("get", "batch", "jobs"), like("list", "", "pods"), like("list", "", "events")), release())},
		{"backup list", both(append(reading(), like("list", groupChroma, "chromas"), like("list", groupVald, "valdoperatorreleases"),
			like("create", "batch", "jobs"), like("get", "batch", "jobs"), like("list", "", "pods"), like("get", "", "pods/log"),
			like("list", "", "events")), release())},
		{"check", both(append(deciding(), forward(), like("list", "networking.k8s.io", "networkpolicies"),
			like("create", "authorization.k8s.io", "subjectaccessreviews"), like("list", "storage.k8s.io", "storageclasses"), like("list", "", "nodes"),
			like("get", "", "services/proxy"), like("create", "", "services/proxy"), like("delete", "", "services/proxy"), like("get", "", "secrets"),
			like("get", "", "pods/proxy"), like("list", "discovery.k8s.io", "endpointslices"), like("get", "", "pods/log"),
			like("get", groupCrossplane, "compositeresourcedefinitions"), like("patch", "apiextensions.k8s.io", "customresourcedefinitions"),
			like("get", "apiextensions.k8s.io", "customresourcedefinitions"), like("list", "apps", "deployments"), like("get", groupProvider, "clusterproviderconfigs"),
			like("list", groupPackages, "functions"), like("list", groupPackages, "configurations"), like("list", groupPackages, "providers"),
			like("list", "", "secrets"), like("list", groupChroma, "chromas"),
		), vald())},
		{"compact", decided(append(withAgent(deciding()), patch), "list pods")},
		{"completion", []Rule{
			like("list", groupChroma, "chromas"), like("list", groupVald, "valdoperatorreleases"),
			like("list", "", "persistentvolumeclaims"), like("list", "", "namespaces"),
			like("get", groupChroma, "chromas"), like("get", "", "secrets"),
		}},
		{"copy", both(append(reading(), forward(), like("get", "", "secrets"), like("get", "", "pods/proxy"),
			like("get", "apps", "statefulsets"), like("list", "", "persistentvolumeclaims"),
			like("list", groupVald, "valdreleases"), like("list", groupProvider, "objects")), orVald(transferring()...))},
		{
			"create", []Rule{
				need("get", groupChroma, "chromas"), need("create", groupChroma, "chromas"), like("get", "", "persistentvolumeclaims"), like("get", "", "secrets"),
			},
		},
		{"delete", firm(append(reading(), patch, need("delete", groupChroma, "chromas"), like("list", groupProvider, "objects"),
			like("get", "chroma.cluster", "memberlists"), like("delete", "chroma.cluster", "memberlists")), getPVCs, getXChromas)},
		{"explain", both(view(), parts())},
		{"hibernate", firm(append(reading(), patch), getXChromas)},
		{"history", firm(withAgent(reading()), "get pods")},
		{"incident declare", firm(append(reading(), patch), getXChromas)},
		{"incident list", []Rule{need("list", groupChroma, "chromas")}},
		{"incident show", reading()},
		{"install", install()},
		{"lint", nil},
		{"logs", orVald(need("get", groupChroma, "chromas"), need("get", "", "pods"), need("list", "", "pods"),
			need("get", "", "pods/log"))},
		{"options", nil},
		{"port-forward", orVald(need("get", groupChroma, "chromas"), need("list", "", "pods"),
			need("create", "", "pods/portforward"))},
		{"render", nil},
		{
			"report",
			both(append(view(), forward(), like("get", "", "pods/log"), like("get", groupPackages, "deploymentruntimeconfigs"),
				like("get", "", "secrets"), like("get", "", "pods/proxy")), parts()),
		},
		{"repair", append(restarting(), forward(), like("get", "", "secrets"), need("get", "", "pods/proxy"), need("create", "", "pods/proxy"))},
		{"restart", append(restarting(), like("patch", groupChroma, "chromas"), like("list", groupChroma, "chromas"))},
		{"restore", firm(both(both(append(reading(), need("create", groupChroma, "chromas"), patch,
			like("patch", groupVald, "valdoperatorreleases"), like("get", "", "persistentvolumes"), like("list", "", "nodes"),
			like("patch", "", "persistentvolumes"), like("delete", "", "persistentvolumeclaims"), forward(), like("get", "", "secrets"),
			like("delete", groupChroma, "chromas"), like("delete", "batch", "jobs"), like("get", "", "pods/proxy"),
		), transferring()), release()), getPVCs)},
		{"status", both(append(view(), forward(), like("get", "", "secrets"), like("get", "", "pods/proxy"), like("get", "", "pods/log"),
			like("list", groupChroma, "chromas"), like("list", groupVald, "valdoperatorreleases"), like("list", "networking.k8s.io", "networkpolicies")), parts())},
		{"token create", firm(append(changingTokens(), need("create", "", "secrets"), need("create", "", "pods/proxy")), "get pods")},
		{"token list", readingTokens()},
		{"token revoke", append(changingTokens(), like("list", "", "secrets"))},
		{"uninstall", uninstall()},
		{"upgrade apply", upgrading(decided(append(deciding(), patch, need("create", "", "pods"), like("create", "batch", "jobs"),
			like("get", "batch", "jobs"), like("list", "", "events"), like("list", groupChroma, "chromas"))))},
		{"upgrade check", both(upgrading(decided(deciding())), []Rule{
			like("list", groupChroma, "chromas"), like("patch", groupChroma, "chromas"),
		})},
		{"upgrade plan", both(append(upgrading(decided(deciding())), like("list", groupChroma, "chromas")), vald())},
		{"wake", firm(append(reading(), patch), getXChromas)},
		{"version", []Rule{like("list", groupPackages, "functions")}},
		{"volume accept", firm(append(reading(), patch,
			like("get", "", "persistentvolumes"), like("patch", "", "persistentvolumes"), like("delete", "", "pods"),
			like("create", "", "persistentvolumeclaims"), like("delete", "", "persistentvolumeclaims"),
			like("create", "batch", "jobs"), like("get", "batch", "jobs"), like("list", "", "pods"), like("list", "", "events"),
		), getPVCs, getXChromas)},
		{"volume adopt", []Rule{
			need("get", "", "persistentvolumeclaims"), need("patch", "", "persistentvolumeclaims"), need("list", groupChroma, "chromas"),
			need("list", groupProvider, "objects"), need("list", "", "pods"),
		}},
		{
			"volume list", []Rule{
				need("list", "", "persistentvolumeclaims"), need("list", groupChroma, "chromas"), need("list", groupProvider, "objects"), need("list", "", "pods"),
			},
		},
	}
}

// install applies cluster-scoped objects. To grant permissions that you do not have, you need escalate and bind.
func install() []Rule {
	return []Rule{
		like("patch", "apiextensions.k8s.io", "customresourcedefinitions"), like("patch", groupRights, "clusterroles"), like("escalate", groupRights, "clusterroles"),
		like("patch", groupRights, "clusterrolebindings"), like("bind", groupRights, "clusterroles"),
		like("patch", groupAdmission, "validatingadmissionpolicies"), like("patch", groupAdmission, "validatingadmissionpolicybindings"),
		like("patch", groupPackages, "deploymentruntimeconfigs"), like("patch", groupPackages, "imageconfigs"),
		like("patch", groupPackages, "functions"), like("patch", groupPackages, "configurations"),
		like("patch", "policy", "poddisruptionbudgets"), like("patch", "networking.k8s.io", "networkpolicies"),
		like("patch", groupProvider, "clusterproviderconfigs"),
		like("patch", "", "serviceaccounts"), like("patch", "", "secrets"), like("patch", "apiextensions.crossplane.io", "managedresourceactivationpolicies"),
		like("get", groupPackages, "deploymentruntimeconfigs"), like("get", groupPackages, "functions"),
		like("get", groupPackages, "configurations"), like("list", groupPackages, "providers"),
		like("get", groupRights, "clusterroles"),
		like("list", groupChroma, "chromas"), like("list", groupVald, "valdoperatorreleases"), like("list", groupProvider, "objects"),
		like("get", "apiextensions.k8s.io", "customresourcedefinitions"), like("get", groupCrossplane, "compositeresourcedefinitions"),
	}
}

// uninstall deletes what install has applied, after it has found no user in any namespace.
func uninstall() []Rule {
	rules := []Rule{
		need("list", groupChroma, "chromas"), need("list", groupChroma, "xchromas"), need("list", groupVald, "valdoperatorreleases"),
		need("list", groupPackages, "functions"), need("list", groupPackages, "configurations"), need("list", groupPackages, "configurationrevisions"),
	}
	for _, part := range []Rule{
		{Group: groupRights, Resource: "clusterroles"}, {Group: groupRights, Resource: "clusterrolebindings"},
		{Group: groupAdmission, Resource: "validatingadmissionpolicies"}, {Group: groupAdmission, Resource: "validatingadmissionpolicybindings"},
		{Group: groupPackages, Resource: "deploymentruntimeconfigs"}, {Group: groupPackages, Resource: "imageconfigs"},
		{Group: groupPackages, Resource: "functions"}, {Group: groupPackages, Resource: "configurations"},
		{Group: "policy", Resource: "poddisruptionbudgets"}, {Group: "networking.k8s.io", Resource: "networkpolicies"},
		{Group: groupProvider, Resource: "clusterproviderconfigs"}, {Group: groupCrossplane, Resource: "managedresourceactivationpolicies"},
		{Resource: "serviceaccounts"}, {Resource: "secrets"},
	} {
		rules = append(rules, need("get", part.Group, part.Resource), need("delete", part.Group, part.Resource))
	}
	return rules
}
