package text

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/logcause"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// errorLines are lines that say the same.
type errorLines struct {
	logcause.Cause
	count       int
	first, last time.Time
	at          []int
	// over says that the client got through afterwards.
	over bool
	// severe says that they were logged as errors, fatal that they stopped something.
	severe, fatal bool
	// stalled says that they have long kept a client from working.
	stalled bool
	// warns says that they were warnings, or had no level.
	warns bool
	// weight orders unknown errors.
	weight int
}

// Outage says that the brokers refused connections before anybody lost a member. A client
// that reaches no broker loses its membership as well, and that is no cause.
func (s *Log) Outage() bool {
	c := s.brokers()
	from, until := c.span(diagnose.LogNoConnection)
	lost, lastLost := c.span(LossKinds...)
	return c.count(diagnose.LogNoConnection) >= 2 && !from.IsZero() && !lost.IsZero() && from.Before(lost) && lastLost.Sub(until) < staleAfter &&
		!c.Has(diagnose.LogFenced, diagnose.LogAdminRemoved, diagnose.LogGroupNotStored, diagnose.LogOffsetsDeleted, diagnose.LogProcessStop)
}

// Ended says that an error ended a consumer of the scope. It closes on its way out, as in a
// deploy, and that is no cause.
func (c Scope) Ended() bool {
	return c.Has(diagnose.LogEnded) && !c.Where(func(f diagnose.LogFinding) bool { return !slices.Contains(closing, f.Kind) }).Has(LossKinds...)
}

// again says that a client got through after a moment. A fetch from another broker doesn't show that,
// nor does finding a coordinator that it can't keep: any broker answers that look-up.
func (s *Log) again(since time.Time, node *int32) bool {
	const firstCoordinatorID = 1 << 30 // Java clients count them down from the largest int
	futile := s.brokers().keepsLosingCoordinator() || node != nil && *node >= firstCoordinatorID && !s.brokers().Has(diagnose.LogNoCoordinator)
	c := s.brokers().Where(func(f diagnose.LogFinding) bool {
		if f.Kind == diagnose.LogCoordinatorFound {
			return !futile
		}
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
		cause := logcause.Find(f)
		if cause == nil || s.E.Target.Group != "" && s.Of[i] != "" && s.Of[i] != s.E.Target.Group {
			continue
		}
		id := cause.Name() + strings.Join(strings.FieldsFunc(f.Detail, unicode.IsDigit), "")
		l := said[id]
		if l == nil {
			l = &errorLines{Cause: *cause}
			if f.Kind == diagnose.LogOtherError { // a theme makes it no more important than another
				l.Rank, l.weight = logcause.Find(diagnose.LogFinding{Kind: f.Kind}).Rank, logcause.WeighUnknown(f)
			}
			said[id], all = l, append(all, l)
		}
		l.count, l.at = l.count+f.Count, append(l.at, i)
		l.severe, l.fatal = l.severe || f.Level == "ERROR" || f.Level == "FATAL", l.fatal || f.Fatal
		l.warns = l.warns || f.Level == "WARN" || f.Level == ""
	}
	for _, l := range all {
		l.first, l.last = Scope{S: s, at: l.at}.span(l.Kind)
		s.weighTrouble(l)
		s.raiseStandstill(l)
	}
	slices.SortStableFunc(all, func(a, b *errorLines) int {
		return cmp.Or(cmp.Compare(a.tier(), b.tier()), cmp.Compare(a.Rank, b.Rank), cmp.Compare(b.weight, a.weight), cmp.Compare(b.count, a.count))
	})
	return all
}

// persistentCount is the number of lines from which an error is more than a retry or two.
const persistentCount = 10

func (l *errorLines) brief() bool {
	return l.count < persistentCount && l.last.Sub(l.first) < sameEvent
}

// crashed says that an unknown error ended a thread or a process.
func (l *errorLines) crashed() bool { return l.fatal && l.Kind == diagnose.LogOtherError }

// weighTrouble adjusts what the table says to what the lines bear out.
func (s *Log) weighTrouble(l *errorLines) {
	line := s.All[l.at[0]]
	connects := slices.Contains([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogWrongAddress, diagnose.LogNoCoordinator}, l.Kind)
	switch {
	case l.crashed():
		l.Urgency = diagnose.Today
		if !l.IsTheme() {
			l.Means, l.Check = "I don't know this exact error.", "whether it runs again, the lines just before this one, and what was changed last"
		}
	case l.fatal && l.Class.Decides() && !l.Weak:
		l.Urgency, l.Transient = diagnose.ActNow, false
	case l.Class == diagnose.LoginFailed && line.Level == "INFO" && l.count < persistentCount:
		// Brokers write this for every port scan and health check.
		l.Weak, l.Urgency = true, diagnose.Today
	case l.Weak && l.Urgency == diagnose.CanWait && l.count >= persistentCount && l.last.Sub(l.first) > sameEvent:
		l.Urgency = diagnose.Today // retries don't help
	case connects && l.Class != diagnose.BrokerDown && s.again(l.last, line.Node):
		l.over, l.Urgency = true, diagnose.CanWait
		l.Means = "It was reached again afterwards, so that broker was restarted, or the network to it failed for a while."
		if l.Kind != diagnose.LogNoCoordinator {
			l.Headline = "A broker couldn't be reached for a while"
			l.Class, l.Alternatives, l.Check = diagnose.BrokerDown, nil, "whether that broker was restarted on purpose"
		}
	case l.Transient && l.Urgency == diagnose.ActNow && l.brief():
		l.Urgency = diagnose.Today
	}
}

// tier is lower for lines that say more.
func (l *errorLines) tier() int {
	switch unknown := l.Kind == diagnose.LogOtherError; {
	case !l.Weak, l.stalled:
		return 0
	case l.severe && l.Class != diagnose.Quiet, l.Urgency.Exceeds(diagnose.CanWait):
		return 1
	case unknown && !l.warns, l.Kind == diagnose.LogNoOffset, l.Class == diagnose.Undecided && !l.Kind.Trouble():
		return 4
	case unknown, l.Class == diagnose.Quiet:
		return 3
	default:
		return 2
	}
}

// maxWordings bounds the wordings of one error that are cited.
const maxWordings = 3

// describeTroubles makes one finding of each kind of error. Lines that name no cause speak
// only where no others do.
func (s *Log) describeTroubles(all []*errorLines) []logged {
	var out []logged
	for i, l := range all {
		same := func(x *errorLines) bool { return x.Rank == l.Rank && x.Urgency == l.Urgency }
		if slices.ContainsFunc(all[:i], func(x *errorLines) bool { return same(x) || x.hides(l) }) {
			continue
		}
		var at []int
		var last time.Time
		for _, x := range all[i:] {
			if same(x) {
				at, last = append(at, x.at[0]), facts.Latest(last, x.last)
			}
		}
		if l.Class == diagnose.ClientMisconfigured && slices.ContainsFunc(all, func(x *errorLines) bool { return x.Class == diagnose.BrokerError && l.covers(x) }) {
			l.Class = diagnose.BrokerError // the setting is a broker's
		}
		if l.Ends {
			at = s.explainEnd(l, all, at)
		}
		f := s.describeTrouble(l, at[:min(len(at), maxWordings)])
		if slices.ContainsFunc(all[i+1:], l.caused) {
			f.Urgency = diagnose.ActNow
		}
		out = append(out, logged{f, last})
	}
	return out
}

// explainEnd gives lines that only say that something stopped the words and the step of the error
// in their stack trace, else of the one before them. It returns the lines to cite.
func (s *Log) explainEnd(end *errorLines, all []*errorLines, cited []int) []int {
	i := slices.IndexFunc(all, func(x *errorLines) bool { return x.Weak && x.fatal && end.meets(x) })
	if i < 0 {
		i = slices.IndexFunc(all, func(x *errorLines) bool { return x.Weak && x.severe && end.meets(x) && x.at[0] < end.at[0] })
	}
	if i < 0 {
		return cited
	}
	why := all[i]
	if !why.fatal {
		end.Means += ` Before it: "` + s.All[why.at[0]].Detail + `".`
		end.Check, end.Playbook = "that earlier error first, then whether the process runs again", false
		return append(cited[:1], why.at[0])
	}
	end.count, end.at = why.count, why.at
	if why.Kind != diagnose.LogOtherError || why.IsTheme() {
		end.Means, end.Check, end.Playbook = end.Means+" "+why.Means, why.Check, false
	}
	return append(cited[:1], why.at[0])
}

// hides says that other lines add nothing to these. Only harm at its time explains a crash.
func (l *errorLines) hides(other *errorLines) bool {
	if other.crashed() {
		return l.Urgency.Exceeds(diagnose.CanWait) && l.meets(other)
	}
	return other.Weak && (!other.stalled || l.Urgency == diagnose.ActNow) || l.covers(other)
}

// covers says that other lines, at the same time, only say less exactly what these say.
func (l *errorLines) covers(other *errorLines) bool {
	aftermath := l.over && other.Transient && other.brief() && other.Kind != diagnose.LogNoConnection // of a restart
	return l.meets(other) && (aftermath || l.fatal && other.Ends || l.Kind == other.Kind && l.Kind != diagnose.LogKnownError && !l.over)
}

// meets says that two errors ended together, as far as their lines have times.
func (l *errorLines) meets(other *errorLines) bool {
	return l.last.IsZero() || other.last.IsZero() || other.last.Sub(l.last).Abs() < sameEvent
}

// caused says that an urgent effect came with this error, which makes it as urgent.
// Of the transient errors only a missing topic ends a consumer: Kafka Streams.
func (l *errorLines) caused(effect *errorLines) bool {
	lasting := !l.Transient && l.Urgency.Exceeds(diagnose.CanWait)
	follows := l.covers(effect) || effect.Ends && (lasting || l.Kind == diagnose.LogNoTopic) || effect.Transient && lasting && l.Class == diagnose.ClientMisconfigured
	return follows && effect.Urgency == diagnose.ActNow && l.meets(effect)
}

func (s *Log) describeTrouble(l *errorLines, at []int) diagnose.Finding {
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: "log", Headline: s.times(l, s.All[l.at[0]].Detail), Summary: l.Means, Urgency: l.Urgency, Decides: l.Check,
		Alternatives: l.Alternatives, NamesOpen: true, Missing: []string{OnlyText}, Citations: Scope{S: s}.cite(at),
	}
	if line := s.All[l.at[0]]; l.Headline != "" {
		o.Headline = nameTopic(l.Headline, line.Topic)
		if quote := l.fitQuote(line.Detail); quote != "" {
			o.Summary += " Logged: " + s.times(l, `"`+quote+`"`) + "."
		} else if l.count > 1 {
			o.Summary += " Logged: " + s.times(l, "this error") + "."
		}
	}
	if l.IsTheme() {
		o.Summary = "I don't know this exact error. " + o.Summary
	}
	if source := s.All[l.at[0]].Source; l.Headline == "" && source != "" && l.Kind.Trouble() {
		o.Summary += " Thrown in " + source + "."
	}
	if l.Kind == diagnose.LogOtherError {
		o.Summary = strings.TrimSpace(logcause.DescribeOrigin(s.All[l.at[0]].Sample, l.fatal) + " " + o.Summary)
	}
	if l.Class == diagnose.Undecided {
		o.Answer = diagnose.Unknown
	}
	if !l.Playbook {
		o.Facts = []diagnose.Fact{diagnose.FactText(logcause.FactName, l.Name())}
	} else if l.Class.Decides() && slices.ContainsFunc(logcause.All(), func(c *logcause.Cause) bool { return c.Playbook && c.Class == l.Class && c.Kind != l.Kind }) {
		o.Facts = []diagnose.Fact{diagnose.FactText("reason", string(l.Kind))} // the class has a step for each
	}
	return diagnose.NewFinding(l.Class, o, nil)
}

// fitQuote shortens a line to the words that its card has left. The citation has it anyway.
func (l *errorLines) fitQuote(line string) string {
	const cardWords, least = 52, 6
	words, room := strings.Fields(line), cardWords-len(strings.Fields(l.Means+" "+l.Check))
	switch {
	case len(say.Moments(line)) > 0: // a card would rewrite them
		return ""
	case len(words) <= room:
		return line
	case room < least:
		return ""
	}
	return strings.Join(slices.Concat(words[:room/3], []string{"…"}, words[len(words)-(room-room/3):]), " ")
}

func nameTopic(headline, topic string) string {
	if rest, leads := strings.CutPrefix(headline, "{topic}"); leads && topic != "" {
		return "Topic " + topic + rest
	}
	return say.Upper(strings.Replace(headline, "{topic}", cmp.Or(topic, "a topic"), 1))
}

// times says how often a line came, and since when.
func (s *Log) times(l *errorLines, words string) string {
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
