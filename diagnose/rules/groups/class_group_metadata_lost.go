package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// groupMetadataLost is the cause in which the coordinator loses a group's state: the generation starts over, and the
// committed offsets are usually gone too. A group that was empty or deleted in between starts over as well, but
// doesn't count.
var groupMetadataLost = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.GroupMetadataLost,
		Needs:         []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedAdmin},
		Corroboration: []string{"commits rejected with ILLEGAL_GENERATION (22, up to 3.9) or GROUP_ID_NOT_FOUND (69, from 4.0), or KIP-848 heartbeats with 69"},
		Source:        "measured: after the loss 3.9.2 answers commits with 22 and heartbeats once with 25, 4.4.0 commits with 69; both rejoin with generation 1, offsets gone. KIP-848 Java clients stop for good on heartbeat 69 (4.4.0)",
		Explains: []diagnose.Class{
			diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.SessionTimeout, diagnose.ProcessGone,
			diagnose.ClientUnreachable, diagnose.CoordinatorTrouble,
		},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "lost_at", Unit: diagnose.UnitTime, Meaning: "when its state was gone, at the latest"},
			{Name: "members", Unit: diagnose.UnitCount, Meaning: "members now"},
			{Name: "baseline_members", Unit: diagnose.UnitCount, Meaning: "members before"},
			{Name: "protocol", Unit: diagnose.UnitText, Meaning: "classic or consumer (KIP-848)"},
		},
	},
	judge:         judgeMetadataLost,
	rare:          true,
	defaultReason: "nothing points to a reset of the group's state",
	cause:         says("Kafka", "Kafka", "lost the group's state"),
	describeCheck: func(*loss) string { return "Whether the group's generation is back at 1: then its state was lost." },
}

// findStateLoss looks for signs that the coordinator has forgotten the group, such as a generation or epoch that starts
// over, a group that vanished, or "group not found" errors. It returns the latest such event in the period that this
// check examines, or nil.
func (s *groupHistory) findStateLoss() *stateLoss {
	candidates := []*stateLoss{
		s.findGenerationReset(),
		s.findRecreatedGroup(),
		s.findEpochReset(),
		s.findVanishedGroup(),
		s.findGroupNotFoundErrors(),
	}

	var latest *stateLoss
	for _, reset := range candidates {
		if reset == nil {
			continue
		}

		isInWindow := reset.by.After(s.facts.From()) && !reset.by.After(s.facts.At())
		if isInWindow && (latest == nil || reset.by.After(latest.by)) {
			latest = reset
		}
	}

	return latest
}

// findGenerationReset looks for the moment at which the coordinator lost the group's state, by a record in
// __consumer_offsets whose generation is lower than that of the record before. The generation otherwise only rises.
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

// isGenerationReset reports whether a fall of the group's generation, from before to now, means that the coordinator
// lost the group and began it anew. The new generation must be at most 2. A fall by only one may just be two records in
// the wrong order, since the clocks of two coordinators can differ. So such a fall counts only if the coordinator also
// rejected requests, as with ILLEGAL_GENERATION.
func (s *groupHistory) isGenerationReset(before, now int32) bool {
	if now >= before || now > firstGenerations {
		return false
	}

	return before-now > 1 || s.countLostStateErrors(s.facts.From()).n > 0
}

// lostStateErrors are the requests that the coordinator rejected because it didn't have a group's state:
// ILLEGAL_GENERATION up to 3.9, GROUP_ID_NOT_FOUND from 4.0 on.
type lostStateErrors struct {
	// n is how many were counted.
	n float64
	// known says that such errors would have been seen.
	known bool
	// cite cites one of the counters that rose.
	cite diagnose.Citation
}

func (s *groupHistory) countLostStateErrors(since time.Time) lostStateErrors {
	broker := s.coordinator()
	if broker == nil {
		return lostStateErrors{}
	}

	var rejected lostStateErrors
	for _, signal := range diagnose.LostStateSignals {
		counter := broker.Counter(signal)
		if counter.Known && !counter.Since.After(since) {
			rejected.known = true
		}

		if n := counter.Increase(since, counter.Last); n > 0 {
			words := fmt.Sprintf("%s at broker %d since %s",
				say.Plural(n, "request rejected", "requests rejected"), broker.ID, say.Clock(since))

			rejected.n += n
			rejected.cite = broker.Cite(signal, words)
		}
	}

	return rejected
}

// findVanishedGroup finds a group that no broker lists, although it just had members. A deleted group would have
// been empty, and have left a tombstone.
func (s *groupHistory) findVanishedGroup() *stateLoss {
	group := s.group
	if !diagnose.IsUnlisted(group) || group.History.Status != diagnose.StatusEmpty {
		return nil
	}

	last, _ := diagnose.LastSnapshot(group)
	if diagnose.GroupStateOf(last) == diagnose.GroupEmpty || len(last.Members) == 0 {
		return nil
	}

	lastSeen := facts.Until(last)
	words := fmt.Sprintf("no broker lists the group at %s, and it was %s with %s at %s",
		say.Clock(group.AsOf), last.State, say.Plural(len(last.Members), "member", "members"), say.Clock(lastSeen))

	return &stateLoss{
		after:    lastSeen,
		by:       group.AsOf,
		members:  len(last.Members),
		hadEpoch: last.Epoch > 0,
		unlisted: true,
		cite:     facts.Cite(diagnose.PathOfGroup(group.ID, "status"), words, group.Reading),
	}
}

// findRecreatedGroup looks for a group that the coordinator lost and began anew: its oldest record in
// __consumer_offsets is of generation 1, although an earlier snapshot shows the group running with members.
//
// A group whose first two members join at once begins with generation 2. Such a record counts only if none of the
// earlier members is in it, and the coordinator rejected requests, as with ILLEGAL_GENERATION.
func (s *groupHistory) findRecreatedGroup() *stateLoss {
	first := s.firstRecord()
	if !s.hasRecords() || first.Generation > firstGenerations || first.Tombstone {
		return nil
	}

	before, found := s.membership.FindSettledSnapshot(first.At().Add(-2 * clockSkew))
	if !found || before.State == diagnose.GroupEmpty {
		return nil // the group may have been deleted on purpose, which Kafka allows only for an empty one
	}

	if first.From.Before(before.Until) {
		return nil // a static member restarted in the same generation, which rewrites that generation's record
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

// findGroupNotFoundErrors looks for a sign that a seemingly new group is an old one whose state the coordinator has
// lost, when the bot wasn't watching the cluster before. The sign is GROUP_ID_NOT_FOUND errors right before the group's
// first record in __consumer_offsets. From Kafka 4.0 on, members get that error when their group's state is gone. The
// result is nil without that sign.
func (s *groupHistory) findGroupNotFoundErrors() *stateLoss {
	firstRecordAt, isUnseen := s.UnseenBirth()
	broker := s.coordinator()
	if !isUnseen || broker == nil {
		return nil
	}

	from := firstRecordAt.Add(-groupLoadTime)
	to := firstRecordAt.Add(2 * broker.Scrapes.Every)

	for _, signal := range [...]diagnose.Signal{diagnose.SignalCommit69, diagnose.SignalGroupBeat69} {
		if rejected := broker.Counter(signal).Increase(from, to); rejected > 0 {
			last, _ := diagnose.LastRecord(s.group)
			words := fmt.Sprintf("%s with GROUP_ID_NOT_FOUND right before the group's first record, of %s",
				say.Plural(rejected, "request was rejected", "requests were rejected"), say.Clock(firstRecordAt))

			return &stateLoss{
				after:        from,
				by:           firstRecordAt,
				members:      len(last.Members),
				byErrorsOnly: true,
				cite:         broker.Cite(signal, words),
			}
		}
	}

	return nil
}

// findEpochReset looks for the moment at which the coordinator lost the state of a KIP-848 group. The group's epoch
// normally only rises, so a fall to half or less is taken as that moment. A smaller fall, or an empty group that has no
// epoch any more, counts only if the coordinator also rejected requests, as with GROUP_ID_NOT_FOUND.
func (s *groupHistory) findEpochReset() *stateLoss {
	wereRejected := s.countLostStateErrors(s.facts.From()).n > 0

	var latest *stateLoss
	for _, fall := range s.membership.ListEpochFalls() {
		before := fall.Before
		after := fall.After

		vanished := after.Epoch < 0 && len(after.Members) == 0 && wereRejected
		fell := after.Epoch >= 0 && (2*after.Epoch <= before.Epoch || wereRejected)
		if !vanished && !fell {
			continue
		}

		state := fmt.Sprintf("epoch %d", after.Epoch)
		if vanished {
			state = fmt.Sprintf("%s without members", after.State)
		}

		words := fmt.Sprintf("%s at %s after epoch %d with %s",
			state, say.Clock(after.From), before.Epoch, say.Plural(len(before.Members), "member", "members"))

		latest = &stateLoss{
			after:    before.Until,
			by:       after.From,
			members:  len(before.Members),
			hadEpoch: true,
			cite:     facts.Cite(after.Path, words, after.Reading),
		}
	}

	return latest
}

// droppedAtStateLoss reports whether the member vanished from its group at the moment when the coordinator forgot the
// whole group and began it anew. The member's loss is then the coordinator's doing, and not the consumer's.
func (l *loss) droppedAtStateLoss() bool {
	reset := l.history.Rebirth
	if reset == nil {
		return false
	}

	return !l.droppedBy.Before(reset.after.Add(-clockSkew)) && !l.droppedAfter.After(reset.by.Add(clockSkew))
}

// mayBeStateLoss reports whether all members went at once, and the reason may be that the coordinator forgot the group.
// That normally shows in __consumer_offsets as a generation that starts over. So it stays possible if that topic wasn't
// read. It also stays possible if the group's records begin with a first generation at that very moment, and the
// coordinator's error counters weren't read.
func (l *loss) mayBeStateLoss() bool {
	if l.survivors != 0 {
		return false
	}

	isOtherwiseExplained := l.coordinator.healthy == diagnose.Yes || l.sentLeave()

	// Without __consumer_offsets, a loss of state is suspected if requests were rejected, or if nothing else explains
	// why all members of a classic group went.
	if !l.history.hasRecords() {
		wereRejected := l.history.countLostStateErrors(l.droppedAfter).n > 0

		return wereRejected || (l.history.isClassic() && !isOtherwiseExplained)
	}

	first, _ := diagnose.FirstRecord(l.history.group)
	startsOver := !first.Tombstone && first.Generation <= firstGenerations
	isAtLoss := first.At.After(l.droppedAfter) && !first.At.After(l.droppedBy.Add(clockSkew))

	if !startsOver || !isAtLoss || isOtherwiseExplained {
		return false
	}

	return !l.history.countLostStateErrors(l.droppedAfter).known
}

func judgeMetadataLost(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup((*groupHistory).judgeStateLoss)
}

// judgeStateLoss answers whether the coordinator has forgotten the group and begun it anew, which shows as a generation
// or epoch that falls back instead of rising. The outcome holds the finding if so. Otherwise it says why that is ruled
// out, or which evidence is missing to tell.
func (s *groupHistory) judgeStateLoss() diagnose.Outcome {
	if s.facts.NotApacheKafka() {
		return diagnose.Excluded("%s", s.facts.describeOtherCoordinator())
	}

	if s.Rebirth != nil {
		return s.buildStateLossOutcome(s.Rebirth)
	}

	if blind := s.Invisible(); len(blind) > 0 {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether the group's state was reset is not visible", Blind: blind}
	}

	if firstRecordAt, isUnseen := s.UnseenBirth(); isUnseen {
		because := fmt.Sprintf("whether it had members before %s, when its history begins", say.Clock(firstRecordAt))

		return diagnose.Blind(diagnose.NeedWatcher, because)
	}

	if s.hasRecords() || !s.isClassic() || s.baselineKnown() {
		return diagnose.Excluded("the group's %s did not fall back", s.generationWord())
	}

	if len(s.losses) == 0 {
		return diagnose.Blind(diagnose.NeedOffsets, "the group's generations, which are only in the offsets topic")
	}

	return diagnose.Excluded("nothing points to a loss of the group's state")
}

// UnseenBirth reports whether the group was created in the window without the bot having watched the cluster before,
// and when. The bot then can't tell a new group from an old one whose state and offsets the coordinator has lost. A
// group whose first commits are all offset 0 is taken to be new, and doesn't count.
func (s *groupHistory) UnseenBirth() (time.Time, bool) {
	if !s.hasRecords() || s.startedAtZero() {
		return time.Time{}, false
	}

	first, _ := s.membership.FindOpeningRecord()
	at := first.At()

	isEarlyGeneration := !first.Tombstone && first.Generation <= firstGenerations
	createsGroup := isEarlyGeneration && (len(first.Members) > 0 || first.Generation <= 0)
	isInWindow := at.After(s.facts.From()) && !at.After(s.facts.At())

	if !createsGroup || !isInWindow {
		return time.Time{}, false
	}

	watcher := s.facts.Evidence.Watcher
	wasWatchedBefore := watcher.Usable() && !watcher.Since.IsZero() && watcher.Since.Before(at)
	wasListedBefore := len(s.listings) > 0 && s.listings[0].Until.Before(at.Add(-2*clockSkew))

	return at, !wasWatchedBefore && !wasListedBefore
}

// startedAtZero reports whether the first commit of every partition is offset 0. The group then began at the start of
// its topics, and is taken to be new rather than to have lost its offsets.
func (s *groupHistory) startedAtZero() bool { return s.commits.BeginAtZero() }

func (s *groupHistory) buildStateLossOutcome(reset *stateLoss) diagnose.Outcome {
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Citations: []diagnose.Citation{reset.cite},
		Facts:     s.listStateLossFacts(reset),
		Headline:  "The committed offsets of group " + s.group.ID + " may be gone",
		Past:      "The coordinator lost the state of group " + s.group.ID,
		Now:       "Without offsets, its consumers skip records or reprocess everything, depending on auto.offset.reset.",
	}

	switch {
	case reset.unlisted:
		outcome.Now += " Nobody has joined again yet."
	case !s.wasClassic(reset) && s.countMembers() == 0:
		outcome.Now += " Its Java consumers have stopped for good."
	}

	rejected := s.countLostStateErrors(reset.after)
	switch {
	case rejected.n > 0:
		outcome.Citations = append(outcome.Citations, rejected.cite)
	case !rejected.known:
		outcome.Missing = append(outcome.Missing, "whether commits were rejected: the coordinator's error counters were not read")
	default:
		outcome.Missing = append(outcome.Missing, "commits rejected with ILLEGAL_GENERATION or GROUP_ID_NOT_FOUND: none were counted")
	}

	outcome.Missing = append(outcome.Missing, s.facts.listUnreadMetadata()...)

	if reset.unlisted {
		outcome.Missing = append(outcome.Missing, "its members joining again")
	}

	if reset.byErrorsOnly && s.mayShareCoordinatorCounters(s.group.Coordinator) {
		outcome.Missing = append(outcome.Missing, "whose requests were rejected: the counter is the broker's")
	}

	return outcome
}

func (s *groupHistory) listStateLossFacts(reset *stateLoss) []diagnose.Fact {
	protocol := "consumer"
	if s.wasClassic(reset) {
		protocol = "classic"
	}

	var values facts.Values
	values.Text("group", s.group.ID)
	values.Time("lost_at", reset.by)
	values.Count("members", max(0, s.countMembers()))
	values.Count("baseline_members", reset.members)
	values.Text("protocol", protocol)

	return values
}

// wasClassic reports whether the group used the classic protocol before the coordinator lost its state. The present
// protocol doesn't tell, because the coordinator may list a KIP-848 group that it has forgotten as an empty classic one
// (measured on 4.4.0).
func (s *groupHistory) wasClassic(reset *stateLoss) bool { return s.isClassic() && !reset.hadEpoch }
