package history

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Episodes returns when groups were unsettled, the newest first.
func Episodes(ctx context.Context, s *store.Store, q store.EpisodeQuery) ([]ledger.Episode, error) {
	rows, err := s.Episodes(ctx, q)
	if err != nil {
		return nil, err
	}

	out := make([]ledger.Episode, 0, len(rows))
	for _, r := range rows {
		x, err := Unpack(r)
		if err != nil {
			return nil, err
		}
		out = append(out, x)
	}

	return out, nil
}

// maxNewestEpisodes bounds what is read for an answer that shows only a few lines.
const maxNewestEpisodes = 1000

// NewestEpisodes is [Episodes] for a short answer. hasOlder says that the query has more episodes than were read.
func NewestEpisodes(ctx context.Context, s *store.Store, q store.EpisodeQuery) (_ []ledger.Episode, hasOlder bool, _ error) {
	q.Most = maxNewestEpisodes + 1
	episodes, err := Episodes(ctx, s, q)

	return episodes[:min(len(episodes), maxNewestEpisodes)], len(episodes) > maxNewestEpisodes, err
}

// Pack makes a row of an episode.
func Pack(x ledger.Episode) (store.Episode, error) {
	body, err := json.Marshal(x.Events)
	if err != nil {
		return store.Episode{}, fmt.Errorf("encoding what a group did: %w", err)
	}

	r := store.Episode{Cluster: x.Cluster, Group: x.Group, From: x.From, To: x.To, Broker: x.Broker, Body: body}
	if x.Still != nil {
		r.Topic = x.Still.Topic
	}

	return r, nil
}

// Unpack makes an episode of a row.
func Unpack(r store.Episode) (ledger.Episode, error) {
	x := ledger.Episode{Cluster: r.Cluster, Group: r.Group, Broker: r.Broker, From: r.From, To: r.To}
	if err := json.Unmarshal(r.Body, &x.Events); err != nil {
		return x, fmt.Errorf("reading what group %s did: %w", r.Group, err)
	}
	return x, nil
}

// EpisodeWords says what happened in an episode: Slow processing: 14 rebalances, only 10.2.7.31 was lost, 7 times.
func EpisodeWords(x ledger.Episode) string {
	var parts []string
	if x.Rebalances > 0 {
		parts = append(parts, say.Plural(x.Rebalances, "rebalance", "rebalances"))
	}

	if x.Losses > 0 {
		parts = append(parts, lostWords(x))
	}
	if x.Still != nil {
		parts = append(parts, fmt.Sprintf("%s-%d was stuck for %s", x.Still.Topic, x.Still.Partition, say.Ago(x.Still.Lasted())))
	}

	s := strings.Join(parts, ", ")
	switch e, ok := diagnose.Lookup(x.Class); {
	case ok:
		return e.Headline + ": " + s
	case x.Rebalances+x.Losses > 0:
		return say.Upper(s)
	}

	return s // it begins with a topic's name
}

func lostWords(x ledger.Episode) string {
	if one := alone(x); one != "" {
		s := "only " + one + " left the group"
		if x.Losses > 1 && len(x.Lost) == 1 {
			s += ", " + say.Times(x.Losses)
		}
		return s
	}

	var hosts, clients []string
	for _, l := range x.Lost {
		hosts = append(hosts, cmp.Or(l.Host, l.Client))
		clients = append(clients, cmp.Or(l.Client, "one without a name"))
	}

	first := hosts[0]
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	s := say.Plural(x.Losses, "consumer", "consumers") + " left the group"

	switch {
	case x.Unnamed() > 0:
		return s + ", first " + first
	case len(hosts) == 1:
		return s + " on " + hosts[0] + ": " + say.List(clients)
	}

	return s + ": " + say.List(hosts)
}

// alone names the process if an episode lost members of one only: by its host, and the client
// if it was a single one. It is empty if there were others, or if none stayed.
func alone(x ledger.Episode) string {
	if len(x.Lost) == 0 || x.Unnamed() > 0 {
		return ""
	}

	first := x.Lost[0]
	if len(x.Lost) > 1 {
		other := slices.ContainsFunc(x.Lost, func(l ledger.Lost) bool { return l.Host != first.Host })
		if other || !x.Stayed {
			return ""
		}
		return first.Host
	}

	if first.Host == "" || first.Client == "" {
		return first.Host + first.Client
	}

	return fmt.Sprintf("%s (%s)", first.Host, first.Client)
}

// Moment is a time in which one or many groups were unsettled, in a line.
type Moment struct {
	From, To time.Time
	Groups   []string
	Words    string
}

const (
	// crowd is from how many groups on a moment is about all of them: a broker restarted.
	crowd = 4
	// together is how far apart their beginnings may be.
	together = 5 * time.Minute
)

// Moments makes lines of episodes, the newest first.
func Moments(episodes []ledger.Episode) []Moment {
	episodes = slices.Clone(episodes)
	slices.SortStableFunc(episodes, func(a, b ledger.Episode) int { return b.From.Compare(a.From) })
	var out []Moment

	for len(episodes) > 0 {
		n := 1
		for n < len(episodes) && episodes[0].From.Sub(episodes[n].From) <= together {
			n++
		}

		if groups := groupsOf(episodes[:n]); len(groups) >= crowd {
			out = append(out, manyAtOnce(episodes[:n], groups))
		} else {
			n = 1
			out = append(out, Moment{From: episodes[0].From, To: episodes[0].To, Groups: groupsOf(episodes[:1]), Words: EpisodeWords(episodes[0])})
		}

		episodes = episodes[n:]
	}

	return out
}

func groupsOf(episodes []ledger.Episode) []string {
	var names []string
	for _, x := range episodes {
		names = append(names, x.Group)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func manyAtOnce(episodes []ledger.Episode, groups []string) Moment {
	m := Moment{From: episodes[len(episodes)-1].From, Groups: groups}
	rebalances := 0
	losses := 0
	wasStuck := false

	for _, x := range episodes {
		if x.To.After(m.To) {
			m.To = x.To
		}

		rebalances += x.Rebalances
		losses += x.Losses
		wasStuck = wasStuck || x.Still != nil
	}

	var parts []string
	if rebalances > 0 {
		parts = append(parts, say.Plural(rebalances, "rebalance", "rebalances"))
	}

	if losses > 0 {
		parts = append(parts, say.Plural(losses, "consumer left its group", "consumers left their groups"))
	}
	if wasStuck { // a second count of groups would seem to contradict that of the moment
		parts = append(parts, "stuck partitions")
	}

	m.Words = strings.Join(parts, ", ")
	return m
}
