package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestParse(t *testing.T) {
	for name, tc := range map[string]struct {
		arguments   []string
		environment map[string]string
		want        func(*CLI)
		err         string
	}{
		"Defaults": {want: func(*CLI) {}},
		"Environment": {
			environment: map[string]string{"CHROMA_INPUT": `{"a": "b,c"}`, "CHROMA_ALLOWED_IMAGES": "a,\n b,", "CHROMA_DEFAULT_IMAGE": ""},
			want:        func(c *CLI) { c.Input, c.AllowedImages = `{"a": "b,c"}`, []string{"a", "\n b"} },
		},
		"FlagsComeFirst": {
			arguments:   []string{"--allowed-images=a,b", "--allowed-images", "c", "--tls-certs-dir=", "-d"},
			environment: map[string]string{"CHROMA_ALLOWED_IMAGES": "d", "TLS_SERVER_CERTS_DIR": "/tls"},
			want:        func(c *CLI) { c.AllowedImages, c.Debug = []string{"a", "b", "c"}, true },
		},
		"Hook": {
			arguments: []string{"--hook-event=delete", "--hook-timeout=1s"},
			want:      func(c *CLI) { c.Hook.Event, c.Hook.Timeout = "delete", time.Second },
		},
		"WrongChoice": {arguments: []string{"--checks=off"}, err: `--checks must be one of ["Enabled" "Disabled"], not "off"`},
		"UnknownFlag": {arguments: []string{"--secure"}, err: "unknown flag: --secure: see --help"},
		"Argument":    {arguments: []string{"--insecure", "false"}, err: "unexpected argument false: see --help"},
	} {
		t.Run(name, func(t *testing.T) {
			for variable, value := range tc.environment {
				t.Setenv(variable, value)
			}
			got, err := parse(tc.arguments)
			if tc.want == nil {
				if fmt.Sprint(err) != tc.err {
					t.Errorf("want the error %s, got %v", tc.err, err)
				}
				return
			}
			want := CLI{
				Address: ":9443", MetricsAddress: ":8080", MaxRecvMessageSize: 64, Checks: "Enabled",
				Hook: Hook{Values: "{}", Timeout: 4 * time.Minute},
			}
			tc.want(&want)
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Errorf("%v: -want, +got:\n%s", err, diff)
			}
		})
	}
}
