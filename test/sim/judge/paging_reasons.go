package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// listHolds is how long a list counts without a newer one. The observer asks more often while it needs to.
const listHolds = 30 * time.Second

// readList is a list with its reasons.
type readList struct {
	at      time.Duration
	reasons []reason
}

// listReasons returns what the latest list gives as reasons for a subject, true or not.
func (p paging) listReasons(s Subject, at time.Duration) []reason {
	for _, list := range slices.Backward(p.lists) {
		if list.at <= at && at < list.at+listHolds {
			return slices.DeleteFunc(slices.Clone(list.reasons), func(r reason) bool { return r.subject != s })
		}
	}

	return nil
}

// isCovered reports whether a subject has a page or a true reason.
func (p paging) isCovered(s Subject, at time.Duration) bool {
	if s.HasPage(p.Paging.Alerts, at) {
		return true
	}

	return slices.ContainsFunc(p.listReasons(s, at), func(r reason) bool { return p.isTrue(r, at) })
}

func (p paging) isTrue(r reason, at time.Duration) bool {
	switch r.kind {
	case closedByPerson:
		return p.isCardMuted(r.subject, draw.Resolve, at) || p.isGroupMuted(r.subject, draw.Ignore, at)
	case silenced:
		return p.isCardMuted(r.subject, draw.Silence, at)
	case ignored:
		return p.isGroupMuted(r.subject, draw.Ignore, at)
	case plannedWork:
		return p.isGroupMuted(r.subject, draw.Announce, at) || p.isGroupMuted(r.subject, draw.Expect, at)
	case usersAlert:
		namesIt := strings.Contains(r.words, draw.StrayAlertName)
		if strings.Contains(r.words, alertHasResolved) {
			return namesIt && p.awaitsProgress(r.subject, at)
		}
		return namesIt && p.hasUsersAlert(r.subject, at)
	case mayBeJob:
		g, isGroup := p.findGroup(r.subject)
		return isGroup && g.IsJob
	case brokersExplainIt:
		return p.isExplainedByBroker(r.subject, at)
	case pagingIsOff:
		return p.Paging.AwaitsAlerts && !p.hasRedCard(r.subject, at)
	default: // the site has no inhibition
		return false
	}
}

func (p paging) hasRedCard(s Subject, at time.Duration) bool {
	showsIt := func(c card) bool { return c.At <= at && at < c.until && slices.Contains(c.listRedSubjects(), s) }
	return slices.ContainsFunc(p.threads, func(t *thread) bool { return slices.ContainsFunc(t.cards, showsIt) })
}

func (p paging) findGroup(s Subject) (g *truth.Group, isGroup bool) {
	g, isGroup = p.groups[s.Name]
	return g, isGroup && s.Label == GroupLabel
}

// isGroupMuted reports whether the subject's own responder has given a command that holds.
func (p paging) isGroupMuted(s Subject, command draw.ActKind, at time.Duration) bool {
	return slices.ContainsFunc(p.mutes, func(m mute) bool {
		return m.Kind == command && m.Has(at) && s == Subject{GroupLabel, m.Group}
	})
}

// isCardMuted also takes another responder's command to a shared card, if that named the subject at the time.
func (p paging) isCardMuted(s Subject, command draw.ActKind, at time.Duration) bool {
	return p.isGroupMuted(s, command, at) || slices.ContainsFunc(p.mutes, func(m mute) bool {
		return m.Kind == command && m.Has(at) && slices.Contains(p.findCardAt(m.Thread, m.From).groups, s.Name)
	})
}

func (p paging) hasUsersAlert(s Subject, at time.Duration) bool {
	g, isGroup := p.findGroup(s)
	if !isGroup || !g.HasStrayAlert() {
		return false
	}

	return slices.ContainsFunc(p.BotFailures, func(m draw.BotFailure) bool {
		return m.Kind == draw.StrayAlerts && m.At <= at && at < m.End()
	})
}

// awaitsProgress reports whether the user's alert has ended, and the group is within its 2 minutes or isn't stopped.
func (p paging) awaitsProgress(s Subject, at time.Duration) bool {
	const grace = 2 * time.Minute

	g, isGroup := p.findGroup(s)
	if !isGroup || !g.HasStrayAlert() {
		return false
	}

	return slices.ContainsFunc(p.BotFailures, func(m draw.BotFailure) bool {
		hasEnded := m.Kind == draw.StrayAlerts && m.End() <= at
		return hasEnded && (at < m.End()+grace || !p.isStopped(s, at))
	})
}

// isExplainedByBroker wants a broker that has failed, that the group needs, and that has a page or a reason of its own.
func (p paging) isExplainedByBroker(s Subject, at time.Duration) bool {
	g, isGroup := p.findGroup(s)
	if !isGroup {
		return false
	}

	return slices.ContainsFunc(p.BrokerEvents, func(e draw.Event) bool {
		isRecent := e.At <= at && at <= e.End()+hindsight
		holdsGroupUp := g.DependsOn(e.Broker) || wasCutOffBy(g, e)

		return isRecent && holdsGroupUp && p.isCovered(Subject{BrokerLabel, fmt.Sprint(e.Broker)}, at)
	})
}

// describeLack says what a subject had in place of a page or a true reason.
func (p paging) describeLack(s Subject, at time.Duration) string {
	if reasons := p.listReasons(s, at); len(reasons) > 0 {
		return fmt.Sprintf("the list's reason is false: %q", reasons[0].words)
	}

	for _, a := range p.Paging.Alerts {
		if a.Has(at) && a.Labels[string(s.Label)] == s.Name {
			return fmt.Sprintf("the list has no reason, and the pager only %v", a.Labels)
		}
	}
	return "the list has no reason"
}
