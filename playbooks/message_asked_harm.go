package playbooks

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// The answers on what an incident does to records, and to whom.

// mayLose are the causes that can cost records, with how.
var mayLose = map[diagnose.Class]string{
	diagnose.UncleanElection:   "records that only the former leader had are lost, acknowledged or not.",
	diagnose.GroupMetadataLost: "without committed offsets, auto.offset.reset=latest skips the unread records.",
	diagnose.OffsetOutOfRange:  "the committed offset is outside the log, and a reset may skip records.",
	diagnose.RecordsExpiring:   "retention deletes records that the group hasn't read.",
	diagnose.WritesRejected:    "rejected records are lost unless their producers send them again.",
	diagnose.TopicSilent:       "records that producers couldn't write are lost unless they send them again.",
	diagnose.ApplicationError:  "the application may skip the records at which it fails.",
	diagnose.ShareLockShort:    "a record that reaches its delivery limit isn't delivered again.",
	diagnose.DiskFull:          "writes to a failed log directory are rejected, and its replicas may be damaged.",
}

// mayRepeat are the causes, beside those that cost a group its members, after which records are processed again.
var mayRepeat = []diagnose.Class{diagnose.ShareLockShort, diagnose.StrayCommits, diagnose.RebalanceStorm, diagnose.OffsetRewound, diagnose.UncleanElection}

// listClasses has the causes that this incident has or had.
func (a answerer) listClasses() []diagnose.Class {
	var out []diagnose.Class
	for _, f := range a.listRelated() {
		out = append(out, f.Class)
	}
	return append(out, a.Earlier...)
}

func (a answerer) listRelated() []diagnose.Finding {
	return slices.DeleteFunc(slices.Clone(a.view.Diagnosis.Findings), func(f diagnose.Finding) bool {
		return f.Subject != a.finding.Subject && (f.Unrelated || subjects.Parse(f.Subject).Kind == subjects.Group)
	})
}

func (a answerer) findSign(kind diagnose.SignKind) (diagnose.Sign, bool) {
	if a.Latest.Kind == kind {
		return a.Latest, true
	}
	h, _ := a.findHealth(a.finding.Subject)
	return h.Sign(kind)
}

// isOfFetchSessions says that the cause is known, and only costs full fetch requests.
func (a answerer) isOfFetchSessions() bool {
	return a.finding.Family != diagnose.FamilyBasics && a.finding.Class.CanExplain(measure.FetchSessions) && a.finding.Confidence != diagnose.Open
}

// hasMeasuredGroup says that the subject is a group whose offsets were followed.
func (a answerer) hasMeasuredGroup() bool {
	h, ok := a.findHealth(a.finding.Subject)
	_, lags := a.findLagSign()
	return ok && subjects.Parse(h.Subject).Kind == subjects.Group && (h.State != diagnose.HealthUnknown || lags) && a.stage != stageUnseen
}

// describeLeadOnly limits an answer on a card of several groups to the one whose diagnosis it shows.
func (a answerer) describeLeadOnly() string {
	if len(a.view.Course.Groups) > 0 {
		return "That is for " + a.subject() + "; ask about each of the others by name."
	}
	return ""
}

func (a answerer) answerLost() reply {
	for _, f := range a.listRelated() {
		if lost := HarmOf(f).Lost; lost != "" {
			return replyWith(a.confirm(true, "records are lost to "+f.Subject+":"), lost)
		}
	}

	if s, ok := a.findSign(diagnose.SignDeleted); ok {
		return replyWith(a.confirm(true, say.Plural(s.Records, "record was", "records were")+" deleted before the group read them."))
	}
	if s, ok := a.findSign(diagnose.SignSkipped); ok {
		return replyWith(a.confirm(true, "the group skipped "+say.Plural(s.Records, "record", "records")+"."), "They stay in the topic until retention deletes them.")
	}
	if s, ok := a.findSign(diagnose.SignExpiring); ok && !s.Due.IsZero() && !a.isOver() {
		return replyWith("Records are at risk: retention begins to delete unread ones at about", say.Clock(s.Due)+".").andNext()
	}

	for _, c := range a.listClasses() {
		if how, ok := mayLose[c]; ok {
			return replyWith("Records may be lost:", how, "I can't count them.")
		}
	}

	switch i := a.finding.Impact; {
	case i != nil && i.Offline+i.UnderMinISR > 0 && a.isOver():
		return replyWith("Records may have been lost: writes to", Count(i.Offline+i.UnderMinISR, "partition"), "failed, and a producer that gave up retrying dropped its records. I can't see whether one did.")
	case i != nil && i.Offline+i.UnderMinISR > 0:
		return replyWith("New records may be lost: this fails writes to", Count(i.Offline+i.UnderMinISR, "partition")+", and a producer that gives up retrying drops its records. I can't see that.")
	case a.isOfFetchSessions():
		return replyWith("Not from this cause: a client without its fetch session sends a full fetch request, and loses no record.", a.describeDoubt())
	case a.hasMeasuredGroup():
		return replyWith("I see no sign of loss: unread records stay in Kafka until retention deletes them. I can't see what the application itself drops.", a.describeLeadOnly())
	case a.finding.Family == diagnose.FamilyBasics && a.finding.Class != diagnose.KafkaUnreachable && subjects.Parse(a.finding.Subject).Kind != subjects.Group:
		return replyWith("I don't know: I can't see whether producers' sends failed. Records acknowledged with acks=all are kept while one in-sync replica is intact.")
	}

	return replyWith("I don't know: nothing that I could measure shows whether records were lost.")
}

func (a answerer) answerTwice() reply {
	if s, ok := a.findSign(diagnose.SignRewound); ok {
		return replyWith(a.confirm(true, "the group's offsets were rewound, so it processes "+say.Plural(s.Records, "record", "records")+" twice."))
	}

	_, evicted := a.findSign(diagnose.SignMembersLost)
	repeats := slices.ContainsFunc(a.listClasses(), func(c diagnose.Class) bool { return c.Empties() || slices.Contains(mayRepeat, c) })
	switch {
	case evicted || repeats || HarmOf(a.finding).Twice != "":
		return replyWith("Some records may be processed twice: those that a consumer had processed and not yet committed. I can't count them.")
	case a.isOfFetchSessions():
		return replyWith("Not from this cause: a client without its fetch session goes on at the same offset.", a.describeDoubt())
	case a.hasMeasuredGroup():
		return replyWith("I see no sign of duplicates: I saw no eviction and no rewound offset. A consumer that restarts repeats what it hasn't committed.", a.describeLeadOnly())
	}

	return replyWith("I don't know: nothing that I could measure shows whether records were processed or written twice.")
}

func (a answerer) answerImpact() reply {
	const unseenUsers = "I can't see what your users notice."
	if h := a.view.Course.harmOf(a.finding); a.isOver() {
		return replyWith("It is over.", h.Lost, h.Twice, h.Late, unseenUsers)
	}

	if !a.finding.Class.Decides() {
		return replyWith("I don't know what it costs: I haven't found the cause.", a.describeLag(), a.describeSeverity())
	}

	return replyWith(a.view.Impact, cmp.Or(a.describeLag(), a.headline()), HarmOf(a.finding).Lost, unseenUsers)
}

// listReached has the groups, brokers and topics besides the subject that the incident has reached.
func (a answerer) listReached() []string {
	all := slices.Clone(a.Explained)
	for _, g := range a.view.Course.Groups {
		all = append(all, "group "+g.Name)
	}

	for _, t := range a.finding.Touched {
		all = append(all, t.Subject)
	}

	if a.view.Diagnosis != nil {
		for _, g := range a.view.Diagnosis.Blast.Groups {
			all = append(all, "group "+g)
		}
	}

	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(s string) bool { return s == a.subject() || subjects.Parse(s).Kind == subjects.Cluster })
}

// isOwn says that the incident's answers hold for a subject: it is about it, or about its topic or consumer.
func (a answerer) isOwn(s subjects.Subject) bool {
	name := string(s.Kind) + " " + s.Name
	return name == a.subject() || s.Kind == subjects.Instance || (slices.Contains(a.listReached(), name) && (s.Kind != subjects.Group || subjects.Parse(a.subject()).Kind != subjects.Group)) ||
		(s.Kind == subjects.Topic && a.view.Diagnosis != nil && slices.Contains(a.view.Diagnosis.Blast.Topics, s.Name))
}

func (a answerer) answerElse() reply {
	reached := a.listReached()
	r := replyWith("I know of nobody else. I have only diagnosed", a.subject()+"; /kafka-diagnose checks all groups.")
	switch {
	case len(reached) > 0:
		r = replyWith("It has also reached", listNames(reached, maxNames)+".")
	case a.finding.Class == "":
		r = a.answerWithoutDiagnosis()
	case a.finding.Family == diagnose.FamilyBasics && subjects.Parse(a.subject()).Kind != subjects.Group:
		r = replyWith("I don't know which clients it hits.", a.view.Impact, "/kafka-diagnose checks all groups.")
	case len(a.Others) > 0 || a.view.Diagnosis.Blast.OtherGroups != "":
		r = replyWith("I don't know whether it hits others: I have only diagnosed", a.subject()+"; /kafka-diagnose checks all groups.")
	}

	if a.view.Diagnosis != nil {
		r.details.addLine("Its coordinator's groups, this one included:", markTerms(Clean(a.view.Diagnosis.Blast.OtherGroups, maxLine)))
	}

	var open []Rich
	for _, subject := range slices.Sorted(maps.Keys(a.Others)) {
		if line := linkIncident(a.Others[subject]); !slices.ContainsFunc(open, func(x Rich) bool { return x.String() == line.String() }) {
			open = append(open, line)
		}
	}

	return r.andList("Other open incidents", cutLines(open, maxAnswered, len(open)))
}

func linkIncident(x OpenIncident) Rich {
	return Rich{{Text: marks[x.Urgency].symbol + " "}, {Text: x.Headline, URL: x.URL}}
}

func (a answerer) answerSubject() reply {
	name := nameSubject(a.About)
	h, measured := a.findHealth(name)
	other, open := a.Others[name]
	stopped := slices.IndexFunc(a.view.Course.Groups, func(g StoppedGroup) bool { return "group "+g.Name == name })

	switch {
	case stopped >= 0 && (a.view.Course.Groups[stopped].Well || a.isOver()):
		return replyWith(say.Upper(name), "had stopped with the others, and looks healthy now.")
	case stopped >= 0:
		return replyWith(say.Upper(name), "is affected: it stopped committing at", say.Clock(a.view.Course.Groups[stopped].Since)+".")
	case name == a.subject() || a.About.Kind == subjects.Instance:
		return a.answerStatus()
	case open:
		return reply{lead: slices.Concat(T(say.Upper(name)+" has an incident of its own: "), linkIncident(other))}
	case measured && h.State == diagnose.Unwell && !a.isOver():
		return replyWith(say.Upper(name), "wasn't healthy either at", say.Clock(a.view.Diagnosis.At)+".")
	case slices.Contains(a.listReached(), name) || a.isOwn(a.About):
		return replyWith(say.Upper(name), "is part of this incident.", a.headline())
	case measured && h.Healthy():
		return replyWith(say.Upper(name), "was healthy when I measured it at", say.Clock(a.view.Diagnosis.At)+".")
	}

	r := askByName(a.About)
	r.lead = joinSentences(T("I don't know: I haven't measured "+Clean(a.About.Name, maxName)+", and this incident is about "+Clean(a.subject(), maxName)+"."), r.lead)

	return r
}

// nameSubject takes a name of unknown kind for a group's.
func nameSubject(s subjects.Subject) string {
	return Clean(string(cmp.Or(s.Kind, subjects.Group))+" "+s.Name, maxName)
}

func askByName(s subjects.Subject) reply {
	return reply{lead: Rich{{Text: "Mention me with "}, {Text: nameSubject(s), Style: Code}, {Text: " and I'll diagnose it."}}}
}
