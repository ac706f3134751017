package rules

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// failRequests makes every broker with metrics reject a request a second between two moments.
func failRequests(e *diagnose.Evidence, request, code string, from, until time.Time) {
	sorted := e.Sorted()
	for _, b := range facts.New(&sorted, diagnose.DefaultLimits()).Brokers {
		s := diagnose.Series{Labels: map[string]string{"request": request, "error": code, "version": "added"}}
		for _, at := range b.Scrapes.Times {
			since := timeline.Later(from, b.Scrapes.StartBy(at))
			s.Samples = append(s.Samples, diagnose.Sample{T: at, V: max(0, timeline.Earlier(at, until).Sub(since).Seconds())})
		}
		if i := slices.IndexFunc(e.Brokers, func(x diagnose.Broker) bool { return x.ID == b.ID }); len(s.Samples) > 0 {
			signals := e.Brokers[i].Signals
			signals[diagnose.SignalRequestErrors] = diagnose.Metric{Reading: synthetic.Ok("prometheus"), Series: append(slices.Clip(signals[diagnose.SignalRequestErrors].Series), s)}
		}
	}
}

func TestRejectedWritesDoNotExplainFailingFetches(t *testing.T) {
	b := synthetic.Stable(1)
	b.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalWritesRefused: {{At: synthetic.Ago(2 * time.Minute), N: 40}}}
	e := synthetic.World(b).Evidence()
	failRequests(&e, "Fetch", "CORRUPT_MESSAGE", e.At.Add(-5*time.Minute), e.At)
	var got []diagnose.Class
	for _, f := range Classify(e, diagnose.DefaultLimits()).Findings {
		got = append(got, f.Class)
	}
	if want := []diagnose.Class{diagnose.WritesRejected, diagnose.Undecided}; !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
}

// stalledGroup has one consumer, which stays a member. Unless partly, it stops in all partitions at once.
func stalledGroup(t *testing.T, partly bool) (e diagnose.Evidence, since time.Time) {
	e = evidencetest.CaseNamed(t, "stuck-partition/live-old-timestamps")
	parts := e.Groups[0].Progress.Partitions
	for i := 1; i < len(parts) && !partly; i++ {
		parts[i] = parts[0]
		parts[i].Partition = int32(i)
	}
	return e, parts[0].Still
}

func TestAnErrorGoesToTheGroupThatItFits(t *testing.T) {
	const denied, m, none = "TOPIC_AUTHORIZATION_FAILED", time.Minute, diagnose.Class("")
	for _, c := range []struct {
		name, request, code string
		from, until         time.Duration // after the stall
		partly              bool
		want                diagnose.Class
	}{
		{"it retries a denied fetch", "Fetch", denied, 0, time.Hour, false, diagnose.AccessDenied},
		{"denied later", "Fetch", denied, 3 * m, time.Hour, false, none},
		{"denied before", "Fetch", denied, -3 * m, time.Hour, false, none},
		{"denied only for a moment", "Fetch", denied, 0, 10 * time.Second, false, none},
		{"it reads the topic's other partitions", "Fetch", denied, 0, time.Hour, true, none},
		{"a producer is denied", "Produce", denied, 0, time.Hour, false, none},
		{"its members have joined", "JoinGroup", "INCONSISTENT_GROUP_PROTOCOL", 0, time.Hour, false, none},
		{"a codec that it lacks", "Fetch", "UNSUPPORTED_COMPRESSION_TYPE", 0, time.Hour, false, diagnose.ClientMisconfigured},
		{"one partition is stuck", "Fetch", "UNSUPPORTED_COMPRESSION_TYPE", 0, time.Hour, true, none},
		{"its commits are too large", "OffsetCommit", "OFFSET_METADATA_TOO_LARGE", 0, time.Hour, false, diagnose.RequestFailed},
		{"a routine error that lasts", "OffsetFetch", "UNSTABLE_OFFSET_COMMIT", 0, time.Hour, false, diagnose.RequestFailed},
		{"a code of a later release", "Fetch", "NOT_YET_INVENTED", 0, time.Hour, false, diagnose.RequestFailed},
	} {
		e, since := stalledGroup(t, c.partly)
		want := cmp.Or(c.want, Classify(e, diagnose.DefaultLimits()).Primary().Class)
		failRequests(&e, c.request, c.code, since.Add(c.from), since.Add(c.until))
		f := Classify(e, diagnose.DefaultLimits()).Primary()
		if checkFinding(t, e, f); f.Class != want || c.want != none && f.Confidence == diagnose.Confirmed {
			t.Errorf("%s: %s, %s (%s), want %s", c.name, f.Class, f.Confidence, f.Headline, want)
		}
	}
}

func TestAnErrorThatFitsSeveralGroupsIsACandidate(t *testing.T) {
	e, since := stalledGroup(t, false)
	alone := Classify(e, diagnose.DefaultLimits()).Primary().Class
	failRequests(&e, "Fetch", "TOPIC_AUTHORIZATION_FAILED", since, e.At)
	e.Basics.Unread = []diagnose.UnreadGroup{{Group: "payouts", Waiting: 100, Left: since}}
	all := Classify(e, diagnose.DefaultLimits()).Findings
	named := slices.ContainsFunc(all, func(f diagnose.Finding) bool {
		return f.Class == diagnose.AccessDenied && strings.Contains(f.Headline, "payouts")
	})
	if all[0].Class != alone || !named {
		t.Errorf("%+v", all)
	}
}
