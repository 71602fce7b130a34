package singlenode

import (
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
)

var (
	// volumeConflict matches the scheduler's reason, whose words differ between versions of Kubernetes.
	volumeConflict = regexp.MustCompile(
		`PersistentVolume's node affinity|volume node affinity conflict|filtered out by the prefilter result`)
	// rejections has the number of Nodes, and the list of their reasons, which can be empty.
	rejections = regexp.MustCompile(`0/(\d+) nodes are available:( \d+ .*?|)(?: preemption:|$)`)
)

// isStranded says whether the volume of a PVC is gone, or keeps the Pod from the Nodes that could run it. Its own Node
// can still exist, and be full or cordoned.
func isStranded(pvc *corev1.PersistentVolumeClaim, server finding.Finding) bool {
	return pvc.Status.Phase == corev1.ClaimLost || volumeConflict.MatchString(server.Detail) || omitsNodes(server.Detail)
}

// omitsNodes says whether the scheduler has no reason for some Nodes. Before Kubernetes 1.32, it tries only the Node
// of a local volume, and says nothing about the others.
func omitsNodes(message string) bool {
	match := rejections.FindStringSubmatch(message)
	if match == nil {
		return false
	}
	omitted, _ := strconv.Atoi(match[1])
	for reason := range strings.SplitSeq(match[2], ",") {
		first, _, _ := strings.Cut(strings.TrimSpace(reason), " ")
		nodes, _ := strconv.Atoi(first) // A reason can have commas of its own.
		omitted -= nodes
	}
	return omitted > 0
}
