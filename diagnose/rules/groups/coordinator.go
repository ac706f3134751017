package groups

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func coordinatorTroubleRule() diagnose.Rule {
	return diagnose.Rule{
		Class:         diagnose.CoordinatorTrouble,
		Needs:         []diagnose.Need{diagnose.NeedWatcher, diagnose.NeedOffsets},
		Corroboration: []string{"other groups of the same coordinator lost members in the same second"},
		Source:        "measured: a broker frozen for 8 to 10 s with sessions of 6 s drops everybody within 1 to 2 ms as it wakes (3.9.2, 4.4.0; not every time); frozen for 12 s it is fenced as well, registers again and reads its groups from the log, so that whoever it had dropped is listed again; on 3.9.2 members expired exactly one session after the load",
		Explains: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
			diagnose.RebalanceTimeout, diagnose.RebalanceStorm, diagnose.LagStableGroup,
		},
		Provides: append([]diagnose.FactSpec{
			required("kind", diagnose.UnitText, "frozen, started, away, overloaded or several groups"),
			required("lost_members", diagnose.UnitCount, "members that it dropped, in the groups that were looked at"),
			required("groups", diagnose.UnitText, "those groups, at most six by name"),
			required("dropped_at", diagnose.UnitTime, "when, at the latest"),
			required("returned_members", diagnose.UnitCount, "how many of them are back"),
			hiddenBrokersSpec,
		}, lost.PickSpecs("session_timeout_seconds", "session_max_seconds", "poll_limit_seconds", "protocol")...),
	}
}

// judgeCoordinators gives each broker that evicted members one finding, however many groups it hit.
func judgeCoordinators(f *Membership) (outcomes []diagnose.Outcome) {
	byBroker := map[int32]lost.Losses{}
	for _, g := range f.GroupsAsked() {
		for _, l := range f.History(g).Losses.Of(diagnose.CoordinatorTrouble) {
			broker := g.Coordinator
			if l.Coordinator.Trouble == lost.Away { // another may have the group by now
				broker = l.Coordinator.Outage.Broker
			}
			byBroker[broker] = append(byBroker[broker], l)
		}
	}

	var evicting []diagnose.Outcome
	for _, broker := range slices.Sorted(maps.Keys(byBroker)) {
		evicting = append(evicting, f.describeCoordinator(broker, byBroker[broker].OldestFirst()))
	}

	for _, asked := range f.GroupsAsked() {
		g := f.group(asked)
		if len(g.Losses.Of(diagnose.CoordinatorTrouble)) > 0 || g.Protocol == "share" {
			continue
		}

		outcome := g.ExplainAbsence(diagnose.CoordinatorTrouble)
		nothingElseShows := outcome.Answer == diagnose.No && len(g.Losses) == 0
		if freeze := g.judgeFreeze(); freeze.Answer == diagnose.Yes || (freeze.Answer == diagnose.Unknown && nothingElseShows) {
			outcome = freeze
		}
		outcome.Subject = cmp.Or(outcome.Subject, facts.OfGroup(g.ID))

		if !slices.ContainsFunc(slices.Concat(outcomes, evicting), func(other diagnose.Outcome) bool { return other.Subject == outcome.Subject }) {
			outcomes = append(outcomes, outcome)
		}
	}

	return append(outcomes, evicting...)
}

func (f *Membership) describeCoordinator(broker int32, evicted lost.Losses) diagnose.Outcome {
	last, ordered := evicted.Last(), evicted.ForCard()
	isOutage := last.Coordinator.Trouble == lost.Away

	var groups []string
	for _, l := range evicted {
		groups = facts.Unique(slices.Concat(groups, l.Coordinator.Neighbours, []string{l.Group().ID}))
	}

	missing := len(evicted) - evicted.CountBack()
	if isOutage {
		missing = countMissingSinceOutage(evicted)
	}

	var values facts.Values
	values.Text("kind", string(last.Coordinator.Trouble))
	values.Count("lost_members", len(evicted))
	values.Text("groups", joinFirstNames(groups))
	values.Time("dropped_at", last.Out.To)
	values.Count("returned_members", max(0, len(evicted)-missing))
	ordered.AddTimeouts(&values)
	f.addHiddenBrokers(&values)
	if evicted.All(func(l *lost.Loss) bool { return l.Protocol == last.Protocol }) {
		values.Text("protocol", last.Protocol)
	}

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfBroker(broker), At: last.Out.To, Scope: ordered.Scope(), Facts: values,
		Citations: []diagnose.Citation{last.Coordinator.Citation, ordered.CiteMembers()},
		Touched:   listTouched(groups, last.Out.To),
		Headline:  headlineCoordinator(broker, ordered, len(groups)),
		Inferred:  []string{"froze", "cost", "evicted"},
		Missing: slices.Concat(
			when(len(groups) < 2 && !isOutage, fmt.Sprintf("whether other groups of broker %d were hit too", broker)),
			when(last.Coordinator.IsInferred, "which broker was offline, and for how long"),
			when(!last.Group().KnowsEarlierMembers(), "earlier members"), f.noteUnreadMetadata()),
	}
	outcome.Past = outcome.Headline

	if rejections := last.CiteRejections(); rejections.Path != "" && last.UsedOldID != diagnose.No {
		outcome.Citations = append(outcome.Citations, rejections)
	}
	if urgency := ordered.JudgeUrgency(); urgency != diagnose.CanWait {
		outcome.Urgency = urgency
	}

	switch {
	case isOutage && missing > 0:
		outcome.Summary = say.Plural(missing, "consumer hasn't", "consumers haven't") + " rejoined since."
	case isOutage:
		outcome.Summary, outcome.Urgency = "Recovered: the consumers are back. They did nothing wrong.", diagnose.CanWait
	case missing > 0:
		outcome.Summary = ordered.DescribeWhereabouts("the consumer") + " The fault was the broker's."
	default:
		outcome.Summary = "Recovered: the broker and the consumers are back."
	}

	return outcome
}

// countMissingSinceOutage compares the groups' sizes, since after an outage a consumer is back before its old id expires.
func countMissingSinceOutage(evicted lost.Losses) (missing int) {
	isCounted := map[*lost.Group]bool{}

	for _, l := range evicted {
		if g := l.Group(); !isCounted[g] {
			before := 1
			for _, listing := range g.Listings {
				if !listing.From.After(l.Coordinator.Outage.From) {
					before = len(listing.IDs)
				}
			}

			isCounted[g] = true
			missing += max(0, before-g.CountMembers())
		}
	}

	return missing
}

// headlineCoordinator gives no number of groups, since each check knows only those that it read.
func headlineCoordinator(broker int32, evicted lost.Losses, groups int) string {
	coordinator := evicted[0].Coordinator
	whom := say.Fitting(groups, evicted.Count()+" of group "+evicted[0].Group().ID, "consumers of several groups")
	cost := " cost " + whom + say.Fitting(max(groups, len(evicted)), " its session", " their sessions")

	switch {
	case coordinator.IsInferred:
		return "The coordinator's restart or move" + cost
	case coordinator.Outage.Of == diagnose.OutageOfCluster:
		return "The cluster's outage" + cost
	case coordinator.Trouble == lost.Away:
		return fmt.Sprintf("The outage of broker %d%s", broker, cost)
	}

	did := map[lost.CoordinatorTrouble]string{lost.Frozen: "froze and ", lost.Started: "restarted and ", lost.Overloaded: "is overloaded and "}
	return fmt.Sprintf("Broker %d %sevicted %s", broker, did[coordinator.Trouble], whom)
}

// listTouched lets a finding about a coordinator explain the alerts on its groups, which fire with a delay.
func listTouched(groups []string, at time.Time) (touched []diagnose.Touched) {
	for _, id := range groups {
		touched = append(touched, diagnose.Touched{Subject: facts.OfGroup(id), Until: at.Add(facts.AlertDelay)})
	}

	return touched
}

func coordinatorAbsorbs(cause diagnose.Finding, symptom facts.Symptom) bool {
	return cause.Subject == symptom.Under
}

// coordinatorCovers explains the rebalances and the lag of a group that was hit, unless those go on after an outage. It
// explains its groups' other findings of the same minute.
func coordinatorCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	g := f.SubjectGroup(symptom.Subject)
	kind, _ := cause.Fact("kind")

	switch {
	case g == nil || (facts.OfBroker(g.Coordinator) != cause.Subject && !cause.Reaches(symptom.Subject)):
		return false
	case symptom.Class == diagnose.RebalanceStorm || symptom.Class == diagnose.LagStableGroup:
		return cause.Reaches(symptom.Subject) && kind.Text != string(lost.Away)
	default:
		return !cause.At.IsZero() && !symptom.At.IsZero() && cause.At.Sub(symptom.At).Abs() <= time.Minute
	}
}
