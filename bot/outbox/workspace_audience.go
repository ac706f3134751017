package outbox

import (
	"context"
	"errors"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// AudienceChecker is an optional interface of the bot's Poster. It finds whom a mention would not notify.
type AudienceChecker interface {
	FindUnreached(ctx context.Context, audiences []slack.Audience) ([]slack.Unreached, error)
}

// checkAudiences finds whom a mention would not notify, and logs what is new. If that can't be checked, it returns the
// error's text. The next call gets that as lastFailure, so that the failure too is logged only once.
func (m *Workspace) checkAudiences(ctx context.Context, lastFailure string) (failure string) {
	if m.Audiences == nil {
		return ""
	}

	callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	found, err := m.Audiences.FindUnreached(callCtx, m.Config().Audiences())

	var retry *slack.RetryError
	if errors.As(err, &retry) {
		return lastFailure // what was found before holds while Slack doesn't answer
	}

	var lines []string
	for _, unreached := range found {
		line := unreached.Problem + ". " + unreached.Fix
		lines = append(lines, line)

		switch {
		case slices.Contains(m.ListUnreached(), line): // logged before
		case unreached.Nobody:
			m.Log.Error("a mention would notify nobody", "problem", unreached.Problem, "fix", unreached.Fix)
		default:
			m.Log.Warn("a mention would not notify everybody", "problem", unreached.Problem, "fix", unreached.Fix)
		}
	}
	m.unreached.Store(&lines)

	if err == nil || errors.Is(err, slack.ErrChannel) { // checkChannels reports a closed channel
		return ""
	}

	if err.Error() != lastFailure {
		m.Log.Warn("whether mentions reach anybody can't be checked; kafka-oncall check says what the Slack app lacks",
			"error", err)
	}

	return err.Error()
}

// ListUnreached says whom a mention would not notify, and what to do.
func (m *Workspace) ListUnreached() []string {
	if lines := m.unreached.Load(); lines != nil {
		return *lines
	}
	return nil
}

var _ AudienceChecker = (*slack.Sender)(nil)
