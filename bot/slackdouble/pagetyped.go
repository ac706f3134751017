package slackdouble

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

const (
	// maxTyped is the longest message, in characters. A longer one becomes a file, like a snippet in Slack.
	maxTyped = 12_000
	// maxPasteMB bounds what the page takes at once.
	maxPasteMB = 4

	// notForBot is shown below a message that the bot doesn't get.
	notForBot = "As in Slack, the bot answers only if you begin with @" + botName + " or /kafka-diagnose."
)

// slashCommand doesn't match a log line that begins with a path.
var slashCommand = regexp.MustCompile(`^/[\w-]*(\s|$)`)

// sendTyped sends what somebody has typed or pasted on the page. A message that isn't for the bot has no delivery.
func (d *Double) sendTyped(from seat, threadTS, text string, front Front) (*Delivery, error) {
	isLong := utf8.RuneCountInString(text) > maxTyped
	if slashCommand.MatchString(text) {
		if isLong {
			return nil, fmt.Errorf("a command takes %d characters: paste a longer log after @%s", maxTyped, botName)
		}
		return d.Command(from.user, from.channel, text)
	}

	text, namesBot := strings.CutPrefix(text, "@"+botName)
	text = strings.TrimSpace(text)

	var files []File
	if isLong {
		files = []File{{Name: "pasted.log", Content: []byte(text)}}
		text = ""
	}

	if namesBot || front.Live != nil {
		return d.MentionWithFiles(from.user, from.channel, threadTS, text, files...)
	}

	_, err := d.Attach(from.user, from.channel, threadTS, text, files...)
	return nil, err
}
