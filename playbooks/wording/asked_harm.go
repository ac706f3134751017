package wording

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers on what an incident does to records.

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
var mayRepeat = []diagnose.Class{
	diagnose.ShareLockShort,
	diagnose.StrayCommits,
	diagnose.RebalanceStorm,
	diagnose.OffsetRewound,
	diagnose.UncleanElection,
}

// listClasses returns the causes that the incident has or had.
func (a answerer) listClasses() []diagnose.Class {
	var classes []diagnose.Class
	for _, finding := range a.listRelated() {
		classes = append(classes, finding.Class)
	}
	return append(classes, a.Earlier...)
}

// listRelated returns the findings about the incident's subject, and the related ones about anything but a group.
func (a answerer) listRelated() []diagnose.Finding {
	return richtext.Without(a.view.Diagnosis.Findings, func(f diagnose.Finding) bool {
		return f.Subject != a.finding.Subject && (f.Unrelated || isGroupSubject(f.Subject))
	})
}

// findSign returns the newest sign of a kind that the incident's subject shows.
func (a answerer) findSign(kind diagnose.SignKind) (diagnose.Sign, bool) {
	if a.Latest.Kind == kind {
		return a.Latest, true
	}

	health, _ := a.findHealth(a.finding.Subject)
	return health.Sign(kind)
}

// isOfFetchSessions reports whether the cause is known, and only costs full fetch requests.
func (a answerer) isOfFetchSessions() bool {
	finding := a.finding
	costsSessions := finding.Family != diagnose.FamilyBasics && finding.Class.CanExplain(alertrule.FetchSessions)
	return costsSessions && finding.Confidence != diagnose.Open
}

// hasMeasuredGroup reports whether the subject is a group whose offsets were followed.
func (a answerer) hasMeasuredGroup() bool {
	health, found := a.findHealth(a.finding.Subject)
	if !found || !isGroupSubject(health.Subject) || a.status == statusUnseen {
		return false
	}

	_, hasLagSign := a.findLagSign()
	return health.State != diagnose.HealthUnknown || hasLagSign
}

// describeLeadOnly limits an answer on a card of several groups to the one whose diagnosis it shows.
func (a answerer) describeLeadOnly() string {
	if a.view.History.isCommonOutage() {
		return "That is for " + a.subject() + "; ask about each of the others by name."
	}
	return ""
}

// answerLost answers "is data lost?": by what was measured, or else by what the cause can do.
func (a answerer) answerLost() reply {
	if answer, ok := a.findMeasuredLoss(); ok {
		return answer
	}

	for _, class := range a.listClasses() {
		if how, ok := mayLose[class]; ok {
			return replyWith("Records may be lost:", how, "I can't count them.")
		}
	}

	finding := a.finding
	unwritable := 0
	if finding.Impact != nil {
		unwritable = finding.Impact.Offline + finding.Impact.UnderMinISR
	}

	isKafkaTrouble := finding.Family == diagnose.FamilyBasics && finding.Class != diagnose.KafkaUnreachable
	mayHitProducers := isKafkaTrouble && !isGroupSubject(finding.Subject)

	switch {
	case unwritable > 0 && a.isOver():
		return replyWith("Records may have been lost: writes to", richtext.Count(unwritable, "partition"),
			"failed, and a producer that gave up retrying dropped its records. I can't see whether one did.")
	case unwritable > 0:
		return replyWith("New records may be lost: this fails writes to", richtext.Count(unwritable, "partition")+
			", and a producer that gives up retrying drops its records. I can't see that.")
	case a.isOfFetchSessions():
		return replyWith(
			"Not from this cause: a client without its fetch session sends a full fetch request, and loses no record.",
			a.describeDoubt())
	case a.lackedOffsets():
		return replyWith("I can't tell: the group lacked committed offsets. "+
			"A consumer that starts without them skips the waiting records if it has auto.offset.reset=latest.", a.describeLeadOnly())
	case a.hasMeasuredGroup():
		return replyWith("I can't tell: Kafka shows what a group has committed, and not what it has processed. "+
			"Unread records stay until retention deletes them.", a.describeLag(), a.describeLeadOnly())
	case mayHitProducers:
		return replyWith("I can't tell: I don't see whether producers' sends failed. " +
			"Records acknowledged with acks=all are kept while one in-sync replica is intact.")
	}

	return replyWith("I can't tell: nothing that I could measure shows whether records were lost.")
}

// lackedOffsets reports whether the group lacked committed offsets when the cause was named, or lacks them now.
func (a answerer) lackedOffsets() bool {
	subject := a.finding.Subject
	return a.view.Diagnosis.LacksOffsets(subject) || a.view.latest().LacksOffsets(subject)
}

// findMeasuredLoss returns the answer on records that were seen to be lost or are about to be, if there are any.
func (a answerer) findMeasuredLoss() (reply, bool) {
	for _, finding := range a.listRelated() {
		if lost := HarmOf(finding).Lost; lost != "" {
			return replyWith(a.confirm(true, "records are lost to "+finding.Subject+":"), lost), true
		}
	}

	if sign, ok := a.findSign(diagnose.SignDeleted); ok {
		deleted := say.Plural(sign.Records, "record was", "records were") + " deleted before the group read them."
		return replyWith(a.confirm(true, deleted)), true
	}

	if sign, ok := a.findSign(diagnose.SignSkipped); ok {
		skipped := "the group skipped " + say.Plural(sign.Records, "record", "records") + "."
		return replyWith(a.confirm(true, skipped), "They stay in the topic until retention deletes them."), true
	}

	if sign, ok := a.findSign(diagnose.SignExpiring); ok && !sign.Due.IsZero() && !a.isOver() {
		answer := replyWith("Records are at risk: retention begins to delete unread ones at about", say.Clock(sign.Due)+".")
		return answer.andNext(), true
	}

	return reply{}, false
}

// answerTwice answers "are records processed twice?".
func (a answerer) answerTwice() reply {
	if sign, ok := a.findSign(diagnose.SignRewound); ok {
		records := say.Plural(sign.Records, "record", "records")
		return replyWith(a.confirm(true, "the group's offsets were rewound, so it processes "+records+" twice."))
	}

	_, hasLostMembers := a.findSign(diagnose.SignMembersLost)
	hasRepeatingCause := slices.ContainsFunc(a.listClasses(), func(c diagnose.Class) bool {
		return c.Empties() || slices.Contains(mayRepeat, c)
	})

	switch {
	case hasLostMembers || hasRepeatingCause || HarmOf(a.finding).Twice != "":
		return replyWith("Some records may be processed twice: those that a consumer had processed and not yet committed. " +
			"I can't count them.")
	case a.isOfFetchSessions():
		return replyWith("Not from this cause: a client without its fetch session goes on at the same offset.",
			a.describeDoubt())
	case a.hasMeasuredGroup():
		return replyWith("I see no sign of duplicates: I saw no eviction and no rewound offset. "+
			"A consumer that restarts repeats what it hasn't committed.", a.describeLeadOnly())
	}

	return replyWith("I don't know: nothing that I could measure shows whether records were processed or written twice.")
}

func (a answerer) answerImpact() reply {
	const unseenUsers = "I can't see what your users notice."

	switch {
	case a.isOver():
		harm := a.view.History.harmOf(a.finding)
		return replyWith("It is over.", harm.Lost, harm.Twice, harm.Late, unseenUsers)
	case !a.finding.Class.Decides():
		return replyWith("I don't know what it costs: I haven't found the cause.", a.describeLag(), a.describeSeverity())
	}

	present := cmp.Or(a.describeLag(), a.headline())
	return replyWith(a.view.Impact, present, HarmOf(a.finding).Lost, unseenUsers)
}
