package basics

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxSilentNamed bounds the topics that the evidence of one card names.
const maxSilentNamed = 20

// DescribeReportedSilence words a topic that the watcher has reported, with those that stopped with it. Nobody has asked
// for an alert on them, so it is never Act now.
func DescribeReportedSilence(f *facts.Facts, t diagnose.SilentTopic) diagnose.Outcome {
	w := f.Evidence.Basics.Activity.Writes
	s := f.Evidence.Silence
	if !w.OK() || w.Last.Sub(t.Since).Abs() > minSilence { // producers choose their timestamps
		w.Last = t.Since
	}

	o := describeSilence(f, t.Topic, w)
	o.Urgency = diagnose.Today
	o.Missing = slices.DeleteFunc(o.Missing, func(gap string) bool { return gap == unmeteredTopic })
	names := []string{t.Topic}

	for _, other := range s.Silent {
		if other.Topic != t.Topic {
			names = append(names, other.Topic)
		}
	}

	if n := len(names); n > 1 {
		o.Headline = "Topics " + say.Some(names, n) + " have had no write for " + say.Ago(f.At().Sub(w.Last).Truncate(time.Minute))
		o.Summary = "They stopped together. " + o.Summary
		o.Citations = append(o.Citations, facts.Cite("silence.silent", "end offsets don't move in "+strings.Join(names[:min(n, maxSilentNamed)], ", "), w.Reading))
	}

	if n := len(s.Unread); n > 0 { // in the headline, which the card keeps once only these are left
		o.Headline += ", and I can't tell for " + say.Some(s.Unread, n)
	}
	if n := len(names) + len(s.Unread) + len(s.Written); n > 1 {
		o.Past = "Topics " + say.Some(slices.Sorted(slices.Values(slices.Concat(names, s.Unread, s.Written))), n) + " got no writes"
	}

	return o
}
