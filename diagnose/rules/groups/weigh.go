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

// matchClues are the clues that were seen of a loss, as places in the table.
func (l *loss) matchClues() []int {
	out := make([]int, 0, 12)
	for i := range table {
		if table[i].seen(l) {
			out = append(out, i)
		}
	}
	return out
}

// weigh joins the clues that spoke about one loss.
//
// A class that is proven stands alone. Else a class that fits wins over one that is
// merely possible. Among equals of one family the commoner one is the primary and the
// others are its alternatives; equals of different families stay undecided, since a
// wrong action would follow from a guess.
func weigh(matched []int) decision {
	d := decision{matched: matched, views: make([]view, 0, len(lossCauses))}
	var all [len(lossCauses)]said
	for _, i := range matched {
		for k := range lossCauses {
			all[k].addClue(&table[i], lossCauses[k].Class)
		}
	}
	for k := range lossCauses {
		d.views = append(d.views, lossCauses[k].view(all[k]))
	}
	d.leaveProven()
	left := slices.DeleteFunc(slices.Clone(d.views), func(v view) bool { return v.fit == excluded })
	slices.SortStableFunc(left, better)
	d.rest = left
	if len(left) == 0 {
		return d
	}
	best := slices.DeleteFunc(slices.Clone(left), func(v view) bool { return v.fit < left[0].fit })
	if families(best) > 1 {
		return d
	}
	d.lossCause, d.rest = left[0].lossCause, left[1:]
	return d
}

// said is what all clues together say of one class: for each kind of word the sentence
// of the first clue that has it.
type said struct{ excludes, only, fits, doubts, opens string }

// addClue notes what a clue says of a class.
func (s *said) addClue(c *clue, class diagnose.Class) {
	for _, x := range [...]struct {
		classes []diagnose.Class
		first   *string
	}{{c.excludes, &s.excludes}, {c.only, &s.only}, {c.fits, &s.fits}, {c.doubts, &s.doubts}, {c.opens, &s.opens}} {
		if *x.first == "" && slices.Contains(x.classes, class) {
			*x.first = c.says
		}
	}
}

// view judges the class by what was said of it.
func (w *lossCause) view(s said) view {
	switch {
	case s.excludes != "":
		return view{w, excluded, s.excludes}
	case s.only != "":
		return view{w, proven, s.only}
	case s.fits != "" && s.doubts == "":
		return view{w, fits, s.fits}
	case w.rare && s.fits == "" && s.opens == "":
		return view{w, excluded, w.otherwise}
	default:
		return view{w, possible, cmp.Or(s.fits, s.doubts, s.opens, w.otherwise)}
	}
}

// leaveProven excludes what a proven class leaves no room for.
func (d decision) leaveProven() {
	i := slices.IndexFunc(d.views, func(v view) bool { return v.fit == proven })
	if i < 0 {
		return
	}
	p := d.views[i]
	for k, v := range d.views {
		if v.fit != excluded && v.fit != proven {
			d.views[k] = view{v.lossCause, excluded, p.because}
		}
	}
}

// better orders views: what fits before what is possible, and where nothing fits the
// usual class first.
func better(a, b view) int {
	if d := cmp.Compare(b.fit, a.fit); d != 0 || a.fit != possible || a.usual == b.usual {
		return d
	}
	if a.usual {
		return -1
	}
	return 1
}

func families(vs []view) int {
	seen := map[diagnose.Family]bool{}
	for _, v := range vs {
		seen[v.family()] = true
	}
	return len(seen)
}

// markRival tries both answers of each counter that neighbours hide. A class that would then fit
// better becomes the first alternative, and the card names both.
func (l *loss) markRival() {
	d := &l.decision
	if !l.s.busyErrors || d.lossCause == nil || d.is(diagnose.RollingDeploy) || l.matchesPollLimit() && !l.heldUp() {
		return // its own timer decides
	}
	defer func(leaves bool) { l.s.busyLeaves, l.s.busyErrors = leaves, true }(l.s.busyLeaves)
	l.s.busyLeaves, l.s.busyErrors = false, false
	for _, counter := range [...]*signalView{&l.leave, &l.called} {
		if counter.answer != diagnose.Unknown || counter.blind {
			continue
		}
		for _, counter.answer = range [...]diagnose.Answer{diagnose.Yes, diagnose.No} {
			then := weigh(l.matchClues())
			if i := slices.IndexFunc(d.rest, func(v view) bool { return then.is(v.Class) && then.view(v.Class).fit >= fits }); i >= 0 {
				d.rest, d.contested = slices.Concat(d.rest[i:i+1], d.rest[:i], d.rest[i+1:]), true
			}
		}
		counter.answer = diagnose.Unknown
	}
}

// weighEarlier weighs the losses from before the window by their timing alone: the
// coordinator's counters are only attributed within it.
func (s *groupHistory) weighEarlier() {
	if !slices.ContainsFunc(s.losses, func(l *loss) bool { return !l.decision.is(diagnose.RollingDeploy) }) {
		s.earlier = nil
	}
	for _, l := range s.earlier {
		l.measureSilence()
		l.leave.blind, l.called.blind = true, true
		l.decision = weigh(l.matchClues())
	}
}
