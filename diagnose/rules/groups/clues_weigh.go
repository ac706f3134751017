package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// lossCauses are all the ways to lose a member. The order matters: of two causes that fit the clues equally well, the
// earlier and commoner one is decided.
var lossCauses = [...]lossCause{
	joinSyncRace,
	pollInterval,
	rollingDeploy,
	sessionTimeout,
	processGone,
	clientUnreachable,
	pollIntervalStatic,
	processReplaced,
	rebalanceTimeout,
	sickLeader,
	coordinatorTrouble,
	removedByAdmin,
	groupMetadataLost,
}

// matchClues returns the indexes of the clues in clueTable that hold for this loss. If the member was lost in an outage
// of its coordinator, only the clue that proves the outage counts. When the member went and who took its place then say
// nothing about the consumer.
func (l *loss) matchClues() []int {
	matched := make([]int, 0, 12)
	answered := l.findAnsweredTimer()

	for i := range clueTable {
		isVoid := l.wasLostInOutage() && !slices.Contains(clueTable[i].only, diagnose.CoordinatorTrouble)
		if isVoid || clueTable[i].yieldsToAnswer(answered) || !clueTable[i].seen(l) {
			continue
		}
		if clueTable[i].voidsRest {
			return []int{i}
		}

		matched = append(matched, i)
	}

	return matched
}

// weighClues decides the cause of one loss. matched are the indexes in clueTable of the clues that hold for it.
//
// A proven cause stands alone. Otherwise a cause that a clue points to beats one that is merely not excluded, and that
// beats an unlikely one. Among equals the commoner cause is decided, and the others are its alternatives.
//
// The loss stays undecided if an equally good cause needs a different fix, if only unlikely causes are left, or if a
// log line contradicts the measurements. It also stays undecided if no clue points to the best cause, and the member
// wasn't dropped when that cause's timeout would have run out.
func weighClues(matched []int) decision {
	var summaries [len(lossCauses)]clueSummary
	for _, i := range matched {
		for k := range lossCauses {
			summaries[k].addClue(&clueTable[i], lossCauses[k].Class)
		}
	}

	decided := decision{matched: matched, assessments: make([]assessment, 0, len(lossCauses))}
	for k := range lossCauses {
		decided.assessments = append(decided.assessments, lossCauses[k].assess(summaries[k]))
	}

	decided.excludeUnproven()
	decided.reopenContradictedStatement()

	var candidates []assessment
	for _, a := range decided.assessments {
		if a.fit != excluded {
			candidates = append(candidates, a)
		}
	}

	slices.SortStableFunc(candidates, compareAssessments)

	decided.alternatives = candidates
	if len(candidates) == 0 || decided.contradiction.isSet() {
		return decided
	}

	best := candidates[0]
	bestClues := summaries[slices.IndexFunc(decided.assessments, func(a assessment) bool { return a.Class == best.Class })]
	winsAgainstDeadline := bestClues.misses != "" && bestClues.fits == "" && bestClues.only == ""

	if best.fit == unlikely || winsAgainstDeadline || slices.ContainsFunc(candidates, best.rivals) {
		return decided
	}

	statesBest := func(i int) bool { return clueTable[i].states(best.Class) }

	decided.lossCause = best.lossCause
	decided.alternatives = candidates[1:]
	decided.isStated = len(candidates) == 1 && slices.ContainsFunc(matched, statesBest)

	// If the decided cause is a timeout, unlikely classes stay as alternatives, because an assumption isn't enough to
	// be sure which timeout it was. Beside a cause without a timer, such as a deploy, they are removed.
	if decided.lossCause.timer == noTimer {
		decided.alternatives = slices.DeleteFunc(decided.alternatives, func(a assessment) bool { return a.fit == unlikely })
	}

	return decided
}

// rivals reports whether another cause fits the clues as well as the best one, and needs such a different fix that the
// loss must stay undecided. A poll timeout and a deploy are rivals. A frozen process and a failed network aren't, since
// the session expired in both.
func (best assessment) rivals(other assessment) bool {
	isUnmeasuredCoordinator := other.Class == diagnose.CoordinatorTrouble && other.fit == possible

	switch {
	case other.fit != best.fit:
		return false
	case best.timer == sessionTimer && isUnmeasuredCoordinator:
		return false // the session ran out either way, and only the reason for that is open
	case other.family() != best.family():
		return true
	case other.timer == best.timer:
		return false
	}

	// The two classes name different timeouts. The best one wins only if a clue fits it that isn't the other's clue
	// too.
	hasOwnClue := best.fit >= fits && best.because != other.because
	return !hasOwnClue
}

// clueSummary sums up what the matching clues say about one cause. For each thing that a clue can say, such as that it
// excludes or proves the cause, it keeps the first clue that says so.
type clueSummary struct {
	excludes, only, fits, doubts, misses, opens string
	unlikely                                    *clue
}

func (s *clueSummary) addClue(row *clue, class diagnose.Class) {
	note := func(first *string, classes []diagnose.Class) {
		if *first == "" && slices.Contains(classes, class) {
			*first = row.says
		}
	}

	note(&s.excludes, row.excludes)
	note(&s.only, row.only)
	note(&s.fits, row.fits)
	note(&s.doubts, row.doubts)
	note(&s.misses, row.misses)
	note(&s.opens, row.opens)

	if s.unlikely == nil && slices.Contains(row.unlikely, class) {
		s.unlikely = row
	}
}

// assess rates one possible cause of a member's loss, such as a poll timeout, as excluded, unlikely, possible, fitting
// or proven, from the observations (clues) for and against that cause. If clues conflict, a measurement that excludes
// the cause beats proof, and proof beats any clue that rests on an assumption about the client.
func (w *lossCause) assess(clues clueSummary) assessment {
	switch {
	case clues.excludes != "":
		return assessment{w, excluded, clues.excludes}
	case clues.only != "":
		return assessment{w, proven, clues.only}
	case clues.fits != "" && clues.doubts == "" && clues.unlikely == nil:
		return assessment{w, fits, clues.fits}
	case w.rare && clues.fits == "" && clues.opens == "":
		return assessment{w, excluded, w.defaultReason}
	case clues.unlikely != nil:
		return assessment{w, unlikely, clues.unlikely.describeDoubt()}
	default:
		return assessment{w, possible, cmp.Or(clues.fits, clues.doubts, clues.misses, clues.opens, w.defaultReason)}
	}
}

// excludeUnproven rules out the other possible causes of a member's loss, such as a session timeout or a deploy, once a
// piece of evidence has proven one cause. It does nothing if no cause is proven.
func (d *decision) excludeUnproven() {
	i := slices.IndexFunc(d.assessments, func(a assessment) bool { return a.fit == proven })
	if i < 0 {
		return
	}

	proof := d.assessments[i].because
	for k, a := range d.assessments {
		if a.fit != excluded && a.fit != proven {
			d.assessments[k] = assessment{a.lossCause, excluded, proof}
		}
	}
}

// reopenContradictedStatement handles a log line that names a cause for the member's loss, such as a poll timeout,
// which the measurements have ruled out. One of the two is wrong, or is about another loss. So the logged cause becomes
// a candidate again, and the contradiction is noted so that the card can show it.
func (d *decision) reopenContradictedStatement() {
	isLeft := func(class diagnose.Class) bool { return d.assessmentOf(class).fit != excluded }

	for _, i := range d.matched {
		stated := &clueTable[i]
		if !stated.isStatement || len(stated.only) == 0 || slices.ContainsFunc(stated.only, isLeft) {
			continue
		}

		k := slices.IndexFunc(d.assessments, func(a assessment) bool { return a.Class == stated.only[0] })
		d.contradiction = contradiction{stated: stated.says, measured: d.assessments[k].because}
		d.assessments[k] = assessment{d.assessments[k].lossCause, proven, stated.says}

		return
	}
}

// compareAssessments orders the possible causes of a loss, the one that fits the clues best first. Of two causes that
// no clue points to or against, one that is marked as usual comes first.
func compareAssessments(a, b assessment) int {
	switch {
	case a.fit != b.fit:
		return cmp.Compare(b.fit, a.fit)
	case a.fit != possible || a.usual == b.usual:
		return 0
	case a.usual:
		return -1
	default:
		return 1
	}
}

// promoteHiddenRival checks whether the decided cause would hold if the coordinator's counters could be used. A broker
// counts LeaveGroup requests and UNKNOWN_MEMBER_ID errors for all its groups together, so other groups can hide whether
// this member caused one. The loss is weighed again, once as if it had and once as if it hadn't. If another cause would
// then win, that cause becomes the first alternative, and the decision is marked as contested.
func (l *loss) promoteHiddenRival() {
	past := l.history
	decided := &l.decision
	if !past.noisyErrors || decided.lossCause == nil || decided.is(diagnose.RollingDeploy) {
		return
	}
	if (l.matchesPollLimit() || l.leftAtBothDeadlines()) && !l.blockedRebalance() {
		return // the drop matches the member's poll limit, which settles it without the counters
	}

	// Weigh as if the coordinator had no other groups.
	noisyLeaves := past.noisyLeaves
	past.noisyLeaves = false
	past.noisyErrors = false

	defer func() {
		past.noisyLeaves = noisyLeaves
		past.noisyErrors = true
	}()

	for _, counter := range [...]*signalView{&l.leave, &l.oldIDUse} {
		if counter.answer != diagnose.Unknown || counter.unreadable {
			continue
		}

		for _, answer := range [...]diagnose.Answer{diagnose.Yes, diagnose.No} {
			counter.answer = answer
			decided.promoteWinnerOf(weighClues(l.matchClues()))
		}

		counter.answer = diagnose.Unknown
	}
}

// promoteWinnerOf marks the cause chosen for a loss as contested if evidence that the bot lacks could have changed the
// choice. trial is the same choice made again with a guess for that evidence, such as that the member did send
// LeaveGroup. If one of the decision's alternative causes wins the trial with a clue in its favour, that cause becomes
// the first alternative. The chosen cause stays.
func (d *decision) promoteWinnerOf(trial decision) {
	i := slices.IndexFunc(d.alternatives, func(a assessment) bool {
		return trial.is(a.Class) && trial.assessmentOf(a.Class).fit >= fits
	})
	if i < 0 {
		return
	}

	d.alternatives = slices.Concat(d.alternatives[i:i+1], d.alternatives[:i], d.alternatives[i+1:])
	d.contested = true
}

// weighEarlierLosses decides why members were dropped before the period that the diagnosis examines, which shows
// whether the group's evictions repeat. It goes by timing alone, because the coordinator's counts of LeaveGroup
// requests and UNKNOWN_MEMBER_ID errors are matched to losses only within that period. If the period itself has no loss
// other than in a deploy, the earlier losses are discarded.
func (s *groupHistory) weighEarlierLosses() {
	// Earlier losses matter only for a loop, which needs a loss in the window that is no deploy.
	isNoDeploy := func(l *loss) bool { return !l.decision.is(diagnose.RollingDeploy) }
	if !slices.ContainsFunc(s.losses, isNoDeploy) {
		s.earlier = nil
	}

	for _, l := range s.earlier {
		l.measureSilence()
		l.backdateSession()
		l.findWaitingSuccessor()

		l.leave.unreadable = true
		l.oldIDUse.unreadable = true
		l.coordinator, _ = l.findCoordinatorOutage()

		l.forgetContradictedAnswer()
		l.decision = weighClues(l.matchClues())
	}
}

// forgetContradictedLogLines corrects log lines that were matched to the wrong loss. Replicas share their client id, so
// one line can match several losses. If a loss's measurements contradict a line, and another loss with a decided cause
// has the same line, the line is taken from the first loss, which is then weighed again.
func (s *groupHistory) forgetContradictedLogLines() {
	for _, l := range s.losses {
		if !l.decision.contradiction.isSet() {
			continue
		}

		fitsAnotherLoss := func(line int) bool {
			return slices.ContainsFunc(s.losses, func(other *loss) bool {
				return other.decision.lossCause != nil && other != l && slices.Contains(other.logLines, line)
			})
		}

		l.logLines = slices.DeleteFunc(l.logLines, fitsAnotherLoss)
		l.decision = weighClues(l.matchClues())
	}
}
