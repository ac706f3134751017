package legacy

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// state is an incident as schemas 1 to 11 stored it. Parts whose JSON is still the same have today's types.
type state struct {
	ID      string         `json:"id"`
	Cluster string         `json:"cluster"`
	Kind    incident.Kind  `json:"kind"`
	Phase   incident.Phase `json:"phase"`
	Hidden  bool           `json:"hidden"`
	Into    string         `json:"into"`

	Opened     time.Time `json:"opened"`
	ClosedAt   time.Time `json:"closed_at"`
	Occurrence int       `json:"occurrence"`
	Since      time.Time `json:"since"`
	// Gone is when checks found the trouble over, and Ended when its alerts had resolved too. EndedBefore is the
	// recovery from the trouble before.
	Gone        time.Time `json:"gone"`
	Ended       time.Time `json:"ended"`
	EndedBefore time.Time `json:"ended_before"`
	Reworded    time.Time `json:"reworded"`

	// Subjects has only the channel, on a list.
	Subjects  []incident.Subject `json:"subjects"`
	Alerts    []alert            `json:"alerts"`
	Truncated int                `json:"truncated"`
	LastNews  time.Time          `json:"last_news"`

	// Looking says that a check runs, and Again that another is wanted. Failure is why the last one failed.
	Looking   bool      `json:"looking"`
	Again     bool      `json:"again"`
	CheckSeq  int64     `json:"look_seq"`
	LastCheck time.Time `json:"last_look"`
	NextCheck time.Time `json:"next_look"`
	PutOff    time.Time `json:"put_off"`
	Failure   string    `json:"trouble"`

	// Lead is the group that Diagnosis is about, if any. Urgency is the card's, where that isn't the diagnosis's.
	Lead      incident.Subject    `json:"lead"`
	Diagnosis *diagnose.Diagnosis `json:"diagnosis"`
	Urgency   diagnose.Urgency    `json:"urgency"`
	// Latest and Present are newer diagnoses that have left the cause alone. Displaced is that of a full fetch session
	// cache, while worse trouble has the card.
	Latest    *diagnose.Diagnosis `json:"latest"`
	Present   *diagnose.Diagnosis `json:"present"`
	Displaced *diagnose.Diagnosis `json:"displaced"`
	History   []incident.Verdict  `json:"history"`
	Turns     []string            `json:"turns"`
	Origin    struct {
		Rates *diagnose.EarlierRates `json:"rates"`
	} `json:"origin"`

	SubjectHealth []subjectHealth       `json:"standings"`
	Carried       []carried             `json:"carried"`
	Troubles      []trouble             `json:"troubles"`
	Slots         []incident.CacheSlots `json:"slots"`
	Restarted     []int32               `json:"restarted"`
	Fix           incident.Fix          `json:"fix"`

	// Lull is when the last flap ended, while the subjects are healthy between two.
	Relapses int       `json:"relapses"`
	Flapping bool      `json:"flapping"`
	Lull     time.Time `json:"lull"`
	Flaps    flaps     `json:"flaps"`

	// Called is the last mention, and Calls their number while no alert fired.
	Called  time.Time `json:"called"`
	Calls   int       `json:"calls"`
	Known   known     `json:"known"`
	Mention struct {
		Reason incident.MentionReason `json:"reason"`
		At     time.Time              `json:"at"`
	} `json:"mention"`
	Outages      []outage        `json:"outages"`
	Pages        []incident.Page `json:"pages"`
	Escalation   int             `json:"escalation"`
	ToldChannels []string        `json:"told_channels"`

	// RetiredBy is who has silenced the card until its group has members again.
	AckedBy   string         `json:"acked_by"`
	AckedID   string         `json:"acked_id"`
	RetiredBy string         `json:"retired_by"`
	Silence   *incident.Mute `json:"silence"`
	Dismissal *incident.Mute `json:"dismissal"`

	// Plans are all of the cluster's. Plan covers the whole card, Overrun has ended while the trouble goes on, and
	// all of the trouble has happened during Planned.
	Plans   []ledger.Plan `json:"plans"`
	Plan    *ledger.Plan  `json:"plan"`
	Overrun *ledger.Plan  `json:"overrun"`
	Planned *ledger.Plan  `json:"planned"`

	Done        []incident.Done       `json:"done"`
	Skipped     []incident.Done       `json:"skipped"`
	Questions   []incident.Question   `json:"questions"`
	Logs        []incident.GivenLog   `json:"logs"`
	Notes       []incident.Note       `json:"notes"`
	Corrections []incident.Correction `json:"corrections"`
}

type alert struct {
	incident.Alert
	// Watcher says that the bot has made the alert up for trouble that its watcher found. Joined says that the alert
	// is on the card only because the card's cause explains it.
	Watcher bool `json:"watcher"`
	Joined  bool `json:"joined"`
}

// subjectHealth is how a group was doing at its last check. All other subjects of a card shared one, of the cluster.
type subjectHealth struct {
	incident.Reading
	// Cluster is set only on a list.
	Cluster string `json:"cluster"`
	Resting extent `json:"at_rest"`
	// Settled says that the subject has recovered without a second healthy check, and ByBroker that an outage of
	// brokers holds it up. FromLogs says that the headline may quote a log.
	Settled  bool `json:"settled"`
	ByBroker bool `json:"by_broker"`
	FromLogs bool `json:"from_logs"`
	// MembersBeforeHang is 0 unless a consumer that was evicted at max.poll.interval.ms is still away.
	MembersBeforeHang int `json:"members_before_hang"`
	// Mended is when the consumers were last redeployed.
	Mended  time.Time     `json:"mended"`
	History healthHistory `json:"course"`
}

// healthHistory is what all checks of an occurrence have seen of a subject.
type healthHistory struct {
	// WasUnhealthy says that a check has measured trouble, and Urgent that this was Act now.
	WasUnhealthy bool `json:"ailed"`
	Urgent       bool `json:"urgent"`
	Eased        bool `json:"eased"`

	// WellBefore is the last healthy check before the trouble, and OutageAt the last that found brokers offline.
	Onset      time.Time `json:"onset"`
	WellBefore time.Time `json:"well_before"`
	OutageAt   time.Time `json:"outage_at"`
	ColouredAt time.Time `json:"coloured_at"`
	Improved   time.Time `json:"improved"`
	WellSince  time.Time `json:"well_since"`
	Wells      int       `json:"wells"`

	// Stopped is the start of the first stop, Rested that of the latest, and LastStopped the last check during it.
	Stopped     time.Time      `json:"stopped"`
	Rested      time.Time      `json:"rested"`
	LastStopped time.Time      `json:"last_stopped"`
	Resumed     time.Time      `json:"resumed"`
	Stops       int            `json:"stops"`
	StoppedBy   diagnose.Class `json:"stopped_by"`
	Halt        halt           `json:"halt"`
	// ExtentChanging is since when checks have measured another extent, which has yet to last.
	Extent         extent    `json:"extent"`
	ExtentChanging time.Time `json:"extent_changing"`

	Trigger      diagnose.Class `json:"trigger"`
	Period       time.Duration  `json:"period"`
	HungWith     int            `json:"hung_with"`
	MissingAtEnd int            `json:"missing_at_end"`

	PeakLag  int64         `json:"peak_lag"`
	PeakWait time.Duration `json:"peak_wait"`
	HasGap   bool          `json:"has_gap"`
}

// halt is a stop that hasn't ended. Offset has the sums of Summed partitions: its own, and those in Resting.
type halt struct {
	At      time.Time                 `json:"at"`
	Offset  incident.Offset           `json:"offset"`
	Resting []diagnose.TopicPartition `json:"resting"`
	Summed  int64                     `json:"summed"`
	Moves   int                       `json:"moves"`
	Reached int64                     `json:"reached"`
}

// extent is how much of a group stood still, and 0 if that wasn't measured.
type extent int

// extentPart is some of the partitions. Higher values are all of them.
const extentPart extent = 1

// carried is the past of a group that has come from another card.
type carried struct {
	Subject    incident.Subject `json:"subject"`
	Stopped    time.Time        `json:"stopped"`
	PeakLag    int64            `json:"peak_lag"`
	FirstCause incident.Verdict `json:"first_cause"`
}

// trouble is a fault of a broker, a topic or a connector. A stray one was waiting for a card of its own.
type trouble struct {
	Subject incident.Subject `json:"subject"`
	Class   diagnose.Class   `json:"class"`
	Sight   string           `json:"sight"`
	Stray   bool             `json:"stray"`
	Urgent  bool             `json:"urgent"`
}

type flaps struct {
	Causes  []diagnose.Class `json:"causes"`
	Longest time.Duration    `json:"longest"`
	Extent  extent           `json:"extent"`
	// Further counts the stops that began no occurrence.
	Further int       `json:"further"`
	Ended   time.Time `json:"ended"`
}

// known is the trouble that people were mentioned for, or have reacted to. See [standing.nameOutage] for the names.
type known struct {
	At      time.Time         `json:"at"`
	Urgency diagnose.Urgency  `json:"urgency"`
	Outages []string          `json:"outages"`
	Extents map[string]extent `json:"extents"`
}

type outage struct {
	Cluster string           `json:"cluster"`
	Subject incident.Subject `json:"subject"`
	Hold    incident.Hold    `json:"hold"`
}

var wholeCluster = incident.Subject{Kind: incident.SubjectCluster}

func (s *state) isList() bool {
	lists := []incident.Kind{
		incident.KindUnknownCluster, incident.KindRest, incident.KindEarlier, incident.KindSelf, incident.KindTest,
	}
	return slices.Contains(lists, s.Kind)
}

func (s *state) hasEnded() bool { return s.Phase == incident.Resolved || s.Phase == incident.Closed }

func (s *state) hasRecovered() bool { return s.hasEnded() || !s.Gone.IsZero() }

// findLeadSubject returns the subject whose health goes with the card's diagnosis.
func (s *state) findLeadSubject() incident.Subject {
	if s.Lead.IsGroup() {
		return s.Lead
	}
	return wholeCluster
}

// findLeadHealth returns a subjectHealth without a time if the lead has none.
func (s *state) findLeadHealth() subjectHealth {
	subject := s.findLeadSubject()
	if i := slices.IndexFunc(s.SubjectHealth, func(x subjectHealth) bool { return x.Subject == subject }); i >= 0 {
		return s.SubjectHealth[i]
	}
	return subjectHealth{Reading: incident.Reading{Subject: subject}}
}

func (x subjectHealth) hasRecovered() bool { return x.History.Wells >= 2 || x.Settled }

// nameOutage returns the name that [known] has for the subject's outage, such as "group orders" or "broker 3".
func (x subjectHealth) nameOutage() string {
	if x.Subject == wholeCluster && diagnose.ParseSubject(x.Cause).Kind != diagnose.SubjectGroup {
		return x.Cluster + x.Cause
	}
	return x.Cluster + x.Subject.String()
}
