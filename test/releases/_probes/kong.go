package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"

	"github.com/alecthomas/kong"
)

func init() {
	if os.Getenv("PRINT_SURFACE") != "commands" {
		return
	}
	printCommand(filepath.Base(os.Args[0]), kong.Must(&CLI{}).Model.Node)
	os.Exit(0)
}

func printCommand(path string, of *kong.Node) {
	fmt.Println(path)
	for _, flag := range of.Flags {
		for _, name := range append([]string{flag.Name}, flag.Aliases...) {
			printValue(path, "--"+name, flag.Value)
		}
		if flag.Short != 0 {
			fmt.Println(path, "--"+flag.Name, "is", "-"+string(flag.Short))
		}
		for _, variable := range flag.Envs {
			fmt.Println(path, "--"+flag.Name, "is", "$"+variable)
		}
	}
	for i, argument := range of.Positional {
		printValue(path, fmt.Sprint("argument ", i+1), argument)
	}
	for _, below := range of.Children {
		for _, name := range append([]string{below.Name}, below.Aliases...) {
			printCommand(path+" "+name, below)
		}
	}
}

func printValue(path, name string, value *kong.Value) {
	fmt.Println(path, name, typeOf(value.Target.Type()))
	if value.Required {
		fmt.Println(path, "requires", name)
	}
	if value.HasDefault {
		fmt.Println(path, name, "default", value.Default)
	}
	if value.Enum != "" {
		for _, allowed := range value.EnumSlice() {
			fmt.Println(path, name, "value", allowed)
		}
	}
}

// typeOf a value, without the names of internal types.
func typeOf(of reflect.Type) string {
	switch {
	case of.PkgPath() == "time":
		return of.String()
	case of.Kind() == reflect.Pointer: // It accepts the same text.
		return typeOf(of.Elem())
	case of.Kind() == reflect.Slice:
		return "[]" + typeOf(of.Elem())
	case of.Kind() == reflect.Map:
		return "map[string]" + typeOf(of.Elem())
	case of.Kind() == reflect.Struct:
		return "string"
	}
	return of.Kind().String()
}
