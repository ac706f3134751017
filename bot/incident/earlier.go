package incident

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A diagnosis sees only some minutes. What the rules need of the time before goes into its evidence.

// recall returns when the case's trouble began and which causes it has had, or else when it last recovered.
func (c *Case) recall() *diagnose.Earlier {
	episode := &c.Episode
	if c.IsWaiting() || !episode.Ended.IsZero() { // trouble that is found now has a beginning of its own
		return &diagnose.Earlier{Recovered: timeline.Later(episode.Ended, c.Recovered)}
	}

	earlier := &diagnose.Earlier{Recovered: c.Recovered, Began: episode.Began, Rates: episode.Rates}
	for _, named := range c.ListNamed() {
		if named.Subject == c.Cause().Subject && namesCause(diagnose.Finding{Class: named.Class}) {
			earlier.Causes = append(earlier.Causes, diagnose.EarlierCause{Class: named.Class, At: named.At})
		}
	}
	return earlier
}

// Recall returns what a diagnosis of the card's lead has to know of its past.
func (s State) Recall() *diagnose.Earlier { return s.Lead().recall() }

// RecallGroups returns what incidents know of the groups that a diagnosis of target may look at, sorted by id. Of a
// group's cases the one that is still open counts, or else the one that ended last.
func RecallGroups(states []State, target diagnose.Target) []diagnose.EarlierGroup {
	const most = 50

	byID := map[string]diagnose.EarlierGroup{}
	for _, state := range states {
		for c := range state.each() {
			isAsked := c.Cluster == target.Cluster && cmp.Or(target.Group, c.Subject.Name) == c.Subject.Name
			if !isAsked || !c.Subject.IsGroup() || !c.Episode.IsTroubled() || c.Closure() != nil {
				continue
			}

			recalled := state.recallGroup(c)
			if known, isKnown := byID[recalled.ID]; !isKnown || compareByRecovery(recalled, known) < 0 {
				byID[recalled.ID] = recalled
			}
		}
	}

	groups := slices.SortedFunc(maps.Values(byID), func(a, b diagnose.EarlierGroup) int {
		return cmp.Or(compareByRecovery(a, b), cmp.Compare(a.ID, b.ID))
	})
	groups = groups[:min(len(groups), most)]
	slices.SortFunc(groups, func(a, b diagnose.EarlierGroup) int { return cmp.Compare(a.ID, b.ID) })
	return groups
}

// compareByRecovery puts groups that are still in trouble first, and then the latest recovery.
func compareByRecovery(a, b diagnose.EarlierGroup) int {
	if a.Recovered.IsZero() || b.Recovered.IsZero() {
		return a.Recovered.Compare(b.Recovered)
	}
	return b.Recovered.Compare(a.Recovered)
}

func (s State) recallGroup(c *Case) diagnose.EarlierGroup {
	episode := &c.Episode
	group := diagnose.EarlierGroup{
		ID:         c.Subject.Name,
		Fixed:      episode.Fix.ChangesSetting() || !episode.Fix.At.IsZero(),
		Redeployed: episode.Fix.Mended,
	}

	for _, step := range s.Done {
		if (step.StopsConsumers || step.Restarts) && s.Check.Last.Sub(step.At) < relapseWithin {
			group.RestartsDone = append(group.RestartsDone, step.At)
		}
	}

	if c.IsOpen() {
		group.Began, group.LooksHealthy = episode.Began, episode.IsWell()
	} else {
		group.Recovered = episode.Ended.Add(-sameEviction) // that check may have missed an eviction in its last seconds
	}

	cause := c.Advised().Primary()
	if c.Key != s.Lead().Key || subjectOf(cause) != c.Subject {
		return group
	}

	group.Answers = s.listGivenAnswers()

	missing := episode.Losses.Missing
	isMissing := !missing.At.IsZero() && missing.At.Sub(cause.Dropout().At).Abs() < sameEviction
	if isMissing {
		group.MembersBefore = missing.MembersBefore
	}

	isChange := func(step Done) bool { return step.Occurrence == s.Occurrence && step.Wait > 0 }
	isDealtWith := group.Fixed || c.Last.Retired || slices.ContainsFunc(s.Done, isChange)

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
