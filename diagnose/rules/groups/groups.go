package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Membership is the evidence, with what became of every group's members.
type Membership struct{ *lost.Cluster }

// group is one group with the rest of the evidence.
type group struct {
	*lost.Group
	f *Membership
}

// NewMembership judges the groups' lost members. It also stores in f what other packages need: a summary of each group's
// losses, the partitions that keep losing their consumers, the health of groups and brokers, and each group's errors.
func NewMembership(f *facts.Facts) *Membership {
	m := &Membership{lost.Judge(f)}

	f.LosingOwners = map[string][]diagnose.TopicPartition{}
	for _, past := range m.Groups {
		f.Past = append(f.Past, group{past, m}.summarize())
		for _, site := range past.CrashSites {
			f.LosingOwners[past.ID] = append(f.LosingOwners[past.ID], site.TopicPartition)
		}
	}

	f.Health = health.Measure(f)
	m.markRecovered()
	f.GroupErrors = health.FindGroupErrors(f)

	return m
}

func (g group) summarize() facts.GroupPast {
	past := g.Summarize()
	if broker := g.Broker(); broker != nil && g.keptMembersSince(broker.Start) {
		past.Kept, past.Stormed = true, g.followCoordinatorsStart(g.countRebalances(g.f.From()))
	}

	return past
}

func (g group) keptMembersSince(since time.Time) bool {
	var before timeline.Listing
	for _, listing := range g.Listings {
		if listing.From.Before(since) {
			before = listing
		}
	}

	lostNone := len(g.Losses)+len(g.Pending)+len(g.Takeovers) == 0 && g.StateLoss == nil
	return lostNone && len(before.IDs) > 0 && g.stillHasAll(before)
}

func (g group) stillHasAll(listing timeline.Listing) bool {
	return len(timeline.Step{Before: listing, After: g.Present()}.ListStayed()) == len(listing.IDs)
}

// markRecovered keeps the evictions of an incident that is over from making a group unhealthy. For a firing alert, or a
// question about the past, they may be the answer.
func (f *Membership) markRecovered() {
	if f.Evidence.Trigger.Fires() || f.Evidence.Basics.Past {
		return
	}

	changesHealth := false
	for i, g := range f.Groups {
		recovered := f.Evidence.EarlierOf(g.ID).Recovered

		isTrouble := func(sign diagnose.Sign) bool {
			return sign.Kind != diagnose.SignMembersLost && sign.State != diagnose.Recovering
		}
		isNew := func(l *lost.Loss) bool { return l.Out.To.After(recovered) && !l.Is(diagnose.RollingDeploy) }
		isMeasured := g.Progress.Usable() && g.Health().State != diagnose.HealthUnknown

		if !recovered.IsZero() && isMeasured && !slices.ContainsFunc(g.Health().Signs, isTrouble) && !g.Losses.Any(isNew) {
			changesHealth = changesHealth || f.Past[i].Silent > 0
			f.Past[i].IsOver, f.Past[i].Silent = true, 0
		}
	}

	if changesHealth {
		f.Health = health.Measure(f.Facts)
	}
}

// Rules returns the rules about consumer groups. With a nil m they can be listed, but not run.
func Rules(m *Membership) []facts.Rule {
	lagging := []diagnose.SignKind{diagnose.SignBehind, diagnose.SignStalled}
	stopped := append([]diagnose.SignKind{diagnose.SignUnread}, lagging...)
	anySign := append([]diagnose.SignKind{diagnose.SignMembersLost, diagnose.SignChurn}, stopped...)

	absorbsPattern := func(cause diagnose.Finding, symptom facts.Symptom) bool {
		return eviction.ReadPattern(cause) != "" && facts.AbsorbOwn(cause, symptom)
	}

	return append([]facts.Rule{
		{Rule: strayCommitsRule(), Judge: m.bind(judgeStrayCommits), Covers: strayCommitsCover, Signs: stopped[:1]},
		// The fenced process exits, and so looks evicted.
		{Rule: duplicateStaticIDRule(), Judge: m.each(group.judgeDuplicateID), Signs: anySign, Precedes: diagnose.FamilyEvictionTrigger},
		{Rule: crashLoopRule(), Judge: m.bind(judgeCrashLoops), Signs: anySign, Absorbs: facts.AbsorbOwn},
		{Rule: streamsNotReadyRule(), Judge: m.bind(judgeStreams), Signs: stopped},
		{Rule: shareLockShortRule(), Judge: m.bind(judgeShareLocks), Signs: lagging},
		{Rule: rebalanceStormRule(), Judge: m.each(group.judgeStorm), Covers: stormCovers, Signs: append([]diagnose.SignKind{diagnose.SignChurn}, lagging...), Absorbs: absorbsPattern},
		{Rule: nearEvictionRule(), Judge: m.bind(judgeNearEvictions)},
		{Rule: lagStableGroupRule(), Judge: m.bind(judgeLagStableGroup), Signs: lagging},
	}, m.listLossRules()...)
}

// judge is how a rule answers.
type judge = func(*facts.Facts) []diagnose.Outcome

func (f *Membership) bind(answer func(*Membership) []diagnose.Outcome) judge {
	return func(*facts.Facts) []diagnose.Outcome { return answer(f) }
}

// each answers for each group that was asked about. The other members of a share group simply get a lost one's records.
func (f *Membership) each(answer func(group) diagnose.Outcome) judge {
	return func(*facts.Facts) []diagnose.Outcome {
		return f.judgeGroupsWhere(func(*diagnose.Group) bool { return true }, func(g *diagnose.Group) diagnose.Outcome {
			if g.Protocol == "share" {
				return diagnose.Excluded("the consumers of a share group share all records")
			}

			return answer(f.group(g))
		})
	}
}

func (f *Membership) judgeGroupsWhere(applies func(*diagnose.Group) bool, answer func(*diagnose.Group) diagnose.Outcome) (outcomes []diagnose.Outcome) {
	for _, g := range f.GroupsAsked() {
		if applies(g) {
			outcome := answer(g)
			outcome.Subject = facts.OfGroup(g.ID)
			outcomes = append(outcomes, outcome)
		}
	}

	return outcomes
}

func (f *Membership) group(g *diagnose.Group) group { return group{f.History(g), f} }

// isBetweenRuns reports whether the group is a job that was judged healthy without members.
func (g group) isBetweenRuns() bool {
	return g.CountMembers() == 0 && g.Health().State == diagnose.Healthy && len(g.Health().Signs) > 0
}

// HistoryFrom returns how far back __consumer_offsets shows all groups that were asked about, or zero if it wasn't read.
func (f *Membership) HistoryFrom() (from time.Time) {
	for _, g := range f.GroupsAsked() {
		if g.History.Usable() && !g.History.CompleteFrom.IsZero() {
			from = timeline.Later(from, timeline.Later(g.History.CompleteFrom, f.From()))
		}
	}

	return from
}

// SumUpEvictions sums up each group that was asked about, if it has lately had an eviction, or a restart amid trouble.
func (f *Membership) SumUpEvictions() (sums []diagnose.Evictions) {
	for _, g := range f.GroupsAsked() {
		if sum := f.History(g).Evictions(); sum.Count > 0 || !sum.Restart.At.IsZero() {
			sums = append(sums, sum)
		}
	}

	return sums
}

// when returns a note only if something holds.
func when(holds bool, note string) []string {
	if holds {
		return []string{note}
	}

	return nil
}

// joinFirstNames counts the names after the first six.
func joinFirstNames(names []string) string {
	const most = 6
	if len(names) <= most {
		return strings.Join(names, ", ")
	}

	return fmt.Sprintf("%s, %d more", strings.Join(names[:most], ", "), len(names)-most)
}

func required(name string, unit diagnose.Unit, meaning string) diagnose.FactSpec {
	return diagnose.FactSpec{Name: name, Unit: unit, Meaning: meaning}
}

var (
	groupSpec         = required("group", diagnose.UnitText, "the group")
	hiddenBrokersSpec = lost.Optional("brokers_hidden", diagnose.UnitText, "yes on a service whose users can't read its brokers' logs or metrics")
)

func (f *Membership) addHiddenBrokers(values *facts.Values) {
	if f.Evidence.HidesBrokers() {
		values.Text("brokers_hidden", "yes")
	}
}
