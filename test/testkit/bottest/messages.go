package bottest

import (
	"encoding/json"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// ButtonsOf returns the labels of a message's buttons.
func ButtonsOf(m *slackdouble.Message) []string {
	var out []string
	for _, b := range m.Buttons() {
		out = append(out, b.Label)
	}
	return out
}

// InWords is a message's title, step and details as text.
func InWords(m richtext.Message) string {
	lines := []string{m.Title.String(), m.Summary.String(), m.Next.String(), m.Command}
	for _, d := range m.Details {
		lines = append(lines, d.Title, d.Text.String())
		for _, l := range d.Lines {
			lines = append(lines, l.String())
		}
	}
	return strings.Join(lines, "\n")
}

// AllWords adds its subject and buttons to that.
func AllWords(m richtext.Message) string {
	words := InWords(m) + "\n" + m.Subject.String() + "\n" + m.Also.String()
	for _, b := range m.Buttons {
		words += " [" + b.Label + "]"
	}
	return words
}

func firstWords(m *slackdouble.Message) string {
	text, _, _ := strings.Cut(m.Text, ": ")
	text, _, _ = strings.Cut(text, ". cluster kafka-prod")
	return text
}

// BlocksText is a message's blocks as JSON.
func BlocksText(m *slackdouble.Message) string {
	b, _ := json.Marshal(m.Blocks)
	return string(b)
}

// ButtonNames returns the actions of a message's buttons.
func ButtonNames(m *Message) string {
	var out []string
	for _, b := range m.Post.Message.Buttons {
		out = append(out, string(b.Action))
	}
	return strings.Join(out, " ")
}

// TextOf is everything a message says.
func TextOf(m *Message) string {
	if m.in != nil {
		m.in.mu.Lock() // the server may edit it next
		defer m.in.mu.Unlock()
	}
	b, _ := json.Marshal(m.Post.Message)
	return string(b)
}

// ReadMessage prints what a person reads of a message first.
func ReadMessage(m richtext.Message) string {
	var b strings.Builder
	lines := []richtext.Rich{m.Title, m.Subject, m.Summary}
	if len(m.Details) > 0 {
		lines = append(lines, m.Details[0].Lines...)
	}
	for _, line := range lines {
		if len(line) > 0 {
			b.WriteString(line.String() + "\n")
		}
	}
	return b.String()
}
