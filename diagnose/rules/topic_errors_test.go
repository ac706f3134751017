package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// Brokers have rejected writes for 3 minutes, and the question is about a topic.
func TestRejectedWriteLeadsOnlyWhereItIsTheTopics(t *testing.T) {
	type writes = diagnose.TopicWrites
	const large, denied, epoch = "MESSAGE_TOO_LARGE", "TOPIC_AUTHORIZATION_FAILED", "INVALID_PRODUCER_EPOCH"
	const maybe, other = ", maybe for another topic", ", for another topic"
	read := diagnose.Reading{Status: diagnose.StatusOK}
	for name, c := range map[string]struct {
		code   string
		meters writes
		silent time.Duration
		alert  string
		leads  diagnose.Class
		// beside ends the error's headline where nothing ties it to the topic.
		beside string
		green  bool
	}{
		"written, no meters":        {code: large, leads: diagnose.Quiet, beside: maybe},
		"written, not metered":      {code: epoch, meters: writes{MetersReading: read, Accepted: true}, leads: diagnose.Quiet, beside: maybe},
		"written, denied":           {code: denied, meters: writes{MetersReading: read, Accepted: true}, leads: diagnose.Quiet, beside: maybe},
		"written, ruled out":        {code: large, meters: writes{MetersReading: read, Accepted: true}, leads: diagnose.Quiet, beside: other, green: true},
		"written, and counted":      {code: large, meters: writes{MetersReading: read, Accepted: true, Rejected: true, Oversized: true}, leads: diagnose.WritesRejected},
		"counted as failed":         {code: epoch, meters: writes{MetersReading: read, Accepted: true, Rejected: true, Failed: true}, leads: diagnose.WritesRejected},
		"stopped earlier":           {code: large, silent: 9 * time.Minute, leads: diagnose.TopicSilent, beside: maybe},
		"stopped earlier, denied":   {code: denied, meters: writes{MetersReading: read}, silent: 9 * time.Minute, leads: diagnose.TopicSilent, beside: maybe},
		"stopped as it began":       {code: denied, meters: writes{MetersReading: read}, silent: 3 * time.Minute, leads: diagnose.AccessDenied},
		"stopped then, ruled out":   {code: large, meters: writes{MetersReading: read}, silent: 3 * time.Minute, leads: diagnose.TopicSilent, beside: other},
		"alert on missing writes":   {code: large, silent: 9 * time.Minute, alert: "rate(kafka_server_brokertopicmetrics_messagesin_total[2m]) == 0", leads: diagnose.TopicSilent, beside: maybe},
		"alert on its failed write": {code: large, alert: "rate(kafka_server_brokertopicmetrics_failedproducerequests_total[5m]) > 0", leads: diagnose.WritesRejected},
	} {
		e := evidencetest.Clone(evidencetest.CaseNamed(t, "writes-rejected/two-producers-fence"))
		e.Groups, e.Survey = nil, diagnose.Survey{Groups: 1}                                                   // a reader that its offsets have cleared
		for _, signal := range []diagnose.Signal{diagnose.SignalWritesRefused, diagnose.SignalRequestErrors} { // without the recorded errors
			e.Brokers[0].Signals[signal] = diagnose.Metric{Reading: read}
		}
		w := c.meters
		w.Reading, w.First, w.Last = read, e.At.Add(-time.Hour), e.At.Add(-c.silent)
		e.Basics.Activity.Writes = w
		failRequests(&e, "Produce", c.code, e.At.Add(-3*time.Minute), e.At)
		if c.alert != "" {
			fireAlertOn(c.alert)(&e)
		}
		d := Classify(e, diagnose.DefaultLimits())
		if f := d.Primary(); f.Class != c.leads || (f.Urgency == diagnose.NothingToDo) != c.green {
			t.Errorf("%s: %v leads with %q (%s), want %s", name, evidencetest.Verdicts(d), f.Headline, f.Urgency, c.leads)
		}
		isError := func(f diagnose.Finding) bool {
			return strings.HasSuffix(f.Headline, c.code+c.beside) && f.Aside == (c.beside != "")
		}
		if !slices.ContainsFunc(d.Findings, isError) {
			t.Errorf("%s: no error ends in %q: %v", name, c.beside, evidencetest.Verdicts(d))
		}
	}
}

// Two producers fence each other, while the broker rejects other clients' writes and joins.
func TestFallingWritesTieAnErrorToATopic(t *testing.T) {
	e := evidencetest.Clone(evidencetest.CaseNamed(t, "writes-rejected/two-producers-fence"))
	if f := Classify(e, diagnose.DefaultLimits()).Primary(); !strings.HasSuffix(f.Headline, "INVALID_PRODUCER_EPOCH") {
		t.Errorf("as its writes fell: %q", f.Headline)
	}
	g := &e.Groups[0]
	for i := range g.History.Commits { // the same pace throughout
		g.History.Commits[i].Offset = g.Progress.Partitions[0].End - int64(e.At.Sub(g.History.Commits[i].At).Seconds())
	}
	d := Classify(e, diagnose.DefaultLimits())
	if f := d.Primary(); strings.HasPrefix(f.Subject, "broker") || f.Urgency == diagnose.NothingToDo {
		t.Errorf("with steady writes: %v leads with %q (%s)", evidencetest.Verdicts(d), f.Headline, f.Urgency)
	}
}
