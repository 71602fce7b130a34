package repository

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/words"
)

// A Result of a restore to a time.
type Result struct {
	Snapshot catalog.Backup
	At       time.Time
	Rewound  log.Rewound
	// Lacking collections are in earlier backups only.
	Lacking    []Saved
	Unsearched []Unsearched
	// Warnings are those of the Download.
	Warnings []string
}

// Message for the termination log, of at most 2 KB. The kubelet shares 12 KB among all containers of a Pod.
func (r Result) Message() string { return r.text(r.room()) }

// room for a list, so that all lists fit into the message.
func (r Result) room() int {
	if len(r.Rewound.Revived)+len(r.Rewound.Lost)+len(r.Rewound.Unfinished) > 0 {
		return 240
	}
	return 400
}

// Details has all lists whole, and why a backup could not be searched.
func (r Result) Details() string {
	text := r.text(math.MaxInt / 2)
	for _, u := range r.Unsearched {
		if u.Cause != nil {
			text += fmt.Sprintf("\nCannot search the backup %.8s: %v", u.Snapshot, u.Cause)
		}
	}
	return text
}

// text with a number of bytes for a list.
func (r Result) text(room int) string {
	summary := []string{fmt.Sprintf("Restored the data of %s as it was at %s, from the backup %.8s.",
		r.Snapshot.Of, coverage.Text(r.At), r.Snapshot.ID)}
	// The restore reads no steps beyond the time, so with steps it has seen only some of the later writes.
	if r.Rewound.Records > 0 && r.Snapshot.Steps == nil {
		changed := words.Count(r.Rewound.Records, "record")
		summary = append(summary, "That backup has later writes to "+changed+", which are left out.")
	}
	lines := []string{strings.Join(append(summary, r.Warnings...), " ")}
	if r.Rewound.Misplaced > 0 {
		lines = append(lines, fmt.Sprintf("Warning: the clock of the node has jumped, so check the data. "+
			"The restore ends before the first write with a later time. "+
			"Writes whose time contradicts this order: %d.", r.Rewound.Misplaced))
	}
	var lacks, unsearched []string
	for i := range r.Lacking {
		lacks = append(lacks, fmt.Sprintf("%s in the backup %.8s", nameOf(&r.Lacking[i].Collection), r.Lacking[i].Snapshot))
	}
	for _, u := range r.Unsearched {
		unsearched = append(unsearched, fmt.Sprintf("%.8s", u.Snapshot))
	}
	add := func(title string, items []string, room int) {
		if len(items) > 0 {
			lines = append(lines, title+": "+list(items, room)+".")
		}
	}
	add("Deleted collections that are back on this volume", namesOf(r.Rewound.Revived), room/2)
	add("Deleted collections whose history this backup lacks", namesOf(r.Rewound.Lost), room/4)
	add("Collections left out, because they were created later", namesOf(r.Rewound.CreatedLater()), room-room/4)
	add("Forks left out, because the server was still copying them", namesOf(r.Rewound.Unfinished), room/4)
	add("Deleted collections that only earlier backups have", lacks, room+room/2)
	add("Earlier backups that were not searched for deleted collections", unsearched, room/4)
	return strings.Join(lines, "\n")
}

func namesOf(all []chromadb.Collection) (names []string) {
	for i := range all {
		names = append(names, nameOf(&all[i]))
	}
	return names
}

// nameOf a collection, with its tenant and database unless they are the defaults.
func nameOf(c *chromadb.Collection) string {
	if c.Tenant == "default_tenant" && c.Database == "default_database" {
		return strconv.Quote(c.Name)
	}
	return strconv.Quote(c.Tenant + "/" + c.Database + "/" + c.Name)
}

// list as many items as fit into a number of bytes, and count the others.
func list(items []string, room int) string {
	for i, item := range items {
		if room -= len(item) + len(", "); room < 0 {
			rest := fmt.Sprintf("%d more in the log of the container restore", len(items)-i)
			return strings.Join(append(items[:i:i], rest), ", ")
		}
	}
	return strings.Join(items, ", ")
}
