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
		Explains: []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup},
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

// judgeFenced judges a classic group: the newcomer takes the id over, and the old holder gets
// FENCED_INSTANCE_ID.
func (s *groupHistory) judgeFenced() diagnose.Outcome {
	fenced := s.measureFencing()
	n := fenced.own
	switch {
	case len(s.replaced) == 0 && s.baselineKnown():
		return diagnose.Excluded("no member id was replaced under its group.instance.id since %s", say.Clock(s.facts.From()))
	case len(s.replaced) == 0 && !s.hasStaticMembers():
		return diagnose.Excluded("the group has no static member")
	case len(s.replaced) == 0:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether an instance id changed hands is not visible", Blind: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}}
	case !fenced.known:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether anybody was fenced is not visible", Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}}
	case n == 0 && fenced.foreign > 0:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "the coordinator's FENCED_INSTANCE_ID errors didn't begin with this group's restarts", Blind: []diagnose.Need{diagnose.NeedLogs}}
	case n == 0:
		return diagnose.Excluded("an instance id changed hands and nobody was fenced: a restart within its session timeout")
	}

	l := s.replaced[len(s.replaced)-1]
	b := s.coordinator()
	o := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			b.Cite(fenced.signal, fmt.Sprintf("%s rejected with FENCED_INSTANCE_ID at broker %d since %s", say.Plural(n, "request", "requests"), b.ID, say.Clock(s.facts.From()))),
			l.citeTakeover(),
		},
		Scope:   l.toInstanceScope(),
		Facts:   s.listDuplicateFacts(l, n),
		Summary: "The newer one is reading; the older one was fenced.",
	}

	o.Headline, o.Past = s.writeSharedIDHeadline(l)
	if !s.baselineKnown() {
		o.Missing = append(o.Missing, "earlier members")
	}

	if fenced.foreign > 0 {
		o.Missing = append(o.Missing, "which group it was: the counter is the broker's")
	}

	return o
}

// judgeUnreleased judges a KIP-848 group: the newcomer gets UNRELEASED_INSTANCE_ID, and the holder stays. A
// killed process that restarts gets the same error, but only until its old session expires.
func (s *groupHistory) judgeUnreleased() diagnose.Outcome {
	b := s.coordinator()
	if !s.hasStaticMembers() {
		return diagnose.Excluded("the group has no static member")
	}

	if b == nil || !b.Counter(diagnose.SignalUnreleased).Known {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether anybody was refused its instance id is not visible", Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}}
	}

	steps := b.Counter(diagnose.SignalUnreleased).Within(s.facts.From(), s.facts.At())
	if len(steps) == 0 {
		return diagnose.Excluded("nobody was refused its instance id at broker %d", b.ID)
	}

	session := cmp.Or(millis(s.serverSession()), defaultSession)
	first := steps[0].From
	if len(s.replaced) > 0 {
		return diagnose.Excluded("the instance id changed hands, so its holder was let go: a killed process came back and waited for that")
	}

	if slices.ContainsFunc(s.losses, func(l *loss) bool {
		return l.isStatic() && l.droppedBy.After(first.Add(-session)) && l.droppedAfter.Before(first.Add(session+watcherInterval))
	}) {
		return diagnose.Excluded("a static member was evicted around the rejections: a killed process came back and waited for its former self's session to run out")
	}

	n := facts.Total(steps)
	holder := s.findOnlyStaticMember()
	o := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			b.Cite(diagnose.SignalUnreleased, fmt.Sprintf("%s with UNRELEASED_INSTANCE_ID at broker %d since %s", say.Plural(n, "heartbeat rejected", "heartbeats rejected"), b.ID, say.Clock(first))),
			facts.Cite(s.listings[len(s.listings)-1].Path, "the holders of the instance ids are still members", s.listings[len(s.listings)-1].Reading),
		},
		Facts:   s.listDuplicateFacts(holder, n),
		Summary: "The newer one gets UNRELEASED_INSTANCE_ID and stops. The other one reads on.",
	}

	o.Headline, o.Past = s.writeSharedIDHeadline(holder)
	if holder != nil {
		o.Scope, o.Citations[1].Value = holder.toInstanceScope(), holder.name()+" still holds group.instance.id="+holder.member.InstanceID
	}

	if s.facts.At().Sub(steps[0].At) < session+watcherInterval {
		o.Provisional = true
		o.NextLookSeconds = int(session.Seconds()) + 15
		o.Summary = "Or one was killed, and came back before its old session ran out. Then it gets the id back soon."
		o.Decides = fmt.Sprintf("Whether the holder is still a member %s after the first rejection: a killed process that came back waits for that.", say.Seconds(session))
	}

	if kept, hurt, known := countGroupsAt(s.facts.Facts, b.ID); !known || kept+hurt > 1 {
		o.Missing = append(o.Missing, "which group it was: the counter is the broker's")
	}

	return o
}

// toInstanceScope is the scope of a finding about the member's group.instance.id.
func (l *loss) toInstanceScope() diagnose.Scope {
	return diagnose.Scope{Partitions: l.member.Partitions, Members: []diagnose.ScopeMember{{ID: l.member.ID, Name: l.member.InstanceID, Host: hostOf(l.member)}}}
}

// citeTakeover cites the moment at which another process took the member's group.instance.id.
func (l *loss) citeTakeover() diagnose.Citation {
	c := l.citeDrop()
	c.Value += "; a new member took over group.instance.id=" + l.member.InstanceID
	return c
}

// writeSharedIDHeadline returns the headline in the present and in the past tense.
func (s *groupHistory) writeSharedIDHeadline(holder *loss) (now, past string) {
	who := s.title() + ": two processes"
	id := " the same group.instance.id"
	if holder != nil {
		id = " group.instance.id=" + holder.member.InstanceID
	}
	return who + " use" + id, who + " used" + id
}

// hasStaticMembers says that the group has, or had, a member with an instance id.
func (s *groupHistory) hasStaticMembers() bool {
	return slices.ContainsFunc(s.listings, func(x listing) bool {
		for _, m := range x.Members {
			if m.InstanceID != "" {
				return true
			}
		}

		return false
	})
}

// findOnlyStaticMember returns the group's static member, nil unless there is exactly one. Only its member field
// is set.
func (s *groupHistory) findOnlyStaticMember() *loss {
	var out *loss
	for _, id := range s.listings[len(s.listings)-1].IDs {
		if m := s.mergeMember(id, len(s.listings)-1); m.InstanceID != "" {
			if out != nil {
				return nil
			}
			out = &loss{history: s, member: m}
		}
	}

	return out
}

// listDuplicateFacts returns the facts of duplicate-static-id; l is the old holder or nil, n the number of
// rejections.
func (s *groupHistory) listDuplicateFacts(l *loss, n float64) []diagnose.Fact {
	var v facts.Values
	v.Text("group", s.group.ID)
	if l != nil {
		v.Text("instance_id", l.member.InstanceID)
		v.Text("host", hostOf(l.member))
		v.Time("taken_over_at", l.droppedBy)

		if m, ok := s.findNewHolder(l); ok {
			v.Text("new_host", hostOf(m))
		}
	}

	v.Count("takeovers", len(s.replaced))
	v.Count("refused", int(n))
	v.Text("coordinator", facts.OfBroker(s.group.Coordinator))

	return v
}

// findNewHolder is the member that took an instance id over.
func (s *groupHistory) findNewHolder(l *loss) (diagnose.RecordMember, bool) {
	if l.droppedBy.IsZero() || l.dropListing < 0 {
		return diagnose.RecordMember{}, false
	}

	for _, m := range s.listings[l.dropListing].Members {
		if m.InstanceID == l.member.InstanceID && m.ID != l.member.ID {
			return m, true
		}
	}

	return diagnose.RecordMember{}, false
}
