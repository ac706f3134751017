package chat

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func (b *batch) showHelp(_ context.Context, cmd typed) string {
	b.reply(cmd.Command, helpMessage(cmd.ResponseURL != ""))
	return "ok"
}

// helpMessage lists what the bot can do. private is true for the slash command, whose answer only its author sees.
func helpMessage(private bool) richtext.Message {
	lines := [][2]string{
		{"/kafka-diagnose", "what is wrong in the cluster"},
		{"/kafka-diagnose why is orders lagging?", "a group, a topic or a broker, by its name or a part of it"},
		{"/kafka-diagnose topic payments", "who reads this topic, and how each is doing"},
		{"/kafka-diagnose broker 3", "what is wrong with this broker; its host name works too"},
		{"… in staging since 2am", "with any of these: another cluster, a longer window"},
		{"/kafka-diagnose orders logs UNKNOWN_MEMBER_ID", "what causes this error or a fetch session error; or paste a log line"},
		{"/kafka-diagnose max.poll.records", "what a common setting or any other error means"},
		{"/kafka-diagnose who has orders-3?", "also: members of orders · which groups are there? · how full are the disks?"},
		{"/kafka-diagnose can I restart broker 2?", "what would break, and what I couldn't check"},
		{"/kafka-diagnose list", "what is open, who is on it, and what is muted"},
		{"/kafka-diagnose history orders", "what was wrong before, and how it ended"},
		{"/kafka-diagnose summary", "the recent incidents"},
		{"/kafka-diagnose what happened last night?", "the incidents of that time"},
		{"/kafka-diagnose what changed in orders?", "deploys, settings, quotas and ACLs of the last day"},
		{"/kafka-diagnose postmortem orders", "the draft for its newest incident, as a file"},
		{"/kafka-diagnose playbook eviction trigger", "a runbook, by a cause, an error, an alert or a setting; in a thread, that incident's"},
		{"/kafka-diagnose status", "my own health"},
		{"@kafka-oncall can I sleep?", "in an incident's thread; also: is data lost? who else? should I restart?"},
	}

	incidentCommands := [][2]string{
		{"ack", "you are on it"},
		{"silence orders 1h", "no mentions for that long"},
		{"ignore orders", "no incidents about this group for a while"},
		{"maintenance orders and broker 3 for 2h", "planned work: no mentions until then; without a time it opens a form"},
		{"orders is a daily job", "its pauses are normal"},
		{"resolve orders", "close its incident"},
	}

	seenBy := "I answer a message in its thread. In a channel, mention me; that answer is for all to see."
	if private {
		seenBy = "Only you see the answer until you share it."
	}

	sentence := "Ask in your own words. I look at Kafka and its metrics, and say what is wrong and what to do next. " + seenBy
	return richtext.Message{
		Text:    "What I can do: diagnose a group, a broker or a topic; list, playbook, status.",
		Title:   boldText("What I can do"),
		Summary: richtext.T(sentence),
		Details: []richtext.Detail{
			listExamples("Commands", lines),
			listExamples("Incident commands (in a thread, leave out the name)", incidentCommands),
		},
	}
}

func listExamples(title string, lines [][2]string) richtext.Detail {
	detail := richtext.Detail{Title: title}
	for _, line := range lines {
		detail.Lines = append(detail.Lines, richtext.Rich{{Text: line[0], Style: richtext.Code}, {Text: " — " + line[1]}})
	}
	return detail
}
