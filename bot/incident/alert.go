package incident

import (
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Kind is what an alert is about: "fetch", "membership", "lag", "broker" or
// "other".
type Kind string

// The kinds.
const (
	// KindFetch: fetch sessions, their cache and their errors.
	KindFetch Kind = "fetch"
	// KindMembership: members, rebalances, heartbeats.
	KindMembership Kind = "membership"
	// KindLag: consumer lag.
	KindLag Kind = "lag"
	// KindBroker: brokers, replicas, leaders, controllers, disks.
	KindBroker Kind = "broker"
	// KindOther: everything else.
	KindOther Kind = "other"
)

// SubjectKind is the kind of thing an incident is about.
type SubjectKind string

// The kinds of subjects. SubjectCluster is for an alert whose labels name no broker, group or topic. SubjectInstance is
// for a broker that the alert names only by the Prometheus label "instance", so that its id isn't known yet.
const (
	SubjectBroker   SubjectKind = "broker"
	SubjectInstance SubjectKind = "instance"
	SubjectGroup    SubjectKind = "group"
	SubjectTopic    SubjectKind = "topic"
	SubjectCluster  SubjectKind = "cluster"
	// SubjectConnector is a Kafka Connect connector that has no consumer group, such as a source connector. Only the
	// bot's watcher reports such a subject.
	SubjectConnector SubjectKind = "connector"
)

// Subject is the thing an incident is about, within its cluster.
type Subject struct {
	Kind SubjectKind `json:"kind"`
	Name string      `json:"name,omitempty"`
}

// Broker returns the Subject that names the Kafka broker with the given id as the thing that an alert or incident is
// about.
func Broker(id int32) Subject {
	return Subject{SubjectBroker, strconv.FormatInt(int64(id), 10)}
}

// String names the subject by its kind and name, such as "broker 3" or "group orders", or returns "cluster" for the
// whole cluster. Findings name their subjects in the same form, so the two can be compared.
func (s Subject) String() string {
	if s.Kind == SubjectCluster {
		return "cluster"
	}
	return string(s.Kind) + " " + s.Name
}

// Wide reports whether several subjects of this kind are diagnosed together, in one check of the whole cluster, as
// brokers are. Each group and each topic needs a check of its own, because the cause of its trouble is in its own
// history.
func (s Subject) Wide() bool { return s.Kind != SubjectGroup && s.Kind != SubjectTopic }

// Alert is one alert of an incident, and one member of a delivery.
type Alert struct {
	Fingerprint string    `json:"fingerprint"`
	Name        string    `json:"name"`
	Kind        Kind      `json:"kind"`
	Firing      bool      `json:"firing"`
	StartsAt    time.Time `json:"starts_at"`
	// EndsAt is set when resolved.
	EndsAt   time.Time `json:"ends_at,omitzero"`
	Severity string    `json:"severity,omitempty"`
	Subject  Subject   `json:"subject"`
	// Cluster is set only in an incident that lists alerts of several clusters.
	Cluster string `json:"cluster,omitempty"`
	// Topic is the topic that an alert on a group names, if it names one.
	Topic string `json:"topic,omitempty"`
	// Fall is set where the watcher reports that a topic's writes fell.
	Fall diagnose.FallenTopic `json:"fall,omitzero"`
	// Unproven marks the watcher's report on a group that the bot has never seen consume, and which may be a job that
	// rarely runs. Such a group is named in a list, and gets no card of its own.
	Unproven bool `json:"unproven,omitempty"`
	// Summary is the alert's newest text, and First the text with which it began to fire.
	Summary    string            `json:"summary,omitempty"`
	First      string            `json:"first,omitempty"`
	Labels     map[string]string `json:"labels,omitempty"`
	RunbookURL string            `json:"runbook_url,omitempty"`
	SourceURL  string            `json:"source_url,omitempty"`
	// Expression is the query of the alert's rule, as far as the alert's source URL shows it.
	Expression string    `json:"expression,omitempty"`
	LastSeen   time.Time `json:"last_seen,omitzero"`
	// AtSender is the alert's status when its sender was last asked.
	AtSender AtSender `json:"at_sender,omitempty"`
	// Missed is when Alertmanager's API first failed to list the alert. It counts only while AtSender is SenderForgot.
	Missed time.Time `json:"missed,omitzero"`
	// Interval names the time interval, such as a weekend, during which Alertmanager mutes the alert's route.
	Interval string `json:"interval,omitempty"`
	// Occurrence is the value of [State.Occurrence] when the alert last fired. It is 0 once the alert has moved to
	// another incident.
	Occurrence int `json:"occurrence,omitempty"`
	// Joined is true for an alert that is on this card only because the card's cause explains it, such as a group's lag
	// alert on the card of an offline broker.
	Joined bool `json:"joined,omitempty"`
	// Trouble is set if a check for another card has found the fault behind this alert, such as a full disk on broker
	// 3. The first verdict on the alert's new card then shows that fault, even if the diagnosis ranks another one
	// higher.
	Trouble Key `json:"trouble,omitzero"`
	// Measure is what the alert's rule measures, such as fetch sessions. It is "" if that is unknown.
	Measure string `json:"measure,omitempty"`
	// ErrorName is the Kafka error that the alert's annotations name. It is empty if the rule measures a known Kafka
	// signal.
	ErrorName diagnose.ErrorName `json:"error_name,omitempty"`
	// ExplainedAt is when a diagnosis last had a finding that can be why the alert fires. Unexplained says that recent
	// diagnoses have looked at the alert's subject, and found no such reason.
	ExplainedAt time.Time `json:"explained_at,omitzero"`
	Unexplained bool      `json:"unexplained,omitempty"`
	// Channel is the Slack channel that the alert is routed to. It is empty in incidents that an earlier release
	// stored.
	Channel string `json:"channel,omitempty"`
	// Team is the team that owns the alert's subject, if any does.
	Team string `json:"team,omitempty"`
	// ClusterAdvice is set if the alert matches no configured cluster. It tells the user why, and what to set.
	ClusterAdvice string `json:"cluster_advice,omitempty"`
	// Shipped says that the alert's rule is one of those that come with the bot. ReadsBot says that the rule reads the
	// bot's own metrics.
	Shipped  bool `json:"shipped,omitempty"`
	ReadsBot bool `json:"reads_bot,omitempty"`
	// Grafana says that Grafana sent the alert, so Alertmanager can neither silence it nor tell whether it fires.
	Grafana bool `json:"grafana,omitempty"`
	// Local says that the bot itself raises and ends the alert, whatever a diagnosis finds. Alertmanager doesn't know
	// it.
	Local bool `json:"local,omitempty"`
	// Watcher says that the alert didn't come from Alertmanager or Grafana, but from the bot's watcher, which samples
	// Kafka to find trouble. Nobody resolves such an alert, so it ends when checks measure the recovery.
	Watcher bool `json:"watcher,omitempty"`
}

// WatcherFingerprint returns the id of an alert that the bot's own background monitoring raises about a group, broker
// or topic. Such an alert doesn't come from Alertmanager, and so has no fingerprint by which to recognise its repeats.
// The id includes the Slack channel, because each channel gets its own alert.
func WatcherFingerprint(cluster, channel string, sub Subject) string {
	return "watcher " + strconv.Quote(cluster) + " " + channel + " " + sub.String()
}

// TroubleSeries is the metric by which the bot publishes its own judgement of groups.
const TroubleSeries = "kafka_oncall_group_trouble"

// IsOwn reports whether the alert only repeats the bot's own judgement: it comes from the bot's watcher, or from a
// Prometheus rule on a metric of the bot's such as [TroubleSeries]. Such an alert is no evidence for a diagnosis.
func (a Alert) IsOwn() bool {
	isOnGroupTrouble := a.ReadsBot && a.Subject.isGroup() // not every sender tells the expression
	return a.Watcher || isOnGroupTrouble || strings.Contains(a.Expression, TroubleSeries)
}

// IsAtAlertmanager reports whether the alert came from Alertmanager, which can then silence it and tell whether it
// still fires.
func (a Alert) IsAtAlertmanager() bool { return !a.Grafana && !a.Watcher && !a.Local }

// WorstRank is the rank of a critical alert.
const WorstRank = 3

// Rank turns the alert's severity label into a number, so that the worst of several alerts can be picked. Labels such
// as "critical" rank highest and labels such as "info" lowest. "warning" and unknown labels lie in between.
func (a Alert) Rank() int { return rankSeverity(a.Severity) }

// LostMembers reports whether the alert names a consumer group and is about that group's membership, that is, its
// members, rebalances or heartbeats. It is false for a lag alert, and for an alert on a coordinator's counters, which
// names only a broker.
func (a Alert) LostMembers() bool {
	return a.Kind == KindMembership && a.Subject.Kind == SubjectGroup
}

// CountsFetchErrors reports whether the alert is about fetch session errors. Their cause is on a broker, even if the
// alert names the group whose consumers log them.
func (a Alert) CountsFetchErrors() bool {
	return a.Kind == KindFetch || a.ErrorName.IsAboutFetchSessions()
}

func (a Alert) findMeasure() alertrule.Measure {
	if a.ErrorName != "" {
		return alertrule.MeasureError(string(a.ErrorName))
	}
	return alertrule.MeasureAlert(a.Expression, a.Labels, a.Name)
}

// rankSeverity turns the severity label of a Prometheus or Grafana alert into a number, so that alerts can be compared
// although teams use different labels. Labels such as "critical" and "p1" give 3 ([WorstRank]), labels such as "info"
// give 1, and "warning" and all unknown labels give 2.
func rankSeverity(severity string) int {
	switch severity {
	case "critical", "crit", "page", "pager", "paging", "emergency", "disaster", "fatal", "alert", "urgent",
		"blocker", "severe", "major", "high", "error",
		"p0", "p1", "s0", "s1", "sev0", "sev1", "sev-0", "sev-1":
		return WorstRank
	case "info", "information", "informational", "none", "notice", "low", "task", "ticket", "debug",
		"p4", "p5", "s4", "s5", "sev4", "sev5", "sev-4", "sev-5":
		return 1
	}

	return 2
}

// firing yields pointers to the alerts that fire, so that the caller may change them.
func (s *State) firing() iter.Seq[*Alert] {
	return func(yield func(*Alert) bool) {
		for i := range s.Alerts {
			if a := &s.Alerts[i]; a.Firing && !yield(a) {
				return
			}
		}
	}
}

// hasFiring reports whether the incident has an alert that is still firing, and for which the function fits returns
// true.
func (s *State) hasFiring(fits func(Alert) bool) bool {
	return slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Firing && fits(a) })
}

// Fires reports whether the alert with the given Alertmanager fingerprint belongs to this incident and is still firing.
func (s State) Fires(fingerprint string) bool {
	return s.hasFiring(func(a Alert) bool { return a.Fingerprint == fingerprint })
}

// isAlerting reports whether any real alert fires, such as one from Alertmanager or Grafana. The reports of the bot's
// own watcher are stored as alerts too, and don't count.
func (s *State) isAlerting() bool { return s.hasFiring(func(a Alert) bool { return !a.Watcher }) }

// hasOnlyOwnAlerts reports whether every alert that fires for the incident merely repeats the bot's own judgement. Such
// an alert comes from the bot's own watching of the groups, or from a Prometheus rule on the bot's metrics (see
// [Alert.IsOwn]). The result is also true if no alert fires.
func (s *State) hasOnlyOwnAlerts() bool {
	return !s.hasFiring(func(a Alert) bool { return !a.IsOwn() })
}

// Counts returns how many of the incident's alerts fire, and how many have resolved since the trouble began or last
// came back. The alerts that the bot raises itself by watching the groups are left out, except on a card that only
// lists unrelated alerts.
func (s State) Counts() (firing, resolved int) {
	for _, alert := range s.Alerts {
		switch {
		case alert.Watcher && !s.Gathers():
		case alert.Firing:
			firing++
		case alert.Occurrence == s.Occurrence:
			resolved++
		}
	}

	return firing, resolved
}
