package slack

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestTextEndsWithTheMentions(t *testing.T) {
	got := render(richtext.Message{Text: "Act now: <@U0FORGED1>", Calls: []string{"S0123ABCD", "<!here>"}}).text
	if want := "Act now: &lt;@U0FORGED1&gt; <!subteam^S0123ABCD>"; got != want {
		t.Errorf("the text is %q, want %q", got, want)
	}
}

// Whoever writes the configuration can notify people and groups, and nothing else gets
// through: @channel from a thread would notify nobody, and text must stay text.
func TestCalls(t *testing.T) {
	for _, c := range []struct {
		ids  []string
		want string
	}{
		{[]string{"S0123ABCD", "U0123ABCD"}, "<!subteam^S0123ABCD> <@U0123ABCD>"},
		{[]string{"channel", "<!here>", "S0123ABCD>", "s0123abcd", ""}, ""},
		{[]string{"U0000001", "U0000002", "U0000003", "U0000004", "U0000005", "U0000006"}, "<@U0000001> <@U0000002> <@U0000003> <@U0000004> <@U0000005>"},
		{nil, ""},
	} {
		if got := writeMentions(c.ids); got != c.want {
			t.Errorf("%q: %q, want %q", c.ids, got, c.want)
		}
	}
}
