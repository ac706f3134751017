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
	return f.eachGroup((*groupHistory).judgeDuplicate)
}

func (s *groupHistory) judgeDuplicate() diagnose.Outcome {
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "the group's members are not visible", Blind: blind}
	}
	if s.classic() {
		return s.judgeFenced()
	}
	return s.judgeUnreleased()
}

// judgeFenced is the classic kind: the newcomer takes the id over, and the old
// holder is fenced at its next commit.
func (s *groupHistory) judgeFenced() diagnose.Outcome {
	fenced := s.measureFencing()
	n := fenced.own
	switch {
	case len(s.replaced) == 0 && s.baselineKnown():
		return diagnose.Excluded("no member id was replaced under its group.instance.id since %s", say.Clock(s.f.From()))
	case len(s.replaced) == 0 && !s.hasStatics():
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
			b.Cite(fenced.signal, fmt.Sprintf("%s rejected with FENCED_INSTANCE_ID at broker %d since %s", say.Plural(n, "request", "requests"), b.ID, say.Clock(s.f.From()))),
			l.citeTakeover(),
		},
		Scope:   l.exportInstance(),
		Facts:   s.duplicateFacts(l, n),
		Summary: "The newer one is reading; the older one was fenced.",
	}
	o.Headline, o.Past = s.sharedID(l)
	if !s.baselineKnown() {
		o.Missing = append(o.Missing, "earlier members")
	}
	if fenced.foreign > 0 {
		o.Missing = append(o.Missing, "which group it was: the counter is the broker's")
	}
	return o
}

// judgeUnreleased is the KIP-848 kind: the newcomer is refused, the holder does
// not notice. A static process that was killed and comes back is refused as
// well, until the session of its former life runs out: then the holder goes.
func (s *groupHistory) judgeUnreleased() diagnose.Outcome {
	b := s.coordinator()
	if !s.hasStatics() {
		return diagnose.Excluded("the group has no static member")
	}
	if b == nil || !b.Counter(diagnose.SignalUnreleased).Known {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether anybody was refused its instance id is not visible", Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}}
	}
	steps := b.Counter(diagnose.SignalUnreleased).Within(s.f.From(), s.f.At())
	if len(steps) == 0 {
		return diagnose.Excluded("nobody was refused its instance id at broker %d", b.ID)
	}
	session := cmp.Or(ms(s.serverSession()), defaultSession)
	first := steps[0].From
	if len(s.replaced) > 0 {
		return diagnose.Excluded("the instance id changed hands, so its holder was let go: a killed process came back and waited for that")
	}
	if slices.ContainsFunc(s.losses, func(l *loss) bool {
		return l.static() && l.by.After(first.Add(-session)) && l.after.Before(first.Add(session+sampling))
	}) {
		return diagnose.Excluded("a static member was evicted around the rejections: a killed process came back and waited for its former self's session to run out")
	}
	n, holder := facts.Total(steps), s.onlyStatic()
	o := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			b.Cite(diagnose.SignalUnreleased, fmt.Sprintf("%s with UNRELEASED_INSTANCE_ID at broker %d since %s", say.Plural(n, "heartbeat rejected", "heartbeats rejected"), b.ID, say.Clock(first))),
			facts.Cite(s.seen[len(s.seen)-1].path, "the holders of the instance ids are still members", s.seen[len(s.seen)-1].reading),
		},
		Facts:   s.duplicateFacts(holder, n),
		Summary: "The newer one gets UNRELEASED_INSTANCE_ID and stops. The other one reads on.",
	}
	o.Headline, o.Past = s.sharedID(holder)
	if holder != nil {
		o.Scope, o.Citations[1].Value = holder.exportInstance(), holder.name()+" still holds group.instance.id="+holder.m.InstanceID
	}
	if s.f.At().Sub(steps[0].At) < session+sampling {
		o.Provisional = true
		o.NextLookSeconds = int(session.Seconds()) + 15
		o.Summary = "Or one was killed, and came back before its old session ran out. Then it gets the id back soon."
		o.Decides = fmt.Sprintf("Whether the holder is still a member %s after the first rejection: a killed process that came back waits for that.", say.Seconds(session))
	}
	if kept, hurt, known := groupsAt(s.f.Facts, b.ID); !known || kept+hurt > 1 {
		o.Missing = append(o.Missing, "which group it was: the counter is the broker's")
	}
	return o
}

// exportInstance is the scope of a finding about the member's group.instance.id.
func (l *loss) exportInstance() diagnose.Scope {
	return diagnose.Scope{Partitions: l.m.Partitions, Members: []diagnose.ScopeMember{{ID: l.m.ID, Name: l.m.InstanceID, Host: hostOf(l.m)}}}
}

// citeTakeover cites the moment at which another process took the member's group.instance.id.
func (l *loss) citeTakeover() diagnose.Citation {
	c := l.dropCitation()
	c.Value += "; a new member took over group.instance.id=" + l.m.InstanceID
	return c
}

// sharedID says that two processes use one id, now and once it is over.
func (s *groupHistory) sharedID(holder *loss) (now, past string) {
	who, id := s.title()+": two processes", " the same group.instance.id"
	if holder != nil {
		id = " group.instance.id=" + holder.m.InstanceID
	}
	return who + " use" + id, who + " used" + id
}

// hasStatics says that the group has, or had, a member with an instance id.
func (s *groupHistory) hasStatics() bool {
	return slices.ContainsFunc(s.seen, func(x listing) bool {
		for _, m := range x.members {
			if m.InstanceID != "" {
				return true
			}
		}
		return false
	})
}

// onlyStatic is the group's static member if there is but one, as the holder of
// its id.
func (s *groupHistory) onlyStatic() *loss {
	var out *loss
	for _, id := range s.seen[len(s.seen)-1].ids {
		if m := s.member(id, len(s.seen)-1); m.InstanceID != "" {
			if out != nil {
				return nil
			}
			out = &loss{s: s, m: m}
		}
	}
	return out
}

func (s *groupHistory) duplicateFacts(l *loss, n float64) []diagnose.Fact {
	var v facts.Values
	v.Text("group", s.g.ID)
	if l != nil {
		v.Text("instance_id", l.m.InstanceID)
		v.Text("host", hostOf(l.m))
		v.Time("taken_over_at", l.by)
		if m, ok := s.holder(l); ok {
			v.Text("new_host", hostOf(m))
		}
	}
	v.Count("takeovers", len(s.replaced))
	v.Count("refused", int(n))
	v.Text("coordinator", facts.OfBroker(s.g.Coordinator))
	return v
}

// holder is the member that took an instance id over.
func (s *groupHistory) holder(l *loss) (diagnose.RecordMember, bool) {
	if l.by.IsZero() || l.drop < 0 {
		return diagnose.RecordMember{}, false
	}
	for _, m := range s.seen[l.drop].members {
		if m.InstanceID == l.m.InstanceID && m.ID != l.m.ID {
			return m, true
		}
	}
	return diagnose.RecordMember{}, false
}
