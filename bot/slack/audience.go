package slack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Audience is who is mentioned in a channel. Slack notifies only those who are in it.
type Audience struct {
	Channel string
	// Who are ids of people and user groups; Key is their place in the configuration.
	Who []string
	Key string
	// Fallback says that the channel is used only while another one takes no messages.
	Fallback bool
}

// Unreached is somebody whom a mention would not notify, in words for whoever set the bot up.
type Unreached struct {
	Problem, Fix string
	// Nobody says that nobody else is notified by the same mention either. It is never set for a fallback.
	Nobody bool
}

const (
	methodChannelMembers = "conversations.members"
	// membersPage is Slack's largest page; maxMemberPages bounds the reading of a huge channel.
	membersPage    = 1000
	maxMemberPages = 50
	// absentNamed is how many of a group's members are named.
	absentNamed = 5
)

// FindUnreached compares each channel's members with who is mentioned there. With an error it
// returns what it found of the other audiences.
func (s *Sender) FindUnreached(ctx context.Context, audiences []Audience) (all []Unreached, err error) {
	d := &directory{sender: s, members: map[string]map[string]bool{}, people: map[string]addressee{}}
	for _, a := range audiences {
		found, failed := d.findUnreached(ctx, a)
		if err == nil || errors.Is(err, ErrChannel) { // Reach tells of that one; it must not hide another
			err = cmp.Or(failed, err)
		}

		for _, u := range found {
			if i := slices.IndexFunc(all, func(o Unreached) bool { return o.Problem == u.Problem }); i >= 0 {
				all[i].Nobody = all[i].Nobody || u.Nobody
			} else {
				all = append(all, u)
			}
		}
	}

	return all, err
}

// directory asks Slack each thing once.
type directory struct {
	sender  *Sender
	members map[string]map[string]bool
	people  map[string]addressee
	// groups is nil until they are listed.
	groups []slackapi.UserGroup
}

// addressee is a person or a user group. One without users has a flaw, and its fix.
type addressee struct {
	name      string
	users     []string
	flaw, fix string
}

func (d *directory) findUnreached(ctx context.Context, a Audience) (found []Unreached, err error) {
	members, err := d.listMembers(ctx, a.Channel)
	if err != nil {
		return nil, err
	}

	if len(a.Who) > maxCalls {
		found = append(found, Unreached{Problem: fmt.Sprintf("%s has %d ids, and I mention only %d", a.Key, len(a.Who), maxCalls), Fix: "Put the people into a user group"})
	}

	channel := "channel " + a.Channel
	if a.Fallback {
		channel = "the fallback channel " + a.Channel
	}

	reached := false
	for _, id := range a.Who[:min(len(a.Who), maxCalls)] {
		to, err := d.findAddressee(ctx, id)
		if err != nil {
			return found, err
		}

		absent := slices.DeleteFunc(slices.Clone(to.users), func(user string) bool { return members[user] })
		reached = reached || len(absent) < len(to.users)
		if to.flaw != "" {
			found = append(found, Unreached{Problem: fmt.Sprintf("Mentioning %s of %s notifies nobody: %s", to.name, a.Key, to.flaw), Fix: to.fix})
		} else if len(absent) > 0 {
			found = append(found, Unreached{
				Problem: fmt.Sprintf("%s not in %s, and Slack notifies only a channel's members", describeAbsent(id, to, absent), channel),
				Fix:     "Add them to the channel, or change " + a.Key,
			})
		}
	}

	for i := range found {
		found[i].Nobody = !reached && !a.Fallback
	}

	return found, nil
}

// describeAbsent is the subject and verb of a sentence.
func describeAbsent(id string, to addressee, absent []string) string {
	switch {
	case person.MatchString(id):
		return "The person " + to.name + " is"
	case len(absent) == len(to.users):
		return "The members of " + to.name + " are"
	}

	named := slices.Clone(absent[:min(len(absent), absentNamed)])
	if more := len(absent) - len(named); more > 0 {
		named = append(named, fmt.Sprintf("%d more", more))
	}

	return fmt.Sprintf("Of %s, %s %s", to.name, say.List(named), say.Fitting(len(absent), "is", "are"))
}

func (d *directory) listMembers(ctx context.Context, channel string) (map[string]bool, error) {
	if members, known := d.members[channel]; known {
		return members, nil
	}

	doing := "asking Slack who is in channel " + channel
	members := map[string]bool{}
	cursor := ""

	for range maxMemberPages {
		var page []string
		err := d.ask(ctx, methodChannelMembers, doing, func() (err error) {
			page, cursor, err = d.sender.api.get().GetUsersInConversationContext(ctx, &slackapi.GetUsersInConversationParameters{ChannelID: channel, Cursor: cursor, Limit: membersPage})
			return err
		})

		if err != nil {
			return nil, err
		}

		for _, id := range page {
			members[id] = true
		}

		if cursor == "" {
			d.members[channel] = members
			return members, nil
		}
	}

	return nil, fmt.Errorf("%s: it has more than %d members", doing, len(members))
}

func (d *directory) findAddressee(ctx context.Context, id string) (to addressee, err error) {
	if to, known := d.people[id]; known {
		return to, nil
	}

	if person.MatchString(id) {
		to, err = d.findPerson(ctx, id)
	} else {
		to, err = d.findGroup(ctx, id)
	}

	if err == nil {
		d.people[id] = to
	}

	return to, err
}

func (d *directory) findPerson(ctx context.Context, id string) (addressee, error) {
	var u *slackapi.User
	err := d.ask(ctx, methodUser, "asking Slack who "+id+" is", func() (err error) {
		u, err = d.sender.api.get().GetUserInfoContext(ctx, id)
		return err
	})

	switch code := ErrorCode(err); {
	case code == "user_not_found":
		return addressee{name: id, flaw: "Slack knows no such person", fix: "Copy the member ID from their profile"}, nil
	case code == "user_not_visible": // somebody of another organisation, in a shared channel
		return addressee{name: id, users: []string{id}}, nil
	case err != nil:
		return addressee{}, err
	case u.Deleted:
		return addressee{name: nameWithID(u.Name, id), flaw: "the account is deactivated", fix: "Name somebody else"}, nil
	}

	return addressee{name: nameWithID(u.Name, id), users: []string{id}}, nil
}

func (d *directory) findGroup(ctx context.Context, id string) (addressee, error) {
	g, err := d.readGroup(ctx, id)
	name := nameWithID(g.Handle, id)
	switch code := ErrorCode(err); {
	case code == "plan_upgrade_required" || code == "paid_teams_only":
		return addressee{name: id, flaw: "this workspace's plan has no user groups", fix: "Name people instead: copy the member ID from each profile"}, nil
	case code == "no_such_subteam":
		return addressee{name: id, flaw: "Slack knows no such user group", fix: "Copy the group ID from the group's menu"}, nil
	case err != nil:
		return addressee{}, err
	case g.DateDelete != 0:
		return addressee{name: name, flaw: "the user group is disabled", fix: "Enable it in Slack, or name another one"}, nil
	case len(g.Users) == 0:
		return addressee{name: name, flaw: "the user group is empty", fix: "Add whoever is on call to it"}, nil
	}

	return addressee{name: name, users: g.Users}, nil
}

// readGroup takes a group from the workspace's list: one call for all, where Slack allows 20 a minute.
func (d *directory) readGroup(ctx context.Context, id string) (slackapi.UserGroup, error) {
	if d.groups == nil {
		err := d.ask(ctx, methodGroups, "asking Slack for its user groups", func() (err error) {
			d.groups, err = d.sender.api.get().GetUserGroupsContext(ctx, slackapi.GetUserGroupsOptionIncludeDisabled(true), slackapi.GetUserGroupsOptionIncludeUsers(true))
			return err
		})

		if err != nil {
			return slackapi.UserGroup{}, err
		}
	}

	if i := slices.IndexFunc(d.groups, func(g slackapi.UserGroup) bool { return g.ID == id }); i >= 0 {
		return d.groups[i], nil
	}

	// The list may lack the groups of a whole organisation.
	var g slackapi.UserGroup
	err := d.ask(ctx, methodMembers, "asking Slack who is in user group "+id, func() (err error) {
		g.Users, err = d.sender.api.get().GetUserGroupMembersContext(ctx, id)
		return err
	})

	return g, err
}

// ask makes one call, in its turn.
func (d *directory) ask(ctx context.Context, method, doing string, do func() error) error {
	if err := d.sender.enter(ctx, method, doing); err != nil {
		return err
	}
	return d.sender.call(ctx, method, doing, do)
}

func nameWithID(handle, id string) string {
	if handle == "" {
		return id
	}
	return "@" + clip(oneLine(sanitize(handle)), 80) + " (" + id + ")"
}
