package playbooks

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// hiddenDelays are the suffixes that Spring gives to retry topics with a fixed delay or an index, and one of two days.
var hiddenDelays = []string{"-retry", "-retry-0", "-retry-1", "-retry-172800000"}

// replaceInEvidence renames a topic, and all that is named after it.
func replaceInEvidence(t *testing.T, e diagnose.Evidence, old, name string) diagnose.Evidence {
	t.Helper()
	data, err := diagnose.Encode(e)
	if err == nil {
		e, err = evidencefile.Decode(bytes.ReplaceAll(data, []byte(old), []byte(name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// readWaitingRetry is Spring's reader with records that have waited for 3 minutes and some more.
func readWaitingRetry(t *testing.T, suffix string, more time.Duration) diagnose.Evidence {
	e := replaceInEvidence(t, readRecording(t, "spring-retry-topic"), "-retry-240000", suffix)
	e.At = e.At.Add(more)
	return e
}

func findPrimary(e diagnose.Evidence) diagnose.Finding {
	return rules.Classify(e, diagnose.DefaultLimits()).Primary()
}

func TestARetryTopicWithoutItsDelayWakesNobodyByWaiting(t *testing.T) {
	for _, suffix := range hiddenDelays {
		for more, want := range map[time.Duration]diagnose.Urgency{
			0: diagnose.UrgencyUnknown, 10 * time.Minute: diagnose.UrgencyUnknown, 55 * time.Minute: diagnose.UrgencyUnknown,
			time.Hour: diagnose.Today, 20 * time.Hour: diagnose.Today,
		} {
			f := findPrimary(readWaitingRetry(t, suffix, more))
			if f.Urgency != want || f.Reader.Kind != diagnose.ReaderRetry || !strings.Contains(f.Summary, "don't know its delay") {
				t.Errorf("%s, %v later: %s, want %s; kind %q: %s", suffix, more, f.Urgency, want, f.Reader.Kind, f.Summary)
			}
		}
	}
}

func TestARetryTopicForOneAttemptHasItsDelay(t *testing.T) {
	for more, want := range map[time.Duration]diagnose.Urgency{0: diagnose.UrgencyUnknown, 4 * time.Minute: diagnose.ActNow} {
		if f := findPrimary(readWaitingRetry(t, "-retry-240000-1", more)); f.Urgency != want || f.Reader.Kind != diagnose.ReaderRetry {
			t.Errorf("%v later: %s, want %s; kind %q", more, f.Urgency, want, f.Reader.Kind)
		}
	}
}

func TestARetryTopicIsKnownByItsAssignmentWhereOnlyItsSumOfLagIs(t *testing.T) {
	for suffix, want := range map[string]diagnose.Urgency{"-retry": diagnose.UrgencyUnknown, "-retry-240000": diagnose.UrgencyUnknown, "-again": diagnose.ActNow} {
		e := readWaitingRetry(t, suffix, time.Minute)
		e.Groups[0].Progress = diagnose.Group{}.Progress
		if f := findPrimary(e); f.Urgency != want {
			t.Errorf("%s: %s, want %s: %s", suffix, f.Urgency, want, f.Headline)
		}
	}
}

func TestWhatIsKnownOfARetryTopicsReaderDecides(t *testing.T) {
	leave := func(g *diagnose.Group) {
		at := g.Snapshots[0].Until
		g.Snapshots = append(g.Snapshots, diagnose.GroupSnapshot{At: at, Until: at.Add(4 * time.Minute), State: "Empty"})
		g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: at, Generation: 2})
		g.Progress.Partitions[0].Owner = ""
	}
	for name, tc := range map[string]struct {
		suffixes []string
		edit     func(*diagnose.Group)
		want     diagnose.Urgency
	}{
		"its consumer is gone":      {hiddenDelays, leave, diagnose.ActNow},
		"it is past its max_lag":    {hiddenDelays, func(g *diagnose.Group) { g.MaxLagSeconds = 300 }, diagnose.ActNow},
		"it is within its max_lag":  {hiddenDelays, func(g *diagnose.Group) { g.MaxLagSeconds = 900 }, diagnose.NothingToDo},
		"it is stated to have none": {hiddenDelays, func(g *diagnose.Group) { g.Kind = diagnose.ReaderConsumer }, diagnose.ActNow},
		"it is other software":      {hiddenDelays, func(g *diagnose.Group) { g.Snapshots[0].Assignor = "stream" }, diagnose.ActNow},
		"a suffix of its own":       {[]string{"-again", "-retrying"}, func(*diagnose.Group) {}, diagnose.ActNow},
		"and its kind is stated":    {[]string{"-again"}, func(g *diagnose.Group) { g.Kind = diagnose.ReaderRetry }, diagnose.UrgencyUnknown},
		"its main topic stands too": {hiddenDelays, func(g *diagnose.Group) {
			main := g.Progress.Partitions[0]
			main.Topic = "payments"
			g.Progress.Partitions = append(g.Progress.Partitions, main)
		}, diagnose.ActNow},
	} {
		for _, suffix := range tc.suffixes {
			e := readWaitingRetry(t, suffix, 4*time.Minute)
			tc.edit(&e.Groups[0])
			if f := findPrimary(e); f.Urgency != tc.want {
				t.Errorf("%s, %s: %s, want %s: %s", name, suffix, f.Urgency, tc.want, f.Headline)
			}
		}
	}
}
