package groups

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func duplicateStaticIDRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.DuplicateStaticID,
		Needs: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"classic group: a new member id took over a group.instance.id without a rebalance, and heartbeats or commits were rejected with FENCED_INSTANCE_ID (82) from then on, well above those before: the old holder still runs",
			"KIP-848 group: ConsumerGroupHeartbeat was rejected with UNRELEASED_INSTANCE_ID (111), and the holder of the id was still a member one session timeout later",
		},
		Corroboration: []string{
			"membership before the window is known",
		},
		Source:   "KIP-345, KIP-848; measured: classic, the old process dies on 82, on a commit (once per partition) or on a heartbeat, whichever comes first; KIP-848, the newcomer dies on 111 and the holder is untouched. A benign static restart leaves the same records and no error",
		Explains: []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.UnownedPartition},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "instance_id", Unit: diagnose.UnitText, Meaning: "the group.instance.id, where it is visible which", Optional: true},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "host of the old holder", Optional: true},
			{Name: "new_host", Unit: diagnose.UnitText, Meaning: "host of the one that took the id over", Optional: true},
			{Name: "taken_over_at", Unit: diagnose.UnitTime, Meaning: "when the id changed hands last", Optional: true},
			{Name: "takeovers", Unit: diagnose.UnitCount, Meaning: "how often an id changed hands in the window"},
			{Name: "refused", Unit: diagnose.UnitCount, Meaning: "answers 82 (commits by partition) or 111 at the coordinator"},
			{Name: "coordinator", Unit: diagnose.UnitText, Meaning: "the group's coordinator, as broker N"},
		},
	}
}

func judgeDuplicateIDs(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup((*groupHistory).judgeDuplicateID)
}

// judgeDuplicateID answers whether two processes share a group.instance.id.
func (s *groupHistory) judgeDuplicateID() diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "the group's members are not visible", Blind: blind}
	}

	if s.isClassic() {
		return s.judgeFenced()
	}

	return s.judgeUnreleased()
}

// judgeFenced answers whether two processes share a group.instance.id in a classic group. There the second process
// takes the id over, and the first gets FENCED_INSTANCE_ID. A takeover without that error is only a restart.
func (s *groupHistory) judgeFenced() diagnose.Outcome {
	fenced := s.measureFencing()
	noTakeover := len(s.replaced) == 0

	switch {
	case noTakeover && s.baselineKnown():
		return diagnose.Excluded("no member id was replaced under its group.instance.id since %s", say.Clock(s.facts.From()))
	case noTakeover && !s.hasStaticMembers():
		return diagnose.Excluded("the group has no static member")
	case noTakeover:
		return diagnose.Outcome{
			Answer:  diagnose.Unknown,
			Because: "whether an instance id changed hands is not visible",
			Blind:   []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher},
		}
	case !fenced.known:
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "whether anybody was fenced is not visible")
	case fenced.own == 0 && fenced.foreign > 0:
		return diagnose.Blind(diagnose.NeedLogs, "the coordinator's FENCED_INSTANCE_ID errors didn't begin with this group's restarts")
	case fenced.own == 0:
		return diagnose.Excluded("an instance id changed hands and nobody was fenced: a restart within its session timeout")
	}

	oldHolder := s.replaced[len(s.replaced)-1]
	broker := s.coordinator()
	rejections := fmt.Sprintf("%s rejected with FENCED_INSTANCE_ID at broker %d since %s",
		say.Plural(fenced.own, "request", "requests"), broker.ID, say.Clock(s.facts.From()))

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Citations: []diagnose.Citation{broker.Cite(fenced.signal, rejections), oldHolder.citeTakeover()},
		Scope:     oldHolder.toInstanceScope(),
		Facts:     s.listDuplicateFacts(oldHolder, fenced.own),
		Inferred:  []string{"use"},
		Now:       "The newer process is reading; the older one was fenced.",
	}
	outcome.Headline, outcome.Past = s.writeSharedIDHeadline(oldHolder)

	if !s.baselineKnown() {
		outcome.Missing = append(outcome.Missing, "earlier members")
	}

	if fenced.foreign > 0 {
		outcome.Missing = append(outcome.Missing, "which group it was: the counter is the broker's")
	}

	return outcome
}

// judgeUnreleased answers whether two processes share a group.instance.id in a KIP-848 group. There the second process
// gets UNRELEASED_INSTANCE_ID, and the first keeps the id. A killed process that restarts gets the same error, but only
// until its old session expires, so the finding is provisional until then.
func (s *groupHistory) judgeUnreleased() diagnose.Outcome {
	if !s.hasStaticMembers() {
		return diagnose.Excluded("the group has no static member")
	}

	broker := s.coordinator()
	if broker == nil || !broker.Counter(diagnose.SignalUnreleased).Known {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "whether anybody was refused its instance id is not visible")
	}

	steps := broker.Counter(diagnose.SignalUnreleased).Within(s.facts.From(), s.facts.At())
	if len(steps) == 0 {
		return diagnose.Excluded("nobody was refused its instance id at broker %d", broker.ID)
	}

	if len(s.replaced) > 0 {
		return diagnose.Excluded("the instance id changed hands, so its holder was let go: a killed process came back and waited for that")
	}

	session := cmp.Or(millis(s.serverSession()), defaultSession)
	firstRejection := steps[0].From
	isStaticEvictedThen := func(l *loss) bool {
		return l.isStatic() &&
			l.droppedBy.After(firstRejection.Add(-session)) &&
			l.droppedAfter.Before(firstRejection.Add(session+watcherInterval))
	}

	if slices.ContainsFunc(s.losses, isStaticEvictedThen) {
		return diagnose.Excluded("a static member was evicted around the rejections: a killed process came back and waited for its former self's session to run out")
	}

	rejected := facts.Total(steps)
	rejections := fmt.Sprintf("%s with UNRELEASED_INSTANCE_ID at broker %d since %s",
		say.Plural(rejected, "heartbeat rejected", "heartbeats rejected"), broker.ID, say.Clock(firstRejection))

	holder := s.findOnlyStaticMember()
	present := s.listings[len(s.listings)-1]
	stillMember := facts.Cite(present.Path, "the holders of the instance ids are still members", present.Reading)

	outcome := diagnose.Outcome{
		Answer:   diagnose.Yes,
		Facts:    s.listDuplicateFacts(holder, rejected),
		Inferred: []string{"use"},
		Now:      "The newer process gets UNRELEASED_INSTANCE_ID and stops. The other one reads on.",
	}
	outcome.Headline, outcome.Past = s.writeSharedIDHeadline(holder)

	if holder != nil {
		outcome.Scope = holder.toInstanceScope()
		stillMember.Value = holder.name() + " still holds group.instance.id=" + holder.member.InstanceID
	}

	outcome.Citations = []diagnose.Citation{broker.Cite(diagnose.SignalUnreleased, rejections), stillMember}

	holderMayStillExpire := s.facts.At().Sub(steps[0].At) < session+watcherInterval
	if holderMayStillExpire {
		outcome.Provisional = true
		outcome.NextCheckSeconds = int(session.Seconds()) + 15
		outcome.Summary = "A process that was killed, and came back before its old session ran out, looks the same. It gets the id back soon."
		outcome.Now = ""
		outcome.Decides = fmt.Sprintf("Whether the holder is still a member %s after the first rejection: "+
			"a killed process that came back waits for that.", say.Seconds(session))
	}

	if s.mayShareCoordinatorCounters(broker.ID) {
		outcome.Missing = append(outcome.Missing, "which group it was: the counter is the broker's")
	}

	return outcome
}

// mayShareCoordinatorCounters reports whether the broker may coordinate other groups too. Its error counters don't
// tell its groups apart.
func (s *groupHistory) mayShareCoordinatorCounters(broker int32) bool {
	groups := s.facts.countGroupsAt(broker)

	return !groups.known || groups.Stable+groups.Hurt > 1
}

// toInstanceScope returns whom a finding about a shared group.instance.id concerns: this member, named by that id, and
// its partitions.
func (l *loss) toInstanceScope() diagnose.Scope {
	return diagnose.Scope{
		Partitions: l.member.Partitions,
		Members:    []diagnose.ScopeMember{{ID: l.member.ID, Name: l.member.InstanceID, Host: hostOf(l.member)}},
	}
}

// citeTakeover cites the moment at which another process took the member's group.instance.id.
func (l *loss) citeTakeover() diagnose.Citation {
	cite := l.citeDrop()
	cite.Value += "; a new member took over group.instance.id=" + l.member.InstanceID

	return cite
}

// writeSharedIDHeadline returns the headline which says that two processes share a group.instance.id, in the present
// and in the past tense. It names the id if holder, the member that has the id, isn't nil.
func (s *groupHistory) writeSharedIDHeadline(holder *loss) (now, past string) {
	who := s.title() + ": two processes"

	id := " the same group.instance.id"
	if holder != nil {
		id = " group.instance.id=" + holder.member.InstanceID
	}

	return who + " use" + id, who + " used" + id
}

func (s *groupHistory) hasStaticMembers() bool {
	for _, listed := range s.listings {
		for _, member := range listed.Members {
			if member.InstanceID != "" {
				return true
			}
		}
	}

	return false
}

// findOnlyStaticMember returns the group's present static member, or nil unless there is exactly one. The member is
// wrapped in a loss only so that callers can use that type's methods for naming a member. It wasn't lost, and only the
// fields history and member are set.
func (s *groupHistory) findOnlyStaticMember() *loss {
	last := len(s.listings) - 1

	var only *loss
	for _, id := range s.listings[last].IDs {
		member := s.mergeMember(id, last)
		if member.InstanceID == "" {
			continue
		}

		if only != nil {
			return nil
		}

		only = &loss{history: s, member: member}
	}

	return only
}

// listDuplicateFacts returns the named values for a finding that two processes share a group.instance.id: the group and
// its coordinator, the id, the old and the new host, the time and number of takeovers, and how many requests the
// coordinator rejected. oldHolder is the member whose id was taken over. If it is nil because that member isn't known,
// the id, the hosts and the time are left out.
func (s *groupHistory) listDuplicateFacts(oldHolder *loss, rejected float64) []diagnose.Fact {
	var values facts.Values
	values.Text("group", s.group.ID)

	if oldHolder != nil {
		values.Text("instance_id", oldHolder.member.InstanceID)
		values.Text("host", hostOf(oldHolder.member))
		values.Time("taken_over_at", oldHolder.droppedBy)

		if newHolder, found := s.findNewHolder(oldHolder); found {
			values.Text("new_host", hostOf(newHolder))
		}
	}

	values.Count("takeovers", len(s.replaced))
	values.Count("refused", int(rejected))
	values.Text("coordinator", facts.OfBroker(s.group.Coordinator))

	return values
}

// findNewHolder returns the member that has taken over the group.instance.id of the lost static member l.
func (s *groupHistory) findNewHolder(l *loss) (diagnose.RecordMember, bool) {
	if l.droppedBy.IsZero() || l.dropListing < 0 {
		return diagnose.RecordMember{}, false
	}

	for _, id := range s.listMembersOf(keyOfClient(l.member), l.dropListing) {
		if id != l.member.ID {
			return s.listings[l.dropListing].Find(id)
		}
	}

	return diagnose.RecordMember{}, false
}
