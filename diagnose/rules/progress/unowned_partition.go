package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// noticed is how long consumers take at most to see a new partition: metadata.max.age.ms
// is 5 min by default.
const noticed = 5 * time.Minute

func unownedPartitionRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeUnowned), Settle: nameLostOwners, Signs: []diagnose.SignKind{diagnose.SignUnread}, Rule: diagnose.Rule{
		Class: diagnose.UnownedPartition,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedAdmin},
		Conditions: []string{
			"the group is stable and has consumers, and none of them has the partition",
			"provisional until it has had lag for 2 min, as in a deploy, or for 5 min where the group never committed and its consumers agree on the topic: consumers see a new partition by then",
			"a consumer subscribes to the topic, or the group moved in it within the last day",
			"nobody commits there from outside the group",
			"it can wait if a new group took the topic over: only the old offsets are left",
		},
		Source:   "assignors give partitions by each member's subscription; where two services share a group id, the one that leads may know only its own topics (kafkajs), or a service with the other subscription is not running",
		Explains: []diagnose.Class{diagnose.LagStableGroup},
		Provides: withScopeFacts(
			diagnose.FactSpec{Name: "subscribers", Unit: diagnose.UnitCount, Meaning: "consumers that subscribe to the topic", Optional: true},
			diagnose.FactSpec{Name: "unread", Unit: diagnose.UnitCount, Meaning: "the group's lag in all partitions of the topic"},
			diagnose.FactSpec{Name: "members", Unit: diagnose.UnitCount, Meaning: "consumers of the group"},
			diagnose.FactSpec{Name: "moved_to", Unit: diagnose.UnitText, Meaning: "the new group that reads the topic", Optional: true},
			diagnose.FactSpec{Name: "sync_blocked", Unit: diagnose.UnitText, Meaning: "yes when a mirror synced these offsets until the group got members", Optional: true},
			diagnose.FactSpec{Name: "lost_consumer", Unit: diagnose.UnitText, Meaning: "the topic's last consumer, if it was evicted and isn't back", Optional: true},
			diagnose.FactSpec{Name: "host", Unit: diagnose.UnitText, Meaning: "where that consumer ran", Optional: true},
			diagnose.FactSpec{Name: "expected_by", Unit: diagnose.UnitTime, Meaning: "until when a consumer may still come by itself", Optional: true},
		),
	}}
}

func judgeUnowned(t *table) diagnose.Outcome {
	if o, found := t.findOldOffsets(); found {
		return o
	}
	if !t.settled || !slices.ContainsFunc(t.rows, func(r row) bool { return r.Owner != "" || (len(t.st.Members) > 0 && t.countSubscribers(r.Topic) != 0) }) {
		return diagnose.Excluded("the group has no consumer with partitions, or it is rebalancing")
	}

	rows := t.filterRows(func(r row) bool { return t.isUnowned(r) && !t.expectedBy(r).After(t.f.At()) })
	early := len(rows) == 0
	if early {
		rows = t.filterRows(t.isUnowned)
	}

	if len(rows) == 0 {
		return diagnose.Excluded("every partition with new records has a consumer")
	}

	r := rows[0]
	o := t.newOutcome(rows, func(r row) string { return "unassigned, " + say.Plural(r.Waiting(), "unread record", "unread records") })
	o.Headline = fmt.Sprintf("Group %s has no consumer for %s", t.g.ID, namePartitions(rows))
	o.Past = fmt.Sprintf("Group %s had no consumer for %s", t.g.ID, namePartitions(rows))
	o.Summary = fmt.Sprintf("It has %s; none is assigned %s.",
		say.Plural(len(t.st.Members), "member", "members"), say.Fitting(len(rows), "this partition", "these partitions"))
	o.Facts = append(o.Facts, diagnose.FactCount("members", float64(len(t.st.Members))), t.countUnread(r.Topic))

	if !slices.ContainsFunc(rows, func(r row) bool { return !r.measured.SyncBlocked }) {
		o.Headline = "Group " + t.g.ID + " gets no new offsets for " + r.Topic
		o.Past = "Group " + t.g.ID + " got no new offsets for " + r.Topic
		o.Summary = "It has " + say.Plural(len(t.st.Members), "member", "members") + " here, and only empty groups are synced."
		o.Missing = append(o.Missing, "whether this is a failover")
		o.Urgency, o.Facts = diagnose.Today, append(o.Facts, diagnose.FactYes("sync_blocked", true))

		return o
	}

	switch n := t.countSubscribers(r.Topic); {
	case n < 0:
		o.Missing = append(o.Missing, "which topics its consumers subscribe to")
	case n == 0:
		o.Facts = append(o.Facts, diagnose.FactCount("subscribers", 0))
		o.Headline, o.Past = fmt.Sprintf("Group %s has no consumer for %s", t.g.ID, r.Topic), fmt.Sprintf("Group %s had no consumer for %s", t.g.ID, r.Topic)
		o.Summary = fmt.Sprintf("Its %s other topics.", say.Plural(len(t.st.Members), "consumer reads", "consumers read"))
		o.Missing = append(o.Missing, "why nobody subscribes to "+r.Topic)

		if !r.measured.Held {
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.StrayCommits, Because: "a reader that uses assign() can't commit while the group has members"}}
			o.Decides = "whether the reader of " + r.Topic + " runs, and logs UNKNOWN_MEMBER_ID"
		}
	default:
		o.Facts = append(o.Facts, diagnose.FactCount("subscribers", float64(n)))
	}

	if early {
		t.markAwaitingConsumer(&o, rows)
	} else if t.health.State == diagnose.HealthUnknown {
		o.Urgency = diagnose.UrgencyUnknown
	}

	return o
}

// countUnread gives the group's lag in all partitions of a topic.
func (t *table) countUnread(topic string) diagnose.Fact {
	var unread int64
	for _, r := range t.filterRows(func(r row) bool { return r.Topic == topic }) {
		unread += r.Waiting() + r.Alike.Waiting
	}

	return diagnose.FactCount("unread", float64(unread))
}

// isUnowned reports whether a partition that the group should read has lag and is assigned to no member.
func (t *table) isUnowned(r row) bool {
	// Under KIP-848 its next owner gets it only when it has let others go, which a consumer does between two polls.
	isOnItsWay := diagnose.GroupStateOf(t.st) != diagnose.GroupStable && t.countSubscribers(r.Topic) > 0
	if r.Owner != "" || r.Leader < 0 || r.measured.Lag == 0 || isOnItsWay {
		return false
	}

	if r.Committed < 0 {
		return true
	}

	// A recent commit to an unassigned partition comes from a consumer that uses assign().
	outside := !r.StillLonger && t.f.At().Sub(r.Still) < standsAfter && r.Still.After(t.assignedAt(r))
	return !outside && (t.countSubscribers(r.Topic) > 0 || r.Oldest.IsZero() || t.f.At().Sub(r.Oldest) < 24*time.Hour)
}

// expectedBy is until when a consumer may still come by itself: after a deploy, or once it
// has noticed a new partition.
func (t *table) expectedBy(r row) time.Time {
	since := timeline.Later(r.measured.Arrived, t.assignedAt(r))
	if t.mayBeNew(r) {
		return since.Add(noticed)
	}
	return since.Add(standsAfter)
}

// mayBeNew reports whether the partition may be too new for the consumers' metadata. It isn't if only some members
// subscribe to its topic: then a deploy brought the topic.
func (t *table) mayBeNew(r row) bool {
	n := t.countSubscribers(r.Topic)
	return r.Committed < 0 && (n <= 0 || n >= len(t.st.Members))
}

// markAwaitingConsumer makes the outcome provisional while a deploy or a metadata refresh may still assign the partitions.
func (t *table) markAwaitingConsumer(o *diagnose.Outcome, rows []row) {
	by := t.expectedBy(rows[0])
	what := namePartitions(rows)
	for _, r := range rows {
		by = timeline.Later(by, t.expectedBy(r))
	}

	if !slices.ContainsFunc(t.rows, func(r row) bool {
		return (r.Topic != rows[0].Topic && r.Owner == "") || (r.Topic == rows[0].Topic && r.Owner != "")
	}) {
		what = rows[0].Topic
	}

	o.Headline = fmt.Sprintf("Group %s has no consumer for %s now", t.g.ID, what)
	o.Summary = "If it's a deploy, a consumer is back in a minute or two."
	if !slices.ContainsFunc(rows, func(r row) bool { return !t.mayBeNew(r) }) {
		o.Headline = fmt.Sprintf("Group %s has no consumer for %s yet", t.g.ID, what)
		o.Summary = "Consumers find new partitions within 5 minutes, unless `metadata.max.age.ms` is longer."
	}

	o.Urgency = diagnose.Today
	o.Provisional = true
	o.NextCheckSeconds = max(15, int(by.Sub(t.f.At()).Seconds())+1)
	o.Decides = "whether a consumer has " + say.Fitting(len(rows), "it", "them") + " by " + say.Clock(by)
	o.Facts = append(o.Facts, diagnose.FactTime("expected_by", by))
}

// countSubscribers is the number of consumers that subscribe to a topic, -1 when unknown.
func (t *table) countSubscribers(topic string) int {
	i := slices.IndexFunc(t.g.Progress.Topics, func(x diagnose.TopicProgress) bool { return x.Topic == topic })
	if i < 0 {
		return -1
	}
	return t.g.Progress.Topics[i].Subscribers
}
