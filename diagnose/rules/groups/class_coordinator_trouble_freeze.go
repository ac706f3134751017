package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// judgeFreezeWithoutLoss looks for a freeze of the coordinator that this group came through without losing a member for
// good.
//
// A frozen coordinator evicts members when it resumes. Which members is a race between its timers and the heartbeats
// that queued up (measured: 1 to 2 of 8 members of four groups). So a group that lost nobody was in the same trouble.
//
// The answer is Yes if the broker missed its scrapes for long enough to expire a session, this group committed nothing
// meanwhile, and the broker evicted members of some group when it resumed. It is Unknown if only part of that is
// visible.
func (s *groupHistory) judgeFreezeWithoutLoss() diagnose.Outcome {
	broker := s.coordinator()
	if s.facts.NotApacheKafka() || len(s.listings) == 0 {
		return diagnose.Outcome{Answer: diagnose.No}
	}

	if broker == nil || !s.facts.Evidence.Metrics.Usable() || len(broker.Scrapes.Times) == 0 {
		return s.judgeFreezeWithoutMetrics()
	}

	outcome := diagnose.Outcome{Answer: diagnose.No}
	minFreeze := s.shortestSilenceToExpire()
	commitsUnknown := len(s.commitTimes) < timeline.MinRequests
	evictionsUnknown := !s.facts.Evidence.Watcher.Usable()

	for _, gap := range findScrapeGaps(broker, minFreeze) {
		_, restarted := broker.Scrapes.StartIn(gap.from, gap.to)
		if restarted || gap.to.Before(s.facts.From()) || s.mayHaveLostMemberBy(gap.to.Add(groupLoadTime)) {
			continue
		}

		evictions := s.findFreezeEvictions(gap)
		commitGap := s.longestCommitGap(gap.from, gap.to)
		evicted := len(evictions.cites) > 0
		stoppedCommitting := commitGap >= minFreeze

		switch {
		case evicted && stoppedCommitting:
			outcome = s.buildFreezeOutcome(gap, evictions, commitGap)
		case outcome.Answer == diagnose.Yes:
			// An earlier gap in the scrapes was found to be a freeze, and this doubtful gap doesn't change that answer.
		case evicted && commitsUnknown, stoppedCommitting && evictionsUnknown:
			outcome = diagnose.Outcome{
				Answer:  diagnose.Unknown,
				Because: gap.describe(broker) + ", and whether it froze is not visible",
				Blind:   []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
			}
		}
	}

	return outcome
}

// judgeFreezeWithoutMetrics answers whether the coordinator froze, when its metrics weren't read. Only those could show
// a freeze, so the answer is Unknown if other groups of the coordinator lost members, and otherwise No.
func (s *groupHistory) judgeFreezeWithoutMetrics() diagnose.Outcome {
	_, neighbours := s.countCoordinatorLosses(s.facts.From(), s.facts.At())
	if neighbours == 0 || !s.facts.Evidence.Watcher.Usable() {
		return diagnose.Outcome{Answer: diagnose.No}
	}

	because := fmt.Sprintf("other groups of broker %d lost members, and whether it froze then is not visible", s.group.Coordinator)

	return diagnose.Blind(diagnose.NeedBrokerMetrics, because)
}

// freezeEvictions is the evidence that a coordinator evicted members when it resumed after a freeze.
type freezeEvictions struct {
	// groups are the other groups that the watcher saw lose members.
	groups []string
	// relisted counts the members of this group that were gone only for a moment. A broker that was frozen past
	// broker.session.timeout.ms reloads its groups from records that still list them (measured on 3.9.2 and 4.4.0,
	// frozen for 12 s).
	relisted int
	cites    []diagnose.Citation
}

// findFreezeEvictions collects the signs that the coordinator evicted members at the end of a gap in its scrapes. There
// are three signs: other groups lost members then, the broker counted UNKNOWN_MEMBER_ID errors, or members of this
// group vanished and reappeared when the coordinator reloaded the group.
func (s *groupHistory) findFreezeEvictions(gap scrapeGap) freezeEvictions {
	broker := s.coordinator()
	watcher := s.facts.Evidence.Watcher
	scrapeInterval := broker.Scrapes.Every

	var evictions freezeEvictions

	for i, lost := range watcher.Losses {
		isCalmNeighbour := lost.Group != s.group.ID && lost.Coordinator == broker.ID && !s.facts.losesMembersOften(lost.Group)
		if !watcher.Usable() || !isCalmNeighbour {
			continue
		}

		firstExpiry := gap.from.Add(s.shortestSilenceToExpire() - scrapeInterval)
		if lost.By.After(firstExpiry) && lost.After.Before(gap.to.Add(scrapeInterval)) {
			path := fmt.Sprintf("watcher.losses[%d]", i)
			words := fmt.Sprintf("group %s lost a member between %s and %s", lost.Group, say.Clock(lost.After), say.Clock(lost.By))

			evictions.groups = append(evictions.groups, lost.Group)
			evictions.cites = []diagnose.Citation{facts.Cite(path, words, watcher.Reading)}
		}
	}

	evictions.groups = facts.Unique(evictions.groups)

	for _, signal := range unknownMemberSignals {
		rejected := broker.Counter(signal).Increase(gap.from, gap.to.Add(3*scrapeInterval/2))
		if rejected > 0 && !s.noisyLeaves {
			words := fmt.Sprintf("%s from %s to %s",
				say.Plural(rejected, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), say.Clock(gap.from), say.Clock(gap.to))
			evictions.cites = append(evictions.cites, broker.Cite(signal, words))
		}
	}

	for _, at := range s.relisted {
		if at.After(gap.to.Add(-clockSkew)) && at.Sub(gap.to) <= groupLoadTime {
			evictions.relisted++
		}
	}

	if evictions.relisted > 0 {
		path := diagnose.PathOfGroup(s.group.ID, "history.records")
		words := say.Plural(evictions.relisted, "member was", "members were") + " gone as it woke, and listed again"
		evictions.cites = append(evictions.cites, facts.Cite(path, words, s.group.History.Reading))
	}

	return evictions
}

// shortestSilenceToExpire is the shortest time without heartbeats that can expire a session in this group. A member's
// last heartbeat may already be a third of the session timeout old. So the result is two thirds of the present members'
// shortest session timeout, and at most two thirds of the default.
func (s *groupHistory) shortestSilenceToExpire() time.Duration {
	session := defaultSession
	last := len(s.listings) - 1

	for _, id := range s.listings[last].IDs {
		if timeoutMS := s.mergeMember(id, last).SessionTimeoutMS; timeoutMS > 0 {
			session = min(session, millis(timeoutMS))
		}
	}

	return session - session/3
}

// buildFreezeOutcome builds the finding that the group's coordinator froze and evicted consumers, although this group
// lost none for good: the evicted ones belonged to other groups, or are back. gap is the time in which the broker
// answered no metrics scrape, and commitGap is how long this group committed nothing.
func (s *groupHistory) buildFreezeOutcome(gap scrapeGap, evictions freezeEvictions, commitGap time.Duration) diagnose.Outcome {
	broker := s.coordinator()

	groupNames := "not known by name"
	whom := "consumers of other groups"
	summary := s.title() + " kept its own, and was late for " + say.Ago(commitGap) + "."

	if n := evictions.relisted; n > 0 {
		groupNames = s.group.ID
		whom = say.Fitting(n, "a consumer", say.Count(n)+" consumers") + " of group " + s.group.ID
		summary = say.Fitting(n, "It is back. It", "All are back. They") + " did nothing wrong."
	}

	if n := len(evictions.groups); n > 0 {
		groupNames = joinFirstNames(evictions.groups)
		whom = "consumers of " + say.Fitting(n, "another group", "other groups")
	}

	var values facts.Values
	values.Text("kind", coordFrozen)
	values.Count("lost_members", evictions.relisted)
	values.Text("groups", groupNames)
	values.Time("dropped_at", gap.to)
	values.Count("returned_members", evictions.relisted)
	s.addHiddenBrokers(&values)

	noCommits := facts.Cite(
		diagnose.PathOfGroup(s.group.ID, "history.commits"),
		fmt.Sprintf("group %s committed nothing for %s", s.group.ID, say.Span(commitGap)),
		s.group.History.Reading,
	)
	affectedGroups := facts.Unique(append(slices.Clone(evictions.groups), s.group.ID))

	return diagnose.Outcome{
		Answer:    diagnose.Yes,
		Subject:   broker.Subject(),
		At:        gap.to,
		Facts:     values,
		Impact:    diagnose.Impact{DelaySeconds: int(commitGap.Seconds())},
		Citations: append([]diagnose.Citation{gap.cite(broker), noCommits}, evictions.cites...),
		Missing:   append([]string{"the other groups' histories: only this group's was read"}, s.facts.listUnreadMetadata()...),
		Touched:   touchedGroups(affectedGroups, gap.to),
		Headline:  fmt.Sprintf("Broker %d froze and evicted %s", broker.ID, whom),
		Inferred:  []string{"froze"},
		Summary:   summary,
	}
}
