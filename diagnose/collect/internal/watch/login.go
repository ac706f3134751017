package watch

import (
	"cmp"
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/coverage"
)

// loginLog follows which brokers don't let the bot in. Open connections outlive a changed password, so a refused login
// shows at one broker, perhaps days later, when that broker restarts.
type loginLog struct {
	client *cluster.Client
	log    *slog.Logger
	failed map[int32]coverage.Reason
}

// noteLogins keeps the brokers at which the login fails, and logs when that begins and ends.
func (l *loginLog) noteLogins(swept *sweep.Sweep) {
	failed := map[int32]coverage.Reason{}

	for _, broker := range swept.Brokers {
		reason := outcome.FindLoginGap(broker.ListErr)
		if reason != "" {
			failed[broker.ID] = reason
		}

		if reason == l.failed[broker.ID] {
			continue
		}

		switch {
		case reason != "":
			hint := outcome.FitHint(l.client.Config, broker.List.Hint)
			l.log.Error("the login to Kafka failed",
				"broker", broker.ID, "reason", reason.Why(), "hint", hint, "error", broker.ListErr)
		case broker.List.OK():
			l.log.Info("the login to Kafka works again", "broker", broker.ID)
		}
	}

	l.failed = failed
}

// logFailedRound logs a round that got no metadata.
func (l *loginLog) logFailedRound(err error) {
	reason := outcome.FindLoginGap(err)
	if reason == "" {
		l.log.Warn("groups could not be listed", "error", err)
		return
	}

	hint := outcome.FitHint(l.client.Config, outcome.KafkaFailure(err, "").Hint)
	l.log.Error("the login to Kafka failed", "reason", reason.Why(), "hint", hint, "error", err)
}

// blameLogin replaces a reason that only says that some broker failed, if all that failed did so at the login.
func (l *loginLog) blameLogin(reason coverage.Reason, failedBrokers int) coverage.Reason {
	isVague := reason == coverage.Failed || reason == coverage.Partitions
	if !isVague || len(l.failed) < failedBrokers {
		return reason
	}

	var login coverage.Reason
	for _, refusal := range l.failed {
		login = max(login, refusal) // picks the same one whatever the map's order
	}

	return cmp.Or(login, reason)
}
