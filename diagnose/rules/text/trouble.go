package text

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// errorLines are lines that say the same.
type errorLines struct {
	trouble
	rank, count int
	first, last time.Time
	at          []int
	// over says that the client got through afterwards.
	over bool
}

// Outage says that the brokers refused connections before anybody lost a member. A client
// that reaches no broker loses its membership as well, and that is no cause.
func (s *Log) Outage() bool {
	c := s.brokers()
	refused := c.Where(func(f diagnose.LogFinding) bool { return f.By != "" })
	from, until := refused.span(diagnose.LogNoConnection)
	lost, lastLost := c.span(LossKinds...)
	return refused.count(diagnose.LogNoConnection) >= 2 && !from.IsZero() && !lost.IsZero() && from.Before(lost) && lastLost.Sub(until) < staleAfter &&
		!c.Has(diagnose.LogFenced, diagnose.LogAdminRemoved, diagnose.LogGroupNotStored, diagnose.LogOffsetsDeleted, diagnose.LogProcessStop)
}

// Ended says that an error ended a consumer of the scope. It closes on its way out, as in a
// deploy, and that is no cause.
func (c Scope) Ended() bool {
	return c.Has(diagnose.LogEnded) && !c.Where(func(f diagnose.LogFinding) bool { return !slices.Contains(closing, f.Kind) }).Has(LossKinds...)
}

// again says that a client got through after a moment. A fetch from another broker doesn't show that.
func (s *Log) again(since time.Time, node *int32) bool {
	c := s.brokers().Where(func(f diagnose.LogFinding) bool {
		return f.Kind != diagnose.LogFetchUnknown || node == nil || f.Node == nil || *f.Node == *node
	})
	_, last := c.span(diagnose.LogCoordinatorFound, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogNotCoordinator, diagnose.LogFetchUnknown)
	return !since.IsZero() && last.After(since)
}

// Trouble is what the log's errors say by themselves, the worst first.
func (s *Log) Trouble() []diagnose.Finding { return s.Order(nil) }

// listTroubles gathers error lines that say the same. Known errors come before others, and
// causes before what follows from them.
func (s *Log) listTroubles() []*errorLines {
	said := map[string]*errorLines{}
	var all []*errorLines
	for i, f := range s.All {
		k := slices.IndexFunc(troubles, func(t trouble) bool { return t.kind == f.Kind })
		if k < 0 || s.E.Target.Group != "" && s.Of[i] != "" && s.Of[i] != s.E.Target.Group {
			continue
		}
		id := string(f.Kind) + strings.Join(strings.FieldsFunc(f.Detail, unicode.IsDigit), "")
		l := said[id]
		if l == nil {
			l = &errorLines{trouble: troubles[k], rank: k}
			said[id], all = l, append(all, l)
		}
		l.count, l.at = l.count+f.Count, append(l.at, i)
	}
	for _, l := range all {
		l.first, l.last = Scope{S: s, at: l.at}.span(l.kind)
		s.weighTrouble(l)
	}
	slices.SortStableFunc(all, func(a, b *errorLines) int {
		return cmp.Or(cmp.Compare(a.weak(), b.weak()), cmp.Compare(a.rank, b.rank), cmp.Compare(b.count, a.count))
	})
	return all
}

// persistentCount is the number of lines from which an error is more than a retry or two.
const persistentCount = 10

func (l *errorLines) brief() bool {
	return l.count < persistentCount && l.last.Sub(l.first) < sameEvent
}

// weighTrouble lowers what the table says where the lines don't bear it out.
func (s *Log) weighTrouble(l *errorLines) {
	line := s.All[l.at[0]]
	connects := slices.Contains([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogWrongAddress, diagnose.LogNoCoordinator}, l.kind)
	switch {
	case l.kind == diagnose.LogNoConnection && line.By == "":
		// No Kafka client wrote it: the address may be a database's.
		l.class, l.urgency = diagnose.Undecided, diagnose.UrgencyUnknown
	case l.class == diagnose.LoginFailed && line.Level == "INFO" && l.count < persistentCount:
		// Brokers write this for every port scan and health check.
		l.class, l.urgency = diagnose.Undecided, diagnose.UrgencyUnknown
	case connects && s.again(l.last, line.Node):
		l.over, l.urgency = true, diagnose.CanWait
		l.means = "It was reached again afterwards, so that broker was restarted, or the network to it failed for a while."
		if l.kind != diagnose.LogNoCoordinator {
			l.class, l.rest, l.decides = diagnose.BrokerDown, nil, "whether that broker was restarted on purpose"
		}
	case l.transient && l.urgency == diagnose.ActNow && l.brief():
		l.urgency = diagnose.Today
	}
}

// weak is above 0 for lines that may mean nothing.
func (l *errorLines) weak() int {
	if l.class != diagnose.Undecided {
		return 0
	}
	return slices.Index([]diagnose.LogKind{diagnose.LogOtherError, diagnose.LogNoOffset}, l.kind) + 2
}

// maxWordings bounds the wordings of one error that are cited.
const maxWordings = 3

// describeTroubles makes one finding of each kind of error. Lines that name no cause speak
// only where no others do.
func (s *Log) describeTroubles(all []*errorLines) []logged {
	var out []logged
	for i, l := range all {
		same := func(x *errorLines) bool { return x.kind == l.kind && x.urgency == l.urgency }
		if slices.ContainsFunc(all[:i], same) || l.class == diagnose.Undecided && i > 0 {
			continue
		}
		var at []int
		var last time.Time
		for _, x := range all[i:] {
			if same(x) {
				at, last = append(at, x.at[0]), facts.Latest(last, x.last)
			}
		}
		f := s.describeTrouble(l, at[:min(len(at), maxWordings)])
		if slices.ContainsFunc(all[i+1:], l.caused) {
			f.Urgency = diagnose.ActNow
		}
		out = append(out, logged{f, last})
	}
	return out
}

// caused says that a consumer ended as this error came, which makes it as urgent as that end.
// Of the transient errors only a missing topic ends one: Kafka Streams.
func (l *errorLines) caused(end *errorLines) bool {
	return end.kind == diagnose.LogEnded && end.last.Sub(l.last).Abs() < sameEvent && (!l.transient || l.kind == diagnose.LogNoTopic)
}

func (s *Log) describeTrouble(l *errorLines, at []int) diagnose.Finding {
	o := diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: "log", Headline: s.times(l), Summary: l.means, Urgency: l.urgency, Decides: l.decides,
		Alternatives: l.rest, NamesOpen: true, Missing: []string{OnlyText}, Citations: Scope{S: s}.cite(at),
	}
	if l.class.Decides() {
		o.Answer = diagnose.Yes
	}
	if slices.ContainsFunc(troubles, func(t trouble) bool { return t.class == l.class && t.kind != l.kind }) && l.class.Decides() {
		o.Facts = []diagnose.Fact{diagnose.FactText("reason", string(l.kind))} // the class has a step for each
	}
	return diagnose.NewFinding(l.class, o, nil)
}

// times says how often a line came, and since when.
func (s *Log) times(l *errorLines) string {
	words := s.All[l.at[0]].Detail
	if l.count > 1 {
		words = say.Count(l.count) + " × " + words
	}
	if !l.first.IsZero() {
		form := "15:04"
		if s.E.LogText.To.Sub(s.E.LogText.From) > 24*time.Hour {
			form = "2006-01-02 15:04"
		}
		words += ", since " + l.first.Format(form)
	}
	return words
}
