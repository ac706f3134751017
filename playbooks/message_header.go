package playbooks

import (
	"slices"
	"strings"
)

// dash parts a title's headline from its urgency.
var dash = Span{Text: " — "}

// headed makes a title. The headline gives way to the urgency where Slack's header has no room for both.
func headed(m mark, headline string) Rich {
	return append(T(m.symbol+" "), m.follow(Clean(headline, maxHeader-len(m.words)))...)
}

// follow puts the urgency's words behind a headline.
func (m mark) follow(headline string) Rich {
	if m.words == "" {
		return bold(headline)
	}
	return append(bold(headline), dash, Span{Text: m.words})
}

// splitTitle returns the parts that headed was given. Each time in them may have become a span of its own.
func splitTitle(title Rich) (headline Rich, m mark) {
	m.symbol, headline = strings.TrimSpace(title[0].Text), title[1:]
	if i := slices.Index(headline, dash); i >= 0 {
		headline, m.words = headline[:i], headline[i+1:].String()
	}
	return headline, m
}
