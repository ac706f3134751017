package incident

import (
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/alerts/measure"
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

// The kinds of subjects. A cluster is the subject when labels name nothing
// smaller; an instance is a broker whose id is not known yet.
const (
	SubjectBroker   SubjectKind = "broker"
	SubjectInstance SubjectKind = "instance"
	SubjectGroup    SubjectKind = "group"
	SubjectTopic    SubjectKind = "topic"
	SubjectCluster  SubjectKind = "cluster"
	// SubjectConnector is a connector that has no group. Only the watcher reports those.
	SubjectConnector SubjectKind = "connector"
)

// Subject is the thing an incident is about, within its cluster.
type Subject struct {
	Kind SubjectKind `json:"kind"`
	Name string      `json:"name,omitempty"`
}

// Broker is the subject of a broker id.
func Broker(id int32) Subject {
	return Subject{SubjectBroker, strconv.FormatInt(int64(id), 10)}
}

// String is the form that findings use: "broker 3", "group orders".
func (s Subject) String() string {
	if s.Kind == SubjectCluster {
		return "cluster"
	}
	return string(s.Kind) + " " + s.Name
}

// Wide reports whether several such subjects are diagnosed together, as the whole cluster. Groups and topics are not:
// the cause of their trouble is in their own history.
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
	// Cluster is set where the incident gathers alerts of several.
	Cluster string `json:"cluster,omitempty"`
	// Topic narrows a group subject.
	Topic string `json:"topic,omitempty"`
	// Fall is set where the watcher reports that a topic's writes fell.
	Fall diagnose.FallenTopic `json:"fall,omitzero"`
	// Unproven is set where the watcher only lists a group, because it hasn't seen it work yet.
	Unproven bool `json:"unproven,omitempty"`
	// Summary is the newest text, and First the one with which it fired.
	Summary    string            `json:"summary,omitempty"`
	First      string            `json:"first,omitempty"`
	Labels     map[string]string `json:"labels,omitempty"`
	RunbookURL string            `json:"runbook_url,omitempty"`
	SourceURL  string            `json:"source_url,omitempty"`
	// Expression is the query of the alert's rule, as far as its link shows it.
	Expression string    `json:"expression,omitempty"`
	LastSeen   time.Time `json:"last_seen,omitzero"`
	// AtSender is the alert's status when its sender was last asked.
	AtSender AtSender `json:"at_sender,omitempty"`
	// Missed is when its sender first failed to list it, while AtSender is SenderForgot.
	Missed time.Time `json:"missed,omitzero"`
	// Interval names the time interval in which the sender mutes it.
	Interval string `json:"interval,omitempty"`
	// Occurrence is the incident's occurrence in which it last fired.
	Occurrence int `json:"occurrence,omitempty"`
	// Joined is true for an alert on another subject that the incident explains.
	Joined bool `json:"joined,omitempty"`
	// Trouble is set where the check of another card has found what the alert is about.
	Trouble Key `json:"trouble,omitzero"`
	// Measure is what its series measure, "" if that is unknown.
	Measure string `json:"measure,omitempty"`
	// ErrorName is the error that its annotations name, unless it measures a known Kafka signal.
	ErrorName diagnose.ErrorName `json:"error_name,omitempty"`
	// ExplainedAt is when a finding last explained it. Unexplained says that the latest check had no answer for it.
	ExplainedAt time.Time `json:"explained_at,omitzero"`
	Unexplained bool      `json:"unexplained,omitempty"`
	// Channel is where its route leads. It is empty in incidents that an earlier release stored.
	Channel string `json:"channel,omitempty"`
	// Team owns its subject, if any does.
	Team string `json:"team,omitempty"`
	// ClusterAdvice says why its cluster wasn't found, and what to set.
	ClusterAdvice string `json:"cluster_advice,omitempty"`
	// Shipped says that its rule comes with the bot, and ReadsBot that this rule reads the bot's own metrics.
	Shipped  bool `json:"shipped,omitempty"`
	ReadsBot bool `json:"reads_bot,omitempty"`
	// Grafana sent it, so Alertmanager can neither silence it nor tell whether it fires.
	Grafana bool `json:"grafana,omitempty"`
	// Local says that the bot itself raises and ends it, whatever a diagnosis finds. No sender knows it.
	Local bool `json:"local,omitempty"`
	// Watcher says that no sender knows it: the bot's watcher reported the trouble, and health ends it.
	Watcher bool `json:"watcher,omitempty"`
}

// WatcherFingerprint identifies what the watcher reports of a subject to a channel.
func WatcherFingerprint(cluster, channel string, sub Subject) string {
	return "watcher " + strconv.Quote(cluster) + " " + channel + " " + sub.String()
}

// TroubleSeries is the metric by which the bot publishes its own judgement of groups.
const TroubleSeries = "kafka_oncall_group_trouble"

// IsOwn reports whether the alert only repeats what the bot has judged, so that it is no
// evidence for a diagnosis.
func (a Alert) IsOwn() bool {
	isOnGroupTrouble := a.ReadsBot && a.Subject.isGroup() // not every sender tells the expression
	return a.Watcher || isOnGroupTrouble || strings.Contains(a.Expression, TroubleSeries)
}

// IsAtAlertmanager reports whether Alertmanager can silence it, and tell whether it fires.
func (a Alert) IsAtAlertmanager() bool { return !a.Grafana && !a.Watcher && !a.Local }

// WorstRank is the rank of a critical alert.
const WorstRank = 3

// Rank orders alerts by severity; the highest is the worst.
func (a Alert) Rank() int { return rankSeverity(a.Severity) }

// LostMembers reports whether the alert is about a group that lost members.
func (a Alert) LostMembers() bool {
	return a.Kind == KindMembership && a.Subject.Kind == SubjectGroup
}

// CountsFetchErrors reports whether the alert is about fetch sessions, which are the brokers' even if it names a group.
func (a Alert) CountsFetchErrors() bool {
	return a.Kind == KindFetch || a.ErrorName.IsAboutFetchSessions()
}

// findMeasure works out what the alert measures.
func (a Alert) findMeasure() measure.Measure {
	if a.ErrorName != "" {
		return measure.OfError(string(a.ErrorName))
	}
	return measure.Of(a.Expression, a.Labels, a.Name)
}

// rankSeverity orders the severities that rules use.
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

// hasFiring reports whether any firing alert fits.
func (s *State) hasFiring(fits func(Alert) bool) bool {
	return slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Firing && fits(a) })
}

// Fires reports whether an alert fires in this incident.
func (s State) Fires(fingerprint string) bool {
	return s.hasFiring(func(a Alert) bool { return a.Fingerprint == fingerprint })
}

// isAlerting reports whether Alertmanager or Grafana says that an alert fires.
func (s *State) isAlerting() bool { return s.hasFiring(func(a Alert) bool { return !a.Watcher }) }

// hasOnlyOwnAlerts reports whether every firing alert only repeats the bot's own judgement.
func (s *State) hasOnlyOwnAlerts() bool {
	return !s.hasFiring(func(a Alert) bool { return !a.IsOwn() })
}

// Counts returns how many alerts of the current occurrence fire and how many
// were resolved.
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
