package filter

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
)

// longestCondition that is corrected. A longer one has no numbers, or more than SQLite accepts.
const longestCondition = 512 << 10

// Corrected returns the body of a request with filters that the server answers rightly. All other bytes stay, also
// those of invalid JSON. It holds only one condition in memory, so the body can have any size.
func (s Server) Corrected(body io.Reader) io.Reader { return &correcting{server: s, body: body} }

// correcting looks for conditions: objects in a field "where" or "where_document" whose key is no operator like $and.
type correcting struct {
	server Server
	body   io.Reader
	err    error
	// ready can be returned, and held is the beginning of what may be a condition.
	ready bytes.Buffer
	held  []byte

	inString, escaped bool
	// last is the beginning of the last string. It suffices to tell these fields from others, however they are escaped.
	last []byte
	// depth counts the open objects. The others are the depths of the open filter and of the held object, or 0.
	depth, filterDepth, heldDepth int
	inWhereDocument               bool
}

func (c *correcting) Read(part []byte) (int, error) {
	for c.ready.Len() == 0 && c.err == nil && len(part) > 0 {
		var n int
		n, c.err = c.body.Read(part)
		for _, character := range part[:n] {
			c.see(character)
		}
		if errors.Is(c.err, io.EOF) {
			c.release()
		}
	}
	if c.ready.Len() == 0 {
		return 0, c.err
	}
	return c.ready.Read(part)
}

func (c *correcting) see(character byte) {
	if character == '{' && !c.inString {
		c.open()
	}
	if c.heldDepth == 0 {
		c.ready.WriteByte(character)
	} else if c.held = append(c.held, character); len(c.held) > longestCondition {
		c.release()
	}
	switch {
	case c.inString:
		c.seeInString(character)
	case character == '"':
		c.inString, c.last = true, append(c.last[:0], character)
	case character == '}':
		c.close()
	}
}

func (c *correcting) seeInString(character byte) {
	const longestKey = len(`""`) + len(`\u0077`)*len("where_document")
	if len(c.last) < longestKey {
		c.last = append(c.last, character)
	}
	c.inString, c.escaped = c.escaped || character != '"', !c.escaped && character == '\\'
	if !c.inString && c.depth == c.heldDepth && (c.lastIs("$and") || c.lastIs("$or")) && bytes.Count(c.held, []byte(`"`)) == 2 {
		c.release()
	}
}

func (c *correcting) lastIs(key string) bool {
	text, err := jsontext.AppendUnquote(nil, c.last)
	return err == nil && string(text) == key
}

func (c *correcting) open() {
	if c.depth++; c.filterDepth == 0 && (c.lastIs("where") || c.lastIs("where_document")) {
		c.filterDepth, c.inWhereDocument = c.depth, !c.lastIs("where")
	}
	if c.filterDepth != 0 && c.heldDepth == 0 {
		c.heldDepth = c.depth
	}
}

func (c *correcting) close() {
	if c.heldDepth != 0 && c.depth == c.heldDepth {
		c.held = append(c.held[:0], c.server.corrected(string(c.held), c.inWhereDocument)...)
		c.release()
	}
	if c.depth == c.filterDepth {
		c.filterDepth = 0
	}
	c.depth, c.last = c.depth-1, c.last[:0]
}

// release the held bytes as they are.
func (c *correcting) release() {
	c.ready.Write(c.held)
	c.held, c.heldDepth = c.held[:0], 0
}
