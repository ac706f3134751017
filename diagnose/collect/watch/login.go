package watch

import (
	"cmp"
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// loginLog follows which brokers don't let the bot in. Open connections outlive a changed password, so a refused login
// shows at one broker, perhaps days later, when that broker restarts.
type loginLog struct {
	client *cluster.Client
	log    *slog.Logger
	failed map[int32]diagnose.GapReason
}

// noteLogins keeps the brokers at which the login fails, and logs when that begins and ends.
func (l *loginLog) noteLogins(swept *sweep.Sweep) {
	failed := map[int32]diagnose.GapReason{}

	for _, broker := range swept.Brokers {
		reason := readkafka.FindLoginGap(broker.ListErr)
		if reason != "" {
			failed[broker.ID] = reason
		}

		if reason == l.failed[broker.ID] {
			continue
		}

		switch {
		case reason != "":
			hint := readkafka.FitHint(l.client.Config, broker.List.Hint)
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
	reason := readkafka.FindLoginGap(err)
	if reason == "" {
		l.log.Warn("groups could not be listed", "error", err)
		return
	}

	hint := readkafka.FitHint(l.client.Config, readkafka.NewFailure(err, "").Hint)
	l.log.Error("the login to Kafka failed", "reason", reason.Why(), "hint", hint, "error", err)
}

// blameLogin replaces a reason that only says that some broker failed, if all that failed did so at the login.
func (l *loginLog) blameLogin(reason diagnose.GapReason, failedBrokers int) diagnose.GapReason {
	isVague := reason == diagnose.GapFailed || reason == diagnose.GapPartitions
	if !isVague || len(l.failed) < failedBrokers {
		return reason
	}

	var login diagnose.GapReason
	for _, refusal := range l.failed {
		login = max(login, refusal) // picks the same one whatever the map's order
	}

	return cmp.Or(login, reason)
}
