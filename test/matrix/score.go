package matrix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// This file scores the matrix. The truth is the injected fault, and a pair counts only if the client's and the
// coordinator's logs confirm it. Only the leading finding is judged: it names the true trigger, lists it among its
// alternatives, or is wrong. Where Kafka shows two triggers alike, listing the true one is the right answer.
// TestMatrixReplay has the targets.

var triggerOfClass = map[diagnose.Class]Trigger{
	diagnose.SessionTimeout:     SessionTimeout,
	diagnose.ClientUnreachable:  SessionTimeout,
	diagnose.ProcessGone:        SessionTimeout,
	diagnose.ProcessReplaced:    SessionTimeout,
	diagnose.CoordinatorTrouble: SessionTimeout,
	diagnose.PollInterval:       PollInterval,
	diagnose.PollIntervalStatic: PollInterval,
	diagnose.RebalanceTimeout:   RebalanceTimeout,
	diagnose.JoinSyncRace:       JoinSync,
	diagnose.SickLeader:         JoinSync,
}

// Pasted says which log was added to the evidence.
type Pasted string

const (
	pastedNothing     Pasted = "no log"
	pastedClient      Pasted = "client's log"
	pastedCoordinator Pasted = "coordinator's log"
)

var pastes = []Pasted{pastedNothing, pastedClient, pastedCoordinator}

// Verdict is the diagnosis of one pair by one set-up.
type Verdict struct {
	Pair      Pair
	Access    Access
	Pasted    Pasted
	Diagnosis diagnose.Diagnosis
}

// statesCrash counts a process that is gone or replaced, even if its card lists other reasons.
func statesCrash(f diagnose.Finding) bool {
	return f.Class == diagnose.CrashLoop || f.Class == diagnose.ProcessGone || f.Class == diagnose.ProcessReplaced
}

// findStatedTrigger is "" for a finding that names none. A crash ends in a session timeout.
func findStatedTrigger(f diagnose.Finding) Trigger {
	if statesCrash(f) {
		return SessionTimeout
	}
	return triggerOfClass[f.Class]
}

// IsWrong reports whether the leading finding states another trigger, or a crash that didn't happen.
func (v Verdict) IsWrong() bool {
	lead := v.Diagnosis.Primary()
	if statesCrash(lead) && !v.Pair.endsProcess() {
		return true
	}
	if lead.Class == diagnose.CoordinatorTrouble && v.Pair.Reason == byCoordinator {
		return false // also of a group that kept its members
	}

	stated := findStatedTrigger(lead)
	return stated != "" && stated != v.Pair.Trigger
}

// NamesTrigger reports whether the leading finding states the true trigger, and no crash that didn't happen.
func (v Verdict) NamesTrigger() bool {
	return findStatedTrigger(v.Diagnosis.Primary()) == v.Pair.Trigger && !v.IsWrong()
}

// ListsTrigger reports whether the true trigger is that of the leading finding, or of one of its alternatives.
func (v Verdict) ListsTrigger() bool {
	lead := v.Diagnosis.Primary()
	isTrue := func(a diagnose.Alternative) bool { return triggerOfClass[a.Class] == v.Pair.Trigger }
	return findStatedTrigger(lead) == v.Pair.Trigger || slices.ContainsFunc(lead.Alternatives, isTrue)
}

// LogStatesTimer reports whether the pasted log says which timer ran out. An expired session doesn't: the line
// is the same for a static member's poll timeout, and inside a join.
func (v Verdict) LogStatesTimer() bool {
	switch v.Pasted {
	case pastedClient:
		return v.Pair.Trigger == PollInterval && v.Pair.Library != Aiokafka
	case pastedCoordinator:
		givesReason := v.Pair.Membership == "" && (v.Pair.Library == Java || v.Pair.Library == Spring)
		return v.Pair.Trigger == RebalanceTimeout || (v.Pair.Trigger == PollInterval && givesReason)
	default:
		return false
	}
}

// Score has the verdicts on the pairs that the logs confirm.
type Score struct {
	Verdicts []Verdict
	truth    string
}

// Score replays the recordings through the rules of this checkout.
func (r Run) Score() (Score, error) {
	score := Score{truth: r.ReportTruth()}

	for _, pair := range r.Pairs {
		if r.findDoubt(pair) != nil {
			continue
		}
		for _, access := range accesses {
			verdicts, err := r.replay(pair, access)
			if err != nil {
				return score, err
			}
			score.Verdicts = append(score.Verdicts, verdicts...)
		}
	}
	return score, nil
}

func (r Run) replay(pair Pair, access Access) ([]Verdict, error) {
	data, err := r.readPacked(pair, access.file())
	if err != nil {
		return nil, err
	}
	evidence, err := evidencefile.Decode(data)
	if err != nil {
		return nil, fmt.Errorf("reading %s of %s: %w", access.file(), pair.Name(), err)
	}

	texts := map[Pasted]string{
		pastedClient:      r.logs[pair.Name()].client,
		pastedCoordinator: r.logs[pair.Name()].coordinator,
	}
	began := r.Start.Add(pair.Episodes[0].Duration())

	var verdicts []Verdict
	for _, pasted := range pastes {
		text, err := logs.Read(strings.NewReader(texts[pasted]), logs.Options{Now: evidence.At})
		if err != nil {
			return nil, fmt.Errorf("reading the %s of %s: %w", pasted, pair.Name(), err)
		}

		// The bot does this with a log that is posted in an incident's thread.
		lines, _ := logs.SelectGiven(text, pair.Group, began, evidence.At)
		diagnosis := rules.Classify(logs.AttachGiven(evidence, lines), diagnose.DefaultLimits())
		verdicts = append(verdicts, Verdict{pair, access, pasted, diagnosis})
	}
	return verdicts, nil
}

// Tally counts verdicts. Named and Listed are shares of Evicted, and Wrong is a share of All.
type Tally struct{ All, Evicted, Named, Listed, Wrong int }

// Count tallies the verdicts that are wanted.
func (s Score) Count(wanted func(Verdict) bool) Tally {
	var tally Tally

	for _, v := range s.Verdicts {
		if !wanted(v) {
			continue
		}

		tally.All++
		if v.IsWrong() {
			tally.Wrong++
		}
		if v.Pair.Trigger == NoEviction {
			continue
		}

		tally.Evicted++
		if v.NamesTrigger() {
			tally.Named++
		}
		if v.ListsTrigger() {
			tally.Listed++
		}
	}
	return tally
}
