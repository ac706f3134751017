package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A classic member's session timeout stands in its record. That of a KIP-848 member is a setting,
// which is read now, and which the playbook tells people to raise after an eviction.

// backdateSession gives a lost KIP-848 member the session timeout that it had then, or none where that can't be known.
func (l *loss) backdateSession() {
	s := l.history
	if s.isClassic() || l.protocol() == "classic" {
		return
	}

	today := l.member.SessionTimeoutMS
	own := s.group.Settings[groupSessionKey]
	switch change, found := s.findSessionChange(l.droppedBy); {
	case found && (change.From.After(l.droppedBy) || !l.matchesSession()): // a change is dated only to a span
		own.Value = change.Before
		l.member.SessionTimeoutMS = cmp.Or(timeoutSetting(own), s.coordinatorSetting(groupSessionKey))
	case own.Origin == "GROUP_CONFIG" && !s.wereSettingsWatched(l.droppedBy) && l.fellSilentForNoTimer():
		if l.member.SessionTimeoutMS = s.coordinatorSetting(groupSessionKey); !l.matchesSession() {
			l.member.SessionTimeoutMS = 0
		}
	}

	l.sessionChanged = l.member.SessionTimeoutMS != today
}

// fellSilentForNoTimer reports whether the member stopped committing, and was out before any of its timeouts had passed.
func (l *loss) fellSilentForNoTimer() bool {
	return l.missedCommits() && l.leftRightAfterCommit() && l.tooSoonForPollLimit()
}

// findSessionChange returns the first change of the group's own session timeout that may have come after a moment.
func (s *groupHistory) findSessionChange(after time.Time) (diagnose.Change, bool) {
	if changes := s.facts.Evidence.Changes; changes != nil {
		for _, c := range changes.List {
			if c.Aspect == diagnose.AspectGroupSettings && c.Of.Name == s.group.ID && c.Key == groupSessionKey && c.To.After(after) {
				return c, true
			}
		}
	}

	return diagnose.Change{}, false
}

// wereSettingsWatched reports whether the journal would have every change of the group's settings since a moment.
func (s *groupHistory) wereSettingsWatched(since time.Time) bool {
	e := s.facts.Evidence
	// Only the target's settings are compared anew for a diagnosis.
	return e.Changes != nil && e.Target.Group == s.group.ID && slices.ContainsFunc(e.Changes.Compared, func(c diagnose.Comparison) bool {
		return c.Aspect == diagnose.AspectGroupSettings && c.OK() && c.Since.Before(since)
	})
}
