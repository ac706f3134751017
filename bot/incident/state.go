package incident

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Phase is where an incident stands. The zero value has had no event yet.
type Phase string

// The phases.
const (
	Firing   Phase = "firing"
	Partly   Phase = "partly_resolved"
	Resolved Phase = "resolved"
	Unknown  Phase = "unknown"
	Closed   Phase = "closed"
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

// Wide says that several such subjects are looked at together, as the whole
// cluster. The cause of a group or a topic is in its own history.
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
	// Summary is the newest text, First the one it fired with.
	Summary    string            `json:"summary,omitempty"`
	First      string            `json:"first,omitempty"`
	Labels     map[string]string `json:"labels,omitempty"`
	RunbookURL string            `json:"runbook_url,omitempty"`
	SourceURL  string            `json:"source_url,omitempty"`
	// Expression is what the alert's link says that it measures.
	Expression string    `json:"expression,omitempty"`
	LastSeen   time.Time `json:"last_seen,omitzero"`
	// AtSender is how it stood when the sender was asked.
	AtSender AtSender `json:"at_sender,omitempty"`
	// Occurrence is the incident's occurrence in which it last fired.
	Occurrence int `json:"occurrence,omitempty"`
	// Joined is true for an alert on another subject that the incident explains.
	Joined bool `json:"joined,omitempty"`
	// Measure is what its series measure, "" if that is unknown.
	Measure string `json:"measure,omitempty"`
	// Channel is where its route leads, "" in what an earlier release stored.
	Channel string `json:"channel,omitempty"`
	// ClusterAdvice says why its cluster wasn't found, and what to set.
	ClusterAdvice string `json:"cluster_advice,omitempty"`
	// Grafana sent it, so Alertmanager can neither silence it nor tell whether it fires.
	Grafana bool `json:"grafana,omitempty"`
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
func (a Alert) IsOwn() bool { return a.Watcher || strings.Contains(a.Expression, TroubleSeries) }

// WorstRank is the rank of a critical alert.
const WorstRank = 3

// Rank orders alerts by severity; the highest is the worst.
func (a Alert) Rank() int { return rankSeverity(a.Severity) }

// LostMembers says that the alert is about a group that lost members.
func (a Alert) LostMembers() bool {
	return a.Kind == KindMembership && a.Subject.Kind == SubjectGroup
}

// Verdict is a diagnosis in one line.
type Verdict struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
	Headline   string              `json:"headline"`
	Subject    string              `json:"subject,omitempty"`
	// Observed is the strongest observation, in words.
	Observed string    `json:"observed,omitempty"`
	At       time.Time `json:"at"`
}

func verdictOf(d diagnose.Diagnosis, now time.Time) Verdict {
	f := d.Primary()
	v := Verdict{Class: f.Class, Confidence: f.Confidence, Headline: f.Headline, Subject: f.Subject, At: now}
	if len(f.Citations) > 0 {
		v.Observed = f.Citations[0].Value
	}
	return v
}

// sharesSubject reports whether two verdicts are about one subject, so that the second
// replaces the first. One that decided nothing has no subject of its own.
func (v Verdict) sharesSubject(now Verdict) bool {
	return v.Subject == now.Subject || !v.Class.Decides() || !now.Class.Decides()
}

// State is everything about one incident. It is plain data and encodes to JSON.
type State struct {
	ID      string    `json:"id"`
	Cluster string    `json:"cluster"`
	Kind    Kind      `json:"kind"`
	Phase   Phase     `json:"phase"`
	Opened  time.Time `json:"opened"`
	// Since is when the current occurrence began; Ended when it was over.
	Since      time.Time `json:"since"`
	Ended      time.Time `json:"ended,omitzero"`
	ClosedAt   time.Time `json:"closed_at,omitzero"`
	Occurrence int       `json:"occurrence"`
	Previous   string    `json:"previous,omitempty"`
	// Into is the incident that took this one in, by its first verdict at the latest.
	Into string `json:"into,omitempty"`

	// Subjects are what it is about; Joined what it explains besides.
	Subjects  []Subject `json:"subjects"`
	Joined    []Subject `json:"joined,omitempty"`
	GroupKeys []string  `json:"group_keys,omitempty"`
	Alerts    []Alert   `json:"alerts"`
	// Truncated counts members that the sender or the receiver cut.
	Truncated int       `json:"truncated,omitempty"`
	LastNews  time.Time `json:"last_news"`
	// Peak is the highest severity rank that fired in this occurrence.
	Peak int `json:"peak,omitempty"`

	// Diagnosis is the verdict that is shown; nil until there is one.
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty"`
	FirstAt   time.Time           `json:"first_at,omitzero"`
	Was       *Verdict            `json:"was,omitempty"`
	// Kept says that later looks showed another phase of the trouble, so only its cause is current.
	Kept bool `json:"kept,omitempty"`
	// Lead is the group whose diagnosis is shown, zero where it is about brokers or topics.
	Lead Subject `json:"lead,omitzero"`
	// Standings are the latest measurements of its subjects.
	Standings []Standing `json:"standings,omitempty"`
	// Restarted are the brokers that are back from a restart.
	Restarted []int32 `json:"restarted,omitempty"`
	Fix       Fix     `json:"fix,omitzero"`
	// Hidden says that only the watcher reported it, and that no diagnosis has borne that out.
	Hidden bool `json:"hidden,omitempty"`
	// Waking says that an alert came after the end, and has not been diagnosed yet.
	Waking bool `json:"waking,omitempty"`
	// Relapses counts the occurrences in a row that began soon after the one before ended.
	Relapses int  `json:"relapses,omitempty"`
	Flapping bool `json:"flapping,omitempty"`
	// ToldOver says that the thread has a reply about the end of this occurrence.
	ToldOver bool `json:"told_over,omitempty"`
	// Edited is when the root was last written.
	Edited time.Time `json:"edited,omitzero"`
	// Gone is since when the trouble is over, although alerts may still fire.
	Gone time.Time `json:"gone,omitzero"`
	// Over is true when a look after the end found nothing any more.
	Over    bool      `json:"over,omitempty"`
	Trouble string    `json:"trouble,omitempty"`
	History []Verdict `json:"history,omitempty"`

	// Looking is true while a diagnosis is under way, Again when another one
	// is wanted right after it.
	Looking  bool      `json:"looking,omitempty"`
	Again    bool      `json:"again,omitempty"`
	LookSeq  int64     `json:"look_seq,omitempty"`
	SeenSeq  int64     `json:"seen_seq,omitempty"`
	LastLook time.Time `json:"last_look,omitzero"`
	NextLook time.Time `json:"next_look,omitzero"`
	// Timers are the numbers of the timers that count; others are superseded.
	Timers Timers `json:"timers"`

	AckedBy string `json:"acked_by,omitempty"`
	// AckedID is the same person's id in Slack.
	AckedID string `json:"acked_id,omitempty"`
	Done    []Done `json:"done,omitempty"`
	// Called is when people were notified last.
	Called time.Time `json:"called,omitzero"`
	// Calls counts the mentions of this occurrence that came while no alert fired.
	Calls int `json:"calls,omitempty"`
	// RetiredBy silenced it until its group has members again.
	RetiredBy string `json:"retired_by,omitempty"`
	// Dismissal is why somebody closed the card.
	Dismissal *Dismissal `json:"dismissal,omitempty"`
	// Silence is the newest one that was made here, until it ends.
	Silence     *Silence     `json:"silence,omitempty"`
	Corrections []Correction `json:"corrections,omitempty"`
}

// Timers are the current timers, 0 = none. Last numbers them.
type Timers struct {
	Look    int64 `json:"look,omitempty"`
	News    int64 `json:"news,omitempty"`
	Close   int64 `json:"close,omitempty"`
	Silence int64 `json:"silence,omitempty"`
	Last    int64 `json:"last,omitempty"`
}

// Bounds on what an incident keeps.
const (
	maxAlerts  = 2000
	maxHistory = 50
	maxKeys    = 20
	maxDone    = 50
	// maxShown alerts keep their labels, texts and links, since a card shows no
	// more; the others are counted and named.
	maxShown = 50
)

// Still says that a look after the end has found the cause again.
//
// Deprecated: an incident stays open while its trouble lasts; see [State.IsAiling].
func (s State) Still() bool {
	return s.isOver() && !s.Over && s.Diagnosis != nil && s.Diagnosis.Primary().Class.Decides() && s.Diagnosis.At.After(s.Ended)
}

func (s State) clone() State {
	s.Subjects = slices.Clone(s.Subjects)
	s.Joined = slices.Clone(s.Joined)
	s.GroupKeys = slices.Clone(s.GroupKeys)
	s.Alerts = slices.Clone(s.Alerts)
	s.History = slices.Clone(s.History)
	s.Standings = slices.Clone(s.Standings)
	s.Done = slices.Clone(s.Done)
	s.Corrections = slices.Clone(s.Corrections)
	return s
}

// isOver reports whether the incident is resolved or closed.
func (s State) isOver() bool { return s.Phase == Resolved || s.Phase == Closed }

// Counts returns how many alerts of the current occurrence fire and how many
// were resolved.
func (s State) Counts() (firing, resolved int) {
	for _, a := range s.Alerts {
		switch {
		case a.Watcher && !s.Gathers():
		case a.Firing:
			firing++
		case a.Occurrence == s.Occurrence:
			resolved++
		}
	}
	return firing, resolved
}

// DoneSteps returns the ids of the done steps of the shown verdict's class.
func (s State) DoneSteps() []string {
	if s.Diagnosis == nil {
		return nil
	}
	var out []string
	for _, d := range s.Done {
		if d.Class == s.Diagnosis.Primary().Class {
			out = append(out, d.Step)
		}
	}
	return out
}

// Target is what a diagnosis is to look at: the firing alerts' subject, or the
// whole cluster when there are several brokers. scan asks for the groups that
// lost members, because no alert names one.
func (s State) Target() (t diagnose.Target, scan bool) {
	t.Cluster = s.Cluster
	subjects, topics := s.listAlertSubjects()
	if s.Lead.Kind == SubjectGroup && !s.asksCoordinatorAgain() {
		if t.Group = s.Lead.Name; len(topics) == 1 && subjects[0] == s.Lead {
			t.Topic = topics[0]
		}
		return t, false
	}
	if _, _, rolling := s.RollingRestart(); rolling || s.spansBrokers() {
		return t, false
	}
	if len(subjects) == 0 {
		return t, s.Kind == KindMembership
	}
	first := subjects[0]
	switch first.Kind {
	case SubjectBroker:
		if len(subjects) == 1 {
			t.Broker = brokerID(first.Name)
		}
		scan = s.Kind == KindMembership
	case SubjectGroup:
		t.Group = first.Name
		if len(topics) == 1 {
			t.Topic = topics[0]
		}
	case SubjectTopic:
		t.Topic = first.Name
	default:
		scan = s.Kind == KindMembership
	}
	return t, scan
}

// asksCoordinatorAgain reports whether only alerts that name no group outlive the group's
// trouble: by now they may be about another one.
func (s State) asksCoordinatorAgain() bool {
	subjects, _ := s.listAlertSubjects()
	return s.hasRecovered() && !s.hasOnlyOwnAlerts() && !slices.ContainsFunc(subjects, func(x Subject) bool { return x.Kind == SubjectGroup })
}

// spansBrokers reports whether a restart or a full cache was found on several brokers.
func (s State) spansBrokers() bool {
	other := func(a Alert) bool { return a.Kind == KindFetch && a.Subject != s.Alerts[0].Subject }
	return slices.ContainsFunc(s.Alerts, other) && s.Diagnosis != nil && (isOfCache(s.Diagnosis.Primary().Class) || isRestart(s.Diagnosis.Primary()))
}

func brokerID(name string) *int32 {
	n, err := strconv.ParseInt(name, 10, 32)
	if err != nil {
		return nil
	}
	id := int32(n)
	return &id
}

// listAlertSubjects lists those of the firing alerts that opened the incident, in the
// order in which they came, or all when none fires; and the first's topics.
func (s State) listAlertSubjects() (out []Subject, topics []string) {
	for _, a := range s.Alerts {
		if !a.Firing || a.Joined && (a.Subject.Kind == SubjectGroup || s.Lead.Kind != SubjectGroup) {
			continue
		}
		if !slices.Contains(out, a.Subject) {
			out = append(out, a.Subject)
		}
		if a.Subject == out[0] && a.Topic != "" && !a.Watcher && !slices.Contains(topics, a.Topic) {
			topics = append(topics, a.Topic)
		}
	}
	if len(out) == 0 {
		return s.Subjects, nil
	}
	for i, sub := range out {
		if id := s.findBrokerOfInstance(sub); id != nil {
			out[i] = Broker(*id)
		}
	}
	return out, topics
}

// findBrokerOfInstance returns the broker id of an instance that a diagnosis has named.
func (s State) findBrokerOfInstance(sub Subject) *int32 {
	if sub.Kind != SubjectInstance || s.Diagnosis == nil || len(s.Subjects) > 2 {
		return nil
	}
	return s.Diagnosis.Target.Broker
}

// findUnresolvedInstance is the instance that the incident is about, "" when it is about
// something else or the instance is known to be a broker.
func (s State) findUnresolvedInstance() string {
	target, _ := s.Target()
	if subjects, _ := s.listAlertSubjects(); len(subjects) > 0 && subjects[0].Kind == SubjectInstance && target.Group == "" {
		return subjects[0].Name
	}
	return ""
}

// pickTriggerAlert returns the alert that a diagnosis is told about. A firing alert goes before an ended one, the incident's
// own before one that joined, and then the most severe.
func (s State) pickTriggerAlert() *diagnose.Trigger {
	alerts := slices.Clone(s.Alerts)
	slices.SortStableFunc(alerts, func(a, b Alert) int { return b.Rank() - a.Rank() })
	subjects, _ := s.listAlertSubjects()
	target, _ := s.Target()
	for _, want := range []struct{ firing, joined bool }{{true, false}, {true, true}, {false, false}} {
		for _, a := range alerts {
			// Of several groups or topics, the first is diagnosed.
			elsewhere := a.Firing && !a.Joined && !a.Subject.Wide() && a.Subject != subjects[0]
			if target.Group != "" {
				elsewhere = a.Subject != Subject{SubjectGroup, target.Group}
			}
			if a.Firing == want.firing && a.Joined == want.joined && !elsewhere && !a.IsOwn() {
				return &diagnose.Trigger{
					AlertName: a.Name, Labels: a.Labels, StartsAt: a.StartsAt, EndsAt: a.EndsAt,
					Severity: a.Severity, RunbookURL: a.RunbookURL, Expression: a.Expression,
				}
			}
		}
	}
	return nil
}

// rankSeverity orders the severities that rules use.
func rankSeverity(severity string) int {
	switch severity {
	case "critical", "crit", "page", "pager", "paging", "emergency", "disaster", "fatal", "alert", "urgent", "blocker", "severe", "major", "high", "error",
		"p0", "p1", "s0", "s1", "sev0", "sev1", "sev-0", "sev-1":
		return WorstRank
	case "info", "information", "informational", "none", "notice", "low", "task", "ticket", "debug", "p4", "p5", "s4", "s5", "sev4", "sev5", "sev-4", "sev-5":
		return 1
	}
	return 2
}
