package groups

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func buildLagOutcome(f *Membership, group *diagnose.Group, trend lagTrend, membership Stability, shift timeline.Shift) diagnose.Outcome {
	state, _ := diagnose.LatestState(group)
	stateWords := fmt.Sprintf("%s, %s", state.State, say.Plural(len(state.Members), "member", "members"))

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			facts.Cite(diagnose.PathOfGroup(group.ID, "lag"), trend.describeGrowth(), group.LagReading),
			facts.Cite(diagnose.StatePath(group), stateWords, group.Reading),
		},
		Facts: []diagnose.Fact{
			diagnose.FactCount("lag_records", float64(trend.total)),
			diagnose.FactCount("lag_growth", float64(trend.Growth)),
			diagnose.FactSeconds("span_seconds", trend.Span),
			diagnose.FactCount("members", float64(len(state.Members))),
			diagnose.FactYes("committing", trend.Span == 0 || trend.Last.CommittedTotal != trend.First.CommittedTotal),
			diagnose.FactYes("by_partition", group.Progress.OK()),
		},
	}
	trend.describe(&outcome, group.ID)

	// If the rates have changed, use the present ones. The mean over the window would mix in the earlier rates.
	rates, hasRates := timeline.Of(f, group).MeasureRates(trend.Trend)
	if shift.HasChanged() {
		rates = shift.Now
		hasRates = true
	}

	if hasRates {
		outcome.Facts = append(outcome.Facts,
			factRate("produce_per_second", rates.Written),
			factRate("consume_per_second", rates.Read),
		)
	}

	if assigned := countAssignedPartitions(state); assigned > 0 {
		outcome.Facts = append(outcome.Facts, diagnose.FactCount("partitions", float64(assigned)))
	}

	// The rest says what keeps the finding from being certain.
	if membership.Known {
		outcome.Citations = append(outcome.Citations, membership.By)
	} else {
		outcome.Missing = append(outcome.Missing, membership.How)
		outcome.Blind = append(outcome.Blind, diagnose.NeedWatcher)
	}

	if trend.Span < timeline.ShortestTrend {
		outcome.Provisional = true
		outcome.Decides = "Whether lag still grows in " + say.Span(timeline.ShortestTrend) + "."
	}

	if trend.Span < timeline.LastingTrend {
		outcome.Missing = append(outcome.Missing,
			"whether the lag keeps growing: lag was seen for less than "+say.Span(timeline.LastingTrend))
	}

	if f.MeasuredHealthy(facts.OfGroup(group.ID)) {
		outcome.Missing = append(outcome.Missing, "whether the lag keeps growing: the group is less than 2 minutes behind")
	}

	if len(group.Progress.Quotas) > 0 {
		outcome.Missing = append(outcome.Missing, "whether its quota throttles it")
	}

	if trend.Hidden > 0 {
		outcome.Missing = append(outcome.Missing, say.Plural(trend.Hidden, "partition", "partitions")+": they could not be read")
	}

	return outcome
}

// buildFallingBehindOutcome builds the finding that a group is falling behind because its consumers are too slow, while
// its members stay the same. It is for a group whose growing lag the check's measurement of group health already
// reports as trouble, and it takes the urgency from that measurement.
func buildFallingBehindOutcome(f *Membership, group *diagnose.Group, trend lagTrend, membership Stability) diagnose.Outcome {
	groupHealth := f.HealthOf(facts.OfGroup(group.ID))
	behind, _ := groupHealth.Sign(diagnose.SignBehind)
	shift := timeline.Of(f, group).FollowShift(f.Evidence)

	outcome := buildLagOutcome(f, group, trend, membership, shift)
	outcome.Urgency = behind.Urgency
	outcome.Headline = say.Upper(groupHealth.Subject) + " is falling behind: its consumers are too slow"
	outcome.Past = say.Upper(groupHealth.Subject) + " fell behind"
	outcome.Inferred = []string{"too slow"}
	outcome.Summary = ""
	outcome.Now = ""

	describeShift(shift, &outcome, group)

	if health.MayLackMembers(f.Facts, group) {
		outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{
			Class:   diagnose.ClientMisconfigured,
			Because: "more consumers may run, and fail to join",
		})
		outcome.Facts = append(outcome.Facts, diagnose.FactYes("may_lack_members", true))
		outcome.Decides = "whether all of its consumers have joined"
	}

	return outcome
}

// factRate returns a rate in records per second as a fact for a playbook, rounded to one decimal.
func factRate(name string, perSecond float64) diagnose.Fact {
	return diagnose.Fact{Name: name, Unit: diagnose.UnitCount, Number: float64(int64(perSecond*10+0.5)) / 10}
}

func countAssignedPartitions(s diagnose.GroupSnapshot) int {
	n := 0
	for _, m := range s.Members {
		n += len(m.Partitions)
	}
	return n
}

func (t lagTrend) describeGrowth() string {
	if t.Growth <= 0 {
		return "lag is " + t.figure
	}
	return fmt.Sprintf("lag grew by %s in %s, to %s", say.Count(t.Growth), say.Span(t.Span), t.figure)
}

// describe sets the finding's headline and summary for a group whose members stay the same and whose lag grows. They
// say either that the consumers are too slow, or that the consumers commit nothing.
func (t lagTrend) describe(outcome *diagnose.Outcome, groupID string) {
	title := "Group " + groupID

	_, readPerSecond, known := t.MeasureRates()
	if known && readPerSecond == 0 {
		outcome.Headline = title + " commits nothing, and its lag grows"
		outcome.Past = title + " committed nothing for " + say.Ago(t.Span)
		outcome.Summary = "The group is stable, but no consumer commits."

		return
	}

	outcome.Headline = title + " is falling behind"
	outcome.Past = title + " fell behind"
	outcome.Summary = "The group is stable, but its consumers are too slow."
	outcome.Now = "Each minute adds " + say.Plural(float64(t.Growth)/t.Span.Minutes(), "record", "records") + " to it."
}

// LagSymptoms returns a symptom for each group whose lag grows. This reports the lag even where no finding blames slow
// consumers, such as in a group that is empty or keeps losing members.
func LagSymptoms(f *Membership) []facts.Symptom {
	var symptoms []facts.Symptom
	for _, group := range f.GroupsAsked() {
		trend, isRecent := f.measureLagTrend(group)
		if !isRecent || !group.LagReading.Usable() {
			continue
		}

		minGrowth := max(f.Limits.LagGrowthRecords, trend.recordsBetweenCommits(group))
		if trend.Growth < minGrowth || trend.isFallingFromPeak() || f.isLagHarmless(group) {
			continue
		}

		symptoms = append(symptoms, buildGrowingLagSymptom(f, group, trend))
	}

	return symptoms
}

// buildGrowingLagSymptom builds the symptom for a group whose lag grows without a known cause. It says by how much the
// lag has grown, and what to find out next.
func buildGrowingLagSymptom(f *Membership, group *diagnose.Group, trend lagTrend) facts.Symptom {
	growth := fmt.Sprintf("That is %s more than %s ago.", say.Count(trend.Growth), say.Ago(trend.Span))
	cite := facts.Cite(diagnose.PathOfGroup(group.ID, "lag"), trend.describeGrowth(), group.LagReading)

	symptom := facts.Symptom{
		Subject:   facts.OfGroup(group.ID),
		ByAny:     true,
		Under:     facts.OfBroker(group.Coordinator),
		Odd:       "Group " + group.ID + " is falling behind; I can't tell yet whether it lasts",
		Urgency:   diagnose.Today,
		Now:       growth,
		Citations: []diagnose.Citation{cite},
	}

	state, isDescribed := diagnose.LatestState(group)
	judged := judgeLag(f, group)

	switch {
	case judged.Answer == diagnose.Unknown && judged.Because != "":
		symptom.Candidates = []diagnose.Alternative{{Class: diagnose.LagStableGroup, Because: judged.Because}}
		symptom.Decides = "whether lag still grows in " + say.Span(timeline.ShortestTrend)
	case isDescribed && len(state.Members) == 0:
		symptom.Odd = "Group " + group.ID + " has no consumers"
		symptom.Urgency = diagnose.ActNow
		symptom.Decides = "whether the application runs, and why its members left"
	default:
		symptom.Text = "Consumers came and went meanwhile"
		symptom.Candidates = []diagnose.Alternative{{
			Class:   diagnose.RebalanceStorm,
			Because: "rebalances stop the consumption again and again",
		}}
		symptom.Decides = "whether lag still grows when nobody has come or gone for " + say.Span(f.Window())
	}

	return symptom
}
