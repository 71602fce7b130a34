package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/cmd/check"
	"github.com/function-chroma/function-chroma/plugin/cmd/copying"
	"github.com/function-chroma/function-chroma/plugin/cmd/explain"
	"github.com/function-chroma/function-chroma/plugin/cmd/history"
	"github.com/function-chroma/function-chroma/plugin/cmd/restore"
	"github.com/function-chroma/function-chroma/plugin/cmd/status"
	"github.com/function-chroma/function-chroma/plugin/cmd/upgrade"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// A step of the demo.
type step struct {
	title string
	play  func(context.Context, *demo) error
}

func steps() []step {
	return []step{
		{"A Chroma starts", start},
		{"An import fills the volume, and the volume grows", grow},
		{"The Chroma is upgraded, and the old file cannot downgrade it", downgrade},
		{"The power fails, and the index is repaired", powerFailure},
		{"A job deletes half of the records, and one command brings them back", restoreRecords},
		{"The disk is lost, and a new one has the last writes", lostDisk},
	}
}

// A demo has what the steps share.
type demo struct {
	*cluster
	*screen

	pod    chan prepared
	restic chan built
	// running pods, the first one of the Chroma demo.
	running []*pod
}

// built program, or why there is none.
type built struct {
	path string
	err  error
}

// prepared pod, or why there is none.
type prepared struct {
	*pod
	err error
}

const manifest = `apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata: {name: demo, namespace: default}
spec:
  image: docker.io/chromadb/chroma:1.4.1
  storage: {size: 10Gi, maxSize: 100Gi}
`

const withBackup = `apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata: {name: demo, namespace: default}
spec:
  image: docker.io/chromadb/chroma:1.5.9
  storage: {size: 10Gi, maxSize: 100Gi}
  backup: {schedule: "0 3 * * *", repositorySecret: {name: demo-backup}}
`

const withContinuous = `apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata: {name: demo, namespace: default}
spec:
  image: docker.io/chromadb/chroma:1.5.9
  storage: {size: 10Gi, maxSize: 100Gi}
  backup: {schedule: "0 3 * * *", repositorySecret: {name: demo-backup}, continuous: {interval: 2s}}
`

const secret = `{apiVersion: v1, kind: Secret, metadata: {name: demo-backup, namespace: default}}`

func start(ctx context.Context, d *demo) error {
	d.command("cat chroma.yaml", manifest)
	if err := d.apply(manifest); err != nil {
		return err
	}
	d.kubectl(ctx, "chroma status demo --watch")
	return nil
}

func downgrade(ctx context.Context, d *demo) error {
	d.kubectl(ctx, "chroma upgrade apply demo --image 1.5.9 --wait --yes")
	if err := d.apply(manifest); err != nil {
		return err
	}
	time.Sleep(time.Second) // Crossplane reconciles the change.
	d.grep(ctx, "chroma status demo", "'Wanted|Running'")
	return nil
}

func powerFailure(ctx context.Context, d *demo) error {
	var pod prepared
	select {
	case pod = <-d.pod:
	case <-time.After(time.Second):
		d.say("Downloading Chroma and building the agent. This takes about a minute, but only once.")
		pod = <-d.pod
	}
	if errors.Is(pod.err, server.ErrUnavailable) {
		d.say("Skipped: this step needs a real Chroma server, which needs Node.js, npm, and Linux on amd64.")
		return nil
	}
	if pod.err != nil {
		return pod.err
	}
	d.running = append(d.running, pod.pod)
	return pod.survive(ctx, d)
}

// survive a power failure.
func (p *pod) survive(ctx context.Context, d *demo) error {
	if err := errors.Join(p.restart(ctx), p.write(ctx, "documents")); err != nil {
		return err
	}
	d.say("A real Chroma server gets 2,000 records. The demo kills it, and empties the files that it never syncs to the disk.")
	if err := errors.Join(p.cutPower(), p.restart(ctx)); err != nil {
		return err
	}
	d.kubectl(ctx, "chroma explain demo")
	d.grep(ctx, "chroma check demo --deep", "searched")
	return nil
}

func restoreRecords(ctx context.Context, d *demo) error {
	if len(d.running) == 0 {
		d.say("Skipped: this step also needs a real Chroma server.")
		return nil
	}
	demo := d.running[0]
	select {
	case program := <-d.restic:
		demo.restic = program
	case <-time.After(time.Second):
		d.say("Building restic. This takes a minute or two, but only once.")
		demo.restic = <-d.restic
	}
	if demo.restic.err != nil {
		return demo.restic.err
	}
	_, err := d.cluster.apply(secret)
	// The agent in the new Pod gets the password of the repository.
	if err := errors.Join(err, demo.createRepository(ctx), demo.replace(ctx, d, withBackup)); err != nil {
		return err
	}
	return demo.undoDeletion(ctx, d)
}

// replace the Pod with a manifest that needs a new one.
func (p *pod) replace(ctx context.Context, d *demo, text string) error {
	p.lock.Lock()
	old := p.live().GetUID()
	p.lock.Unlock()
	stopErr := p.stop()
	_, applyErr := d.cluster.apply(text)
	return errors.Join(stopErr, applyErr, p.follow(ctx, old))
}

// undoDeletion with the command that history prints.
func (p *pod) undoDeletion(ctx context.Context, d *demo) error {
	time.Sleep(time.Second) // The log has only whole seconds.
	if err := p.deleteHalf(ctx); err != nil {
		return err
	}
	d.say("The Chroma now has spec.backup, but no backup has run yet. A job deletes 1,000 of the 2,000 records by mistake.")
	command := regexp.MustCompile(`chroma restore [[:print:]]*`).FindString(d.kubectl(ctx, "chroma history demo"))
	if command == "" {
		return errors.New("cannot find the command that restores in the output of history")
	}
	restoring, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	temporary := *p
	temporary.running = nil
	var started sync.WaitGroup
	d.created = func(object *unstructured.Unstructured) {
		switch {
		case object.GetKind() == chroma.GroupVersionKind().Kind:
			temporary.name = object.GetName()
			started.Go(func() {
				if err := temporary.follow(restoring, ""); err != nil {
					cancel(err)
				}
			})
		case object.GetKind() == "Job" && object.GetLabels()[chroma.LabelTemporary] == "": // The other Job is a timer without Pods.
			go p.backUp(ctx, object)
		}
	}
	d.kubectl(restoring, command)
	failure := context.Cause(restoring)
	cancel(nil)
	started.Wait()
	_ = temporary.stop() // The end of the context may have killed its programs.
	return failure
}

func lostDisk(ctx context.Context, d *demo) error {
	if len(d.running) == 0 {
		d.say("Skipped: this step also needs a real Chroma server.")
		return nil
	}
	demo := d.running[0]
	demo.continuous = true
	if err := demo.replace(ctx, d, withContinuous); err != nil {
		return err
	}
	stop, err := demo.ship(ctx)
	if err != nil {
		return err
	}
	d.say("With spec.backup.continuous, a client adds 2,000 records to the first 2,000. Seconds later, the demo deletes the volume.")
	err = errors.Join(demo.awaitSaved(ctx), demo.write(ctx, "news"), demo.awaitSaved(ctx), demo.loseDisk(ctx))
	if stop(); err != nil {
		return err
	}
	d.kubectl(ctx, "chroma restore latest --into demo --yes")
	if err := demo.follow(ctx, ""); err != nil {
		return err
	}
	d.grep(ctx, "chroma status demo", "Content")
	return nil
}

// apply a manifest.
func (d *demo) apply(text string) error {
	printed, err := d.cluster.apply(text)
	d.command("kubectl apply -f chroma.yaml", printed)
	return err
}

// kubectl runs the plugin, and shows and returns its output.
func (d *demo) kubectl(ctx context.Context, line string) string {
	printed := d.plugin(ctx, line)
	d.command("kubectl "+line, printed)
	return printed
}

// grep runs the plugin, and shows the lines that match a pattern. The pattern can have a shell's quotes.
func (d *demo) grep(ctx context.Context, line, pattern string) {
	matching := regexp.MustCompile(`(?m)^.*(`+strings.Trim(pattern, "'")+`).*$`).FindAllString(d.plugin(ctx, line), -1)
	for i := range matching {
		matching[i] = strings.TrimSpace(matching[i])
	}
	d.command("kubectl "+line+" | grep -E "+pattern, strings.Join(matching, "\n"))
}

func (d *demo) plugin(ctx context.Context, line string) string {
	var printed bytes.Buffer
	// Compilers can slow down the simulated API server.
	args := slices.Concat(strings.Fields(line)[1:], []string{"--server", d.URL, "--kubeconfig", os.DevNull, "--color", d.color(), "--request-timeout", "10m"})
	if strings.Contains(line, "upgrade apply") {
		args = append(args, "--check-registry=false") // The simulated cluster has every image.
	}
	plugin, f := factory.NewRoot(genericiooptions.IOStreams{In: strings.NewReader(""), Out: &printed, ErrOut: &printed}, os.Getenv, time.Now)
	// The other commands would take half a minute to compile.
	plugin.AddCommand(status.New(f), upgrade.New(f), explain.New(f), check.New(f), history.New(f), restore.New(f, copying.Back))
	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute) // A command that waits for something that the demo does not play must end.
	defer cancel()
	factory.Execute(ctx, plugin, args)
	return printed.String()
}
