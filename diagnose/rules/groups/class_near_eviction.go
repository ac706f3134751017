package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func nearEvictionRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.NearEviction,
		Needs: []diagnose.Need{diagnose.NeedClientMetrics},
		Conditions: []string{
			"a process is scraped at a present member's address under its client id, or its client id names the group",
			"in the window, and since that member joined, a poll took over half of max.poll.interval.ms, or a GC pause over a third of the session timeout",
			"garbage collection is one pause if a poll was held up as long, and the process missed a scrape or collected little before and after",
		},
		Corroboration: []string{
			"the timeout was read, and isn't only taken to be the default",
			"the process missed a scrape in its GC pause",
		},
		Source: "KIP-62: a client leaves after max.poll.interval.ms without a poll, and is evicted after a session timeout without a heartbeat; measured: polls of 243 s and 49 s, and full collections of 26 to 33 s",
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			protocolSpec(),
			{Name: "who", Unit: diagnose.UnitText, Meaning: "the client id of the consumer that came closest"},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "the host at which its process is scraped", Optional: true},
			{Name: "library", Unit: diagnose.UnitText, Meaning: "its client library"},
			{Name: "stall", Unit: diagnose.UnitText, Meaning: "what held it up: long-poll, running-poll or gc-pause"},
			{Name: "longest_poll_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long the poll took, once it has finished", Optional: true},
			{Name: "poll_limit_seconds", Unit: diagnose.UnitSeconds, Meaning: "its max.poll.interval.ms, where that is known", Optional: true},
			{Name: "gc_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long the GC pause took", Optional: true},
		},
	}
}

// The bot warns when a poll takes more than this share of max.poll.interval.ms, or a GC pause more than this share of
// the session timeout.
const (
	pollWarningShare  = 1.0 / 2
	pauseWarningShare = 1.0 / 3
)

// judgeNearEvictions answers whether a consumer came close to a timeout, for each group whose consumers export their
// metrics. Other groups get no answer at all. Most groups export none, and an Unknown would cast doubt on every check
// of them.
func judgeNearEvictions(f *Membership) []diagnose.Outcome {
	var outcomes []diagnose.Outcome
	for _, group := range f.GroupsAsked() {
		if outcome, isJudged := f.History(group).judgeNearEviction(); isJudged {
			outcome.Subject = facts.OfGroup(group.ID)
			outcomes = append(outcomes, outcome)
		}
	}

	return outcomes
}

// judgeNearEviction warns if a consumer's own metrics show that a slow poll or a GC pause came close to getting it
// evicted. The answer is No only if the consumers' timeouts are known, and not merely assumed to be the defaults. If it
// can say neither Yes nor No, isJudged is false and the group gets no answer.
func (s *groupHistory) judgeNearEviction() (_ diagnose.Outcome, isJudged bool) {
	processes := s.listMemberProcesses()
	canExclude := len(processes) > 0 && len(s.losses) == 0 // the metrics of the present members say nothing about lost ones

	var misses []nearMiss
	var longestPoll time.Duration

	for _, process := range processes {
		pollLimit, session := s.readTimeouts(process.member.ID)
		poll := nearMiss{process, process.findLongestPoll(), pollLimit}
		pause := nearMiss{process, process.findLongestGCPause(session.share(pauseWarningShare)), session}

		// A GC pause delays the poll too, but no poll setting cures that. So such a poll gets no warning of its own.
		isPollPaused := 2*pause.stall.took > poll.stall.took

		if pause.exceeds(pauseWarningShare) {
			misses = append(misses, pause)
		}
		if poll.exceeds(pollWarningShare) && !isPollPaused {
			misses = append(misses, poll)
		}

		mayHidePause := !process.client.Signals[diagnose.SignalGC].Usable() && poll.stall.took > session.share(pauseWarningShare)
		hadNoPause := session.isKnown && pause.stall.took == 0 && !mayHidePause

		canExclude = canExclude && hadNoPause && poll.isClearlyWithin(pollWarningShare)
		longestPoll = max(longestPoll, poll.stall.took)
	}

	switch {
	case len(misses) > 0:
		return s.buildWarning(misses), true
	case canExclude:
		return diagnose.Excluded("the longest poll in the consumers' metrics took %s", say.Seconds(longestPoll)), true
	default:
		return diagnose.Outcome{}, false
	}
}

// memberTimeout is the max.poll.interval.ms or the session timeout of a present member. If isKnown is false, the real
// value wasn't read, and length is Java's default.
type memberTimeout struct {
	setting string
	length  time.Duration
	isKnown bool
}

// readTimeouts returns a member's max.poll.interval.ms and session timeout. Kafka doesn't record max.poll.interval.ms,
// so the member's rebalance timeout stands for it. The two are equal in Java, which is the only client whose poll
// metrics the bot reads.
func (s *groupHistory) readTimeouts(memberID string) (pollLimit, session memberTimeout) {
	member := s.mergeMember(memberID, len(s.listings)-1)
	pollLimitMS := member.RebalanceTimeoutMS
	sessionMS := member.SessionTimeoutMS

	pollLimit = memberTimeout{"max.poll.interval.ms", cmp.Or(millis(pollLimitMS), defaultPollLimit), pollLimitMS > 0}
	session = memberTimeout{"the session timeout", cmp.Or(millis(sessionMS), defaultSession), sessionMS > 0}

	return pollLimit, session
}

func (t memberTimeout) share(share float64) time.Duration {
	return time.Duration(share * float64(t.length))
}

// nearMiss is a stall of a process, and the timeout that would have evicted the process had the stall lasted longer.
type nearMiss struct {
	process memberProcess
	stall   processStall
	timeout memberTimeout
}

// exceeds reports whether the slow poll or GC pause used up more than the given share of its timeout, such as half. It
// is false if it outlasted a known timeout, since the timeout then ran out and wasn't narrowly missed.
func (m nearMiss) exceeds(share float64) bool {
	ranOut := m.timeout.isKnown && m.stall.took >= m.timeout.length

	return m.stall.took > m.timeout.share(share) && !ranOut
}

// isClearlyWithin reports whether the consumer was certainly not close to an eviction: its slow poll or GC pause was
// measured, its timeout is known, and at most the given share of that timeout was used up.
func (m nearMiss) isClearlyWithin(share float64) bool {
	return m.timeout.isKnown && !m.stall.seenAt.IsZero() && m.stall.took <= m.timeout.share(share)
}

func (m nearMiss) usedShare() float64 { return m.stall.took.Seconds() / m.timeout.length.Seconds() }

// buildWarning builds the finding that warns of a coming eviction. Each of the misses is a slow poll or a GC pause of
// one consumer, and the finding describes the one that used up most of its timeout.
func (s *groupHistory) buildWarning(misses []nearMiss) diagnose.Outcome {
	slices.SortStableFunc(misses, func(a, b nearMiss) int { return cmp.Compare(b.usedShare(), a.usedShare()) })
	closest := misses[0]

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  s.title() + closest.describeRisk(),
		Past:      s.title() + " had " + closest.describeStall(),
		Summary:   closest.describe() + " " + closest.describeTimeout(),
		At:        closest.stall.seenAt,
		Citations: closest.stall.cites,
		Facts:     s.listWarningFacts(closest),
	}

	for _, miss := range misses {
		line := diagnose.MemberLine{Consumer: miss.process.client.ClientID, Host: miss.process.host, State: miss.describeStall()}
		outcome.Members = append(outcome.Members, line)
	}

	if !closest.timeout.isKnown {
		outcome.Missing = append(outcome.Missing, "the consumer's value of "+closest.timeout.setting)
	}
	if closest.stall.kind == stallGCPause && !closest.stall.missedScrape {
		outcome.Missing = append(outcome.Missing, "the consumer's GC log, which shows whether it was a single pause")
	}
	if closest.stall.kind == stallRunningPoll {
		outcome.Provisional = true
		outcome.Decides = "Whether the poll finishes in time."
	}

	return outcome
}

// describeRisk returns the end of the headline, such as " came close to a poll timeout: 243 s between two polls".
func (m nearMiss) describeRisk() string {
	risk := "a poll timeout"
	if m.stall.kind == stallGCPause {
		risk = "a session timeout"
	}

	switch {
	case !m.timeout.isKnown:
		return " may be close to " + risk + ": " + m.describeStall()
	case m.stall.kind == stallRunningPoll:
		return " is close to " + risk + ": " + m.describeStall()
	default:
		return " came close to " + risk + ": " + m.describeStall()
	}
}

func (m nearMiss) describeStall() string {
	took := say.Seconds(m.stall.took)

	switch m.stall.kind {
	case stallGCPause:
		return "a GC pause of " + took
	case stallRunningPoll:
		return "no poll for " + took
	default:
		return took + " between two polls"
	}
}

// describe returns the card's sentence that names the consumer with the slow poll or GC pause, and says when it was
// working again, or that it is still a member.
func (m nearMiss) describe() string {
	who := "Consumer " + m.process.client.ClientID
	if m.process.host != "" {
		who += " on " + m.process.host
	}

	if m.stall.kind == stallRunningPoll {
		return who + " is still a member."
	}

	return who + " was working again by " + say.Clock(m.stall.seenAt) + "."
}

func (m nearMiss) describeTimeout() string {
	length := say.Seconds(m.timeout.length)
	if !m.timeout.isKnown {
		return fmt.Sprintf("I can't read its value of %s; the default is %s.", m.timeout.setting, length)
	}

	return fmt.Sprintf("It used %s of %s (%s).", say.Percent(m.usedShare()), m.timeout.setting, length)
}

func (s *groupHistory) listWarningFacts(miss nearMiss) []diagnose.Fact {
	var values facts.Values
	values.Text("group", s.group.ID)
	values.Text("protocol", s.group.Protocol)
	values.Text("who", miss.process.client.ClientID)
	values.Text("host", miss.process.host)
	values.Text("library", string(diagnose.LibraryJava))
	values.Text("stall", string(miss.stall.kind))

	if miss.stall.kind == stallGCPause {
		values.Seconds("gc_seconds", miss.stall.took)
	}

	if miss.stall.kind == stallLongPoll {
		values.Seconds("longest_poll_seconds", miss.stall.took)

		if miss.timeout.isKnown {
			values.Seconds("poll_limit_seconds", miss.timeout.length)
		}
	}

	return values
}
