package copying

import (
	"net/url"
	"testing"
)

// The address of a side is printed, and becomes an argument of a Job. So it must never have a place for a secret.
func FuzzAddress(f *testing.F) {
	for _, seed := range []string{
		"demo", "apps/demo", "http://a:8000/b", "https://u:p@a", "http://a?t=1", "http://a#t", "http://u:p%40a", "HTTP://[::1]", "a://", "/",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, argument string) {
		s := &side{role: "source"}
		if s.parseAddress(argument) != nil {
			if s.url != nil || s.name != "" {
				t.Errorf("%q is refused, but left %+v", argument, s)
			}
			return
		}
		if (s.url == nil) == (s.name == "") {
			t.Fatalf("%q: want either a name or a URL, got %+v", argument, s)
		}
		if s.url == nil {
			return
		}
		again, err := url.Parse(s.String())
		if err != nil || again.User != nil || again.RawQuery != "" || again.Fragment != "" || again.Host != s.url.Host {
			t.Errorf("%q becomes %q: %v", argument, s, err)
		}
	})
}
