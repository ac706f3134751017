package incident

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Target is what a diagnosis is to look at: the firing alerts' subject, or the
// whole cluster when there are several brokers. scan asks for the groups that
// lost members, because no alert names one.
func (s State) Target() (t diagnose.Target, scan bool) {
	t.Cluster = s.Cluster
	if s.hasFetchErrorsOfSeveralGroups() {
		return t, false
	}

	subjects, topics := s.listAlertSubjects()
	if !s.Lead.isGroup() && s.haveBrokersAiled() { // only a diagnosis of brokers sees their trouble end, or come back
		subjects = slices.DeleteFunc(slices.Clone(subjects), Subject.isGroup)
	}

	first := append(subjects, Subject{})[0]
	about := first
	if _, _, rolling := s.RollingRestart(); s.Lead.Kind == SubjectGroup && !s.asksCoordinatorAgain(subjects) {
		about = s.Lead
	} else if rolling || s.spansBrokers() {
		return t, false
	}

	switch {
	case about.Kind == SubjectGroup:
		if t.Group = about.Name; about == first && len(topics) == 1 {
			t.Topic = topics[0]
		}
	case about.Kind == SubjectTopic:
		t.Topic = about.Name
	case about.Kind == SubjectBroker && len(subjects) == 1:
		t.Broker = brokerID(about.Name)
	}

	return t, about.Wide() && s.Kind == KindMembership
}

// asksCoordinatorAgain reports whether only alerts that name no group outlive the group's
// trouble: by now they may be about another one. Unless one has just fired, a fix is confirmed first.
func (s *State) asksCoordinatorAgain(subjects []Subject) bool {
	return s.hasRecovered() && !s.hasOnlyOwnAlerts() && !slices.ContainsFunc(subjects, Subject.isGroup) && (s.Waking || !s.Fix.isPending())
}

func (s Subject) isGroup() bool { return s.Kind == SubjectGroup }

// spansBrokers reports whether a restart or a full cache was found on several brokers.
func (s *State) spansBrokers() bool {
	other := func(a Alert) bool { return a.Kind == KindFetch && a.Subject != s.Alerts[0].Subject }
	return slices.ContainsFunc(s.Alerts, other) && isRestartOrFullCache(s.cause())
}

func brokerID(name string) *int32 {
	n, err := strconv.ParseInt(name, 10, 32)
	if err != nil {
		return nil
	}
	return new(int32(n))
}

// listAlertSubjects lists those of the firing alerts that opened the incident, in the
// order in which they came, or all when none fires; and the first's topics.
func (s *State) listAlertSubjects() (out []Subject, topics []string) {
	for a := range s.firing() {
		if a.Joined && (a.Subject.isGroup() || !s.Lead.isGroup()) {
			continue
		}
		if out = appendNew(out, a.Subject); a.Subject == out[0] && a.Topic != "" && !a.Watcher {
			topics = appendNew(topics, a.Topic)
		}
	}

	if len(out) == 0 {
		return slices.Clip(s.Subjects), nil
	}

	for i, sub := range out {
		// A diagnosis may have found which broker an instance is.
		if sub.Kind == SubjectInstance && len(s.Subjects) <= 2 && s.Diagnosis != nil && s.Diagnosis.Target.Broker != nil {
			out[i] = Broker(*s.Diagnosis.Target.Broker)
		}
	}

	return out, topics
}

// appendNew appends what a list doesn't have yet.
func appendNew[T comparable](list []T, x T) []T {
	if slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// appendName appends a name that a list doesn't have yet, while it has room.
func appendName(list []string, name string, room int) []string {
	if name == "" || len(list) >= room {
		return list
	}
	return appendNew(list, name)
}

// findUnresolvedInstance is the instance that the incident is about, "" when it is about
// something else or the instance is known to be a broker.
func (s *State) findUnresolvedInstance() string {
	target, _ := s.Target()
	if subjects, _ := s.listAlertSubjects(); len(subjects) > 0 && subjects[0].Kind == SubjectInstance && target.Group == "" {
		return subjects[0].Name
	}
	return ""
}

// pickTriggerAlert returns the alert that a diagnosis is told about, nil without one. It chooses what is read besides
// the target. The other alerts get their answers from the same findings: see [State.relateToAllAlerts].
func (s State) pickTriggerAlert() *diagnose.Trigger {
	a, found := s.findAlertToRead()
	if !found {
		return nil
	}

	return &diagnose.Trigger{
		AlertName: a.Name, Labels: a.Labels, StartsAt: a.StartsAt, EndsAt: a.EndsAt,
		Severity: a.Severity, RunbookURL: a.RunbookURL, Expression: a.Expression, ErrorName: a.ErrorName,
	}
}

// findAlertToRead prefers a firing alert to an ended one, the incident's own to one that joined, and then the most severe.
func (s *State) findAlertToRead() (Alert, bool) {
	subjects, _ := s.listAlertSubjects()
	target, _ := s.Target()
	alerts := slices.DeleteFunc(slices.Clone(s.Alerts), func(a Alert) bool {
		// Of several groups or topics, the first is diagnosed.
		elsewhere := a.Firing && !a.Joined && !a.Subject.Wide() && a.Subject != subjects[0]
		if target.Group != "" {
			elsewhere = a.Subject != Subject{SubjectGroup, target.Group}
		}
		return elsewhere || a.IsOwn() || (a.Joined && !a.Firing)
	})

	if len(alerts) == 0 {
		return Alert{}, false
	}

	a := slices.MinFunc(alerts, func(a, b Alert) int {
		return slices.Compare([]int{countTrue(!a.Firing), countTrue(a.Joined), -a.Rank()}, []int{countTrue(!b.Firing), countTrue(b.Joined), -b.Rank()})
	})

	return a, true
}

// countTrue sorts false first.
func countTrue(b bool) int {
	if b {
		return 1
	}
	return 0
}
