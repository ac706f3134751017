package rules

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// gap is something that an answer could not read, or that a source which was read does
// not tell.
type gap struct {
	need    diagnose.Need
	reading diagnose.Reading
	// source is the need in words, or the part of it that is missing.
	source string
	// words are "broker metrics (no answer in time)", or a sentence.
	words    string
	sentence bool
}

// isRefusedByKafka reports whether an ACL is missing without which no other source helps.
func (g gap) isRefusedByKafka() bool {
	return g.need == diagnose.NeedAdmin && g.reading.Known() == diagnose.StatusForbidden
}

func listGapsOf(f *groups.Membership, o diagnose.Outcome) []gap {
	var out []gap
	for _, n := range o.Blind {
		if n == diagnose.NeedOffsets && f.NeedReading(n, o.Subject).Known() == diagnose.StatusEmpty {
			n = diagnose.NeedWatcher // without records, only the watcher knows a group's past
		}

		g := gap{need: n, reading: f.NeedReading(n, o.Subject), source: n.Words()}
		switch {
		case n == diagnose.NeedBrokerMetrics && exportsCacheWithoutErrors(findMeteredBroker(f.Facts, o.Subject)):
			g.source = "the brokers' request errors"
			g.words = unexportedErrors
		case g.reading.OK() && o.Because != "":
			g.words = o.Because
			g.sentence = true
		case g.reading.Known() == diagnose.StatusSkipped:
			g.words = n.Words()
		default:
			g.words = n.Words() + " (" + g.reading.Known().Words() + ")"
		}

		out = append(out, g)
	}

	return out
}

// findMeteredBroker returns the broker whose metrics tell of a subject: that broker, or a group's coordinator.
func findMeteredBroker(f *facts.Facts, subject string) *facts.Broker {
	if group := f.SubjectGroup(subject); group != nil {
		return f.Broker(group.Coordinator)
	}
	return f.SubjectBroker(subject)
}

func nameGaps(gaps []gap) []string {
	var out []string
	for _, g := range gaps {
		out = append(out, g.words)
	}
	return facts.Unique(out)
}

// maxGaps bounds those that a sentence names.
const maxGaps = 2

// describeGaps names the first missing sources in one sentence.
func describeGaps(gaps []gap) string {
	var names, said []string
	for _, g := range gaps {
		if g.sentence {
			said = append(said, say.Sentence(say.Upper(g.words)))
		} else {
			names = append(names, g.words)
		}
	}

	if names = facts.Unique(names); len(names) == 0 {
		return said[0]
	}

	return "I can't see " + strings.Join(names[:min(len(names), maxGaps)], " or ") + "."
}

// listGapFacts returns the facts that name the most useful missing source and, if known, how to make it readable.
func listGapFacts(f *groups.Membership, gaps []gap) []diagnose.Fact {
	group := f.Group(f.Evidence.Target.Group)
	seesOnlyPresentMembers := group != nil && group.Usable() && group.History.Known() == diagnose.StatusForbidden && !f.Evidence.Basics.Past

	switch {
	case seesOnlyPresentMembers && f.Evidence.Watcher.Known() == diagnose.StatusSkipped:
		return []diagnose.Fact{diagnose.FactText("lacks", "watcher")}
	case f.Evidence.HidesBrokers():
		gaps = slices.DeleteFunc(slices.Clone(gaps), func(g gap) bool { return g.need == diagnose.NeedBrokerMetrics })
		if len(gaps) == 0 {
			return []diagnose.Fact{diagnose.FactText("lacks", "client-logs")}
		}
	case f.Evidence.Metrics.Known() == diagnose.StatusSkipped && !slices.ContainsFunc(gaps, gap.isRefusedByKafka):
		return []diagnose.Fact{diagnose.FactText("lacks", "prometheus")}
	}

	if f.Evidence.Basics.Past {
		// Only a read that failed can be repaired.
		gaps = slices.DeleteFunc(slices.Clone(gaps), func(g gap) bool { return !hasFailed(g.reading) })
		if len(gaps) == 0 {
			return []diagnose.Fact{diagnose.FactText("lacks", "history")}
		}
	}

	i := slices.IndexFunc(gaps, func(g gap) bool { return g.reading.Known() != diagnose.StatusSkipped && !g.reading.Usable() })
	switch {
	case len(gaps) == 0:
		return []diagnose.Fact{diagnose.FactText("unread", "any broker or group")}
	case i < 0 && gaps[0].need == diagnose.NeedWatcher:
		return []diagnose.Fact{diagnose.FactText("lacks", "watcher")}
	case i < 0 && gaps[0].need == diagnose.NeedLogs: // nobody gave one, so there is nothing for `check` to find
		return []diagnose.Fact{diagnose.FactText("lacks", "client-logs")}
	}

	g := gaps[max(i, 0)]
	out := []diagnose.Fact{diagnose.FactText("unread", g.source)}
	if g.reading.Hint != "" {
		out = append(out, diagnose.FactText("hint", strings.TrimSuffix(g.reading.Hint, ".")))
	}

	return out
}

func hasFailed(r diagnose.Reading) bool {
	failures := []diagnose.Status{diagnose.StatusFailed, diagnose.StatusForbidden, diagnose.StatusTimeout, diagnose.StatusUnreachable}
	return slices.Contains(failures, r.Known())
}

func undecidedFacts(blind bool) []diagnose.Fact {
	return []diagnose.Fact{diagnose.FactYes("blind", blind)}
}
