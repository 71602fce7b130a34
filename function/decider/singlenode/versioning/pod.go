package versioning

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// A Pod is what the server's Pod shows about whether its version has started.
type Pod struct {
	UID     types.UID
	Created metav1.Time
	// Attempt is the one in the Pod's annotations.
	Attempt ledger.Attempt
	// SentImage is the image that the function asked for. A webhook or a user can have set another one.
	SentImage string
	// Version is that of the image that the Pod has now. It is zero if it is not known.
	Version compatibility.Version
	// Report is the agent's report from before the start of the server, or nil.
	Report *chroma.VolumeStatus
	// Server is the status of the server's container, or nil before the kubelet reports it.
	Server *corev1.ContainerStatus

	HasAgent, HasNode, NodeResponds, Deleting bool
	// Stuck says that an image cannot be pulled, or that the agent fails.
	Stuck bool
	// GivenUp says that the kubelet has evicted or rejected the Pod.
	GivenUp bool
	// MayHaveRestarted says that the server's container has restarted, or that the kubelet may have erased the count.
	MayHaveRestarted bool
}

func (p *Pod) refusedByAgent() bool { return p.Report != nil && p.Report.State == chroma.VolumeRefused }

// refusedForContents says whether the agent found something in the data that the server cannot serve.
func (p *Pod) refusedForContents() bool {
	return p.Report != nil && versions.IsRefusedForContents(*p.Report)
}

// An Edit says what has run in the Pod, whose image a webhook or a user can have changed.
type Edit struct {
	// Manual says that another manager owns the image. The Pod is replaced as soon as that is safe.
	Manual bool
	// Seen is an image that ran on the data and is not in the version record.
	Seen *ledger.ForeignImage
	// Allowed says whether the seen image is from an allowed repository.
	Allowed bool
	// EditedImageReady says that the container runs the manually set image and is ready. Until the kubelet acts, the old
	// image is ready.
	EditedImageReady bool
	// Opened is the version of the ready Pod, which has opened the data.
	Opened compatibility.Version
	// ReadyImage is the image that the function asked for, if its version is ready. Empty after a manual edit.
	ReadyImage string
}

// seenReady returns the version of the ready server. It is zero while the ready container can still have the image
// before an edit.
func (e Edit) seenReady() ledger.Ready {
	if e.Manual && !e.EditedImageReady {
		return ledger.Ready{}
	}
	return ledger.Ready{Version: e.Opened, Seen: true}
}
