package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A frozen coordinator evicts members as it resumes. Which ones is a race between its timers and the heartbeats that queued
// up (measured: 1 to 2 of 8). So a group that lost nobody was in the same trouble.

// judgeFreeze looks for a gap in the coordinator's scrapes in which this group committed nothing, and at whose end the
// broker evicted members of some group.
func (g group) judgeFreeze() diagnose.Outcome {
	broker, watcher := g.Broker(), g.f.Evidence.Watcher
	outcome := diagnose.Outcome{Answer: diagnose.No}
	if g.f.NotApacheKafka() || len(g.Listings) == 0 {
		return outcome
	}

	if broker == nil || !g.f.Evidence.Metrics.Usable() || len(broker.Scrapes.Times) == 0 {
		if g.HasLosingNeighbours() && watcher.Usable() {
			return diagnose.Blind(diagnose.NeedBrokerMetrics, fmt.Sprintf("other groups of broker %d lost members, and whether it froze then is not visible", g.Coordinator))
		}

		return outcome
	}

	// A member's last heartbeat may already be a third of its session old.
	shortest := lost.DefaultSession * 2 / 3
	for _, member := range g.Present().Members {
		if ms := g.CompleteMember(member, nil).SessionTimeoutMS; ms > 0 {
			shortest = min(shortest, time.Duration(ms)*time.Millisecond*2/3)
		} else if !g.IsClassic() {
			shortest = min(shortest, g.SessionOfGroup().Duration*2/3)
		}
	}

	for _, gap := range g.ListScrapeGaps(shortest) {
		if _, hasRestarted := broker.Scrapes.StartIn(gap.From, gap.To); hasRestarted || gap.To.Before(g.f.From()) || g.MayHaveLostMemberBy(gap.To.Add(lost.GroupLoadTime)) {
			continue
		}

		evicted, commitGap := g.findFreezeEvictions(gap, shortest), g.MeasureCommitGap(gap)
		commitsUnknown := len(g.Timeline.Commits().RequestTimes) < timeline.MinRequests

		switch {
		case len(evicted.citations) > 0 && commitGap >= shortest:
			outcome = g.describeFreeze(gap, evicted, commitGap)
		case outcome.Answer == diagnose.Yes: // a doubtful gap doesn't change that
		case len(evicted.citations) > 0 && commitsUnknown, commitGap >= shortest && !watcher.Usable():
			because := fmt.Sprintf("broker %d, the coordinator, could not be scraped for %s from %s, and whether it froze is not visible",
				broker.ID, say.Span(gap.Length()), say.Clock(gap.From))
			outcome = diagnose.Outcome{Answer: diagnose.Unknown, Because: because, Blind: pastSources()}
		}
	}

	return outcome
}

// freezeEvictions is the evidence that a coordinator evicted members as it resumed.
type freezeEvictions struct {
	// groups are the others that lost members. relisted counts this one's that a reload brought back.
	groups    []string
	relisted  int
	citations []diagnose.Citation
}

func (g group) findFreezeEvictions(gap timeline.Span, shortest time.Duration) (evicted freezeEvictions) {
	broker, watcher := g.Broker(), g.f.Evidence.Watcher
	every := broker.Scrapes.Every

	for i, loss := range watcher.Losses {
		isCalmNeighbour := watcher.Usable() && loss.Group != g.ID && loss.Coordinator == broker.ID && !g.f.LosesMembersOften(loss.Group)
		if isCalmNeighbour && loss.By.After(gap.From.Add(shortest-every)) && loss.After.Before(gap.To.Add(every)) {
			words := fmt.Sprintf("group %s lost a member between %s and %s", loss.Group, say.Clock(loss.After), say.Clock(loss.By))
			evicted.groups = facts.Unique(append(evicted.groups, loss.Group))
			evicted.citations = []diagnose.Citation{facts.Cite(fmt.Sprintf("watcher.losses[%d]", i), words, watcher.Reading)}
		}
	}

	for _, signal := range lost.UnknownMemberSignals {
		if n := broker.Counter(signal).Increase(gap.From, gap.To.Add(every*3/2)); n > 0 && !g.IsNoisy(diagnose.SignalLeaveRequests) {
			words := fmt.Sprintf("%s UNKNOWN_MEMBER_ID from %s to %s", say.Count(n), say.Clock(gap.From), say.Clock(gap.To))
			evicted.citations = append(evicted.citations, broker.Cite(signal, words))
		}
	}

	for _, at := range g.Relisted {
		if at.After(gap.To.Add(-time.Second)) && at.Sub(gap.To) <= lost.GroupLoadTime {
			evicted.relisted++
		}
	}
	if evicted.relisted > 0 {
		words := say.Plural(evicted.relisted, "member was", "members were") + " gone as it woke, and listed again"
		evicted.citations = append(evicted.citations, facts.Cite(diagnose.PathOfGroup(g.ID, "history.records"), words, g.History.Reading))
	}

	return evicted
}

func (g group) describeFreeze(gap timeline.Span, evicted freezeEvictions, commitGap time.Duration) diagnose.Outcome {
	names, whom := "not known by name", "consumers of other groups"
	summary := g.Title() + " kept its own, and was late for " + say.Ago(commitGap) + "."

	if n := evicted.relisted; n > 0 {
		names, whom = g.ID, say.Fitting(n, "a consumer", say.Count(n)+" consumers")+" of group "+g.ID
		summary = say.Fitting(n, "It is back. It", "All are back. They") + " did nothing wrong."
	}
	if n := len(evicted.groups); n > 0 {
		names, whom = joinFirstNames(evicted.groups), "consumers of "+say.Fitting(n, "another group", "other groups")
	}

	var values facts.Values
	values.Text("kind", string(lost.Frozen))
	values.Count("lost_members", evicted.relisted)
	values.Text("groups", names)
	values.Time("dropped_at", gap.To)
	values.Count("returned_members", evicted.relisted)
	g.f.addHiddenBrokers(&values)

	noCommits := facts.Cite(diagnose.PathOfGroup(g.ID, "history.commits"), fmt.Sprintf("group %s committed nothing for %s", g.ID, say.Span(commitGap)), g.History.Reading)

	return diagnose.Outcome{
		Answer: diagnose.Yes, Subject: g.Broker().Subject(), At: gap.To, Facts: values, Summary: summary,
		Impact:    diagnose.Impact{DelaySeconds: int(commitGap.Seconds())},
		Citations: append([]diagnose.Citation{g.CiteScrapeGap(gap), noCommits}, evicted.citations...),
		Missing:   append([]string{"the other groups' histories: only this group's was read"}, g.f.noteUnreadMetadata()...),
		Touched:   listTouched(facts.Unique(append(evicted.groups, g.ID)), gap.To),
		Headline:  fmt.Sprintf("Broker %d froze and evicted %s", g.Coordinator, whom),
		Inferred:  []string{"froze"},
	}
}
