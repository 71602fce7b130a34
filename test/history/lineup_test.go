package history

import (
	"cmp"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// versionOf a server, as the agent is told. A version that the table lacks passes for the newest known one of its product. So the histories
// show whether it has that format.
func versionOf(t *testing.T, number string) compatibility.Version {
	t.Helper()
	product := v1alpha1.ProductChroma
	if wanted, _, image := server.Requested(); server.IsVecturaDB(number) || number == wanted && strings.Contains(image, "vecturadb") {
		product = v1alpha1.ProductVecturaDB
	}
	version, err := compatibility.ParseVersion(product, number)
	must(t, err)
	for _, format := range slices.Backward(compatibility.Formats()) {
		if all := format.Versions(); !version.Known() && all[0].Product == product {
			return all[len(all)-1]
		}
	}
	return version
}

func migrationsOf(t *testing.T, version string) compatibility.Migrations {
	t.Helper()
	return versionOf(t, version).Format().Migrations
}

func hasLists(t *testing.T, version string) bool {
	t.Helper()
	return migrationsOf(t, version).Metadata >= 6
}

func hasSparse(t *testing.T, version string) bool {
	t.Helper()
	return migrationsOf(t, version).Sparse
}

func hasForks(t *testing.T, version string) bool {
	t.Helper()
	return hasSparse(t, version) && migrationsOf(t, version).System >= 12
}

func allowProductChange() compatibility.Overrides {
	return compatibility.Overrides{v1alpha1.AnnotationAllowProductChange: v1alpha1.AnnotationTrue}
}

// A lineup decides which server runs next.
type lineup struct {
	t *testing.T
	// chroma has the versions that can still run.
	chroma []string
	// main is the server that mostly runs, and runs last. Empty: only the versions of Chroma run.
	main string
	// reached says that the main server has run. Agents of earlier releases do not know its data.
	reached bool
	// last is the server that ran last.
	last string
}

func newLineup(t *testing.T, main string) *lineup {
	t.Helper()
	l := &lineup{t: t, chroma: []string{"1.1.1", "1.4.1", "1.5.8", "1.5.9"}, main: main}
	if main != "" {
		l.chroma = slices.DeleteFunc(l.chroma, func(version string) bool { return version == main || !l.allows(version, main) })
	}
	return l
}

// allows says whether the table lets one server follow another.
func (l *lineup) allows(from, to string) bool {
	last := versionOf(l.t, from)
	return compatibility.Judge(compatibility.Question{
		Data:   compatibility.Data{Versions: map[v1alpha1.Product]compatibility.Version{last.Product: last}, Last: last.Product},
		Wanted: versionOf(l.t, to), Overrides: allowProductChange(),
	}).Allowed
}

// A need of the next start.
type need int

const (
	needAny need = iota
	needChroma
	needMain
)

// next server. Without a main server, it draws exactly one number.
func (l *lineup) next(random *rand.Rand, needed need) string {
	if l.main != "" && (len(l.chroma) == 0 || needed == needMain || needed == needAny && random.IntN(3) > 0) {
		// Only the newest Chroma reads all that another product has written.
		l.chroma = slices.DeleteFunc(l.chroma, func(version string) bool { return version != "1.5.9" || !l.allows(l.main, version) })
		l.reached, l.last = true, l.main
		return l.last
	}
	l.chroma = l.chroma[random.IntN(len(l.chroma)):]
	l.last = l.chroma[0]
	return l.last
}

// returned says whether Chroma ran last, on the data of VecturaDB. Only the log then shows which sparse vectors clients have removed.
func (l *lineup) returned() bool { return l.reached && l.last != l.main }

// eachSeedWithVecturaDB runs VECTURADB_HISTORIES seeds.
func eachSeedWithVecturaDB(t *testing.T, test func(t *testing.T, seed uint64)) {
	t.Helper()
	if os.Getenv(server.VariableRequested) != "" {
		return // The other histories use that server.
	}
	eachSeed(t, cmp.Or(os.Getenv("VECTURADB_HISTORIES"), "2"), test)
}

func TestHistoriesWithVecturaDB(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	eachSeedWithVecturaDB(t, func(t *testing.T, seed uint64) { play(t, seed, server.VecturaDB).judge() })
}

func TestTimelinesWithVecturaDB(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	eachSeedWithVecturaDB(t, func(t *testing.T, seed uint64) { live(t, seed, server.VecturaDB) })
}
