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
// Each field declares how long it lives: as long as the thread, until the next occurrence begins,
// or until the next diagnosis. [State.forget] goes by that, and nothing else resets a field.
type State struct {
	ID       string    `json:"id" life:"thread"`
	Cluster  string    `json:"cluster" life:"thread"`
	Kind     Kind      `json:"kind" life:"thread"`
	Phase    Phase     `json:"phase" life:"thread"`
	Opened   time.Time `json:"opened" life:"thread"`
	ClosedAt time.Time `json:"closed_at,omitzero" life:"thread"`
	Previous string    `json:"previous,omitempty" life:"thread"`
	// Suspected is the id of an ended incident whose trouble may be back: see [State.NeedsDiagnosisOf].
	Suspected string `json:"suspected,omitempty" life:"thread"`
	// Into is the id of the incident that absorbed this one, at the latest when a verdict found its cause or its group.
	Into string `json:"into,omitempty" life:"thread"`
	// Hidden says that nothing is posted yet. It lasts only while the watcher alone has reported the trouble, and no
	// diagnosis has confirmed that.
	Hidden     bool `json:"hidden,omitempty" life:"thread"`
	Occurrence int  `json:"occurrence" life:"thread"`
	// EndedBefore is when the previous occurrence was over, on this card or on another.
	EndedBefore time.Time `json:"ended_before,omitzero" life:"thread"`
	// Edited is when the card was last written, and Reworded when more than its figures changed.
	Edited   time.Time `json:"edited,omitzero" life:"thread"`
	Reworded time.Time `json:"reworded,omitzero" life:"thread"`

	// Subjects are what the incident is about. Joined are further subjects, whose alerts it explains.
	Subjects  []Subject `json:"subjects" life:"thread"`
	Joined    []Subject `json:"joined,omitempty" life:"thread"`
	GroupKeys []string  `json:"group_keys,omitempty" life:"thread"`
	Alerts    []Alert   `json:"alerts" life:"thread"`
	// Truncated counts the alerts that the sender or the bot cut, of the last delivery that lost any.
	Truncated int       `json:"truncated,omitempty" life:"thread"`
	LastNews  time.Time `json:"last_news" life:"thread"`
	// Lead is the group whose diagnosis is shown, zero where it is about brokers or topics.
	Lead    Subject   `json:"lead,omitzero" life:"thread"`
	FirstAt time.Time `json:"first_at,omitzero" life:"thread"`
	History []Verdict `json:"history,omitempty" life:"thread"`
	// Turns are the ids of the evidence of the newest checks that changed the card's cause or colour.
	Turns []string `json:"turns,omitempty" life:"thread"`

	// Looking says that a check is under way, and Again that one is wanted, the first one too: it becomes a [Look] once
	// none is under way. LookSeq numbers the last check that was asked for, and SeenSeq the last whose result came.
	Looking  bool      `json:"looking,omitempty" life:"thread"`
	Again    bool      `json:"again,omitempty" life:"thread"`
	LookSeq  int64     `json:"look_seq,omitempty" life:"thread"`
	SeenSeq  int64     `json:"seen_seq,omitempty" life:"thread"`
	LastLook time.Time `json:"last_look,omitzero" life:"thread"`
	NextLook time.Time `json:"next_look,omitzero" life:"thread"`
	// Timers are the numbers of the timers that count; others are superseded.
	Timers Timers `json:"timers" life:"thread"`

	// Known is the trouble that people know of. It names its occurrence, and [move.reviewKnown] ends
	// it, together with the four fields that follow.
	Known   Known  `json:"known,omitzero" life:"thread"`
	AckedBy string `json:"acked_by,omitempty" life:"thread"`
	// AckedID is the same person's id in Slack.
	AckedID string `json:"acked_id,omitempty" life:"thread"`
	// Called is when people were last mentioned.
	Called time.Time `json:"called,omitzero" life:"thread"`
	// Calls counts the mentions of one outage that came while no alert fired.
	Calls int `json:"calls,omitempty" life:"thread"`
	// Unanswered is the last mention, until somebody answers the card.
	Unanswered Call `json:"unanswered,omitzero" life:"thread"`
	// Mention says why people are mentioned next, or aren't.
	Mention Mention `json:"mention,omitzero" life:"thread"`
	// Outages are its subjects that are Act now, each with the decision on it.
	Outages []Outage `json:"outages,omitempty" life:"thread"`
	// Done has the done steps of all occurrences, for the postmortem. Each names its occurrence.
	Done []Done `json:"done,omitempty" life:"thread"`
	// Skipped are the steps that somebody passed over.
	Skipped []Done `json:"skipped,omitempty" life:"thread"`
	// Notes are the newest remarks that people made in the thread.
	Notes []Note `json:"notes,omitempty" life:"thread"`
	// Plans are the planned work in its cluster: see [Replanned].
	Plans []ledger.Plan `json:"plans,omitempty" life:"thread"`
	// Silence is the newest silence of this incident, until it ends.
	Silence     *Silence     `json:"silence,omitempty" life:"thread"`
	Corrections []Correction `json:"corrections,omitempty" life:"thread"`
	// Pages are its alerts in Alertmanager, with those that have just ended.
	Pages []Page `json:"pages,omitempty" life:"thread"`
	// Escalation is that of the pages that begin from now on. It rises when an outage outgrows a silence or earlier
	// flaps, and when a page ends while it is silenced.
	Escalation int `json:"escalation,omitempty" life:"thread"`
	// ToldChannels are the other channels that wait to hear of its end: see [OthersTold].
	ToldChannels []string `json:"told_channels,omitempty" life:"thread"`

	// Since is when the current occurrence began; Ended when it was over.
	Since time.Time `json:"since" life:"occurrence"`
	Ended time.Time `json:"ended,omitzero" life:"occurrence"`
	// Gone is since when the trouble is over, although alerts may still fire.
	Gone time.Time `json:"gone,omitzero" life:"occurrence"`
	// Over says that a check after the end no longer found the cause.
	Over bool `json:"over,omitempty" life:"occurrence"`
	// ToldOver says that no further reply is due about the end of this occurrence.
	ToldOver bool `json:"told_over,omitempty" life:"occurrence"`
	// HasEndReply says that such a reply was posted. An end that nobody waits for gets none.
	HasEndReply bool `json:"has_end_reply,omitempty" life:"occurrence"`
	// Waking says that an alert came after the end, and has not been diagnosed yet.
	Waking bool `json:"waking,omitempty" life:"occurrence"`
	// Woken is when an alert last came after the end.
	Woken time.Time `json:"woken,omitzero" life:"occurrence"`
	// Relapses counts the occurrences in a row that began soon after the one before ended.
	Relapses int  `json:"relapses,omitempty" life:"occurrence"`
	Flapping bool `json:"flapping,omitempty" life:"occurrence"`
	// Lull is since when only the flapping keeps the card open.
	Lull time.Time `json:"lull,omitzero" life:"occurrence"`
	// Flaps is what the trouble of those occurrences was like.
	Flaps Flaps `json:"flaps,omitzero" life:"occurrence"`
	// Peak is the highest severity rank that fired in this occurrence.
	Peak int `json:"peak,omitempty" life:"occurrence"`
	// Diagnosis is the verdict that is shown: the check that named the cause, as it came. It is nil until there is one.
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty" life:"occurrence"`
	// Latest is the last check that measured something, if that is later than Diagnosis: see [State.LatestDiagnosis].
	Latest *diagnose.Diagnosis `json:"latest,omitempty" life:"occurrence"`
	// Origin is how the trouble of Diagnosis began.
	Origin Origin `json:"origin,omitzero" life:"occurrence"`
	// Urgency is the incident's own, which a diagnosis alone can't know. Where it is empty, that of Diagnosis holds.
	Urgency diagnose.Urgency `json:"urgency,omitempty" life:"occurrence"`
	// Was is the verdict that the shown one replaced, if that had another class.
	Was *Verdict `json:"was,omitempty" life:"occurrence"`
	// Conclusion is what the evidence in the thread was posted for.
	Conclusion Conclusion `json:"conclusion,omitzero" life:"occurrence"`
	// Standings are the latest measurements of its subjects.
	Standings []Standing `json:"standings,omitempty" life:"occurrence"`
	// Troubles are those that its checks have found, unless it is about groups.
	Troubles []Trouble `json:"troubles,omitempty" life:"occurrence"`
	// Slots are those of its brokers, if it is about full caches.
	Slots []CacheSlots `json:"slots,omitempty" life:"occurrence"`
	// Questions are the last ones that the card has asked.
	Questions []Question `json:"questions,omitempty" life:"occurrence"`
	// Carried is what its groups went through on the card that they were split off.
	Carried []Carried `json:"carried,omitempty" life:"occurrence"`
	// Alongside are the groups on other cards whose trouble began in the same minute.
	Alongside []Beginning `json:"alongside,omitempty" life:"occurrence"`
	// Restarted are the brokers that are back from a restart.
	Restarted []int32 `json:"restarted,omitempty" life:"occurrence"`
	Fix       Fix     `json:"fix,omitzero" life:"occurrence"`
	// BrokerFindings say in brief how each broker's fetch session cache was doing at the latest check.
	BrokerFindings []diagnose.Finding `json:"broker_findings,omitempty" life:"occurrence"`
	// CacheElsewhere says that a check has found a full cache to be on another card.
	CacheElsewhere bool `json:"cache_elsewhere,omitempty" life:"occurrence"`
	// BrokerElsewhere says that a group's card shows an offline broker whose owner has a card for it.
	BrokerElsewhere bool `json:"broker_elsewhere,omitempty" life:"occurrence"`
	// Displaced is the diagnosis of a full cache, while worse trouble of the same card has the headline.
	Displaced *diagnose.Diagnosis `json:"displaced,omitempty" life:"occurrence"`
	// RetiredBy is who silenced it until its group has members again.
	RetiredBy string `json:"retired_by,omitempty" life:"occurrence"`
	// Logs are the newest logs that people gave as evidence.
	Logs []GivenLog `json:"logs,omitempty" life:"occurrence"`
	// Plan is the planned work that covers its trouble. Overrun is a plan that the trouble has outlasted, until people
	// were mentioned for that.
	Plan    *ledger.Plan `json:"plan,omitempty" life:"occurrence"`
	Overrun *ledger.Plan `json:"overrun,omitempty" life:"occurrence"`
	// Planned is the plan that has covered all of its trouble so far. It stays when the plan is over.
	Planned *ledger.Plan `json:"planned,omitempty" life:"occurrence"`
	// Dismissal is why somebody closed the card.
	Dismissal *Dismissal `json:"dismissal,omitempty" life:"occurrence"`

	// Kept says that the card has kept its cause although the latest diagnosis showed another phase of the trouble. Of
	// Diagnosis, only the cause is then current.
	Kept bool `json:"kept,omitempty" life:"check"`
	// Present is that latest diagnosis, if the card shows its steps because those of the cause no longer fit.
	Present *diagnose.Diagnosis `json:"present,omitempty" life:"check"`
	// Rival is the cause that takes the card if the next diagnosis agrees.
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

// fieldsByLife has the indexes of State's fields.
var fieldsByLife = func() map[lifetime][]int {
	fields := map[lifetime][]int{}
	for f := range reflect.TypeFor[State]().Fields() {
		life := lifetime(f.Tag.Get("life"))
		fields[life] = append(fields[life], f.Index...)
	}
	return fields
}()

// forget zeroes the fields of a lifetime that has ended.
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
	// maxShown alerts keep their labels, texts and links, since a card shows no
	// more; the others are counted and named.
	maxShown = 50
)

// clone copies the slices and maps that a step changes in place.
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

// Cause is the finding that the card shows, at the incident's urgency. It is zero before the first verdict.
func (s State) Cause() diagnose.Finding { return s.cause() }

func (s *State) cause() diagnose.Finding {
	if s.Diagnosis == nil {
		return diagnose.Finding{}
	}
	return verdict{*s.Diagnosis, s.Urgency}.finding()
}

// LatestDiagnosis is the last check that measured something, nil before the first verdict.
func (s State) LatestDiagnosis() *diagnose.Diagnosis { return cmp.Or(s.Latest, s.Present, s.Diagnosis) }

// hasCause reports whether the card names a cause.
func (s *State) hasCause() bool { return s.Diagnosis != nil && s.cause().Class.Decides() }

// Verdict is a diagnosis in one line.
type Verdict struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
	Headline   string              `json:"headline"`
	Subject    string              `json:"subject,omitempty"`
	Shift      Shift               `json:"shift,omitzero"`
	// Left is when the brokers of an outage left.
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
