package draw

import (
	"fmt"
	"strings"
	"time"
)

const (
	// StoryLeadIn is how long Prometheus has scraped the calm brokers of a story when the bot starts.
	StoryLeadIn = 10 * time.Minute
	// StoryEnd is the end of a story.
	StoryEnd = StoryLeadIn + 30*time.Minute
	// cacheShards is how many shards a fetch session cache has from Kafka 3.8 on.
	cacheShards = 8
)

// Story is what happens to the fetch session caches of three brokers, and how the bot is asked about it.
type Story struct {
	// Name is the seed, or the name of a fixed story.
	Name string
	Seed uint64
	// Plot says in a few words what the story is about.
	Plot string

	Slots       int
	IsUnsharded bool
	// IsOldJava says that the consumers are older than 4.0, so that the size of their fetches varies.
	IsOldJava  bool
	FetchEvery time.Duration

	ScrapeEvery         time.Duration
	LacksRequestMetrics bool
	// Alert is the kind of alert that opens the threads. HasShippedRules adds the shipped rules to a user's own.
	Alert           Way
	HasShippedRules bool
	// LogsNameGroups says that the count of log lines, and so its alert, has the label consumergroup.
	LogsNameGroups bool

	Groups []StoryGroup
	// Events and Questions are in order of time.
	Events    []StoryEvent
	Questions []Question
	// Overtime is how long the brokers and clients go on after [StoryEnd].
	Overtime time.Duration
}

// End returns until when a story is played.
func (s Story) End() time.Duration { return StoryEnd + s.Overtime }

// StoryGroup is a healthy consumer group that is the only reader of its topic.
type StoryGroup struct {
	Name string
	// Members is its size at the start.
	Members int
	// Broker is the preferred leader of all its partitions. With 0, they are spread over all brokers.
	Broker int32
}

// StoryKind is what happens in a story.
type StoryKind string

// The kinds of events in a story.
const (
	// Stop shuts Broker down cleanly, and Kill ends it at once. It starts again at the event's end, with Slots if
	// that is set, and gets its partitions back LeadersAfter later.
	Stop StoryKind = "stop"
	Kill StoryKind = "kill -9"
	// Redeploy replaces the members of Group, a quarter at a time.
	Redeploy StoryKind = "deploy"
	// Growth adds Count members to Group, half at its start and half at its end.
	Growth StoryKind = "growth"
	// Outsiders are Count lasting consumers of Broker that belong to no group.
	Outsiders StoryKind = "clients outside groups"
	// LargeOutsider is one more of those. It reads more partitions than the others, and so may displace one.
	LargeOutsider StoryKind = "a larger client outside groups"
	// ShortLived are Count clients a minute that fetch from Broker three times, and go without closing their session.
	ShortLived StoryKind = "short-lived clients"
	// Leak is a client that opens a session on Broker with each of its Count fetches a minute.
	Leak StoryKind = "leaking client"
	// Duplicates is a client without a name that sends Count fetches a minute to Broker twice.
	Duplicates StoryKind = "duplicated fetches"
)

// StoryEvent is something that happens in a story. Its kind says which fields count. Clients that it brings stay.
type StoryEvent struct {
	Kind      StoryKind
	At, Lasts time.Duration

	Broker       int32
	Group        string
	Count, Slots int
	LeadersAfter time.Duration
}

// End is when a broker starts again, or a group has stopped changing.
func (e StoryEvent) End() time.Duration { return e.At + e.Lasts }

// IsRestart reports whether the event takes a broker down.
func (e StoryEvent) IsRestart() bool { return e.Kind == Stop || e.Kind == Kill }

func (e StoryEvent) String() string {
	switch e.Kind {
	case Stop, Kill:
		text := fmt.Sprintf("%s broker %d for %s; it leads %s after its start", e.Kind, e.Broker, e.Lasts, e.LeadersAfter)
		if e.Slots > 0 {
			text += fmt.Sprintf(", with %d slots", e.Slots)
		}
		return text
	case Redeploy:
		return fmt.Sprintf("deploy of %s, over %s", e.Group, e.Lasts)
	case Growth:
		return fmt.Sprintf("%s grows by %d members, over %s", e.Group, e.Count, e.Lasts)
	case LargeOutsider:
		return fmt.Sprintf("%s on broker %d", e.Kind, e.Broker)
	case Outsiders:
		return fmt.Sprintf("%d %s on broker %d", e.Count, e.Kind, e.Broker)
	default:
		return fmt.Sprintf("%s on broker %d, %d a minute", e.Kind, e.Broker, e.Count)
	}
}

// Way is how the bot is asked.
type Way string

// The ways: three commands, and four kinds of alert.
const (
	ByBroker        Way = "broker"
	ByGroup         Way = "group + error"
	ByError         Way = "bare error"
	ByShippedAlert  Way = "shipped alerts"
	ByLogAlert      Way = "log alert"
	ByCounterAlert  Way = "counter alert"
	ByEvictionAlert Way = "eviction alert"
)

// Ways lists all ways of asking.
var Ways = []Way{ByBroker, ByGroup, ByError, ByShippedAlert, ByLogAlert, ByCounterAlert, ByEvictionAlert}

// Question is a command that somebody types.
type Question struct {
	At     time.Duration
	Way    Way
	Broker int32
	Group  string
}

// Text is what follows /kafka-diagnose.
func (q Question) Text() string {
	const code = "FETCH_SESSION_ID_NOT_FOUND"

	switch q.Way {
	case ByBroker:
		return fmt.Sprintf("broker %d", q.Broker)
	case ByGroup:
		return fmt.Sprintf("group %s logs %s", q.Group, code)
	default:
		return code
	}
}

// Shards is how many shards each cache has.
func (s Story) Shards() int {
	if s.IsUnsharded {
		return 1
	}
	return cacheShards
}

// DescribeSetup says in words what the story begins with.
func (s Story) DescribeSetup() string {
	var text strings.Builder

	java := "from 4.0"
	if s.IsOldJava {
		java = "before 4.0"
	}
	fmt.Fprintf(&text, "%d slots, shards: %d. Java consumers %s fetch every %s.\n", s.Slots, s.Shards(), java, s.FetchEvery)

	fmt.Fprintf(&text, "Prometheus scrapes every %s", s.ScrapeEvery)
	if s.LacksRequestMetrics {
		text.WriteString(", without RequestMetrics")
	}
	fmt.Fprintf(&text, ". Threads come from the %s", s.Alert)
	if s.HasShippedRules {
		text.WriteString(" and the shipped alerts")
	}
	text.WriteString(".\n")

	for _, g := range s.Groups {
		where := "all brokers"
		if g.Broker > 0 {
			where = fmt.Sprintf("broker %d", g.Broker)
		}
		fmt.Fprintf(&text, "Group %s has %d members, which fetch from %s.\n", g.Name, g.Members, where)
	}
	return text.String()
}
