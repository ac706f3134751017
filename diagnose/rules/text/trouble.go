package text

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// errorLines are lines that say the same.
type errorLines struct {
	logs.Cause
	count       int
	first, last time.Time
	at          []int
	// latest is their last episode, which says whether they persist.
	latest diagnose.LogEpisode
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
	// preceded is a sentence on the error before lines that only say that something stopped.
	preceded string
}

// Outage says that the brokers refused connections before anybody lost a member. A client
// that reaches no broker loses its membership as well, and that is no cause.
func (s *Log) Outage() bool {
	asked := s.selectAskedLines()
	if asked.countLines(diagnose.LogNoConnection) < 2 {
		return false
	}

	firstRefusal, lastRefusal := asked.findTimeSpan(diagnose.LogNoConnection)
	firstLoss, lastLoss := asked.findTimeSpan(LossKinds...)
	if firstRefusal.IsZero() || firstLoss.IsZero() {
		return false
	}

	lossesFollowRefusals := firstRefusal.Before(firstLoss) && lastLoss.Sub(lastRefusal) < staleAfter
	namesOtherCause := asked.Has(
		diagnose.LogFenced, diagnose.LogAdminRemoved, diagnose.LogGroupNotStored,
		diagnose.LogOffsetsDeleted, diagnose.LogProcessStop,
	)

	return lossesFollowRefusals && !namesOtherCause && !asked.hasOwnEvictionAfter(lastRefusal)
}

// pollTimeouts are the lines of a consumer that exceeded max.poll.interval.ms.
var pollTimeouts = []diagnose.LogKind{diagnose.LogPollTimeout, diagnose.LogPollOvershoot}

// hasOwnEvictionAfter reports whether a member was evicted too late for an outage to explain it.
func (c Scope) hasOwnEvictionAfter(lastRefusal time.Time) bool {
	// A handler that waits for a broker exceeds its poll limit too, but while connections are still refused.
	_, lastTimeout := c.findTimeSpan(pollTimeouts...)
	if lastTimeout.Sub(lastRefusal) > sameEvent || c.JoinedBetween(lastRefusal, lastTimeout) || c.keptTimingOutAfter(lastRefusal) {
		return true
	}

	// One client may be back before another learns what the outage has cost it.
	_, lastLoss := c.Where(isTrouble).findTimeSpan(LossKinds...)

	return lastLoss.Sub(lastRefusal) > sameEvent && c.JoinedBetween(lastRefusal, lastLoss)
}

// keptTimingOutAfter reports whether a consumer had several poll timeouts after a moment. It must have rejoined
// between them, which librdkafka doesn't log.
func (c Scope) keptTimingOutAfter(since time.Time) bool {
	const linesPerTimeout = 2 // the library's and the application's

	return c.Where(func(line diagnose.LogFinding) bool {
		return line.Count > linesPerTimeout && line.First.After(since)
	}).Has(pollTimeouts...)
}

// Ended says that an error ended a consumer of the scope. It closes on its way out, as in a
// deploy, and that is no cause.
func (c Scope) Ended() bool {
	return c.Has(diagnose.LogEnded) && !c.Where(func(f diagnose.LogFinding) bool { return !slices.Contains(closing, f.Kind) }).Has(LossKinds...)
}

// reconnectedAfter reports whether a client got through to Kafka after a connection error at since. A fetch from another broker
// than node doesn't show that, nor does finding a coordinator that it keeps losing: any broker answers
// FindCoordinator.
func (s *Log) reconnectedAfter(since time.Time, node *int32) bool {
	const firstCoordinatorID = 1 << 30 // Java clients count them down from the largest int
	futile := s.selectAskedLines().keepsLosingCoordinator() || (node != nil && *node >= firstCoordinatorID && !s.selectAskedLines().Has(diagnose.LogNoCoordinator))
	c := s.selectAskedLines().Where(func(f diagnose.LogFinding) bool {
		if f.Kind == diagnose.LogCoordinatorFound {
			return !futile
		}
		return f.Kind != diagnose.LogFetchUnknown || node == nil || f.Node == nil || *f.Node == *node
	})

	_, last := c.findTimeSpan(diagnose.LogCoordinatorFound, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogNotCoordinator, diagnose.LogFetchUnknown)
	return !since.IsZero() && (last.After(since) || c.keptTimingOutAfter(since) || c.wasRejectedAfter(since))
}

// wasRejectedAfter reports whether a client got UNKNOWN_MEMBER_ID after a moment, which only its coordinator answers.
func (c Scope) wasRejectedAfter(since time.Time) bool {
	return c.Where(func(line diagnose.LogFinding) bool {
		return line.By != "broker" && line.Last.After(since)
	}).Has(diagnose.LogMemberUnknown, diagnose.LogHeartbeatUnknown)
}

// listTroubles gathers error lines that say the same. Known errors come before others, and
// causes before what follows from them.
func (s *Log) listTroubles() []*errorLines {
	said := map[string]*errorLines{}
	var all []*errorLines
	for i, f := range s.All {
		cause := logs.FindCause(f)
		if cause == nil || (s.E.Target.Group != "" && s.Of[i] != "" && s.Of[i] != s.E.Target.Group) {
			continue
		}

		id := cause.Name() + " " + strconv.Itoa(f.Wording) + string(f.Reason)
		l := said[id]
		if l == nil {
			l = &errorLines{Cause: *cause}
			if f.Kind == diagnose.LogOtherError { // a theme makes it no more important than another
				l.Rank, l.weight = logs.FindCause(diagnose.LogFinding{Kind: f.Kind}).Rank, logs.WeighUnknown(f)
			}
			said[id], all = l, append(all, l)
		}

		l.count += f.Count
		l.at = append(l.at, i)
		l.severe = l.severe || f.Level == "ERROR" || f.Level == "FATAL"
		l.fatal = l.fatal || f.Fatal
		l.warns = l.warns || f.Level == "WARN" || f.Level == ""
	}

	for _, l := range all {
		l.first, l.last = Scope{S: s, at: l.at}.findTimeSpan(l.Kind)
		l.latest = Scope{S: s, at: l.at}.findLatestEpisode(episodePause)
		s.weighTrouble(l)
		s.raiseStall(l)
	}

	slices.SortStableFunc(all, func(a, b *errorLines) int {
		return cmp.Or(cmp.Compare(a.rankByDetail(), b.rankByDetail()), cmp.Compare(a.Rank, b.Rank), cmp.Compare(b.weight, a.weight), cmp.Compare(b.count, a.count))
	})

	return all
}

// persistentCount is the number of lines from which an error is more than a retry or two.
const persistentCount = 10

// isBrief reports whether the error last came only a few times, within a minute.
func (l *errorLines) isBrief() bool {
	return l.latest.Count < persistentCount && l.latest.Last.Sub(l.latest.First) < sameEvent
}

// persists reports whether the error last came many times, for more than a minute.
func (l *errorLines) persists() bool {
	return l.latest.Count >= persistentCount && l.latest.Last.Sub(l.latest.First) > sameEvent
}

// isCrash says that an unknown error ended a thread or a process.
func (l *errorLines) isCrash() bool { return l.fatal && l.Kind == diagnose.LogOtherError }

// weighTrouble adjusts an error's urgency and words, which come from the table of causes, by whether it was fatal,
// persisted or ended.
func (s *Log) weighTrouble(l *errorLines) {
	line := s.All[l.at[0]]
	connects := slices.Contains([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogWrongAddress, diagnose.LogNoCoordinator}, l.Kind)
	library := Scope{S: s, at: l.at}.findLibrary()
	l.Means, l.Check = rewordSettings(l.Means, library), rewordSettings(l.Check, library)
	s.fitTimeout(l)
	s.fitRebalance(l)

	switch {
	case l.isCrash():
		l.Urgency = diagnose.Today
		if !l.IsTheme() {
			l.Means = "I don't know this exact error."
			l.Check = "whether it runs again, the lines just before this one, and what was changed last"
		}
	case l.fatal && l.Class.Decides() && !l.Weak:
		l.Urgency = diagnose.ActNow
		l.Transient = false
	case l.Class == diagnose.LoginFailed && line.Level == "INFO" && l.latest.Count < persistentCount:
		// Brokers write this for every port scan and health check.
		l.Weak = true
		l.Urgency = diagnose.Today
	case l.Weak && l.Urgency == diagnose.CanWait && l.persists():
		l.Urgency = diagnose.Today // retries don't help
	case connects && l.Class != diagnose.BrokerDown && s.reconnectedAfter(l.last, line.Node):
		l.over = true
		l.Urgency = diagnose.CanWait
		l.Means = "It was reached again afterwards, so that broker was restarted, or the network to it failed for a while."

		if l.Kind != diagnose.LogNoCoordinator {
			l.Headline = "A broker couldn't be reached for a while"
			l.Class = diagnose.BrokerDown
			l.Alternatives = nil
			l.Check = "whether that broker was restarted on purpose"
		}
	case l.Transient && l.Urgency == diagnose.ActNow && l.isBrief():
		l.Urgency = diagnose.Today
	}
}

// rankByDetail ranks errors, lowest first: those that name a cause or stall a client, then severe or urgent ones, then the
// less and less telling.
func (l *errorLines) rankByDetail() int {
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

// describeTroubles makes one finding of each kind of error, except those that a higher-ranked error makes redundant.
func (s *Log) describeTroubles(all []*errorLines) []logged {
	var out []logged
	for i, l := range all {
		same := func(x *errorLines) bool {
			return x.Rank == l.Rank && (x.Urgency == l.Urgency || ((x.fatal || l.fatal) && l.Kind != diagnose.LogOtherError))
		}

		if slices.ContainsFunc(all[:i], func(x *errorLines) bool { return same(x) || x.makesRedundant(l) }) {
			continue
		}

		var at []int
		var last time.Time
		for _, x := range all[i:] {
			if same(x) {
				at, last = append(at, x.at[0]), timeline.Later(last, x.last)
			}
		}

		if l.Class == diagnose.ClientMisconfigured && slices.ContainsFunc(all, func(x *errorLines) bool { return x.Class == diagnose.BrokerError && l.isMoreExactThan(x) }) {
			l.Class = diagnose.BrokerError // the setting is a broker's
		}

		if l.Ends {
			at = s.explainEnd(l, all, at)
		} else if l.fatal {
			l.addAftermath(all)
		}

		f := s.describeTrouble(l, at[:min(len(at), maxWordings)])
		if slices.ContainsFunc(all[i+1:], l.causedUrgentEffect) {
			f.Urgency = diagnose.ActNow
		}

		out = append(out, logged{f, last})
	}

	return out
}

// addAftermath says in what state a fatal error has left its client, since the line that tells gets no finding of its own.
func (l *errorLines) addAftermath(all []*errorLines) {
	if i := slices.IndexFunc(all, func(x *errorLines) bool { return x.Aftermath != "" && l.endsWith(x) }); i >= 0 {
		l.Means += " " + all[i].Aftermath
	}
}

// explainEnd adds the reason to lines that only say that something stopped: the error in their stack trace, else the
// one logged before them. It returns the lines to cite.
func (s *Log) explainEnd(end *errorLines, all []*errorLines, cited []int) []int {
	i := slices.IndexFunc(all, func(x *errorLines) bool { return x.Weak && x.fatal && end.endsWith(x) })
	if i < 0 {
		i = slices.IndexFunc(all, func(x *errorLines) bool { return x.Weak && x.severe && end.endsWith(x) && x.at[0] < end.at[0] })
	}

	if i < 0 {
		return cited
	}

	why := all[i]
	if !why.fatal {
		earlier := s.All[why.at[0]]
		end.preceded = "Before it came " + nameError(earlier) + ", in " + facts.NamePlace(earlier) + "."

		if end.Headline == "" {
			end.Check = "that earlier error first, then whether the process runs again"
			end.Playbook = false
		}

		return append(cited[:1], why.at[0])
	}

	end.count = why.count
	end.at = why.at

	// A row with a headline knows what ended, and its step is better than one guessed from words.
	if why.Kind != diagnose.LogOtherError || (why.IsTheme() && end.Headline == "") {
		end.Means = joinSentences(end.Means, why.DescribeGuess(), why.Means)
		end.Check = why.Check
		end.Playbook = false
	}

	return append(cited[:1], why.at[0])
}

// makesRedundant reports whether another error needs no finding beside this one. A crash is explained only by a harmful error
// at the same time.
func (l *errorLines) makesRedundant(other *errorLines) bool {
	if other.isCrash() {
		return l.Urgency.Exceeds(diagnose.CanWait) && l.endsWith(other)
	}
	return (other.Weak && (!other.stalled || l.Urgency == diagnose.ActNow)) || l.isMoreExactThan(other)
}

// isMoreExactThan reports whether another error at the same time is only a vaguer form of this one, or its aftermath.
func (l *errorLines) isMoreExactThan(other *errorLines) bool {
	aftermath := l.over && other.Transient && other.isBrief() && other.Kind != diagnose.LogNoConnection // of a restart
	sameKind := l.Kind == other.Kind && l.Kind != diagnose.LogKnownError && !l.over
	return l.endsWith(other) && (aftermath || (l.fatal && other.Ends) || sameKind)
}

// endsWith says that two errors ended together, as far as their lines have times.
func (l *errorLines) endsWith(other *errorLines) bool {
	return l.last.IsZero() || other.last.IsZero() || other.last.Sub(l.last).Abs() < sameEvent
}

// causedUrgentEffect says that an urgent effect came with this error, which makes it as urgent.
func (l *errorLines) causedUrgentEffect(effect *errorLines) bool {
	if effect.Urgency != diagnose.ActNow || !l.endsWith(effect) {
		return false
	}

	lasting := !l.Transient && l.Urgency.Exceeds(diagnose.CanWait)

	switch {
	case l.isMoreExactThan(effect):
		return true
	case effect.Ends && (lasting || l.Kind == diagnose.LogNoTopic):
		// Of the transient errors only a missing topic ends a consumer: Kafka Streams.
		return true
	default:
		return effect.Transient && lasting && l.Class == diagnose.ClientMisconfigured
	}
}

func (s *Log) describeTrouble(l *errorLines, at []int) diagnose.Finding {
	line := s.All[l.at[0]]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: diagnose.LogSubject, Summary: l.Means, Urgency: l.Urgency, Decides: l.Check,
		Alternatives: l.Alternatives, NamesOpen: true, Missing: []string{OnlyText}, Citations: Scope{S: s}.citeLines(at),
	}

	if l.Headline == "" {
		o.Headline = say.Upper(s.addCountAndTime(l, nameError(line)))
		o.Summary = joinSentences(o.Summary, describeThrower(line), "The message is in "+facts.NamePlace(line)+".", l.preceded)
	} else {
		brokers := cmp.Or(Scope{S: s, at: l.at}.nameBrokers(l.Kind), "a broker")
		o.Headline = nameTopic(strings.Replace(l.Headline, "{broker}", brokers, 1), line.Topic)

		logged := s.addCountAndTime(l, describeError(line, o.Headline))
		o.Summary = joinSentences(o.Summary, "See "+facts.NamePlace(line)+": "+logged+".", l.preceded)
	}

	if l.IsTheme() {
		o.Summary = joinSentences("I don't know this exact error.", l.DescribeGuess(), o.Summary)
	}
	if l.Kind == diagnose.LogOtherError {
		o.Summary = joinSentences(logs.DescribeOrigin(line.Marks, l.fatal), o.Summary)
	}

	if l.Class == diagnose.Undecided || l.Guess {
		o.Answer = diagnose.Unknown
	}

	if !l.Playbook {
		o.Facts = []diagnose.Fact{diagnose.FactText(logs.CauseFact, l.Name())}
	} else if l.Class.Decides() && slices.ContainsFunc(logs.ListCauses(), func(c *logs.Cause) bool { return c.Playbook && c.Class == l.Class && c.Kind != l.Kind }) {
		o.Facts = []diagnose.Fact{diagnose.FactText("reason", string(l.Kind))} // the class has a step for each
	}

	return diagnose.NewFinding(l.Class, o, nil)
}

func joinSentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), " ")
}

func describeThrower(line diagnose.LogFinding) string {
	if line.Source == "" || !line.Kind.Trouble() {
		return ""
	}
	return "Thrown in " + line.Source + "."
}

func nameTopic(headline, topic string) string {
	if rest, leads := strings.CutPrefix(headline, "{topic}"); leads && topic != "" {
		return "Topic " + topic + rest
	}
	return say.Upper(strings.Replace(headline, "{topic}", cmp.Or(topic, "a topic"), 1))
}

// addCountAndTime writes words with their count and first time: "3 × words, since 02:14".
func (s *Log) addCountAndTime(l *errorLines, words string) string {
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
