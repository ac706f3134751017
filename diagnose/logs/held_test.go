package logs_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// wrapAnywhere breaks a text after so many characters, as a terminal does.
func wrapAnywhere(s string, width int) []string {
	var out []string
	for r := []rune(s); len(r) > 0; {
		n := min(width, len(r))
		out, r = append(out, string(r[:n])), r[n:]
	}
	return out
}

// wrapWords breaks a text between words, as people and mail programs do.
func wrapWords(s string, width int) []string {
	var out []string
	line := ""
	for _, w := range strings.Fields(s) {
		if line != "" && len(line)+1+len(w) > width {
			out, line = append(out, line), ""
		}
		line = strings.TrimSpace(line + " " + w)
	}
	return append(out, line)
}

// pasted are the ways in which a line comes out of something that wraps.
var pasted = map[string]func(line string, width int) (whole, wrapped string){
	"terminal": func(s string, width int) (string, string) {
		s = "2031-03-01 10:00:05,120 WARN " + s
		return s, strings.Join(wrapAnywhere(s, width), "\n")
	},
	"ticket": func(s string, width int) (string, string) {
		s = "[2031-03-01 10:00:05,120] WARN " + s
		return s, "    " + strings.Join(wrapWords(s, width), "\n    ")
	},
	"mail": func(s string, width int) (string, string) {
		s = "2031-03-01 10:00:05,120 WARN " + s
		return s, "> " + strings.Join(wrapWords(s, width), "\n> ")
	},
	"article": func(s string, width int) (string, string) { return s, strings.Join(wrapWords(s, width), "\n") },
	"kubectl": func(s string, width int) (string, string) {
		s = "2031-03-01T10:00:06.000000001Z [2031-03-01T10:00:05,120][WARN ] " + s
		return s, strings.Join(wrapAnywhere(s, width), "\r\n")
	},
	"json": func(s string, width int) (string, string) {
		raw, _ := json.Marshal(map[string]string{"@timestamp": "2031-03-01T10:00:05.120Z", "level": "WARN", "message": s})
		return string(raw), strings.Join(wrapAnywhere(string(raw), width), "\n")
	},
	"csv": func(s string, width int) (string, string) {
		s = `"2031-03-01T10:00:05.120Z","pod-1","` + strings.ReplaceAll(s, `"`, `""`) + `"`
		return s, strings.Join(wrapWords(s, width), "\n")
	},
}

// told is what a finding says, without how it was written.
func told(f diagnose.LogFinding) diagnose.LogFinding {
	f.Source, f.Line, f.LastLine, f.Place = "", 0, 0, diagnose.LogPlace{}
	f.Pattern, f.Marks = strings.ToLower(f.Pattern), diagnose.LogMarks{}
	return f
}

// stride leaves out widths that another line tries.
const stride = 19

// A wrapped line says what it says in one piece, whatever wrapped it and how wide it is.
func TestWrappedLines(t *testing.T) {
	tried := 0
	for i, line := range knownLines(t) {
		for name, form := range pasted {
			if !sample.Has(name+line, 10) {
				continue
			}
			for width := 40 + i%stride; width <= 200; width += stride {
				whole, wrapped := form(line, width)
				if !strings.Contains(wrapped, "\n") {
					break
				}
				want, got := read(t, whole+"\n").Findings, read(t, wrapped+"\n").Findings
				tried++
				if len(want) != 1 {
					t.Fatalf("%s: %d findings in one line: %s", name, len(want), whole)
				}
				if len(got) != 1 || !reflect.DeepEqual(told(got[0]), told(want[0])) {
					t.Errorf("%s at %d:\n%s\ngot  %s\nwant %s", name, width, wrapped, brief(got), brief(want))
				}
			}
		}
	}

	if tried == 0 {
		t.Error("no line was long enough to be wrapped")
	}
}

func brief(all []diagnose.LogFinding) string {
	var out []string
	for _, f := range all {
		f = told(f)
		out = append(out, fmt.Sprintf("%s by %s group=%s client=%s member=%s instance=%s reason=%s %d-%d %s", f.Kind, f.By, f.Group, f.Client, f.Member, f.Instance, f.Reason, f.Low, f.High, f.First.Format("15:04:05.000")))
	}
	return strings.Join(out, " | ")
}

// knownLines are messages without what a logger puts around them.
func knownLines(t *testing.T) []string {
	seen := map[string]bool{}
	var out []string
	for _, c := range logCases {
		for line := range strings.Lines(c.log) {
			line = strings.TrimSpace(line)
			i := strings.Index(line, "[Consumer ")
			if i < 0 {
				i = strings.Index(line, "[GroupCoordinator ")
			}
			if i < 0 || strings.HasPrefix(line, "{") || len(read(t, line[i:]+"\n").Findings) != 1 {
				continue
			}
			if line = line[i:]; !seen[line] {
				seen[line], out = true, append(out, line)
			}
		}
	}
	return out
}

func TestLinesOfDifferentOriginsAreNotJoined(t *testing.T) {
	const (
		maxPoll = "%4|1930381500.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 9ms: leaving group\n"
		expired = "[2031-03-04 09:05:20,000] INFO [GroupCoordinator 1]: Member m-1-0c3d in group mail has failed, removing it from the group\n"
	)

	for _, prefix := range []struct{ client, broker string }{{"[pod/mailer-0/app] ", "[pod/kafka-0/kafka] "}, {"mailer.log:", "server.log:"}} {
		_, evidence := classify(t, prefix.client+maxPoll+prefix.broker+expired)

		found := evidence.LogText.Findings
		if len(found) != 2 || found[0].Kind != diagnose.LogPollTimeout || found[1].Kind != diagnose.LogMemberFailed || found[1].Client != "" {
			t.Errorf("behind %q: %s", prefix.client, brief(found))
		}
	}
}

func TestAnotherPodsExceptionIsNoPartOfAnError(t *testing.T) {
	const (
		failure   = "[pod/mailer-0/app] 2031-03-04 09:05:00,000 ERROR the invoice can't be sent\n"
		exception = "[pod/%s/app] Caused by: org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [mail]\n"
	)

	for pod, want := range map[string]int{"mailer-0": 1, "audit-0": 2} {
		if _, evidence := classify(t, failure+fmt.Sprintf(exception, pod)); len(evidence.LogText.Findings) != want {
			t.Errorf("from %s: %s", pod, brief(evidence.LogText.Findings))
		}
	}
}
