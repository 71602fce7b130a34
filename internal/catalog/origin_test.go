package catalog

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

func TestOwnBackupsWinOnlyIfTheyDescendFromSource(t *testing.T) {
	const own, source, doubt = "own", "source", "doubt"
	for name, tc := range map[string]struct {
		// origins has one for each earlier object with this name.
		origins []string
		then    func(s *server)
		want    string
	}{
		"FirstDay":      {nil, nil, source},
		"NextDisaster":  {[]string{"a/s"}, nil, own},
		"WithSteps":     {[]string{"a/s"}, func(s *server) { s.stepsTo(5) }, own},
		"FieldReturns":  {[]string{"a/s", ""}, nil, own},
		"Replaced":      {[]string{"a/s"}, func(s *server) { s.replace(0); s.backUp() }, own},
		"KeptItsPVC":    {[]string{"a/s", "a/s/unproven"}, nil, own},
		"NewlyNamed":    {[]string{""}, nil, source},
		"OtherSource":   {[]string{"b/s"}, nil, source},
		"EarlierSource": {[]string{"a/s", "b/s"}, nil, doubt},
		"OtherSecret":   {[]string{"a/t"}, nil, doubt},
		"NeverRestored": {[]string{"", "a/s/unproven"}, nil, doubt},
		"ReleasedAgent": {[]string{""}, func(s *server) { s.stored[0] = released(s.stored[0]) }, doubt},
		"Unreadable":    {nil, func(s *server) { s.unreadable["torn"] = true }, doubt},
		"OnlySteps":     {[]string{"a/s"}, func(s *server) { s.stepsTo(5); s.stored = s.stored[1:] }, doubt},
	} {
		s := newWorld(t).server("u", 3)
		for _, origin := range tc.origins {
			s.uid, s.origin = s.uid+"+", arguments.ParseOrigin(origin)
			s.backUp()
		}
		if tc.then != nil {
			tc.then(s)
		}
		chosen, err := s.list().ChooseDescendant(Choice{Of: "apps/demo"}, arguments.ParseOrigin("a/s"))
		got := map[string]bool{own: err == nil && chosen.Records == s.records, source: errors.Is(err, ErrNewSource)}
		if diff := cmp.Diff(map[string]bool{own: tc.want == own, source: tc.want == source}, got); diff != "" {
			t.Errorf("%s (%v): -want, +got:\n%s", name, err, diff)
		}
	}
}
