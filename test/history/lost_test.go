package history

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestLostVolumes loses volumes with a continuous backup, and compares each restore with what the server had at the
// printed time.
func TestLostVolumes(t *testing.T) {
	t.Parallel()
	eachSeed(t, cmp.Or(os.Getenv("LOST_VOLUMES"), "4"), func(t *testing.T, seed uint64) {
		d := newDisaster(t, seed)
		d.restartPod()
		d.write()
		d.awaitSaved()
		for range pick(d.Rand, 1, 1, 1, 2) {
			d.resume()
			for range 1 + d.IntN(3) {
				d.write()
				d.disturb()
			}
			if d.IntN(4) > 0 {
				d.awaitSaved()
			}
			d.write()
			d.loseVolume()
		}
		d.writer.changes(2)
		d.ignoreRecall()
		d.server.want("after writes to the restored volume", d.writer.journal.contents())
	})
}

const (
	// untilRead is how long a busy machine can stop the agent between its look at the clock and at the database.
	untilRead = 100 * time.Millisecond
	// largestBatch is the number of entries that Chroma adds to its log with one statement.
	largestBatch = 5461
)

// A disaster is the life of a Chroma that loses its volumes. The seed decides the events, and the clock what is lost.
type disaster struct {
	*rand.Rand
	history

	pods    *pods
	server  *served
	servers *lineup
	writer  *writer
	// tenants that any volume has had.
	tenants []string
	stages  stages
	// changed is the beginning of a stage that is yet to be noted.
	changed time.Time
	// confirmed is the time until which the agent has reported all writes as saved.
	confirmed time.Time
	// promised is the time since which the log has each state.
	promised time.Time
}

func newDisaster(t *testing.T, seed uint64) *disaster {
	t.Helper()
	main := ""
	if seed%4 == 0 {
		main = server.VecturaDB
	}
	return &disaster{
		Rand: rand.New(rand.NewPCG(seed, 4)), t: t, folder: t.TempDir(), keepLog: true,
		pods: newPods(t), server: &served{}, servers: newLineup(t, main), tenants: []string{"default_tenant"},
		writer: &writer{Rand: rand.New(rand.NewPCG(seed, 5)), t: t, model: model{}, plain: true, guarded: true},
	}
}

// RoundTrip of the writer. Each change ends a stage.
func (d *disaster) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Method != http.MethodGet {
		d.noteStage()
		if strings.HasSuffix(request.URL.Path, "/tenants") {
			d.tenants = append(d.tenants, fmt.Sprint("tenant-", d.writer.names))
		}
		d.changed = time.Now()
		defer d.endStage()
	}
	return http.DefaultTransport.RoundTrip(request)
}

func (d *disaster) noteStage() {
	if !d.changed.IsZero() {
		d.stages = append(d.stages, stage{
			from: d.changed, version: d.version, journal: slices.Clone(d.writer.journal), catalog: d.server.catalog(d.tenants),
		})
		d.changed = time.Time{}
	}
}

func (d *disaster) endStage() {
	if len(d.stages) > 0 {
		d.stages[len(d.stages)-1].until = time.Now()
	}
}

func (d *disaster) log(event string) { d.t.Logf("%s: %s", clock(time.Now()), event) }

// write with pauses, so that steps fall between the requests and into them.
func (d *disaster) write() {
	w := d.writer
	for len(w.model) == 0 || len(w.model) < 4 && w.oneIn(3) {
		w.create()
	}
	for range 2 {
		if w.changes(1 + w.IntN(2)); w.oneIn(3) {
			w.redefine(pick(w.Rand, w.places()...))
		}
		time.Sleep(time.Duration(d.Int64N(int64(stepInterval / 2))))
	}
	if d.IntN(80) == 0 {
		must(d.t, w.send(d.upsert(largestBatch+50)))
	}
	if d.IntN(4) == 0 {
		nextSecond()
	}
}

// upsert returns a request, and the ID of its collection.
func (d *disaster) upsert(count int) (request, string) {
	w := d.writer
	r := request{place: pick(w.Rand, w.places()...), verb: "upsert"}
	_, collection, err := r.place.open(d.t, w.chroma)
	must(d.t, err)
	for i := range count {
		r.ids = append(r.ids, fmt.Sprint("r", i))
	}
	r.vectors = w.vectors(count, *cmp.Or(collection.Dimension, new(4)))
	return r, collection.ID
}

// disturb the backup. What is killed can stay away until the volume is lost.
func (d *disaster) disturb() {
	switch d.IntN(9) {
	case 0, 1:
		d.log("kill the store")
		d.pods.store.kill()
	case 2:
		d.log("kill the shipper")
		d.pods.shipper.kill()
	case 3:
		d.log("kill watch")
		d.killWatch()
	case 4:
		d.killServer()
	case 5:
		d.log("scheduled backup")
		d.resume()
		wait := d.pods.startJob(d.pods.backupArguments("backup", d.version)...)
		d.write()
		wait()
	case 6:
		d.log("merge the log")
		d.killWatch() // It would merge only after an hour, and must be the only program that does.
		must(d.t, compact(d.t.Context(), d.folder, 0))
		d.promised = time.Now()
		d.pods.startWatch(d.server)
	case 7:
		d.log("compact")
		d.erase = erase.Erasure{Request: fmt.Sprint(d.Uint64())}
		fallthrough
	default:
		d.restartPod()
	}
	if d.IntN(2) == 0 {
		d.writer.changes(1)
		d.resume()
	}
}

func (d *disaster) resume() {
	d.pods.startStore()
	d.pods.startWatch(d.server)
	d.pods.startShipper(d.version)
}

func (d *disaster) confirm() time.Time {
	if until := d.pods.savedUntil(); until.After(d.confirmed) {
		d.confirmed = until
	}
	return d.confirmed
}

func (d *disaster) awaitSaved() {
	d.resume()
	now := time.Now()
	d.pods.await("a step", func() bool { return d.confirm().After(now) })
	d.log("saved")
}

func (d *disaster) killWatch() {
	if d.pods.watch.running != nil {
		d.confirm()
		d.pods.watch.kill()
	}
}

// ignoreRecall of the indexes that the server has changed alone.
func (d *disaster) ignoreRecall() {
	d.server.created = map[place]bool{}
	for p := range d.writer.model {
		d.server.created[p] = true
	}
}

// killServer during a request, which is under way until the next server shows its result.
func (d *disaster) killServer() {
	d.log("kill the server")
	d.noteStage()
	r, collection := d.upsert(200)
	w, running, killed := d.writer, d.server.running, make(chan error)
	time.AfterFunc(time.Duration(d.IntN(40))*time.Millisecond, func() { killed <- running.Kill() })
	err := w.send(r, collection)
	must(d.t, <-killed)
	if d.server.needsNewPod(d.server.killAndRestart()) {
		d.log("replace the Pod for its torn index")
		d.killWatch()
		d.server.stop()
		d.server = d.open(d.folder)
		w.chroma = client.NewVia(d.server.running.URL, &http.Client{Transport: d})
	}
	if d.ignoreRecall(); err != nil && d.server.differences(r.place, w.journal.contents()[r.place]) != nil {
		w.journal = append(w.journal, r)
		w.model = w.journal.contents().vectors()
	}
	if err != nil {
		d.endStage()
	}
}

func (d *disaster) killPod() {
	d.noteStage()
	d.killWatch()
	d.server.stop()
	d.endStage()
}

// restartPod, by chance with another version or product.
func (d *disaster) restartPod() {
	d.killPod()
	before := d.version
	if d.version = d.servers.next(d.Rand, needAny); d.version != before {
		d.pods.shipper.kill() // Its arguments have the image.
	}
	d.boots -= d.IntN(2) // On the same node, the check is quick.
	d.server = d.open(d.folder)
	d.begin()
	d.resume()
}

func (d *disaster) open(folder string) *served {
	if status := d.prepare(folder); !promises(status) {
		d.t.Fatalf("want protected data, got %+v", status)
	}
	d.erase = erase.Erasure{}
	return d.serveWithAgent(folder)
}

// begin to write to a new Pod.
func (d *disaster) begin() {
	d.writer.use(d.server, d.version, d.servers)
	d.writer.chroma = client.NewVia(d.server.running.URL, &http.Client{Transport: d})
	d.changed, d.promised = time.Now(), time.Now()
}

// loseVolume, and go on with the restored one.
func (d *disaster) loseVolume() {
	if d.IntN(4) == 0 {
		d.awaitSaved()
	}
	d.killPod()
	d.log("lose the volume")
	must(d.t, os.RemoveAll(d.folder))
	d.pods.shipper.kill()
	d.pods.startStore()
	folder, message := d.restore()
	if empty := regexp.MustCompile(`the newest backup, (\w+), has no records`).FindStringSubmatch(message); empty != nil {
		folder, message = d.restore("--snapshot=" + empty[1]) // Only its ID chooses it.
	}
	at := d.timeOf(folder, message)
	d.restoreEarlier(at)

	possible := d.stages.between(at, at.Add(untilRead))
	if len(possible) == 0 {
		d.t.Fatalf("want a time at which a server ran, got %s", clock(at))
	}
	d.folder, d.version = folder, possible[0].version
	d.server = d.open(folder)
	possible.deletePartialFork(d.server)
	got := d.server.appliedCatalog(d.tenants)
	found, err := possible.find(d.server, got)
	must(d.t, err)
	if found.until.Before(d.confirmed) { // That is right only if the requests since then have changed nothing.
		if _, err := d.stages.between(d.confirmed, d.confirmed.Add(untilRead)).find(d.server, got); err != nil {
			d.t.Fatalf("want all writes until the confirmed %s: %v", clock(d.confirmed), err)
		}
	}
	d.t.Logf("restored a stage from %v before that time, and lost %d later ones",
		at.Sub(found.from), len(d.stages.between(found.until, time.Now()))-1)
	d.writer.journal, d.writer.model = slices.Clone(found.journal), found.journal.contents().vectors()
	d.begin()
}

func (d *disaster) restore(flags ...string) (folder, message string) {
	folder = d.t.TempDir()
	message = d.pods.startJob(append([]string{"restore", "--of=apps/demo", "--folder=" + folder}, flags...)...)()
	if strings.Contains(message, "but the server had") {
		d.t.Error("want the number of records that the server had")
	}
	return folder, message
}

// timeOf a restore. Its volume has the digits that its message leaves out.
func (d *disaster) timeOf(folder, message string) time.Time {
	restored, err := state.Read(folder)
	must(d.t, err)
	exact := restored.Copied.UTC().Format("2006-01-02T15:04:05.000")
	printed := regexp.MustCompile(`^Restored the backup \w+ of apps/demo from (\S{19,})Z`).FindStringSubmatch(message)
	if printed == nil || !strings.HasPrefix(exact, printed[1]) {
		d.t.Fatalf("want the time %s in the message", exact)
	}
	return restored.Copied
}

// restoreEarlier by chance, to a second at whose end no request was under way. Names and settings can be later ones.
func (d *disaster) restoreEarlier(last time.Time) {
	// The clock must not change what the seed decides later.
	random, ends := rand.New(rand.NewPCG(d.Uint64(), 0)), []time.Time{}
	for end := last.Truncate(time.Second); end.After(d.promised.Add(time.Second)); end = end.Add(-time.Second) {
		if then := d.stages.between(end, end); len(then) == 1 && then[0].until.Before(last) {
			ends = append(ends, end)
		}
	}
	if len(ends) == 0 || random.IntN(3) > 0 {
		return
	}
	end := pick(random, ends...)
	folder, _ := d.restore("--at=" + end.Add(-time.Second).UTC().Format(time.RFC3339))
	s, since := d.open(folder), d.stages.between(end, last.Add(untilRead))
	defer s.stop()
	got := s.appliedCatalog(d.tenants)
	must(d.t, since[0].compareRecords(s, got))
	must(d.t, since.compareDefinitions(got))
}
