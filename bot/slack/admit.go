package slack

import (
	"context"
	"slices"
	"strings"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	methodEphemeral = "chat.postEphemeral"
	// refusalTimeout is short, since a refusal occupies a handler's slot.
	refusalTimeout = 3 * time.Second

	refusedOutsider = "I take commands and clicks only from people of my own Slack workspace or organisation. Whoever runs me can add yours to slack.allow_teams."
	refusedUnknown  = "Slack didn't tell me whether you belong to my organisation, so I did nothing. Try again; if it stays so, my log says why."
)

// actor is who caused a delivery, and where they can be answered.
type actor struct {
	user string
	// teams are the workspaces that the delivery names for the person.
	teams []string
	// A mention has no response URL, only its channel and thread. A form has neither.
	responseURL, channel, threadTS string
}

// guardJob runs a job only for people who may use the bot, and tells the others. It
// decides after the acknowledgement, because it may have to ask Slack.
func (s *intake) guardJob(a actor, job func(context.Context)) func(context.Context) {
	return func(ctx context.Context) {
		team, err := s.findForeignTeam(ctx, a)
		switch {
		case err != nil:
			s.log.WarnContext(ctx, "somebody was refused, as their organisation is not known; slack.allow_teams can allow their workspace", "team", clip(sanitize(team), 40), "error", err)
			s.sendRefusal(ctx, a, refusedUnknown)
		case team != "":
			s.log.WarnContext(ctx, "somebody of another workspace was refused; slack.allow_teams can allow it", "team", clip(sanitize(team), 40))
			s.sendRefusal(ctx, a, refusedOutsider)
		default:
			job(ctx)
		}
	}
}

// findForeignTeam returns the workspace that keeps a person out, "" if they are admitted.
func (s *intake) findForeignTeam(ctx context.Context, a actor) (string, error) {
	home := s.home()
	allowed := append([]string{home.TeamID, home.EnterpriseID}, s.cfg.AllowTeams...)
	i := slices.IndexFunc(a.teams, func(id string) bool { return id != "" && !slices.Contains(allowed, id) })

	if i < 0 {
		return "", nil
	}
	if !slices.ContainsFunc(allowed, func(id string) bool { return strings.HasPrefix(id, "E") }) {
		return a.teams[i], nil
	}

	// On Enterprise Grid a delivery names any one of the person's workspaces. Its own
	// enterprise field is no proof of who the person is: channels are shared.
	org, err := s.people.findOrganisation(ctx, a.user)
	if org != "" && slices.Contains(allowed, org) {
		return "", nil
	}

	return a.teams[i], err
}

// sendRefusal answers so that only the person sees it.
func (s *intake) sendRefusal(ctx context.Context, a actor, text string) {
	ctx, cancel := context.WithTimeout(ctx, refusalTimeout)
	defer cancel()

	var err error
	switch {
	case a.responseURL != "":
		err = s.responder.Respond(ctx, a.responseURL, richtext.Message{Text: text, Summary: richtext.T(text)}, ResponseOptions{})
	case a.channel != "":
		opts := []slackapi.MsgOption{slackapi.MsgOptionText(text, false)}
		if a.threadTS != "" {
			opts = append(opts, slackapi.MsgOptionTS(a.threadTS))
		}

		_, err = s.api.get().PostEphemeralContext(ctx, a.channel, a.user, opts...)
		err = classify("answering a mention privately", err)
		s.metrics.call(methodEphemeral, err)
	}

	if err != nil {
		s.log.WarnContext(ctx, "somebody could not be told that they were refused", "error", err)
	}
}
