package restic

import (
	"strings"
	"testing"
)

func TestMessageHasNoCredentials(t *testing.T) {
	environment := []string{"AWS_SECRET_ACCESS_KEY=s3cret", "RESTIC_PASSWORD=horse", "HOME=/root", "EMPTY_TOKEN="}
	problems := []byte("warning\n" +
		`{"message_type":"exit_error","code":1,"message":"Fatal: s3cret and horse in /root: Get \"https://a.example.org/b?restype=c&sig=aBc%3D\": EOF\nmore"}` + "\n")
	if got, want := withoutCredentials(message(problems), environment), `*** and *** in /root: Get "https://a.example.org/b?***": EOF`; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

// TestMissingBucketIsNamed although restic was interrupted while it repeated the request.
func TestMissingBucketIsNamed(t *testing.T) {
	const problems = `Stat(<config/>) returned error, retrying after 1.3s: Stat: The specified bucket does not exist.
signal terminated received, cleaning up
{"message_type":"exit_error","code":130,"message":"Fatal: unable to open config file: context canceled\ns3:http://s3.example.org/backups/a"}
`
	if got, want := message([]byte(problems)), "Stat: The specified bucket does not exist."; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestDamagedLockNamesItsFix(t *testing.T) {
	const text = "invalid lock file: LoadRaw(<lock/1a2b3c4d5e>): invalid data returned"
	err := &Failure{Command: "backup", Code: 1, Message: text, original: text}
	if IsBadFile(err) || !strings.Contains(err.Error(), "restic unlock --remove-all") {
		t.Errorf("want the command, and no new full backup, got %t: %v", IsBadFile(err), err)
	}
}
