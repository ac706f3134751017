package routing

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
)

// Right is what an action or a route needs.
type Right int

// The rights of people in Slack. All but the first are keys under rights in the configuration.
const (
	Everybody Right = iota
	ToAcknowledge
	ToMarkSteps
	ToCheck
	ToMute
	ToCorrect

	// ToUseAPI needs an API token. While no token is configured, nobody has this right.
	ToUseAPI
	// ToReload needs an API token only if one is configured.
	ToReload
)

// SlackRights are those that the configuration can give to user groups.
var SlackRights = []Right{ToAcknowledge, ToMarkSteps, ToCheck, ToMute, ToCorrect}

// People knows who is in the workspace's user groups.
type People interface {
	InGroup(ctx context.Context, user, group string) (bool, error)
	GroupName(ctx context.Context, group string) string
}

// grant says who has a right.
type grant struct {
	groups []string
	// does is what the right allows, worded to follow "can".
	does string
	// risky says that the right is refused if Slack can't tell who is in the groups. Other rights are then granted.
	risky bool
}

func (g *Gate) findGrant(right Right) grant {
	rights := g.Settings.Load().Rights

	switch right {
	case ToAcknowledge:
		return grant{groups: rights.Acknowledge, does: "acknowledge alerts"}
	case ToMarkSteps:
		return grant{groups: rights.Done, does: "mark steps as done"}
	case ToCheck:
		return grant{groups: rights.Look, does: "ask for a new diagnosis"}
	case ToMute:
		return grant{groups: rights.Silence, does: "silence alerts", risky: true}
	case ToCorrect:
		return grant{groups: rights.WrongVerdict, does: "correct a diagnosis"}
	case Everybody, ToUseAPI, ToReload:
	}

	return grant{}
}

// rightsWait limits the lookup of a right, because the person is waiting for their button's answer.
const rightsWait = 1500 * time.Millisecond

// errNobodyKnows is the result of every lookup on a server without People.
var errNobodyKnows = errors.New("nobody knows who is in a user group")

// May reports whether somebody in Slack has a right. known is false if a failed lookup leaves that open.
func (g *Gate) May(ctx context.Context, user string, right Right) (ok, known bool) {
	groups := g.findGrant(right).groups
	if len(groups) == 0 {
		return true, true
	}

	ctx, cancel := context.WithTimeout(ctx, rightsWait)
	defer cancel()

	known = true
	for _, group := range groups {
		isMember := false
		err := errNobodyKnows
		if g.People != nil {
			isMember, err = g.People.InGroup(ctx, user, group)
		}

		if isMember {
			return true, true
		}

		if err != nil {
			g.Log.Warn("it can't be told who may press a button", "group", group, "error", err)
			known = false
		}
	}

	return false, known
}

// checkRight says why somebody in Slack lacks a right, "" if they have it.
func (g *Gate) checkRight(ctx context.Context, user string, needed Right) string {
	grant := g.findGrant(needed)

	ok, known := g.May(ctx, user, needed)
	if ok {
		return ""
	}
	if !known && !grant.risky {
		return ""
	}

	var names []string
	for _, group := range grant.groups {
		name := "the user group " + group
		if g.People != nil {
			name = g.People.GroupName(ctx, group)
		}
		names = append(names, name)
	}

	who := strings.Join(names, " and ")
	if !known {
		return fmt.Sprintf("Only %s can %s, and Slack doesn't tell me who that is. Please try again in a minute.",
			who, grant.does)
	}

	return fmt.Sprintf("Only %s can %s here.", who, grant.does)
}

// checkToken refuses a script whose bearer token doesn't give it a right.
func (g *Gate) checkToken(r *http.Request, needed Right) Refusal {
	if needed == Everybody {
		return Refusal{}
	}

	var known []string
	for _, token := range g.Settings.Load().APITokens {
		known = append(known, token.Reveal())
	}

	tokens := alertmanager.NewTokens(known)

	switch {
	case !tokens.Required() && needed == ToReload:
		return Refusal{}
	case !tokens.Required():
		return Refusal{
			Text:   "The API is off. To turn it on, name a token file in api.bearer_token_files of the bot's configuration.",
			Status: http.StatusNotFound,
		}
	case !tokens.Allow(r):
		return Refusal{
			Text:   "The bearer token is missing or wrong: send Authorization: Bearer TOKEN, with a token of api.bearer_token_files.",
			Status: http.StatusUnauthorized,
		}
	}

	return Refusal{}
}
