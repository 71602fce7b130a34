// The plugin kubectl chroma, for go build ./plugin. For go install, see the folder kubectl-chroma.
package main

import "github.com/function-chroma/function-chroma/plugin/cmd/root"

func main() { root.Main() }
