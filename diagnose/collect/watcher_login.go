package collect

import (
	"cmp"
	"errors"
	"log/slog"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// Open connections outlive a changed password. So a refused login shows at one broker, perhaps days later, when that one restarts.

// findLoginGap returns why a request did not get past the login, "" if it did or failed before.
func findLoginGap(err error) coverage.Reason {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, readkafka.ErrCredentials):
		return coverage.Credentials
	case errors.Is(err, kerr.SaslAuthenticationFailed), errors.Is(err, kerr.UnsupportedSaslMechanism), strings.Contains(readTLSAlert(err), "certificate"):
		return coverage.Login
	}
	return ""
}

// loginLog follows which brokers don't let the bot in.
type loginLog struct {
	client *client
	log    *slog.Logger
	failed map[int32]coverage.Reason
}

// noteLogins keeps the brokers at which the login fails, and logs when that begins and ends.
func (l *loginLog) noteLogins(s *sweep) {
	failed := map[int32]coverage.Reason{}
	for _, b := range s.brokers {
		reason := findLoginGap(b.listErr)
		if reason != "" {
			failed[b.id] = reason
		}
		switch {
		case reason == l.failed[b.id]:
		case reason != "":
			l.log.Error("the login to Kafka failed", "broker", b.id, "reason", reason.Why(), "hint", fitHint(l.client.cfg, b.list.Hint), "error", b.listErr)
		case b.list.OK():
			l.log.Info("the login to Kafka works again", "broker", b.id)
		}
	}
	l.failed = failed
}

// logFailedRound tells of a round that got no metadata.
func (l *loginLog) logFailedRound(err error) {
	if reason := findLoginGap(err); reason != "" {
		l.log.Error("the login to Kafka failed", "reason", reason.Why(), "hint", fitHint(l.client.cfg, kafkaFailure(err, "").hint), "error", err)
		return
	}
	l.log.Warn("groups could not be listed", "error", err)
}

// blameLogin replaces a reason that only says that some broker failed, if all that failed did so at the login.
func (l *loginLog) blameLogin(reason coverage.Reason, failedBrokers int) coverage.Reason {
	if reason != coverage.Failed && reason != coverage.Partitions || len(l.failed) < failedBrokers {
		return reason
	}
	var login coverage.Reason
	for _, r := range l.failed {
		login = max(login, r) // the same one each time
	}
	return cmp.Or(login, reason)
}
