package logs_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestRefusedTimeoutIsHeldAgainstTheLoggedLimits(t *testing.T) {
	const limits = "\tgroup.max.session.timeout.ms = 300000\n\tgroup.min.session.timeout.ms = 20000\n"
	refused := "\n\n" + stamped(1, "JoinGroup failed: Broker: Invalid session timeout")
	checkSpellings(t, []spelling{
		{"too short", limits + "\tsession.timeout.ms = 10000" + refused, diagnose.LimitReached, "below the brokers' minimum of 20 s", "default"},
		{"too long", limits + "\tsession.timeout.ms = 600000" + refused, diagnose.LimitReached, "above the brokers' maximum of 5 min", "default"},
		{"no value", limits + refused, diagnose.LimitReached, "between the brokers' minimum of 20 s", "Use a"},
		{"brokers differ", limits + "\tgroup.min.session.timeout.ms = 1000\n\tsession.timeout.ms = 10000" + refused, diagnose.LimitReached, "minimum of 20 s", ""},
		{"a lowered limit", "\tgroup.min.session.timeout.ms = 0\n\tsession.timeout.ms = 2000" + refused, diagnose.LimitReached, "between", "Use a"},
		{"KIP-848's limit", "\tgroup.consumer.min.session.timeout.ms = 45000\n\tsession.timeout.ms = 10000" + refused, diagnose.LimitReached, "have their own", "Use a"},
	})
}
