package chat

import (
	"context"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func (b *batch) showStatus(_ context.Context, cmd typed) string {
	b.reply(cmd.Command, b.statusMessage(cmd.ChannelID))
	return "ok"
}

func (b *batch) statusMessage(channel string) richtext.Message {
	lines := []richtext.Rich{
		richtext.T(fmt.Sprintf("up for %s", b.Now.Sub(b.chat.Started).Round(time.Second))),
		richtext.T(fmt.Sprintf("open incidents: %d", len(b.listByUrgency(channel)))),
		// The status command is itself still in the inbox, and isn't counted.
		richtext.T(fmt.Sprintf("events waiting: %d", max(0, b.chat.Store.Waiting()-1))),
	}

	if out, err := b.chat.Store.Outbox(context.Background(), b.Now); err == nil {
		lines = append(lines, richtext.T(fmt.Sprintf("messages waiting: %d", out.Rows)))
	}

	isShown := func(report watcher.Report) bool { return b.chat.Config().SpokenOf(report.Cluster, channel) }
	for _, line := range b.chat.Watcher.DescribeCoverage(isShown) {
		lines = append(lines, richtext.T(line))
	}

	if !b.chat.Connected() {
		lines = append(lines, richtext.T("commands and buttons: not connected"))
	}

	return richtext.Message{
		Text:    "I am up.",
		Title:   boldText("I am up"),
		Details: []richtext.Detail{{Title: "Status", Lines: lines}},
	}
}
