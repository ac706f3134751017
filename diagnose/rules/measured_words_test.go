package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// keepSamples drops the brokers' samples outside [from, to].
func keepSamples(e *diagnose.Evidence, from, to time.Time) {
	isOutside := func(sample diagnose.Sample) bool { return sample.T.Before(from) || sample.T.After(to) }

	for _, broker := range e.Brokers {
		for _, metric := range broker.Signals {
			for i, series := range metric.Series {
				metric.Series[i].Samples = slices.DeleteFunc(series.Samples, isOutside)
			}
		}
	}
}

func wantCitation(t *testing.T, citations []diagnose.Citation, want string) {
	t.Helper()

	var values []string
	for _, citation := range citations {
		values = append(values, citation.Value)
	}

	if !slices.ContainsFunc(values, func(value string) bool { return strings.HasSuffix(value, want) }) {
		t.Errorf("no citation ends with %q: %q", want, values)
	}
}

func deriveFacts(e diagnose.Evidence) *facts.Facts {
	sorted := e.Sorted()
	return facts.New(&sorted, diagnose.DefaultLimits())
}

func TestCacheCitationsSpanTheirSamples(t *testing.T) {
	for name, want := range map[string]string{
		"sessions-disabled/slots-0": "0 sessions in the cache for 5 min",
		"cache-thrash/waves":        "FETCH_SESSION_ID_NOT_FOUND in 5 min",
	} {
		e := evidencetest.CaseNamed(t, name)
		e.At = deriveFacts(e).BrokersAsked()[0].Scrapes.Last()
		keepSamples(&e, e.At.Add(-5*time.Minute), e.At)

		wantCitation(t, Classify(e, diagnose.DefaultLimits()).Primary().Citations, want)
	}
}

func TestOldSessionsAreNotCountedAgainstNewSlots(t *testing.T) {
	shrinkCache := func(broker *diagnose.Broker) { broker.Slots.Value = "8" }

	finding := askAbout(shrinkCache, thrashing(time.Minute, 4)).Primary()

	wantCitation(t, finding.Citations, "64 sessions in the cache earlier; it has 8 slots now")
}

func TestErrorsThatEndedAreCitedWithTheirEnd(t *testing.T) {
	for lasted, want := range map[time.Duration]string{
		time.Hour:        "has rejected somebody's Fetch requests with CORRUPT_MESSAGE since ",
		2 * time.Minute:  "broker 1 rejected somebody's Fetch requests with CORRUPT_MESSAGE from ",
		10 * time.Second: "broker 1 rejected somebody's Fetch requests with CORRUPT_MESSAGE around ",
	} {
		e := evidencetest.CaseNamed(t, "sessions-disabled/slots-0")
		onset := e.At.Add(-5 * time.Minute)
		failRequests(&e, "Fetch", "CORRUPT_MESSAGE", onset, onset.Add(lasted))

		got := citeErrorsSince(deriveFacts(e), onset, []diagnose.Finding{{}})

		if len(got) != 1 || !strings.Contains(got[0].Value, want) {
			t.Errorf("errors for %v are cited as %v, want %q", lasted, got, want)
		}
	}
}

func TestLagSaysHowManyPartitionsLackAnOffset(t *testing.T) {
	e, _ := stalledGroup(t, false)
	partitions := e.Groups[0].Progress.Partitions
	for i := range partitions {
		partitions[i].Committed = -1
	}

	f := deriveFacts(e)

	wantCitation(t, citeGroup(f, f.GroupsAsked()[0]), "; "+say.Count(len(partitions))+" partitions have no committed offset")
}

func TestTroubleBeginsNoEarlierThanItsMemberJoined(t *testing.T) {
	d := Classify(evidencetest.CaseNamed(t, "join-sync-race/heartbeat-only"), diagnose.DefaultLimits())
	finding := d.Primary()
	joined := changelog.ReadTime(finding, "first_joined_at")

	// A member that never syncs may be evicted at its session timeout, long before its rebalance timeout.
	timeout := slices.IndexFunc(finding.Facts, func(fact diagnose.Fact) bool { return fact.Name == "rebalance_timeout_seconds" })
	finding.Facts[timeout].Number = time.Hour.Seconds()

	if onset := changelog.FindOnset(d); joined.IsZero() || !onset.Equal(joined) {
		t.Errorf("the trouble began at %v, and the member joined at %v", onset, joined)
	}
}

func TestAStormDoesNotSayHowLongItsPausesAre(t *testing.T) {
	finding := Classify(evidencetest.CaseNamed(t, "rebalance-storm/same-members"), diagnose.DefaultLimits()).Primary()

	wantWords(t, finding, "All its consumers stop reading during each rebalance.")
}

func TestARestartWithoutErrorCountersTellsWhatTheCacheShows(t *testing.T) {
	for _, errorName := range []diagnose.ErrorName{"", "FETCH_SESSION_ID_NOT_FOUND"} {
		askForError := func(e *diagnose.Evidence) { e.ErrorName = errorName }

		finding := classifyRecording(t, "restart-without-error-counters", askForError).Primary()

		wantWords(t, finding, "emptied its fetch session cache", "has room", "evicted nothing", "ErrorsPerSec isn't exported")
		if finding.Class != diagnose.Undecided || strings.Contains(finding.Summary, "broker metrics") {
			t.Errorf("asked about %q: %s: %s", errorName, finding.Class, finding.Summary)
		}
	}
}

func TestAnUnseenFreezeIsAboutItsGroup(t *testing.T) {
	e := evidencetest.CaseNamed(t, "coordinator-trouble/spared")
	e.Metrics.Status = diagnose.StatusTimeout

	f := groups.NewMembership(deriveFacts(e))
	subject := facts.OfGroup(e.Target.Group)

	if !judgeAll(f, allRules(f)).hasAnswer(diagnose.CoordinatorTrouble, subject, diagnose.Unknown) {
		t.Errorf("coordinator trouble isn't left open for %s", subject)
	}
}
