// Package lookup answers plain questions from evidence: who has a partition, which groups there are, how full the disks
// are. It names no cause, and tells of nothing but what was asked. It is pure.
package lookup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Outcome sums an answer up for a script.
type Outcome int

// The outcomes, from the best.
const (
	Answered Outcome = iota
	// Unseen says that what was asked couldn't be read.
	Unseen
	// Unnamed says that the question lacks a name, or has one that Kafka doesn't know.
	Unnamed
	// Harmful says that a restart would break something.
	Harmful
)

// Place is where an answer is shown.
type Place struct {
	// MostLines bounds each list.
	MostLines int
	// IsHidden tells the groups and topics of teams that keep them private. It may be nil.
	IsHidden func(diagnose.Subject) bool
}

// reply is an answer before it is laid out. Its title is the direct answer.
type reply struct {
	title     string
	sentences []string
	lists     []list
	outcome   Outcome
}

type list struct {
	title string
	lines []string
}

// reader answers one question.
type reader struct {
	*diagnose.Evidence
	question.Question
	Place

	facts *facts.Facts
	// asked are the kinds of all questions of the message.
	asked []question.Kind
}

type method struct {
	answer func(reader) reply
	// ofGroup replaces answer where a group is named.
	ofGroup func(reader, *diagnose.Group) reply
	// needsReplicas says that [diagnose.Overview.Replicas] is read for it.
	needsReplicas bool
}

var methods = map[question.Kind]method{
	question.Holder:   {answer: reader.listHolders},
	question.Offsets:  {answer: reader.listGroupsByLag, ofGroup: reader.listOffsets},
	question.Members:  {answer: reader.listGroups, ofGroup: reader.describeMembers},
	question.Timeouts: {answer: reader.askForGroup, ofGroup: reader.describeMembers},
	question.Library:  {answer: reader.askForGroup, ofGroup: reader.describeMembers},
	question.Protocol: {answer: reader.listClassicGroups, ofGroup: reader.describeMembers},
	question.State:    {answer: reader.listUnstableGroups, ofGroup: reader.describeMembers},
	question.Groups:   {answer: reader.listGroups},
	question.Value:    {answer: reader.describeSetting, needsReplicas: true},

	question.LastCommit:  {answer: reader.askForGroup, ofGroup: reader.listOffsets},
	question.Coordinator: {answer: reader.listGroups, ofGroup: reader.describeMembers},
	question.Topics:      {answer: reader.listTopics},
	question.Leaders:     {answer: reader.listLeaders, needsReplicas: true},
	question.Replication: {answer: reader.listLackingReplicas, needsReplicas: true},
	question.BrokerList:  {answer: reader.listBrokers},
	question.Controller:  {answer: reader.listBrokers},
	question.Version:     {answer: reader.listBrokers},
	question.Started:     {answer: reader.describeStarts},
	question.Disks:       {answer: reader.listDisks},
	question.SafeRestart: {answer: reader.judgeRestart, needsReplicas: true},
}

// NewRequest returns what has to be read to answer questions about a target.
func NewRequest(target diagnose.Target, questions []question.Question) diagnose.Request {
	request := diagnose.Request{Target: target, Listing: diagnose.ListNames}

	needsReplicas := func(q question.Question) bool {
		return methods[q.Kind].needsReplicas && (q.Kind != question.Value || target.Topic != "")
	}
	if slices.ContainsFunc(questions, needsReplicas) {
		request.Listing = diagnose.ListReplicas
	}

	return request
}

// Answer answers questions about the evidence's target, in one message. The first answer is its title.
func Answer(evidence diagnose.Evidence, questions []question.Question, place Place) (richtext.Message, Outcome) {
	evidence = evidence.Sorted()
	r := reader{Evidence: &evidence, Place: place, facts: facts.New(&evidence, diagnose.DefaultLimits())}

	for _, q := range questions {
		r.asked = append(r.asked, cmp.Or(groupSettings[q.Remedy.Setting], q.Kind))
	}

	var all reply
	for i, q := range questions {
		r.Question = q
		r.Kind = r.asked[i]
		all = all.join(r.answer())
	}

	message := all.layOut(place.MostLines)
	message.Footer = []richtext.Rich{{{Text: "as of "}, richtext.DatedSpan(evidence.At)}}

	return richtext.WithTimes(message, evidence.At), all.outcome
}

func (r reader) answer() reply {
	how := methods[r.Kind]
	isController := r.Target.Broker != nil && r.isVoter(*r.Target.Broker)

	switch {
	case r.Overview == nil:
		return cantRead("Kafka", r.Cluster.Reading)
	case r.Mistyped() && !isController:
		return reply{title: say.Upper(r.TargetReading.Error), outcome: Unnamed}
	case r.Partition != nil && !r.hasPartition():
		return reply{title: say.Upper(r.subject()) + fmt.Sprint(" has no partition ", *r.Partition), outcome: Unnamed}
	case r.Target.Group == "" || how.ofGroup == nil:
		return how.answer(r)
	}

	return r.withGroup(how.ofGroup)
}

// withGroup answers about the target group, if it was described.
func (r reader) withGroup(answer func(reader, *diagnose.Group) reply) reply {
	group := r.facts.Group(r.Target.Group)

	switch {
	case group == nil:
		return cantRead(r.subject(), r.GroupsReading)
	case !group.OK():
		return cantRead(r.subject(), group.Reading)
	}

	return answer(r, group)
}

func (reader) askForGroup() reply {
	return reply{title: "Of which group?", sentences: []string{"Add its name to the question."}, outcome: Unnamed}
}

// join appends another answer, without what this one has said already.
func (a reply) join(b reply) reply {
	if a.title == "" {
		return b
	}

	for _, sentence := range append([]string{say.Sentence(b.title)}, b.sentences...) {
		if sentence != say.Sentence(a.title) && !slices.Contains(a.sentences, sentence) {
			a.sentences = append(a.sentences, sentence)
		}
	}

	for _, added := range b.lists {
		if !slices.ContainsFunc(a.lists, func(l list) bool { return l.title == added.title }) {
			a.lists = append(a.lists, added)
		}
	}

	a.outcome = max(a.outcome, b.outcome)
	return a
}

// Bounds of an answer's texts.
const (
	maxLine    = 400
	maxSummary = 900
)

func (a reply) layOut(mostLines int) richtext.Message {
	title := richtext.Clean(a.title, maxLine)
	summary := richtext.Clean(strings.Join(a.sentences, " "), maxSummary)

	message := richtext.Message{Text: richtext.Clean(say.Sentence(title)+" "+summary, richtext.MaxOneLine), Title: richtext.InBold(title)}
	if summary != "" {
		message.Summary = richtext.T(summary)
	}

	for _, l := range a.lists {
		detail := richtext.Detail{Title: l.title}
		for _, line := range richtext.First(mostLines, l.lines) {
			detail.Lines = append(detail.Lines, richtext.T(richtext.Clean(line, maxLine)))
		}

		if more := len(l.lines) - mostLines; more > 0 {
			detail.Lines = append(detail.Lines, richtext.T("and "+say.Count(more)+" more"))
		}
		if len(detail.Lines) > 0 {
			message.Details = append(message.Details, detail)
		}
	}

	return message
}

// cantRead is the answer where a source has failed.
func cantRead(what string, reading diagnose.Reading) reply {
	return reply{title: "I can't tell: I couldn't read " + what, sentences: []string{explainReading(reading)}, outcome: Unseen}
}

// explainReading says why something wasn't read whole, and what would help. It is empty where it was.
func explainReading(reading diagnose.Reading) string {
	if reading.OK() {
		return ""
	}

	why := say.Sentence(say.Upper(cmp.Or(reading.Error, reading.Known().Words())))
	if reading.Hint != "" {
		why += " " + say.Sentence(say.Upper(reading.Hint))
	}

	return why
}

// subject names the target, as in "group orders".
func (r reader) subject() string { return nameTarget(r.Target) }

func nameTarget(t diagnose.Target) string {
	switch {
	case t.Group != "":
		return "group " + clean(t.Group)
	case t.Topic != "":
		return "topic " + clean(t.Topic)
	case t.Broker != nil:
		return fmt.Sprint("broker ", *t.Broker)
	}

	return "the cluster"
}

func (r reader) hides(kind diagnose.SubjectKind, name string) bool {
	return r.IsHidden != nil && r.IsHidden(diagnose.Subject{Kind: kind, Name: name})
}

func clean(name string) string { return richtext.Clean(name, richtext.MaxName) }

// dotted joins the parts of a line that aren't empty.
func dotted(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// nameIDs puts a noun in the fitting number before ids, as in "brokers 1 and 2".
func nameIDs(noun string, ids []int32) string {
	var texts []string
	for _, id := range ids {
		texts = append(texts, fmt.Sprint(id))
	}

	return say.Fitting(len(ids), noun+" ", noun+"s ") + say.List(texts)
}

// Team is what the configuration says of the people who own a subject.
type Team struct {
	// Name is empty where no team's patterns fit, Channel where there is no Slack.
	Name, Channel string
}

// DescribeOwner answers who owns a target. That takes no evidence.
func DescribeOwner(target diagnose.Target, team Team) richtext.Message {
	subject := nameTarget(target)

	answer := reply{title: say.Upper(subject) + " belongs to team " + clean(team.Name)}
	if team.Name == "" {
		answer.title = "No team is configured for " + subject
		answer.sentences = []string{"Kafka doesn't record owners, so I know only the teams in my configuration."}
	}

	if team.Channel != "" {
		answer.sentences = append(answer.sentences, "Its incidents go to channel "+clean(team.Channel)+".")
	}

	return answer.layOut(0)
}
