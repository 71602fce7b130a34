//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A chromaVictim is a Chroma of any mode, with two tenants.
type chromaVictim struct {
	*disaster

	// service is that for clients, and backdoor the one that shows a restore of records. Empty: it restores files.
	service, backdoor string
	data              dataset.Data
	limitedToken      string
	random            dataset.Generator
}

func newChromaVictim(d *disaster, service string) *chromaVictim {
	c := &chromaVictim{disaster: d, service: service, data: dataset.Generate(1, 300, dataset.Abilities{})}
	c.random.Rand, d.victim = rand.New(rand.NewPCG(2, 0)), c
	return c
}

// newSingleNodeVictim has its own StorageClass, so that other tests cannot take the volumes for later days.
func newSingleNodeVictim(t *testing.T, port string, volumes int, more map[string]any) *chromaVictim {
	t.Helper()
	c := newChromaVictim(newDisaster(newScene(t, 0), kindChroma, "demo", port), "demo-rw")
	c.makeClass(c.namespace, "10Gi", volumes)
	c.secret("tokens", map[string]any{"admin": adminToken})
	c.keepSecrets("tokens")
	c.files = append(c.files, manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "1Gi", "storageClass": c.namespace}
		maps.Copy(spec, protectedSpec())
		maps.Copy(spec, more)
	}))
	return c
}

func protectedSpec() values.Values {
	return values.Values{"backup": restoringBackup()}.With("access.tokensSecret.name", "tokens")
}

// via returns a client of a Service. It looks up the address for each request, as the Service comes and goes.
func (c *chromaVictim) via(service, token string) *client.Client {
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		found, err := c.get(ctx, kindService, c.namespace, service)
		if found == nil {
			return nil, errors.Join(errors.New("no Service "+service), err)
		}
		address, _, _ := unstructured.NestedString(found.Object, "spec", "clusterIP")
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		return c.node.DialContext(ctx, network, address+":8000")
	}
	transport := withToken{&http.Transport{DialContext: dial, DisableKeepAlives: true}, token}
	return client.NewVia("http://"+service, &http.Client{Transport: transport, Timeout: 2 * time.Minute})
}

func (c *chromaVictim) admin() *client.Client { return c.via(c.service, adminToken) }

func (c *chromaVictim) writeData() {
	c.chromaCommand(fine, "token", "create", "demo", "shop", "--tenant=acme", "--database=shop", "--secret=shop")
	c.limitedToken = c.kubectl("get", "secret", "shop", "-o", `go-template={{index .data "CHROMA_TOKEN" | base64decode}}`)
	c.keepSecrets("demo-limited-tokens")
	c.must(c.data.Load(c.Context(), c.admin()))
}

func (c *chromaVictim) hasData() {
	c.Helper()
	c.wantData(c.admin(), c.data)
	limited := c.via(c.service, c.limitedToken)
	own, err := limited.In("acme", "shop").Collections(c.Context())
	_, foreign := limited.Collections(c.Context())
	_, wrong := c.via(c.service, "wrong").Collections(c.Context())
	got := []int{len(own), statusOfAnswer(foreign), statusOfAnswer(wrong)}
	if diff := cmp.Diff([]int{1, http.StatusForbidden, http.StatusUnauthorized}, got); diff != "" {
		c.Errorf("the collections of a limited token (%v), another tenant, a wrong token: -want, +got:\n%s", err, diff)
	}
}

// count returns -1 if the server lacks the collection.
func (c *chromaVictim) count(service string, place dataset.Place) (count int, err error) {
	server := c.via(service, adminToken)
	path, err := dataset.Path(c.Context(), server, place)
	if err == nil {
		err = server.Call(c.Context(), http.MethodGet, path+"/count", nil, &count)
	}
	if statusOfAnswer(err) == http.StatusNotFound {
		return -1, nil
	}
	return count, err
}

func (c *chromaVictim) watchClients() (stop func()) {
	var answered atomic.Bool
	end := c.meanwhile(func() error {
		for place, collection := range c.data {
			count, err := c.count(c.service, place)
			if err != nil {
				break
			}
			if answered.Store(true); count != len(collection.Records) {
				return fmt.Errorf("a client sees %d of %d records in %v", count, len(collection.Records), place)
			}
		}
		return nil
	})
	return func() {
		c.wait("an answer for the client", patience, func() (string, bool) { return "none", answered.Load() })
		end()
	}
}

func (c *chromaVictim) isHalfFilled() (string, bool) {
	if c.backdoor == "" {
		folder := filepath.Join(c.node.Folder(), "volumes", c.pvc("demo").Spec.VolumeName)
		_, download := os.Stat(filepath.Join(folder, ".restore"))
		_, database := os.Stat(filepath.Join(folder, "chroma.sqlite3"))
		return fmt.Sprintf("download %t, database %t", download == nil, database == nil), download == nil && database != nil
	}
	sum := 0
	for place := range c.data {
		count, err := c.count(c.backdoor, place)
		if err != nil {
			return err.Error(), false
		}
		sum += max(0, count)
	}
	return fmt.Sprintf("%d of %d records", sum, c.data.Records()), sum > 0 && sum < c.data.Records()
}

func (c *chromaVictim) killServer() {
	pods := "--selector=app in (rust-frontend-service, rust-log-service)"
	if c.backdoor == "" {
		pods = chroma.PodName("demo")
	}
	c.says(c.kubectl("delete", "pods", pods, "--grace-period=1"), "deleted")
}

func (c *chromaVictim) loseRecords() (undo func()) {
	plain := dataset.Default("plain")
	all := c.data[plain].Records
	ids := slices.Sorted(maps.Keys(all))
	before, written := all[ids[0]], c.random.Records(1, 8)
	written[ids[0]] = c.random.Record(8)
	c.must(dataset.Delete(c.Context(), c.admin(), plain, ids...))
	c.must(dataset.Write(c.Context(), c.admin(), plain, "add", written))
	maps.Copy(all, written)
	return func() { all[ids[0]] = before }
}

// dropCollection makes the data differ from each backup.
func (c *chromaVictim) dropCollection() {
	c.must(c.admin().DeleteCollection(c.Context(), "plain"))
	delete(c.data, dataset.Default("plain"))
}

func (c *chromaVictim) losePVC() {
	volume := c.pvc("demo").Spec.VolumeName
	c.kubectl("delete", "pvc/demo-1", "pod/demo-1", "--wait=false")
	c.waitReason("ServerReady", "PVCLost")
	c.refill(volume)
}

// refill runs the command that the status prints for a lost volume.
func (c *chromaVictim) refill(volume string) {
	identity := func() string {
		return c.kubectl("get", "chroma/demo", "service/demo-rw", "pv/"+volume, "-o", "jsonpath={.items[*].metadata.uid}")
	}
	before, status := identity(), c.showStatus(unhealthy)
	c.comesBack(func() { c.says(c.obey(fine, status, "restore", "--yes"), "All writes after") })
	if diff := cmp.Diff(before, identity()); diff != "" {
		c.Errorf("the Chroma, its Service and the old volume: -before, +after:\n%s", diff)
	}
	c.says(c.kubectl("get", "pv", volume), "Retain Released")
}
