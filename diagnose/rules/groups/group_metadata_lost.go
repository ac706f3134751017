package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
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
	rare:  true, defaultReason: "nothing points to a reset of the group's state",
	cause:         says("Kafka", "Kafka", "lost the group's state"),
	describeCheck: func(*loss) string { return "Whether the group's generation is back at 1: then its state was lost." },
}

// findStateLoss returns the last moment in the window at which the coordinator lost the group's state, or nil.
func (s *groupHistory) findStateLoss() *stateLoss {
	var out *stateLoss
	for _, r := range []*stateLoss{s.findGenerationReset(), s.findRecreatedGroup(), s.findEpochReset(), s.findVanishedGroup(), s.findGroupNotFoundErrors()} {
		if r != nil && r.by.After(s.facts.From()) && !r.by.After(s.facts.At()) && (out == nil || r.by.After(out.by)) {
			out = r
		}
	}
	return out
}

// findGenerationReset finds a record whose generation is lower than that of the record before, which had
// members.
func (s *groupHistory) findGenerationReset() *stateLoss {
	for _, fall := range slices.Backward(s.membership.ListGenerationFalls()) {
		before := fall.Before
		after := fall.After
		if !s.isGenerationReset(before.Generation, after.Generation) {
			continue
		}

		words := fmt.Sprintf("generation %d at %s after generation %d with %s",
			after.Generation, say.Clock(after.At()), before.Generation, say.Plural(len(before.IDs), "member", "members"))
		cite := facts.Cite(after.Path, words, after.Reading)

		return &stateLoss{after: before.At(), by: after.At(), members: len(before.IDs), cite: cite}
	}

	return nil
}

// isGenerationReset tells a reset from two records in the wrong order, as the clocks of two coordinators may
// differ: a fall by one counts only with rejected requests.
func (s *groupHistory) isGenerationReset(before, now int32) bool {
	return now < before && now <= firstGenerations && (before-now > 1 || s.countLostStateErrors(s.facts.From()).n > 0)
}

// lostStateErrors are the calls that the coordinator refused because it did not have the state of
// a group: ILLEGAL_GENERATION up to 3.9, GROUP_ID_NOT_FOUND from 4.0 on.
type lostStateErrors struct {
	n float64
	// known says that they would have been seen, cite is one of them.
	known bool
	cite  diagnose.Citation
}

// countLostStateErrors counts the coordinator's lostStateErrors since a moment.
func (s *groupHistory) countLostStateErrors(since time.Time) lostStateErrors {
	var r lostStateErrors
	b := s.coordinator()
	if b == nil {
		return r
	}

	for _, sig := range diagnose.LostStateSignals {
		c := b.Counter(sig)
		r.known = r.known || (c.Known && !c.Since.After(since))
		if n := c.Increase(since, c.Last); n > 0 {
			r.n += n
			r.cite = b.Cite(sig, fmt.Sprintf("%s at broker %d since %s", say.Plural(n, "request rejected", "requests rejected"), b.ID, say.Clock(since)))
		}
	}

	return r
}

// findVanishedGroup finds a group that no broker lists, although it just had members. A deleted group would have
// been empty, and have left a tombstone.
func (s *groupHistory) findVanishedGroup() *stateLoss {
	g := s.group
	if !facts.Unlisted(g) || g.History.Status != diagnose.StatusEmpty {
		return nil
	}

	x, _ := history.LastSnapshot(g)
	if groupstate.Of(x) == groupstate.Empty || len(x.Members) == 0 {
		return nil
	}

	return &stateLoss{after: facts.Until(x), by: g.AsOf, members: len(x.Members), hadEpoch: x.Epoch > 0, unlisted: true, cite: facts.Cite(
		diagnose.PathOfGroup(g.ID, "status"),
		fmt.Sprintf("no broker lists the group at %s, and it was %s with %s at %s", say.Clock(g.AsOf), x.State, say.Plural(len(x.Members), "member", "members"), say.Clock(facts.Until(x))), g.Reading)}
}

// findRecreatedGroup finds a group whose oldest record is of its first generation, although an earlier snapshot
// shows it Stable with members. Generation 2 also counts, but only with all new members and rejected requests.
func (s *groupHistory) findRecreatedGroup() *stateLoss {
	first := s.firstRecord()
	if !s.hasRecords() || first.Generation > firstGenerations || first.Tombstone {
		return nil
	}

	before, found := s.membership.FindSettledSnapshot(first.At().Add(-2 * clockSkew))
	if !found || before.State == groupstate.Empty {
		return nil // only an empty group can be deleted
	}

	if first.From.Before(before.Until) {
		return nil // a static member has taken over its instance id, in the same generation
	}

	keptMember := slices.ContainsFunc(before.IDs, first.Has)
	if first.Generation > 1 && (keptMember || s.countLostStateErrors(before.Until).n == 0) {
		return nil
	}

	words := fmt.Sprintf("its history starts over with generation %d at %s; before, it was Stable with %s",
		first.Generation, say.Clock(first.At()), say.Plural(len(before.IDs), "member", "members"))
	cite := facts.Cite(first.Path, words, first.Reading)

	return &stateLoss{after: before.Until, by: first.At(), members: len(before.IDs), cite: cite}
}

// findGroupNotFoundErrors finds GROUP_ID_NOT_FOUND errors right before the first record of a group that nobody
// watched. From 4.0 on, members get that error when their group's state is gone.
func (s *groupHistory) findGroupNotFoundErrors() *stateLoss {
	at, unseen := s.UnseenBirth()
	b := s.coordinator()
	if !unseen || b == nil {
		return nil
	}

	from := at.Add(-groupLoadTime)
	for _, sig := range [...]diagnose.Signal{diagnose.SignalCommit69, diagnose.SignalGroupBeat69} {
		if n := b.Counter(sig).Increase(from, at.Add(2*b.Scrapes.Every)); n > 0 {
			now, _ := history.LastRecord(s.group)
			return &stateLoss{after: from, by: at, members: len(now.Members), byErrorsOnly: true, cite: b.Cite(sig,
				fmt.Sprintf("%s with GROUP_ID_NOT_FOUND right before the group's first record, of %s", say.Plural(n, "request was rejected", "requests were rejected"), say.Clock(at)))}
		}
	}

	return nil
}

// findEpochReset finds a KIP-848 group whose epoch fell by half, or fell or vanished while requests were
// rejected.
func (s *groupHistory) findEpochReset() *stateLoss {
	var out *stateLoss
	refused := s.countLostStateErrors(s.facts.From()).n > 0
	for _, fall := range s.membership.ListEpochFalls() {
		a := fall.Before
		b := fall.After
		vanished := b.Epoch < 0 && len(b.Members) == 0 && refused
		fell := b.Epoch >= 0 && (2*b.Epoch <= a.Epoch || refused)

		if !vanished && !fell {
			continue
		}

		words := fmt.Sprintf("epoch %d at %s after epoch %d with %s", b.Epoch, say.Clock(b.From), a.Epoch, say.Plural(len(a.Members), "member", "members"))
		if b.Epoch < 0 {
			words = fmt.Sprintf("%s without members at %s after epoch %d with %s", b.State, say.Clock(b.From), a.Epoch, say.Plural(len(a.Members), "member", "members"))
		}

		out = &stateLoss{after: a.Until, by: b.From, members: len(a.Members), hadEpoch: true,
			cite: facts.Cite(b.Path, words, b.Reading)}
	}

	return out
}

// droppedAtStateLoss reports whether the member was dropped when the coordinator lost the group's state.
func (l *loss) droppedAtStateLoss() bool {
	r := l.history.Rebirth
	return r != nil && !l.droppedBy.Before(r.after.Add(-clockSkew)) && !l.droppedAfter.After(r.by.Add(clockSkew))
}

// mayBeStateLoss reports whether all members went at once and a loss of the group's state can't be excluded:
// there are no records, or they begin at that moment and the error counters weren't read.
func (l *loss) mayBeStateLoss() bool {
	otherwiseExplained := l.coordinator.healthy == diagnose.Yes || l.sentLeave()
	switch {
	case l.survivors != 0:
		return false
	case !l.history.hasRecords(): // then only the errors, or the lack of another explanation, speak for it
		return l.history.countLostStateErrors(l.droppedAfter).n > 0 || (l.history.isClassic() && !otherwiseExplained)
	}

	first, _ := history.FirstRecord(l.history.group)
	beganAtLoss := !first.Tombstone && first.Generation <= firstGenerations && first.At.After(l.droppedAfter) && !first.At.After(l.droppedBy.Add(clockSkew))

	return beganAtLoss && !otherwiseExplained && !l.history.countLostStateErrors(l.droppedAfter).known
}

func judgeMetadataLost(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup((*groupHistory).judgeStateLoss)
}

// judgeStateLoss answers whether the coordinator lost the group's state.
func (s *groupHistory) judgeStateLoss() diagnose.Outcome {
	if s.facts.NotApacheKafka() {
		return diagnose.Excluded("%s", s.facts.describeOtherCoordinator())
	}
	if r := s.Rebirth; r != nil {
		return s.buildStateLossOutcome(r)
	}
	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether the group's state was reset is not visible", Blind: blind}
	}

	if at, ok := s.UnseenBirth(); ok {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: fmt.Sprintf("whether it had members before %s, when its history begins", say.Clock(at)), Blind: []diagnose.Need{diagnose.NeedWatcher}}
	}
	if s.hasRecords() || !s.isClassic() || s.baselineKnown() {
		return diagnose.Excluded("the group's %s did not fall back", s.generationWord())
	}
	if len(s.losses) == 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "the group's generations, which are only in the offsets topic", Blind: []diagnose.Need{diagnose.NeedOffsets}}
	}

	return diagnose.Excluded("nothing points to a loss of the group's state")
}

// UnseenBirth returns the time of the group's first record, and whether that lies in the window with nobody
// watching before. Such a group is new, or has lost its state.
func (s *groupHistory) UnseenBirth() (time.Time, bool) {
	if !s.hasRecords() || s.startedAtZero() {
		return time.Time{}, false
	}

	first, _ := s.membership.FindOpeningRecord()
	isBirth := !first.Tombstone && first.Generation <= firstGenerations && (len(first.Members) > 0 || first.Generation <= 0)
	if !isBirth || !first.At().After(s.facts.From()) || first.At().After(s.facts.At()) {
		return time.Time{}, false
	}

	w := s.facts.Evidence.Watcher
	watched := (w.Usable() && !w.Since.IsZero() && w.Since.Before(first.At())) || (len(s.listings) > 0 && s.listings[0].Until.Before(first.At().Add(-2*clockSkew)))

	return first.At(), !watched
}

// startedAtZero reports whether the first commit of every partition is offset 0, so that the group had no
// offsets to lose.
func (s *groupHistory) startedAtZero() bool { return s.commits.BeginAtZero() }

// buildStateLossOutcome builds the finding about a group whose state the coordinator lost.
func (s *groupHistory) buildStateLossOutcome(r *stateLoss) diagnose.Outcome {
	calls := s.countLostStateErrors(r.after)
	o := diagnose.Outcome{Answer: diagnose.Yes, Citations: []diagnose.Citation{r.cite}, Facts: s.listStateLossFacts(r)}
	switch {
	case calls.n > 0:
		o.Citations = append(o.Citations, calls.cite)
	case !calls.known:
		o.Missing = append(o.Missing, "whether commits were rejected: the coordinator's error counters were not read")
	default:
		o.Missing = append(o.Missing, "commits rejected with ILLEGAL_GENERATION or GROUP_ID_NOT_FOUND: none were counted")
	}

	o.Missing = append(o.Missing, s.facts.listUnreadMetadata()...)
	if r.unlisted {
		o.Missing = append(o.Missing, "its members joining again")
	}

	if kept, hurt, known := countGroupsAt(s.facts.Facts, s.group.Coordinator); r.byErrorsOnly && (!known || kept+hurt > 1) {
		o.Missing = append(o.Missing, "whose requests were rejected: the counter is the broker's")
	}

	o.Headline = "The committed offsets of group " + s.group.ID + " may be gone"
	o.Past = "The coordinator lost the state of group " + s.group.ID
	o.Summary = "Without them, its consumers skip records or reprocess everything, depending on auto.offset.reset."

	switch {
	case r.unlisted:
		o.Summary += " Nobody has joined again yet."
	case !s.wasClassic(r) && s.countMembers() == 0:
		o.Summary += " Its Java consumers have stopped for good."
	}

	return o
}

func (s *groupHistory) listStateLossFacts(r *stateLoss) []diagnose.Fact {
	var v facts.Values
	v.Text("group", s.group.ID)
	v.Time("lost_at", r.by)
	v.Count("members", max(0, s.countMembers()))
	v.Count("baseline_members", r.members)
	v.Text("protocol", map[bool]string{true: "classic", false: "consumer"}[s.wasClassic(r)])
	return v
}

// wasClassic tells the group's protocol before the loss: the coordinator may list a KIP-848 group that it has
// forgotten as an empty classic one (measured on 4.4.0).
func (s *groupHistory) wasClassic(r *stateLoss) bool { return s.isClassic() && !r.hadEpoch }
