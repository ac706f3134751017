package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// lossCauses are all the ways to lose a member, commoner ones first.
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

// matchClues returns the indexes of the rows of clueTable that hold for this loss. An outage of its coordinator voids
// what its timing and its successor would say.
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

// weighClues decides the cause of one loss from the clues that hold for it.
//
// A class that is proven stands alone. Else a class that fits wins over one that is merely possible, and that over an
// unlikely one. Among equals the commoner class is the primary, and the others are its alternatives.
//
// The loss stays undecided if a wrong step would follow from that guess (see rivals), if only unlikely classes are left,
// or if the best class is merely left over although the drop missed its timer's deadline.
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

	// Unlikely classes stay as alternatives because an assumption is not enough to name a timer. A cause without a
	// timer needs no such caution.
	if decided.lossCause.timer == noTimer {
		decided.alternatives = slices.DeleteFunc(decided.alternatives, func(a assessment) bool { return a.fit == unlikely })
	}

	return decided
}

// rivals reports whether another class fits as well as the best one, but needs so different a step that the best one
// must not be named.
func (best assessment) rivals(other assessment) bool {
	isUnmeasuredCoordinator := other.Class == diagnose.CoordinatorTrouble && other.fit == possible

	switch {
	case other.fit != best.fit:
		return false
	case best.timer == sessionTimer && isUnmeasuredCoordinator:
		return false // the session ran out either way, and only the reason is open
	case other.family() != best.family():
		return true
	case other.timer == best.timer:
		return false
	}

	// They name different timers, and only a clue of its own puts the best one ahead.
	hasOwnClue := best.fit >= fits && best.because != other.because
	return !hasOwnClue
}

// clueSummary holds, for one class, the first matching clue of each kind.
type clueSummary struct {
	excludes, only, fits, doubts, misses, opens string
	unlikely                                    *clue
}

// addClue notes what a clue says of a class.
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

// assess turns the clues about this class into its fit. A measurement that excludes it beats proof, and proof beats
// whatever rests on an assumption.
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

// excludeUnproven excludes all other classes once one is proven.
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

// reopenContradictedStatement handles a log's statement that measurements exclude. One of the two is about another
// loss, or wrong, so the stated class stays a candidate and the card shows both.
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

// compareAssessments puts a better fit first, and among merely possible causes the usual one.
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

// promoteHiddenRival handles the coordinator's counters that other groups make unreadable. It weighs the loss with
// each answer that they could give; a class that would then win becomes the first alternative.
func (l *loss) promoteHiddenRival() {
	past := l.history
	decided := &l.decision
	if !past.noisyErrors || decided.lossCause == nil || decided.is(diagnose.RollingDeploy) {
		return
	}
	if (l.matchesPollLimit() || l.leftAtBothDeadlines()) && !l.blockedRebalance() {
		return // its own timer decides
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

// promoteWinnerOf makes the class of a trial decision the first alternative, if it is an alternative and fits there.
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

// weighEarlierLosses weighs the losses from before the window by their timing alone: the
// coordinator's counters are only attributed within it.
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

		l.dropContradictedAnswer()
		l.decision = weighClues(l.matchClues())
	}
}

// dropContradictedLogLines takes log lines away from a loss whose measurements contradict them, if another loss with
// a decided cause has the same lines. Clients share their ids, so one line may match several losses.
func (s *groupHistory) dropContradictedLogLines() {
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
