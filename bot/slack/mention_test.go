package slack

import "testing"

func TestMentionAnywhereInASentence(t *testing.T) {
	for text, want := range map[string]string{
		"<@UBOT> broker 0":                            "broker 0",
		"hey <@UBOT> broker 0":                        "broker 0",
		"Hi <@UBOT|kafka-oncall>, broker 0 please!":   "broker 0",
		"broker 0 <@UBOT>":                            "broker 0",
		"<@UANNA> it's slow.\n<@UBOT>: group orders":  "group orders",
		"hey <@UBOT> could you look at group orders?": "group orders",
		"group orders <@UBOT> since 30m":              "group orders since 30m",
		"what changed, <@UBOT>?":                      "what changed",
		"morning <@UBOT> brokr 0":                     "morning brokr 0",
		"orders is stuck <@UBOT> help":                "orders is stuck help",
		"orders <@UBOT> since 30m":                    "orders since 30m",
		"<@UBOT> history group checkout":              "history group checkout",
		"<@UBOT> group thanks":                        "group thanks",
		`so <@UBOT> group "really?"`:                  `group "really?"`,
		":+1:":                                        ":+1:",
		"hey <@UBOT> :100: group orders":              ":100: group orders",
		"<@UBOT>:broker 0":                            "broker 0",
		"hey <@UBOT>":                                 "",
		"<@UBOT>":                                     "",
	} {
		if got := extractCommand(text, "UBOT"); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}

func TestAMessageMayBeForOthers(t *testing.T) {
	for _, c := range []struct {
		eventType, text string
		want            bool
	}{
		{"app_mention", "<@UBOT> ack", false},
		{"app_mention", "<@UBOT> <@UANNA> ack", true},
		{"message", "ack", false},
		{"message", "<@UBOT> ack", false},
		{"message", "<@UANNA> ack", true},
	} {
		if got := (messageEvent{Type: c.eventType, Text: c.text}).mentionsOthers("UBOT"); got != c.want {
			t.Errorf("%s %q mentions others: %t", c.eventType, c.text, got)
		}
	}
}
