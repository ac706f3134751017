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

// What people type or paste is masked as it comes in, before anything reads or stores it.

var (
	slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	// typedName is a word that may be a name in a command or a form.
	typedName = regexp.MustCompile("[^\\s,?\"“”'`]+")
)

// maskCommand leaves a command without secrets as it is, with Slack's markup.
func (ch *Chat) maskCommand(ctx context.Context, c slack.Command) slack.Command {
	plain := c.Plain()
	masked := ch.maskAroundNames(ctx, plain, c.ChannelID)

	// The markup may hold more than Plain shows, such as the address behind a link's label.
	markupHasSecret := secret.Mask(c.Text) != c.Text
	if masked != plain || markupHasSecret {
		c.Text = slackEscaper.Replace(masked)
	}

	return c
}

// maskSubmission masks all fields of a form. The values of its choices are the bot's own, and look like no secret.
func (ch *Chat) maskSubmission(ctx context.Context, f slack.Submission, channel string) slack.Submission {
	f.Values = maps.Clone(f.Values)
	for field, value := range f.Values {
		f.Values[field] = ch.maskAroundNames(ctx, value, channel)
	}
	return f
}

// maskAroundNames spares the names of groups and topics that only look like a secret, such as auth-token:v2.
func (ch *Chat) maskAroundNames(ctx context.Context, text, channel string) string {
	if secret.Mask(text) == text {
		return text
	}

	clusters := ch.listKnown(ctx, channel).Clusters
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
	for _, at := range typedName.FindAllStringIndex(text, -1) {
		if word := text[at[0]:at[1]]; secret.Mask(word) != word && isKnown(word) {
			out.WriteString(secret.Mask(text[written:at[0]]) + word)
			written = at[1]
		}
	}

	return out.String() + secret.Mask(text[written:])
}
