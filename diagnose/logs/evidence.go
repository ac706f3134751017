package logs

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// minWindow and maxWindow bound the span that log text is judged over.
const (
	minWindow = 10 * time.Minute
	maxWindow = 24 * time.Hour
)

// Evidence wraps log text as evidence of its own: no cluster, no metrics. It
// speaks for the last stamp in the text, or for now where there is none.
func Evidence(t diagnose.LogText, now time.Time) diagnose.Evidence {
	at := t.To
	if at.IsZero() {
		at = now
	}

	window := min(max(t.To.Sub(t.From), minWindow), maxWindow)
	skipped := diagnose.Reading{Status: diagnose.StatusSkipped, Error: "only log text was given"}
	e := diagnose.Evidence{
		Schema: diagnose.SchemaVersion, At: at.UTC(), WindowSeconds: int(window.Seconds()),
		Cluster:       diagnose.Cluster{Reading: skipped, ControllerID: -1},
		Metrics:       diagnose.MetricsSource{Reading: skipped},
		GroupsReading: skipped, Watcher: diagnose.Watcher{Reading: skipped}, ClientsReading: skipped, Pods: skipped,
	}

	Attach(&e, t, "log text")
	return e
}

// Join returns what two texts say together, as if the second had been read after the first.
func Join(first, second diagnose.LogText) diagnose.LogText {
	joined := diagnose.LogText{
		Lines: first.Lines + second.Lines, Bytes: first.Bytes + second.Bytes,
		Recognised: first.Recognised + second.Recognised, Dropped: first.Dropped + second.Dropped,
		Groups: max(first.Groups, second.Groups), Gaps: cmp.Or(second.Gaps, first.Gaps),
		Findings: slices.Concat(first.Findings, renumber(second.Findings, first.Lines)),
		Outline:  slices.Concat(first.Outline, renumber(second.Outline, first.Lines)),
	}

	setSpan(&joined)

	return diagnose.Evidence{LogText: joined}.Sorted().LogText
}

func renumber(findings []diagnose.LogFinding, linesBefore int64) []diagnose.LogFinding {
	findings = slices.Clone(findings)
	for i := range findings {
		findings[i].Line += linesBefore
		if findings[i].LastLine > 0 {
			findings[i].LastLine += linesBefore
		}
	}

	return findings
}

// Attach adds log text to evidence.
func Attach(e *diagnose.Evidence, t diagnose.LogText, source string) {
	e.LogText = t
	e.Logs = diagnose.Reading{Status: diagnose.StatusOK, AsOf: e.At, Source: source}
	switch {
	case t.Recognised == 0 && (len(t.Outline) == 0 || !e.Cluster.Usable()): // an outline only adds to what Kafka shows
		e.Logs.Status = diagnose.StatusEmpty
	case t.Dropped > 0:
		e.Logs.Status = diagnose.StatusPartial
		e.Logs.Error = "more kinds of lines than are kept"
	case t.Gaps != diagnose.LogGaps{}:
		e.Logs.Status, e.Logs.Error = diagnose.StatusPartial, "couldn't see "+t.Gaps.String()
	}
}
