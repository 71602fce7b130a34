// kubectl-chroma is a kubectl plugin for Chroma and Vald on Crossplane. go install names a program after its folder, and kubectl
// finds a plugin by this name.
package main

import "github.com/function-chroma/function-chroma/plugin/cmd/root"

func main() { root.Main() }
