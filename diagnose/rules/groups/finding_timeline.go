package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// buildTimeline lists the events of an eviction in order: last commit, timeout, drop and return. It is empty if the
// commits don't show the timeout running out, as with a client that commits while it hangs.
func (l *loss) buildTimeline(cause *lossCause, outcome diagnose.Outcome) []diagnose.Event {
	var setting string
	var timeout time.Duration

	switch {
	case cause.causedByBatch:
		setting = "max.poll.interval.ms"
		timeout = l.pollLimit()
	case slices.Contains(noHeartbeats, cause.Class):
		setting = "session.timeout.ms"
		timeout = l.sessionTimeout()
	}

	if !l.silence.known || timeout <= 0 || l.silence.longest < timeout/2 {
		return nil
	}

	drop := outcome.Citations[0]
	switch {
	case len(outcome.Members) > 1: // the card's table names the members
		drop.Value = "one of them dropped out at " + say.Clock(l.droppedBy)
	case len(outcome.Scope.Members) > 1: // the citation names all lost members, but the timeline follows only one
		drop.Value = l.citeDrop().Value
	}

	end := diagnose.Event{Text: "it hasn't rejoined"}
	if l.rejoin != nil {
		rejoined := l.citeRejoin()
		end = diagnose.Event{Text: rejoined.Value, Replaces: rejoined.Path}
	} else if l.wasReplaced() {
		end.Text = "a new process took its place"
	}

	timeoutWords := setting + " is " + say.Seconds(timeout)
	if cause.causedByBatch && l.silence.longest < timeout {
		timeoutWords += ", from the poll before"
	}

	return []diagnose.Event{
		{Text: "last commit at " + say.Clock(l.silence.lastCommit)},
		{Text: "no commit for " + l.silence.format() + " (" + timeoutWords + ")", Replaces: l.citeLastCommit().Path},
		{Text: drop.Value, Replaces: drop.Path},
		end,
	}
}

// citeLastCommit returns the lost member's last offset commit as evidence for a finding to quote. The text also gives
// the member's session.timeout.ms and max.poll.interval.ms, as far as they are known, so that people can compare them
// with the time until its drop.
func (l *loss) citeLastCommit() diagnose.Citation {
	words := "its last commit was " + l.silence.describeLastCommit()
	if l.sessionTimeout() > 0 {
		words += "; session.timeout.ms " + say.Seconds(l.sessionTimeout())
	}

	switch {
	case l.mayHaveOtherPollLimit():
		words += ", rebalance timeout " + say.Seconds(l.rebalanceTimeout())
	case l.pollLimit() > 0 && !l.lacksPollLimit():
		words += ", max.poll.interval.ms " + say.Seconds(l.pollLimit())
	}

	group := l.history.group
	path := diagnose.PathOfGroup(group.ID, fmt.Sprintf("history.commits[%d]", l.silence.commit))

	return facts.Cite(path, words, group.History.Reading)
}
