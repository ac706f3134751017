package service

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Suspects take turns. The brokers go first, then what is news before what is repeated, the most urgent first. Nobody
// starves: every fourth turn goes to the suspect that has been due longest.

const (
	oldestEvery = 4
	// owedFor is how long a group that has left the suspicion stays in line: a diagnosis looks back that far by default.
	owedFor = 10 * time.Minute
)

// diagnoseInTurn starts diagnoses while the pace allows, and waits for them. It reports whether all had their turn.
// due is sorted, the longest due first.
func (l *scanner) diagnoseInTurn(ctx context.Context, due []incident.Subject, until time.Time) bool {
	urgent := l.sortByUrgency(due)
	ended := make(chan struct{})
	running := 0

	for {
		if now := l.now(); len(due) > 0 && ctx.Err() == nil && now.Before(until) && l.pace.Allows(running, now) {
			sub := urgent[0]
			if l.turns++; l.turns%oldestEvery == 0 {
				sub = due[0]
			}

			isTaken := func(s incident.Subject) bool { return s == sub }
			due = slices.DeleteFunc(due, isTaken)
			urgent = slices.DeleteFunc(urgent, isTaken)
			running++
			go func() {
				l.diagnose(ctx, sub)
				ended <- struct{}{}
			}()

			continue
		}

		if running == 0 {
			return len(due) == 0
		}

		select {
		case <-ended:
			running--
		case <-time.After(scannerBudget + scanEvery):
			l.judgeMeanwhile()
		}
	}
}

// judgeMeanwhile keeps a big group's long diagnosis from holding up what the samples show.
func (l *scanner) judgeMeanwhile() {
	now := l.now()

	l.listDue(l.suspects(), now)
	l.behind = true
	l.judgeBySamples(now)
}

func (l *scanner) sortByUrgency(due []incident.Subject) []incident.Subject {
	l.mu.Lock()
	defer l.mu.Unlock()

	rank := func(sub incident.Subject) (int, diagnose.Urgency) {
		switch c := l.cases[sub]; {
		case sub == wholeCluster:
			return 0, ""
		case c == nil: // an override came
			return 4, ""
		case c.symptom.only: // its incident asks for the cause too
			return 2, ""
		case !c.owed.IsZero() && !c.tried, c.health.Pending && c.blind == "":
			return 1, cmp.Or(c.suspect.Urgency, diagnose.UrgencyUnknown)
		default:
			return 3, ""
		}
	}

	return slices.SortedStableFunc(slices.Values(due), func(a, b incident.Subject) int {
		ra, ua := rank(a)
		rb, ub := rank(b)
		return cmp.Or(cmp.Compare(ra, rb), diagnose.ByUrgency(ua, ub))
	})
}

// noteTurn settles what was owed, if the diagnosis could read the suspect.
func (c *suspectCase) noteTurn(read bool, now time.Time) {
	if c.tried = true; !read || c.owed.IsZero() {
		return
	}
	if c.waited = min(now.Sub(c.owed), owedFor); c.waited <= overdueAfter {
		c.waited = 0
	}
	c.owed = time.Time{}
}

// awaitsTurn reports whether only slowness has kept it from a diagnosis. A lost member makes a suspect for 3 minutes, and
// an eviction must not go unseen because the line was longer.
func (c *suspectCase) awaitsTurn(now time.Time) bool {
	return !c.owed.IsZero() && now.Sub(c.membersChanged) < owedFor && (c.blind == "" || c.blind == diagnose.GapTimeout)
}
