package text

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// stallAfter is how long an error may keep a client from working before somebody is
	// woken. Restarts and deploys are over by then.
	stallAfter = 10 * time.Minute
	// retryWithin is the mean distance of the lines of a request that keeps failing. Idle
	// connections break too, but only after four minutes or more.
	retryWithin = 3 * time.Minute
)

// measureStall returns for how long the scope's lines have repeated without a pause. It is 0 if that is under 10
// minutes, if they ended long before the log does, or if on average they are further apart than every.
func (c Scope) measureStall(every time.Duration) time.Duration {
	latest := c.findLatestEpisode(logs.CausePause)
	lasted := latest.Last.Sub(latest.First)

	isSparse := lasted > time.Duration(latest.Count)*every
	isOver := c.S.E.LogText.To.Sub(latest.Last) > staleAfter
	if lasted < stallAfter || isSparse || isOver {
		return 0
	}

	return lasted
}

// ofKinds narrows a scope to some kinds.
func (c Scope) ofKinds(kinds ...diagnose.LogKind) Scope {
	c.at = c.Only(kinds...)
	return c
}

func describeStall(lasted time.Duration) string {
	return " It has gone on for " + say.Span(lasted) + "."
}

// raiseStall makes an error urgent that has long kept a client from working, in any of its wordings.
func (s *Log) raiseStall(l *errorLines) {
	if l.over || l.Urgency == diagnose.ActNow || (!l.Stalls && !l.fatal) {
		return
	}

	every := logs.CausePause
	if (l.Transient || l.Weak) && !l.fatal {
		every = retryWithin
	}

	c := Scope{S: s, at: l.at}
	if l.Kind != diagnose.LogOtherError {
		c = s.selectAskedLines().Where(func(f diagnose.LogFinding) bool { return f.Kind == l.Kind && f.Cause == l.ID })
	}

	if lasted := c.measureStall(every); lasted > 0 {
		l.Urgency = diagnose.ActNow
		l.Transient = false
		l.stalled = true
		l.Means += describeStall(lasted)
	}
}

// RaiseLossLoop makes findings about lost members urgent where one client's commits have long
// been rejected, or it keeps exceeding its poll limit: it works on the same records each time.
func (c Scope) RaiseLossLoop(found []diagnose.Finding) []diagnose.Finding {
	losses := c.Only(diagnose.LogPollTimeout, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogCommitNotSent, diagnose.LogMemberUnknown)

	byClient := map[string][]int{}
	for _, i := range losses {
		byClient[c.S.All[i].Client] = append(byClient[c.S.All[i].Client], i)
	}

	var lasted time.Duration
	for _, i := range losses {
		line, own := c.S.All[i], c
		own.at = byClient[line.Client]
		own = own.Where(func(f diagnose.LogFinding) bool {
			return f.Kind == line.Kind && f.By != "broker" && !f.IsFromOtherProcess(line)
		})
		lasted = max(lasted, own.measureStall(logs.CausePause))
	}

	for i, f := range found {
		if lasted > 0 && f.Class != diagnose.RollingDeploy {
			found[i].Urgency, found[i].Summary = diagnose.ActNow, f.Summary+describeStall(lasted)
		}
	}

	return found
}

// fetchesFail says that not even the first fetch of a new session has worked for a long time.
// A later epoch shows that the fetches before it did.
func (c Scope) fetchesFail() bool {
	first := c.Where(func(f diagnose.LogFinding) bool { return f.Reason != diagnose.LogInLaterEpoch })
	return first.ofKinds(diagnose.LogFetchTransport).measureStall(retryWithin) > 0
}

// fetchesKeepBreaking says that fetches failed for longer than a restart takes.
func (c Scope) fetchesKeepBreaking() bool {
	n := c.countLines(diagnose.LogFetchTransport)
	lasted := c.measureDuration(diagnose.LogFetchTransport)
	return n >= persistentCount/2 && lasted >= stallAfter/2 && lasted <= time.Duration(n)*retryWithin
}
