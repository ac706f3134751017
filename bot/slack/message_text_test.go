package slack

import (
	"encoding/json"
	"slices"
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

func TestAForwardBringsItsTextAndFilesAndAPreviewDoesNot(t *testing.T) {
	const attachments = `[
		{"is_share":true,"is_msg_unfurl":true,"id":"odd","text":"alert","files":[{"name":"forwarded.log"}],
			"message_blocks":[{"message":{"blocks":[{"type":"section","text":{"type":"mrkdwn","text":"ERROR a &amp; b"}}]}}]},
		{"is_msg_unfurl":true,"text":"a preview","files":[{"name":"previewed.log"}]}]`

	want := []File{{Name: "own.log"}, {Name: "forwarded.log"}}

	attached := decodeAttached([]byte(`[{"name":"own.log"}]`), []byte(attachments), "UBOT")
	if attached.Forwarded != "ERROR a & b" || !slices.Equal(attached.Files, want) {
		t.Errorf("a mention has %+v", attached)
	}
	if stored, _ := json.Marshal(Command{Attached: attached}); strings.Contains(string(stored), "ERROR") {
		t.Errorf("the forward's text would be stored: %s", stored)
	}

	p, err := decodeInteraction([]byte(`{"message":{"files":[{"name":"own.log"}],"attachments":` + attachments + `}}`))
	if err != nil {
		t.Fatal(err)
	}
	if shortcut, _ := decodeShortcut(p); strings.Count(shortcut.Text, "ERROR a & b") != 1 || !slices.Equal(shortcut.Files, want) {
		t.Errorf("the shortcut has %+v", shortcut)
	}
}
