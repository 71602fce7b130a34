package report

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"runtime/debug"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// collector writes a report. What it cannot read becomes a note.
type collector struct {
	client *cluster.Client
	view   *live.View
	zip    *zip.Writer
	notes  []string
}

func (c *collector) note(err error) {
	if err != nil && !slices.Contains(c.notes, err.Error()) {
		c.notes = append(c.notes, err.Error())
	}
}

func (c *collector) collect(ctx context.Context, to io.Writer, logs bool) error {
	c.zip = zip.NewWriter(to)
	version := ""
	if info, ok := debug.ReadBuildInfo(); ok {
		version = info.String()
	}
	text, document, err := status.Report(c.view)
	if err != nil {
		return err
	}
	err = errors.Join(c.file("version.txt", []byte(version)), c.file("status.txt", text), c.file("status.yaml", document))
	secrets, objects := c.secrets(ctx), c.objects()
	pods := slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool { return o.GetKind() != cluster.Pod().Kind })
	for _, folder := range []struct {
		name    string
		objects []*unstructured.Unstructured
	}{{"objects", objects}, {"surroundings", c.surroundings(ctx, pods)}, {"crossplane", c.crossplane(ctx)}} {
		for _, object := range folder.objects {
			name := strings.ToLower(object.GetKind()) + "-" + object.GetName() + ".yaml"
			err = errors.Join(err, c.document(path.Join(folder.name, name), secrets.object(object).Object))
		}
	}
	if logs && secrets.unknown {
		c.note(errors.New("the report contains no logs: servers log their credentials, and the Secrets with them cannot be read"))
	} else if logs {
		for _, log := range c.logs(ctx, pods) {
			err = errors.Join(err, c.file(log.name, []byte(secrets.text(string(log.content)))))
		}
	}
	if len(c.notes) > 0 {
		err = errors.Join(err, c.file("notes.txt", []byte(strings.Join(c.notes, "\n")+"\n")))
	}
	return errors.Join(err, c.zip.Close())
}

func (c *collector) file(name string, content []byte) error {
	writer, err := c.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: c.view.Now.UTC()})
	if err != nil {
		return fmt.Errorf("cannot add %s: %w", name, err)
	}
	_, err = writer.Write(content)
	return err
}

func (c *collector) document(name string, value any) error {
	text, err := yaml.Marshal(value)
	if err != nil {
		return fmt.Errorf("cannot encode %s: %w", name, err)
	}
	return c.file(name, text)
}
