package ledger

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// Pause is how long a group has to be at peace for an episode to be over.
	Pause = 15 * time.Minute
	// Longest is the length from which an episode goes on as another one: a group that never
	// settles has one a day.
	Longest = 24 * time.Hour
	// MostOfGroup is how many episodes of a group are kept in a month. Those that are closest
	// to each other are joined where there are more.
	MostOfGroup = 80
	// mostLost bounds the clients that an episode names; it counts all.
	mostLost = 4
	// longestName bounds names that clients give themselves.
	longestName = 80
)

// Episode is a time in which a group was unsettled.
type Episode struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	// Broker coordinated the group.
	Broker int32     `json:"broker"`
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	Events
}

// Events are what happened in an episode.
type Events struct {
	// Rebalances are those that were seen: some are over before anybody looks.
	Rebalances int `json:"rebalances,omitempty"`
	// Losses counts the members that were gone, however they left. Lost names their
	// clients, the first lost first.
	Losses int    `json:"losses,omitempty"`
	Lost   []Lost `json:"lost,omitempty"`
	// Stayed says that each time a consumer on another host was not lost.
	Stayed bool `json:"others_stayed,omitempty"`
	// Still is the partition that stood still longest while records waited.
	Still *Still `json:"standstill,omitempty"`
	// Class is the last cause that a diagnosis named. A harmless one or a phase doesn't replace it.
	Class diagnose.Class `json:"class,omitempty"`
	// Judged are the departures as diagnoses explained them, oldest first.
	Judged []diagnose.EarlierLoss `json:"judged,omitempty"`
}

// Bare reports whether nothing has happened: it only names the cause of what did.
func (e Events) Bare() bool { return e.Rebalances+e.Losses == 0 && e.Still == nil }

// Lost is a client whose members were lost.
type Lost struct {
	Host   string `json:"host,omitempty"`
	Client string `json:"client,omitempty"`
	Times  int    `json:"times"`
	// At is when it was missed first.
	At time.Time `json:"at"`
}

// Still is a partition whose committed offset did not move.
type Still struct {
	Topic     string    `json:"topic"`
	Partition int32     `json:"partition"`
	Since     time.Time `json:"since"`
	Until     time.Time `json:"until"`
}

// Lasted is how long it stood still.
func (s Still) Lasted() time.Duration { return s.Until.Sub(s.Since) }

// Of makes an episode of members that a group lost, and those that it has after that.
func Of(losses []diagnose.Loss, members []diagnose.Member) Events {
	e := Events{Losses: len(losses)}
	e.Stayed = len(losses) > 0 && slices.ContainsFunc(members, func(m diagnose.Member) bool {
		return !slices.ContainsFunc(losses, func(l diagnose.Loss) bool { return l.Host == m.Host })
	})

	for _, l := range losses {
		e.lose(Lost{Host: name(strings.TrimPrefix(l.Host, "/")), Client: name(l.ClientID), Times: 1, At: l.By})
	}

	return e
}

// name cuts what a client chose by itself, between two characters.
func name(s string) string {
	if len(s) <= longestName {
		return s
	}
	return strings.ToValidUTF8(s[:longestName], "") + "…"
}

func (e *Events) lose(l Lost) {
	i := slices.IndexFunc(e.Lost, func(x Lost) bool { return x.Host == l.Host && x.Client == l.Client })
	switch {
	case i >= 0:
		e.Lost[i].Times += l.Times
	case len(e.Lost) < mostLost:
		e.Lost = append(e.Lost, l)
	}
}

// Unnamed is how many losses were of clients that Lost has no room for.
func (e Events) Unnamed() int {
	n := e.Losses
	for _, l := range e.Lost {
		n -= l.Times
	}
	return n
}

// Continues reports whether another episode is a part of this one: nothing but a pause lies
// between them, and both are not longer than one may be.
func (s Episode) Continues(other Episode) bool {
	if other.From.After(s.To.Add(Pause)) || s.From.After(other.To.Add(Pause)) {
		return false
	}
	return !other.From.After(s.From) || other.To.Sub(s.From) <= Longest
}

// Add takes one more episode into those of a group, the oldest first. A cause without an episode
// is left out.
func Add(episodes []Episode, s Episode) []Episode {
	if n := len(episodes); n > 0 && episodes[n-1].Continues(s) {
		return append(episodes[:n-1:n-1], Join(episodes[n-1], s))
	}
	if s.Bare() {
		return episodes
	}
	return append(episodes, s)
}

// Join makes one episode of two of the same group, the earlier first.
func Join(a, b Episode) Episode {
	out := a
	out.Judged = shorten(AddLosses(a.Judged, b.Judged))

	if b.Bare() {
		out.Class = pickCause(a.Class, b.Class)
		return out
	}

	out.Broker = b.Broker
	if b.From.Before(a.From) {
		out.From = b.From
	}

	if b.To.After(a.To) {
		out.To = b.To
	}

	out.Rebalances += b.Rebalances
	out.Losses += b.Losses
	out.Stayed = (a.Losses == 0 || a.Stayed) && (b.Losses == 0 || b.Stayed) && out.Losses > 0
	out.Lost = slices.Clone(a.Lost)

	for _, l := range b.Lost {
		out.lose(l)
	}

	out.Still = longer(a.Still, b.Still)
	out.Class = pickCause(a.Class, b.Class)

	return out
}

// pickCause takes the later of two causes, unless it says less: the restart that ends an episode
// isn't its cause, and a stall between two evictions doesn't explain them.
func pickCause(earlier, later diagnose.Class) diagnose.Class {
	weight := func(c diagnose.Class) int {
		switch e, known := diagnose.Lookup(c); {
		case c.Empties():
			return 3
		case known && e.Urgency != diagnose.NothingToDo:
			return 2
		case c != "":
			return 1
		}

		return 0
	}

	if weight(later) < weight(earlier) {
		return earlier
	}

	return later
}

// longer picks the stall that lasted longer. The same one, seen again, goes on.
func longer(a, b *Still) *Still {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	case a.Topic == b.Topic && a.Partition == b.Partition && !b.Since.After(a.Until):
		both := *a
		if b.Until.After(a.Until) {
			both.Until = b.Until
		}
		return &both
	case b.Lasted() > a.Lasted():
		return b
	}

	return a
}

// Condense joins the episodes that are closest to each other until no more than most are
// left. They are one group's, the oldest first.
func Condense(episodes []Episode, most int) []Episode {
	out := slices.Clone(episodes)
	for len(out) > max(most, 1) {
		closest := 1
		for i := 2; i < len(out); i++ {
			if pause(out, i) < pause(out, closest) {
				closest = i
			}
		}

		out[closest-1] = Join(out[closest-1], out[closest])
		out = slices.Delete(out, closest, closest+1)
	}

	return out
}

func pause(episodes []Episode, i int) time.Duration { return episodes[i].From.Sub(episodes[i-1].To) }
