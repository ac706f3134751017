package slack

import (
	"regexp"
	"strings"
)

// autoLink is how Slack writes what it took for a link, a channel or a person:
// <url|as typed>, <#C1|name>, <@U1|name>.
var autoLink = regexp.MustCompile(`<([^<>|]*)(?:\|([^<>]*))?>`)

// unescape undoes what Slack does to typed text: entities, and links made of
// names that look like host names.
func unescape(text string) string {
	text = autoLink.ReplaceAllStringFunc(text, func(m string) string {
		parts := autoLink.FindStringSubmatch(m)
		target := parts[1]
		label := parts[2]

		if label != "" {
			return label
		}

		return strings.TrimPrefix(strings.TrimPrefix(target, "https://"), "http://")
	})

	return strings.NewReplacer("&lt;", "<", "&gt;", ">", "&amp;", "&").Replace(text)
}

// Plain is the text as it was typed, without the channels and people that it points to.
func (c Command) Plain() string { return unescape(reference.ReplaceAllString(c.Text, " ")) }

var reference = regexp.MustCompile(`<[#@!][^<>]*>`)
