package service

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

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
