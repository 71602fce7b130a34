package releases

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A manual has the text of each page and example for users, by its path. A release promises only what its manual shows.
type manual map[string]string

func (t tree) manual() (manual, error) {
	source, pages := os.DirFS(t.source), manual{}
	for _, root := range []string{"README.md", "docs/start", "docs/guides", "docs/concepts", "docs/reference", folderExamples} {
		err := fs.WalkDir(source, root, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := fs.ReadFile(source, name)
			pages[name] = string(text)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return pages, nil
}

// shows says whether the manual has the subject of a line of a surface.
func (m manual) shows(line string) bool {
	switch words := strings.Fields(line); words[0] {
	case programPlugin:
		return m.showsCommand(words)
	case programFunction:
		return len(words) > 1 && m.has(words[1]) || strings.Contains(line, "$") && m.has(line[strings.Index(line, "$")+1:])
	case "annotation", "label", "reason", "condition":
		return m.has(words[1])
	case "make": // All other targets are for contributors.
		command := regexp.MustCompile("(?m)(^ +|`)make( [a-z-]+)* " + regexp.QuoteMeta(words[1]) + "[\\s`]")
		return command.MatchString(m["README.md"] + m["docs/start/tutorial.md"] + m["docs/start/install.md"])
	}
	// The reference is generated from the kinds, the documents and the exit codes, and the manual promises all metrics and Go names.
	return true
}

// showsCommand says whether a command of the plugin has a page, and whether this page has the flag of the line.
func (m manual) showsCommand(words []string) bool {
	command, flag := words[1:], ""
	if at := slices.IndexFunc(command, func(word string) bool { return strings.HasPrefix(word, "--") }); at >= 0 {
		command, flag = command[:at], command[at]
	}
	command = slices.DeleteFunc(slices.Clone(command), func(word string) bool { return word == strings.TrimSpace(requires) })
	page, found := m[path.Join("docs/reference/commands", strings.Join(append([]string{"kubectl_chroma"}, command...), "_")+".md")]
	// For the flags of all commands, the manual refers to the output of kubectl chroma options.
	return found && (flag == "" || len(command) == 0 || regexp.MustCompile(`(?m)^ +(-\w, )?`+flag+`[ \[]`).MatchString(page))
}

// has says whether any page has a name as a whole word.
func (m manual) has(name string) bool {
	word := regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(name) + `($|[^\w-])`)
	for _, text := range m {
		if strings.Contains(text, name) && word.MatchString(text) {
			return true
		}
	}
	return false
}
