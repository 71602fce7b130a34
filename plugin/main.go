// The plugin kubectl chroma, for go build ./plugin. The copies that users have of examples/ci/check-chroma.sh build this folder.
// For go install, see the folder kubectl-chroma.
package main

import "github.com/function-chroma/function-chroma/plugin/cmd/root"

func main() { root.Main() }
