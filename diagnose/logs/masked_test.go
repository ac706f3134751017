package logs_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// The bot masks what people type before it knows whether that is a log.
func TestAMaskedPasteGetsTheSameVerdict(t *testing.T) {
	const (
		head   = "2031-03-01 10:00:05,120 ERROR "
		record = `ConsumerRecord(topic = a, partition = 0, offset = 7, value = {"b":"HIDEME"})`
	)

	logs := []string{
		head + record + " failed: org.apache.kafka.common.errors.RecordTooLargeException: The message is 2000000 bytes when serialized",
		head + "jdbc:mysql://db/shop?password=HIDEME is slow, so consumer poll timeout has expired.",
		head + "https://app:HIDEME@registry/a: TopicAuthorizationException: Not authorized to access topics: [a]",
		head + "Authentication failed: Invalid username or password, with password=HIDEME",
		head + "Error deserializing key/value for partition a-0 at offset 7\n" +
			`Caused by: a.b.JsonParseException: Unexpected character at [Source: (String)"{HIDEME"; line: 1, column: 2]`,
	}
	for _, p := range slices.Concat(pastes(t, "pastes.yaml"), pastes(t, "unseen.yaml"), pastes(t, "reasons.yaml")) {
		logs = append(logs, p.Log)
	}

	for _, log := range logs {
		masked := secret.Mask(log)
		if strings.Contains(masked, "HIDEME") {
			t.Errorf("a secret stays in %s", masked)
		}
		if masked == log {
			continue
		}

		before, _ := classify(t, log)
		after, _ := classify(t, masked)
		want := before.Primary()
		got := after.Primary()
		if !got.Class.Decides() || got.Class != want.Class || got.Urgency != want.Urgency || got.Subject != want.Subject {
			t.Errorf("%s becomes %s in\n%s", want.Headline, got.Headline, masked)
		}
	}
}
