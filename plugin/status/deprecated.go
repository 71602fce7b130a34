package status

import (
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// addDeprecated fills the fields that only scripts for an earlier release read. See package deprecated.
//
//nolint:staticcheck // This is the only place that writes them.
func addDeprecated(v *live.View, out *v1.Status) {
	out.Claim = out.PVC
	switch {
	case v.Object.GetDeletionTimestamp() != nil: // The conditions are outdated.
	case v.Distributed():
		out.Checks = distributedChecks(*out)
	case v.SingleNode() && live.Find(out.Conditions, string(finding.ServerReady)).Status != "":
		out.Checks = []v1.Check{serverCheck(*out), recordCheck(v), specCheck(*out)}
	}
}

// distributedChecks are those that the function makes before it creates anything.
func distributedChecks(s v1.Status) []v1.Check {
	var out []v1.Check
	for _, of := range []struct {
		name    string
		kind    finding.ConditionType
		ifFalse string
	}{
		{"Postgres", finding.PostgresReady, v1.ResultFailed},
		{"Bucket", finding.ObjectStorageReady, v1.ResultFailed},
		{"Chart", finding.ChartVerified, v1.ResultWarning},
	} {
		condition := latest(s, string(of.kind))
		one := v1.Check{Name: of.name, Result: v1.ResultSkipped, Message: condition.Reason}
		switch condition.Status {
		case "":
			continue
		case statusTrue:
			one.Result = v1.ResultPassed
		case statusFalse:
			one.Result = of.ifFalse
		}
		if one.Result == v1.ResultFailed && condition.Message != "" {
			one.Message += ": " + condition.Message
		}
		out = append(out, one)
	}
	return out
}

// serverCheck fails for a server that does not become ready by itself.
func serverCheck(s v1.Status) v1.Check {
	switch server := latest(s, string(finding.ServerReady)); {
	case server.Status == statusTrue:
		return v1.Check{Name: "Server", Result: v1.ResultPassed, Message: "it answers its readiness probe"}
	case server.Status == statusFalse && s.Phase == string(chroma.PhaseFailed):
		return v1.Check{Name: "Server", Result: v1.ResultFailed, Message: server.Reason}
	case server.Status == statusFalse:
		return v1.Check{Name: "Server", Result: v1.ResultWarning, Message: server.Reason}
	}
	return v1.Check{Name: "Server", Result: v1.ResultSkipped, Message: "not known yet"}
}

// recordCheck compares the version record in the status with the one on the PVC.
func recordCheck(v *live.View) v1.Check {
	out := v1.Check{Name: "Record"}
	switch status := v.Chroma.Status; {
	case v.PVCError != nil:
		out.Result, out.Message = v1.ResultSkipped, "the PVC cannot be read"
	case status.DataRecord == "":
		out.Result, out.Message = v1.ResultSkipped, "nothing has run on the data yet"
	case v.PVC == nil:
		out.Result, out.Message = v1.ResultFailed, "the PVC with the version record is gone"
	case v.PVC.GetAnnotations()[chroma.AnnotationDataRecord] != status.DataRecord:
		out.Result, out.Message = v1.ResultWarning, "the PVC does not have the latest version record yet"
	case status.DataVersionUnknown:
		out.Result, out.Message = v1.ResultFailed, fmt.Sprintf("incident %s: the version of the data is not known", status.DataVersionUnknownIncident)
	default:
		out.Result, out.Message = v1.ResultPassed, fmt.Sprintf("the PVC and the status both have %s %s", compatibility.Title(status.DataProduct), status.DataVersion)
	}
	return out
}

// specCheck warns of a change that the function refuses.
func specCheck(s v1.Status) v1.Check {
	switch blocked := latest(s, string(finding.UpgradeBlocked)); blocked.Status {
	case statusTrue:
		return v1.Check{Name: "Spec", Result: v1.ResultWarning, Message: "held back: " + blocked.Reason}
	case statusFalse:
		return v1.Check{Name: "Spec", Result: v1.ResultPassed, Message: "nothing is held back"}
	}
	return v1.Check{Name: "Spec", Result: v1.ResultSkipped, Message: "not known yet"}
}
