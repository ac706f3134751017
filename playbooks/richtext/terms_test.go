package richtext_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
)

func TestMarkTerms(t *testing.T) {
	for sentence, want := range map[string]string{
		"It got UNKNOWN_MEMBER_ID.":                             "It got `UNKNOWN_MEMBER_ID`.",
		"Too few (min.insync.replicas), and `group.max.size=2`": "Too few (`min.insync.replicas`), and `group.max.size=2`",
		"orders.eu on kafka.example.org":                        "orders.eu on kafka.example.org",
	} {
		if got := cardtest.ShowLine(richtext.MarkTerms(sentence)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestQuotaKeyIsSetAsCode(t *testing.T) {
	if r := richtext.MarkTerms("`consumer_byte_rate` limits my_app"); len(r) != 2 || r[0].Text != "consumer_byte_rate" || r[0].Style != richtext.Code {
		t.Errorf("%+v", r)
	}
}
