package slack

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// decode returns what is to be done about an envelope and the id that every
// delivery of it shares; nil for what does not concern us. It never fails: what
// cannot be read is acknowledged and ignored, or Slack would send it for ever.
func (s *intake) decode(e envelope) (job func(context.Context), id string) {
	switch e.Type {
	case typeCommand:
		if c, from, ok := decodeCommand(e); ok {
			return s.guardJob(from, func(ctx context.Context) { s.handler.OnCommand(ctx, c) }), c.ID
		}
	case typeInteractive:
		return s.interactive(e)
	case typeEvent:
		if c, from, ok := decodeMention(e, s.home().UserID); ok {
			return s.guardJob(from, func(ctx context.Context) { s.handler.OnCommand(ctx, c) }), c.ID
		}
	}

	return nil, ""
}

// interaction holds only the fields that are used. It carries other apps' messages, on whose
// remaining fields Slack and slack-go's types disagree.
type interaction struct {
	Type        slackapi.InteractionType
	CallbackID  string `json:"callback_id"`
	ResponseURL string `json:"response_url"`
	TriggerID   string `json:"trigger_id"`
	ActionTS    string `json:"action_ts"`
	Channel     struct{ ID string }
	User        struct {
		ID, Name string
		TeamID   string `json:"team_id"`
	}
	Container struct {
		MessageTS string `json:"message_ts"`
		ChannelID string `json:"channel_id"`
		ThreadTS  string `json:"thread_ts"`
	}
	Actions []struct {
		Value    string
		ActionID string `json:"action_id"`
		ActionTS string `json:"action_ts"`
	}
	View struct {
		ID              string
		CallbackID      string `json:"callback_id"`
		PrivateMetadata string `json:"private_metadata"`
		State           *slackapi.ViewState
	}
	Message sharedMessage
}

// decodeInteraction leaves a message's field empty if it has an unexpected type.
func decodeInteraction(payload []byte) (p interaction, err error) {
	err = json.Unmarshal(payload, &p)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && strings.HasPrefix(strings.ToLower(mismatch.Field), "message.") {
		err = nil
	}
	return p, err
}

// interactive reads what people do with buttons and forms.
func (s *intake) interactive(e envelope) (job func(context.Context), id string) {
	p, err := decodeInteraction(e.Payload)
	if err != nil {
		s.log.Warn("slack sent an interaction that can't be read", "error", err)
		return nil, ""
	}

	p.ResponseURL = findPlace(p).appendTo(p.ResponseURL)
	from := actor{user: p.User.ID, teams: []string{p.User.TeamID}, responseURL: p.ResponseURL}
	switch p.Type { //nolint:exhaustive // the app has no others
	case slackapi.InteractionTypeBlockActions:
		if c, ok := decodeClick(p); ok {
			return s.guardJob(from, func(ctx context.Context) { s.handler.OnClick(ctx, c) }), c.ID
		}
	case slackapi.InteractionTypeViewSubmission:
		if f, ok := decodeSubmission(p); ok {
			return s.guardJob(from, func(ctx context.Context) { s.handler.OnSubmit(ctx, f) }), f.ID
		}
	case slackapi.InteractionTypeMessageAction:
		p.Message = p.Message.withoutOwnWords(s.home().UserID)
		if c, ok := decodeShortcut(p); ok {
			return s.guardJob(from, func(ctx context.Context) { s.handler.OnShortcut(ctx, c) }), c.ID
		}
	}

	return nil, ""
}

// decodeCommand reads a slash command.
func decodeCommand(e envelope) (Command, actor, bool) {
	var p slackapi.SlashCommand
	if json.Unmarshal(e.Payload, &p) != nil || p.Command == "" || p.UserID == "" {
		return Command{}, actor{}, false
	}

	id := p.TriggerID
	if id == "" {
		id = e.ID
	}

	return Command{
		ID: "command:" + id, ChannelID: p.ChannelID, UserID: p.UserID, UserName: clip(sanitize(p.UserName), 80),
		Text: p.Text, ResponseURL: p.ResponseURL, Trigger: p.TriggerID,
	}, actor{user: p.UserID, teams: []string{p.TeamID}, responseURL: p.ResponseURL}, true
}

// decodeClick reads a pressed button. A click that Slack's client sends twice
// has the same time and user.
func decodeClick(p interaction) (Click, bool) {
	if len(p.Actions) == 0 {
		return Click{}, false
	}

	a := p.Actions[0]
	action, _, _ := strings.Cut(a.ActionID, numbered)
	c := Click{
		Action: richtext.Action(action), Value: a.Value, ChannelID: p.Channel.ID, MessageTS: p.Message.TS,
		UserID: p.User.ID, UserName: clip(sanitize(p.User.Name), 80), ResponseURL: p.ResponseURL, Trigger: p.TriggerID,
	}

	if c.MessageTS == "" {
		c.MessageTS = p.Container.MessageTS
	}
	if c.ChannelID == "" {
		c.ChannelID = p.Container.ChannelID
	}

	c.ID = strings.Join([]string{"click", c.ChannelID, c.MessageTS, a.ActionTS, c.UserID, a.ActionID}, ":")
	return c, a.ActionID != "" && c.UserID != ""
}

// messageEvent is an app_mention, or a message in the app's own conversation. Slack sends no app_mention from there,
// even if the message mentions the bot.
type messageEvent struct {
	Type, Subtype, User, Text, Channel, Team, TS string

	Edited      struct{ TS string }
	Files       json.RawMessage
	Attachments json.RawMessage
	ChannelType string `json:"channel_type"`
	ThreadTS    string `json:"thread_ts"`
	BotID       string `json:"bot_id"`
	UserTeam    string `json:"user_team"`
	SourceTeam  string `json:"source_team"`
}

// writtenSubtypes are those of a message that somebody has just written. Edits and deletions have others.
var writtenSubtypes = []string{"", slackapi.MsgSubTypeFileShare, slackapi.MsgSubTypeThreadBroadcast}

// isForBot reports whether a person has written the message to the bot. In the app's own conversation, Slack also
// sends the bot's answers back to it.
func (m messageEvent) isForBot(botUser string) bool {
	isByPerson := m.BotID == "" && m.User != "" && m.User != botUser
	isMention := m.Type == "app_mention" && !isLateEdit(m.TS, m.Edited.TS)
	isDirect := m.Type == "message" && m.ChannelType == "im" && slices.Contains(writtenSubtypes, m.Subtype)

	return isByPerson && (isMention || isDirect)
}

// mentionsOthers reports whether the message mentions anybody but the bot.
func (m messageEvent) mentionsOthers(botUser string) bool {
	mentions := len(anyMention.FindAllString(m.Text, 2))
	if m.Type == "app_mention" || strings.Contains(m.Text, "<@"+botUser) {
		mentions--
	}

	return mentions > 0
}

// decodeMention reads a mention or a direct message. Its thread is the one it was written in,
// or the one that an answer to it would open.
func decodeMention(e envelope, botUser string) (Command, actor, bool) {
	var outer struct {
		EventID string          `json:"event_id"`
		Event   json.RawMessage `json:"event"`
	}

	var m messageEvent
	if json.Unmarshal(e.Payload, &outer) != nil || json.Unmarshal(outer.Event, &m) != nil || !m.isForBot(botUser) {
		return Command{}, actor{}, false
	}

	from := actor{user: m.User, teams: []string{m.Team, m.UserTeam, m.SourceTeam}, channel: m.Channel, threadTS: m.ThreadTS}
	thread := m.ThreadTS
	if thread == "" {
		thread = m.TS
	}

	text := extractCommand(m.Text, botUser)
	return Command{
		ID: nameMention(m.Channel, cmp.Or(m.TS, outer.EventID), text), ChannelID: m.Channel, ThreadTS: thread, MessageTS: m.TS, UserID: m.User, Text: text,
		Attached: decodeAttached(m.Files, m.Attachments, botUser),
		Question: strings.Contains(closing.FindString(m.Text), "?"), ToOthers: m.mentionsOthers(botUser),
	}, from, outer.EventID != ""
}
