package logs

import (
	"testing"
)

func TestEverydayNounsPickAThemeOnlyBesideKafka(t *testing.T) {
	for line, want := range map[string]string{
		"ERROR Card transaction was declined":                     "",
		"ERROR The team has no leader":                            "",
		"ERROR Checkout controller gave up":                       "",
		"ERROR Customer segment is empty":                         "",
		"ERROR Card transaction timed out":                        "about-timeout",
		"ERROR [Producer clientId=a] The transaction is odd":      "about-transaction",
		"ERROR [ReplicaFetcher fetcherId=0] The leader is absent": "about-replication",
	} {
		if got := FindTheme(UnknownError{Line: line, Message: line}); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}
