package outbox

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// This file keeps asking Slack what the bot must know before an alert comes: whether it is reachable and takes
// the token, which channels are closed, whom a mention reaches, and where links lead.

// WorkspaceDeps are a Workspace's neighbours.
type WorkspaceDeps struct {
	env.Env
	// Slack is nil where the bot can't ask Slack about itself, and Audiences where it can't ask whom a mention reaches.
	Slack     Identified
	Audiences AudienceChecker
}

// Workspace holds what Slack last said.
type Workspace struct {
	WorkspaceDeps
	wake env.Signal

	tokenRefused atomic.Bool
	url          atomic.Pointer[string]
	// closed says what is wrong with channels, and unreached whom a mention would not notify.
	closed    atomic.Pointer[[]string]
	unreached atomic.Pointer[[]string]
	// lastAnswered is when Slack last answered.
	lastAnswered atomic.Pointer[time.Time]
}

// NewWorkspace returns a Workspace that has not asked yet.
func NewWorkspace(deps WorkspaceDeps) *Workspace {
	return &Workspace{WorkspaceDeps: deps, wake: env.NewSignal()}
}

// Wake has Slack asked again at once.
func (m *Workspace) Wake() { m.wake.Wake() }

// IsTokenRefused reports whether Slack refused the token the last time that it was used.
func (m *Workspace) IsTokenRefused() bool { return m.tokenRefused.Load() }

// SetTokenRefused passes on what a post has shown.
func (m *Workspace) SetTokenRefused(refused bool) { m.tokenRefused.Store(refused) }

// Identified is an optional interface of the bot's Poster. It asks Slack whether the token still works, and whether
// messages can go to a channel.
type Identified interface {
	Check(ctx context.Context) (slack.Identity, error)
	Reach(ctx context.Context, channel string) error
}

// WatchEvery is how often Slack is asked about the token and the channels.
const WatchEvery = 5 * time.Minute

// Watch finds out, before an alert comes, whether the token is refused, a channel is closed, or those on call aren't in
// it. It also learns the workspace's URL, for links to messages.
func (m *Workspace) Watch(ctx context.Context) {
	channelErrors := map[string]error{}
	audienceFailure := ""

	for m.Slack != nil && !m.Loops.Stopping(ctx) {
		tokenWorks := m.checkToken(ctx)
		if tokenWorks {
			m.checkChannels(ctx, channelErrors)
			audienceFailure = m.checkAudiences(ctx, audienceFailure)
		}

		m.Loops.Sleep(ctx, WatchEvery, m.wake)
	}
}

// checkToken says whether Slack takes the token.
func (m *Workspace) checkToken(ctx context.Context) bool {
	callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	identity, err := m.Slack.Check(callCtx)
	if err == nil {
		m.url.Store(&identity.URL)
	}

	isRefused := errors.Is(err, slack.ErrAuth)
	if isRefused && !m.tokenRefused.Load() {
		m.Log.Error("slack refuses the token: nothing can be posted",
			"fix", "put a new one into slack.bot_token_file, and reload with SIGHUP", "error", err)
	}

	if err == nil || isRefused {
		m.tokenRefused.Store(isRefused)
	}

	return err == nil
}

// checkChannels asks about every channel that alerts may go to. channelErrors has what was found the last time, and is
// updated. An error is logged once, and holds while Slack doesn't answer.
func (m *Workspace) checkChannels(ctx context.Context, channelErrors map[string]error) {
	var closed []string
	for _, channel := range m.Config().Channels() {
		callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
		err := m.Slack.Reach(callCtx, channel)
		cancel()

		previous := channelErrors[channel]

		var retry *slack.RetryError
		if errors.As(err, &retry) {
			err = previous
		}

		isNew := err != nil && (previous == nil || previous.Error() != err.Error())
		switch {
		case errors.Is(err, slack.ErrChannel):
			closed = append(closed, err.Error())
			if isNew {
				m.Log.Error("alerts can't be posted to a channel", "channel", channel, "error", err)
			}
		case isNew:
			m.Log.Warn("whether alerts can be posted to a channel will show with the first one; to know it now, install the Slack app again from its newest manifest",
				"channel", channel, "error", err)
		}

		channelErrors[channel] = err
	}

	m.closed.Store(&closed)
}

// ListClosedChannels says what is wrong with channels, and what to do.
func (m *Workspace) ListClosedChannels() []string {
	if closed := m.closed.Load(); closed != nil {
		return *closed
	}
	return nil
}

// Permalink leads to a message, "" while the workspace's URL is not known.
func (m *Workspace) Permalink(channel, ts string) string {
	workspace := m.Config().WorkspaceURL
	if reported := m.url.Load(); workspace == "" && reported != nil {
		workspace = *reported
	}

	if workspace == "" || channel == "" || ts == "" {
		return ""
	}

	return strings.TrimRight(workspace, "/") + "/archives/" + channel + "/p" + strings.ReplaceAll(ts, ".", "")
}

// CallTimeout bounds one call, the wait for Slack's rate limit included.
const CallTimeout = 90 * time.Second
