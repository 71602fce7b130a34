package chromadb

import (
	"slices"
	"strings"
)

// keepsLayout says whether the SQL of a migration only creates or drops indexes, and creates unrelated tables. In doubt, it says no.
func keepsLayout(script string) bool {
	all, closed := statements(script)
	return closed && len(all) > 0 && !slices.ContainsFunc(all, func(s statement) bool { return !s.keepsLayout() })
}

// A statement of SQL as its words and signs, in lower case and without quotes. SQLite also takes a string for a name, so a string is a word.
type statement []string

func (s statement) keepsLayout() bool {
	switch {
	case s.begins("drop", "index"):
		return true
	case s.begins("create", "index"):
		return s.portable()
	case s.begins("create", "table"), s.begins("create", "unique", "index"): // A unique index could refuse a write of the agent.
		return s.portable() && !slices.ContainsFunc(s, usedTable)
	}
	return false
}

func (s statement) begins(words ...string) bool {
	return len(s) > len(words) && slices.Equal(s[:len(words)], words)
}

// portable says whether the agent's SQLite can evaluate the statement. Chroma adds the function regexp to its own.
func (s statement) portable() bool { return !slices.Contains(s, "regexp") }

// usedTable says whether the agent reads or writes a table, or a table of this family.
func usedTable(name string) bool {
	return slices.Contains([]string{
		"embeddings", "embedding_metadata", "embedding_metadata_array", "embeddings_queue", "embeddings_queue_config", "max_seq_id",
		"collections", "collection_metadata", "segments", "segment_metadata", "databases", "tenants", "migrations", "acquire_write",
		tableSparse, tableTerms, "collection_forks", "index_cleanup",
	}, name) || strings.HasPrefix(name, "embedding_fulltext") || strings.HasPrefix(name, ownPrefix) || strings.HasPrefix(name, "sqlite_")
}

// ownPrefix begins the name of each table and trigger of the agent.
const ownPrefix = "function_chroma_"

// statements of a script, and whether all of its quotes and comments are closed.
func statements(script string) (all []statement, closed bool) {
	var current statement
	for rest := script + "\n;"; rest != ""; {
		token, after, complete := nextToken(rest)
		switch {
		case !complete:
			return nil, false
		case rest[0] == ';' && len(current) > 0:
			all, current = append(all, current), nil
		case rest[0] != ';' && token != "":
			current = append(current, strings.ToLower(token))
		}
		rest = after
	}
	return all, true
}

// nextToken of a text that is not empty. A space or a comment gives an empty token.
func nextToken(text string) (token, rest string, complete bool) {
	switch first := text[0]; {
	case strings.HasPrefix(text, "--"):
		_, rest, complete = strings.Cut(text, "\n")
		return "", rest, complete
	case strings.HasPrefix(text, "/*"):
		_, rest, complete = strings.Cut(text[2:], "*/")
		return "", rest, complete
	case first == '[':
		return strings.Cut(text[1:], "]")
	case first == '\'', first == '"', first == '`': // A doubled quote gives two words, which hides no statement and no used table.
		return strings.Cut(text[1:], text[:1])
	case first == 0, first == '$', first == '@', first == ':', first == '#': // SQLite stops at a zero, and has other rules for parameters.
		return "", "", false
	case first <= ' ':
		return "", text[1:], true
	}
	end := max(1, strings.IndexFunc(text, func(r rune) bool { return !inWord(r) }))
	return text[:end], text[end:], true
}

func inWord(r rune) bool {
	const firstBeyondASCII = 0x80
	return r == '_' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= firstBeyondASCII
}
