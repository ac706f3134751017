package diagnose

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Confidence says how far a finding may be trusted. It is derived from what
// was read, never typed in.
type Confidence string

// The confidences.
const (
	// Confirmed: every need was read, every condition holds, every
	// corroboration was seen, no alternative is left.
	Confirmed Confidence = "confirmed"
	// Likely: the conditions hold, something corroborating is missing or a
	// commoner cause was chosen among inseparable ones.
	Likely Confidence = "likely"
	// Provisional: it holds now and time must confirm it.
	Provisional Confidence = "provisional"
	// Open: it could not be excluded because evidence is missing.
	Open Confidence = "open"
)

// Diagnosis is the answer of rules.Classify. Its JSON form is a public contract
// (schema 1): keys are added, never renamed or removed.
type Diagnosis struct {
	Schema int       `json:"schema"`
	At     time.Time `json:"at"`
	Target Target    `json:"target"`
	// ErrorName is the error that was looked for, if any.
	ErrorName ErrorName `json:"error_name,omitempty"`
	// ErrorNote is the answer about that error where the first finding is about something else, such as an outage.
	ErrorNote string `json:"error_note,omitempty"`
	// Health is how the subjects are doing, worst first. Log text alone measures none.
	Health []Health `json:"health,omitempty"`
	// HistoryFrom is where the groups' history in the offsets topic begins for this answer: the
	// window's start, or later where a bound or compaction cut it. Zero where none was read.
	HistoryFrom time.Time `json:"history_from,omitzero"`
	// Survey counts the groups behind an answer about the whole cluster.
	Survey Survey `json:"survey,omitzero"`
	// FurthestBehind are the three of those groups with the most lag, the worst first. They may be healthy.
	FurthestBehind []GroupLag `json:"furthest_behind,omitempty"`
	// Findings are the classes that hold, primary cause first. Never empty:
	// "quiet" and "undecided" are classes.
	Findings   []Finding   `json:"findings"`
	RuledOut   []RuledOut  `json:"ruled_out"`
	BlindSpots []BlindSpot `json:"blind_spots"`
	// NotJudged is empty: every class has a rule. The key stays for readers.
	NotJudged []Class `json:"not_judged"`
	// Blast says what else is affected.
	Blast Blast `json:"blast_radius"`
	// Partitions are those of the group that was asked about, what stands out first; at most [MaxProgress].
	Partitions []PartitionLine `json:"partitions,omitempty"`
	// MorePartitions counts its other partitions, and MoreStandingOut those of them that stand out.
	MorePartitions  int `json:"more_partitions,omitempty"`
	MoreStandingOut int `json:"more_standing_out,omitempty"`
	// Changes is what changed around the subject of the first finding; nil where the evidence has none.
	Changes *ChangeReport `json:"changes,omitempty"`
	// RelatedEvidence is evidence on the subject of a first finding that is only a symptom. No rule rests on it.
	RelatedEvidence []Citation `json:"bearing,omitempty"`
	// Observations are what differs from its own past, whether or not a finding explains it.
	Observations []Observation `json:"observations,omitempty"`
	// Evictions has a count for each group in question that has had an eviction lately, or a restart amid trouble.
	Evictions []Evictions `json:"evictions,omitempty"`
	// Departures are the entries that this diagnosis adds to the target group's list, or revises there.
	Departures []EarlierLoss `json:"-"`
	// Topic is set for a question about a topic.
	Topic *TopicSummary `json:"topic,omitempty"`
	// Connection decides the form of the commands in its steps.
	Connection Connection `json:"connection,omitzero"`
	// Chart is the series that tells the story; only set where messages are made of it.
	Chart *Chart `json:"chart,omitempty"`
	// NextCheckSeconds is when to look again, 0 = no need.
	NextCheckSeconds int `json:"next_look_seconds"`
}

// Primary returns the first finding.
func (d Diagnosis) Primary() Finding {
	if len(d.Findings) == 0 {
		return Finding{}
	}
	return d.Findings[0]
}

// Finding is one class that holds for one subject.
type Finding struct {
	Class      Class      `json:"class"`
	Family     Family     `json:"family"`
	Headline   string     `json:"headline"`
	Confidence Confidence `json:"confidence"`
	// Urgency says whether somebody has to get up for it.
	Urgency Urgency `json:"urgency"`
	// Past is the headline once it is over; empty = the same.
	Past string `json:"past,omitempty"`
	// Subject is "broker 3", "group orders" or "topic t".
	Subject string `json:"subject"`
	// Summary says in a few sentences what happened and what it means. Outside text in it is not escaped.
	Summary string `json:"summary"`
	// Why, Now and SoFar are the parts of Summary for a finding about a group: what is behind the headline, how the
	// group is doing, and what the trouble has cost. All three are empty for other findings, for those about a past
	// moment or a log alone, and for those that an earlier release stored.
	Why   string `json:"why,omitempty"`
	Now   string `json:"now,omitempty"`
	SoFar string `json:"so_far,omitempty"`
	// Inferred is [Outcome.Inferred] while the diagnosis is being made, and nil afterwards.
	Inferred []string `json:"-"`
	// Citations are the observations it rests on, strongest first.
	Citations []Citation `json:"citations"`
	// Alternatives are causes that the sources at hand cannot tell from it.
	Alternatives []Alternative `json:"alternatives"`
	// Decides names the one observation that would tell them apart, or what
	// time has to show.
	Decides string `json:"decides"`
	// Missing names the corroboration that was not seen, in words.
	Missing []string `json:"missing,omitempty"`
	// Explains are the classes whose symptoms this cause accounts for.
	Explains []Class `json:"explains,omitempty"`
	// Touched is what else the cause was seen to reach. An alert about anything
	// else is not explained by it.
	Touched []Touched `json:"touched,omitempty"`
	// Coordinator is the broker that evicted the group's members, as in "broker 2"; empty for other findings.
	Coordinator string `json:"coordinator,omitempty"`
	// Scope is the partitions and members that it is about.
	Scope Scope `json:"scope,omitzero"`
	// Members are the consumers it is about, where there are several.
	Members []MemberLine `json:"members,omitempty"`
	// Timeline tells an eviction in the order of time.
	Timeline []Event `json:"timeline,omitempty"`
	// Facts are the numbers that playbooks compute with, by name. Each rule
	// declares the names it provides (Rule.Provides).
	Facts []Fact `json:"facts,omitempty"`
	// Impact is nil only in findings that an earlier release stored.
	Impact *Impact `json:"impact,omitempty"`
	// Basis is "logs" for a finding that rests on log text alone.
	Basis string `json:"basis,omitempty"`
	// Unrelated says that it is true, and can't explain the alert that fires.
	Unrelated bool `json:"unrelated,omitempty"`
	// Rivals is a sentence on the less likely causes, which the summary leaves out.
	Rivals string `json:"rivals,omitempty"`
	// Repeats is a sentence on how many evictions its group has had, and whom they hit. It is empty after the first.
	Repeats string `json:"repeats,omitempty"`
	// Answers are those that people gave about this trouble. Carried are those about an earlier loss like it.
	Answers []GivenAnswer `json:"answers,omitempty"`
	Carried []GivenAnswer `json:"carried_answers,omitempty"`
	// Aside says that it does not touch what was asked: it is true, and stands
	// behind what does.
	Aside bool `json:"-"`
	// At is when it happened, at the latest.
	At time.Time `json:"-"`
	// Losses has an entry for each member that it is about, oldest first. A rule may leave it empty.
	Losses []EarlierLoss `json:"-"`
	// Advice is set only in findings that an earlier release stored. It replaces the steps of the playbook.
	Advice *Advice `json:"advice,omitempty"`
	// Reader is the software behind its group or connector.
	Reader Reader `json:"reader,omitzero"`
}

// Advice is a next step that an earlier release stored with a finding.
type Advice struct {
	// Safety is the most that the text asks to touch, as in a playbook; empty when it only looks.
	Safety string `json:"safety,omitempty"`
	Title  string `json:"title"`
	Text   string `json:"text"`
	// Avoid says what not to do, Why the reason.
	Avoid string `json:"avoid,omitempty"`
	Why   string `json:"why,omitempty"`
}

// Fact looks a fact up by name.
func (f Finding) Fact(name string) (Fact, bool) {
	for _, x := range f.Facts {
		if x.Name == name {
			return x, true
		}
	}
	return Fact{}, false
}

// IsOver reports whether the finding tells of an episode that was measured to have ended.
func (f Finding) IsOver() bool {
	over, _ := f.Fact("over")
	return over.Text == "yes"
}

// IsEnding reports whether the finding's cause has gone, and only time has yet to show that it is over.
func (f Finding) IsEnding() bool {
	_, leadersLeft := f.Fact("leaders_left")
	return leadersLeft
}

// Citation is one observation: where it stands in the evidence, what was read
// there, in words with units, and where it came from.
type Citation struct {
	// Path leads into the evidence, for example
	// brokers[3].errors.fetch_session_id_not_found or
	// groups[orders].history.records[2].
	Path string `json:"path"`
	// Value is a short sentence with numbers and units.
	Value  string `json:"value"`
	Source string `json:"source"`
	Link   string `json:"link,omitempty"`
	// Restated says that the finding's headline and summary tell the same.
	Restated bool `json:"restated,omitempty"`
	// Excludes is a class that it is cited against.
	Excludes Class `json:"excludes,omitempty"`
}

// Event is one point of a timeline.
type Event struct {
	Text string `json:"text"`
	// Replaces is the path of the citation that says the same, if one does.
	Replaces string `json:"replaces,omitempty"`
}

// Alternative is a class that could explain the same evidence.
type Alternative struct {
	Class   Class  `json:"class"`
	Because string `json:"because"`
}

// RuledOut is a class that was checked and excluded, with the observation.
type RuledOut struct {
	Class   Class  `json:"class"`
	Because string `json:"because"`
	// Foremost is the first subject's part of Because, where that is about several.
	Foremost string `json:"foremost,omitempty"`
}

// BlindSpot is evidence that could not be read, and the classes it leaves open.
type BlindSpot struct {
	// Reading names the section: "client_metrics", "offsets_topic",
	// "broker_metrics", "admin_api", "watcher", "logs", "pods", "connect".
	Reading    string  `json:"reading"`
	Status     Status  `json:"status"`
	LeavesOpen []Class `json:"leaves_open"`
	// Detail is a safe sentence, and how to make it visible where known.
	Detail string `json:"detail,omitempty"`
}

// PartitionLine says how far a group is in one partition.
type PartitionLine struct {
	// Partition is written topic-number, Consumer is the client id of its reader.
	Partition string `json:"partition"`
	Consumer  string `json:"consumer,omitempty"`
	// Leader is a broker id, -1 without one; nil in diagnoses that an earlier release stored.
	Leader *int32 `json:"leader,omitempty"`
	// Member is the start of its member id, where another member has that client id and host.
	Member string `json:"member,omitempty"`
	// Memberless says that its kind of reader never joins the group, so that no Consumer is missing.
	Memberless bool `json:"memberless,omitempty"`
	// StandsOut says that it stands still, falls behind or has no reader.
	StandsOut bool `json:"stands_out"`
	// Waiting are the unread records, BehindSeconds the age of the oldest of them.
	Waiting       int64 `json:"waiting"`
	BehindSeconds int   `json:"behind_seconds"`
	// LagUnknown says that the partition's end couldn't be read, so that Waiting is 0 for want of a number.
	LagUnknown bool `json:"lag_unknown,omitempty"`
	// Gains is by how many a minute they grow; negative while the group catches up, and
	// nil when unknown.
	Gains *float64 `json:"gains_per_minute,omitempty"`
	// StillSince is when the group moved last, for one that stands still; LevelAt is when it
	// will have caught up at this pace.
	StillSince time.Time `json:"still_since,omitzero"`
	LevelAt    time.Time `json:"level_at,omitzero"`
}

// MemberLine says what became of one consumer.
type MemberLine struct {
	// Consumer is its client id, else its member id; Host is where it runs, as the broker sees it.
	Consumer string `json:"consumer"`
	Host     string `json:"host,omitempty"`
	// State is a few words: "still gone", "back after 20 seconds", "no commit for 4 minutes".
	State string `json:"state"`
}

// MaxMembers bounds the consumers that a finding lists.
const MaxMembers = 50

// Blast is what else the incident touches.
type Blast struct {
	Groups []string `json:"groups,omitempty"`
	Topics []string `json:"topics,omitempty"`
	// LagRecords is the total lag of the groups above, -1 when unknown.
	LagRecords int64 `json:"lag_records"`
	// OtherGroups tells how the coordinator's other groups fare, in words.
	OtherGroups string `json:"other_groups,omitempty"`
}

// Unit is the unit of a fact.
type Unit string

// The units of facts.
const (
	UnitNone    Unit = ""
	UnitCount   Unit = "count"
	UnitSeconds Unit = "s"
	UnitMillis  Unit = "ms"
	UnitBytes   Unit = "bytes"
	UnitPercent Unit = "percent"
	UnitTime    Unit = "time"
	UnitText    Unit = "text"
	// UnitLink is an address that a person may open.
	UnitLink Unit = "link"
)

// Fact is one named value. Number is used for counts, durations, bytes and
// percents, Text for text, links and times (RFC 3339).
type Fact struct {
	Name   string  `json:"name"`
	Unit   Unit    `json:"unit"`
	Number float64 `json:"number"`
	Text   string  `json:"text"`
}

// MarshalJSON writes the number or the text, whichever the unit has: a number of
// 0 is a value.
func (f Fact) MarshalJSON() ([]byte, error) {
	if f.Unit == UnitText || f.Unit == UnitTime || f.Unit == UnitLink {
		return json.Marshal(struct {
			Name string `json:"name"`
			Unit Unit   `json:"unit"`
			Text string `json:"text"`
		}{f.Name, f.Unit, f.Text})
	}

	return json.Marshal(struct {
		Name   string  `json:"name"`
		Unit   Unit    `json:"unit"`
		Number float64 `json:"number"`
	}{f.Name, f.Unit, f.Number})
}

// FactSpec declares a fact that a rule provides.
type FactSpec struct {
	Name string
	Unit Unit
	// Meaning is one line for authors of playbooks.
	Meaning string
	// Optional facts may be missing from a finding; a playbook step that uses
	// one must say so in its `when`.
	Optional bool
}

// Need names a section of the evidence that a rule cannot do without.
type Need string

// The needs. They are also the names of blind spots; facts.Facts.NeedReading finds the
// reading behind each.
const (
	NeedBrokerMetrics Need = "broker_metrics"
	NeedSlots         Need = "slots"
	NeedDemand        Need = "demand"
	NeedAdmin         Need = "admin_api"
	NeedOffsets       Need = "offsets_topic"
	NeedWatcher       Need = "watcher"
	NeedClientMetrics Need = "client_metrics"
	NeedLag           Need = "lag"
	NeedLogs          Need = "logs"
	NeedPods          Need = "pods"
	NeedConnect       Need = "connect"
)

// Words names the section for people.
func (n Need) Words() string {
	switch n {
	case NeedBrokerMetrics:
		return "broker metrics"
	case NeedSlots:
		return "the slots setting"
	case NeedDemand:
		return "demand for fetch sessions"
	case NeedAdmin:
		return "the Kafka admin API"
	case NeedOffsets:
		return "group history in __consumer_offsets"
	case NeedWatcher:
		return "membership history of the last hour"
	case NeedClientMetrics:
		return "client metrics"
	case NeedPods:
		return "pods and deploys"
	case NeedConnect:
		return "Kafka Connect"
	default:
		return string(n) // lag, logs
	}
}

// Answer is what can be said of a question: by a rule about one subject, or by a source about
// one loss.
type Answer int

// The answers.
const (
	// Unknown: what was needed was not read, so neither can be said.
	Unknown Answer = iota
	// No: an observation excludes it.
	No
	// Yes: it was seen, or every condition holds.
	Yes
)

// Rule says what one class is. Needs, Conditions and
// Corroboration are words; a test prints them as the table of rules.
type Rule struct {
	Class Class
	// Needs are the sections without which the answer is Unknown.
	Needs []Need
	// Conditions must all hold. A way to lose a member has rows instead (see lost.ListConditions).
	Conditions []string
	// Corroboration raises likely to confirmed.
	Corroboration []string
	// Source names what the rule rests on: KIP, Kafka class, measurement.
	Source string
	// Explains are the classes whose findings are absorbed while this holds.
	Explains []Class
	// Provides declares the facts for playbooks.
	Provides []FactSpec
}

// Outcome is a rule's answer for one subject.
type Outcome struct {
	Answer  Answer
	Subject string
	// Headline says what is true of this subject, in a colleague's words; empty =
	// the catalogue's.
	Headline string
	// Past says the same once it is over.
	Past string
	// At is when it happened, at the latest; zero where it has no moment.
	At time.Time
	// Summary says what is behind the headline. Now says what else is true at present, and SoFar what the trouble has
	// cost. None of them gives a group's commits, lag or count of evictions, which every finding about a group gets.
	Summary, Now, SoFar string
	// Inferred are the words of Headline and Past with which a cause begins that wasn't measured, such as "harmless".
	// Unless the finding is confirmed, "probably" goes before the first of them that occurs.
	Inferred []string
	// NamesOpen says that the summary names the other causes that are left by itself.
	NamesOpen bool
	// Possible says that the cause fits, but that too little is known to call it likely.
	Possible bool
	// Urgency replaces the catalogue's where the evidence knows better.
	Urgency Urgency
	// Aside says that it does not touch what was asked.
	Aside bool
	// Because is the observation that excludes (No), or what is not known (Unknown).
	Because   string
	Citations []Citation
	// Blind lists the needs that were not read.
	Blind []Need
	// Missing lists corroboration that was not seen, in words.
	Missing      []string
	Alternatives []Alternative
	Decides      string
	// Provisional: holds now, time must confirm.
	Provisional bool
	// NextCheckSeconds is when time will have told, 0 = the default schedule.
	NextCheckSeconds int
	Facts            []Fact
	// Impact is what the rule knows beyond the subject's health.
	Impact Impact
	// Touched is what else the cause was seen to reach.
	Touched []Touched
	// Scope is the partitions and members that it is about.
	Scope Scope
	// Losses become [Finding.Losses].
	Losses []EarlierLoss
	// Members are the consumers it is about; one alone is told by the citations.
	Members []MemberLine
	// Timeline tells an eviction in the order of time.
	Timeline []Event
}

// Confidence derives the confidence of a Yes.
func (o Outcome) Confidence() Confidence {
	switch {
	case o.Answer == Unknown, o.Possible:
		return Open
	case o.Provisional:
		return Provisional
	case len(o.Missing) > 0, len(o.Alternatives) > 0, len(o.Blind) > 0:
		return Likely
	default:
		return Confirmed
	}
}

// Excluded is an answer that an observation excludes.
func Excluded(format string, args ...any) Outcome {
	return Outcome{Answer: No, Because: fmt.Sprintf(format, args...)}
}

// Blind is an answer that lacks what was not read.
func Blind(n Need, because string) Outcome {
	return Outcome{Answer: Unknown, Blind: []Need{n}, Because: because}
}

// FactCount is a number without a unit.
func FactCount(name string, n float64) Fact { return Fact{Name: name, Unit: UnitCount, Number: n} }

// FactSeconds is a duration, in whole seconds.
func FactSeconds(name string, d time.Duration) Fact {
	return Fact{Name: name, Unit: UnitSeconds, Number: float64(int64(d / time.Second))}
}

// FactPercent is a share, given as a part of 1.
func FactPercent(name string, share float64) Fact {
	return Fact{Name: name, Unit: UnitPercent, Number: float64(int(share*1000+0.5)) / 10}
}

// FactTime is a moment.
func FactTime(name string, t time.Time) Fact {
	return Fact{Name: name, Unit: UnitTime, Text: t.UTC().Format(time.RFC3339)}
}

// FactText is a word or a name.
func FactText(name, s string) Fact { return Fact{Name: name, Unit: UnitText, Text: s} }

// FactYes is a text, yes or no.
func FactYes(name string, yes bool) Fact {
	if yes {
		return FactText(name, "yes")
	}
	return FactText(name, "no")
}

// Touched is something besides its subject that a cause was seen to reach: a group
// that had members on the broker at that moment, or a broker that missed its copies.
type Touched struct {
	// Subject is "group orders" or "broker 2".
	Subject string `json:"subject"`
	// Until is how far the evidence reaches: what begins later is another matter.
	Until time.Time `json:"until"`
}

// Reaches says that the evidence shows the cause to have reached a subject.
func (f Finding) Reaches(subject string) bool {
	return slices.ContainsFunc(f.Touched, func(t Touched) bool { return t.Subject == subject })
}

// NewFinding builds the finding of a class from the answer of its rule.
func NewFinding(c Class, o Outcome, explains []Class) Finding {
	entry, _ := Lookup(c)
	f := Finding{
		Class: c, Family: entry.Family, Headline: cmp.Or(o.Headline, entry.Headline), Confidence: o.Confidence(),
		Past: o.Past, Urgency: cmp.Or(o.Urgency, entry.Urgency), Aside: o.Aside, At: o.At, Subject: o.Subject, Decides: o.Decides,
		Summary: o.Summary, Now: o.Now, SoFar: o.SoFar, Inferred: o.Inferred,
		Citations:    append([]Citation{}, o.Citations...),
		Alternatives: append([]Alternative{}, o.Alternatives...),
		Missing:      o.Missing, Explains: slices.Clone(explains), Touched: o.Touched, Facts: o.Facts,
		Scope: o.Scope.truncate(), Members: listed(o.Members), Impact: new(o.Impact), Timeline: o.Timeline, Losses: o.Losses,
	}

	if c == Undecided {
		f.Summary = strings.TrimSpace(o.Summary + beside(c, o))
	} else {
		f.Rivals = strings.TrimSpace(beside(c, o))
	}

	return f
}

// listed leaves out a list of one.
func listed(ms []MemberLine) []MemberLine {
	if len(ms) < 2 {
		return nil
	}
	return ms[:min(len(ms), MaxMembers)]
}

// maxBeside bounds the causes that a sentence names; the thread has all.
const maxBeside = 2

// beside names the other causes that the evidence leaves. What can't be excluded beside
// quiet stands in the thread.
func beside(c Class, o Outcome) string {
	words := " Less likely: "
	if c == Undecided {
		words = " It could be: "
	}

	var names []string
	for _, a := range o.Alternatives {
		if e, _ := Lookup(a.Class); a.Class.Decides() {
			names = append(names, say.Lower(e.Headline))
		}
	}

	if len(names) == 0 || o.NamesOpen || c == Quiet {
		return ""
	}

	// The card's question has an answer for each of the first three, so none of those may pass for rare.
	switch {
	case len(names) <= maxBeside+1:
	case c == Undecided:
		names = append(names[:maxBeside+1], "or a rarer cause")
	default:
		names = names[:maxBeside]
	}

	return words + strings.Join(names, ", ") + "."
}

// DefaultNextCheck is the first step of the bot's re-look schedule, in seconds.
const DefaultNextCheck = 60

// BasisLogs is the basis of findings that rest on log text alone.
const BasisLogs = "logs"

// LeavesCauseOpen reports whether it says how its subject suffers, and not why.
func (f Finding) LeavesCauseOpen() bool {
	isOpenEviction := f.Family == FamilyEvictionTrigger && f.Confidence == Provisional && len(f.Alternatives) > 1
	return f.Class.Is(Symptom) || f.Class == TopicSilent || isOpenEviction
}
