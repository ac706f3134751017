package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Request is one diagnosis of a check, and the cases that it is for.
type Request struct {
	Keys    []Key             `json:"keys"`
	Request diagnose.Request  `json:"request"`
	Earlier *diagnose.Earlier `json:"earlier,omitempty"`
}

// planCheck returns the diagnoses of the next check. The lead's comes first, and then the cases that have gone unread for
// longest, since a check of many cases may not reach them all.
func (s State) planCheck(personAsks bool, now time.Time) RunCheck {
	lead := s.Lead()
	leadsCard := func(c *Case) bool { return c == lead && !s.IsList() }

	cases := s.ListCases(func(c *Case) bool {
		if c.IsWaiting() {
			return !c.Due.After(now) && (s.needsFirstCheck(c) || (c == lead && c.isWorthChecking()))
		}
		return leadsCard(c) || c.IsOpen() || c.isAlerting() || c.Episode.awaitsFix(now)
	})

	slices.SortStableFunc(cases, func(a, b *Case) int {
		return cmp.Or(compareBools(leadsCard(b), leadsCard(a)), a.Last.At.Compare(b.Last.At))
	})

	run := RunCheck{Seq: s.Check.Seq, First: lead.IsWaiting() && !s.IsList()}
	for _, together := range s.groupByRequest(cases) {
		request := Request{Request: makeRequest(together), Earlier: together[0].recall()}
		for _, c := range together {
			request.Keys = append(request.Keys, c.Key)
		}

		// Only the very last scrape may show what an alert or the watcher has just found on the brokers. Groups that
		// fail together alert together, so it is enough that the first reads everything anew.
		isFresh := together[0].IsWaiting() && (request.Request.Trigger != nil || request.Request.Target.Group == "")
		request.Request.Routine = !personAsks && (!isFresh || (len(run.Requests) > 0 && together[0].Subject.IsGroup()))
		run.Requests = append(run.Requests, request)
	}
	return run
}

// needsFirstCheck is false for a waiting case whose alerts have ended with the incident.
func (s State) needsFirstCheck(c *Case) bool {
	return c.isWorthChecking() && (c.isAlerting() || len(c.Alerts) == 0 || s.Ended.IsZero())
}

// isWorthChecking is false for the warnings far down a long list, which are only counted.
func (c *Case) isWorthChecking() bool {
	matters := func(alert Alert) bool { return alert.Labels != nil || alert.Rank() == WorstRank }
	return c.Report != nil || len(c.Alerts) == 0 || slices.ContainsFunc(c.Alerts, matters)
}

// groupByRequest puts the cases together that one diagnosis reads: the faults of brokers, and the topics or connectors
// that the watcher has reported.
func (s State) groupByRequest(cases []*Case) (groups [][]*Case) {
	places := map[SubjectKind]int{}

	for _, c := range cases {
		var shared SubjectKind
		switch {
		case s.IsList(), c.Subject.IsGroup():
		case c.Subject.IsOfBrokers() && c.Fault != FaultUnchecked:
			shared = SubjectCluster
		case !c.Subject.IsOfBrokers() && !c.isAlerting() && c.Report != nil && c.Closure() == nil:
			shared = c.Subject.Kind
		}

		if i, exists := places[shared]; exists && shared != "" {
			groups[i] = append(groups[i], c)
			continue
		}

		places[shared] = len(groups)
		groups = append(groups, []*Case{c})
	}
	return groups
}

func makeRequest(cases []*Case) diagnose.Request {
	c := cases[0]
	request := diagnose.Request{Target: c.Target()}

	trigger, hasTrigger := c.findTrigger()
	for _, other := range cases[1:] {
		request.Target.Broker = nil
		if !hasTrigger {
			trigger, hasTrigger = other.findTrigger()
		}
	}

	// A coordinator's counters name no group. After this group's recovery they may be about another.
	isOnCoordinator := func(alert Alert) bool { return !alert.IsOwn() && alert.Subject.IsOfBrokers() }
	hasRecovered := !c.IsWaiting() && !c.IsOpen() && !c.Episode.Fix.isPending()

	if c.Subject.IsGroup() && hasRecovered && c.hasFiring(isOnCoordinator) {
		request.Target = diagnose.Target{Cluster: c.Cluster, Broker: trigger.Subject.brokerID()}
	}

	if hasTrigger && (request.Target.Group == "" || trigger.Subject == c.Subject) {
		request.Trigger = trigger.asTrigger()
	}

	switch {
	case request.Target.Group != "":
	case c.Subject.Kind == SubjectTopic && c.Report != nil && !request.Trigger.Fires():
		request.Trigger, request.Silence = nil, listSilentTopics(cases)
	case c.Subject.Kind == SubjectConnector:
		request.Trigger, request.Connectors = nil, &diagnose.Connectors{}
		for _, connector := range cases {
			request.Connectors.Names = append(request.Connectors.Names, connector.Subject.Name)
		}
	case c.Subject.Kind == SubjectInstance:
		request.Unresolved = c.Subject.Name
		fallthrough
	case c.Subject.Kind != SubjectTopic:
		request.Scan = trigger.Kind == KindMembership
	}
	return request
}

// listSilentTopics goes by the reports, so that a card waits for writes even after a restart has made the watcher forget.
func listSilentTopics(cases []*Case) *diagnose.Silence {
	topics := &diagnose.Silence{}
	for _, c := range cases {
		if c.Report.Fall.Topic != "" {
			topics.Fallen = append(topics.Fallen, c.Report.Fall)
		} else {
			topics.Silent = append(topics.Silent, diagnose.SilentTopic{Topic: c.Subject.Name, Since: c.Report.StartsAt})
		}
	}
	return topics
}

func (a Alert) asTrigger() *diagnose.Trigger {
	return &diagnose.Trigger{
		AlertName:  a.Name,
		Labels:     a.Labels,
		StartsAt:   a.StartsAt,
		EndsAt:     a.EndsAt,
		Severity:   a.Severity,
		RunbookURL: a.RunbookURL,
		Expression: a.Expression,
		ErrorName:  a.ErrorName,
	}
}

// Target returns what a check of the case diagnoses.
func (c *Case) Target() diagnose.Target {
	target := diagnose.Target{Cluster: c.Cluster}
	isOnOtherSubject := func(alert Alert) bool { return alert.Subject != c.Subject && alert.Subject.Kind != SubjectInstance }

	switch c.Subject.Kind {
	case SubjectGroup:
		if c.IsWaiting() && c.hasFiring(isOnOtherSubject) { // several groups log the errors of some broker's cache
			return target
		}
		target.Group, target.Topic = c.Subject.Name, c.findOnlyTopic()
	case SubjectTopic:
		target.Topic = c.Subject.Name
	case SubjectBroker:
		isOnOtherBroker := func(alert Alert) bool {
			return isOnOtherSubject(alert) && alert.Subject.IsOfBrokers() && (alert.Resembles(c.Alerts[0]) || alert.Unexplained)
		}
		if !c.spansBrokers() && !slices.ContainsFunc(c.Alerts, isOnOtherBroker) {
			target.Broker = c.Subject.brokerID()
		}
	default:
	}
	return target
}

// spansBrokers reports whether other brokers matter to a case. The fix for a full cache is rolled out to all of them, and
// one can be too small without any error that would fire an alert.
func (c *Case) spansBrokers() bool {
	_, _, isRolling := c.RollingRestart()
	isOnOtherBroker := slices.ContainsFunc(c.Episode.Brokers.Affected, func(s Subject) bool { return s != c.Subject })
	return isRolling || len(c.Episode.Brokers.Slots) > 0 || overflows(c.Cause().Class) || isOnOtherBroker
}

// findOnlyTopic returns the topic that a group's firing alerts name, if they name just one.
func (c *Case) findOnlyTopic() string {
	var topics []string
	for _, alert := range c.Alerts {
		if alert.Firing && alert.Topic != "" {
			topics = appendNew(topics, alert.Topic)
		}
	}

	if len(topics) != 1 {
		return ""
	}
	return topics[0]
}

// Target returns what the card is about.
func (s State) Target() diagnose.Target {
	if s.IsList() {
		return diagnose.Target{}
	}

	target := s.Lead().Target()
	target.Cluster = s.Cluster
	return target
}
