package slack

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// People knows who is in a user group, and in which time zone somebody lives. It
// remembers what Slack said for a while, and longer while Slack says nothing. It is
// safe for concurrent use.
type People struct {
	api     *clientSource
	metrics *Metrics

	mu      sync.Mutex
	members map[string]known[[]string]
	handles known[map[string]string]
	orgs    map[string]known[string]
}

// known is an answer and when it came.
type known[T any] struct {
	value T
	at    time.Time
}

const (
	// peopleFresh is how long an answer is believed without asking again, peopleStale
	// how long it still counts when Slack can't be asked.
	peopleFresh = 5 * time.Minute
	peopleStale = time.Hour
	// peopleWait bounds one question: somebody waits for a button to do something, and a
	// form has to be open within three seconds.
	peopleWait = time.Second

	methodMembers = "usergroups.users.list"
	methodGroups  = "usergroups.list"
	methodUser    = "users.info"
)

// NewPeople makes one; it asks nobody yet. metrics may be nil.
func NewPeople(cfg Config, metrics *Metrics) *People {
	if metrics == nil {
		metrics = NewMetrics(nil)
	}
	return &People{api: cfg.client(), metrics: metrics, members: map[string]known[[]string]{}, orgs: map[string]known[string]{}}
}

// InGroup says whether somebody is in a user group.
func (p *People) InGroup(ctx context.Context, user, group string) (bool, error) {
	p.mu.Lock()
	old := p.members[group]
	p.mu.Unlock()

	if time.Since(old.at) < peopleFresh {
		return slices.Contains(old.value, user), nil
	}

	ctx, cancel := context.WithTimeout(ctx, peopleWait)
	defer cancel()

	users, err := p.api.get().GetUserGroupMembersContext(ctx, group)
	err = classify("asking Slack who is in a user group", err)
	p.metrics.call(methodMembers, err)

	switch {
	case err == nil:
		p.mu.Lock()
		p.members[group] = known[[]string]{users, time.Now()}
		p.mu.Unlock()
		return slices.Contains(users, user), nil
	case time.Since(old.at) < peopleStale:
		return slices.Contains(old.value, user), nil
	}

	return false, err
}

// GroupName is how people write a user group: @kafka-admins. Where Slack doesn't say,
// it is the group's id.
func (p *People) GroupName(ctx context.Context, group string) string {
	p.mu.Lock()
	handles := p.handles
	p.mu.Unlock()

	if time.Since(handles.at) >= peopleStale {
		ctx, cancel := context.WithTimeout(ctx, peopleWait)
		defer cancel()

		list, err := p.api.get().GetUserGroupsContext(ctx)
		p.metrics.call(methodGroups, classify("asking Slack for its user groups", err))
		if err == nil {
			handles = known[map[string]string]{map[string]string{}, time.Now()}
			for _, g := range list {
				handles.value[g.ID] = clip(sanitize(g.Handle), 80)
			}

			p.mu.Lock()
			p.handles = handles
			p.mu.Unlock()
		}
	}

	if name := handles.value[group]; name != "" {
		return "@" + name
	}

	return "the user group " + group
}

// findOrganisation returns the id of somebody's Enterprise Grid organisation, "" if they
// have none.
func (p *People) findOrganisation(ctx context.Context, user string) (string, error) {
	p.mu.Lock()
	old := p.orgs[user]
	p.mu.Unlock()

	if time.Since(old.at) < peopleFresh {
		return old.value, nil
	}

	ctx, cancel := context.WithTimeout(ctx, 2*peopleWait) // nothing is done without this answer
	defer cancel()

	u, err := p.api.get().GetUserInfoContext(ctx, user)
	err = classify("asking Slack for somebody's organisation", err)
	p.metrics.call(methodUser, err)

	switch {
	case err == nil:
		p.mu.Lock()
		p.orgs[user] = known[string]{u.Enterprise.EnterpriseID, time.Now()}
		p.mu.Unlock()
		return u.Enterprise.EnterpriseID, nil
	case time.Since(old.at) < peopleStale:
		return old.value, nil
	}

	return "", err
}

// UserName returns somebody's name as clicks and commands tell it, "" where Slack can't say.
func (p *People) UserName(ctx context.Context, user string) string {
	ctx, cancel := context.WithTimeout(ctx, peopleWait)
	defer cancel()

	u, err := p.api.get().GetUserInfoContext(ctx, user)
	p.metrics.call(methodUser, classify("asking Slack for somebody's name", err))
	if err != nil {
		return ""
	}

	return clip(sanitize(u.Name), 80)
}

// Zone is where somebody lives, as far as clocks go.
func (p *People) Zone(ctx context.Context, user string) (*time.Location, error) {
	ctx, cancel := context.WithTimeout(ctx, peopleWait)
	defer cancel()

	u, err := p.api.get().GetUserInfoContext(ctx, user)
	err = classify("asking Slack for somebody's time zone", err)
	p.metrics.call(methodUser, err)
	if err != nil {
		return nil, err
	}

	if u.TZ == "" {
		return nil, errors.New("asking Slack for somebody's time zone: it knows none")
	}

	// By its offset, since the program may run where no names of zones are installed.
	// A span before a change of daylight saving time is therefore an hour off.
	return time.FixedZone("", u.TZOffset), nil
}
