package chromaapi

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// SurveyBackup finds what a collection has that today's servers of its kind would refuse in a restore.
func (*Server) SurveyBackup(collection transfer.Collection) transfer.Survey {
	survey := &backupSurvey{distributed: collection.Distributed}
	invalid := func(name string) bool { return name != "" && !validName(name) }
	if utf8.RuneCountInString(collection.Tenant) < 3 || invalid(collection.Database) || invalid(collection.Name) {
		survey.warnings = append(survey.warnings, "Chroma no longer accepts this name, so a restore needs another one.")
	}
	if keys := refusedKeys(collection.Metadata); keys != "" {
		survey.warnings = append(survey.warnings, fmt.Sprintf("A restore refuses the collection, which has %s.", keys))
	}
	return survey
}

type backupSurvey struct {
	distributed bool
	warnings    []string
	// record is the warning about the first record that does not fit.
	record []string
}

func (s *backupSurvey) Add(record transfer.Record) {
	what := refusedKeys(record.Metadata)
	if s.distributed {
		what = cmp.Or(unindexable(record), what)
	}
	if what != "" && s.record == nil {
		s.record = []string{fmt.Sprintf("A restore leaves out records like %.100q, which has %s.", record.ID, what)}
	}
}

func (s *backupSurvey) Warnings() []string { return slices.Concat(s.warnings, s.record) }
