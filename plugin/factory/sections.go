package factory

import (
	"slices"
	"strconv"

	"github.com/spf13/pflag"
)

// annotationSection has the position and the title of a flag's section.
const annotationSection = "section"

// A Section of the help lists flags that belong together.
type Section struct {
	Title string
	Flags []string
}

// Arrange flags in sections. The help shows the other flags first.
func Arrange(flags *pflag.FlagSet, sections ...Section) {
	for i, section := range sections {
		for _, name := range section.Flags {
			if err := flags.SetAnnotation(name, annotationSection, []string{strconv.Itoa(i), section.Title}); err != nil {
				panic(err) // Each command is built at each start, so every test finds a wrong name.
			}
		}
	}
}

// Sections of the visible flags. The first has the title Flags if some flags are in no section.
func Sections(flags *pflag.FlagSet) (sections []Section) {
	var all []*pflag.Flag
	flags.VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden && flag.Name != "help" {
			all = append(all, flag)
		}
	})
	slices.SortStableFunc(all, func(a, b *pflag.Flag) int {
		return slices.Compare(a.Annotations[annotationSection], b.Annotations[annotationSection])
	})
	for _, flag := range all {
		title := "Flags"
		if place := flag.Annotations[annotationSection]; place != nil {
			title = place[1]
		}
		if len(sections) == 0 || sections[len(sections)-1].Title != title {
			sections = append(sections, Section{Title: title})
		}
		last := &sections[len(sections)-1]
		last.Flags = append(last.Flags, flag.Name)
	}
	return sections
}
