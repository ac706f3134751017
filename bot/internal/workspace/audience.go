package workspace

import (
	"context"
	"errors"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// AudienceChecker is what a Poster may also be: it finds whom a mention would not notify.
type AudienceChecker interface {
	FindUnreached(ctx context.Context, audiences []slack.Audience) ([]slack.Unreached, error)
}

// checkAudiences finds whom a mention would not notify, and logs what is new. It takes and returns
// why that couldn't be checked, so that this is logged once too.
func (m *Monitor) checkAudiences(ctx context.Context, wasUnchecked string) (unchecked string) {
	if m.Audiences == nil {
		return ""
	}

	call, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	found, err := m.Audiences.FindUnreached(call, m.Config().Audiences())
	var retry *slack.RetryError
	if errors.As(err, &retry) {
		return wasUnchecked // what was found holds while Slack doesn't answer
	}

	var lines []string
	for _, u := range found {
		line := u.Problem + ". " + u.Fix
		lines = append(lines, line)
		switch {
		case slices.Contains(m.ListUnreached(), line):
		case u.Nobody:
			m.Log.Error("a mention would notify nobody", "problem", u.Problem, "fix", u.Fix)
		default:
			m.Log.Warn("a mention would not notify everybody", "problem", u.Problem, "fix", u.Fix)
		}
	}

	m.unreached.Store(&lines)
	if err == nil || errors.Is(err, slack.ErrChannel) { // checkChannels says so
		return ""
	}

	if err.Error() != wasUnchecked {
		m.Log.Warn("whether mentions reach anybody can't be checked; kafka-oncall check says what the Slack app lacks", "error", err)
	}

	return err.Error()
}

// ListUnreached says whom a mention would not notify, and what to do.
func (m *Monitor) ListUnreached() []string {
	if lines := m.unreached.Load(); lines != nil {
		return *lines
	}
	return nil
}

var _ AudienceChecker = (*slack.Sender)(nil)
