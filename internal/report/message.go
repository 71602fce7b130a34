package report

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Message is the JSON of a status within the 1,024 bytes that the function can read. It shortens the message and the list of collections.
func Message(status v1alpha1.VolumeStatus) []byte {
	const most, mostCollections, mostText = 1024, 50, 300
	if len(status.Collections) > mostCollections {
		status.Collections = append(status.Collections[:mostCollections:mostCollections], more)
	}
	for {
		text, err := json.Marshal(status)
		if err == nil && len(text) <= most {
			return text
		}
		last := len(status.Collections) - 1
		switch {
		case status.Compact != nil && (len(status.Compact.Message) > mostText/2 || last < 1 && status.Compact.Message != ""):
			status.Compact = new(*status.Compact)
			status.Compact.Message = shorten(status.Compact.Message)
		case len(status.Message) > mostText || last < 1 && status.Message != "":
			status.Message = shorten(status.Message)
		case last < 1:
			return []byte(`{"state":"` + status.State + `"}`)
		case status.Collections[last] == more:
			status.Collections = append(status.Collections[:last-1:last-1], more)
		default:
			status.Collections = append(status.Collections[:last:last], more)
		}
	}
}

// more ends a shortened text or list.
const more = "…"

// shorten a text by a quarter, at the start of a character.
func shorten(text string) string {
	const least = 40
	text = strings.TrimSuffix(text, more)
	length := len(text) * 3 / 4
	if length < least {
		return ""
	}
	for !utf8.RuneStart(text[length]) {
		length--
	}
	return text[:length] + more
}
