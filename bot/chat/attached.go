package chat

import (
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// takeAttached has the files and forwards of a mention read, as if somebody had chosen "Diagnose these logs" on its
// message. pasted is what the mention's own log lines say.
func (ch *Chat) takeAttached(ctx context.Context, cmd slack.Command, pasted diagnose.LogText) error {
	cmd = ch.addUserName(ctx, cmd)
	message := slack.Shortcut{
		ID:        "files of " + cmd.ID,
		Name:      slack.ShortcutLogs,
		ChannelID: cmd.ChannelID,
		ThreadTS:  cmd.ThreadTS,
		Files:     cmd.Attached.Files,
		UserID:    cmd.UserID,
		UserName:  cmd.UserName,
	}

	forwarded := intent.ReadLog(cmd.Attached.Forwarded, logs.Options{Now: ch.Now()})
	return ch.storeShortcut(ctx, message, logs.Join(pasted, forwarded))
}

func (c typed) hasPastedLines() bool { return c.Intent.Pasted }

// onlyIntroducesAttached reports whether the answer about a mention's files and forwards is all that its words ask for.
// Outside an incident's thread, "is this urgent?" is about them, and an all-clear for the cluster would mislead.
func (c typed) onlyIntroducesAttached(inThread bool) bool {
	if c.Attached == nil {
		return false
	}
	if c.hasPastedLines() {
		return true
	}

	reading := c.Intent
	isCommand := slices.Contains([]intent.Verb{intent.List, intent.Status, intent.Help, intent.History, intent.Playbook, intent.Postmortem}, reading.Verb)
	asksAboutSubject := reading.Named() && !reading.Loose && !reading.Guessed && !c.isRemark()
	asksAboutIncident := inThread && slices.ContainsFunc(reading.Sure, func(q question.Question) bool { return q.Kind != question.Why })

	return !(isCommand && len(strings.Fields(c.Text)) <= 2) && !asksAboutSubject && !asksAboutIncident
}
