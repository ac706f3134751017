package chat

import (
	"context"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func (b *batch) showStatus(_ context.Context, cmd typed, _ slack.Query) string {
	b.reply(cmd.Command, b.statusMessage(cmd.ChannelID))
	return "ok"
}

func (b *batch) statusMessage(channel string) playbooks.Message {
	lines := []playbooks.Rich{
		playbooks.T(fmt.Sprintf("up for %s", b.Now.Sub(b.chat.Started).Round(time.Second))),
		playbooks.T(fmt.Sprintf("open incidents: %d", len(b.listByUrgency(channel)))),
		// This question is one of those that wait.
		playbooks.T(fmt.Sprintf("events waiting: %d", max(0, b.chat.Store.Waiting()-1))),
	}

	if out, err := b.chat.Store.Outbox(context.Background(), b.Now); err == nil {
		lines = append(lines, playbooks.T(fmt.Sprintf("messages waiting: %d", out.Rows)))
	}

	for _, line := range b.chat.Relay.DescribeCoverage(func(r relay.Report) bool { return b.chat.Config().SpokenOf(r.Cluster, channel) }) {
		lines = append(lines, playbooks.T(line))
	}

	if !b.chat.Connected() {
		lines = append(lines, playbooks.T("commands and buttons: not connected"))
	}

	return playbooks.Message{Text: "I am up.", Title: playbooks.Rich{{Text: "I am up", Style: playbooks.Bold}}, Details: []playbooks.Detail{{Title: "Status", Lines: lines}}}
}
