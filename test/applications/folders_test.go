//go:build tools

package applications

import (
	"errors"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/server"
)

func TestFoldersOfEachVersionKeepTheirAnswers(t *testing.T) {
	for _, version := range []string{"0.4.24", "0.5.23", "0.6.3", "1.0.21"} {
		t.Run(version, func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			python := func(program string, arguments ...string) {
				t.Helper()
				if output, err := exec.CommandContext(t.Context(), program, arguments...).CombinedOutput(); err != nil {
					t.Fatalf("%s %v: %v: %s", program, arguments, err, output)
				}
			}
			serve := func(folder string) (api *chromaapi.Server, port string) {
				running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: folder})
				address, _ := url.Parse(running.URL)
				return chromaapi.New(chromaapi.Config{URL: running.URL}), address.Port()
			}
			folder, backup := t.TempDir(), t.TempDir()
			// With more than 1,000 records, a collection has index files.
			python(filepath.Join(os.Getenv("OLD_PYTHONS"), version, "bin", "python"), "folders.py", "write", folder, "1200")
			source, sourcePort := serve(folder)

			copied, port := serve(t.TempDir())
			_, err := transfer.Run(t.Context(), source, copied, transfer.Options{}, nil)
			must(err)
			python(os.Getenv("PYTHON"), "folders.py", "compare", sourcePort, port)

			saved, err := archive.Save(t.Context(), source, backup, nil)
			must(errors.Join(err, saved.Report.Err()))
			opened, err := archive.Open(backup)
			must(err)
			restored, port := serve(t.TempDir())
			report, err := opened.Restore(t.Context(), restored, transfer.Options{})
			must(errors.Join(err, report.Err()))
			python(os.Getenv("PYTHON"), "folders.py", "compare", sourcePort, port)
		})
	}
}
