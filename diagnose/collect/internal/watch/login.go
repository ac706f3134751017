package watch

import (
	"cmp"
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// Open connections outlive a changed password. So a refused login shows at one broker, perhaps days later, when that one restarts.

// loginLog follows which brokers don't let the bot in.
type loginLog struct {
	client *cluster.Client
	log    *slog.Logger
	failed map[int32]coverage.Reason
}

// noteLogins keeps the brokers at which the login fails, and logs when that begins and ends.
func (l *loginLog) noteLogins(s *sweep.Sweep) {
	failed := map[int32]coverage.Reason{}
	for _, b := range s.Brokers {
		reason := outcome.FindLoginGap(b.ListErr)
		if reason != "" {
			failed[b.ID] = reason
		}

		switch {
		case reason == l.failed[b.ID]:
		case reason != "":
			l.log.Error("the login to Kafka failed", "broker", b.ID, "reason", reason.Why(), "hint", outcome.FitHint(l.client.Config, b.List.Hint), "error", b.ListErr)
		case b.List.OK():
			l.log.Info("the login to Kafka works again", "broker", b.ID)
		}
	}

	l.failed = failed
}

// logFailedRound tells of a round that got no metadata.
func (l *loginLog) logFailedRound(err error) {
	if reason := outcome.FindLoginGap(err); reason != "" {
		l.log.Error("the login to Kafka failed", "reason", reason.Why(), "hint", outcome.FitHint(l.client.Config, outcome.KafkaFailure(err, "").Hint), "error", err)
		return
	}
	l.log.Warn("groups could not be listed", "error", err)
}

// blameLogin replaces a reason that only says that some broker failed, if all that failed did so at the login.
func (l *loginLog) blameLogin(reason coverage.Reason, failedBrokers int) coverage.Reason {
	if (reason != coverage.Failed && reason != coverage.Partitions) || len(l.failed) < failedBrokers {
		return reason
	}

	var login coverage.Reason
	for _, r := range l.failed {
		login = max(login, r) // the same one each time
	}

	return cmp.Or(login, reason)
}
