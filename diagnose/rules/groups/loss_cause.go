package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// lossCause is a class of lost members: one way to lose one. Each stands in its own file.
type lossCause struct {
	// Rule has its class, needs, source and facts. Its conditions are the clues.
	diagnose.Rule
	// judge answers about all groups in scope; nil = each for its own losses.
	judge func(f *Membership) []diagnose.Outcome
	// covers is that of [facts.Rule].
	covers func(f *facts.Facts, cause, symptom diagnose.Finding) bool
	// silent: nobody calls with the old member id after it, so that nothing is missing.
	silent bool
	// rare: it is thought of only where a clue points to it.
	rare bool
	// usual: it comes first where nothing fits.
	usual bool
	// otherwise says why it is possible, or out if it is rare, where no clue speaks.
	otherwise string
	// cause ends the sentence "orders lost a consumer: …"; n is how many were lost alike.
	cause func(l *loss, n int) string
	// describeWait says who had to wait for it, and for how long, where somebody had to.
	describeWait func(l *loss) string
	// describeCheck says where one can read that it was this and nothing else.
	describeCheck func(l *loss) string
	// own are the facts that only this class provides, cites what it rests on besides
	// what every loss cites, and missing what would make it certain.
	own     func(l *loss) []diagnose.Fact
	cites   func(l *loss) []diagnose.Citation
	missing func(l *loss) []string
	// returns: the member usually comes back by itself, and time will tell.
	returns bool
	// finish completes a finding about losses that only mean something together.
	finish func(o diagnose.Outcome, mine []*loss) diagnose.Outcome
}

// rule completes the class's rule with what most of them share.
func (w *lossCause) rule() diagnose.Rule {
	r := w.Rule
	if r.Needs == nil {
		r.Needs = []diagnose.Need{diagnose.NeedOffsets}
	}
	if r.Explains == nil {
		r.Explains = []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup}
	}
	if r.Provides == nil {
		r.Provides = lossSpecs()
	}
	r.Corroboration = append(slices.Clone(r.Corroboration), "membership before the window is known")
	return r
}

// says is a cause that needs no numbers.
func says(one, many string) func(*loss, int) string {
	return func(_ *loss, n int) string { return say.Fitting(n, one, many) }
}

// fit says how well a class explains one loss.
type fit int

const (
	// excluded: a clue speaks against it, or it is rare and none points to it.
	excluded fit = iota
	// possible: nothing excludes it, and nothing that counts points to it.
	possible
	// fits: what it leaves behind was seen.
	fits
	// proven: something was seen that only this class leaves behind.
	proven
)

// view is what the clues make of one class. Because is the sentence that settles it, whose
// numbers are those of the loss.
type view struct {
	*lossCause
	fit     fit
	because string
}

// decision is the answer for one loss: a class, or the candidates when causes
// of different families are left.
type decision struct {
	// lossCause is that class, nil when it is undecided.
	lossCause *lossCause
	// rest are the other views that are not excluded, better ones first.
	rest []view
	// views holds every view, in the order of lossCauses.
	views []view
	// matched are the clues that were seen, as indexes into the table.
	matched []int
}

// is says that the loss was decided so; the empty class stands for undecided.
func (d decision) is(c diagnose.Class) bool { return d.class() == c }

func (d decision) class() diagnose.Class {
	if d.lossCause == nil {
		return ""
	}
	return d.lossCause.Class
}

func (d decision) view(c diagnose.Class) view {
	i := slices.IndexFunc(d.views, func(v view) bool { return v.Class == c })
	return d.views[i]
}

func (v view) family() diagnose.Family {
	e, _ := diagnose.Lookup(v.Class)
	return e.Family
}
