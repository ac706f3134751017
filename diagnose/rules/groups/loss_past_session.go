package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A classic member's session timeout is stored in the group's record. A KIP-848 member's is a setting of the group or
// the broker, of which only today's value can be read. That may not be the value at the time of the loss, since the
// playbook tells people to raise it after an eviction.

// backdateSession corrects the session timeout of a lost KIP-848 member to the value that applied at its drop. That
// timeout is a setting on the broker, of which the bot reads today's value, and somebody may have raised it after the
// eviction. If the old value can't be worked out, the timeout becomes unknown.
func (l *loss) backdateSession() {
	past := l.history
	if past.isClassic() || l.protocol() == "classic" {
		return
	}

	today := l.member.SessionTimeoutMS
	setting := past.group.Settings[groupSessionKey]
	change, found := past.findSessionChange(l.droppedBy)

	switch {
	// The setting has changed, at a time that is known only roughly. If the drop may have come before or after the
	// change, the old value is taken unless the member's silence matches today's.
	case found && (change.From.After(l.droppedBy) || !l.matchesSession()):
		setting.Value = change.Before
		l.member.SessionTimeoutMS = cmp.Or(timeoutSetting(setting), past.coordinatorSetting(groupSessionKey))

	// The member went too early for today's value, and somebody may have set that value unseen. The broker's default is
	// taken if the silence matches it. Otherwise the timeout is unknown.
	case setting.Origin == "GROUP_CONFIG" && !past.wereSettingsWatched(l.droppedBy) && l.droppedBeforeAnyTimeout():
		l.member.SessionTimeoutMS = past.coordinatorSetting(groupSessionKey)
		if !l.matchesSession() {
			l.member.SessionTimeoutMS = 0
		}
	}

	l.sessionChanged = l.member.SessionTimeoutMS != today
}

// droppedBeforeAnyTimeout reports whether the member had stopped committing, and yet was dropped before its session
// timeout or its max.poll.interval.ms can have run out. Its real timeout may then have been shorter than the one that
// the bot knows.
func (l *loss) droppedBeforeAnyTimeout() bool {
	return l.missedCommits() && l.leftRightAfterCommit() && l.cantHavePolledLate()
}

// findSessionChange returns the first change to a KIP-848 group's setting consumer.session.timeout.ms that may have
// been made after the given moment.
func (s *groupHistory) findSessionChange(after time.Time) (diagnose.Change, bool) {
	changes := s.facts.Evidence.Changes
	if changes == nil {
		return diagnose.Change{}, false
	}

	for _, change := range changes.List {
		isOwnSetting := change.Aspect == diagnose.AspectGroupSettings && change.Of.Name == s.group.ID
		if isOwnSetting && change.Key == groupSessionKey && change.To.After(after) {
			return change, true
		}
	}

	return diagnose.Change{}, false
}

// wereSettingsWatched reports whether the bot has been comparing the group's settings since the given moment, so that
// it would know of any change to them.
func (s *groupHistory) wereSettingsWatched(since time.Time) bool {
	evidence := s.facts.Evidence

	// A check looks for changed settings only in the group that it was asked about.
	if evidence.Changes == nil || evidence.Target.Group != s.group.ID {
		return false
	}

	return slices.ContainsFunc(evidence.Changes.Compared, func(c diagnose.Comparison) bool {
		return c.Aspect == diagnose.AspectGroupSettings && c.OK() && c.Since.Before(since)
	})
}
