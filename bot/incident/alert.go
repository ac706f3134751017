package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Kind is what an alert is about, or which alerts an incident lists.
type Kind string

// The kinds of alerts.
const (
	// KindFetch: fetch sessions, their cache and their errors.
	KindFetch Kind = "fetch"
	// KindMembership: members, rebalances, heartbeats.
	KindMembership Kind = "membership"
	KindLag        Kind = "lag"
	// KindBroker: brokers, replicas, leaders, controllers, disks.
	KindBroker Kind = "broker"
	KindOther  Kind = "other"
)

// The kinds of lists. A list is a card for subjects that get no thread of their own. Only KindRest is diagnosed.
const (
	// KindUnknownCluster lists the alerts of clusters that nobody configured.
	KindUnknownCluster Kind = "unknown_cluster"
	// KindRest lists the subjects that would exceed the limits on threads.
	KindRest Kind = "rest"
	// KindEarlier lists the subjects that were already unhealthy when the watcher started, and the groups whose waits
	// mention nobody because of a guess.
	KindEarlier Kind = "earlier"
	// KindHabit asks whether the recurring wait of one group is expected.
	KindHabit Kind = "habit"
	// KindSelf lists the alerts about the bot itself.
	KindSelf Kind = "self"
	// KindTest is one alert that somebody sent to see whether it arrives.
	KindTest Kind = "test"
)

// Owner is the Slack channel and the team that an alert is routed to. Team is empty if no team owns its subject.
type Owner struct {
	Channel string `json:"channel"`
	Team    string `json:"team,omitempty"`
}

// Alert is one of the user's alerts. The watcher describes what it finds in the same form, because routes and
// silences match on labels: see [Case.Report].
type Alert struct {
	Fingerprint string    `json:"fingerprint"`
	Name        string    `json:"name"`
	Kind        Kind      `json:"kind"`
	Firing      bool      `json:"firing"`
	StartsAt    time.Time `json:"starts_at"`
	EndsAt      time.Time `json:"ends_at,omitzero"`
	Severity    string    `json:"severity,omitempty"`
	Cluster     string    `json:"cluster,omitempty"`
	Subject     Subject   `json:"subject"`
	Owner
	// Topic is the topic that an alert on a group names, if it names one.
	Topic string `json:"topic,omitempty"`

	// Summary is the alert's newest text, and First the text with which it began to fire.
	Summary    string            `json:"summary,omitempty"`
	First      string            `json:"first,omitempty"`
	Labels     map[string]string `json:"labels,omitempty"`
	RunbookURL string            `json:"runbook_url,omitempty"`
	SourceURL  string            `json:"source_url,omitempty"`
	// ClusterAdvice says why the alert matches no configured cluster, and what to set.
	ClusterAdvice string `json:"cluster_advice,omitempty"`

	// Expression is the query of the alert's rule, and Measure what that measures. Both are empty if unknown.
	Expression string `json:"expression,omitempty"`
	Measure    string `json:"measure,omitempty"`
	// ErrorName is the Kafka error that the annotations name, unless the rule measures a known Kafka signal.
	ErrorName diagnose.ErrorName `json:"error_name,omitempty"`
	// Shipped says that the rule comes with the bot, and ReadsBot that it reads the bot's own metrics.
	Shipped  bool `json:"shipped,omitempty"`
	ReadsBot bool `json:"reads_bot,omitempty"`
	// Grafana says that Grafana sent the alert, and Local that the bot raises and ends it. Alertmanager knows neither.
	Grafana bool `json:"grafana,omitempty"`
	Local   bool `json:"local,omitempty"`

	// Fall is set where the watcher reports that a topic's writes fell.
	Fall diagnose.FallenTopic `json:"fall,omitzero"`
	// Unproven is set where the watcher reports a group that it has never seen consume, and which may be a job.
	Unproven bool `json:"unproven,omitempty"`

	// Occurrence is [State.Occurrence] as it was when the alert last fired, and 0 once the alert has left the thread.
	Occurrence int       `json:"occurrence,omitempty"`
	LastSeen   time.Time `json:"last_seen,omitzero"`
	// AtSender is the alert's status when Alertmanager was last asked. Missed is when that first failed to list it,
	// and Interval names the time interval during which it mutes the alert's route.
	AtSender AtSender  `json:"at_sender,omitempty"`
	Missed   time.Time `json:"missed,omitzero"`
	Interval string    `json:"interval,omitempty"`
	// ExplainedAt is when a diagnosis last had a finding that can be why the alert fires. Unexplained says that recent
	// diagnoses of its subject have had none.
	ExplainedAt time.Time `json:"explained_at,omitzero"`
	Unexplained bool      `json:"unexplained,omitempty"`
}

const (
	// OwnSeries is the prefix of the names of the bot's own metrics.
	OwnSeries = "kafka_oncall_"
	// TroubleSeries is the metric by which the bot publishes its own judgement of groups.
	TroubleSeries = "kafka_oncall_group_trouble"
)

// IsOwn reports whether the alert only repeats the bot's own judgement, and so is no evidence for a diagnosis.
func (a Alert) IsOwn() bool {
	isOnGroupTrouble := a.ReadsBot && a.Subject.IsGroup() // not every sender tells the expression
	return isOnGroupTrouble || strings.Contains(a.Expression, TroubleSeries)
}

func (a Alert) isEvidence() bool { return !a.IsOwn() }

// IsAtAlertmanager reports whether Alertmanager can silence the alert, and tell whether it still fires.
func (a Alert) IsAtAlertmanager() bool { return !a.Grafana && !a.Local }

// WorstRank is the rank of a critical alert.
const WorstRank = 3

// Rank makes the severities of different teams comparable: 3 for critical, 1 for information, and 2 for a warning or
// an unknown word.
func (a Alert) Rank() int {
	switch a.Severity {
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

// WorstFirst orders alerts by severity, the newest first among equals.
func WorstFirst(all []Alert) []Alert {
	alerts := slices.Clone(all)
	slices.Reverse(alerts)
	slices.SortStableFunc(alerts, func(a, b Alert) int { return cmp.Compare(b.Rank(), a.Rank()) })
	return alerts
}

// CountsFetchErrors reports whether the alert is about fetch session errors. Their cause is on a broker, even if the
// alert names the group whose consumers log them.
func (a Alert) CountsFetchErrors() bool {
	return a.Kind == KindFetch || a.ErrorName.IsAboutFetchSessions()
}

// Resembles reports whether two alerts measure the same thing, so that on one subject one diagnosis explains both.
func (a Alert) Resembles(other Alert) bool {
	return a.Name == other.Name || (a.Measure != "" && a.Measure == other.Measure)
}

func (a Alert) findMeasure() alertrule.Measure {
	if a.ErrorName != "" {
		return alertrule.MeasureError(string(a.ErrorName))
	}
	return alertrule.MeasureAlert(a.Expression, a.Labels, a.Name)
}

func isFiring(alert Alert) bool { return alert.Firing }
