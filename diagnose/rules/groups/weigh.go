package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// lossCauses lists them, commoner ones first.
var lossCauses = [...]lossCause{
	joinSyncRace, pollInterval, rollingDeploy, sessionTimeout, processGone, clientUnreachable, pollIntervalStatic,
	processReplaced, rebalanceTimeout, sickLeader, coordinatorTrouble, removedByAdmin, groupMetadataLost,
}

// matchClues returns the indexes of the rows of clueTable that hold for this loss. An outage of its coordinator voids
// what its timing and its successor would say.
func (l *loss) matchClues() []int {
	out := make([]int, 0, 12)
	for i := range clueTable {
		isVoid := l.wasCutOff() && !slices.Contains(clueTable[i].only, diagnose.CoordinatorTrouble)
		if !isVoid && clueTable[i].seen(l) {
			out = append(out, i)
		}
	}

	return out
}

// weighClues joins the clues that spoke about one loss.
//
// A class that is proven stands alone. Else a class that fits wins over one that is merely possible, and that over an
// unlikely one. Among equals the commoner class is the primary, and the others are its alternatives. They stay
// undecided if a wrong step would follow from that guess: see rivals. So does a loss for which only unlikely ones are left.
func weighClues(matched []int) decision {
	var summaries [len(lossCauses)]clueSummary
	for _, i := range matched {
		for k := range lossCauses {
			summaries[k].addClue(&clueTable[i], lossCauses[k].Class)
		}
	}

	d := decision{matched: matched, assessments: make([]assessment, 0, len(lossCauses))}
	for k := range lossCauses {
		d.assessments = append(d.assessments, lossCauses[k].assess(summaries[k]))
	}

	d.excludeUnproven()
	d.reopenContradictedStatement()

	var left []assessment
	for _, a := range d.assessments {
		if a.fit != excluded {
			left = append(left, a)
		}
	}

	slices.SortStableFunc(left, compareAssessments)

	d.alternatives = left
	if len(left) == 0 || d.contradiction.isSet() {
		return d
	}

	if left[0].fit == unlikely || slices.ContainsFunc(left, left[0].rivals) {
		return d
	}

	d.lossCause = left[0].lossCause
	d.alternatives = left[1:]
	d.isStated = len(left) == 1 && slices.ContainsFunc(matched, func(i int) bool { return clueTable[i].states(d.class()) })

	// An assumption is not enough to name a timer, but a cause without one needs no such caution.
	if d.lossCause.timer == noTimer {
		d.alternatives = slices.DeleteFunc(d.alternatives, func(a assessment) bool { return a.fit == unlikely })
	}

	return d
}

// rivals reports whether another class is as good as the best one, and too different to be its alternative. That is
// one of another family, or one with another timer while no clue points to just one of the two.
func (best assessment) rivals(other assessment) bool {
	if other.fit != best.fit {
		return false
	}

	isTie := best.fit < fits || best.because == other.because

	return other.family() != best.family() || (isTie && other.timer != best.timer)
}

// clueSummary holds, for one class, the first matching clue of each kind.
type clueSummary struct {
	excludes, only, fits, doubts, opens string
	unlikely                            *clue
}

// addClue notes what a clue says of a class.
func (s *clueSummary) addClue(c *clue, class diagnose.Class) {
	note := func(first *string, classes []diagnose.Class) {
		if *first == "" && slices.Contains(classes, class) {
			*first = c.says
		}
	}

	note(&s.excludes, c.excludes)
	note(&s.only, c.only)
	note(&s.fits, c.fits)
	note(&s.doubts, c.doubts)
	note(&s.opens, c.opens)

	if s.unlikely == nil && slices.Contains(c.unlikely, class) {
		s.unlikely = c
	}
}

// assess turns the clues about this class into its fit. A measurement that excludes it beats proof, and proof beats
// whatever rests on an assumption.
func (w *lossCause) assess(s clueSummary) assessment {
	switch {
	case s.excludes != "":
		return assessment{w, excluded, s.excludes}
	case s.only != "":
		return assessment{w, proven, s.only}
	case s.fits != "" && s.doubts == "" && s.unlikely == nil:
		return assessment{w, fits, s.fits}
	case w.rare && s.fits == "" && s.opens == "":
		return assessment{w, excluded, w.defaultReason}
	case s.unlikely != nil:
		return assessment{w, unlikely, s.unlikely.describeDoubt()}
	default:
		return assessment{w, possible, cmp.Or(s.fits, s.doubts, s.opens, w.defaultReason)}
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
	if d := cmp.Compare(b.fit, a.fit); d != 0 || a.fit != possible || a.usual == b.usual {
		return d
	}

	if a.usual {
		return -1
	}

	return 1
}

// promoteHiddenRival covers counters that other groups make unreadable. It weighs the loss with each answer that
// they could give; a class that would then win becomes the first alternative.
func (l *loss) promoteHiddenRival() {
	d := &l.decision
	if !l.history.noisyErrors || d.lossCause == nil || d.is(diagnose.RollingDeploy) || (l.matchesPollLimit() && !l.blockedRebalance()) {
		return // its own timer decides
	}
	defer func(leaves bool) { l.history.noisyLeaves, l.history.noisyErrors = leaves, true }(l.history.noisyLeaves)

	l.history.noisyLeaves = false
	l.history.noisyErrors = false
	for _, counter := range [...]*signalView{&l.leave, &l.oldIDUse} {
		if counter.answer != diagnose.Unknown || counter.unreadable {
			continue
		}

		for _, counter.answer = range [...]diagnose.Answer{diagnose.Yes, diagnose.No} {
			then := weighClues(l.matchClues())
			if i := slices.IndexFunc(d.alternatives, func(v assessment) bool { return then.is(v.Class) && then.assessmentOf(v.Class).fit >= fits }); i >= 0 {
				d.alternatives = slices.Concat(d.alternatives[i:i+1], d.alternatives[:i], d.alternatives[i+1:])
				d.contested = true
			}
		}

		counter.answer = diagnose.Unknown
	}
}

// weighEarlierLosses weighs the losses from before the window by their timing alone: the
// coordinator's counters are only attributed within it.
func (s *groupHistory) weighEarlierLosses() {
	if !slices.ContainsFunc(s.losses, func(l *loss) bool { return !l.decision.is(diagnose.RollingDeploy) }) {
		s.earlier = nil
	}

	for _, l := range s.earlier {
		l.measureSilence()
		l.backdateSession()
		l.findWaitingSuccessor()
		l.leave.unreadable, l.oldIDUse.unreadable = true, true
		l.coordinator, _ = l.findCoordinatorOutage()
		l.decision = weighClues(l.matchClues())
	}
}

// releaseMisfitLines takes a log's statement from a loss that measurements exclude it for, if it fits another loss.
// Clients share their ids, so one line may match several.
func (s *groupHistory) releaseMisfitLines() {
	for _, l := range s.losses {
		if !l.decision.contradiction.isSet() {
			continue
		}

		l.logLines = slices.DeleteFunc(l.logLines, func(line int) bool {
			return slices.ContainsFunc(s.losses, func(other *loss) bool {
				return other.decision.lossCause != nil && other != l && slices.Contains(other.logLines, line)
			})
		})

		l.decision = weighClues(l.matchClues())
	}
}
