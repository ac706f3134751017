package incident

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Target returns what the next check diagnoses: the subject of the firing alerts, or the whole cluster if they are
// about several brokers. scan says that the check has to search for the groups that lost members, because the alert is
// about lost members and names no group.
func (s State) Target() (t diagnose.Target, scan bool) {
	t.Cluster = s.Cluster
	if s.hasFetchErrorsOfSeveralGroups() {
		return t, false
	}

	subjects, topics := s.listAlertSubjects()

	// The card is about trouble of brokers, and only a diagnosis of brokers sees that trouble end or come back. So the
	// groups on the card must not become the target.
	if !s.Lead.isGroup() && s.haveBrokersAiled() {
		subjects = slices.DeleteFunc(slices.Clone(subjects), Subject.isGroup)
	}

	var first Subject
	if len(subjects) > 0 {
		first = subjects[0]
	}

	about := first
	_, _, isRolling := s.RollingRestart()

	if s.Lead.isGroup() && !s.asksCoordinatorAgain(subjects) {
		about = s.Lead
	} else if isRolling || s.spansBrokers() {
		return t, false
	}

	switch {
	case about.Kind == SubjectGroup:
		t.Group = about.Name
		if about == first && len(topics) == 1 {
			t.Topic = topics[0]
		}
	case about.Kind == SubjectTopic:
		t.Topic = about.Name
	case about.Kind == SubjectBroker && len(subjects) == 1 && !s.hasTroubleBeyond(about):
		t.Broker = brokerID(about.Name)
	}

	return t, about.Wide() && s.Kind == KindMembership
}

// asksCoordinatorAgain reports whether the next check should look at the coordinator instead of the card's group. That
// is so if the group has recovered and only alerts that name no group still fire, since those may now be about another
// group. If a fix of the group awaits confirmation, the group is checked first, unless an alert has just fired.
func (s *State) asksCoordinatorAgain(subjects []Subject) bool {
	if !s.hasRecovered() || s.hasOnlyOwnAlerts() || slices.ContainsFunc(subjects, Subject.isGroup) {
		return false
	}
	return s.Waking || !s.Fix.isPending()
}

func (s Subject) isGroup() bool { return s.Kind == SubjectGroup }

// spansBrokers reports whether the card's checks have to look at all brokers, and not just the one in the alert. That
// is so if a restart or a full fetch session cache concerns several brokers, or may. The fix for a full cache, a higher
// max.incremental.fetch.session.cache.slots, is rolled out to all brokers. And a broker's cache can be too small
// without any error that would fire an alert.
func (s *State) spansBrokers() bool {
	isOverflowing := func(t Trouble) bool { return !t.Stray && overflows(t.Class) }
	if len(s.Slots) > 0 || slices.ContainsFunc(s.Troubles, isOverflowing) {
		return true
	}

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

// listAlertSubjects returns the groups, brokers or topics that the incident's firing alerts name, in the order in which
// the alerts came, and the topics in the alerts on the first of them. It skips alerts that are here only as a side
// effect, such as a group's lag on the card of an offline broker. If no alert is left, it returns everything that the
// incident is about.
func (s *State) listAlertSubjects() (subjects []Subject, topics []string) {
	for alert := range s.firing() {
		if alert.Joined && (alert.Subject.isGroup() || !s.Lead.isGroup()) {
			continue
		}

		subjects = appendNew(subjects, alert.Subject)
		if alert.Subject == subjects[0] && alert.Topic != "" && !alert.Watcher {
			topics = appendNew(topics, alert.Topic)
		}
	}

	if len(subjects) == 0 {
		return slices.Clip(s.Subjects), nil
	}

	// An alert may name a broker only by its Prometheus label "instance". If a diagnosis has found that instance's
	// broker id, the id is used.
	knowsBroker := len(s.Subjects) <= 2 && s.Diagnosis != nil && s.Diagnosis.Target.Broker != nil
	for i, subject := range subjects {
		if knowsBroker && subject.Kind == SubjectInstance {
			subjects[i] = Broker(*s.Diagnosis.Target.Broker)
		}
	}

	return subjects, topics
}

func appendNew[T comparable](list []T, x T) []T {
	if slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// appendName appends name to list, unless the name is empty, is in the list already, or the list has reached the length
// room.
func appendName(list []string, name string, room int) []string {
	if name == "" || len(list) >= room {
		return list
	}
	return appendNew(list, name)
}

// findUnresolvedInstance returns the Prometheus label "instance" by which the incident's alert names a broker, while
// that broker's id isn't known yet. Otherwise it returns "".
func (s *State) findUnresolvedInstance() string {
	target, _ := s.Target()
	subjects, _ := s.listAlertSubjects()

	if len(subjects) > 0 && subjects[0].Kind == SubjectInstance && target.Group == "" {
		return subjects[0].Name
	}
	return ""
}

// pickTriggerAlert returns the alert that is passed to the next diagnosis as its trigger, or nil. A diagnosis takes
// only one alert, and reads extra evidence for what that alert measures. The card's other alerts are matched with the
// findings afterwards: see [State.relateToAllAlerts].
func (s State) pickTriggerAlert() *diagnose.Trigger {
	alert, found := s.findAlertToRead()
	if !found {
		return nil
	}

	return &diagnose.Trigger{
		AlertName:  alert.Name,
		Labels:     alert.Labels,
		StartsAt:   alert.StartsAt,
		EndsAt:     alert.EndsAt,
		Severity:   alert.Severity,
		RunbookURL: alert.RunbookURL,
		Expression: alert.Expression,
		ErrorName:  alert.ErrorName,
	}
}

// findAlertToRead picks the one alert that a diagnosis is told about. It prefers a firing alert to a resolved one, an
// alert on the incident's own subject to one that joined, and then the most severe.
func (s *State) findAlertToRead() (Alert, bool) {
	subjects, _ := s.listAlertSubjects()
	target, _ := s.Target()

	isOffTarget := func(alert Alert) bool {
		if target.Group != "" {
			return alert.Subject != Subject{SubjectGroup, target.Group}
		}

		// Of several groups or topics, the first is diagnosed.
		isOwnGroupOrTopic := alert.Firing && !alert.Joined && !alert.Subject.Wide()
		return isOwnGroupOrTopic && alert.Subject != subjects[0]
	}

	candidates := slices.DeleteFunc(slices.Clone(s.Alerts), func(a Alert) bool {
		return isOffTarget(a) || a.IsOwn() || (a.Joined && !a.Firing)
	})
	if len(candidates) == 0 {
		return Alert{}, false
	}

	best := slices.MinFunc(candidates, func(a, b Alert) int {
		return cmp.Or(
			countTrue(b.Firing)-countTrue(a.Firing),
			countTrue(a.Joined)-countTrue(b.Joined),
			b.Rank()-a.Rank(),
		)
	})

	return best, true
}

// countTrue returns 1 for true and 0 for false.
func countTrue(b bool) int {
	if b {
		return 1
	}
	return 0
}

// isAboutFormerLead reports whether a diagnosis is outdated, because the card has switched to showing another of its
// groups while that diagnosis ran.
func (s *State) isAboutFormerLead(d diagnose.Diagnosis) bool {
	return s.Diagnosis != nil && areKnownToDiffer(d.Target.Group, s.Lead.Name)
}

// addBrokerOfInstance adds a broker to the incident's subjects, if the alert named it only by the label "instance" and
// a diagnosis has now found its id.
func (m *move) addBrokerOfInstance(id *int32) {
	if id != nil && len(m.state.Subjects) == 1 && m.state.Subjects[0].Kind == SubjectInstance {
		m.state.Subjects = append(m.state.Subjects, Broker(*id))
	}
}

// adoptGroup makes the group that a diagnosis has blamed the card's main group, if the alert is about members or lag
// and names no group. Later checks measure only the card's own groups, and would otherwise never see this group
// recover.
func (m *move) adoptGroup(finding diagnose.Finding) {
	state := &m.state

	isUndecided := !state.Ailed() && (!state.hasCause() || isOfGroup(state.cause()))
	lacksGroup := !state.Lead.isGroup() && (state.Kind == KindMembership || state.Kind == KindLag)
	isGroupsTrouble := isOfGroup(finding) && finding.Urgency.Exceeds(diagnose.UrgencyUnknown)
	if !isUndecided || !lacksGroup || !isGroupsTrouble {
		return
	}

	state.Lead = groupOf(finding)
	state.Standings = nil

	if !state.About(state.Lead) {
		state.Subjects = append(state.Subjects, state.Lead)
	}
}
