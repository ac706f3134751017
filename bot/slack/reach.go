package slack

import (
	"context"
	"errors"
	"fmt"

	slackapi "github.com/slack-go/slack"
)

const methodInfo = "conversations.info"

// Reach finds out whether messages can go to a channel, and joins it if it is public, as
// the first message would. Three errors matter: ErrChannel says what is wrong and what to
// do; ErrAuth, that the app may not ask (it lacks channels:read or groups:read) and
// nothing is known; a RetryError, that Slack doesn't answer now.
func (s *Sender) Reach(ctx context.Context, channel string) error {
	if err := s.enter(ctx, methodInfo, "waiting to ask Slack for a channel"); err != nil {
		return err
	}

	var found slackapi.Channel
	err := s.call(ctx, methodInfo, "asking Slack for channel "+channel, func() error {
		ch, err := s.api.get().GetConversationInfoContext(ctx, &slackapi.GetConversationInfoInput{ChannelID: channel})
		if err == nil {
			found = *ch
		}
		return err
	})

	switch {
	case errors.Is(err, ErrChannel): // Slack hides private channels from those outside
		return &ChannelError{fmt.Sprintf("Slack doesn't show me channel %s", channel), "If it's private, type `/invite @kafka-oncall` there; else its id is wrong"}
	case err != nil:
		return err
	case found.IsArchived:
		return &ChannelError{fmt.Sprintf("#%s (%s) is archived", clip(sanitize(found.Name), 80), channel), "Unarchive it, or configure another channel"}
	case found.IsMember || found.IsIM:
		return nil
	}

	err = s.join(ctx, channel)
	var retry *RetryError
	if err == nil || errors.As(err, &retry) {
		return err
	}

	return &ChannelError{fmt.Sprintf("I'm not in #%s (%s)", clip(sanitize(found.Name), 80), channel), "Type `/invite @kafka-oncall` there"}
}

// ChannelError is ErrChannel in words for whoever set the bot up.
type ChannelError struct{ Problem, Fix string }

func (e *ChannelError) Error() string { return e.Problem + ". " + e.Fix }

// Unwrap returns ErrChannel.
func (*ChannelError) Unwrap() error { return ErrChannel }
