// Command metrics-server is metrics-server without its OpenAPI documents. They need older Kubernetes libraries than the
// other tools have, and compiling those would take minutes.
package main

import (
	"errors"
	"log"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/metrics-server/cmd/metrics-server/app/options"
)

func main() {
	settings := options.NewOptions()
	for _, flags := range settings.Flags().FlagSets {
		pflag.CommandLine.AddFlagSet(flags)
	}
	pflag.Parse()
	log.Fatal(serve(settings))
}

func serve(settings *options.Options) error {
	if err := errors.Join(settings.Validate()...); err != nil {
		return err
	}
	config, err := settings.ServerConfig()
	if err != nil {
		return err
	}
	config.Apiserver.SkipOpenAPIInstallation = true
	config.Apiserver.OpenAPIV3Config.IgnorePrefixes = []string{"/"}
	server, err := config.Complete()
	if err != nil {
		return err
	}
	return server.RunUntil(wait.NeverStop)
}
