package facts

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Rule is a rule with what answers for it.
type Rule struct {
	diagnose.Rule
	// Judge looks at the facts and answers, one outcome per subject; none when
	// the question has no subject of its kind. Nil for quiet, undecided and anomaly,
	// which rules.Classify derives from what the others leave.
	Judge func(f *Facts) []diagnose.Outcome
	// Covers says whether a cause of this class accounts for a symptom of a
	// class in Explains; nil = it does for the same subject.
	Covers func(f *Facts, cause, symptom diagnose.Finding) bool
	// Errors narrows the sign request-errors to those that this cause can produce.
	Errors func(request, code string) bool
	// Signs are the signs of ill health that this cause can produce. Others on the same
	// subject are left unexplained by it.
	Signs []diagnose.SignKind
	// LoopSigns are the further signs that a finding produces for as long as its cause recurs.
	LoopSigns func(c diagnose.Finding) []diagnose.SignKind
	// Spares returns the measures of the catalogue's row that a mild case doesn't move.
	Spares func(c diagnose.Finding) alertrule.Measure
	// Absorbs says whether a cause of this class accounts for a symptom that doesn't list it.
	Absorbs func(cause diagnose.Finding, s Symptom) bool
	// Precedes is a family whose findings on the same subject may follow from this cause.
	Precedes diagnose.Family
	// Settle adjusts the other findings once one of this class is among them.
	Settle func(all []diagnose.Finding) []diagnose.Finding
	// Caveat is set for a cause that can leave a subject looking healthy. Where that is the only
	// reason why the rule doesn't know, it returns what a quiet answer has to add.
	Caveat func(subject string) (diagnose.Outcome, bool)
}

// Symptom is an observation that is not normal and that some class has to
// account for. What no finding accounts for ends as "undecided": an oddity is
// never passed over in silence, not even when the class behind it has no rule
// yet.
type Symptom struct {
	// Subject is "broker 3" or "group orders".
	Subject string
	// Headline says it in a colleague's words; empty = the catalogue's.
	Headline string
	// Odd is a headline for as long as nobody knows why; other symptoms are said beside it.
	Odd string
	// Urgency is what it asks of the reader where that is known.
	Urgency diagnose.Urgency
	// Text says what is behind it, and Now what else is true at present than the subject's commits and lag.
	Text, Now string
	Scope     diagnose.Scope
	Citations []diagnose.Citation
	// Candidates are the classes that could be behind it.
	Candidates []diagnose.Alternative
	// Decides names the observation that would tell them apart.
	Decides string
	// By are the classes whose finding on the same subject accounts for it;
	// ByAny says that any finding does.
	By    []diagnose.Class
	ByAny bool
	// Under is the coordinator of a group's symptom, as "broker 2": trouble there
	// accounts for it too.
	Under string
	// Facts go to the finding that it words.
	Facts []diagnose.Fact
}

// AbsorbOwn is the Absorbs of a cause that holds however the subject's members left.
func AbsorbOwn(cause diagnose.Finding, s Symptom) bool { return cause.Subject == s.Subject }
