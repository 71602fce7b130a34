package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// buildRestic unless it is there.
func buildRestic(ctx context.Context) (string, error) {
	path := cmp.Or(os.Getenv("RESTIC"), ".cache/bin/restic")
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", fmt.Errorf("cannot find restic: %w", err)
	}
	build := exec.CommandContext(ctx, "test/support/tools/build.sh", filepath.Dir(absolute), "restic")
	if said, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build restic: %w: %s", err, said)
	}
	return absolute, nil
}

const repositoryPassword = "demo"

// password is the file with the password of the repository.
func (p *pod) password() string { return filepath.Join(p.folder, "password") }

// withRepository is a command of the agent with the variables of the Secret.
func (p *pod) withRepository(ctx context.Context, arguments []string) *exec.Cmd {
	c := command(ctx, p.agent(), arguments...)
	c.Env = append(os.Environ(), "TMPDIR="+p.folder,
		"RESTIC_REPOSITORY="+filepath.Join(p.folder, "repository"), "RESTIC_PASSWORD="+repositoryPassword)
	return c
}

// createRepository with a weak key. With a strong one, each command of restic takes half a second.
func (p *pod) createRepository(ctx context.Context) error {
	create := exec.CommandContext(ctx, p.restic.path, "init", "--insecure-kdf", "--no-cache",
		"--password-file="+p.password(), "--repo="+filepath.Join(p.folder, "repository"))
	if said, err := create.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot create the repository: %w: %s", err, said)
	}
	return nil
}

// backUp runs the real agent for a simulated Job, and reports the result in the status of its Pod.
func (p *pod) backUp(ctx context.Context, job *unstructured.Unstructured) {
	template, _, _ := unstructured.NestedMap(job.Object, "spec", "template")
	made := &unstructured.Unstructured{Object: template}
	made.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Pod"))
	made.SetNamespace(job.GetNamespace())
	made.SetName(job.GetName() + "-1")
	labels := made.GetLabels()
	labels[batchv1.JobNameLabel] = job.GetName()
	made.SetLabels(labels)
	message := ""
	for container := range untyped.Items(made, "spec", "containers") {
		arguments, _, _ := unstructured.NestedStringSlice(container, "args")
		if arguments[0] == "backup" {
			arguments = append(arguments, "--agent=https://"+p.backups)
		}
		_, message = p.run(ctx, arguments, "/tmp", filepath.Join(p.folder, "scratch"))
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	p.proxies["/"+made.GetName()+"/log"] = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintln(w, message)
	})
	if live, err := p.Store().Create(made, store.Options{Actor: simulator.ActorUser, Manager: "job-controller"}); err == nil {
		live = live.DeepCopy()
		live.Object["status"] = map[string]any{"phase": string(corev1.PodSucceeded), "containerStatuses": []any{map[string]any{
			"name": chroma.ComponentBackup, "state": map[string]any{"terminated": map[string]any{"exitCode": int64(0), "message": message}},
		}}}
		_, _ = p.Store().Update(live, store.Options{Actor: simulator.ActorKubelet, Manager: simulator.ActorKubelet, Subresource: "status"})
	}
	p.Advance(5 * time.Second) // The simulated Job ends.
}
