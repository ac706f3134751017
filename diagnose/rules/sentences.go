package rules

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// joinSentences makes sentences of parts; empty ones are left out.
func joinSentences(parts []string) string {
	var out []string
	for _, p := range parts {
		if p != "" {
			out = append(out, say.Sentence(say.Upper(p)))
		}
	}
	return strings.Join(out, " ")
}
