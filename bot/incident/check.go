package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A step that somebody did counts as worked once a diagnosis shows its effect, and as failed
// if none has by the end of the playbook's wait.

// Done is a playbook step that somebody did.
type Done struct {
	Class diagnose.Class `json:"class"`
	Step  string         `json:"step"`
	Title string         `json:"title"`
	By    string         `json:"by"`
	// ByID is the same person's id in Slack.
	ByID string    `json:"by_id,omitempty"`
	At   time.Time `json:"at"`
	// Wait is how long it may take to show, 0 when nothing tells.
	Wait time.Duration `json:"wait,omitempty"`
	// Before and After are the strongest observation then and when it was judged.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// Judged is when that was, and Worked what came out.
	Judged time.Time `json:"judged,omitzero"`
	Worked bool      `json:"worked,omitempty"`
}

// Pending says that it is not known yet whether the step has worked.
func (d Done) Pending() bool { return d.Wait > 0 && d.Judged.IsZero() }

// checkSteps judges the steps whose time has come. worked are those that the diagnosis shows.
func (m *move) checkSteps(d diagnose.Diagnosis, worked []string) {
	for i := range m.s.Done {
		x := &m.s.Done[i]
		waitOver := !m.now.Before(x.At.Add(x.Wait))
		seen := slices.Contains(worked, x.Step) && d.At.After(x.At) && (isContinuous(x.Class) || waitOver)
		if !x.Pending() || !seen && !waitOver {
			continue
		}
		x.Judged, x.Worked, x.After = m.now, seen, verdictOf(d, m.now).Observed
		if !slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == x.Class }) {
			x.After = ""
		}
		done := *x
		m.addEffect(Say{Line: LineStep, Step: &done})
		m.editCard()
	}
}

// CheckBy is when the next step has to be judged, zero without one.
func (s State) CheckBy() time.Time {
	var at time.Time
	for _, x := range s.Done {
		if due := x.At.Add(x.Wait); x.Pending() && (at.IsZero() || due.Before(at)) {
			at = due
		}
	}
	return at
}

// isContinuous reports whether a fault of this class is continuous, so that one diagnosis without it shows that it has gone.
// An intermittent fault has to stay away for the step's whole wait.
func isContinuous(c diagnose.Class) bool {
	e, _ := diagnose.Lookup(c)
	return e.Family == diagnose.FamilyBasics || e.Family == diagnose.FamilyStandstill
}
