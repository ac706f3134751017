package wording

import (
	"cmp"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers on lag and time: how far behind, since when, and for how long.

// findHealth returns what the latest diagnosis measured of a subject.
func (a answerer) findHealth(subject string) (diagnose.Health, bool) {
	latest := a.view.latest()
	if latest == nil {
		return diagnose.Health{}, false
	}

	health := latest.HealthOf(subject)
	return health, health.Subject != ""
}

// findLagSign returns the newest sign that the subject's records wait.
func (a answerer) findLagSign() (diagnose.Sign, bool) {
	signs := []diagnose.Sign{a.Latest}
	if !a.view.History.Past.Kept && !a.isOver() {
		health, _ := a.findHealth(a.finding.Subject)
		signs = append(signs, health.Signs...)
	}

	for _, sign := range signs {
		if sign.Kind == diagnose.SignStalled || sign.Kind == diagnose.SignUnread || sign.Kind == diagnose.SignBehind {
			return sign, true
		}
	}

	return diagnose.Sign{}, false
}

// describeLag gives the lag with its trend in a sentence. It is empty without a sign of lag.
func (a answerer) describeLag() string {
	sign, ok := a.findLagSign()
	if !ok {
		return ""
	}

	// A current diagnosis of one group has the whole group's lag, which the card shows too.
	lag := sign.Lag()
	if a.view.Diagnosis != nil && !a.view.History.Past.Kept {
		if blast := a.view.Diagnosis.Blast; len(blast.Groups) == 1 && blast.LagRecords > 0 {
			lag = blast.LagRecords
		}
	}

	words := "Lag is " + say.Count(lag)
	if a.view.History.isCommonOutage() {
		words = "Lag of " + a.subject() + " is " + say.Count(lag)
	}

	switch {
	case sign.LagGrows():
		words += " and growing"
	case sign.PerMinute <= -1 && sign.Kind == diagnose.SignBehind:
		words += " and shrinking"
	}

	if sign.Kind != diagnose.SignBehind && !sign.Since.IsZero() {
		partitions := say.Plural(max(1, sign.Count), "partition has", "partitions have")
		words += "; " + partitions + " committed nothing since " + say.Clock(sign.Since)
	}

	if sign.QueuedCount > 0 {
		return words + ". " + describeQueue(sign)
	}

	return words + "."
}

func (a answerer) answerLag() reply {
	switch {
	case a.status == statusUnseen:
		return replyWith("I don't know:", unseenNow)
	case a.status == statusRetired:
		return a.asOpenQuestion().answerFixed()
	}

	if lag := a.describeLag(); lag != "" {
		return replyWith(lag)
	}

	// Without a sign of lag there may still be a single reading of it.
	latest := a.view.latest()
	if blast := latest.Blast; blast.LagRecords >= 0 && len(blast.Groups) > 0 {
		groups := richtext.ListNames(blast.Groups, groupsInHeadline)
		records := say.Plural(blast.LagRecords, "record", "records")
		reading := replyWith("Lag of", groups, "was", records, "at", say.Clock(latest.At)+".")

		trend := richtext.T("I have no trend for it.")
		if a.status != statusOngoing {
			trend = a.asOpenQuestion().answerFixed().lead
		}

		return reply{lead: richtext.JoinSentences(reading.lead, trend)}
	}

	if a.status != statusOngoing || a.view.History.Past.Kept {
		return a.asOpenQuestion().answerFixed()
	}
	return replyWith("I don't know: I have measured no lag and no trend for this incident.", a.headline())
}

// answerUntil answers "how long will it last?".
func (a answerer) answerUntil() reply {
	sign, _ := a.findLagSign()
	isCatchingUp := sign.Kind == diagnose.SignBehind && sign.PerMinute < 0 && !sign.Due.IsZero()

	switch {
	case isCatchingUp && a.status != statusUnseen:
		return replyWith("At this pace it catches up by itself at about", say.Clock(sign.Due)+".", a.describeLag())
	case a.status != statusOngoing:
		return a.asOpenQuestion().answerFixed()
	case a.isHarmless():
		return replyWith("It needs nobody, and should end by itself; I can't say when.", a.headline())
	}

	return replyWith("I don't know when it ends: I see no sign that it recovers by itself.", a.describeLag()).andNext()
}

func (a answerer) answerSince() reply {
	sign, _ := a.findLagSign()

	began := cmp.Or(a.view.Since, sign.Since, a.finding.Dropout().At)
	if began.IsZero() {
		return replyWith("I don't know when it began.", a.describeLag())
	}

	if ended := a.view.findEnd(); a.isOver() && ended.After(began) {
		lasted := say.Ago(ended.Sub(began))
		return replyWith("It began at " + say.Clock(began) + " at the latest, and ended at " + say.Clock(ended) +
			", after " + lasted + ".")
	}

	age := say.Ago(a.view.now().Sub(began))
	return replyWith("Since " + say.Clock(began) + " at the latest: " + age + a.describeLastCheck() + ".")
}

func (a answerer) answerHappened() reply {
	answer := replyWith(a.headline())

	if omitted := len(a.Timeline) - maxHappened; omitted > 0 {
		title := fmt.Sprintf("The last %d things that happened", maxHappened)
		return answer.andList(title, a.Timeline[omitted:])
	}
	return answer.andList("Since it began", a.Timeline)
}
