package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// saveFiles writes files in an encoding, with Windows line ends, and changes to their folder.
func saveFiles(t *testing.T, as encoding.Encoding, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		data, err := as.NewEncoder().Bytes([]byte(strings.ReplaceAll(text, "\n", "\r\n")))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestFilesAsWindowsSavesThem(t *testing.T) {
	sample.SkipLong(t)
	overlay, err := os.ReadFile("../../playbooks/data/stray-commits.yaml")
	if err != nil {
		t.Fatal(err)
	}
	saved := evidence(t, "quiet/broker")
	recording, err := diagnose.Encode(saved)
	if err != nil {
		t.Fatal(err)
	}
	for _, as := range sample.Every(2, []encoding.Encoding{unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM)}) {
		saveFiles(t, as, map[string]string{
			"c.yaml": fine + "playbooks_dir: own\n", "token": "xoxb-1\n", "own/a.yaml": string(overlay), "e.json": string(recording),
			"http.yaml": fine + "alertmanager: {url: 'http://127.0.0.1:1', http_client: {authorization: {credentials_file: token}}}\n",
			"piped":     "spring:\n  kafka.consumer.max-poll-records: 0\n",
			"deep.yaml": "clusters: " + strings.Repeat("[", 9000) + strings.Repeat("]", 9000),
		})
		for args, want := range map[string]string{
			"check config c.yaml":    "fine, 1 cluster",
			"check config http.yaml": "token starts with a byte order mark",
			"check config deep.yaml": "nests more than 100 levels",
			"lint deep.yaml":         "nests more than 100 levels",
			"lint piped":             "piped:2:3: error",
		} {
			if r := cli(t, nil, []string{"SLACK_APP_TOKEN=xapp-1"}, strings.Fields(args)...); !strings.Contains(r.stdout+r.stderr, want) {
				t.Errorf("%v: %s: %+v", as, args, r)
			}
		}
		if tokens, err := config.ReadTokens([]string{"token"}); err != nil || tokens[0] != "xoxb-1" {
			t.Errorf("%v: another token, or %v", as, err)
		}
		if e, err := loadEvidence("e.json"); err != nil || !e.At.Equal(saved.At) {
			t.Errorf("%v: evidence of %v, %v", as, e.At, err)
		}
	}
}

func TestLogsFlagTakesSeveralFiles(t *testing.T) {
	saveFiles(t, encoding.Nop, map[string]string{"a.log": pollLog, "b.log": strings.ReplaceAll(pollLog, "fraud", "refunds")})
	want := cliStdin(t, "", "diagnose", "-v", "--logs", "a.log", "--logs", "b.log")
	for _, args := range []string{"diagnose --logs a.log b.log -v", "diagnose -v --logs=*.log"} {
		if r := cliStdin(t, "", strings.Fields(args)...); r != want || !strings.Contains(r.stdout, "refunds") {
			t.Errorf("%s: %+v", args, r)
		}
	}
	if r := cliStdin(t, "", "diagnose", "--logs", "a.log", "fraud"); !strings.Contains(r.stderr, "Understood as group fraud") {
		t.Errorf("%+v", r)
	}
}

func TestPastedTimes(t *testing.T) {
	want := time.Date(2026, 11, 30, 15, 4, 0, 0, time.UTC)
	for _, s := range []string{
		"2026-11-30 15:04 UTC", "15:04:00 UTC", "Mon 30 Nov 15:04", "2026-11-30T15:04", "2026-11-30T15:04:00.000Z", "[2026-11-30 15:04:00,000]",
		"2026-11-30 16:04 CET", "2026-11-30T20:34:00+0530", "2026-11-30 07:04:00 -0800 PST", "2026-11-30T16:04+01:00[Europe/Berlin]",
		"2026/11/30 17:04 GMT+2", "Nov 30, 2026 @ 15:04:00.000", "Nov 30, 2026, 3:04\u202fpm", "30.11.2026 15:04", "1796051040", "1796051040000",
		"Mon Nov 30 15:04:00 UTC 2026", "Mon Nov 30 04:04:00 PM CET 2026", "Mon Nov 30 15:04:00 2026", "November 30, 2026 3:04 PM",
	} {
		if got, err := parseMoment(s, now); err != nil || !got.Equal(want) {
			t.Errorf("%s: %v, %v", s, got, err)
		}
	}
	for s, why := range map[string]string{"2026-11-30 15:04 IST": "ambiguous", "03/04/2026 15:04": "wants", "2026-02-30 15:04": "wants", "42": "wants"} {
		if _, err := parseMoment(s, now); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", s, err)
		}
	}
}

// Every time in RFC 3339 means what it means to package time.
func FuzzParseMoment(f *testing.F) {
	f.Add("2026-11-30T15:04:05.25-03:30")
	f.Add("Nov 30, 2026 @ 3:04 PM CET")
	f.Fuzz(func(t *testing.T, s string) {
		got, err := parseMoment(s, now)
		if want, bad := time.Parse(time.RFC3339, s); bad == nil && want.Year() > 0 && want.Format(time.RFC3339Nano) == s && !got.Equal(want) {
			t.Fatalf("%v, %v; want %v", got, err, want)
		}
	})
}
