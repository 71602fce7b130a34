// Package v52ce844 is Chroma at commit 52ce844 with its chart 0.1.94: version 93652ec with a MemberList of the fn-consumers.
package v52ce844

import (
	_ "embed" // The added objects and config keys are compiled in.
	"slices"
	"strings"
	"sync"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v93652ec"
)

var (
	// objects that differ.
	//
	//go:embed objects.yaml
	objects string

	// The keys that the work queue reads: it gives work only to the fn-consumers on the list.
	//
	//go:embed work_queue_service.yaml
	workQueueKeys string
)

// Previous is Chroma at commit 26e51e7 with its chart 0.1.93. It has the same objects.
func Previous() chart.Version {
	version := Version()
	version.Commit, version.Chart = "26e51e7", "0.1.93"
	return version
}

// Version with its objects, images and config files. Do not change what is returned.
//
//nolint:gochecknoglobals // It is a constant that Go cannot write as one.
var Version = sync.OnceValue(func() chart.Version {
	version := v93652ec.Version()
	version.Components = slices.Clone(version.Components)
	version.Commit, version.Chart = "52ce844", "0.1.94"
	// Upstream also has 20260910120000, and this version may have it.
	version.Migration.MayHaveLater = true
	for i := range version.Components {
		component := &version.Components[i]
		// All components but the frontend read one file. The section work_queue_service ends where log_service begins.
		component.Config = strings.Replace(component.Config, "\nlog_service:\n", "\n"+workQueueKeys+"log_service:\n", 1)
		if component.Name == chart.FnConsumer {
			component.MemberList = "fn-consumer-memberlist"
		}
	}
	return version.With(objects)
})
