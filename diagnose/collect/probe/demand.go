package probe

import (
	"maps"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// DemandInput is what the demand for fetch sessions follows from.
type DemandInput struct {
	Topology *cluster.Topology
	// Groups are all described groups of the cluster.
	Groups map[string]*sweep.Group
	// Fetchers is num.replica.fetchers by follower; a broker that is not in the
	// map counts with the default of 1.
	Fetchers map[int32]int
	// Software is the census of client libraries by broker, where exported.
	Software map[int32][]diagnose.Software
	// Connections is the number of client connections by broker.
	Connections map[int32]int
}

// MaxByGroup bounds the named groups of one broker.
const MaxByGroup = 10

// CountDemand works out how many fetch sessions each broker must hold:
//
//	consumers = members with a partition led here, except of libraries that
//	            use no sessions
//	followers = Σ over followers of min(num.replica.fetchers, partitions they
//	            replicate from here)
//
// It rests on topology alone, so clients outside groups are not in it, and a
// member that fetches from a preferred read replica (KIP-392) counts at the
// leader.
func CountDemand(in DemandInput) map[int32]diagnose.Demand {
	members := countByLeader(in.Groups, in.Topology.Leader)
	preferred := countByLeader(in.Groups, in.Topology.PreferredLeader)
	clusterCensus := slices.Concat(slices.Collect(maps.Values(in.Software))...)
	followers := followersByBroker(in)
	clients := namedByBroker(in, clientFamily)
	hosts := namedByBroker(in, func(m diagnose.Member) string { return m.Host })
	base := groupsReading(in.Groups)
	out := map[int32]diagnose.Demand{}

	for _, b := range in.Topology.Brokers {
		d := diagnose.Demand{Reading: base, Followers: followers[b.ID], Connections: -1}
		if n, ok := in.Connections[b.ID]; ok {
			d.Connections = n
		}

		d.ByGroup = topGroups(members[b.ID].byGroup)
		d.ByClient, d.ByHost = topNamed(clients[b.ID]), topNamed(hosts[b.ID])

		present := members[b.ID].narrowByCensus(in.Software[b.ID])
		d.Consumers = present.total
		d.Unidentified = new(present.unidentified)

		if preferred[b.ID].total != members[b.ID].total {
			// Those that have yet to come are connected to other brokers.
			expected := preferred[b.ID].narrowByCensus(clusterCensus)
			d.PreferredConsumers = new(expected.total)
			d.Unidentified = new(max(present.unidentified, expected.unidentified))
		}

		out[b.ID] = d
	}

	return out
}

// countByLeader counts, for each broker, the members with a partition led there. It leaves out those that are known to
// use no sessions.
func countByLeader(groups map[string]*sweep.Group, leader func(diagnose.TopicPartition) int32) map[int32]consumerCount {
	out := map[int32]consumerCount{}
	for id, g := range groups {
		for _, m := range g.Snapshot.Members {
			needsSession := usesSessions(m, id)
			if needsSession == diagnose.No {
				continue
			}

			for _, b := range leadersOf(m, leader) {
				count := out[b]
				if count.byGroup == nil {
					count.byGroup = map[string]int{}
				}

				count.byGroup[id]++
				count.total++
				if needsSession == diagnose.Unknown {
					count.unidentified++
				}

				out[b] = count
			}
		}
	}

	return out
}

// leadersOf lists each leader of a member's partitions once.
func leadersOf(m diagnose.Member, leader func(diagnose.TopicPartition) int32) []int32 {
	seen := map[int32]bool{}
	var out []int32
	for _, tp := range m.Partitions {
		if l := leader(tp); l >= 0 && !seen[l] {
			seen[l] = true
			out = append(out, l)
		}
	}

	return out
}

// followersByBroker adds up the replica fetchers. A partition whose leader is
// unknown has no fetchers.
func followersByBroker(in DemandInput) map[int32]int {
	type pair struct{ leader, follower int32 }
	parts := map[pair]int{}
	for _, t := range in.Topology.Topics {
		for _, p := range t.Partitions {
			for _, r := range p.Replicas {
				if r != p.Leader && p.Leader >= 0 && in.Topology.HasBroker(r) {
					parts[pair{p.Leader, r}]++
				}
			}
		}
	}

	out := map[int32]int{}
	for pr, n := range parts {
		fetchers := 1
		if f, ok := in.Fetchers[pr.follower]; ok {
			fetchers = f
		}
		out[pr.leader] += min(fetchers, n)
	}

	return out
}

// ListTopGroups returns the groups that have the most members with a partition on a broker.
func ListTopGroups(topo *cluster.Topology, groups map[string]*sweep.Group, broker int32) []diagnose.GroupDemand {
	return topGroups(countByLeader(groups, topo.Leader)[broker].byGroup)
}

func topGroups(members map[string]int) []diagnose.GroupDemand {
	out := make([]diagnose.GroupDemand, 0, len(members))
	for id, n := range members {
		out = append(out, diagnose.GroupDemand{Group: id, Members: n})
	}

	sort.Slice(out, func(i, j int) bool {
		if out[i].Members != out[j].Members {
			return out[i].Members > out[j].Members
		}
		return out[i].Group < out[j].Group
	})

	return out[:min(MaxByGroup, len(out))]
}

// namedByBroker counts the members of countByLeader by a name of theirs.
func namedByBroker(in DemandInput, name func(diagnose.Member) string) map[int32]map[string]*diagnose.NamedDemand {
	out := map[int32]map[string]*diagnose.NamedDemand{}
	for id, g := range in.Groups {
		counted := map[*diagnose.NamedDemand]bool{}
		for _, m := range g.Snapshot.Members {
			who := source.Clip(name(m))
			if who == "" || usesSessions(m, id) == diagnose.No {
				continue
			}

			for _, b := range leadersOf(m, in.Topology.Leader) {
				if out[b] == nil {
					out[b] = map[string]*diagnose.NamedDemand{}
				}

				d := out[b][who]
				if d == nil {
					d = &diagnose.NamedDemand{Name: who}
					out[b][who] = d
				}

				d.Members++
				if !counted[d] {
					counted[d] = true
					d.Groups++
				}
			}
		}
	}

	return out
}

func topNamed(all map[string]*diagnose.NamedDemand) []diagnose.NamedDemand {
	var out []diagnose.NamedDemand
	for _, d := range all {
		out = append(out, *d)
	}

	sort.Slice(out, func(i, j int) bool {
		if out[i].Members != out[j].Members {
			return out[i].Members > out[j].Members
		}
		return out[i].Name < out[j].Name
	})

	return out[:min(MaxByGroup, len(out))]
}

var (
	uuid      = regexp.MustCompile(`(?i)[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	idPart    = regexp.MustCompile(`[^-_.]+`)
	starParts = regexp.MustCompile(`\*(?:[-_.]\*)+`)
	numeral   = regexp.MustCompile(`^[0-9]+$`)
	// random is a part as deployments add it: 7f9c6d5b4d, x2x9q; not reports1, s3sink.
	random = regexp.MustCompile(`(?i)^[a-z]*[0-9]+[a-z]+[a-z]*[0-9][a-z0-9]*$`)
)

// clientFamily is a member's client id with * for what tells instances apart, UUIDs,
// numbers and random parts: notifier-7f9c6d5b4d-x2x9q is one of notifier-*.
func clientFamily(m diagnose.Member) string {
	id := m.ClientID
	if r := []rune(id); len(r) > maxClientID {
		id = string(r[:maxClientID])
	}

	id = idPart.ReplaceAllStringFunc(uuid.ReplaceAllLiteralString(id, "*"), func(part string) string {
		if numeral.MatchString(part) || (len(part) >= 5 && random.MatchString(part)) {
			return "*"
		}
		return part
	})

	return starParts.ReplaceAllLiteralString(id, "*")
}

// maxClientID bounds the work on a client id, in characters.
const maxClientID = 200

// groupsReading says whether every group could be counted.
func groupsReading(groups map[string]*sweep.Group) diagnose.Reading {
	r := diagnose.Reading{Status: diagnose.StatusOK, Source: "kafka: Metadata, group members' assignments"}
	unread := 0
	moving := 0
	hidden := 0

	for _, g := range groups {
		if g.Reading.AsOf.After(r.AsOf) {
			r.AsOf = g.Reading.AsOf
		}

		switch {
		case g.IsShareOrStreams(), g.Reading.Known() == diagnose.StatusSkipped:
		case !g.Reading.Usable():
			unread++
		case len(g.HiddenTopics) > 0:
			hidden++
		case g.State.IsJoiningOrSyncing():
			moving++
		}
	}

	var why []string
	if unread > 0 {
		why = append(why, say.Plural(unread, "group", "groups")+" could not be described")
	}

	if moving > 0 {
		why = append(why, say.Plural(moving, "group", "groups")+" in a rebalance without an assignment")
	}

	if hidden > 0 {
		why = append(why, say.Plural(hidden, "group", "groups")+" with topics that are not visible")
		r.Hint = readkafka.AdviseACL("Describe on all topics")
	}

	if len(why) > 0 {
		r.Status = diagnose.StatusPartial
		r.Error = strings.Join(why, "; ")
	}

	return r
}

// FetcherCounts reads num.replica.fetchers by broker, where it is readable.
func FetcherCounts(settings map[int32]BrokerSettings) map[int32]int {
	out := map[int32]int{}
	for id, s := range settings {
		if f := s.Others[fetchersConfig]; f.OK() {
			if n, err := strconv.Atoi(f.Value); err == nil && n > 0 {
				out[id] = n
			}
		}
	}

	return out
}
