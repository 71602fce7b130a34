package check

import (
	"errors"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// byRBAC matches the API server's text for a missing permission. Its status has no fields for the verb and the place.
var byRBAC = regexp.MustCompile(
	`User "[^"]*" cannot (\w+) resource "([^"]+)" in API group "([^"]*)"` +
		`(?: in the namespace "([^"]*)"| at the cluster scope)$`)

// describeDenial returns the text of an error, with a short sentence for a missing permission. The owner of a namespace
// lacks several, and the API server's own text would look like a fault.
func describeDenial(err error) string {
	status, isAnswer := errors.AsType[*apierrors.StatusError](err)
	if !isAnswer || !apierrors.IsForbidden(status) {
		return err.Error()
	}
	parts := byRBAC.FindStringSubmatch(status.Error())
	if parts == nil { // A policy has refused.
		return err.Error()
	}
	verb, resource, namespace := parts[1], schema.GroupResource{Resource: parts[2], Group: parts[3]}, parts[4]
	sentence := "you lack the permission to " + verb + " " + resource.String()
	if namespace != "" {
		sentence += " in namespace " + namespace
	}
	// The client's own words before it say the same.
	before, after, _ := strings.Cut(err.Error(), status.Error())
	if strings.HasPrefix(before, "cannot "+verb+" ") && strings.Count(before, ":") == 1 {
		before = ""
	}
	return before + sentence + after
}
