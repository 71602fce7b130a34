package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

func init() {
	if os.Getenv("PRINT_SURFACE") != "commands" {
		return
	}
	fmt.Println("function")
	arguments.Flags(&CLI{}).VisitAll(func(flag *pflag.Flag) {
		name := "function --" + flag.Name
		fmt.Println(name, strings.NewReplacer("stringArray", "[]string", "duration", "time.Duration").Replace(flag.Value.Type()))
		fmt.Println(name, "default", strings.Replace(flag.DefValue, "m0s", "m", 1))
		if flag.Shorthand != "" {
			fmt.Println(name, "is", "-"+flag.Shorthand)
		}
		for _, variable := range flag.Annotations[arguments.Variable] {
			fmt.Println(name, "is", "$"+variable)
		}
		for _, choice := range flag.Annotations["choices"] {
			fmt.Println(name, "value", choice)
		}
	})
	os.Exit(0)
}
