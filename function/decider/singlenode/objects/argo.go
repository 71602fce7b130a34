package objects

import (
	"slices"
	"strings"
)

// Argo CD can find its objects by the label app.kubernetes.io/instance. It takes a PVC without an owner for an object
// of the Application with the Chroma's name, and prunes it, because it is not in Git. The label stays, because the
// backup tools of users can select by it.
const (
	argoSyncOptions    = "argocd.argoproj.io/sync-options"
	argoCompareOptions = "argocd.argoproj.io/compare-options"
)

// argoProtection are the annotations with which Argo CD neither deletes an object nor reports it as out of sync. They
// keep the other options that the object has.
func argoProtection(annotated map[string]string) map[string]string {
	return map[string]string{
		argoSyncOptions:    withOptions(annotated[argoSyncOptions], "Prune=false", "Delete=false"),
		argoCompareOptions: withOptions(annotated[argoCompareOptions], "IgnoreExtraneous"),
	}
}

// withOptions sets some options in a list with commas. A list that has them is unchanged, because its text may come
// from Git.
func withOptions(list string, wanted ...string) string {
	options := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
	for _, option := range wanted {
		name, _, _ := strings.Cut(option, "=")
		contradicts := func(other string) bool { return other != option && strings.HasPrefix(other, name+"=") }
		if slices.Contains(options, option) && !slices.ContainsFunc(options, contradicts) {
			continue
		}
		options = append(
			slices.DeleteFunc(options, func(other string) bool { return other == option || contradicts(other) }),
			option,
		)
		list = strings.Join(options, ",")
	}
	return list
}
