package richtext

import (
	"net/url"
	"strings"
)

// HidesAddress reports whether a span is a link whose text doesn't show where it leads. Where links
// can't be followed, the address has to stand beside it.
func (s Span) HidesAddress() bool {
	return s.URL != "" && s.Text != s.URL && s.Text != linkText(s.URL)
}

// WithAddresses is the text without styles, in which each link keeps its address.
func WithAddresses(r Rich) string {
	var b strings.Builder
	for _, s := range r {
		if s.HidesAddress() {
			s.Text = "[" + s.Text + "](" + s.URL + ")"
		}
		b.WriteString(s.Text)
	}

	return b.String()
}

// linkText says where a link leads: its host and path, without what a graph's
// address carries besides.
func linkText(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "(an address that can't be read)"
	}
	return Clean(u.Host+u.Path, MaxName)
}
