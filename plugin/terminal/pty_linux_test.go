package terminal

import (
	"bytes"
	"os"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// pseudo is a terminal of 40 columns and 5 rows: what is written to it, and how a user sees it.
func pseudo(t *testing.T) (written, seen *os.File) {
	t.Helper()
	seen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		skip.CannotRunf(t, "this machine has no pseudo terminals: %v", err)
	}
	t.Cleanup(func() { _ = seen.Close() })
	fd := int(seen.Fd())
	if err := unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	if err := unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 5, Col: 40}); err != nil {
		t.Fatal(err)
	}
	written, err = os.OpenFile("/dev/pts/"+strconv.Itoa(number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = written.Close() })
	return written, seen
}

func TestPaletteOnATerminal(t *testing.T) {
	cases := map[string]struct {
		reason      string
		when        string
		environment map[string]string
		want        string
	}{
		"Auto":    {reason: "A user sees colours.", when: Auto, want: "\x1b[32mx\x1b[0m"},
		"NoColor": {reason: "NO_COLOR turns them off.", when: Auto, environment: map[string]string{"NO_COLOR": "1"}, want: "x"},
		"Dumb":    {reason: "A terminal that cannot show them gets none.", when: Auto, environment: map[string]string{"TERM": "dumb"}, want: "x"},
		"Never":   {reason: "The flag turns them off.", when: Never, want: "x"},
		"AlwaysNoColor": {
			reason: "The flag is a user's own word, and stands above the environment.",
			when:   Always, environment: map[string]string{"NO_COLOR": "1"}, want: "\x1b[32mx\x1b[0m",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			written, _ := pseudo(t)
			palette := NewPalette(tc.when, written, func(name string) string { return tc.environment[name] })
			if got := palette.Good("x"); got != tc.want {
				t.Errorf("\n%s\nwant %q, got %q", tc.reason, tc.want, got)
			}
		})
	}
}

func TestWidth(t *testing.T) {
	written, _ := pseudo(t)
	if got := [2]int{Width(written), Width(&bytes.Buffer{})}; got != [2]int{40, 0} {
		t.Errorf("want 40 columns for the terminal and 0 for a buffer, got %v", got)
	}
}
