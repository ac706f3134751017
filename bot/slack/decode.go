package slack

import (
	"context"
	"encoding/json"
	"strings"

	slackapi "github.com/slack-go/slack"
	"github.com/slack-go/slack/slackevents"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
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

// interactive reads what people do with buttons and forms.
func (s *intake) interactive(e envelope) (job func(context.Context), id string) {
	var p slackapi.InteractionCallback
	if json.Unmarshal(e.Payload, &p) != nil {
		return nil, ""
	}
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
		Text: p.Text, ResponseURL: p.ResponseURL,
	}, actor{user: p.UserID, teams: []string{p.TeamID}, responseURL: p.ResponseURL}, true
}

// decodeClick reads a pressed button. A click that Slack's client sends twice
// has the same time and user.
func decodeClick(p slackapi.InteractionCallback) (Click, bool) {
	if len(p.ActionCallback.BlockActions) == 0 {
		return Click{}, false
	}
	a := p.ActionCallback.BlockActions[0]
	action, _, _ := strings.Cut(a.ActionID, numbered)
	c := Click{
		Action: playbooks.Action(action), Value: a.Value, ChannelID: p.Channel.ID, MessageTS: p.Message.Timestamp,
		UserID: p.User.ID, UserName: clip(sanitize(p.User.Name), 80), ResponseURL: p.ResponseURL, Trigger: p.TriggerID,
	}
	if c.MessageTS == "" {
		c.MessageTS = p.Container.MessageTs
	}
	if c.ChannelID == "" {
		c.ChannelID = p.Container.ChannelID
	}
	c.ID = strings.Join([]string{"click", c.ChannelID, c.MessageTS, a.ActionTs, c.UserID, a.ActionID}, ":")
	return c, a.ActionID != "" && c.UserID != ""
}

// decodeMention reads an app_mention. Its thread is the one it was written in,
// or the one that an answer to it would open.
func decodeMention(e envelope, botUser string) (Command, actor, bool) {
	var outer struct {
		EventID string          `json:"event_id"`
		Event   json.RawMessage `json:"event"`
	}
	var m struct {
		slackevents.AppMentionEvent
		Team string `json:"team"`
	}
	if json.Unmarshal(e.Payload, &outer) != nil || json.Unmarshal(outer.Event, &m) != nil {
		return Command{}, actor{}, false
	}
	if m.Type != string(slackevents.AppMention) || m.BotID != "" || m.User == "" {
		return Command{}, actor{}, false
	}
	from := actor{user: m.User, teams: []string{m.Team, m.UserTeam, m.SourceTeam}, channel: m.Channel, threadTS: m.ThreadTimeStamp}
	thread := m.ThreadTimeStamp
	if thread == "" {
		thread = m.TimeStamp
	}
	return Command{
		ID: "mention:" + outer.EventID, ChannelID: m.Channel, ThreadTS: thread, UserID: m.User,
		Text: extractCommand(m.Text, botUser),
	}, from, outer.EventID != ""
}
