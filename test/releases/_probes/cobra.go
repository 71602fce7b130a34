package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	command "github.com/function-chroma/function-chroma/plugin/cmd/root"
)

func init() {
	if os.Getenv("PRINT_SURFACE") != "commands" {
		return
	}
	root := command.New(genericiooptions.NewTestIOStreamsDiscard(), os.Getenv, time.Now)
	root.InitDefaultHelpCmd()
	printCommand("plugin", root)
	os.Exit(0)
}

// An alias has the same lines as a command, so each can replace the other.
func printCommand(path string, of *cobra.Command) {
	fmt.Println(path)
	printFlag := func(flag *pflag.Flag) {
		if of.HasParent() && flag == of.Root().PersistentFlags().Lookup(flag.Name) {
			return
		}
		// These types also take one string each time that the flag is given.
		fmt.Println(path, "--"+flag.Name, strings.NewReplacer("func", "string", "stringArray", "string").Replace(flag.Value.Type()))
		if flag.Shorthand != "" {
			fmt.Println(path, "--"+flag.Name, "is", "-"+flag.Shorthand)
		}
		if len(flag.Annotations[cobra.BashCompOneRequiredFlag]) > 0 {
			fmt.Println(path, "requires", "--"+flag.Name)
		}
	}
	of.LocalFlags().VisitAll(printFlag)
	of.InheritedFlags().VisitAll(printFlag)
	for _, below := range of.Commands() {
		for _, name := range append([]string{below.Name()}, below.Aliases...) {
			printCommand(path+" "+name, below)
		}
	}
}
