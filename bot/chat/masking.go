package chat

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// What people type is masked as it comes in, before anything reads or stores it. The text of a log isn't stored at all.

var (
	slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	// typedName is a word that may be a name in a command or a form.
	typedName = regexp.MustCompile("[^\\s,?\"“”'`]+")
)

// maskCommand masks the secrets in a command's text. A text without any keeps Slack's markup.
func (ch *Chat) maskCommand(ctx context.Context, cmd slack.Command) slack.Command {
	plain := cmd.Plain()
	masked := ch.maskAroundNames(ctx, plain, cmd.ChannelID)

	// The markup may hold more than Plain shows, such as the address behind a link's label.
	markupHasSecret := secret.Mask(cmd.Text) != cmd.Text
	if masked != plain || markupHasSecret {
		cmd.Text = slackEscaper.Replace(masked)
	}

	return cmd
}

// maskSubmission masks all fields of a form. The values of its choices are the bot's own, and look like no secret.
func (ch *Chat) maskSubmission(ctx context.Context, submission slack.Submission, channel string) slack.Submission {
	submission.Values = maps.Clone(submission.Values)
	for field, value := range submission.Values {
		submission.Values[field] = ch.maskAroundNames(ctx, value, channel)
	}
	return submission
}

// maskAroundNames masks a text, but spares known groups and topics whose names look like a secret, such as auth-token:v2.
func (ch *Chat) maskAroundNames(ctx context.Context, text, channel string) string {
	if secret.Mask(text) == text {
		return text
	}

	clusters := ch.listNames(ctx, channel).Clusters
	isKnown := func(name string) bool {
		for _, cluster := range clusters {
			if _, isTopic := cluster.Topics[name]; isTopic || slices.Contains(cluster.Groups, name) {
				return true
			}
		}

		return false
	}

	var out strings.Builder
	written := 0
	for _, match := range typedName.FindAllStringIndex(text, -1) {
		start := match[0]
		end := match[1]

		if word := text[start:end]; secret.Mask(word) != word && isKnown(word) {
			out.WriteString(secret.Mask(text[written:start]) + word)
			written = end
		}
	}

	return out.String() + secret.Mask(text[written:])
}
