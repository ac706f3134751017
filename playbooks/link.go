package playbooks

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const addressPattern = "https?://[^\\s<>|`*\"]+"

var (
	anyAddress = regexp.MustCompile(addressPattern)
	// linkForms are Markdown's, Slack's and the bare address.
	linkForms = []*regexp.Regexp{
		regexp.MustCompile(`^\[(?P<text>[^\[\]{}]+)\]\((?P<address>https?://[^\s()]+)\)`),
		regexp.MustCompile(`^<(?P<address>` + addressPattern + `)(?:\|(?P<text>[^<>{}]+))?>`),
		regexp.MustCompile(`^(?P<address>` + addressPattern + `)`),
	}
	// ownHost finds a host without a placeholder. A name from outside must not choose where a link leads.
	ownHost = regexp.MustCompile(`^https?://[^/?#{}]+([/?#]|$)`)
)

// cutLink reads the link that a text begins with. n is its length in the text, and 0 without one.
func cutLink(text string, allowed bool) (link segment, n int) {
	if !allowed || !strings.ContainsRune("[<h", rune(text[0])) {
		return segment{}, 0
	}

	for _, form := range linkForms {
		m := form.FindStringSubmatch(text)
		if m == nil {
			continue
		}

		address := m[form.SubexpIndex("address")]
		n := len(m[0])
		if i := form.SubexpIndex("text"); i >= 0 {
			link.text = strings.ReplaceAll(m[i], "`", "")
		} else {
			address = trimPunctuation(address)
			n = len(address)
		}

		var err error
		if link.address, err = parseTemplate(address); err == nil && ownHost.MatchString(address) {
			return link, n
		}
	}

	return segment{}, 0
}

// trimPunctuation takes off an address what belongs to the sentence around it.
func trimPunctuation(address string) string {
	for {
		address = strings.TrimRight(address, ".,:;!?'")
		if !strings.HasSuffix(address, ")") || strings.Count(address, ")") <= strings.Count(address, "(") {
			return address
		}
		address = strings.TrimSuffix(address, ")")
	}
}

// fillLink puts values into a link's address, each as one inert part of a path or query.
func (s segment) fillLink(v values) (richtext.Span, error) {
	var b strings.Builder
	for _, part := range s.address {
		if part.name == "" {
			b.WriteString(part.text)
			continue
		}

		x, ok := v[part.name]
		if !ok {
			return richtext.Span{}, fmt.Errorf("the fact %s is missing", part.name)
		}

		b.WriteString(strings.ReplaceAll(url.QueryEscape(cmp.Or(x.Original, x.Raw())), "+", "%20"))
	}

	return richtext.Span{Text: cmp.Or(s.text, b.String()), URL: b.String(), Style: s.style}, nil
}

// stripLinks takes the addresses out of a text: their dots are no settings, and their length takes no room.
func stripLinks(text string) string { return anyAddress.ReplaceAllString(text, "…") }

// shortenLinks ends each address before the query or the part of its path that needs a value.
func shortenLinks(text string) string {
	return anyAddress.ReplaceAllStringFunc(text, func(found string) string {
		address := trimPunctuation(found)
		known, _, needsValue := strings.Cut(address, "{")
		if !needsValue || !ownHost.MatchString(address) {
			return found
		}

		if page, _, inQuery := strings.Cut(known, "?"); inQuery {
			return page + found[len(address):]
		}

		return known[:strings.LastIndexAny(known, "/#")+1] + found[len(address):]
	})
}
