package slack

import (
	"regexp"
	"slices"
	"strings"
)

var (
	userMention = regexp.MustCompile(`<@([A-Z0-9]+)(?:\|[^>]*)?>`)
	// anyMention is a person, a user group, or everybody in the channel.
	anyMention = regexp.MustCompile(`<(?:@|!subteam|!here|!channel|!everyone)`)
	// opening and closing are what people put around a command when they write a sentence.
	opening      = regexp.MustCompile(`(?i)^[\s,:;.!?–—-]*((hey|hi|hello|please|pls|(can|could|would) you|check|((have|take) a )?look at)([\s,:.!?]+|$))*`)
	closing      = regexp.MustCompile(`(?i)([\s,?!]+(please|pls|thanks|thank you)\.?)*[\s,?!]*$`)
	leadingEmoji = regexp.MustCompile(`^:[a-z0-9_+-]+:(\W|$)`)
	// wholeCommand needs none of the words that stand before the mention.
	wholeCommand = regexp.MustCompile(`(?i)^((diagnose |history |postmortem )?(group|topic|broker)[ =](\S+|["“].*["”])( (cluster|since)[ =]\S+)*|list|playbook \S+)$`)
	isCheckAgain = regexp.MustCompile(`(?i)\b(check|look at)[\s,:.!?]+((it|this|that) )?(again|now|once more)\b`)
)

// extractCommand returns what a message says to the bot, wherever in it the bot is
// mentioned: the whole message, unless what follows the mention is a command with a subject.
func extractCommand(text, botUser string) string {
	before, after := splitAtMention(text, botUser)

	// The last is for a group that is called "thanks".
	for _, candidate := range []string{trimCourtesy(before + " " + after), trimCourtesy(after), after} {
		if wholeCommand.MatchString(candidate) {
			return candidate
		}
	}

	return trimCourtesy(before + " " + after)
}

// splitAtMention cuts at the mention of a user, or at the first one if none has that id.
func splitAtMention(text, user string) (before, after string) {
	mentions := userMention.FindAllStringSubmatchIndex(text, -1)
	if len(mentions) == 0 {
		return "", text
	}
	at := mentions[max(0, slices.IndexFunc(mentions, func(at []int) bool { return text[at[2]:at[3]] == user }))]
	return strings.TrimSpace(text[:at[0]]), strings.TrimSpace(text[at[1]:])
}

func trimCourtesy(text string) string {
	lead := opening.FindString(text)

	// An emoji's first colon is no punctuation. Without it, :+1: would name broker 1.
	if shorter := strings.TrimSuffix(lead, ":"); leadingEmoji.MatchString(text[len(shorter):]) {
		lead = shorter
	}

	rest := closing.ReplaceAllString(text[len(lead):], "")

	// "check" only leads up to a subject, but for "check again".
	if isCheckAgain.MatchString(lead+rest) && !isCheckAgain.MatchString(rest) {
		return "check " + rest
	}
	return rest
}
