//go:build tools

package applications

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func oldPython(version string) string {
	return filepath.Join(os.Getenv("OLD_PYTHONS"), version, "bin", "python")
}

func runFolders(t *testing.T, python string, arguments ...string) {
	t.Helper()
	if output, err := exec.CommandContext(t.Context(), python, append([]string{"folders.py"}, arguments...)...).CombinedOutput(); err != nil {
		t.Fatalf("%s %v: %v: %s", python, arguments, err, output)
	}
}

func TestExactSearchInFoldersOfEachVersion(t *testing.T) {
	for _, version := range []string{"0.4.24", "0.5.23", "0.6.3", "1.0.21"} {
		t.Run(version, func(t *testing.T) {
			folder, s, metrics := t.TempDir(), newSite(t, false), server.FreeAddress(t)
			runFolders(t, oldPython(version), "write", folder, "2000", "2000")
			defer s.startPod(t, folder, "", "--address="+metrics)()
			await(t, "the proxy", func() bool { return client.New("http://"+s.proxy).Heartbeat(t.Context()) == nil })
			_, port, _ := net.SplitHostPort(s.proxy)
			runFolders(t, os.Getenv("PYTHON"), "search", strconv.Itoa(s.port), port)
			if agent, server := filteredSearches(t, metrics); agent != 10 || server != 0 {
				t.Errorf("want 10 answers from the agent, got %d, and %d from the server", agent, server)
			}
		})
	}
}

// filteredSearches counts who has answered them.
func filteredSearches(t *testing.T, metrics string) (agent, server int) {
	t.Helper()
	response, err := http.Get("http://" + metrics + "/metrics") //nolint:noctx // The test ends the agent.
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	of := func(who string) int {
		count, _ := strconv.Atoi(string(regexp.MustCompile(`searches_total{by="` + who + `"} (\d+)`).FindSubmatch(text)[1]))
		return count
	}
	return of("agent"), of("server")
}

func TestFoldersOfEachVersionKeepTheirAnswers(t *testing.T) {
	for _, version := range []string{"0.4.24", "0.5.23", "0.6.3", "1.0.21"} {
		t.Run(version, func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			serve := func(folder string) (api *chromaapi.Server, port string) {
				running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: folder})
				address, _ := url.Parse(running.URL)
				return chromaapi.New(chromaapi.Config{URL: running.URL}), address.Port()
			}
			folder, backup := t.TempDir(), t.TempDir()
			// With more than 1,000 records, a collection has index files.
			runFolders(t, oldPython(version), "write", folder, "1200")
			source, sourcePort := serve(folder)

			copied, port := serve(t.TempDir())
			_, err := transfer.Run(t.Context(), source, copied, transfer.Options{}, nil)
			must(err)
			runFolders(t, os.Getenv("PYTHON"), "compare", sourcePort, port)

			saved, err := archive.Save(t.Context(), source, backup, nil)
			must(errors.Join(err, saved.Report.Err()))
			opened, err := archive.Open(backup)
			must(err)
			restored, port := serve(t.TempDir())
			report, err := opened.Restore(t.Context(), restored, transfer.Options{})
			must(errors.Join(err, report.Err()))
			runFolders(t, os.Getenv("PYTHON"), "compare", sourcePort, port)
		})
	}
}
