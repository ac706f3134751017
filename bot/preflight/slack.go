package preflight

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/deploy"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const settings = "https://api.slack.com/apps"

// checkSlack proves that messages get there, and that commands and clicks come back.
func (s Setup) checkSlack(ctx context.Context) []Result {
	f := &findings{about: "Slack"}
	if s.Slack.BotToken == "" {
		return nil // the configuration's own check says so
	}

	sender := slack.NewSender(s.Slack, slog.New(slog.DiscardHandler), nil)
	id, err := sender.Check(ctx)
	if err != nil {
		f.refused(err, "bot token", "Copy the Bot User OAuth Token (xoxb-…) from OAuth & Permissions in "+settings+" into slack.bot_token_file.")
		return f.all
	}

	if !id.At.IsZero() {
		f.clock("Slack", id.At.Sub(s.Now().Truncate(time.Second)))
	}

	f.scopes(id.Scopes)
	for _, channel := range s.Bot.Channels() {
		f.channel(ctx, sender, channel)
	}

	f.checkAudiences(ctx, sender, s.Bot.Audiences())
	s.checkClicks(ctx, f)

	return f.all
}

// refused words why Slack doesn't take a token.
func (f *findings) refused(err error, token, fix string) {
	if f.limited(err, "try the "+token) {
		return
	}

	var retry *slack.RetryError
	switch code := slack.ErrorCode(err); {
	case errors.Is(err, calls.BadCertificate):
		f.add(Fault, "Slack can't be reached from here: "+calls.BadCertificate.Error(),
			calls.TrustAdvice+". Otherwise check this machine's clock and CA certificates.")
	case errors.As(err, &retry):
		f.add(Fault, fmt.Sprintf("Slack can't be reached from here (%v)", retry.Err),
			"Let this machine reach https://slack.com and wss://*.slack.com, or set HTTPS_PROXY.")
	case code == "token_revoked", code == "account_inactive", code == "token_expired":
		f.add(Fault, "Slack has revoked the "+token, "Install the app again in "+settings+", and store its new token.")
	case code == "missing_scope":
		f.add(Fault, "The "+token+" lacks a scope", fix)
	default:
		f.add(Fault, "Slack refuses the "+token, fix)
	}
}

// limited says that Slack was asked too often, which happens when checks follow each other.
func (f *findings) limited(err error, to string) bool {
	wait, limited := slack.Limited(err)
	if limited {
		f.add(Warning, "I couldn't "+to+": Slack was asked too often", "Run this again in "+say.Span(wait)+".")
	}
	return limited
}

// directMessageScope is missing from apps that were installed from an older manifest. All else works without it.
const directMessageScope = "im:history"

// scopes compares what the app may do with its manifest.
func (f *findings) scopes(has []string) {
	var manifest struct {
		OAuth struct {
			Scopes struct {
				Bot []string `yaml:"bot"`
			} `yaml:"scopes"`
		} `yaml:"oauth_config"`
	}

	if err := yaml.Unmarshal(deploy.SlackManifest, &manifest); err != nil || len(has) == 0 {
		f.add(Warning, "I couldn't check the app's scopes: Slack's answer lists none", "Compare OAuth & Permissions in "+settings+" with deploy/slack/manifest.yaml.")
		return
	}

	missing := slices.DeleteFunc(manifest.OAuth.Scopes.Bot, func(s string) bool { return slices.Contains(has, s) })
	fix := "Paste deploy/slack/manifest.yaml under App Manifest in " + settings + ", and install the app again."

	if i := slices.Index(missing, directMessageScope); i >= 0 {
		missing = slices.Delete(missing, i, i+1)
		f.add(Warning, "I don't get direct messages: the Slack app lacks the scope "+directMessageScope, fix)
	}
	if len(missing) > 0 {
		f.add(Fault, "The Slack app lacks "+say.Plural(len(missing), "scope", "scopes")+": "+say.List(missing), fix)
	}
}

// checkAudiences proves that a mention would notify those whom it names.
func (f *findings) checkAudiences(ctx context.Context, sender *slack.Sender, audiences []slack.Audience) {
	if len(audiences) == 0 {
		return // checkThreads says so
	}

	unreached, err := sender.FindUnreached(ctx, audiences)
	for _, u := range unreached {
		state := Warning
		if u.Nobody {
			state = Fault
		}
		f.add(state, u.Problem, u.Fix+".")
	}

	switch {
	case f.limited(err, "see whether mentions reach anybody"):
	case errors.Is(err, slack.ErrChannel): // the channel's own check says so
	case err != nil:
		f.add(Warning, "I couldn't see whether mentions reach anybody: "+err.Error(), "Run this again, or check yourself that on-call is in the channel.")
	case len(unreached) == 0:
		f.fine("all whom I mention are in their channels")
	}
}

const socketOpens = "the socket for commands and buttons opens"

// checkClicks proves that there is a way for commands and buttons. Only a click proves more.
func (s Setup) checkClicks(ctx context.Context, f *findings) {
	switch {
	case s.Slack.AppToken != "":
		s.checkSocket(ctx, f)
	case s.Slack.SigningSecret == "":
		f.add(Warning, "Commands and buttons don't work: there is no app token", "Set slack.app_token_file to a file with an app-level token (xapp-…).")
	case s.ExternalURL == "":
		f.add(Warning, "I can't see whether Slack reaches me: external_url isn't set", "Set it to the address that Slack's settings have. Or press a button in a thread.")
	default:
		s.checkRequestURL(ctx, f)
	}
}

// checkSocket tries to open the connection of Socket Mode.
func (s Setup) checkSocket(ctx context.Context, f *findings) {
	others, err := slack.TrySocket(ctx, s.Slack)
	switch {
	case errors.Is(err, slack.ErrSocketOff):
		f.add(Fault, "Socket Mode is off, so that commands and buttons don't work", "Turn it on under Socket Mode in "+settings+".")
	case err != nil:
		f.refused(err, "app token", "Make an app-level token with connections:write under Basic Information in "+settings+", and store it in slack.app_token_file.")
	case others > 0 && s.running(ctx) == nil:
		// Seen from a pipeline, that is the bot itself.
		f.fine(socketOpens + "; a bot runs elsewhere with this app token: if that is yours, fine, else give each its own Slack app")
	default:
		f.fine(socketOpens)
	}
}

// checkRequestURL tries whether the address to which Slack sends its requests leads to the bot.
func (s Setup) checkRequestURL(ctx context.Context, f *findings) {
	if err := slack.TryRequests(ctx, s.Slack, s.ExternalURL); err != nil {
		f.add(Fault, fmt.Sprintf("Slack's commands and clicks won't arrive at %s: %s", s.ExternalURL, err), "Start the bot, and lead /slack/ of that address to it.")
		return
	}

	f.fine("/slack/ leads to me, as far as I can see from here")
}
