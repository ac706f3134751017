package service

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A group is read once, whether its suspicion or its case asks. Otherwise the two would see different moments, and the
// metrics could say Act now beside an orange card.

// caseChecksWithin is a little longer than the minute between two checks of a case in trouble. If none comes by then, as
// while the database fails, the scanner reads the group itself again.
const caseChecksWithin = 75 * time.Second

// takeCheck lets the check of a suspect's case stand for the scanner's own diagnosis.
func (l *scanner) takeCheck(request diagnose.Request, evidence diagnose.Evidence) {
	sub := groupOf(request)
	if !request.Routine || request.Target != l.request(sub).Target || !l.isSuspect(sub) {
		return
	}

	// An alert makes the rules stricter, so an alert on the scanner's metrics would keep itself firing.
	evidence.Trigger, evidence.Alert = nil, diagnose.Alert{}

	found := l.assess(evidence, sub)
	found.isOfCase = true
	l.tellWatcher(found)
	l.keep(found)
}

func (l *scanner) isSuspect(sub incident.Subject) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cases[sub] != nil
}

// An incident's first check repeats the diagnosis that opened it. Where that took long, the repeat would delay the card
// as long again, and may run out of time. So it gets the scanner's evidence.

// handoverFor is the age up to which that evidence stands for the present.
const handoverFor = 30 * time.Second

// offerEvidence keeps the evidence of the last long diagnosis that found an eviction.
func (l *scanner) offerEvidence(evidence diagnose.Evidence, found assessment, took time.Duration) {
	if took > scannerBudget && !found.Evicted.IsZero() {
		l.offered.Store(&evidence)
	}
}

// takeEvidence hands it over once, and to no check that a person or a user's alert asks for.
func (l *scanner) takeEvidence(request diagnose.Request) (diagnose.Evidence, bool) {
	evidence := l.offered.Load()
	if evidence == nil || !request.Routine || request.Trigger != nil {
		return diagnose.Evidence{}, false
	}

	fits := evidence.Target == request.Target && l.now().Sub(evidence.At) < handoverFor
	if !fits || !l.offered.CompareAndSwap(evidence, nil) {
		return diagnose.Evidence{}, false
	}

	return *evidence, true
}
