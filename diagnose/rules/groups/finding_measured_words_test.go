package groups

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func readFirstLoss(t *testing.T, name string, change func(*diagnose.Evidence)) *loss {
	t.Helper()

	evidence := evidencetest.CaseNamed(t, name).Sorted()
	change(&evidence)
	membership := NewMembership(facts.New(&evidence, diagnose.DefaultLimits()))

	return membership.History(membership.GroupsAsked()[0]).losses[0]
}

func TestNoErrorIsClaimedOnlyUpToTheLastScrape(t *testing.T) {
	askLater := func(e *diagnose.Evidence) { e.At = e.At.Add(20 * time.Second) }
	lost := readFirstLoss(t, "poll-interval/away", askLater)

	scraped := lost.history.coordinator().Scrapes.Last().Sub(lost.droppedAfter)
	want := "no UNKNOWN_MEMBER_ID at broker 2 in the " + say.Span(scraped) + " after " + say.Clock(lost.droppedAfter)

	if got := lost.checkOldIDUse().cite.Value; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAWaitOfUnknownLengthHasNoFigure(t *testing.T) {
	dropRecords := func(e *diagnose.Evidence) { e.Groups[0].History = diagnose.GroupHistory{} }
	lost := readFirstLoss(t, "rebalance-timeout/away", dropRecords)

	for _, cause := range []lossCause{rebalanceTimeout, sickLeader} {
		if got := cause.describeWait(lost); !strings.Contains(got, " waited for the") {
			t.Errorf("%s: %q", cause.Class, got)
		}
	}
}
