package bot

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Rights name the user groups that may press a button, by their ids. A button without
// a group is everybody's.
type Rights struct {
	Acknowledge  []string `yaml:"acknowledge"`
	Done         []string `yaml:"done"`
	Look         []string `yaml:"look"`
	Silence      []string `yaml:"silence"`
	WrongVerdict []string `yaml:"wrong_verdict"`
}

// People is who knows the people of the workspace.
type People interface {
	InGroup(ctx context.Context, user, group string) (bool, error)
	GroupName(ctx context.Context, group string) string
}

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

func (s *Server) findGrant(r right) grant {
	rights := s.cfg().Rights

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

func (r Rights) validate() []error {
	var errs []error
	for _, x := range []struct {
		key    string
		groups []string
	}{{"acknowledge", r.Acknowledge}, {"done", r.Done}, {"look", r.Look}, {"silence", r.Silence}, {"wrong_verdict", r.WrongVerdict}} {
		for i, id := range x.groups {
			if !slack.Callable(id) || id[0] != 'S' {
				errs = append(errs, fmt.Errorf("rights.%s[%d]: %q is not the id of a user group, for example S0123ABCD (in Slack: the group's menu, Copy group ID)", x.key, i, id))
			}
		}
	}
	return errs
}

// rightsWait bounds the question whether somebody may: they wait for their button.
const rightsWait = 1500 * time.Millisecond

// errNobodyKnows stands for a server without People.
var errNobodyKnows = errors.New("nobody knows who is in a user group")

// may says whether somebody has a right; known is false when nobody could say.
func (s *Server) may(ctx context.Context, user string, r right) (ok, known bool) {
	ctx, cancel := context.WithTimeout(ctx, rightsWait)
	defer cancel()

	groups := s.findGrant(r).groups
	known = true
	for _, g := range groups {
		in, err := false, errNobodyKnows
		if s.deps.People != nil {
			in, err = s.deps.People.InGroup(ctx, user, g)
		}
		if err != nil {
			s.deps.Log.Warn("it can't be told who may press a button", "group", g, "error", err)
			known = false
		}
		if in {
			return true, true
		}
	}
	return len(groups) == 0, known
}

// refusal is why somebody lacks a right, "" if they have it.
func (s *Server) refusal(ctx context.Context, user string, needed right) string {
	r := s.findGrant(needed)
	ok, known := s.may(ctx, user, needed)
	if ok || !known && !r.risky {
		return ""
	}
	var names []string
	for _, g := range r.groups {
		name := "the user group " + g
		if s.deps.People != nil {
			name = s.deps.People.GroupName(ctx, g)
		}
		names = append(names, name)
	}
	who := strings.Join(names, " and ")
	if !known {
		return fmt.Sprintf("Only %s can %s, and Slack doesn't tell me who that is. Please try again in a minute.", who, r.does)
	}
	return fmt.Sprintf("Only %s can %s here.", who, r.does)
}
