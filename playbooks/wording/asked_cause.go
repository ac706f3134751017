package wording

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers on an incident's cause: why, how sure, where, and on whose side.

// describeCause returns the finding's headline, in the past tense where the card no longer shows it.
func (a answerer) describeCause() string {
	if a.isOver() || a.view.History.Past.Kept {
		return richtext.AsSentence(cmp.Or(a.finding.Past, a.finding.Headline))
	}
	return richtext.AsSentence(a.finding.Headline)
}

// listEvidence returns up to limit of the finding's strongest citations.
func (a answerer) listEvidence(limit int) []richtext.Rich {
	return richtext.First(limit, citationLines(a.finding.Citations))
}

// answerWhy gives the cause. Once that is past, it adds the present lag, which may be what was asked about.
func (a answerer) answerWhy() reply {
	answer := a.explainCause(a.stateCause())

	if latest := a.view.latest(); a.isOver() && len(latest.Blast.Groups) == 1 && latest.Blast.LagRecords >= 0 {
		present := "lag was " + say.Count(latest.Blast.LagRecords) + " at " + say.Clock(latest.At) + "."
		answer.details = slices.Insert(answer.details, 0, richtext.Detail{Title: "It is over:", Text: richtext.T(present)})
	}

	return answer
}

var sureWords = map[diagnose.Confidence]string{
	diagnose.Confirmed:   "It is confirmed: I read all that it takes, and no other cause is left.",
	diagnose.Likely:      "It is likely, not confirmed.",
	diagnose.Provisional: "It is provisional: it holds now, and time has to confirm it.",
	diagnose.Open:        "I'm not sure: I only couldn't exclude it.",
}

func (a answerer) answerSure() reply {
	diagnosis := *a.view.Diagnosis
	finding := a.finding

	answer := replyWith(sureWords[finding.Confidence], "If it is wrong, press More, then Wrong diagnosis.")
	if !finding.Class.Decides() {
		answer = replyWith("I'm not sure of any cause.")
	}

	answer.details.addList(TitleWhy, a.listEvidence(MaxReasons))
	answer.details.addList(alternativesLabel(finding), richtext.First(MaxReasons, alternativeLines(finding)))
	answer.details.addList(a.titleRuledOut(), a.listRuledOut())
	answer.details.addLine(describeUnseen(diagnosis, finding))

	return answer
}

func (a answerer) answerMeaning() reply {
	if !a.finding.Class.Decides() {
		return a.answerStatus()
	}

	entry, _ := diagnose.Lookup(a.finding.Class)
	return replyWith(entry.Headline+":", richtext.AsSentence(entry.Meaning), a.view.Impact)
}

// answerSuspect answers "is it the network?" and the like. The question names the classes that its words may mean.
func (a answerer) answerSuspect() reply {
	diagnosis := a.view.Diagnosis
	finding := a.finding
	cause := a.describeCause()
	isSuspected := func(class diagnose.Class) bool { return slices.Contains(a.Classes, class) }

	deployed := eviction.ReadTime(a.finding, "deployed_at")
	alternative := slices.IndexFunc(finding.Alternatives, func(x diagnose.Alternative) bool { return isSuspected(x.Class) })
	other := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return isSuspected(f.Class) })
	suspectsOnlyCache := len(a.Classes) > 0 && len(richtext.Without(a.Classes, isBurstOrThrashing)) == 0

	switch {
	case isSuspected(diagnose.RollingDeploy) && !deployed.IsZero():
		return replyWith("It may be:", a.subject(), "was deployed at", say.Clock(deployed)+".", cause)
	case isSuspected(finding.Class) && len(a.Classes) == 1:
		return a.explainCause("That is what I found.", cause, sureWords[finding.Confidence])
	case isSuspected(finding.Class):
		return replyWith("It may be: that fits what I found.", cause).andNext()
	case alternative >= 0:
		line := alternativeLines(finding)[alternative]
		return replyWith("It could be; I can't exclude it.", cause).andList(alternativesLabel(finding), []richtext.Rich{line})
	case other >= 0:
		return a.explainCause("I found that too, but this comes first:", cause)
	case isSuspected(diagnose.SlowBatch):
		return replyWith("I don't know: I can't see what the consumers call.", cause)
	case finding.Family == diagnose.FamilyEvictionTrigger && suspectsOnlyCache:
		return a.explainCause("That isn't the cause: a lost fetch session evicts no consumer from its group.", cause)
	}

	// A class that is ruled out doesn't clear all that people mean by "the network", least of all for a broker.
	ruledOut := richtext.Without(diagnosis.RuledOut, func(r diagnose.RuledOut) bool { return !isSuspected(r.Class) })
	if len(ruledOut) == 0 || !finding.Class.Decides() || finding.Family == diagnose.FamilyBasics {
		return replyWith("I don't know: nothing that I read shows that, or rules it out.", cause)
	}

	return a.explainCause("I see no sign of that. What I found:", cause)
}

func isBurstOrThrashing(class diagnose.Class) bool {
	return class == diagnose.RestartBurst || class.Is(diagnose.FullCache)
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
	diagnose.CoordinatorTrouble: sideBrokers,
	diagnose.GroupMetadataLost:  sideBrokers,
	diagnose.NoCoordinator:      sideBrokers,
	diagnose.ThrottledClient:    sideBrokers,

	diagnose.OpenTransaction: sideProducers,
	diagnose.HotPartition:    sideProducers,

	diagnose.LeakingClient:       sideClient,
	diagnose.DeadSessionTurnover: sideClient,
	diagnose.EpochMismatch:       sideClient,
	diagnose.ClientMisconfigured: sideClient,
	diagnose.ApplicationError:    sideClient,
	diagnose.ConnectTaskFailed:   sideClient,

	diagnose.ClientUnreachable: sideNetwork,
	diagnose.MisroutedSessions: sideNetwork,

	diagnose.KafkaUnreachable: sideUnknown,
	diagnose.AccessDenied:     sideUnknown,
	diagnose.LoginFailed:      sideUnknown,
	diagnose.WritesRejected:   sideUnknown,
	diagnose.TopicSilent:      sideUnknown,
	diagnose.Anomaly:          sideUnknown,
	diagnose.TopicMissing:     sideUnknown,
	diagnose.LimitReached:     sideUnknown,
	diagnose.RequestFailed:    sideUnknown,
	diagnose.OffsetOutOfRange: sideUnknown,
	diagnose.OffsetRewound:    sideUnknown,
	diagnose.RemovedByAdmin:   sideUnknown,
	diagnose.StreamsNotReady:  sideUnknown,
}

func (a answerer) findSide() side {
	if listed, ok := sides[a.finding.Class]; ok {
		return listed
	}

	switch {
	case !a.finding.Class.Decides():
		return sideUnknown
	case isGroupSubject(a.finding.Subject):
		return sideConsumers
	}

	return sideBrokers
}

func (a answerer) answerSide() reply {
	found := a.findSide()
	if found == sideUnknown {
		return replyWith("I can't tell on whose side it is.", a.describeCause())
	}

	return replyWith("What I found points to", string(found)+".", a.describeCause(), a.describeDoubt())
}

// describeOwner says who can deal with the cause. It is empty where the cause's side doesn't tell.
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

// answerBrokers says whether the brokers are healthy.
func (a answerer) answerBrokers() reply {
	if a.findSide() == sideBrokers || a.finding.Class == diagnose.KafkaUnreachable {
		return a.answerStatus()
	}

	var unhealthy []string
	var isAnyWell, isAnyUnknown bool

	for _, health := range a.view.Diagnosis.Health {
		switch {
		case isGroupSubject(health.Subject):
			continue
		case health.Healthy():
			isAnyWell = true
		case health.State == diagnose.Unhealthy:
			unhealthy = append(unhealthy, health.Subject)
		default:
			isAnyUnknown = true
		}
	}

	at := say.Clock(a.view.Diagnosis.At)
	switch {
	case len(unhealthy) > 0:
		return replyWith("I measured trouble in", richtext.ListNames(unhealthy, maxAnswered), "at", at+".")
	case isAnyWell && !isAnyUnknown:
		return replyWith("The brokers were healthy when I measured them at", at+".")
	}

	return replyWith("I don't know: I couldn't measure the brokers' health.")
}

// placeFacts are the facts that say where a finding is, each with its label.
var placeFacts = []struct{ name, label string }{
	{"who", "consumer"},
	{"client", "consumer"},
	{"host", "host"},
	{"pod", "pod"},
	{"topic", "topic"},
	{"partition", "partition"},
	{"offset", "offset"},
	{"broker", "broker"},
}

// answerWhere names the consumers, hosts and partitions that the finding is about, or who takes a cache's slots.
func (a answerer) answerWhere() reply {
	diagnosis := *a.view.Diagnosis
	facts := a.readFacts(diagnosis)

	if clients, isKnown := facts["top_clients"]; isKnown {
		return replyWith("Most consumers on " + richtext.Clean(a.subject(), richtext.MaxName) + ", by client id: " + clients.Text +
			". I can't count clients that join no group, and they take slots too.")
	}

	subject := say.Upper(richtext.Clean(a.subject(), richtext.MaxName))
	line := dottedLine{spans: richtext.T(subject)}
	places := []string{a.subject()}

	for _, placeFact := range placeFacts {
		fact, isKnown := facts[placeFact.name]
		if !isKnown || fact.Raw() == "" {
			continue
		}

		place := placeFact.label + " " + fact.Raw()
		if !slices.Contains(places, place) {
			places = append(places, place)
			line.addRich(richtext.Rich{{Text: placeFact.label + " "}, {Text: richtext.Clean(fact.Raw(), richtext.MaxName), Style: richtext.Code}})
		}
	}

	answer := reply{
		lead:    richtext.WithPeriod(line.spans),
		details: slices.Concat(memberDetail(a.finding, maxMembers), partitionDetail(diagnosis)),
	}
	if topics := diagnosis.Blast.Topics; len(topics) > 0 {
		answer.details.addLine("Topics:", richtext.T(joinCleanNames(topics)))
	}

	namesOnlySubject := len(places) == 1 && len(answer.details) == 0
	if namesOnlySubject {
		return replyWith("What I found names no single consumer or partition:", a.describeCause()).andList(TitleWhy, a.listEvidence(MaxReasons))
	}

	return answer
}
