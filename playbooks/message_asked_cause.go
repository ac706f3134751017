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

// opened is the same question without its yes or no, for an answer that is borrowed from another.
func (a asking) opened() asking {
	a.Form = question.Open
	return a
}

// describeCause is the finding's headline, which a card that is over no longer shows.
func (a asking) describeCause() string {
	if a.isOver() || a.v.Course.Kept {
		return sentence(cmp.Or(a.f.Past, a.f.Headline))
	}
	return sentence(a.f.Headline)
}

func (a asking) answerWhy() reply {
	r := saying(a.describeCause())
	if !a.f.Class.Decides() {
		r = saying("I don't know the cause.", a.describeCause())
	}
	return r.and(TitleWhy, first(maxAnswered, evidence(a.f.Citations))).and(alternativesLabel(a.f), first(maxReasons, alternativeLines(a.f)))
}

var sureWords = map[diagnose.Confidence]string{
	diagnose.Confirmed:   "It is confirmed: I read all that it takes, and no other cause is left.",
	diagnose.Likely:      "It is likely, not confirmed.",
	diagnose.Provisional: "It is provisional: it holds now, and time has to confirm it.",
	diagnose.Open:        "I'm not sure: I only couldn't exclude it.",
}

func (a asking) answerSure() reply {
	d, r := *a.v.Diagnosis, saying(sureWords[a.f.Confidence], "If it is wrong, press More, then Wrong diagnosis.")
	if !a.f.Class.Decides() {
		r = saying("I'm not sure of any cause.")
	}

	r = r.and(TitleWhy, first(maxReasons, evidence(a.f.Citations))).and(alternativesLabel(a.f), first(maxReasons, alternativeLines(a.f)))
	r = r.and(titleWhyNot, plainLines(first(maxReasons, against(d, a.f))))
	r.more.line(titleUnseen, unseen(d, a.f))

	return r
}

func (a asking) answerMeaning() reply {
	if e, _ := diagnose.Lookup(a.f.Class); a.f.Class.Decides() {
		return saying(e.Headline+":", sentence(e.Meaning), a.v.Impact)
	}
	return a.answerStatus()
}

func (a asking) answerSuspect() reply {
	d := a.v.Diagnosis
	asked := func(c diagnose.Class) bool { return slices.Contains(a.Classes, c) }
	if deployed := a.readTime("deployed_at"); asked(diagnose.RollingDeploy) && !deployed.IsZero() {
		return saying("It may be:", a.subject(), "was deployed at", say.Clock(deployed)+".", a.describeCause())
	}

	if len(a.Classes) == 1 && asked(a.f.Class) {
		return saying("That is what I found.", a.describeCause(), sureWords[a.f.Confidence]).andNext()
	}
	if asked(a.f.Class) {
		return saying("It may be: that fits what I found.", a.describeCause()).andNext()
	}
	if i := slices.IndexFunc(a.f.Alternatives, func(x diagnose.Alternative) bool { return asked(x.Class) }); i >= 0 {
		return saying("It could be; I can't exclude it.", a.describeCause()).and(alternativesLabel(a.f), alternativeLines(a.f)[i:i+1])
	}

	if i := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool { return asked(f.Class) }); i >= 0 {
		return saying("I found that too:", sentence(nameFinding(d.Findings[i])), "It may not be the cause.")
	}
	if asked(diagnose.SlowBatch) {
		return saying("I don't know: I can't see what the consumers call.", a.describeCause())
	}

	// A class that is ruled out doesn't clear all that people mean by "the network", least of all for a broker.
	excluded := slices.DeleteFunc(slices.Clone(d.RuledOut), func(r diagnose.RuledOut) bool { return !asked(r.Class) })
	if len(excluded) == 0 || !a.f.Class.Decides() || a.f.Family == diagnose.FamilyBasics {
		return saying("I don't know: nothing that I read shows that, or rules it out.", a.describeCause())
	}

	return saying("I see no sign of that. What I found:", a.describeCause()).and(titleWhyNot, ruledOut(first(maxWhyNot, excluded)))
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

func (a asking) findSide() side {
	switch s, listed := sides[a.f.Class]; {
	case listed || !a.f.Class.Decides():
		return s
	case subjects.Parse(a.f.Subject).Kind == subjects.Group:
		return sideConsumers
	}
	return sideBrokers
}

func (a asking) answerSide() reply {
	if s := a.findSide(); s != sideUnknown {
		return saying("What I found points to", string(s)+".", a.describeCause(), a.describeDoubt())
	}
	return saying("I can't tell on whose side it is.", a.describeCause())
}

func (a asking) describeOwner() string {
	switch a.findSide() {
	case sideBrokers:
		return "It is for whoever runs the brokers."
	case sideConsumers:
		return "It is for whoever runs the service behind " + a.subject() + "."
	default:
		return ""
	}
}

func (a asking) answerBrokers() reply {
	var unwell []string
	var well, unknown bool
	for _, h := range a.v.Diagnosis.Health {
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

	switch at := say.Clock(a.v.Diagnosis.At); {
	case a.findSide() == sideBrokers || a.f.Class == diagnose.KafkaUnreachable:
		return a.answerStatus()
	case len(unwell) > 0:
		return saying("I measured trouble in", listNames(unwell, maxAnswered), "at", at+".")
	case well && !unknown:
		return saying("The brokers were healthy when I measured them at", at+".", a.describeCause())
	}

	return saying("I don't know: I couldn't measure the brokers' health.")
}

// placeFacts name where a finding is, each with its label.
var placeFacts = [][2]string{{"who", "consumer"}, {"client", "consumer"}, {"host", "host"}, {"pod", "pod"}, {"topic", "topic"}, {"partition", "partition"}, {"offset", "offset"}, {"broker", "broker"}}

func (a asking) answerWhere() reply {
	line, facts := dots{r: T(say.Upper(Clean(a.subject(), maxName)))}, factsOf(*a.v.Diagnosis)
	said := []string{a.subject()}
	for _, x := range placeFacts {
		if v, ok := facts[x[0]]; ok && v.raw() != "" && !slices.Contains(said, x[1]+" "+v.raw()) {
			said = append(said, x[1]+" "+v.raw())
			line.rich(Rich{{Text: x[1] + " "}, {Text: Clean(v.raw(), maxName), Style: Code}})
		}
	}

	r := reply{lead: closed(line.r), more: slices.Concat(memberDetail(a.f.Members, maxMembers), partitionDetail(*a.v.Diagnosis))}
	if topics := a.v.Diagnosis.Blast.Topics; len(topics) > 0 {
		r.more.line("Topics:", T(names(topics)))
	}

	if len(said) == 1 && len(r.more) == 0 {
		return saying(a.describeCause()).and(TitleWhy, first(maxReasons, evidence(a.f.Citations)))
	}

	return r
}

// settingFacts hold the present value of the settings that rules read.
var settingFacts = map[string]string{
	"max.poll.interval.ms": "rebalance_timeout_seconds", "session.timeout.ms": "session_timeout_seconds", "max.incremental.fetch.session.cache.slots": "slots",
}

func (a asking) answerValue() reply {
	meaning := cmp.Or(kafkakeys.Meaning(a.Remedy.Setting), "I don't know what it does.")
	if v, ok := factsOf(*a.v.Diagnosis)[settingFacts[a.Remedy.Setting]]; ok {
		return saying(a.Remedy.Setting, "was", v.human(false), "when I read it at", say.Clock(a.v.Diagnosis.At)+".", meaning)
	}
	return saying(a.Remedy.Setting+":", meaning, "I can't see its value here.")
}
