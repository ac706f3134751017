package incident

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// maxRecalledGroups is the most groups that [RecallGroups] returns, as for a question about a topic, a broker or the
// whole cluster.
const maxRecalledGroups = 50

// RecallGroups returns what incidents know about the past of the groups that a diagnosis of target may look at, sorted
// by id. If a group is in several incidents, the one that is still open counts, or else the one that ended last.
func RecallGroups(states []State, target diagnose.Target) []diagnose.EarlierGroup {
	byID := map[string]diagnose.EarlierGroup{}

	for _, state := range states {
		for _, standing := range state.Standings {
			group := standing.Subject
			isAsked := cmp.Or(standing.Cluster, state.Cluster) == target.Cluster && cmp.Or(target.Group, group.Name) == group.Name
			if !isAsked || !group.isGroup() || !standing.Course.Ailed || state.Dismissal != nil {
				continue
			}

			recalled := state.recallGroup(standing)
			if known, isKnown := byID[group.Name]; !isKnown || compareByRecovery(recalled, known) < 0 {
				byID[group.Name] = recalled
			}
		}
	}

	groups := slices.SortedFunc(maps.Values(byID), func(a, b diagnose.EarlierGroup) int {
		return cmp.Or(compareByRecovery(a, b), cmp.Compare(a.ID, b.ID))
	})
	groups = groups[:min(len(groups), maxRecalledGroups)]
	slices.SortFunc(groups, func(a, b diagnose.EarlierGroup) int { return cmp.Compare(a.ID, b.ID) })

	return groups
}

func compareByRecovery(a, b diagnose.EarlierGroup) int {
	if a.Recovered.IsZero() || b.Recovered.IsZero() {
		return a.Recovered.Compare(b.Recovered)
	}
	return b.Recovered.Compare(a.Recovered)
}

// ListAbout returns the indexed incidents that concern the given consumer group, broker, topic or other subject in this
// cluster. The bot uses them to recall what it already knows about a group when it diagnoses that group.
func (b *Index) ListAbout(cluster string, sub Subject) []State {
	var states []State
	for _, id := range b.bySubject[subjectKey{cluster, sub}] {
		states = append(states, b.byID[id])
	}
	return states
}

func (s *State) recallGroup(standing Standing) diagnose.EarlierGroup {
	group := diagnose.EarlierGroup{ID: standing.Subject.Name, Recovered: s.findRecovery(standing)}
	group.Fixed = s.Fix.ChangesSetting() || !s.Fix.At.IsZero()
	group.Redeployed = s.Fix.Mended
	group.RestartsDone = s.listRestartsDone()

	if group.Recovered.IsZero() {
		group.Began, _ = s.Span()
		group.LooksHealthy = standing.State == diagnose.Healthy
	}

	if s.Advised() == nil || s.Advised().Primary().Subject != standing.Subject.String() {
		return group
	}

	cause := s.Advised().Primary()
	group.Answers = s.listGivenAnswers()

	isMissing := !standing.Missing.At.IsZero() && standing.Missing.At.Sub(cause.Dropout().At).Abs() < sameEviction
	if isMissing {
		group.MembersBefore = standing.Missing.MembersBefore
	}

	isDealtWith := group.Fixed || standing.Retired || slices.ContainsFunc(s.Done, func(step Done) bool {
		return s.isOfOccurrence(step) && step.Wait > 0
	})
	if eviction.IsTold(cause) && !cause.IsOver() && (isMissing || !isDealtWith) {
		group.Unresolved = &diagnose.Finding{
			Class:        cause.Class,
			Family:       cause.Family,
			Confidence:   cause.Confidence,
			Past:         cmp.Or(cause.Past, cause.Headline),
			Alternatives: cause.Alternatives,
			Scope:        cause.Scope,
			Facts:        cause.Facts,
			Reader:       cause.Reader,
		}
	}

	return group
}

// RecallOthers returns some history of the card's other groups, besides the one that the next check diagnoses, as far
// as they are still in trouble. Each entry says when the trouble began, and when people reported that they had
// restarted consumers. With that, the rules can tell such a restart from an eviction.
func (s State) RecallOthers() (groups []diagnose.EarlierGroup) {
	began, _ := s.Span()
	target, _ := s.Target()

	for _, standing := range s.listAiled() {
		if standing.Subject.isGroup() && standing.Subject.Name != target.Group && s.findRecovery(standing).IsZero() {
			groups = append(groups, diagnose.EarlierGroup{ID: standing.Subject.Name, Began: began, RestartsDone: s.listRestartsDone()})
		}
	}

	return groups
}

// listRestartsDone returns the times in the last hour at which somebody pressed the Done button in Slack on a playbook
// step that stops or restarts consumers. The next diagnosis uses them to recognise a consumer's restart as somebody's
// attempt at a fix.
func (s *State) listRestartsDone() (pressed []time.Time) {
	for _, step := range s.Done {
		if (step.StopsConsumers || step.Restarts) && s.LastLook.Sub(step.At) < relapseWithin {
			pressed = append(pressed, step.At)
		}
	}

	return pressed
}

// findRecovery returns when a group recovered, so that a diagnosis can ignore the members that it lost before then. It
// is zero while the group hasn't recovered.
func (s *State) findRecovery(standing Standing) time.Time {
	switch {
	case s.hasRecoveredAlone(standing) && !standing.LacksHungMember():
		return standing.Course.WellSince
	case s.Gone.IsZero() || !s.hasRecovered():
		return time.Time{}
	}

	// The check that found the recovery may have missed an eviction in its last seconds, so the time is moved back a
	// little.
	return s.Gone.Add(-sameEviction)
}
