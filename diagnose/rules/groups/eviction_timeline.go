package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// buildTimeline orders an eviction in time: last commit, limit, leave and return. It is empty where
// the commits don't show the limit running out, as with a client that commits while it hangs.
func (l *loss) buildTimeline(w *lossCause, o diagnose.Outcome) []diagnose.Event {
	var setting string
	var limit time.Duration
	switch {
	case w.byBatch:
		setting = "max.poll.interval.ms"
		limit = l.pollLimit()
	case slices.Contains(noHeartbeats, w.Class):
		setting = "session.timeout.ms"
		limit = l.sessionTimeout()
	}

	if !l.silence.known || limit <= 0 || l.silence.longest < limit/2 {
		return nil
	}

	drop := o.Citations[0]
	if len(o.Members) > 1 { // their table names them
		drop.Value = "one of them dropped out at " + say.Clock(l.droppedBy)
	} else if len(o.Scope.Members) > 1 { // the line follows one member
		drop.Value = l.citeDrop().Value
	}

	end := diagnose.Event{Text: "it hasn't rejoined"}
	if l.rejoin != nil {
		back := l.citeRejoin()
		end = diagnose.Event{Text: back.Value, Replaces: back.Path}
	} else if l.wasReplaced() {
		end.Text = "a new process took its place"
	}

	timer := setting + " is " + say.Seconds(limit)
	if w.byBatch && l.silence.longest < limit {
		timer += ", from the poll before"
	}

	return []diagnose.Event{
		{Text: "last commit at " + say.Clock(l.silence.lastCommit)},
		{Text: "no commit for " + l.silence.format() + " (" + timer + ")", Replaces: l.citeLastCommit().Path},
		{Text: drop.Value, Replaces: drop.Path},
		end,
	}
}

// citeLastCommit cites the member's last commit, with the timeouts that it ran against.
func (l *loss) citeLastCommit() diagnose.Citation {
	v := "its last commit was " + l.silence.describeLastCommit()
	if l.sessionTimeout() > 0 {
		v += "; session.timeout.ms " + say.Seconds(l.sessionTimeout())
	}

	switch {
	case l.mayHaveOtherPollLimit():
		v += ", rebalance timeout " + say.Seconds(l.rebalanceTimeout())
	case l.pollLimit() > 0 && !l.lacksPollLimit():
		v += ", max.poll.interval.ms " + say.Seconds(l.pollLimit())
	}

	return facts.Cite(diagnose.PathOfGroup(l.history.group.ID, fmt.Sprintf("history.commits[%d]", l.silence.commit)), v, l.history.group.History.Reading)
}
