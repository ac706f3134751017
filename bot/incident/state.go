package incident

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// State is everything about one incident. It is plain data and encodes to JSON.
//
// The tag "life" says how long a field's value may live: as long as the Slack thread, until the trouble comes back
// after a recovery (the next occurrence), or until the next check's diagnosis. [State.forget] zeroes the fields whose
// life has ended. Other code may clear a field sooner, as when a timer has run out.
type State struct {
	ID       string    `json:"id" life:"thread"`
	Cluster  string    `json:"cluster" life:"thread"`
	Kind     Kind      `json:"kind" life:"thread"`
	Phase    Phase     `json:"phase" life:"thread"`
	Opened   time.Time `json:"opened" life:"thread"`
	ClosedAt time.Time `json:"closed_at,omitzero" life:"thread"`
	// Previous is the id of the earlier incident that this one follows, if there is one.
	Previous string `json:"previous,omitempty" life:"thread"`
	// Suspected is the id of an ended incident whose alert fires again. This incident diagnoses the alert first, and is
	// merged into the ended one if the old trouble is back: see [State.NeedsDiagnosisOf].
	Suspected string `json:"suspected,omitempty" life:"thread"`
	// Into is the id of the incident that this one was merged into, because both turned out to have the same cause or
	// to be about the same group.
	Into string `json:"into,omitempty" life:"thread"`
	// Hidden says that no card is posted in Slack yet. An incident stays hidden while only the watcher has reported the
	// trouble, and no diagnosis has confirmed the report.
	Hidden bool `json:"hidden,omitempty" life:"thread"`
	// Occurrence is 1 for the first spell of trouble, and rises with each relapse.
	Occurrence int `json:"occurrence" life:"thread"`
	// EndedBefore is when the subject last recovered from earlier trouble, on this card or on another. The present
	// trouble can't have begun before then.
	EndedBefore time.Time `json:"ended_before,omitzero" life:"thread"`
	// Edited is when the card was last written to Slack. Reworded is when its words last changed, and not just figures
	// such as the lag.
	Edited   time.Time `json:"edited,omitzero" life:"thread"`
	Reworded time.Time `json:"reworded,omitzero" life:"thread"`

	// Subjects are the groups, brokers or topics that the incident is about. Joined are further subjects whose alerts
	// the incident's cause explains, such as a group that lags because the incident's broker is down.
	Subjects  []Subject `json:"subjects" life:"thread"`
	Joined    []Subject `json:"joined,omitempty" life:"thread"`
	GroupKeys []string  `json:"group_keys,omitempty" life:"thread"`
	Alerts    []Alert   `json:"alerts" life:"thread"`
	// Truncated counts the alerts that are missing from the card, because the sender left them out of a webhook or the
	// incident was full. The count is from the last delivery that lost any.
	Truncated int `json:"truncated,omitempty" life:"thread"`
	// LastNews is when the sender last delivered or confirmed one of the incident's alerts.
	LastNews time.Time `json:"last_news" life:"thread"`
	// Lead is the group whose diagnosis the card shows. It is zero on a card about brokers or topics.
	Lead Subject `json:"lead,omitzero" life:"thread"`
	// FirstAt is when the card got its first verdict. History has that verdict and the newest ones, oldest first.
	FirstAt time.Time `json:"first_at,omitzero" life:"thread"`
	History []Verdict `json:"history,omitempty" life:"thread"`
	// Turns are the evidence ids of the newest checks that changed the card's cause or colour. The store keeps the
	// evidence of these checks.
	Turns []string `json:"turns,omitempty" life:"thread"`

	// Looking says that a check is under way. Again says that a check is wanted, and is to start as soon as none is
	// under way. LookSeq is the number of the last check that was started, and SeenSeq the number of the last check
	// whose result has arrived.
	Looking  bool      `json:"looking,omitempty" life:"thread"`
	Again    bool      `json:"again,omitempty" life:"thread"`
	LookSeq  int64     `json:"look_seq,omitempty" life:"thread"`
	SeenSeq  int64     `json:"seen_seq,omitempty" life:"thread"`
	LastLook time.Time `json:"last_look,omitzero" life:"thread"`
	NextLook time.Time `json:"next_look,omitzero" life:"thread"`
	// Timers has the number of the current timer of each kind. A timer that runs out with an older number is ignored.
	Timers Timers `json:"timers" life:"thread"`

	// Known is the trouble that people know of, because they were mentioned or have reacted to the card. When other or
	// worse trouble comes, [move.reviewKnown] clears Known and the acknowledgement, so that they are mentioned again.
	Known   Known  `json:"known,omitzero" life:"thread"`
	AckedBy string `json:"acked_by,omitempty" life:"thread"`
	// AckedID is the Slack id of the person who acknowledged the card, whom AckedBy names.
	AckedID string `json:"acked_id,omitempty" life:"thread"`
	// Called is when people were last mentioned.
	Called time.Time `json:"called,omitzero" life:"thread"`
	// Calls counts how often people were mentioned for the present outage while no alert fired. Without a firing alert,
	// the reminders stop at maxCalls.
	Calls int `json:"calls,omitempty" life:"thread"`
	// Unanswered is the last mention of the people on call, for as long as nobody has acknowledged, silenced or closed
	// the card.
	Unanswered Call `json:"unanswered,omitzero" life:"thread"`
	// Mention says when and why people are mentioned next, or why they aren't.
	Mention Mention `json:"mention,omitzero" life:"thread"`
	// Outages are the subjects whose urgency is Act now. Each says whether it notifies people, or why not.
	Outages []Outage `json:"outages,omitempty" life:"thread"`
	// Done has the playbook steps that people have marked as done. Steps of earlier occurrences stay, for the
	// postmortem.
	Done []Done `json:"done,omitempty" life:"thread"`
	// Skipped are the steps that somebody passed over.
	Skipped []Done `json:"skipped,omitempty" life:"thread"`
	// Notes are the newest remarks that people made in the thread.
	Notes []Note `json:"notes,omitempty" life:"thread"`
	// Plans are the planned work that people have announced for the incident's cluster: see [Replanned].
	Plans []ledger.Plan `json:"plans,omitempty" life:"thread"`
	// Silence is the newest silence of this incident, until it ends.
	Silence     *Silence     `json:"silence,omitempty" life:"thread"`
	Corrections []Correction `json:"corrections,omitempty" life:"thread"`
	// Pages are the alerts that the bot posts to Alertmanager for this incident. A page that has ended stays listed
	// while its end is still being sent.
	Pages []Page `json:"pages,omitempty" life:"thread"`
	// Escalation is the value of the label "escalation" on pages that begin from now on. A new value makes the pager
	// ring again. It rises when an outage becomes worse than what was silenced or than the earlier flaps, and when a
	// page ends while it is silenced.
	Escalation int `json:"escalation,omitempty" life:"thread"`
	// ToldChannels are the other Slack channels that were told that this incident holds up their groups, and that have
	// yet to hear of its end: see [OthersTold].
	ToldChannels []string `json:"told_channels,omitempty" life:"thread"`

	// Since is when the current occurrence began. Ended is when the incident was resolved, and zero until then.
	Since time.Time `json:"since" life:"occurrence"`
	Ended time.Time `json:"ended,omitzero" life:"occurrence"`
	// Gone is when checks found the trouble to be over. Alerts may fire on for some minutes, so Ended can be later.
	Gone time.Time `json:"gone,omitzero" life:"occurrence"`
	// Over says that a check after the incident's end has confirmed that the cause is gone.
	Over bool `json:"over,omitempty" life:"occurrence"`
	// ToldOver says that no further reply is to announce the end of the present trouble, because one was posted or none
	// was needed.
	ToldOver bool `json:"told_over,omitempty" life:"occurrence"`
	// HasEndReply says that a reply about the end was really posted. If nobody was mentioned or has acted, the end gets
	// no reply, and only ToldOver is set.
	HasEndReply bool `json:"has_end_reply,omitempty" life:"occurrence"`
	// Waking says that an alert has fired after the incident's end, and that no check has yet told whether the alert is
	// a relapse or merely late.
	Waking bool `json:"waking,omitempty" life:"occurrence"`
	// Woken is when an alert last fired after the incident's end.
	Woken time.Time `json:"woken,omitzero" life:"occurrence"`
	// Relapses counts the occurrences in a row that began soon after the one before ended.
	Relapses int `json:"relapses,omitempty" life:"occurrence"`
	// Flapping says that the trouble has come back so often that the card stays open between relapses.
	Flapping bool `json:"flapping,omitempty" life:"occurrence"`
	// Lull is when the last flap ended, on a flapping card whose subjects are all healthy at the moment.
	Lull time.Time `json:"lull,omitzero" life:"occurrence"`
	// Flaps sums up the earlier spells of trouble in this row of relapses, so that a worse outage can be told from one
	// more flap.
	Flaps Flaps `json:"flaps,omitzero" life:"occurrence"`
	// Peak is the highest [Alert.Rank] of the alerts that fired in this occurrence. An alert above it gets a reply.
	Peak int `json:"peak,omitempty" life:"occurrence"`
	// Diagnosis is the unchanged result of the check that named the cause on the card. It is nil before the first
	// verdict.
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty" life:"occurrence"`
	// Latest is the result of a newer check than Diagnosis that has left the card's cause alone. Checks that measured
	// nothing don't count: see [State.LatestDiagnosis].
	Latest *diagnose.Diagnosis `json:"latest,omitempty" life:"occurrence"`
	// Origin is how the trouble began, for later checks whose evidence no longer reaches back that far.
	Origin Origin `json:"origin,omitzero" life:"occurrence"`
	// Urgency is the urgency that the card shows. It can differ from the urgency in Diagnosis, because the incident
	// knows the past: a stalled group stays Act now until it makes progress. If Urgency is empty, Diagnosis decides.
	Urgency diagnose.Urgency `json:"urgency,omitempty" life:"occurrence"`
	// Was is the verdict that the card showed before its present one, if the two have different classes.
	Was *Verdict `json:"was,omitempty" life:"occurrence"`
	// Conclusion is the cause that the thread's reply with the evidence currently explains. That reply is edited only
	// when the conclusion changes, and not after every check.
	Conclusion Conclusion `json:"conclusion,omitzero" life:"occurrence"`
	// Standings say how each of the incident's subjects was doing at its latest check.
	Standings []Standing `json:"standings,omitempty" life:"occurrence"`
	// Troubles are the faults that checks have found on brokers, topics or connectors. A card about groups has none.
	Troubles []Trouble `json:"troubles,omitempty" life:"occurrence"`
	// Slots has the size of each broker's fetch session cache, on a card about full caches.
	Slots []CacheSlots `json:"slots,omitempty" life:"occurrence"`
	// Questions are the last questions that the card has asked. People may still answer one after the card has moved
	// on.
	Questions []Question `json:"questions,omitempty" life:"occurrence"`
	// Carried has the history of the groups that were moved here from another card, such as when each group stopped.
	Carried []Carried `json:"carried,omitempty" life:"occurrence"`
	// Alongside are the groups on other cards whose trouble began in the same minute.
	Alongside []Beginning `json:"alongside,omitempty" life:"occurrence"`
	// Restarted are the ids of the brokers that are back from a restart, for showing a rolling restart's progress.
	Restarted []int32 `json:"restarted,omitempty" life:"occurrence"`
	// Fix tracks whether the change that the playbook advises was made, and has worked.
	Fix Fix `json:"fix,omitzero" life:"occurrence"`
	// BrokerFindings say in brief how each broker's fetch session cache was doing at the latest check.
	BrokerFindings []diagnose.Finding `json:"broker_findings,omitempty" life:"occurrence"`
	// CacheElsewhere says that a check has found a full fetch session cache, which this card leaves to another card.
	CacheElsewhere bool `json:"cache_elsewhere,omitempty" life:"occurrence"`
	// BrokerElsewhere says that this group's card blames an offline broker, and that the team which owns the brokers
	// has its own card for that broker.
	BrokerElsewhere bool `json:"broker_elsewhere,omitempty" life:"occurrence"`
	// Displaced keeps the diagnosis of a full fetch session cache while worse trouble, such as an offline broker, has
	// the card's headline. The cache gets the headline back afterwards.
	Displaced *diagnose.Diagnosis `json:"displaced,omitempty" life:"occurrence"`
	// RetiredBy is who has silenced the incident until its empty group has members again.
	RetiredBy string `json:"retired_by,omitempty" life:"occurrence"`
	// Logs are the newest logs that people gave as evidence.
	Logs []GivenLog `json:"logs,omitempty" life:"occurrence"`
	// Plan is the planned work that covers the incident's trouble now, and so mutes it. Overrun is a plan that has
	// ended while the trouble goes on. Overrun is cleared once people have been mentioned for that trouble.
	Plan    *ledger.Plan `json:"plan,omitempty" life:"occurrence"`
	Overrun *ledger.Plan `json:"overrun,omitempty" life:"occurrence"`
	// Planned is the announced maintenance during which all of the present trouble has happened, so that reports can
	// count the incident as planned. Unlike Plan, it stays set after the maintenance has ended, unless the trouble goes
	// on.
	Planned *ledger.Plan `json:"planned,omitempty" life:"occurrence"`
	// Dismissal is why somebody closed the card.
	Dismissal *Dismissal `json:"dismissal,omitempty" life:"occurrence"`

	// Kept says that the latest diagnosis showed a later phase of the trouble, and that the card has kept its cause: an
	// evicted consumer stays the cause when the group is then found empty. The figures in Diagnosis are then old.
	Kept bool `json:"kept,omitempty" life:"check"`
	// Present is the latest diagnosis, if the card keeps its cause but the steps for that cause no longer help. The
	// card then shows the steps of Present.
	Present *diagnose.Diagnosis `json:"present,omitempty" life:"check"`
	// Rival is another cause that the latest check has found. It replaces the card's cause if the next check agrees.
	Rival Cause `json:"rival,omitzero" life:"check"`
	// PutOff is when a check was last left out, because the watcher had seen no change.
	PutOff time.Time `json:"put_off,omitzero" life:"check"`
	// Trouble is why the latest diagnosis failed.
	Trouble string `json:"trouble,omitempty" life:"check"`
}

// lifetime is a value of the tag "life".
type lifetime string

const (
	oneThread     lifetime = "thread"
	oneOccurrence lifetime = "occurrence"
	oneCheck      lifetime = "check"
)

// fieldsByLife lists, for each lifetime, the indexes of the fields of State that are tagged with it.
var fieldsByLife = func() map[lifetime][]int {
	fields := map[lifetime][]int{}
	for f := range reflect.TypeFor[State]().Fields() {
		life := lifetime(f.Tag.Get("life"))
		fields[life] = append(fields[life], f.Index...)
	}
	return fields
}()

// forget clears the part of the incident's state that holds only for one check, or only for one occurrence of the
// trouble, so that the next one starts without stale values. Each field of [State] has a struct tag "life" that says
// for how long it holds, and every field whose tag equals life is set to zero.
func (s *State) forget(life lifetime) {
	for _, i := range fieldsByLife[life] {
		reflect.ValueOf(s).Elem().Field(i).SetZero()
	}
}

// Timers holds the number of each kind's current timer, 0 for none. Last is the number that was given out last.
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
	// Only the first maxShown alerts keep their labels, texts and links, since a card shows no more than that. The
	// other alerts are only counted and named.
	maxShown = 50
)

// clone returns a copy of the incident that can be changed while an event is handled, without changing the caller's
// original. Only the slices and maps that event handling modifies in place are copied, and the rest stay shared.
func (s State) clone() State {
	s.Subjects = slices.Clone(s.Subjects)
	s.Joined = slices.Clone(s.Joined)
	s.GroupKeys = slices.Clone(s.GroupKeys)
	s.Alerts = slices.Clone(s.Alerts)
	s.History = slices.Clone(s.History)
	s.Standings = slices.Clone(s.Standings)
	s.Troubles = slices.Clone(s.Troubles)
	s.Slots = slices.Clone(s.Slots)
	s.Pages = slices.Clone(s.Pages)
	s.Done = slices.Clone(s.Done)
	s.Corrections = slices.Clone(s.Corrections)
	s.Flaps.Causes = slices.Clone(s.Flaps.Causes)
	s.Known.Outages = slices.Clone(s.Known.Outages)
	s.Known.Extents = maps.Clone(s.Known.Extents)

	return s
}

// Cause returns the finding that the card shows as its headline, such as a consumer's poll timeout, with the urgency
// that the card shows. It is zero until the incident has its first diagnosis.
func (s State) Cause() diagnose.Finding { return s.cause() }

func (s *State) cause() diagnose.Finding {
	if s.Diagnosis == nil {
		return diagnose.Finding{}
	}
	return verdict{*s.Diagnosis, s.Urgency}.finding()
}

// LatestDiagnosis returns the newest diagnosis that could measure something, even if the card still shows the cause
// from an older one. It returns nil before the first verdict.
func (s State) LatestDiagnosis() *diagnose.Diagnosis { return cmp.Or(s.Latest, s.Present, s.Diagnosis) }

// hasCause reports whether the card's diagnosis names a cause, such as a poll timeout. It is false before the first
// diagnosis, and if the diagnosis found nothing wrong or couldn't explain the trouble.
func (s *State) hasCause() bool { return s.Diagnosis != nil && s.cause().Class.Decides() }

// Verdict is the short form of a diagnosis that the incident keeps in its history: the top finding's class, subject and
// headline.
type Verdict struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
	Headline   string              `json:"headline"`
	Subject    string              `json:"subject,omitempty"`
	Shift      Shift               `json:"shift,omitzero"`
	// Left is when the brokers went offline, for a verdict about an outage of brokers.
	Left time.Time `json:"left,omitzero"`
	// Observed is the strongest observation, in words.
	Observed string    `json:"observed,omitempty"`
	At       time.Time `json:"at"`
}

func verdictOf(finding diagnose.Finding, now time.Time) Verdict {
	entry := Verdict{
		Class:      finding.Class,
		Confidence: finding.Confidence,
		Headline:   finding.Headline,
		Subject:    finding.Subject,
		Shift:      causeOf(finding).Shift,
		Left:       readDeparture(finding),
		At:         now,
	}

	if len(finding.Citations) > 0 {
		entry.Observed = finding.Citations[0].Value
	}
	return entry
}

func (s *State) lastVerdict() Verdict {
	if len(s.History) == 0 {
		return Verdict{}
	}
	return s.History[len(s.History)-1]
}
