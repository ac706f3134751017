package service

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Under load the symptom comes first. A group that the samples show stopped is trouble by the end of that round, whether
// or not it had its turn. Where diagnoses keep up, the samples decide nothing, and they never overrule one.

// symptomState is what a case knows about judging its group by samples.
type symptomState struct {
	// only says that the trouble is known from the samples alone.
	only bool
	// excusedUntil is how long the last full diagnosis lets the group rest.
	excusedUntil time.Time
	// confirmed is when the samples last bore out that it has stopped.
	confirmed time.Time
}

// isConfirmed reports whether the latest samples bear out that it has stopped. It counts as judged then.
func (c *suspectCase) isConfirmed() bool { return c.suspect.Stopped && c.health.HasStopped() }

// judgeBySamples judges the stopped groups whose diagnoses have failed, or were due in a round that had no time for all.
func (l *scanner) judgeBySamples(round time.Time) {
	var late []incident.Subject
	l.mu.Lock()
	for sub, c := range l.cases {
		if c.needsSymptom(round) && (c.blind != "" || (l.behind && !c.due.After(round))) {
			late = append(late, sub)
		}
	}

	l.mu.Unlock()
	for _, sub := range late {
		l.judgeOneBySamples(sub)
	}
}

func (c *suspectCase) needsSymptom(now time.Time) bool {
	return c.suspect.Stopped && !c.health.HasStopped() && !now.Before(c.symptom.excusedUntil)
}

func (l *scanner) judgeOneBySamples(sub incident.Subject) {
	defer func() {
		if p := recover(); p != nil {
			l.log.Error("judging a suspect by its samples panicked", "subject", sub.String(), "panic", p)
		}
	}()

	e, stopped := l.recall(l.request(sub))
	if !stopped {
		return
	}

	x := l.assess(e, sub)
	l.tellWatcher(x)

	now := l.now()
	x.At, x.Traits = now, incident.Traits{Topics: x.Traits.Topics}
	l.mu.Lock()
	defer l.mu.Unlock()

	if c := l.cases[sub]; c != nil && x.HasStopped() {
		c.health = x.Reading
		c.signs = x.signs
		c.unhealthy = cmp.Or(c.unhealthy, now)
		c.symptom.only = true
	}
}

// noteFullDiagnosis lets one that could read the group replace what the samples said.
func (c *suspectCase) noteFullDiagnosis(x assessment, now time.Time) {
	if x.blind != "" {
		return
	}
	if c.symptom.only && x.State != diagnose.Unhealthy {
		c.dropSymptom()
	}

	c.symptom = symptomState{excusedUntil: x.Sign.Due}
	if x.Sign.Kind == diagnose.SignBetweenRuns || (c.suspect.Stopped && !x.HasStopped() && x.Sign.Due.IsZero()) {
		c.symptom.excusedUntil = now.Add(seriesAge) // in effect, until the next one
	}
}

func (c *suspectCase) dropSymptom() {
	c.health = incident.Reading{Subject: c.health.Subject}
	c.signs = nil
	c.unhealthy = time.Time{}
	c.symptom.only = false
}

// findTrouble reports whether a group is in trouble, and whether only its samples say so.
func (l *scanner) findTrouble(sub incident.Subject) (unhealthy, bySamples bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.cases[sub]
	return c != nil && !c.unhealthy.IsZero(), c != nil && c.symptom.only
}

func groupOf(r diagnose.Request) incident.Subject {
	return incident.Subject{Kind: incident.SubjectGroup, Name: r.Target.Group}
}

// recallIfLate returns the samples of a stopped group while full diagnoses are slow or wait.
func (l *scanner) recallIfLate(r diagnose.Request) (diagnose.Evidence, bool) {
	if unhealthy, bySamples := l.findTrouble(groupOf(r)); !bySamples && (!unhealthy || !l.pace.IsSlow()) {
		return diagnose.Evidence{}, false
	}
	return l.recall(r)
}

// replaceBlind returns the samples of a stopped group in place of evidence that has read too little to judge it.
func (l *scanner) replaceBlind(r diagnose.Request, e diagnose.Evidence) diagnose.Evidence {
	if unhealthy, _ := l.findTrouble(groupOf(r)); unhealthy {
		if samples, stopped := l.recall(r); stopped && l.assess(e, groupOf(r)).blind != "" {
			return samples
		}
	}
	return e
}
