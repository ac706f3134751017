package main

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Every known line means the same when a terminal breaks it anywhere, or a mail between
// words. Each line tries other widths.
func TestWrapped(t *testing.T) {
	sample.SkipLong(t)
	read := func(s string) []diagnose.LogFinding {
		out, err := logs.Read(strings.NewReader(s+"\n"), logs.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return out.Findings
	}
	i, all, wrong := 0, 0, 0
	for line := range strings.Lines(lines) {
		f := strings.Split(strings.TrimSpace(line), "\t")
		whole := "2031-03-01 10:00:05,120 WARN " + example(f[0], f[3])
		want := read(whole)
		if len(want) != 1 {
			continue
		}
		if i++; !sample.Has(line, 10) {
			continue
		}
		for width := 40 + i%23; width < min(200, len(whole)); width += 23 {
			for _, wrapped := range []string{anywhere(whole, width), "> " + strings.ReplaceAll(words(whole, width), "\n", "\n> ")} {
				all++
				if got := read(wrapped); len(got) != 1 || got[0].Kind != want[0].Kind || got[0].Group != want[0].Group || !got[0].First.Equal(want[0].First) {
					if wrong++; wrong <= 5 {
						t.Logf("width %d: want %s of %q, got %+v\n%s", width, want[0].Kind, want[0].Group, got, wrapped)
					}
				}
			}
		}
	}
	t.Logf("%d of %d wrapped lines are misread", wrong, all)
	if wrong*100 > all {
		t.Errorf("%d of %d wrapped lines are misread, more than one of a hundred", wrong, all)
	}
}

func anywhere(s string, width int) string {
	var out []string
	for len(s) > width {
		out, s = append(out, s[:width]), s[width:]
	}
	return strings.Join(append(out, s), "\n")
}

func words(s string, width int) string {
	var b strings.Builder
	n := 0
	for _, w := range strings.Fields(s) {
		switch {
		case n > 0 && n+1+len(w) > width:
			b.WriteString("\n")
			n = 0
		case n > 0:
			b.WriteString(" ")
			n++
		}
		b.WriteString(w)
		n += len(w)
	}
	return b.String()
}
