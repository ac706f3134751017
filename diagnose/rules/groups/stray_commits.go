package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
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

// Refusals of a member that was dropped come once, when it calls again: it gives
// up its id and rejoins at once. Those from outside go on: strayScrapes scrapes
// over strayLeast are no return. Sooner the number tells: a few commits may be under way
// as the first is refused (measured: up to 3 a partition), not strayOver.
const (
	strayOver    = 5
	strayScrapes = 3
	strayLeast   = 2 * time.Minute
)

// judgeStrayCommits looks for commits from outside a group: first for groups whose reader is locked out, then at
// each other broker in scope.
func judgeStrayCommits(f *Membership) []diagnose.Outcome {
	var out []diagnose.Outcome
	named := map[int32]bool{}
	for _, g := range f.GroupsAsked() {
		if e, fits := f.GroupErrors[g.ID]; fits && e.Trouble == facts.LockedOut {
			out = append(out, f.describeLockout(g, e))
			named[g.Coordinator] = true
		}
	}

	for _, b := range f.Brokers {
		subject, ok := f.findErrorSubject(b)
		if !ok || named[b.ID] || f.Evidence.Target.Topic != "" {
			continue
		}

		o := f.judgeRejectedCommits(b)
		if s, _ := f.HealthOf(subject).Sign(diagnose.SignUnread); o.Answer == diagnose.Yes && s.State == diagnose.Unwell {
			o = diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLogs}, Because: "the rejected commits didn't begin with the group's trouble"}
		}

		if g := f.SubjectGroup(subject); o.Answer == diagnose.Yes && g != nil && g.Progress.Usable() && !f.hasSingleGroup(b.ID) && !f.AlertMeasure().Has(measure.RequestErrors) {
			o = diagnose.Excluded("broker %d rejects commits of some group, and nothing in this one's offsets points to it", b.ID)
		}
		if o.Answer == diagnose.Yes && f.Evidence.Basics.Past && f.SubjectGroup(subject) != nil {
			o = diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLogs}, Because: "the rejected commits may have been another group's"}
		}

		// Who asks about a broker's fetch sessions asks about no group.
		if len(f.GroupsAsked()) == 0 && (o.Answer == diagnose.No || slices.Contains(o.Blind, diagnose.NeedBrokerMetrics)) {
			continue
		}

		o.Subject = subject
		out = append(out, o)
	}

	if g := f.Group(f.Evidence.Target.Group); g != nil && g.Protocol != "share" && len(out) == 0 && f.Evidence.Target.Topic == "" && !f.NotApacheKafka() {
		o := StrayUnseen(facts.OfBroker(g.Coordinator))
		if g.Coordinator < 0 {
			o = StrayUnseen("the group's coordinator")
		}

		o.Subject = facts.OfGroup(g.ID)
		out = append(out, o)
	}

	return out
}

// hasSingleGroup says that a coordinator is known to have a single group.
func (f *Membership) hasSingleGroup(broker int32) bool {
	kept, hurt, _ := countGroupsAt(f.Facts, broker)
	return kept+hurt == 1
}

// describeLockout reports a reader that committed without joining until the group got members.
func (f *Membership) describeLockout(g *diagnose.Group, e facts.GroupError) diagnose.Outcome {
	n, first, last := facts.Total(e.Steps), e.Steps[0].At, lastStepTime(e.Steps)
	lag, _ := health.FormatLag(timeline.Of(f, g))
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfGroup(g.ID),
		Headline: fmt.Sprintf("Group %s: its reader of topic %s can no longer commit", g.ID, e.Topic),
		Past:     fmt.Sprintf("Group %s: its reader of topic %s couldn't commit", g.ID, e.Topic),
		Summary: fmt.Sprintf("It commits without joining. Since a subscriber joined at %s, broker %d rejects commits with UNKNOWN_MEMBER_ID. Lag is %s; a restart would read that again.",
			say.Clock(e.Began), e.Broker.ID, lag),
		Citations:    []diagnose.Citation{e.Broker.Cite(e.Signal, fmt.Sprintf("%s rejected with UNKNOWN_MEMBER_ID since %s", say.Plural(n, "commit was", "commits were"), say.Clock(first)))},
		Missing:      []string{"which group the commits were for: the counter is the broker's"},
		Alternatives: []diagnose.Alternative{{Class: diagnose.UnownedPartition, Because: "that reader may have stopped just then"}},
		Decides:      "whether the reader of " + e.Topic + " runs, and logs UNKNOWN_MEMBER_ID",
		Facts: []diagnose.Fact{
			diagnose.FactCount("refused", n), diagnose.FactTime("first_at", first), diagnose.FactTime("last_at", last),
			diagnose.FactText("coordinator", e.Broker.Subject()), diagnose.FactText("topic", e.Topic),
		},
	}

	for _, p := range g.Progress.Partitions {
		if p.Topic == e.Topic {
			o.Scope.Partitions = append(o.Scope.Partitions, p.TopicPartition)
		}
	}

	if len(o.Scope.Partitions) > 0 {
		o.Citations = append(o.Citations, f.History(g).citePartition(o.Scope.Partitions[0])...)
	}
	if len(e.Rivals) > 0 {
		o.Summary += " The errors may also be those of " + say.Some(e.Rivals, len(e.Rivals)) + "."
	}

	return o
}

// strayCommitsCover reports whether stray commits explain a finding: only a locked-out reader does, in its own
// group.
func strayCommitsCover(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
	_, lockedOut := cause.Fact("topic")
	return lockedOut && cause.Subject == symptom.Subject
}

// StrayUnseen is the answer where refused commits are not counted. Nothing else
// shows them: no record, no log line of the broker, and the group stays Stable.
func StrayUnseen(broker string) diagnose.Outcome {
	return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}, Because: "commits that " + broker + " refuses show in its error counters only, which could not be read"}
}

// judgeRejectedCommits answers whether a broker's UNKNOWN_MEMBER_ID errors on commits come from a client that is
// no member.
func (f *Membership) judgeRejectedCommits(b *facts.Broker) diagnose.Outcome {
	c := b.Counter(diagnose.SignalOffsetCommit25)
	if !f.Evidence.Metrics.Usable() || !c.Known || !b.Fresh() {
		if f.NotApacheKafka() {
			return diagnose.Excluded("%s", f.describeOtherCoordinator())
		}
		return StrayUnseen(b.Subject())
	}

	steps := c.Within(f.From(), f.At())
	n := facts.Total(steps)
	last := lastStepTime(steps)
	held := f.countHeldPartitions(b.ID)
	hidden := f.findGroupWithUnknownPast(b.ID)

	if hidden != nil {
		// A member that was lost before the first record calls, and rejoins, within a
		// session of it. What is refused later is nobody's who was in the group.
		steps = c.Within(facts.Latest(f.From(), hidden.endOfUnseenMembers()), f.At())
	}

	switch {
	case n == 0:
		return diagnose.Excluded("no commit was rejected with UNKNOWN_MEMBER_ID at broker %d", b.ID)
	case f.coordinatorLostMemberBy(b.ID, last), !rejectionsPersist(steps, held) && f.coordinatorLostMemberBy(b.ID, f.At()):
		return diagnose.Excluded("a group of broker %d lost a member, whose own requests get that error", b.ID)
	case b.Counter(diagnose.SignalHeartbeat25).Increase(f.From(), f.At())+b.Counter(diagnose.SignalGroupBeat25).Increase(f.From(), f.At()) > 0:
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLogs}, Because: "heartbeats are rejected as well, so somebody may have lost its membership"}
	case !rejectionsPersist(steps, held):
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLogs}, Because: fmt.Sprintf("%s came at once: a member that returns, or somebody outside", say.Plural(n, "rejection", "rejections"))}
	default:
		o := f.buildStrayOutcome(b, steps)
		if hidden != nil {
			o.Missing = append(o.Missing, "who was a member before "+say.Clock(hidden.firstRecordAt()))
		}
		return o
	}
}

// endOfUnseenMembers is when members that left before the first record have stopped sending requests: one
// session timeout after it. Without records it is now.
func (s *groupHistory) endOfUnseenMembers() time.Time {
	if !s.hasRecords() {
		return s.facts.At()
	}

	var longest time.Duration
	for _, m := range s.firstRecord().Members {
		longest = max(longest, millis(m.SessionTimeoutMS))
	}

	return s.firstRecordAt().Add(cmp.Or(longest, defaultSession))
}

// rejectionsPersist reports whether there are more rejections than one evicted member causes: many for each held
// partition, or spread over several scrapes and minutes.
func rejectionsPersist(steps []facts.Step, held int) bool {
	if held > 0 && facts.Total(steps) > float64(strayOver*held) {
		return true
	}
	if len(steps) < strayScrapes || steps[len(steps)-1].At.Sub(steps[0].At) < strayLeast {
		return false
	}

	most := 0.0
	for _, s := range steps {
		most = max(most, s.N)
	}

	return most <= 0.8*facts.Total(steps)
}

// countHeldPartitions is the number of partitions that members of a coordinator's groups hold, as far
// as these were looked at: a commit is refused once for each.
func (f *Membership) countHeldPartitions(broker int32) int {
	n := 0
	for _, s := range f.histories {
		if len(s.listings) == 0 || s.group.Coordinator != broker {
			continue
		}

		for _, x := range s.listings[len(s.listings)-1].Members {
			n += len(x.Partitions)
		}
	}

	return n
}

// buildStrayOutcome builds the finding about commits that a broker keeps rejecting; steps are the rises of its
// counter.
func (f *Membership) buildStrayOutcome(b *facts.Broker, steps []facts.Step) diagnose.Outcome {
	n := facts.Total(steps)
	first := steps[0].At
	last := steps[len(steps)-1].At
	words := fmt.Sprintf("%s rejected with UNKNOWN_MEMBER_ID from %s to %s", say.Plural(n, "commit was", "commits were"), say.Clock(first), say.Clock(last))
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Citations: []diagnose.Citation{b.Cite(diagnose.SignalOffsetCommit25, words)},
		Headline: "A client commits offsets for a group that it hasn't joined",
		Past:     fmt.Sprintf("Somebody outside committed to a group on broker %d", b.ID),
		Summary:  "The coordinator rejects them with UNKNOWN_MEMBER_ID, so they are lost. The group itself is fine.",
		Facts: []diagnose.Fact{
			diagnose.FactCount("refused", n), diagnose.FactTime("first_at", first), diagnose.FactTime("last_at", last), diagnose.FactText("coordinator", b.Subject()),
		},
	}

	kept, hurt, known := countGroupsAt(f.Facts, b.ID)
	if known {
		o.Citations = append(o.Citations, facts.Cite("watcher.stable_groups", fmt.Sprintf("no group of broker %d lost a member", b.ID), f.Evidence.Watcher.Reading))
	}

	if id := f.Evidence.Target.Group; kept+hurt == 1 && id != "" {
		o.Headline = "A client outside group " + id + " commits offsets for it"
		o.Past = "A client outside group " + id + " committed offsets for it"
	}

	if kept+hurt != 1 {
		o.Missing = append(o.Missing, "which group the commits were for: the counter is the broker's, and the offsets topic keeps no rejected commit")
	}

	if !f.watchedSince(f.From()) {
		o.Blind = append(o.Blind, diagnose.NeedWatcher)
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: "a member of a group that was not looked at may be losing its membership again and again"}}
		o.Decides = "Whether any group of broker " + fmt.Sprint(b.ID) + " loses members: the bot has to run for the whole window."
	}

	if last.Sub(first) < strayLeast {
		o.Provisional = true
		o.Decides = cmp.Or(o.Decides, "Whether commits are still rejected in "+say.Span(strayLeast)+".")
	}

	return o
}
