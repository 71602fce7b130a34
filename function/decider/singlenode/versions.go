package singlenode

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// versionsInput selects what package versioning needs to assess a blueprint.
func (w world) versionsInput(of blueprint, volume pvc.Volume, edit versioning.Edit) versioning.Input {
	return versioning.Input{
		Settings:    w.settings.Images,
		Spec:        versioning.Spec{Image: of.spec.Image, Product: of.spec.Product, Allowances: of.allowances},
		UserImage:   w.chroma.Spec.Image,
		Declaration: w.chroma.GetAnnotations()[chroma.AnnotationDeclaredDataVersion],
		Remembered: versioning.Memory{
			Record: w.memory.record, Attempt: w.memory.attempt, Pod: w.memory.pod.uid,
			DefaultImage: w.memory.defaultImage, ReadyImage: w.memory.readyImage, RefusedImage: w.memory.refusals.image,
		},
		Stored:      volume.ReadRecord(w.memory.record),
		HasVolume:   volume.State == pvc.Usable,
		Restores:    w.filling.pending(),
		Pod:         w.podForVersions(),
		Edit:        edit,
		PodNamed:    w.namesPod,
		PodRefused:  w.LastRefused(chroma.RolePod),
		AwaitsAgent: w.awaitsAgent(),
	}
}

// podForVersions returns nil without a Pod.
func (w world) podForVersions() *versioning.Pod {
	p := w.pod
	if p == nil {
		return nil
	}
	return &versioning.Pod{
		UID:              p.GetUID(),
		Created:          p.CreationTimestamp,
		Attempt:          ledger.AttemptOfPod(p.GetAnnotations()),
		SentImage:        p.sentImage(),
		Version:          p.version(),
		Report:           p.firstReport(),
		Server:           p.server(),
		HasAgent:         p.hasAgent(),
		HasNode:          p.Spec.NodeName != "",
		NodeResponds:     w.lostNode(p.Spec.NodeName).None(),
		Deleting:         p.GetDeletionTimestamp() != nil,
		Stuck:            p.agentFailure(w.filling, w.Now) != "" || p.problem().Reason == finding.ImagePullBackOff,
		GivenUp:          p.givenUp(),
		MayHaveRestarted: p.mayHaveRestarted(),
	}
}
