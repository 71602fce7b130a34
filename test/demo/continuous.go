package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// ship the writes with the real agent, for the simulated Deployment of a continuous backup.
func (p *pod) ship(ctx context.Context) (stop func(), _ error) {
	var deployment *unstructured.Unstructured
	if err := p.until(ctx, func() bool {
		deployment = p.Get(appsv1.SchemeGroupVersion.WithKind("Deployment"), "default", p.name+"-continuous")
		return deployment != nil
	}); err != nil {
		return nil, err
	}
	containers := slices.Collect(untyped.Items(deployment, "spec", "template", "spec", "containers"))
	arguments, _, _ := unstructured.NestedStringSlice(containers[0], "args")
	shipper := p.withRepository(ctx, append(arguments, "--agent=https://"+p.backups, "--address=127.0.0.1:0",
		"--folder="+filepath.Join(p.folder, "steps"), "--restic="+p.restic.path))
	if err := shipper.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the continuous backup: %w", err)
	}
	return func() {
		_ = shipper.Process.Signal(os.Interrupt)
		_ = shipper.Wait() // It can have ended with the demo.
	}, nil
}

// awaitSaved returns when the repository has all writes.
func (p *pod) awaitSaved(ctx context.Context) error {
	now := time.Now()
	isSaved := func(ctx context.Context) (bool, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.address+report.PathVolume, nil)
		if err != nil {
			return false, err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return false, err
		}
		defer response.Body.Close()
		found := report.Volume{}
		err = json.NewDecoder(response.Body).Decode(&found)
		return found.Continuous != nil && found.Continuous.Until.After(now), err
	}
	if err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 5*time.Minute, true, isSaved); err != nil {
		return fmt.Errorf("cannot wait for the continuous backup: %w", err)
	}
	return nil
}

// loseDisk deletes the files, the PVC and the Pod, and waits until the function has noticed it.
func (p *pod) loseDisk(ctx context.Context) error {
	err := errors.Join(p.stop(), os.RemoveAll(p.volume()))
	p.lock.Lock()
	for kind, name := range map[string]string{
		"PersistentVolumeClaim": chroma.PVCName(p.name), "Pod": chroma.PodName(p.name),
	} {
		gvk := corev1.SchemeGroupVersion.WithKind(kind)
		err = errors.Join(err, p.Delete(gvk, "default", name, metav1.DeletePropagationBackground))
	}
	p.lock.Unlock()
	if err != nil {
		return err
	}
	return p.until(ctx, func() bool {
		all := slices.Collect(untyped.Items(p.Get(chroma.GroupVersionKind(), "default", p.name), "status", "conditions"))
		return slices.ContainsFunc(all, func(one map[string]any) bool { return one["reason"] == string(finding.PVCLost) })
	})
}
