package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// lasting is how long the watcher lets growing lag and the troubles of brokers go on without a card.
const lasting = 2 * time.Minute

// alertWaits are the longest `for` of the rules in rules-bot.yaml.
var alertWaits = map[truth.TroubleKind]time.Duration{
	truth.Absence: 5 * time.Minute, truth.Replicas: 15 * time.Minute, truth.Disk: 15 * time.Minute,
}

// checkFound audits a seed.
func (h *hearing) checkFound(transcript []Message) {
	answers := map[string]Message{}
	for _, m := range transcript {
		answers[m.ID] = m
	}

	var questions []question
	for _, action := range h.Actions {
		if answer, found := answers[action.Answer]; found && action.Kind == draw.AskByCommand {
			questions = append(questions, question{action.At, truth.Subject{Group: action.Group}, readCard(answer, nil)})
		}
	}

	audit{h, h.findWaitInSeed}.checkAll(questions)
}

func (h *hearing) findWaitInSeed(trouble truth.Trouble, diagnosis truth.Diagnosis) (_ time.Duration, isDue bool) {
	switch {
	case trouble.Broker != 0 && h.Paging.AwaitsAlerts:
		return alertWaits[trouble.Kind], true
	case trouble.Group == "", trouble.Kind == truth.Progress && diagnosis.IsOnlyBehind:
		return lasting, true
	}

	return 0, true
}

// checkFound audits a story. Only alerts open threads there, so a trouble is due only while an alert makes the bot
// check its broker.
func (h *storyHearing) checkFound(record StoryRecord) {
	var questions []question
	for i, q := range h.Questions {
		about := truth.Subject{Group: q.Group, Broker: q.Broker}
		questions = append(questions, question{q.At, about, findAnswer(record.Transcript, record.Askers[i])})
	}

	findWait := func(trouble truth.Trouble, diagnosis truth.Diagnosis) (time.Duration, bool) {
		isChecked := slices.ContainsFunc(record.Alerts, func(alert Firing) bool {
			seesCache := slices.Contains(h.findSubject(alert.Broker, alert.Group), trouble.Broker)
			return alert.Has(diagnosis.At) && (trouble.Kind != truth.Sessions || seesCache)
		})

		return lasting, isChecked && trouble.Group == ""
	}

	channel := newHearing(truth.Run{Diagnoses: record.Diagnoses}, record.Transcript)
	audit{channel, findWait}.checkAll(questions)

	h.verdict.Checks = append(h.verdict.Checks, channel.verdict.Checks...)
}
