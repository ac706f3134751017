package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func strayCommitsRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.StrayCommits,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedWatcher},
		Conditions: []string{
			"OffsetCommit is rejected with UNKNOWN_MEMBER_ID (25) in at least 3 scrapes, over at least 2 min, and not once in a burst; or more than 5 times for each partition that members hold there",
			"no heartbeat is rejected with 25: a member that was evicted sends both",
			"no group of that coordinator is seen to have lost a member",
			"or, whatever other groups do: the rejections began when members joined a group whose reader committed without joining, and go on",
		},
		Corroboration: []string{
			"the coordinator has no other group, so that the rejections are about this one",
			"membership is known for the whole window",
		},
		Source:   "measured: commits without membership (assign() and an admin reset on a live group) are refused with 25 for ever, classic and KIP-848; no record, nothing in the broker's log, group Stable",
		Explains: []diagnose.Class{diagnose.UnownedPartition, diagnose.LagStableGroup},
		Provides: []diagnose.FactSpec{
			{Name: "refused", Unit: diagnose.UnitCount, Meaning: "refused commits in the window, one per partition"},
			{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "the first scrape in the window that shows them"},
			{Name: "last_at", Unit: diagnose.UnitTime, Meaning: "the last one"},
			{Name: "coordinator", Unit: diagnose.UnitText, Meaning: "the broker that refuses them, as broker N"},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "the topic whose reader can no longer commit", Optional: true},
		},
	}
}

// These limits tell an evicted member from a client that commits without being a member. The coordinator rejects the
// commits of both. But an evicted member's rejections come in one burst, since it then gives up its id and rejoins,
// while those of an outside client go on.
const (
	// maxBurstRejections is the most rejected commits for each partition that one eviction explains. A few commits may
	// be under way when the first is rejected (measured: up to 3 for each partition).
	maxBurstRejections = 5
	// Rejections that show in at least minRejectionScrapes scrapes, spread over at least minRejectionSpan, are no burst
	// however few they are.
	minRejectionScrapes = 3
	minRejectionSpan    = 2 * time.Minute
)

// judgeStrayCommits looks for commits from clients that aren't members of the group. It first reports each group in
// which a consumer that uses assign() can no longer commit, because other consumers have joined. It then judges the
// rejected commits at each other broker in scope.
func judgeStrayCommits(f *Membership) []diagnose.Outcome {
	var outcomes []diagnose.Outcome

	hasLockout := map[int32]bool{} // by coordinator
	for _, group := range f.GroupsAsked() {
		if groupError, found := f.GroupErrors[group.ID]; found && groupError.Trouble == facts.LockedOut {
			outcomes = append(outcomes, f.describeLockout(group, groupError))
			hasLockout[group.Coordinator] = true
		}
	}

	if f.Evidence.Target.Topic != "" {
		return outcomes
	}

	for _, broker := range f.Brokers {
		subject, inScope := f.findErrorSubject(broker)
		if !inScope || hasLockout[broker.ID] {
			continue
		}

		outcome := f.judgeRejectedCommitsFor(subject, broker)

		// A question that concerns no group, such as one about a broker's fetch sessions, gets an answer only if there
		// is something to report.
		isEmpty := outcome.Answer == diagnose.No || slices.Contains(outcome.Blind, diagnose.NeedBrokerMetrics)
		if len(f.GroupsAsked()) == 0 && isEmpty {
			continue
		}

		outcome.Subject = subject
		outcomes = append(outcomes, outcome)
	}

	if len(outcomes) > 0 {
		return outcomes
	}

	// The group that was asked about gets an answer even if its coordinator is not among the brokers.
	group := f.Group(f.Evidence.Target.Group)
	if group == nil || group.Protocol == "share" || f.NotApacheKafka() {
		return nil
	}

	coordinator := "the group's coordinator"
	if group.Coordinator >= 0 {
		coordinator = facts.OfBroker(group.Coordinator)
	}

	outcome := StrayUnseen(coordinator)
	outcome.Subject = facts.OfGroup(group.ID)

	return []diagnose.Outcome{outcome}
}

// judgeRejectedCommitsFor answers whether a broker keeps rejecting commits from a client that is no member, and whether
// that concerns the subject, which is a group or the broker. The broker counts rejections for all its groups together.
// So a group isn't blamed if its offsets show nothing wrong and the broker may have other groups.
func (f *Membership) judgeRejectedCommitsFor(subject string, broker *facts.Broker) diagnose.Outcome {
	outcome := f.judgeRejectedCommits(broker)
	if outcome.Answer != diagnose.Yes {
		return outcome
	}

	unread, _ := f.HealthOf(subject).Sign(diagnose.SignUnread)
	group := f.SubjectGroup(subject)
	hasOffsets := group != nil && group.Progress.Usable()

	switch {
	case unread.State == diagnose.Unhealthy:
		return unknownWithoutLogs("the rejected commits didn't begin with the group's trouble")
	case hasOffsets && !f.hasSingleGroup(broker.ID) && !f.AlertMeasure().Has(alertrule.RequestErrors):
		return diagnose.Excluded("broker %d rejects commits of some group, and nothing in this one's offsets points to it",
			broker.ID)
	case f.Evidence.Basics.Past && group != nil:
		return unknownWithoutLogs("the rejected commits may have been another group's")
	default:
		return outcome
	}
}

// unknownWithoutLogs returns the answer "can't tell without logs" to the question whether a group's offset commits are
// being rejected, with because as the explanation. A broker counts rejected commits for all its groups together, so
// only a log can tell whose they were.
func unknownWithoutLogs(because string) diagnose.Outcome {
	return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLogs}, Because: because}
}

// hasSingleGroup reports whether a broker is known to coordinate exactly one group, so that its error counters can only
// be about that group.
func (f *Membership) hasSingleGroup(broker int32) bool {
	groups := f.CountGroupsAt(broker)
	return groups.Stable+groups.Hurt == 1
}

// describeLockout builds the finding about a consumer that commits without joining its group, as with assign(). The
// coordinator has rejected its commits since other consumers joined that group.
func (f *Membership) describeLockout(group *diagnose.Group, lockout facts.GroupError) diagnose.Outcome {
	rejected := facts.Total(lockout.Steps)
	first := lockout.Steps[0].At
	words := fmt.Sprintf("%s rejected with UNKNOWN_MEMBER_ID since %s",
		say.Plural(rejected, "commit was", "commits were"), say.Clock(first))

	outcome := diagnose.Outcome{
		Answer:   diagnose.Yes,
		Subject:  facts.OfGroup(group.ID),
		Headline: fmt.Sprintf("Group %s: its reader of topic %s can no longer commit", group.ID, lockout.Topic),
		Past:     fmt.Sprintf("Group %s: its reader of topic %s couldn't commit", group.ID, lockout.Topic),
		Summary: fmt.Sprintf("It commits without joining. Since a subscriber joined at %s, broker %d rejects commits with UNKNOWN_MEMBER_ID.",
			say.Clock(lockout.Began), lockout.Broker.ID),
		Now:       "A restart would read that again.",
		Citations: []diagnose.Citation{lockout.Broker.Cite(lockout.Signal, words)},
		Missing:   []string{"which group the commits were for: the counter is the broker's"},
		Alternatives: []diagnose.Alternative{
			{Class: diagnose.UnownedPartition, Because: "that reader may have stopped just then"},
		},
		Decides: "whether the reader of " + lockout.Topic + " runs, and logs UNKNOWN_MEMBER_ID",
		Facts: []diagnose.Fact{
			diagnose.FactCount("refused", rejected),
			diagnose.FactTime("first_at", first),
			diagnose.FactTime("last_at", lockout.Steps[len(lockout.Steps)-1].At),
			diagnose.FactText("coordinator", lockout.Broker.Subject()),
			diagnose.FactText("topic", lockout.Topic),
		},
	}

	for _, partition := range group.Progress.Partitions {
		if partition.Topic == lockout.Topic {
			outcome.Scope.Partitions = append(outcome.Scope.Partitions, partition.TopicPartition)
		}
	}

	if partitions := outcome.Scope.Partitions; len(partitions) > 0 {
		outcome.Citations = append(outcome.Citations, f.History(group).CitePartition(partitions[0])...)
	}
	if len(lockout.Rivals) > 0 {
		outcome.Summary += " The errors may also be those of " + say.Some(lockout.Rivals, len(lockout.Rivals)) + "."
	}

	return outcome
}

// strayCommitsCover reports whether a finding about rejected commits (cause) explains another finding (symptom), such
// as growing lag. It does only if both are about the same group, and the commits are those of a consumer that uses
// assign() and has been rejected since other consumers joined the group.
func strayCommitsCover(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
	_, lockedOut := cause.Fact("topic")
	return lockedOut && cause.Subject == symptom.Subject
}

// StrayUnseen returns the answer Unknown to whether a client commits without being a member, for a broker whose error
// counters weren't read. Only those counters show rejected commits. They leave no record and no line in the broker's
// log, and the group stays Stable.
func StrayUnseen(broker string) diagnose.Outcome {
	return diagnose.Outcome{
		Answer:  diagnose.Unknown,
		Blind:   []diagnose.Need{diagnose.NeedBrokerMetrics},
		Because: "commits that " + broker + " refuses show in its error counters only, which could not be read",
	}
}

// judgeRejectedCommits decides whether the offset commits that a broker rejects with UNKNOWN_MEMBER_ID come from a
// client outside the group, such as one that uses assign(). An evicted member gets the same error. So an outside client
// is blamed only if the rejections persist, no lost member explains them, and no heartbeats are rejected.
func (f *Membership) judgeRejectedCommits(broker *facts.Broker) diagnose.Outcome {
	counter := broker.Counter(diagnose.SignalOffsetCommit25)
	if !f.Evidence.Metrics.Usable() || !counter.Known || !broker.Fresh() {
		if f.NotApacheKafka() {
			return f.excludeOtherCoordinator()
		}
		return StrayUnseen(broker.Subject())
	}

	steps := counter.Within(f.From(), f.At())
	rejected := facts.Total(steps)
	if rejected == 0 {
		return diagnose.Excluded("no commit was rejected with UNKNOWN_MEMBER_ID at broker %d", broker.ID)
	}

	lastRejection := steps[len(steps)-1].At

	// A member that was lost before the group's oldest known record may have caused some rejections. Those end within a
	// session timeout of that record, so only later ones count.
	withUnknownPast := f.findGroupWithUnknownPast(broker.ID)
	if withUnknownPast != nil {
		steps = counter.Within(timeline.Later(f.From(), f.findEndOfUnseenMembers(withUnknownPast)), f.At())
	}

	persist := rejectionsPersist(steps, f.countHeldPartitions(broker.ID))
	rejectedHeartbeats := broker.Counter(diagnose.SignalHeartbeat25).Increase(f.From(), f.At()) +
		broker.Counter(diagnose.SignalGroupBeat25).Increase(f.From(), f.At())

	switch {
	case f.HasLostMemberBy(broker.ID, lastRejection), !persist && f.HasLostMemberBy(broker.ID, f.At()):
		return diagnose.Excluded("a group of broker %d lost a member, whose own requests get that error", broker.ID)
	case rejectedHeartbeats > 0:
		return unknownWithoutLogs("heartbeats are rejected as well, so somebody may have lost its membership")
	case !persist:
		count := say.Plural(rejected, "rejection", "rejections")
		return unknownWithoutLogs(count + " came at once: a member that returns, or somebody outside")
	}

	outcome := f.buildStrayOutcome(broker, steps)
	if withUnknownPast != nil {
		outcome.Missing = append(outcome.Missing, "who was a member before "+say.Clock(timeline.Later(f.From(), withUnknownPast.Membership.ListingOf(0).At())))
	}

	return outcome
}

// findEndOfUnseenMembers returns until when rejected requests may be from members that were lost before a group's oldest
// record. That is a session after the record.
func (f *Membership) findEndOfUnseenMembers(g *lost.Group) time.Time {
	if !g.HasRecords() {
		return f.At()
	}

	var longest time.Duration
	for _, member := range g.Membership.ListingOf(0).Members {
		longest = max(longest, time.Duration(member.SessionTimeoutMS)*time.Millisecond)
	}

	return g.Membership.ListingOf(0).At().Add(cmp.Or(longest, lost.DefaultSession))
}

// rejectionsPersist reports whether a broker has rejected more commits than a single evicted member would cause. steps
// are the increases of its error counter between scrapes. That is so if there are many rejections for each assigned
// partition, or if they are spread over several scrapes and minutes.
func rejectionsPersist(steps []facts.Step, heldPartitions int) bool {
	total := facts.Total(steps)
	if heldPartitions > 0 && total > float64(maxBurstRejections*heldPartitions) {
		return true
	}

	if len(steps) < minRejectionScrapes || steps[len(steps)-1].At.Sub(steps[0].At) < minRejectionSpan {
		return false
	}

	// If one scrape has nearly all the rejections, they are a burst too.
	largest := 0.0
	for _, step := range steps {
		largest = max(largest, step.N)
	}

	return largest <= 0.8*total
}

// countHeldPartitions counts the partitions that are assigned in the broker's groups, as far as those groups are in the
// evidence. The broker counts a rejected commit once for each of its partitions.
func (f *Membership) countHeldPartitions(broker int32) int {
	held := 0
	for _, past := range f.Groups {
		if past.Coordinator != broker {
			continue
		}

		for _, member := range past.Present().Members {
			held += len(member.Partitions)
		}
	}

	return held
}

// buildStrayOutcome builds the finding about a client that commits for a group without being a member. steps are the
// increases of the broker's counter of rejected commits between two scrapes.
func (f *Membership) buildStrayOutcome(broker *facts.Broker, steps []facts.Step) diagnose.Outcome {
	rejected := facts.Total(steps)
	first := steps[0].At
	last := steps[len(steps)-1].At
	words := fmt.Sprintf("%s rejected with UNKNOWN_MEMBER_ID from %s to %s",
		say.Plural(rejected, "commit was", "commits were"), say.Clock(first), say.Clock(last))

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Citations: []diagnose.Citation{broker.Cite(diagnose.SignalOffsetCommit25, words)},
		Headline:  "A client commits offsets for a group that it hasn't joined",
		Inferred:  []string{"commit"},
		Past:      fmt.Sprintf("Somebody outside committed to a group on broker %d", broker.ID),
		Summary:   "The coordinator rejects them with UNKNOWN_MEMBER_ID, so they are lost. The group itself is fine.",
		Facts: []diagnose.Fact{
			diagnose.FactCount("refused", rejected),
			diagnose.FactTime("first_at", first),
			diagnose.FactTime("last_at", last),
			diagnose.FactText("coordinator", broker.Subject()),
		},
	}

	if groups := f.CountGroupsAt(broker.ID); groups.IsKnown {
		groups.Source.Value = fmt.Sprintf("no group of broker %d lost a member", broker.ID)
		outcome.Citations = append(outcome.Citations, groups.Source)
	}

	if !f.hasSingleGroup(broker.ID) {
		outcome.Missing = append(outcome.Missing,
			"which group the commits were for: the counter is the broker's, and the offsets topic keeps no rejected commit")
	} else if id := f.Evidence.Target.Group; id != "" {
		outcome.Headline = "A client outside group " + id + " commits offsets for it"
		outcome.Past = "A client outside group " + id + " committed offsets for it"
	}

	if !f.WatchedSince(f.From()) {
		outcome.Blind = append(outcome.Blind, diagnose.NeedWatcher)
		outcome.Alternatives = []diagnose.Alternative{{
			Class:   diagnose.SessionTimeout,
			Because: "a member of a group that was not looked at may be losing its membership again and again",
		}}
		outcome.Decides = fmt.Sprintf("Whether any group of broker %d loses members: the bot has to run for the whole window.",
			broker.ID)
	}

	if last.Sub(first) < minRejectionSpan {
		outcome.Provisional = true
		outcome.Decides = cmp.Or(outcome.Decides, "Whether commits are still rejected in "+say.Span(minRejectionSpan)+".")
	}

	return outcome
}
