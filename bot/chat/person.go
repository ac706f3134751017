package chat

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// person is somebody in Slack. Their name may be unknown.
type person struct{ name, id string }

func (p person) String() string { return nameOrID(p.name, p.id) }

// announce returns a message that says what the person did. rest is the sentence after their name.
func (p person) announce(rest string) richtext.Message {
	line := append(richtext.Rich{richtext.Somebody(p.String(), p.id)}, richtext.Parted(" "+rest)...)
	return richtext.Message{Text: cmp.Or(p.name, "Somebody") + " " + rest, Summary: line}
}

func (ch *Chat) addUserName(ctx context.Context, cmd slack.Command) slack.Command {
	if people, can := ch.People.(userNamer); can && cmd.UserName == "" {
		cmd.UserName = people.UserName(ctx, cmd.UserID)
	}
	return cmd
}

func nameOrID(name, id string) string {
	if name != "" {
		return name
	}
	return id
}

// findZone is somebody's time zone, or UTC where Slack doesn't tell it.
func (ch *Chat) findZone(ctx context.Context, user string) *time.Location {
	people, ok := ch.People.(Zoned)
	if !ok {
		return time.UTC
	}

	zone, err := people.Zone(ctx, user)
	if err != nil {
		return time.UTC
	}

	now := ch.Now().In(zone)
	if name, offset := now.Zone(); name == "" { // Slack tells only the offset
		return time.FixedZone("UTC"+strings.TrimSuffix(now.Format("Z07:00"), "Z"), offset)
	}

	return zone
}
