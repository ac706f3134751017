package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The coordinator loses a group's state: its generation begins again, and committed
// offsets usually go with it. A group that was empty or deleted in between begins again
// as well, and is another matter.
var groupMetadataLost = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.GroupMetadataLost,
		Needs:         []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedAdmin},
		Corroboration: []string{"commits rejected with ILLEGAL_GENERATION (22, up to 3.9) or GROUP_ID_NOT_FOUND (69, from 4.0), or KIP-848 heartbeats with 69"},
		Source:        "measured: after the loss 3.9.2 answers commits with 22 and heartbeats once with 25, 4.4.0 commits with 69; both rejoin with generation 1, offsets gone. KIP-848 Java clients stop for good on heartbeat 69 (4.4.0)",
		Explains:      []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.ClientUnreachable, diagnose.CoordinatorTrouble},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "lost_at", Unit: diagnose.UnitTime, Meaning: "when its state was gone, at the latest"},
			{Name: "members", Unit: diagnose.UnitCount, Meaning: "members now"},
			{Name: "baseline_members", Unit: diagnose.UnitCount, Meaning: "members before"},
			{Name: "protocol", Unit: diagnose.UnitText, Meaning: "classic or consumer (KIP-848)"},
		},
	},
	judge: judgeMetadataLost,
	rare:  true, otherwise: "the group's state was not reset",
	cause:         says("Kafka", "Kafka", "lost the group's state"),
	describeCheck: func(*loss) string { return "Whether the group's generation is back at 1: then its state was lost." },
}

// reborn finds the last moment in the window at which the group began anew.
func (s *groupHistory) reborn() *rebirth {
	var out *rebirth
	for _, r := range []*rebirth{s.fallInRecords(), s.bornAgain(), s.fallInEpochs(), s.vanished(), s.missedByItsMembers()} {
		if r != nil && r.by.After(s.f.From()) && !r.by.After(s.f.At()) && (out == nil || r.by.After(out.by)) {
			out = r
		}
	}
	return out
}

// fallInRecords: a record of a lower generation follows one with members.
func (s *groupHistory) fallInRecords() *rebirth {
	h := s.g.History
	if !h.Usable() {
		return nil
	}
	var out *rebirth
	for i := 1; i < len(h.Records); i++ {
		a, b := h.Records[i-1], h.Records[i]
		if len(a.Members) == 0 || a.Tombstone || b.Tombstone || !s.beganAnew(a.Generation, b.Generation) {
			continue
		}
		out = &rebirth{after: a.At, by: b.At, members: len(a.Members), cite: facts.Cite(
			diagnose.PathOfGroup(s.g.ID, fmt.Sprintf("history.records[%d]", i)),
			fmt.Sprintf("generation %d at %s after generation %d with %s", b.Generation, say.Clock(b.At), a.Generation, say.Plural(len(a.Members), "member", "members")), h.Reading)}
	}
	return out
}

// beganAnew tells a group that began again from two records in the wrong order:
// the clocks of two coordinators may differ. A fall by one has to be backed by
// refused calls.
func (s *groupHistory) beganAnew(before, now int32) bool {
	return now < before && now <= firstGenerations && (before-now > 1 || s.refusals(s.f.From()).n > 0)
}

// refusals are the calls that the coordinator refused because it did not have the state of
// a group: ILLEGAL_GENERATION up to 3.9, GROUP_ID_NOT_FOUND from 4.0 on.
type refusals struct {
	n float64
	// known says that they would have been seen, cite is one of them.
	known bool
	cite  diagnose.Citation
}

func (s *groupHistory) refusals(since time.Time) refusals {
	var r refusals
	b := s.coordinator()
	if b == nil {
		return r
	}
	for _, sig := range diagnose.LostStateSignals {
		c := b.Counter(sig)
		r.known = r.known || c.Known && !c.Since.After(since)
		if n := c.Increase(since, c.Last); n > 0 {
			r.n += n
			r.cite = b.Cite(sig, fmt.Sprintf("%s at broker %d since %s", say.Plural(n, "request rejected", "requests rejected"), b.ID, say.Clock(since)))
		}
	}
	return r
}

// vanished: the coordinator does not hold a group that was Stable a moment ago. Only
// an empty group is deleted, and that leaves a tombstone in the log.
func (s *groupHistory) vanished() *rebirth {
	g := s.g
	if !facts.Unlisted(g) || g.History.Status != diagnose.StatusEmpty {
		return nil
	}
	x := g.Snapshots[len(g.Snapshots)-1]
	if x.State == "Empty" || len(x.Members) == 0 {
		return nil
	}
	return &rebirth{after: facts.Until(x), by: g.AsOf, members: len(x.Members), unlisted: true, cite: facts.Cite(
		diagnose.PathOfGroup(g.ID, "status"),
		fmt.Sprintf("no broker lists the group at %s, and it was %s with %s at %s", say.Clock(g.AsOf), x.State, say.Plural(len(x.Members), "member", "members"), say.Clock(facts.Until(x))), g.Reading)}
}

// bornAgain: the oldest record there is says that the group was just made, and
// it was seen Stable with members before that. Its first record is of generation 2
// where nobody synced in the first; as a group could have reached that by itself,
// all members have to be others and calls refused for want of the group's state.
func (s *groupHistory) bornAgain() *rebirth {
	h := s.g.History
	if !h.Usable() || len(h.Records) == 0 || h.Records[0].Generation > firstGenerations || h.Records[0].Tombstone {
		return nil
	}
	first := h.Records[0]
	for i := len(s.g.Snapshots) - 1; i >= 0; i-- {
		x := s.g.Snapshots[i]
		until := facts.Until(x)
		if until.After(first.At.Add(-2 * skew)) {
			continue
		}
		if x.State == "Empty" {
			return nil // only an empty group can be deleted
		}
		if x.State != "Stable" || len(x.Members) == 0 {
			continue
		}
		if first.Generation > 1 && (s.refusals(until).n == 0 || listsAnyOf(first, x.Members)) {
			return nil
		}
		return &rebirth{after: until, by: first.At, members: len(x.Members), cite: facts.Cite(
			diagnose.PathOfGroup(s.g.ID, "history.records[0]"),
			fmt.Sprintf("its history starts over with generation %d at %s; before, it was Stable with %s", first.Generation, say.Clock(first.At), say.Plural(len(x.Members), "member", "members")), h.Reading)}
	}
	return nil
}

// missedByItsMembers: nobody looked before the group's first record, and members called
// right before it with GROUP_ID_NOT_FOUND for an answer. A broker from 4.0 on says so to
// members of a group that it does not hold, and only an empty group can be deleted.
func (s *groupHistory) missedByItsMembers() *rebirth {
	at, unseen := s.UnseenBirth()
	b := s.coordinator()
	if !unseen || b == nil {
		return nil
	}
	from := at.Add(-loading)
	for _, sig := range [...]diagnose.Signal{diagnose.SignalCommit69, diagnose.SignalGroupBeat69} {
		if n := b.Counter(sig).Increase(from, at.Add(2*b.Scrapes.Every)); n > 0 {
			now := s.g.History.Records[len(s.g.History.Records)-1]
			return &rebirth{after: from, by: at, members: len(now.Members), called: true, cite: b.Cite(sig,
				fmt.Sprintf("%s with GROUP_ID_NOT_FOUND right before the group's first record, of %s", say.Plural(n, "request was rejected", "requests were rejected"), say.Clock(at)))}
		}
	}
	return nil
}

func listsAnyOf(r diagnose.GroupRecord, members []diagnose.Member) bool {
	return slices.ContainsFunc(r.Members, func(a diagnose.RecordMember) bool {
		return slices.ContainsFunc(members, func(b diagnose.Member) bool { return a.ID == b.ID })
	})
}

// fallInEpochs: the epoch of a KIP-848 group fell, by half or with refused
// heartbeats, or the group is none any more.
func (s *groupHistory) fallInEpochs() *rebirth {
	var out *rebirth
	refused := s.refusals(s.f.From()).n > 0
	for i := 1; i < len(s.g.Snapshots); i++ {
		a, b := s.g.Snapshots[i-1], s.g.Snapshots[i]
		vanished := b.Epoch < 0 && len(b.Members) == 0 && refused
		fell := b.Epoch >= 0 && b.Epoch < a.Epoch && (2*b.Epoch <= a.Epoch || refused)
		if a.Epoch <= 0 || len(a.Members) == 0 || !vanished && !fell {
			continue
		}
		words := fmt.Sprintf("epoch %d at %s after epoch %d with %s", b.Epoch, say.Clock(b.At), a.Epoch, say.Plural(len(a.Members), "member", "members"))
		if b.Epoch < 0 {
			words = fmt.Sprintf("%s without members at %s after epoch %d with %s", b.State, say.Clock(b.At), a.Epoch, say.Plural(len(a.Members), "member", "members"))
		}
		out = &rebirth{after: facts.Until(a), by: b.At, members: len(a.Members),
			cite: facts.Cite(diagnose.PathOfGroup(s.g.ID, fmt.Sprintf("snapshots[%d]", i)), words, s.g.Reading)}
	}
	return out
}

// wentWithState says that the member was dropped as its group's state began anew.
func (l *loss) wentWithState() bool {
	r := l.s.Rebirth
	return r != nil && !l.by.Before(r.after.Add(-skew)) && !l.after.After(r.by.Add(skew))
}

// mayBeReborn says that everybody was gone at once, and that what is there of the
// group's records does not tell whether it began again: there are none, or they begin
// then and nobody read the counters of refused calls. A coordinator that has started
// drops members, and it is the one that may have lost the group.
func (l *loss) mayBeReborn() bool {
	records, well := l.s.hasRecords(), l.coord.well == diagnose.Yes || l.left()
	switch {
	case l.survivors != 0:
		return false
	case !records:
		return l.s.refusals(l.after).n > 0 || l.s.classic() && !well
	}
	first := l.s.g.History.Records[0]
	beganAtLoss := !first.Tombstone && first.Generation <= firstGenerations && first.At.After(l.after) && !first.At.After(l.by.Add(skew))
	return beganAtLoss && !well && !l.s.refusals(l.after).known
}

func judgeMetadataLost(f *Membership) []diagnose.Outcome {
	return f.eachGroup((*groupHistory).judgeRebirth)
}

func (s *groupHistory) judgeRebirth() diagnose.Outcome {
	if s.f.NotApacheKafka() {
		return diagnose.Excluded("%s", s.f.notApplicable())
	}
	if r := s.Rebirth; r != nil {
		return s.foundRebirth(r)
	}
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether the group's state was reset is not visible", Blind: blind}
	}
	if at, ok := s.UnseenBirth(); ok {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: fmt.Sprintf("whether it had members before %s, when its history begins", say.Clock(at)), Blind: []diagnose.Need{diagnose.NeedWatcher}}
	}
	if s.hasRecords() || !s.classic() || s.baselineKnown() {
		return diagnose.Excluded("the group's %s did not fall back", s.generationWord())
	}
	if len(s.losses) == 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "the group's generations, which are only in the offsets topic", Blind: []diagnose.Need{diagnose.NeedOffsets}}
	}
	return diagnose.Excluded("nothing points to a loss of the group's state")
}

// UnseenBirth says that a group began within the window and that nobody had looked
// before: it is new, or its state was lost.
func (s *groupHistory) UnseenBirth() (time.Time, bool) {
	if !s.hasRecords() || s.startedAtZero() {
		return time.Time{}, false
	}
	records := s.g.History.Records
	// From 4.0 on a group's first record is one without members, of generation 0; the
	// next comes when they have joined.
	for len(records) > 1 && records[0].Generation == 0 && len(records[0].Members) == 0 && !records[0].Tombstone {
		records = records[1:]
	}
	first := records[0]
	isBirth := !first.Tombstone && first.Generation <= firstGenerations && (len(first.Members) > 0 || first.Generation <= 0)
	if !isBirth || !first.At.After(s.f.From()) || first.At.After(s.f.At()) {
		return time.Time{}, false
	}
	w := s.f.Evidence.Watcher
	watched := w.Usable() && !w.Since.IsZero() && w.Since.Before(first.At) || len(s.seen) > 0 && s.seen[0].until.Before(first.At.Add(-2*skew))
	return first.At, !watched
}

// startedAtZero says that the group began at the first record of each partition that
// it commits, before there was one to read: then it had nothing to lose.
func (s *groupHistory) startedAtZero() bool {
	begun := map[diagnose.TopicPartition]bool{}
	for _, c := range s.g.History.Commits {
		if !begun[c.TopicPartition] && c.Offset != 0 {
			return false
		}
		begun[c.TopicPartition] = true
	}
	return len(begun) > 0
}

func (s *groupHistory) foundRebirth(r *rebirth) diagnose.Outcome {
	calls := s.refusals(r.after)
	o := diagnose.Outcome{Answer: diagnose.Yes, Citations: []diagnose.Citation{r.cite}, Facts: s.rebirthFacts(r)}
	switch {
	case calls.n > 0:
		o.Citations = append(o.Citations, calls.cite)
	case !calls.known:
		o.Missing = append(o.Missing, "whether commits were rejected: the coordinator's error counters were not read")
	default:
		o.Missing = append(o.Missing, "commits rejected with ILLEGAL_GENERATION or GROUP_ID_NOT_FOUND: none were counted")
	}
	o.Missing = append(o.Missing, s.f.kafkaMissing()...)
	if r.unlisted {
		o.Missing = append(o.Missing, "its members joining again")
	}
	if kept, hurt, known := groupsAt(s.f.Facts, s.g.Coordinator); r.called && (!known || kept+hurt > 1) {
		o.Missing = append(o.Missing, "whose requests were rejected: the counter is the broker's")
	}
	o.Headline = "The committed offsets of group " + s.g.ID + " may be gone"
	o.Past = "The coordinator lost the state of group " + s.g.ID
	o.Summary = "Without them, its consumers skip records or reprocess everything, depending on auto.offset.reset."
	switch {
	case r.unlisted:
		o.Summary += " Nobody has joined again yet."
	case !s.classic() && s.current() == 0:
		o.Summary += " Its Java consumers have stopped for good."
	}
	return o
}

func (s *groupHistory) rebirthFacts(r *rebirth) []diagnose.Fact {
	var v facts.Values
	v.Text("group", s.g.ID)
	v.Time("lost_at", r.by)
	v.Count("members", max(0, s.current()))
	v.Count("baseline_members", r.members)
	v.Text("protocol", map[bool]string{true: "classic", false: "consumer"}[s.classic()])
	return v
}
