package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has the rule that what the checks find is on exactly one card that isn't green.

const (
	// startUp is how long a new bot takes to know what was wrong before it ran.
	startUp = 3 * time.Minute
	// evictionShown is how long after an eviction was found its card may come.
	evictionShown = 3 * time.Minute
)

// foundTrouble is a span in which every diagnosis found a trouble that had outlasted its wait.
type foundTrouble struct {
	truth.Span
	trouble truth.Trouble
}

func (a audit) listFoundTroubles() []*foundTrouble {
	var troubles []*foundTrouble
	presentSince := map[truth.Trouble]time.Duration{}
	current := map[truth.Trouble]*foundTrouble{}

	for _, diagnosis := range a.Diagnoses {
		for trouble, presence := range diagnosis.Troubles {
			wait, isDue := a.findWait(trouble, diagnosis)
			if presence != truth.Present || !isDue {
				delete(presentSince, trouble)
				delete(current, trouble)
				continue
			}

			presentSince[trouble] = cmp.Or(presentSince[trouble], diagnosis.At)

			switch {
			case current[trouble] != nil:
				current[trouble].To = diagnosis.At
			case diagnosis.At-presentSince[trouble] >= wait:
				current[trouble] = &foundTrouble{truth.Span{From: diagnosis.At, To: diagnosis.At}, trouble}
				troubles = append(troubles, current[trouble])
			}
		}
	}

	return troubles
}

// checkFoundTrouble fails a trouble that is on no card, or on several, for longer than a card takes to follow a check.
func (a audit) checkFoundTrouble(s *foundTrouble) {
	if s.To-s.From <= nextCheck {
		return
	}

	lastKept := s.From
	for at := s.From; at <= s.To; at += editDelay {
		breach := a.describeBreach(s.trouble, at)

		switch {
		case breach == "":
			lastKept = at
		case at-lastKept > nextCheck:
			a.record(TroubleOnOneCard, s.trouble.Subject, lastKept, breach)
			return
		}
	}

	a.record(TroubleOnOneCard, s.trouble.Subject, s.From, "")
}

// describeBreach returns "" if a trouble is on exactly one card at a moment, or needs none.
func (a audit) describeBreach(trouble truth.Trouble, at time.Duration) string {
	now := truth.Span{From: at, To: at}
	shown := a.listCards(now, func(c card) bool { return a.shows(c, trouble) })

	var own []string
	for _, c := range shown {
		if c.colour > green && slices.Contains(c.listTroubles(), trouble) {
			own = append(own, c.Lines[0])
		}
	}

	switch {
	case len(own) > 1:
		return fmt.Sprintf("%s is on %d cards: %s", trouble, len(own), strings.Join(own, " | "))
	case len(shown) == 0 && !a.needsNoCard(trouble, now):
		return fmt.Sprintf("%s is on no card that isn't green", trouble)
	}

	return ""
}

// shows reports whether a card stands for a trouble, even if that doesn't lead it.
func (a audit) shows(c card, trouble truth.Trouble) bool {
	switch {
	case c.colour == green && !a.isClosedByCommand(c):
		return false
	case trouble.Group != "":
		isExplained := slices.ContainsFunc(a.episodes[trouble.Group], func(e *episode) bool {
			return e.Overlaps(c.span()) && e.isOn(c)
		})
		return isExplained || slices.Contains(c.groups, trouble.Group)
	case trouble.Broker != 0:
		return slices.Contains(findBrokers(strings.Join(c.Lines, "\n")), trouble.Broker)
	}

	return truth.BrokerKinds[string(c.class)] == trouble.Kind
}

// needsNoCard reports whether a command, the bot's start or a bot failure excuses the lack of a card at some time in a span.
func (a audit) needsNoCard(trouble truth.Trouble, span truth.Span) bool {
	lately := truth.Span{From: span.From - noticing, To: span.To}
	if a.isIgnored(trouble.Group, lately) || a.isPlanned(trouble.Group, lately) {
		return true
	}

	return slices.ContainsFunc(a.BotFailures, func(m draw.BotFailure) bool {
		// Reaching no broker is a trouble of its own, which its gap doesn't excuse.
		isHidden := m.Kind == draw.EvidenceGap && trouble.Subject != truth.Subject{}
		isLate := m.Kind == draw.BotRestart || m.Kind == draw.LateAlerts

		return (isHidden || isLate) && span.Overlaps(truth.Span{From: m.At, To: m.End() + startUp})
	})
}

// checkEvictions wants a card for each eviction that a fault caused, and that two diagnoses in a row have found.
func (a audit) checkEvictions(group *truth.Group) {
	trouble := truth.Trouble{Subject: truth.Subject{Group: group.Name}, Kind: truth.Members}

	// first is the earliest diagnosis of those in a row that found the same eviction.
	var first truth.Diagnosis
	var judged time.Duration

	for _, diagnosis := range a.Diagnoses {
		if diagnosis.Target != trouble.Subject {
			continue
		}
		if (diagnosis.Evicted - first.Evicted).Abs() > sameEviction {
			first = diagnosis
		}

		isNew := first.Evicted > judged+sameEviction && first.At-first.Evicted < noticing
		if !isNew || diagnosis.At-first.At < successorWait {
			continue
		}

		judged = first.Evicted
		due := truth.Span{From: first.Evicted, To: first.At + evictionShown}
		if due.To > draw.End || !a.isLostToFault(group, first.Evicted) || a.needsNoCard(trouble, due) {
			continue
		}

		breach := ""
		if len(a.listCards(due, func(c card) bool { return a.shows(c, trouble) })) == 0 {
			breach = fmt.Sprintf("the eviction at %s is on no card that isn't green", formatClock(first.Evicted))
		}

		a.record(TroubleOnOneCard, trouble.Subject, first.At, breach)
	}
}

const (
	// sameEviction is how far two diagnoses may differ on the time of one eviction.
	sameEviction = 30 * time.Second
	// successorWait is how long the bot waits for a successor, which would show that a loss was a deploy.
	successorWait = 25 * time.Second
)

// isLostToFault tells a fault's eviction from a deploy's. A dead member is dropped only when its session has expired.
func (a audit) isLostToFault(group *truth.Group, dropped time.Duration) bool {
	then := truth.Span{From: dropped - draw.SessionTimeout - sameEviction, To: dropped + sameEviction}

	return slices.ContainsFunc(group.Losses, func(loss truth.Loss) bool {
		_, hasFault := a.findEpisode(group.Name, loss.At)
		isOwn := loss.Reason != truth.LostCoordinator && loss.Reason != truth.ClosedSilently

		return then.Has(loss.At) && hasFault && isOwn && !isInHarmlessEvent(group, loss)
	})
}
