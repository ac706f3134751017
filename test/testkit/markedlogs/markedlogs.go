// Package markedlogs plants a marker in the free text of every sample log in the repository, so that a test can look
// for an application's words in whatever the bot shows or stores.
package markedlogs

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// Marker stands for a password or a customer's data. It is too long to come up by chance in a random id.
const Marker = "zqxjvkwq"

// planted looks like each kind of thing that the reader keeps: a name, a field and a sentence.
const planted = Marker + "-4711 anna@" + Marker + ".example key=" + Marker

var (
	marker = regexp.MustCompile(`(?is).{0,80}` + Marker + `.{0,40}`)
	// stem is the beginning of the marker, which the logs with secrets have.
	stem = regexp.MustCompile(`(?i)zqx`)
)

// Find returns the first marker in a text with its surroundings, or "".
func Find(text string) string {
	if !strings.Contains(strings.ToLower(text), Marker) {
		return ""
	}
	return marker.FindString(text)
}

// Log is a sample log with the marker in it.
type Log struct {
	Name, Text string
}

// List returns every .log file in test data, and every log of the reader's cases.
func List(tb testing.TB) []Log {
	tb.Helper()

	repository := os.DirFS(evidencetest.RepoPath("."))
	var all []Log

	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		isLog := strings.Contains(name, "/testdata/") && path.Ext(name) == ".log"
		isCases := path.Dir(name) == "diagnose/logs/testdata" && path.Ext(name) == ".yaml"

		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case !isLog && !isCases:
			return nil
		}

		data, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}

		if isLog {
			all = append(all, Log{name, plant(string(data))})
			return nil
		}

		var cases []struct{ ID, Log string }
		err = yaml.Unmarshal(data, &cases)

		for _, c := range cases {
			all = append(all, Log{name + " " + c.ID, plant(c.Log)})
		}

		return err
	})
	if err != nil {
		tb.Fatal(err)
	}

	return all
}

var (
	level     = regexp.MustCompile(`\b(?:INFO|WARN|WARNING|ERROR|FATAL)\]? `)
	exception = regexp.MustCompile(`\w(?:Exception|Error): `)
	frame     = regexp.MustCompile(`^\s+(?:at |\.\.\. |File ")`)
)

// plant marks a log's lines where applications add their own text: in a logging context behind the level, at the
// start of an exception's message, and at the end. A log with secrets gets the marker in just those.
func plant(log string) string {
	if stem.MatchString(log) {
		return stem.ReplaceAllString(log, "${0}"+Marker[len("zqx"):])
	}

	var marked strings.Builder
	for line := range strings.Lines(log) {
		line = strings.TrimRight(line, "\r\n")

		switch {
		case line == "", frame.MatchString(line):
		case strings.HasSuffix(line, `"}`):
			line = strings.TrimSuffix(line, `}`) + `,"customer":"` + planted + `"}`
		case strings.HasSuffix(line, `}`):
			line = strings.Replace(line, `":"`, `":"`+planted+` `, 1)
		default:
			line = plantBehind(level, line, "[user="+planted+"] ")
			line = plantBehind(exception, line, planted+": ") + " | " + planted
		}

		marked.WriteString(line + "\n")
	}

	return marked.String()
}

func plantBehind(place *regexp.Regexp, line, text string) string {
	at := place.FindStringIndex(line)
	if at == nil {
		return line
	}

	return line[:at[1]] + text + line[at[1]:]
}
