//go:build long

package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Whatever was asked about, errors that were there all along change nothing that is said of a
// group, and those that begin in the window nothing of a healthy one. The cases take turns with the codes.
func TestOtherClientsErrorsChangeNoGroup(t *testing.T) {
	sample.NeedsAll(t)
	var codes []string
	for _, row := range logs.ListCauses() {
		codes = append(codes, row.Codes...)
	}
	describeGroups := func(e diagnose.Evidence, onlyHealthy bool) (out []string) {
		d := Classify(e, diagnose.DefaultLimits())
		for _, f := range d.Findings {
			healthy := slices.ContainsFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == f.Subject && h.Healthy() })
			if strings.HasPrefix(f.Subject, "group ") && f.Class.Decides() && (healthy || !onlyHealthy) {
				out = append(out, f.Subject+": "+string(f.Class))
			}
		}
		return facts.Unique(out)
	}
	turn := 0
	for _, c := range evidencetest.Corpus(t) {
		if len(c.Ev.Groups) == 0 || len(c.Ev.Brokers) == 0 {
			continue
		}
		code, recent := codes[turn%len(codes)], turn/len(codes)%2 == 1
		from := c.Ev.At.Add(-time.Hour)
		if turn++; recent {
			from = c.Ev.At.Add(-time.Duration(1+turn%9) * time.Minute)
		}
		e := evidencetest.Clone(c.Ev)
		for _, request := range []string{"Fetch", "OffsetCommit", "JoinGroup"} {
			failRequests(&e, request, code, from, e.At)
		}
		if was, now := describeGroups(c.Ev, recent), describeGroups(e, recent); !slices.Equal(was, now) {
			t.Errorf("%s with %s: %v becomes %v", c.Name, code, was, now)
		}
	}
	if turn < 2*len(codes) {
		t.Errorf("%d cases for %d codes", turn, len(codes))
	}
}
