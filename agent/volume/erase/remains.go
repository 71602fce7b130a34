package erase

import (
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

// remains are the places that can still have deleted data after an erasure.
type remains struct {
	collections   []chromadb.Collection
	tables, files []string
}

// sentences that name the places. Without any, the erasure is complete.
func (r remains) sentences() (all []string) {
	if len(r.files) > 0 {
		all = append(all, "These files are not Chroma's, and can have deleted data. Move or delete them: "+list(r.files))
	}
	if len(r.tables) > 0 {
		all = append(all, "These tables are not Chroma's, and can have deleted data. Empty or drop them: "+list(r.tables))
	}
	names := make([]string, len(r.collections))
	for i := range r.collections {
		names[i] = r.collections[i].Name
	}
	if len(names) > 0 {
		all = append(all, "These collections can still have deleted data. They need a repair, had an unfinished write, or have other files in their "+
			"index folder: "+list(names))
	}
	return all
}

// list the first names, and count the others. The status has little room.
func list(names []string) string {
	const most = 5
	text := fmt.Sprintf("%.100q", names[:min(most, len(names))])
	if len(names) > most {
		text += fmt.Sprintf(" and %d more", len(names)-most)
	}
	return text
}
