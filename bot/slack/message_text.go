package slack

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	slackapi "github.com/slack-go/slack"
)

// sharedMessage is the message that a shortcut or a button belongs to.
type sharedMessage struct {
	TS, Text      string
	Subtype, User string
	ThreadTS      string `json:"thread_ts"`
	Blocks        []json.RawMessage
	Attachments   []attachment
	Files         []sharedFile
}

// attachment is a forwarded message, a link's preview, or a part of an app's message.
type attachment struct {
	Pretext, Title, Text, Fallback string
	Blocks                         []json.RawMessage
	Fields                         []struct{ Value string }
	Files                          []sharedFile
	AuthorID                       string `json:"author_id"`
	// IsForward is false for a preview, even if the link leads to a message.
	IsForward bool `json:"is_share"`
	// Originals hold the blocks of a forwarded message.
	Originals []struct {
		Message struct{ Blocks []json.RawMessage }
	} `json:"message_blocks"`
}

// withoutOwnWords leaves out what the bot itself wrote. A card quotes the log lines to search for, and they would be
// taken for lines that were found.
func (m sharedMessage) withoutOwnWords(botUser string) sharedMessage {
	isBot := func(user string) bool { return user != "" && user == botUser }
	if isBot(m.User) {
		return sharedMessage{TS: m.TS, ThreadTS: m.ThreadTS}
	}

	m.Attachments = slices.DeleteFunc(slices.Clone(m.Attachments), func(a attachment) bool { return isBot(a.AuthorID) })
	return m
}

func listForwards(attachments []attachment) []attachment {
	return slices.DeleteFunc(slices.Clone(attachments), func(a attachment) bool { return !a.IsForward })
}

// gatherFiles returns a message's own files, and those of the messages that it forwards.
func gatherFiles(m sharedMessage) []File {
	shared := slices.Clone(m.Files)
	for _, forward := range listForwards(m.Attachments) {
		shared = append(shared, forward.Files...)
	}

	return listFiles(shared)
}

// decodeBlocks leaves out the blocks that slack-go can't read.
func decodeBlocks(raw []json.RawMessage) (out []slackapi.Block) {
	for _, block := range raw {
		var one slackapi.Blocks
		if json.Unmarshal([]byte("["+string(block)+"]"), &one) == nil {
			out = append(out, one.BlockSet...)
		}
	}
	return out
}

// gatherText is all that a message shows: other apps put log lines into blocks and attachments.
func gatherText(m sharedMessage) string {
	parts := []string{chooseText(m.Text, m.Blocks)}
	for _, a := range m.Attachments {
		blocks := a.Blocks
		if len(a.Originals) > 0 {
			blocks = a.Originals[0].Message.Blocks
		}

		body := []string{chooseText(a.Text, blocks)}
		for _, f := range a.Fields {
			body = append(body, unescape(f.Value))
		}
		parts = append(parts, unescape(a.Pretext), unescape(a.Title), cmp.Or(joinParts(body), unescape(a.Fallback)))
	}

	return joinParts(parts)
}

// chooseText takes the longer of a text and its blocks. One repeats or sums up the other, and
// no line may count twice.
func chooseText(text string, blocks []json.RawMessage) string {
	var parts []string
	add := func(texts ...*slackapi.TextBlockObject) {
		for _, t := range texts {
			if t != nil {
				parts = append(parts, unescape(t.Text))
			}
		}
	}

	for _, block := range decodeBlocks(blocks) {
		switch b := block.(type) {
		case *slackapi.HeaderBlock:
			add(b.Text)
		case *slackapi.SectionBlock:
			add(b.Text)
			add(b.Fields...)
		case *slackapi.MarkdownBlock:
			parts = append(parts, b.Text)
		case *slackapi.ContextBlock:
			for _, e := range b.ContextElements.Elements {
				t, _ := e.(*slackapi.TextBlockObject)
				add(t)
			}
		case *slackapi.RichTextBlock:
			parts = append(parts, readRichText(b.Elements))
		}
	}

	text = unescape(text)
	if shown := joinParts(parts); len(shown) > len(text) {
		return shown
	}

	return text
}

func readRichText(elements []slackapi.RichTextElement) string {
	var parts []string
	for _, element := range elements {
		switch e := element.(type) {
		case *slackapi.RichTextSection:
			parts = append(parts, readSpans(e.Elements))
		case *slackapi.RichTextPreformatted:
			parts = append(parts, readSpans(e.Elements))
		case *slackapi.RichTextQuote:
			parts = append(parts, readSpans(e.Elements))
		case *slackapi.RichTextList:
			parts = append(parts, readRichText(e.Elements))
		}
	}

	return joinParts(parts)
}

func readSpans(spans []slackapi.RichTextSectionElement) string {
	var b strings.Builder
	for _, span := range spans {
		switch s := span.(type) {
		case *slackapi.RichTextSectionTextElement:
			b.WriteString(s.Text)
		case *slackapi.RichTextSectionLinkElement:
			b.WriteString(cmp.Or(s.Text, s.URL))
		}
	}

	return b.String()
}

// joinParts leaves a blank line between parts, so that none is taken for the wrapped rest of another.
func joinParts(parts []string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "\n\n")
}
