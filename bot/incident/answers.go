package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Every firing alert on a card gets its own answer. A diagnosis is told about one alert, but lists all that it found.

// relateToAllAlerts returns a diagnosis in which trouble that explains any firing alert is not unrelated. Such
// trouble leads, unless other trouble does.
func (s *State) relateToAllAlerts(d diagnose.Diagnosis) diagnose.Diagnosis {
	read, _ := s.findAlertToRead()
	d.Findings = slices.Clone(d.Findings)

	for i, f := range d.Findings {
		if !f.Unrelated || !namesTrouble(f) {
			continue
		}

		// The rules have answered the alert that was read, and its like, from more than a finding tells.
		isExplained := func(a Alert) bool {
			return !a.IsOwn() && !a.Resembles(read) && isAboutSubjectOf(f, a) && f.Class.CanExplain(a.findMeasure())
		}

		if !s.hasFiring(isExplained) {
			continue
		}

		d.Findings[i].Unrelated = false
		if lead := d.Primary(); lead.Class == diagnose.UnexplainedAlert || lead.Urgency == diagnose.NothingToDo {
			d = withFirst(d, i)
		}
	}

	return d
}

// isAboutSubjectOf reports whether a finding is about what an alert names. One that names nothing is about all brokers.
func isAboutSubjectOf(f diagnose.Finding, a Alert) bool {
	namesNothing := a.Subject.Kind == SubjectCluster || a.Subject.Kind == SubjectInstance
	return f.Subject == a.Subject.String() || (namesNothing && !isOfGroup(f))
}

// withFirst returns a diagnosis that is led by one of its findings.
func withFirst(d diagnose.Diagnosis, i int) diagnose.Diagnosis {
	d.Findings = slices.Concat(d.Findings[i:i+1], d.Findings[:i], d.Findings[i+1:])
	return d
}

// answerAlerts notes of each firing alert that a diagnosis covers whether anything explains it. An alert looks back
// some minutes, so trouble that has just ended explains it too.
func (m *move) answerAlerts(d diagnose.Diagnosis) {
	s := &m.state
	isCauseRecent := s.hasCause() && (s.Gone.IsZero() || m.now.Sub(s.Gone) < alertLingers)

	for a := range s.firing() {
		if a.IsOwn() || a.Local || !isCovered(a.Subject, d.Target) {
			continue
		}

		of := a.findMeasure()
		if slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return mayExplain(f, *a, of) }) {
			a.ExplainedAt = m.now
		}

		isExplained := m.now.Sub(a.ExplainedAt) < alertLingers || (isCauseRecent && mayExplain(s.cause(), *a, of))
		if !isExplained && s.Again { // it may have come while this diagnosis ran
			continue
		}

		m.requestEditIf(a.Unexplained == isExplained && s.Diagnosis != nil)
		a.Unexplained = !isExplained
	}
}

// isCovered reports whether a diagnosis of a target has looked at a subject.
func isCovered(sub Subject, t diagnose.Target) bool {
	switch {
	case sub.isGroup():
		return sub.Name == t.Group
	case t.Group != "":
		return false
	case sub.Kind == SubjectTopic:
		return sub.Name == t.Topic
	case t.Broker != nil:
		return sub == Broker(*t.Broker) || sub.Kind == SubjectInstance
	}

	return t.Topic == ""
}

// mayExplain reports whether a finding can be why an alert fires. The alert's measure is given, as it takes long to find.
func mayExplain(f diagnose.Finding, a Alert, of measure.Measure) bool {
	isOwn := f.Subject == a.Subject.String()
	harmsItsSubject := isOwn && f.Urgency != diagnose.NothingToDo

	switch {
	case f.Class == diagnose.Quiet, f.Class == diagnose.UnexplainedAlert:
		return false
	case of == measure.Unknown && isAboutFetchSessions(f) && f.Class != diagnose.RestartBurst:
		return a.CountsFetchErrors() // a cache moves little else
	case of == measure.Unknown:
		return a.Kind != KindOther || harmsItsSubject || f.Urgency == diagnose.ActNow
	case !f.Class.Decides():
		return isAboutSubjectOf(f, a)
	case harmsItsSubject && isOfGroup(f) && of.Has(measure.Consumers|measure.Connect):
		return true
	case of == measure.FetchSessions && a.Subject.Kind == SubjectBroker && isOfBroker(f) && !isOwn:
		return false // each broker has its own cache
	}

	return f.Class.CanExplain(of)
}

func isOfBroker(f diagnose.Finding) bool { return subjects.Parse(f.Subject).Kind == subjects.Broker }

// findsOnlyTheEnd reports whether a diagnosis found nothing wrong, and the alerts that fire only lag behind that.
func (s *State) findsOnlyTheEnd(f diagnose.Finding) bool {
	if f.Class == diagnose.UnexplainedAlert {
		return !s.hasFiring(func(a Alert) bool { return a.Unexplained })
	}
	return f.Class == diagnose.Quiet
}

// ListUnexplainedAlerts returns the firing alerts that nothing explains, but for those that the card's headline is about.
func (s State) ListUnexplainedAlerts() []Alert {
	if s.Diagnosis == nil {
		return nil
	}

	read, _ := s.findAlertToRead()
	var out []Alert
	for a := range s.firing() {
		isInHeadline := !s.hasCause() && a.Name == read.Name
		if a.Unexplained && !isInHeadline {
			out = append(out, *a)
		}
	}

	return out
}
