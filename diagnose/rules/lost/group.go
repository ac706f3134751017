package lost

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Group is what became of one group's members.
type Group struct {
	*diagnose.Group
	Timeline   *timeline.Timeline
	Membership timeline.Membership
	Listings   []timeline.Listing
	// Joins has the members that came with each listing.
	Joins [][]diagnose.RecordMember

	// Losses are those of the window, oldest first.
	Losses Losses
	// Takeovers are the static members whose group.instance.id passed to a new member without a rebalance. Either the
	// process restarted within its session, or two processes share the id.
	Takeovers Losses
	// Pending are the members that have only just gone from a group in trouble. A new pod may yet show a restart.
	Pending Losses
	// Relisted has when classic members that were gone were listed again, as after a coordinator's reload.
	Relisted map[string]time.Time

	StateLoss  *StateLoss
	CrashSites []CrashSite
	Pattern    Pattern

	cluster *Cluster
	commits timeline.Commits
	reader  clients.ReaderProfile
	// all has the losses above and some from before the window, which show whether evictions repeat. It is oldest first.
	all Losses

	// stored is what the server remembers of the group. departures adds this check's entries to that, which are revised.
	stored              diagnose.EarlierGroup
	departures, revised eviction.Departures
	evictions           diagnose.Evictions

	// mayKeepRestarting says that a host keeps losing members that committed until they went.
	mayKeepRestarting bool

	// These indexes keep the work linear in the number of members.
	hosts    map[string]*hostStay
	changes  map[[2]int]change
	progress map[diagnose.TopicPartition]diagnose.PartitionProgress
	sampled  map[string][]int
	noise    map[diagnose.Signal]bool
	counted  map[timeline.Span][2]int
	answered []time.Time
	runs     []timeline.Run
	release  *time.Time
	// logged has the group's lines if only a log tells of it.
	logged text.Scope
	log    *logIndex
}

// hostStay has the indexes of the first and the last listing with a member on a host, and of those in which one joined.
type hostStay struct {
	first, last int
	joins       []int
}

func newGroup(c *Cluster, evidence *diagnose.Group) *Group {
	past := timeline.Of(c, evidence)
	g := &Group{
		Group: evidence, Timeline: past, Membership: past.Membership,
		cluster: c, commits: past.Commits(), reader: clients.ProfileReader(evidence),
	}

	if !c.Evidence.GroupsReading.Usable() || !evidence.Usable() {
		g.Membership = g.Membership.OnlyRecorded() // old snapshots would pass for the present
	}
	if !c.Evidence.Basics.Past {
		g.stored = c.Evidence.EarlierOf(g.ID)
	}

	g.Listings = g.Membership.Listings
	g.indexJoins()
	g.listDepartures()

	return g
}

func (g *Group) indexJoins() {
	g.hosts = map[string]*hostStay{}
	g.Joins = make([][]diagnose.RecordMember, len(g.Listings))

	for i, ids := range g.Membership.ListNewMembers() {
		for _, member := range g.Listings[i].Members {
			if g.hosts[member.Host] == nil {
				g.hosts[member.Host] = &hostStay{first: i}
			}
			g.hosts[member.Host].last = i
		}

		for _, id := range ids {
			member := g.Listings[i].Member(id)
			g.Joins[i] = append(g.Joins[i], member)
			g.hosts[member.Host].joins = append(g.hosts[member.Host].joins, i)
		}
	}
}

// change counts what differs between two listings.
type change struct{ joined, gone, stayed int }

func (g *Group) compare(before, after int) change {
	counted, isKnown := g.changes[[2]int{before, after}]
	if isKnown {
		return counted
	}

	counted.stayed = len(timeline.Step{Before: g.Listings[before], After: g.Listings[after]}.ListStayed())
	counted.joined = len(g.Listings[after].IDs) - counted.stayed
	counted.gone = len(g.Listings[before].IDs) - counted.stayed

	if g.changes == nil {
		g.changes = map[[2]int]change{}
	}
	g.changes[[2]int{before, after}] = counted

	return counted
}

// listProgress returns the offsets of some partitions, as far as they were read.
func (g *Group) listProgress(partitions []diagnose.TopicPartition) (listed []diagnose.PartitionProgress) {
	if g.progress == nil {
		g.progress = map[diagnose.TopicPartition]diagnose.PartitionProgress{}
		for _, partition := range g.Progress.Partitions {
			g.progress[partition.TopicPartition] = partition
		}
	}

	for _, partition := range partitions {
		if progress, wasRead := g.progress[partition]; wasRead {
			listed = append(listed, progress)
		}
	}

	return listed
}

func (g *Group) now() time.Time { return g.cluster.At() }

// Broker returns the group's coordinator, or nil if nothing is known of it.
func (g *Group) Broker() *facts.Broker { return g.cluster.Broker(g.Coordinator) }

// Title begins a headline. A log may not name its group.
func (g *Group) Title() string {
	if g.ID == "" {
		return "A group"
	}

	return "Group " + g.ID
}

// IsClassic reports whether the group uses the protocol with JoinGroup and SyncGroup.
func (g *Group) IsClassic() bool { return g.Protocol == "" || g.Protocol == "classic" }

// RebalancesIncrementally reports whether a rebalance pauses only the partitions that move.
func (g *Group) RebalancesIncrementally() bool {
	return !g.IsClassic() || strings.Contains(diagnose.LastAssignor(g.Group), "cooperative")
}

// HasRecords reports whether __consumer_offsets was read, and tells of the group's members.
func (g *Group) HasRecords() bool {
	_, hasRecord := diagnose.LastRecord(g.Group)
	return g.History.Usable() && hasRecord
}

// Present returns the newest listing, which is zero without any.
func (g *Group) Present() timeline.Listing {
	if len(g.Listings) == 0 {
		return timeline.Listing{}
	}

	return g.Listings[len(g.Listings)-1]
}

// ListBlindSpots returns the sources that could show the group's members, or nil if those are known.
func (g *Group) ListBlindSpots() []diagnose.Need {
	wasRead := g.History.Usable() && g.cluster.Evidence.GroupsReading.Usable() && g.Usable()
	if wasRead || len(g.Listings)+len(g.Losses) > 0 {
		return nil
	}

	return []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedOffsets, diagnose.NeedWatcher}
}

// KnowsEarlierMembers reports whether every member that has gone in the window would be noticed.
func (g *Group) KnowsEarlierMembers() bool {
	isRecorded := g.History.Usable() && (g.History.Baseline || (g.HasFirstRecord() && !g.Membership.ListingOf(0).KIP848))
	return isRecorded || (g.cluster.WatchedSince(g.cluster.From()) && len(g.Listings) > 0)
}

// firstGenerations is the highest generation of a new group's first record. It is 2 if two members join at once.
const firstGenerations = 2

// HasFirstRecord reports whether the records reach back to the group's creation.
func (g *Group) HasFirstRecord() bool {
	if !g.HasRecords() {
		return false
	}

	first := g.Membership.ListingOf(0)
	couldSeeGroup := g.cluster.WatchedSince(first.At().Add(-2*slack)) && g.cluster.Evidence.GroupsReading.Usable() && g.Usable()
	sawItAppear := couldSeeGroup && !g.Listings[0].From.Before(first.From)

	return first.Generation <= 1 || (first.Generation <= firstGenerations && sawItAppear)
}

// CountMembers returns how many members the group has now, or -1.
func (g *Group) CountMembers() int {
	if len(g.Listings) == 0 {
		return -1
	}

	goneSince := g.Losses.keep(func(l *Loss) bool { return !l.isListed() && !l.IsBack() && g.Present().Has(l.Member.ID) })
	return len(g.Present().IDs) - len(goneSince)
}

// CountMembersBefore returns the group's size before the window's first loss, or -1. A rollout that starts pods before
// it closes others ends at an earlier size with none of the members of then. The result is that size.
func (g *Group) CountMembersBefore() int {
	if len(g.Losses) == 0 {
		return g.CountMembers()
	}

	first := g.Losses[0]
	if !first.isListed() {
		return -1
	}

	size := len(g.Listings[first.last].IDs)
	for _, listing := range slices.Backward(g.stay(first.Departure)) {
		if listing.IsSettled() {
			size = len(listing.IDs)
			break
		}
	}

	closed := g.Losses.Of(diagnose.RollingDeploy)
	if len(closed) == 0 || !closed.Last().isListed() {
		return size
	}

	end := closed.Last().last + 1
	after := len(g.Listings[end].IDs)
	for i, before := range g.Listings[:closed[0].last+1] {
		if len(closed) <= after && len(before.IDs) == after && g.compare(i, end).stayed == 0 && g.keptSizeFrom(i) {
			return min(after, size)
		}
	}

	return size
}

// keptSizeFrom tells the group's normal size from one that it passed through while it started.
func (g *Group) keptSizeFrom(index int) bool {
	const betweenStarts = 30 * time.Second

	first := g.Listings[index]
	return !slices.ContainsFunc(g.Listings[index:], func(later timeline.Listing) bool {
		return len(later.IDs) != len(first.IDs) && later.From.Sub(first.From) < betweenStarts
	})
}

// MayHaveLostMemberBy reports whether a drop of the window can have come before a moment.
func (g *Group) MayHaveLostMemberBy(at time.Time) bool {
	return g.Losses.Any(func(l *Loss) bool { return l.Out.From.Before(at) })
}

// Health is what package health has measured of the group. That comes after the causes, so only cards may ask.
func (g *Group) Health() diagnose.Health { return g.cluster.HealthOf(facts.OfGroup(g.ID)) }

// FindSign returns a sign that makes the group unhealthy.
func (g *Group) FindSign(kind diagnose.SignKind) (diagnose.Sign, bool) {
	sign, found := g.Health().Sign(kind)
	return sign, found && sign.State == diagnose.Unhealthy
}

func (g *Group) hasStoppedAsWhole() bool {
	sign, isStalled := g.FindSign(diagnose.SignStalled)
	return isStalled && !sign.Partial
}

// KeepsUp reports whether the group was measured to have no trouble but its lost members.
func (g *Group) KeepsUp() bool {
	isOtherTrouble := func(sign diagnose.Sign) bool {
		return sign.Kind != diagnose.SignMembersLost && (sign.Kind != diagnose.SignChurn || sign.Records > 0)
	}

	_, isLagKnown := g.Timeline.CountLag()
	isMeasured := isLagKnown && g.Progress.Usable() && g.Health().State != diagnose.HealthUnknown

	return isMeasured && !slices.ContainsFunc(g.Health().Signs, isOtherTrouble)
}

// Role says whether the group is a job, which has members only during its runs.
func (g *Group) Role() timeline.Role {
	return g.Timeline.FindRole(timeline.FindUnread(g.cluster.Evidence, g.ID))
}
