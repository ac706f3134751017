package chat

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// right is what an action needs: one of the keys under rights in the configuration.
type right int

const (
	everybody right = iota
	toAcknowledge
	toMarkSteps
	toCheck
	toMute
	toCorrect
)

var allRights = []right{toAcknowledge, toMarkSteps, toCheck, toMute, toCorrect}

// grant says who has a right.
type grant struct {
	groups []string
	// does is what the right allows, after "can".
	does string
	// risky is refused when nobody can say who may.
	risky bool
}

func (ch *Chat) findGrant(r right) grant {
	rights := ch.Config().Rights

	switch r {
	case toAcknowledge:
		return grant{groups: rights.Acknowledge, does: "acknowledge alerts"}
	case toMarkSteps:
		return grant{groups: rights.Done, does: "mark steps as done"}
	case toCheck:
		return grant{groups: rights.Look, does: "ask for a new diagnosis"}
	case toMute:
		return grant{groups: rights.Silence, does: "silence alerts", risky: true}
	case toCorrect:
		return grant{groups: rights.WrongVerdict, does: "correct a diagnosis"}
	case everybody:
	}
	return grant{}
}

// rightsWait bounds the question whether somebody may: they wait for their button.
const rightsWait = 1500 * time.Millisecond

// errNobodyKnows stands for a server without People.
var errNobodyKnows = errors.New("nobody knows who is in a user group")

// may says whether somebody has a right; known is false when nobody could say.
func (ch *Chat) may(ctx context.Context, user string, r right) (ok, known bool) {
	ctx, cancel := context.WithTimeout(ctx, rightsWait)
	defer cancel()

	groups := ch.findGrant(r).groups
	known = true
	for _, g := range groups {
		in, err := false, errNobodyKnows
		if ch.People != nil {
			in, err = ch.People.InGroup(ctx, user, g)
		}
		if err != nil {
			ch.Log.Warn("it can't be told who may press a button", "group", g, "error", err)
			known = false
		}
		if in {
			return true, true
		}
	}
	return len(groups) == 0, known
}

// refusal is why somebody lacks a right, "" if they have it.
func (ch *Chat) refusal(ctx context.Context, user string, needed right) string {
	r := ch.findGrant(needed)
	ok, known := ch.may(ctx, user, needed)
	if ok || !known && !r.risky {
		return ""
	}
	var names []string
	for _, g := range r.groups {
		name := "the user group " + g
		if ch.People != nil {
			name = ch.People.GroupName(ctx, g)
		}
		names = append(names, name)
	}
	who := strings.Join(names, " and ")
	if !known {
		return fmt.Sprintf("Only %s can %s, and Slack doesn't tell me who that is. Please try again in a minute.", who, r.does)
	}
	return fmt.Sprintf("Only %s can %s here.", who, r.does)
}
