package basics

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// unusualPause is how many of its earlier pauses a silence must last.
	unusualPause = 4

	unmeteredTopic = "the topic's BytesInPerSec: records with old timestamps would look the same"
)

func topicSilentRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.TopicSilent,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"the question or alert names the topic, and no group",
			"its newest record is 2 min old, and the brokers count no bytes for it",
			"it was written to for longer than that, with no pause a quarter as long; or writes to it are rejected; or an alert on missing writes fires",
		},
		Corroboration: []string{"the topic's meters are exported: producers choose their records' timestamps"},
		Source:        "ListOffsets by timestamp and for the newest record (KIP-734); BytesInPerSec, BytesRejectedPerSec and FailedProduceRequestsPerSec by topic",
		Explains:      []diagnose.Class{diagnose.WritesRejected},
		Provides: []diagnose.FactSpec{
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "the topic"},
			{Name: "rejected", Unit: diagnose.UnitText, Meaning: "yes when brokers were seen to reject writes to it, else no"},
			{Name: "error", Unit: diagnose.UnitText, Meaning: "the error with which brokers reject writes; several are joined by \"or\"", Optional: true},
		},
	}, Judge: judgeTopicSilent, Covers: silenceCovers, Spares: spareUnlessRejected, Errors: isRejectedWrite, Signs: []diagnose.SignKind{diagnose.SignRequestErrors}}
}

// silenceCovers lets a silent topic explain a broker's rejected writes if the topic's own metrics count them.
func silenceCovers(f *facts.Facts, _, _ diagnose.Finding) bool {
	return f.Evidence.Basics.Activity.Writes.Rejected
}

func judgeTopicSilent(f *facts.Facts) []diagnose.Outcome {
	w, topic, alerted := f.Evidence.Basics.Activity.Writes, f.Evidence.Target.Topic, isAlerted(f, alertrule.Silence)
	silence := f.At().Sub(w.Last)
	pause := time.Duration(w.PauseSeconds) * time.Second
	unusual := w.Overdue || (w.Last.Sub(w.First) >= silence && silence >= unusualPause*pause)
	var o diagnose.Outcome

	switch {
	case topic == "" || w.Known() == diagnose.StatusSkipped, !w.OK() && !alerted:
		return nil
	case !w.OK():
		o = diagnose.Blind(diagnose.NeedAdmin, "its last write is unknown: "+w.Error)
	case silence < minSilence:
		o = diagnose.Excluded("its last write was at %s", say.Clock(w.Last))
	case w.Accepted:
		o = diagnose.Excluded("the brokers count writes to it")
	case unusual || w.Rejected || alerted:
		o = describeSilence(f, topic, w)
	case w.Last.IsZero():
		o = diagnose.Excluded("it holds no records, so it has no usual pace")
	default:
		o = diagnose.Excluded("its last write was at %s, and it wasn't written to steadily before", say.Clock(w.Last))
	}

	o.Subject = "topic " + topic
	return []diagnose.Outcome{o}
}

func describeSilence(f *facts.Facts, topic string, w diagnose.TopicWrites) diagnose.Outcome {
	o := diagnose.Outcome{Answer: diagnose.Yes, Headline: "Topic " + topic + " gets no writes", Past: "Topic " + topic + " got no writes"}
	seen := "it holds no records"
	codes, visible := ListProduceErrors(f)
	code := strings.Join(codes, " or ")

	switch {
	case w.Last.IsZero():
	case w.Rejected && slices.Contains(codes, "INVALID_TIMESTAMP"): // then timestamps don't date writes
		seen = "its newest record is dated " + say.Clock(w.Last)
	default:
		o.Headline, seen = "Topic "+topic+" has had no write for "+say.Ago(f.At().Sub(w.Last)), "the last write was at "+say.Clock(w.Last)
	}

	o.Summary, o.Citations = say.Upper(seen)+".", []diagnose.Citation{facts.Restated(facts.Cite("basics.activity.writes", seen, w.Reading))}
	if w.PauseSeconds > 0 {
		o.Citations = append(o.Citations, facts.Cite("basics.activity.writes.pause_seconds", "the longest earlier pause I found is "+say.Span(time.Duration(w.PauseSeconds)*time.Second), w.Reading))
	}

	values := facts.Values{diagnose.FactText("topic", topic), diagnose.FactYes("rejected", w.Rejected)}
	values.Text("error", code)
	o.Facts = values

	switch {
	case w.Rejected:
		o.Urgency, o.Summary = diagnose.ActNow, o.Summary+" Brokers reject its "+describeRejected("Produce", code)+"."
		o.Citations = append(o.Citations, facts.Cite("basics.activity.writes.rejected", "brokers count rejected writes to this topic, and no accepted ones", w.MetersReading))
	case code != "":
		o.Summary += " Brokers rejected writes with " + code + ", maybe to this topic."
	case visible:
		o.Summary += " No broker rejects its writes: its producers send nothing, or can't connect."
	default:
		o.Missing = append(o.Missing, "whether brokers reject writes")
	}

	if !w.MetersReading.OK() {
		o.Missing = append(o.Missing, unmeteredTopic)
	}

	return o
}

// MayRejectTopic reports whether brokers reject writes that the meters of the question's topic don't rule out.
func MayRejectTopic(f *facts.Facts) bool {
	codes, _ := ListProduceErrors(f)
	return len(codes) > 0
}

// ListProduceErrors returns the errors that the topic's writes may fail with, and whether every broker's would show.
func ListProduceErrors(f *facts.Facts) (codes []string, visible bool) {
	visible = len(f.Brokers) > 0
	for _, b := range f.Brokers {
		visible = visible && b.Fresh() && b.Counter(diagnose.SignalWritesRefused).Known
		failing := health.FailingRequests(b)
		for _, x := range health.ListLastingErrors(b) {
			failing = append(failing, x.RequestFailure)
		}

		for _, x := range failing {
			if x.Request == "Produce" && !isOtherTopicsError(f, x) && !slices.Contains(codes, x.Error) {
				codes = append(codes, x.Error)
			}
		}
	}

	own := slices.DeleteFunc(slices.Clone(codes), func(code string) bool {
		_, counted := findInTopicMeters(f.Evidence.Basics.Activity.Writes, code)
		return !counted
	})

	if len(own) > 0 {
		return own, visible
	}

	return codes, visible
}
