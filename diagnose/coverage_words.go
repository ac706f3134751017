package diagnose

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

var words = map[GapReason]struct{ why, remedy string }{
	GapLogin:       {"the bot's login is refused", "Put the current password, token or certificate into the bot's file, which needs no restart."},
	GapCredentials: {"the bot's credentials can't be loaded", "Check the files or the token endpoint of the bot's login; its log has the error."},
	GapUnreachable: {"no connection to the broker", "Check the network from the bot to the brokers' advertised addresses."},
	GapTimeout:     {"no answer in time", "Check the brokers' load, the network, and whether the bot's CPU is throttled."},
	GapFailed:      {"the coordinator answers with an error", "Check the leaders of __consumer_offsets, and the coordinator's log."},
	GapPartitions:  {"some partitions can't be read", "Check that those partitions have a leader that the bot can reach."},
	GapBehind:      {"the bot is behind with its work", "Give the bot more CPU, or set ignore under clusters[].groups for groups that nobody needs."},
	GapForbidden:   {"not authorized", "Allow the bot Describe on these groups and their topics; kafka-oncall check prints the ACLs."},
	GapUnsupported: {"the brokers don't tell their members or lag", "Watch them by other means, and set ignore under clusters[].groups."},
	GapOverLimit:   {"more groups than the watcher keeps", "Delete groups that nobody needs."},
	GapNew:         {"not sampled yet", "That ends with the next sample of the lag."},
}

// Why words the reason as a clause.
func (r GapReason) Why() string { return words[r].why }

// Remedy is a sentence on what helps.
func (r GapReason) Remedy() string { return words[r].remedy }

// Describe gives the counts: "groups: 40 monitored, 2 ignored, 1 not visible (1: not authorized); brokers: 3 monitored, 0 not visible".
func (c Coverage) Describe() string {
	if c.Brokers.Judged+len(c.Brokers.Unseen) == 0 {
		return "no broker has answered yet"
	}
	return "groups: " + say.Count(c.Groups.Judged) + " monitored, " + say.Count(c.Groups.Ignored) + " ignored, " + c.Groups.describeUnseen() +
		"; brokers: " + say.Count(c.Brokers.Judged) + " monitored, " + c.Brokers.describeUnseen() + c.describeConnect()
}

func (c Coverage) describeConnect() string {
	if c.Connect.Reason == "" {
		return ""
	}
	return "; Connect: not visible (" + c.Connect.Reason.WhyOfConnect() + ")"
}

// WhyOfConnect is [GapReason.Why] for Kafka Connect, which has neither brokers nor coordinators.
func (r GapReason) WhyOfConnect() string {
	switch r {
	case GapUnreachable:
		return "no connection to the worker"
	case GapFailed:
		return "the worker answers with an error"
	default:
		return r.Why()
	}
}

func (c Census) describeUnseen() string {
	var reasons []string
	for _, r := range GapReasons {
		if n := c.Count(r); n > 0 {
			reasons = append(reasons, say.Count(n)+": "+r.Why())
		}
	}

	if len(reasons) == 0 {
		return "0 not visible"
	}

	return say.Count(len(c.Unseen)) + " not visible (" + strings.Join(reasons, ", ") + ")"
}
