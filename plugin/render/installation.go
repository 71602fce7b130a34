package render

import (
	"fmt"
	"reflect"

	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/manifest/inputfile"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// InputHelp explains --input in the help of a command.
const InputHelp = `If your installation has settings, like a mirror for images, name them with --input: the file of install --input, or the values of
the Helm chart. Without --input, the command takes them from the output of install, if it is among the files. As in a cluster, each
section of a Composition's Input, like images, replaces that whole section of the installation.`

// readInput reads the settings of the installation from the file of --input.
func (s *Cluster) readInput(f *Files) error {
	if f.input == "" {
		return nil
	}
	with, err := inputfile.Read(f.Stdin, f.input)
	if err != nil {
		return err
	}
	s.installation.input = with.Settings()
	s.installation.source, s.claims = "--input "+f.input, s.claims || with.Claims
	return nil
}

// findInstallation takes the settings from the output of install among the objects, unless --input has named them.
func (s *Cluster) findInstallation(objects []manifest.Object) error {
	if s.installation.source != "" {
		return nil
	}
	for _, object := range objects {
		encoded := inputfile.EncodedInput(object.Unstructured)
		if encoded == "" {
			continue
		}
		input, err := settings.DecodeInput(encoded)
		if err == nil {
			_, err = settings.Parse(input, preview.Offline())
		}
		switch {
		case err != nil:
			return fmt.Errorf("%s: %s", object, manifest.MaskCredentials(err.Error()))
		case s.installation.source == "":
			s.installation = composition{source: object.Source, input: input}
		case !reflect.DeepEqual(input, s.installation.input):
			s.assumef(object, "", "these settings differ from those in %s, which the result uses. Choose with --input.", s.installation.source)
		}
	}
	return nil
}

// environment of the function, with the settings of the installation.
func (s *Cluster) environment() settings.Environment {
	out := preview.Offline()
	out.Input = s.installation.input
	return out
}
