package playbooks

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafkakeys"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// The answers on an incident's cause: why, how sure, and on whose side.

// asOpenQuestion is the same question without its yes or no, for an answer that is borrowed from another.
func (a answerer) asOpenQuestion() answerer {
	a.Form = question.Open
	return a
}

// describeCause is the finding's headline, which a card that is over no longer shows.
func (a answerer) describeCause() string {
	if a.isOver() || a.view.Course.Kept {
		return asSentence(cmp.Or(a.finding.Past, a.finding.Headline))
	}
	return asSentence(a.finding.Headline)
}

func (a answerer) answerWhy() reply {
	r := replyWith(a.describeCause())
	if !a.finding.Class.Decides() {
		r = replyWith("I don't know the cause.", a.describeCause())
	}
	return r.andList(TitleWhy, first(maxAnswered, citationLines(a.finding.Citations))).andList(alternativesLabel(a.finding), first(maxReasons, alternativeLines(a.finding)))
}

var sureWords = map[diagnose.Confidence]string{
	diagnose.Confirmed:   "It is confirmed: I read all that it takes, and no other cause is left.",
	diagnose.Likely:      "It is likely, not confirmed.",
	diagnose.Provisional: "It is provisional: it holds now, and time has to confirm it.",
	diagnose.Open:        "I'm not sure: I only couldn't exclude it.",
}

func (a answerer) answerSure() reply {
	d, r := *a.view.Diagnosis, replyWith(sureWords[a.finding.Confidence], "If it is wrong, press More, then Wrong diagnosis.")
	if !a.finding.Class.Decides() {
		r = replyWith("I'm not sure of any cause.")
	}

	r = r.andList(TitleWhy, first(maxReasons, citationLines(a.finding.Citations))).andList(alternativesLabel(a.finding), first(maxReasons, alternativeLines(a.finding)))
	r = r.andList(titleWhyNot, plainLines(first(maxReasons, listExcludedLookAlikes(d, a.finding))))
	r.details.addLine(titleUnseen, describeUnseen(d, a.finding))

	return r
}

func (a answerer) answerMeaning() reply {
	if e, _ := diagnose.Lookup(a.finding.Class); a.finding.Class.Decides() {
		return replyWith(e.Headline+":", asSentence(e.Meaning), a.view.Impact)
	}
	return a.answerStatus()
}

func (a answerer) answerSuspect() reply {
	d := a.view.Diagnosis
	asked := func(c diagnose.Class) bool { return slices.Contains(a.Classes, c) }
	if deployed := a.readTime("deployed_at"); asked(diagnose.RollingDeploy) && !deployed.IsZero() {
		return replyWith("It may be:", a.subject(), "was deployed at", say.Clock(deployed)+".", a.describeCause())
	}

	if len(a.Classes) == 1 && asked(a.finding.Class) {
		return replyWith("That is what I found.", a.describeCause(), sureWords[a.finding.Confidence]).andNext()
	}
	if asked(a.finding.Class) {
		return replyWith("It may be: that fits what I found.", a.describeCause()).andNext()
	}
	if i := slices.IndexFunc(a.finding.Alternatives, func(x diagnose.Alternative) bool { return asked(x.Class) }); i >= 0 {
		return replyWith("It could be; I can't exclude it.", a.describeCause()).andList(alternativesLabel(a.finding), alternativeLines(a.finding)[i:i+1])
	}

	if i := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool { return asked(f.Class) }); i >= 0 {
		return replyWith("I found that too:", asSentence(nameFinding(d.Findings[i])), "It may not be the cause.")
	}
	if asked(diagnose.SlowBatch) {
		return replyWith("I don't know: I can't see what the consumers call.", a.describeCause())
	}

	// A class that is ruled out doesn't clear all that people mean by "the network", least of all for a broker.
	excluded := slices.DeleteFunc(slices.Clone(d.RuledOut), func(r diagnose.RuledOut) bool { return !asked(r.Class) })
	if len(excluded) == 0 || !a.finding.Class.Decides() || a.finding.Family == diagnose.FamilyBasics {
		return replyWith("I don't know: nothing that I read shows that, or rules it out.", a.describeCause())
	}

	return replyWith("I see no sign of that. What I found:", a.describeCause()).andList(titleWhyNot, ruledOutLines(first(maxWhyNot, excluded)))
}

// side is whose part a cause lies in.
type side string

const (
	sideBrokers   side = "Kafka's side"
	sideConsumers side = "the consumers' side"
	sideProducers side = "the producers' side"
	sideClient    side = "a client's side"
	sideNetwork   side = "the network between clients and brokers"
	sideUnknown   side = ""
)

// sides has the causes that don't lie with their subject.
var sides = map[diagnose.Class]side{
	diagnose.CoordinatorTrouble: sideBrokers, diagnose.GroupMetadataLost: sideBrokers, diagnose.NoCoordinator: sideBrokers, diagnose.ThrottledClient: sideBrokers,
	diagnose.OpenTransaction: sideProducers, diagnose.HotPartition: sideProducers,
	diagnose.LeakingClient: sideClient, diagnose.DeadSessionTurnover: sideClient, diagnose.EpochMismatch: sideClient, diagnose.ClientMisconfigured: sideClient,
	diagnose.ApplicationError: sideClient, diagnose.ConnectTaskFailed: sideClient,
	diagnose.ClientUnreachable: sideNetwork, diagnose.MisroutedSessions: sideNetwork,
	diagnose.KafkaUnreachable: sideUnknown, diagnose.AccessDenied: sideUnknown, diagnose.LoginFailed: sideUnknown, diagnose.WritesRejected: sideUnknown,
	diagnose.TopicSilent: sideUnknown, diagnose.Anomaly: sideUnknown, diagnose.TopicMissing: sideUnknown, diagnose.LimitReached: sideUnknown, diagnose.RequestFailed: sideUnknown,
	diagnose.OffsetOutOfRange: sideUnknown, diagnose.OffsetRewound: sideUnknown, diagnose.RemovedByAdmin: sideUnknown, diagnose.StreamsNotReady: sideUnknown,
}

func (a answerer) findSide() side {
	switch s, listed := sides[a.finding.Class]; {
	case listed || !a.finding.Class.Decides():
		return s
	case subjects.Parse(a.finding.Subject).Kind == subjects.Group:
		return sideConsumers
	}
	return sideBrokers
}

func (a answerer) answerSide() reply {
	if s := a.findSide(); s != sideUnknown {
		return replyWith("What I found points to", string(s)+".", a.describeCause(), a.describeDoubt())
	}
	return replyWith("I can't tell on whose side it is.", a.describeCause())
}

func (a answerer) describeOwner() string {
	switch a.findSide() {
	case sideBrokers:
		return "It is for whoever runs the brokers."
	case sideConsumers:
		return "It is for whoever runs the service behind " + a.subject() + "."
	default:
		return ""
	}
}

func (a answerer) answerBrokers() reply {
	var unwell []string
	var well, unknown bool
	for _, h := range a.view.Diagnosis.Health {
		switch {
		case subjects.Parse(h.Subject).Kind == subjects.Group:
		case h.Healthy():
			well = true
		case h.State == diagnose.Unwell:
			unwell = append(unwell, h.Subject)
		default:
			unknown = true
		}
	}

	switch at := say.Clock(a.view.Diagnosis.At); {
	case a.findSide() == sideBrokers || a.finding.Class == diagnose.KafkaUnreachable:
		return a.answerStatus()
	case len(unwell) > 0:
		return replyWith("I measured trouble in", listNames(unwell, maxAnswered), "at", at+".")
	case well && !unknown:
		return replyWith("The brokers were healthy when I measured them at", at+".", a.describeCause())
	}

	return replyWith("I don't know: I couldn't measure the brokers' health.")
}

// placeFacts name where a finding is, each with its label.
var placeFacts = [][2]string{{"who", "consumer"}, {"client", "consumer"}, {"host", "host"}, {"pod", "pod"}, {"topic", "topic"}, {"partition", "partition"}, {"offset", "offset"}, {"broker", "broker"}}

func (a answerer) answerWhere() reply {
	line, facts := dottedLine{spans: T(say.Upper(Clean(a.subject(), maxName)))}, factsOf(*a.view.Diagnosis)
	said := []string{a.subject()}
	for _, x := range placeFacts {
		if v, ok := facts[x[0]]; ok && v.raw() != "" && !slices.Contains(said, x[1]+" "+v.raw()) {
			said = append(said, x[1]+" "+v.raw())
			line.addRich(Rich{{Text: x[1] + " "}, {Text: Clean(v.raw(), maxName), Style: Code}})
		}
	}

	r := reply{lead: withPeriod(line.spans), details: slices.Concat(memberDetail(a.finding.Members, maxMembers), partitionDetail(*a.view.Diagnosis))}
	if topics := a.view.Diagnosis.Blast.Topics; len(topics) > 0 {
		r.details.addLine("Topics:", T(joinCleanNames(topics)))
	}

	if len(said) == 1 && len(r.details) == 0 {
		return replyWith(a.describeCause()).andList(TitleWhy, first(maxReasons, citationLines(a.finding.Citations)))
	}

	return r
}

// settingFacts hold the present value of the settings that rules read.
var settingFacts = map[string]string{
	"max.poll.interval.ms": "rebalance_timeout_seconds", "session.timeout.ms": "session_timeout_seconds", "max.incremental.fetch.session.cache.slots": "slots",
}

func (a answerer) answerValue() reply {
	meaning := cmp.Or(kafkakeys.Meaning(a.Remedy.Setting), "I don't know what it does.")
	if v, ok := factsOf(*a.view.Diagnosis)[settingFacts[a.Remedy.Setting]]; ok {
		return replyWith(a.Remedy.Setting, "was", v.human(false), "when I read it at", say.Clock(a.view.Diagnosis.At)+".", meaning)
	}
	return replyWith(a.Remedy.Setting+":", meaning, "I can't see its value here.")
}
