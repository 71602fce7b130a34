package releases

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// fileObjects has the objects that a release stored in a real cluster, with their managed fields, as a List in JSON.
const fileObjects = "objects.json.gz"

// WriteObjects into the folder of a release.
func WriteObjects(folder string, list []byte) error {
	packed := &bytes.Buffer{}
	writer := gzip.NewWriter(packed)
	_, err := writer.Write(list)
	if err = errors.Join(err, writer.Close(), os.MkdirAll(folder, 0o755)); err != nil {
		return fmt.Errorf("cannot write the objects: %w", err)
	}
	return os.WriteFile(filepath.Join(folder, fileObjects), packed.Bytes(), 0o644)
}

// ReadObjects from the folder of a release.
func ReadObjects(folder string) ([]*unstructured.Unstructured, error) {
	packed, err := os.ReadFile(filepath.Join(folder, fileObjects))
	if err != nil {
		return nil, err
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("cannot read the objects in %s: %w", folder, err)
	}
	text, err := io.ReadAll(reader)
	list := &unstructured.UnstructuredList{}
	if err = errors.Join(err, list.UnmarshalJSON(text)); err != nil {
		return nil, fmt.Errorf("cannot read the objects in %s: %w", folder, err)
	}
	objects := make([]*unstructured.Unstructured, len(list.Items))
	for i := range list.Items {
		objects[i] = &list.Items[i]
	}
	return objects, nil
}
