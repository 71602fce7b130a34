package history

import (
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
)

// A dropped collection, with the requests that it got.
type dropped struct {
	request

	journal journal
	// kept says that only today's agent has run since, and has kept the log.
	kept bool
}

func hasPlace(all []chromadb.Collection, p place) bool {
	return slices.ContainsFunc(all, func(c chromadb.Collection) bool { return place(c.Tenant+"/"+c.Database+"/"+c.Name) == p })
}

// certainOfDropped says whether no request to a dropped collection was under way at the end of a second.
func (w *writer) certainOfDropped(second int64) bool {
	return !slices.ContainsFunc(w.dropped, func(d dropped) bool { return !d.journal.certain(second) || !(journal{d.request}).certain(second) })
}

// revived returns the requests of the collections that a restore has brought back, and counts the dropped ones that it has left out.
func (l *timeline) revived(at int64, done log.Rewound) (all journal, leftOut int) {
	for _, d := range l.writer.dropped {
		before := d.journal.until(at)
		existed, back := len(before) > 0 && at < d.began, hasPlace(done.Revived, d.place)
		early := back && !existed
		missing := !back && existed && d.kept && (!l.editedCopy || !hasPlace(done.Lost, d.place))
		if early || missing {
			if at >= d.began || !l.undated[d.place] || len(before.contents()[d.place]) > 0 {
				l.t.Fatalf("want the deleted %s at %d: %t, got %+v", d.place, at, existed, done)
			}
			excuseUndatedCollection.use(l.t)
		}
		switch {
		case back:
			l.t.Log("revived", d.place)
			all = append(append(all, request{place: d.place, verb: "create"}), before...)
		case hasPlace(done.LeftOut, d.place):
			leftOut++
		}
	}
	return all, leftOut
}
