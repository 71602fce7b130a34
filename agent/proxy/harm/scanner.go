package harm

import (
	"bytes"
	"encoding/json"
)

const (
	// deepest path that the rules see. Chroma refuses JSON that is nested more deeply.
	deepest = 128
	// longestToken that the rules see whole. Each key that they know fits, also if all its letters are escaped.
	longestToken = 128
)

// A step of the path to a value: an index in a list, or a key in an object.
type step struct {
	inList bool
	index  int
	key    string
}

// The rules for one kind of body.
type rules interface {
	// see a bracket or the beginning of another value, as it is in the body. skip drops the rest of a list that has only numbers.
	see(path []step, token []byte) (skip bool)
	// harm of the whole body.
	harm() error
}

type state int

const (
	betweenTokens state = iota
	inString
	afterBackslash
	// inWord is in a number, true, false or null.
	inWord
	skippingNumbers
	ended
)

// A scanner reads JSON in parts, with constant memory. The decoder of encoding/json would keep whole strings, and read each digit of a
// vector. The scanner checks no syntax, because Chroma refuses invalid JSON itself.
type scanner struct {
	rules rules
	state state
	path  []step
	// tooDeep counts the open brackets below the deepest path.
	tooDeep    int
	token      []byte
	expectsKey bool
}

func (s *scanner) scan(part []byte) state {
	for len(part) > 0 && s.state != ended {
		switch s.state {
		case betweenTokens:
			s.begin(part[0])
			part = part[1:]
		case inString, afterBackslash:
			part = s.readString(part)
		case inWord:
			part = s.readWord(part)
		case skippingNumbers:
			end := bytes.IndexByte(part, ']')
			if end < 0 {
				return s.state
			}
			s.state, part = betweenTokens, part[end:]
		case ended:
		}
	}
	return s.state
}

func (s *scanner) begin(first byte) {
	s.token = append(s.token[:0], first)
	switch first {
	case ' ', '\t', '\r', '\n', ':':
	case '"':
		s.state = inString
	case '{', '[':
		s.open(first == '[')
	case '}', ']':
		s.close()
	case ',':
		if s.tooDeep == 0 && len(s.path) > 0 {
			last := &s.path[len(s.path)-1]
			last.index++
			s.expectsKey = !last.inList
		}
	default:
		s.state = inWord
	}
	if len(s.path) == 0 && s.state != betweenTokens {
		s.state = ended // Chroma refuses a body that begins with a word or a string, whatever follows.
	}
}

func (s *scanner) open(list bool) {
	s.show()
	if len(s.path) == deepest {
		s.tooDeep++
		return
	}
	s.path, s.expectsKey = append(s.path, step{inList: list}), !list
}

func (s *scanner) close() {
	if s.tooDeep > 0 {
		s.tooDeep--
	} else if len(s.path) > 0 {
		s.path = s.path[:len(s.path)-1]
	}
	s.expectsKey = false
	s.show()
	if len(s.path) == 0 {
		s.state = ended
	}
}

func (s *scanner) show() {
	if s.tooDeep == 0 && s.rules.see(s.path, s.token) {
		s.state = skippingNumbers
	}
}

// readString up to its next quote, and return the rest.
func (s *scanner) readString(part []byte) []byte {
	if s.state == afterBackslash {
		s.state = inString
		return s.keep(part, 1)
	}
	text, _, quoted := bytes.Cut(part, []byte{'"'})
	escapes := (len(text)-len(bytes.TrimRight(text, `\`)))%2 == 1
	if escapes {
		s.state = afterBackslash
	}
	if escapes || !quoted {
		return s.keep(part, len(text))
	}
	part, s.state = s.keep(part, len(text)+1), betweenTokens
	if s.expectsKey {
		s.path[len(s.path)-1].key, s.expectsKey = keyOf(s.token), false
	} else {
		s.show()
	}
	return part
}

// keyOf a token. It is empty if the token is too long for a key that the rules know.
func keyOf(token []byte) string {
	if len(token) == longestToken {
		return ""
	}
	if bytes.IndexByte(token, '\\') < 0 {
		return string(token[1 : len(token)-1])
	}
	var key string
	_ = json.Unmarshal(token, &key) // Chroma refuses an invalid escape.
	return key
}

func (s *scanner) readWord(part []byte) []byte {
	end := bytes.IndexAny(part, ",]} \t\r\n")
	if end < 0 {
		return s.keep(part, len(part))
	}
	part, s.state = s.keep(part, end), betweenTokens
	s.show()
	return part
}

// keep the first bytes of a part in the token, and return the others.
func (s *scanner) keep(part []byte, first int) []byte {
	s.token = append(s.token, part[:min(first, longestToken-len(s.token))]...)
	return part[first:]
}
