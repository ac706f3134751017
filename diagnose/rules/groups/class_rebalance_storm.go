package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func rebalanceStormRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.RebalanceStorm,
		Needs: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
		Conditions: []string{
			"3 or more rebalances completed in the window: by the group's records (generation, KIP-848 epoch), the watcher's samples of its state, or rebalance-total of its clients",
			"nobody was evicted and nobody left: every member of the beginning is one at the end; or members keep leaving within 20 s of joining; or the last 6 rebalances changed neither members nor partitions",
			"or the group is no job, and has a pattern: one host closed and came back 3 times in 10 min, or 4 if the whole group did so each time; or twice in 15 min members from new hosts left again, while others stayed and records waited; or one host added members 3 times in 15 min, and several are idle or a rebalance waited 2 min; or 3 new clients joined from the host of a member that a rebalance waited for",
			"the group was not started in the window, or it rebalances on after its members had come, or they still come one by one; and its coordinator did not start right before",
		},
		Corroboration: []string{
			"what changed is visible: members that joined, topics or partitions, the assignor",
			"membership before the window is known",
		},
		Source:   "Kafka GroupCoordinator: subscription and metadata changes and joins rebalance the whole group; measured: a new topic for a pattern gives one generation more with the same members",
		Explains: []diagnose.Class{diagnose.LagStableGroup, diagnose.SlowBatch},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			protocolSpec(),
			{Name: "rebalances", Unit: diagnose.UnitCount, Meaning: "rebalances completed in the window"},
			{Name: "span_seconds", Unit: diagnose.UnitSeconds, Meaning: "the first to the last of them"},
			{Name: "changed", Unit: diagnose.UnitText, Meaning: "scaling, metadata, assignor, restarts, swings, growth or unknown: what changed from one to the next"},
			{Name: "what", Unit: diagnose.UnitText, Meaning: "the same in words"},
			{Name: "joined_members", Unit: diagnose.UnitCount, Meaning: "members that joined in the window"},
			{Name: "short_lived", Unit: diagnose.UnitCount, Meaning: "how often members left within seconds of joining", Optional: true},
			{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of the member that restarts, or of those that pile up", Optional: true},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "its host", Optional: true},
			{Name: "members", Unit: diagnose.UnitCount, Meaning: "members now"},
			{Name: "library", Unit: diagnose.UnitText, Meaning: "the client library of all its members", Optional: true},
			possibleLibrariesSpec(),
			{Name: "assignor", Unit: diagnose.UnitText, Meaning: "the group's assignor", Optional: true},
			hiddenBrokersSpec(),
		},
	}
}

func judgeStorms(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup((*groupHistory).judgeStorm)
}

// judgeStorm answers whether the group keeps rebalancing for a reason that no other rule names. That covers consumers
// that keep restarting or being scaled, members that leave within seconds of joining, and rebalances in which nobody is
// lost. The answer is No if evictions or the group's start explain the rebalances.
func (s *groupHistory) judgeStorm() diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "rebalances of the group are not visible", Blind: blind}
	}

	rebalances := s.countRebalances()
	churn, churns := s.findSign(diagnose.SignChurn)
	if churns && churn.Pattern != "" {
		return s.buildPatternOutcome(rebalances, churn)
	}

	if churns && rebalances.count > 0 {
		if churn.SameMembers {
			return s.buildRepetitionOutcome(churn)
		}
		if s.losesEveryConsumerRepeatedly() {
			return diagnose.Excluded("all of its consumers keep dropping out, which explains the rebalances")
		}

		return s.buildChurnOutcome(rebalances, churn)
	}

	threshold := s.facts.Limits.StormRebalances
	areFew := rebalances.count < threshold
	started := s.startedInWindow()
	followsCoordinatorStart := s.afterCoordinatorStart(rebalances)
	areRecent := s.facts.At().Sub(rebalances.to) <= time.Minute
	joinsMayHideRebalances := !s.hasRecords() && s.countJoins() >= threshold

	switch {
	case joinsMayHideRebalances && (areFew || started):
		return diagnose.Outcome{
			Answer:  diagnose.Unknown,
			Because: "members came one after the other, and each of them may have made a rebalance between two of my checks",
			Blind:   []diagnose.Need{diagnose.NeedOffsets},
		}
	case areFew && s.rebalancesVisible():
		count := say.Plural(rebalances.count, "rebalance", "rebalances")
		return diagnose.Excluded("%s completed since %s", count, say.Clock(s.facts.From()))
	case areFew:
		return diagnose.Outcome{
			Answer:  diagnose.Unknown,
			Because: "how often the group rebalanced",
			Blind:   []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
		}
	case areRecent && s.wasRestartedAmidStorm():
		outcome := s.buildStormOutcome(rebalances)
		outcome.Provisional = true
		outcome.Decides = "Whether the group still rebalances in a minute, when its restart is over."
		return outcome
	case len(s.losses) > 0:
		return diagnose.Excluded("members were lost, which explains the rebalances")
	case len(s.replaced) > 0:
		return diagnose.Excluded("a static member was replaced")
	case !started && !followsCoordinatorStart:
		return s.buildStormOutcome(rebalances)

	// The start of a group or of its coordinator explains rebalances only until all members have joined.
	case s.membership.CountRebalancesAfterStart() >= threshold && areRecent:
		outcome := s.buildStormOutcome(rebalances)
		outcome.Provisional = true
		outcome.Decides = "Whether the group still rebalances in a minute: it or its coordinator was started in the window, and a start ends when all members have come."
		return outcome
	case started:
		return diagnose.Excluded("the group was started in the window")
	default:
		return diagnose.Excluded("broker %d, the coordinator, started at %s, right before them",
			s.group.Coordinator, say.Clock(s.coordinator().Start))
	}
}

// wasRestartedAmidStorm reports whether the group's only losses come from a restart that somebody made after the bot
// had reported too many rebalances. Lost members normally explain rebalances, but these don't, since the rebalances
// began before the restart.
func (s *groupHistory) wasRestartedAmidStorm() bool {
	if len(s.losses) == 0 || slices.ContainsFunc(s.losses, func(l *loss) bool { return !l.wasRestarted() }) {
		return false
	}

	isStorm := func(cause diagnose.EarlierCause) bool { return cause.Class == diagnose.RebalanceStorm }

	return slices.ContainsFunc(s.facts.Evidence.Earlier.Causes, isStorm)
}

// losesEveryConsumerRepeatedly reports whether most of the losses are evictions of the whole group at once, whose
// consumers come back on their hosts and are evicted again. This tells evictions from a health check that joins and
// leaves. With a session timeout of 6 s both stay equally briefly, but a health check comes and goes beside members
// that stay.
func (s *groupHistory) losesEveryConsumerRepeatedly() bool {
	evicted := 0
	for _, l := range s.losses {
		if l.survivors == 0 && l.isRepeatedEviction() {
			evicted++
		}
	}

	return 2*evicted > len(s.losses)
}

// buildChurnOutcome builds the finding about a group that keeps rebalancing because members join and leave again within
// seconds.
func (s *groupHistory) buildChurnOutcome(rebalances storm, churn diagnose.Sign) diagnose.Outcome {
	outcome := s.buildStormOutcome(rebalances)
	outcome.Facts = append(outcome.Facts, diagnose.FactCount("short_lived", float64(churn.Count)))
	s.describeChurn(&outcome, churn)

	mayHaveSyncedLate := func(l *loss) bool { return l.mayBeCausedBy(diagnose.JoinSyncRace) }
	if !s.hasRecords() && slices.ContainsFunc(s.losses, mayHaveSyncedLate) {
		outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{
			Class:   diagnose.JoinSyncRace,
			Because: "a consumer whose SyncGroup keeps coming late is out as soon",
		})
	}

	return outcome
}

// buildRepetitionOutcome builds the finding about a group that keeps rebalancing although its members stay the same. It
// counts only the rebalances since that began (churn.Since), so that an earlier deploy isn't blamed.
func (s *groupHistory) buildRepetitionOutcome(churn diagnose.Sign) diagnose.Outcome {
	unchanged := stormChanges{kind: "unknown", words: s.describeNoChange()}

	outcome := s.buildOutcomeOfChanges(s.countRebalancesSince(churn.Since), unchanged)
	s.describeChurn(&outcome, churn)

	return outcome
}

func (s *groupHistory) describeChurn(outcome *diagnose.Outcome, churn diagnose.Sign) {
	words := health.Describe(facts.OfGroup(s.group.ID), churn, s.facts.At())
	outcome.Headline = words.Headline
	outcome.Summary = ""
	outcome.SoFar = words.Detail
	outcome.Now = ""

	if s.hasOnlyLostMembers() && churn.Records == 0 {
		outcome.Now = "The group still keeps up."
	}
}

// countJoins counts how often members joined in the window. Several members that first appear in the same member list
// count once.
func (s *groupHistory) countJoins() int {
	joins := 0
	for i, listed := range s.listings {
		if i > 0 && len(s.newMembers[i]) > 0 && listed.From.After(s.facts.From()) {
			joins++
		}
	}
	return joins
}

// startedInWindow reports whether the group was created, or had no members at some point, during the time window that
// is being diagnosed. A group that starts up rebalances as its members join, so those rebalances needn't be a rebalance
// storm.
func (s *groupHistory) startedInWindow() bool {
	// If membership is known and nothing was written before the window, the group began in it. The first record's
	// epoch doesn't tell, as KIP-848 groups begin at epoch 2 (measured on 4.4.0).
	if s.hasRecords() && s.group.History.Baseline && s.firstRecordAt().After(s.facts.From()) {
		return true
	}

	for _, listed := range s.listings {
		if listed.Until.Before(s.facts.From()) {
			continue
		}

		isFirstGeneration := listed.Record >= 0 && listed.From.After(s.facts.From()) && listed.Generation <= 1
		if len(listed.IDs) == 0 || isFirstGeneration {
			return true
		}
	}

	return false
}

// afterCoordinatorStart reports whether all the rebalances came shortly after the group's coordinator had started.
// Members find the restarted broker one by one, and each of them causes a rebalance.
func (s *groupHistory) afterCoordinatorStart(rebalances storm) bool {
	coordinator := s.coordinator()
	if coordinator == nil || coordinator.Start.IsZero() {
		return false
	}

	return !rebalances.from.Before(coordinator.Start) && rebalances.to.Sub(coordinator.Start) <= facts.AfterStart
}

// stormHeadlineEndings has the last words of the headline about a group that keeps rebalancing. The key says what
// changed from one rebalance to the next.
var stormHeadlineEndings = map[string]string{
	"scaling":  ": consumers join one by one",
	"metadata": ": its topics change",
	"assignor": ": its assignor changes",
	"unknown":  "; I can't see why",
}

// buildStormOutcome builds the finding about a group that keeps rebalancing. It says what changed from one rebalance to
// the next, such as members or topics, and what the bot couldn't see.
func (s *groupHistory) buildStormOutcome(rebalances storm) diagnose.Outcome {
	return s.buildOutcomeOfChanges(rebalances, s.findChanges())
}

func (s *groupHistory) buildOutcomeOfChanges(rebalances storm, changed stormChanges) diagnose.Outcome {
	span := rebalances.to.Sub(rebalances.from)

	var values facts.Values
	values.Text("group", s.group.ID)
	values.Text("protocol", s.group.Protocol)
	values.Count("rebalances", rebalances.count)
	values.Seconds("span_seconds", span)
	values.Text("changed", changed.kind)
	values.Text("what", changed.words)
	values.Count("joined_members", changed.joined)
	values.Count("members", max(0, s.countMembers()))
	values.Text("library", string(s.findLibrary()))
	values.Text("possible_libraries", s.describePossibleLibraries())
	values.Text("assignor", s.lastAssignor())
	s.addHiddenBrokers(&values)

	times := say.Plural(rebalances.count, "time", "times")
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  s.title() + " keeps rebalancing" + stormHeadlineEndings[changed.kind],
		Past:      s.title() + " rebalanced " + times + " in " + say.Ago(max(time.Second, span)),
		Now:       "All its consumers stop reading during each rebalance.",
		Citations: append([]diagnose.Citation{rebalances.cite}, changed.cites...),
		Facts:     values,
	}

	if s.rebalancesIncrementally() {
		outcome.Now = "Only the partitions that move pause during each rebalance."
	}
	if _, churns := s.findSign(diagnose.SignChurn); changed.kind == "scaling" && !churns {
		outcome.Urgency = diagnose.CanWait
	}

	triggerIsUnknown := changed.kind == "unknown"
	s.noteStormUnknowns(&outcome, triggerIsUnknown)

	if triggerIsUnknown && len(outcome.Alternatives) > 1 {
		outcome.NamesOpen = true
		outcome.Summary = "It may be a deploy, or consumers that time out."
	}

	return outcome
}

// noteStormUnknowns adds to a finding about frequent rebalances what the bot couldn't see, and the explanations that
// remain possible because of that. For example, if the group's earlier members are unknown, a deploy may have caused
// the rebalances. The finding can suggest only one thing to find out next, so it names the last of these that is
// unknown: the rebalances' trigger, the coordinator's start time, and the earlier members.
func (s *groupHistory) noteStormUnknowns(outcome *diagnose.Outcome, triggerIsUnknown bool) {
	if triggerIsUnknown {
		outcome.Missing = append(outcome.Missing,
			"what triggers the rebalances: members, topics and partitions are the same as far as is visible")

		outcome.Decides = "What the consumers log before each rejoin."
	}

	if coordinator := s.coordinator(); coordinator == nil || coordinator.Start.IsZero() || coordinator.Estimated {
		outcome.Missing = append(outcome.Missing, "whether its coordinator started right before")
		outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{
			Class:   diagnose.Quiet,
			Because: "its coordinator may have started right before: members come back one by one then",
		})
		outcome.Decides = "When the broker that coordinates the group started."
	}

	if !s.baselineKnown() {
		outcome.Missing = append(outcome.Missing, "earlier members")
		outcome.Blind = append(outcome.Blind, diagnose.NeedOffsets, diagnose.NeedWatcher)
		outcome.Alternatives = append(outcome.Alternatives,
			diagnose.Alternative{
				Class:   diagnose.RollingDeploy,
				Because: "members may have left and come back; who was a member before is not visible",
			},
			diagnose.Alternative{
				Class:   diagnose.SessionTimeout,
				Because: "members may have been evicted; who was a member before is not visible",
			},
		)
		outcome.Decides = "Who was a member before: a longer read of the offsets topic, or the bot running for longer."
	}
}
