package slack

import (
	"strings"
	"testing"
)

func TestShortcutReadsEachLineOnce(t *testing.T) {
	const section = `"blocks":[{"type":"section","text":{"type":"mrkdwn","text":"ERROR a &amp; b"}}]`
	const rich = `"blocks":[{"type":"rich_text","elements":[{"type":"rich_text_preformatted","elements":[{"type":"text","text":"ERROR a & b"}]}]}]`
	for _, message := range []string{
		`"text":"alert",` + section, rich, `"text":"ERROR a &amp; b",` + rich, `"attachments":[{` + section + `}]`,
		`"attachments":[{"text":"ERROR a &amp; b","fallback":"ERROR a &amp; b"}]`, `"attachments":[{"fallback":"ERROR a &amp; b"}]`,
		`"attachments":[{"fields":[{"title":"line","value":"ERROR a &amp; b"}]}]`,
		`"attachments":[{"id":"a1","fields":[{"value":7}],"text":"ERROR a &amp; b"}]`,
		`"blocks":[{"type":"section","text":7},{"type":"markdown","text":"ERROR a & b"}]`,
	} {
		p, err := decodeInteraction([]byte(`{"message":{` + message + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := decodeShortcut(p); strings.Count(got.Text, "ERROR a & b") != 1 {
			t.Errorf("%s: %q", message, got.Text)
		}
	}
}
