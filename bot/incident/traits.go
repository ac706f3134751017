package incident

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Traits are the facts that an incident reads directly from a check's evidence, because the diagnosis doesn't carry
// them.
type Traits struct {
	// Topics, Hosts, Clients and Coordinator are what the group may have in common with other groups that stop at the
	// same time. Coordinator is empty if the cluster has only one broker.
	Topics      []string `json:"topics,omitempty"`
	Hosts       []string `json:"hosts,omitempty"`
	Clients     []string `json:"clients,omitempty"`
	Coordinator string   `json:"coordinator,omitempty"`
	// Streams says that the group is a Kafka Streams application, Deleted that no broker lists it.
	Streams bool `json:"streams,omitempty"`
	Deleted bool `json:"deleted,omitempty"`
	// Reader is the kind of software behind the group.
	Reader diagnose.ReaderKind `json:"reader,omitempty"`
	// Spare says that a member which had no partitions has left the group. Such a member never commits, so its lack of
	// commits before it left is no sign of a hang.
	Spare bool `json:"spare,omitempty"`
	// ScaledIn says that the member that left last was the group's newest. That is a scale-down, since a deploy
	// replaces old members.
	ScaledIn bool `json:"scaled_in,omitempty"`
	// LostAddedMember says that the member that left last had only been added to a group that was complete without it.
	// The group isn't short of a consumer then.
	LostAddedMember bool `json:"lost_added_member,omitempty"`
	// Left are the ids of the members that went last.
	Left []string `json:"left,omitempty"`
	// Members is the group's size, Lag its total lag, and Offsets its position in each partition.
	Members int      `json:"members,omitempty"`
	Lag     int64    `json:"lag,omitempty"`
	Offsets []Offset `json:"offsets,omitempty"`
	// Markers is the part of Lag that may be only transaction markers.
	Markers int64 `json:"markers,omitempty"`
	// Joins has the latest join of each of the group's consumers. An incident doesn't store them.
	Joins []Join `json:"joins,omitempty"`
	// Resting are the partitions in which the group stands still.
	Resting []diagnose.TopicPartition `json:"resting,omitempty"`
	// Measured says that the check could read the group's members and lag.
	Measured bool `json:"measured,omitempty"`
	// LagUnknown says that Lag is 0 only for want of a number, as in a group that has committed nothing.
	LagUnknown bool `json:"lag_unknown,omitempty"`
	// Partial says that some of the group's partitions couldn't be read, as while they have no leader.
	Partial bool `json:"partial,omitempty"`
	// Overdue says that a record has waited for 5 minutes, and that the group isn't catching up with it.
	Overdue bool `json:"overdue,omitempty"`
	// Wait is the age of the group's oldest unread record. It is 0 without lag, or if the age is unknown.
	Wait time.Duration `json:"wait,omitempty"`
	// RunEvery is the time between the starts of the last two runs, for a group that runs as a job. It is 0 unless both
	// runs were seen to start and end.
	RunEvery time.Duration `json:"run_every,omitempty"`
	// Moved is when any of the group's committed offsets last moved, zero if that is unknown.
	Moved time.Time `json:"moved,omitzero"`
	// Excused says that the group may pause, because it has a configured limit for its lag or is known to be a job.
	Excused bool `json:"excused,omitempty"`
	// ServedSince is since when the watcher has seen the brokers serve the group without a break, apart from brief
	// changes of leader. It is zero if the brokers don't serve the group now.
	ServedSince time.Time `json:"served_since,omitzero"`
	// Brokers counts all of the cluster's brokers. Restarted are back from a recent restart, and Offline are away.
	Brokers   int     `json:"brokers,omitempty"`
	Restarted []int32 `json:"restarted,omitempty"`
	Offline   []int32 `json:"offline,omitempty"`
	// Returning are brokers that have just come back, so that their metrics may not show the restart yet. A broker that
	// was offline at the incident's previous check is counted too.
	Returning []int32 `json:"returning,omitempty"`
	// Unmetered are brokers that are up, and whose cache's metrics can't be read.
	Unmetered []int32 `json:"unmetered,omitempty"`
	// LastStart is when the most recently restarted broker started.
	LastStart time.Time `json:"last_start,omitzero"`
	// Settings are the values of the settings that playbooks advise to change, as far as they could be read. A group's
	// setting is listed only if all of its members have the same value.
	Settings []Setting `json:"settings,omitempty"`
}

// Offset is a group's committed offset in a partition, and that log's end.
type Offset struct {
	diagnose.TopicPartition
	Committed int64 `json:"committed"`
	End       int64 `json:"end"`
}

// sumOffsets adds up the offsets of those of the partitions that could be read.
func (t Traits) sumOffsets(partitions []diagnose.TopicPartition) (sum OffsetSum) {
	isWanted := map[diagnose.TopicPartition]bool{}
	for _, partition := range partitions {
		isWanted[partition] = true
	}

	for _, offset := range t.Offsets {
		if isWanted[offset.TopicPartition] {
			sum.Committed += offset.Committed
			sum.End += offset.End
			sum.Count++
		}
	}
	return sum
}

// Join is when a consumer got a new member id.
type Join struct {
	ClientID string    `json:"client_id,omitempty"`
	Host     string    `json:"host,omitempty"`
	At       time.Time `json:"at"`
}

// listLatestJoins returns when each consumer last joined the group. It leaves out the members of the oldest member
// list in the evidence, which may have joined at any time before.
func listLatestJoins(group *diagnose.Group) (joins []Join) {
	stays := diagnose.ListStays(group)
	isListed := map[Join]bool{}

	for _, stay := range slices.Backward(stays) {
		join := Join{ClientID: stay.ClientID, Host: diagnose.MemberAddress(stay.Host)}
		if isListed[join] || !stay.First.After(stays[0].First) {
			continue
		}

		isListed[join] = true
		join.At = stay.First
		joins = append(joins, join)
	}
	return joins
}

// sessionTimeout returns how long the coordinator waits for a heartbeat before it evicts a member of this group. If the
// check didn't find the group's session timeout, the result is Kafka's default of 45 s.
func (t Traits) sessionTimeout() time.Duration {
	return cmp.Or(t.findTimeout(diagnose.SettingSessionTimeout), 45*time.Second)
}

// findTimeout returns the Kafka timeout setting with the given name, such as the group's session timeout, as the check
// has read it in milliseconds. It returns 0 if the setting wasn't read.
func (t Traits) findTimeout(name string) time.Duration {
	for _, setting := range t.Settings {
		if setting.Name == name {
			ms, _ := strconv.Atoi(setting.Value)
			return time.Duration(ms) * time.Millisecond
		}
	}
	return 0
}

// Setting is the value of one Kafka setting, such as a session timeout. Of is the broker or group that has it, such as
// "broker 3".
type Setting struct {
	Of    string `json:"of"`
	Name  string `json:"name"`
	Value string `json:"value"`
}

func (t Traits) findSetting(of, name string) string {
	for _, s := range t.Settings {
		if s.Of == of && s.Name == name {
			return s.Value
		}
	}
	return ""
}

const (
	// maxTraits bounds each list of topics, hosts or client ids, because one card may store them for hundreds of
	// groups.
	maxTraits = 8
	// recentRestart is how long after its start a broker counts towards a rolling restart.
	recentRestart = 15 * time.Minute
)

// ReadTraits extracts from a check's evidence the facts that an incident needs besides the diagnosis. If the check was
// of a group, those are its members, offsets and timeouts. Otherwise they are the brokers' restarts and cache sizes.
func ReadTraits(e diagnose.Evidence, l diagnose.Limits) Traits {
	var traits Traits
	if e.Target.Group == "" {
		traits.readBrokers(facts.New(&e, l))
		return traits
	}

	traits.Deleted = e.TargetReading.Status == diagnose.StatusEmpty

	for _, group := range e.Groups {
		if group.ID != e.Target.Group {
			continue
		}

		past := timeline.Build(&group, e.At, e.Basics.Returns...)
		traits.readGroup(group, past)
		traits.readTimeline(past)
		traits.ServedSince = past.FindServedSince(e.Watcher)
		traits.Partial = traits.Partial || group.Progress.Status == diagnose.StatusPartial

		if len(e.Brokers) > 1 && group.Coordinator >= 0 {
			traits.Coordinator = strconv.Itoa(int(group.Coordinator))
		}
	}

	return traits
}

func (t *Traits) readTimeline(past *timeline.Timeline) {
	t.Overdue = past.IsOverdue()
	t.Partial = past.HasOfflinePartition()
	t.Wait = past.MeasureWait()

	if n := len(past.Runs); n > 1 && !past.Runs[n-2].From.IsZero() {
		t.RunEvery = past.Runs[n-1].From.Sub(past.Runs[n-2].From)
	}

	for _, partition := range past.Partitions {
		t.Moved = timeline.Later(partition.Still, t.Moved)
		if partition.Resting() || partition.AwaitsTurn() {
			t.Resting = append(t.Resting, partition.TopicPartition)
		}
	}
}

func (t *Traits) readBrokers(f *facts.Facts) {
	for _, absent := range f.Evidence.Basics.Absent {
		t.Offline = append(t.Offline, absent.ID)
	}

	t.Brokers = len(t.Offline)

	for _, broker := range f.Brokers {
		if slices.Contains(t.Offline, broker.ID) {
			continue
		}

		t.Brokers++

		startedRecently := f.At().Sub(broker.Start) < recentRestart
		if startedRecently && !broker.Scrapes.Before(broker.Start).IsZero() {
			t.Restarted = append(t.Restarted, broker.ID)
			t.LastStart = timeline.Later(broker.Start, t.LastStart)
		}

		if hasReturnedSinceLastScrape(f, broker) {
			t.Restarted = appendNew(t.Restarted, broker.ID)
			t.Returning = append(t.Returning, broker.ID)
		}

		if outcome, isUnreadable := broker.CacheUnreadable(); isUnreadable && outcome.Answer == diagnose.Unknown {
			t.Unmetered = append(t.Unmetered, broker.ID)
		}

		t.addSetting(broker.Subject(), diagnose.SettingCacheSlots, broker.Slots.Value)
	}
}

// hasReturnedSinceLastScrape reports whether the bot saw a broker rejoin the cluster in the last 15 minutes, and
// Prometheus hasn't scraped the broker since. The broker's metrics can't show its new start time yet, but the broker
// already counts as restarted.
func hasReturnedSinceLastScrape(f *facts.Facts, broker *facts.Broker) bool {
	lastScrape := broker.Scrapes.Last()
	if lastScrape.IsZero() {
		return false
	}

	isUnscraped := func(at time.Time) bool { return at.After(lastScrape) && f.At().Sub(at) < recentRestart }
	return slices.ContainsFunc(f.Evidence.Basics.Returns, func(returns diagnose.BrokerReturns) bool {
		return returns.Broker == broker.ID && slices.ContainsFunc(returns.At, isUnscraped)
	})
}

func (t *Traits) readGroup(group diagnose.Group, past *timeline.Timeline) {
	described, isDescribed := diagnose.LatestState(&group)
	t.Measured = isDescribed && group.Progress.OK()
	t.Streams = group.Protocol == "streams"
	t.Members = len(described.Members)
	t.Reader = clients.RecognizeReader(&group).Kind
	t.ScaledIn = past.Membership.WasScaledIn()
	t.LostAddedMember = past.Membership.HasLostAddedMember()
	t.Excused = group.MaxLagSeconds > 0
	t.Lag, _ = past.CountLag()
	t.LagUnknown = t.Lag == 0 && !past.ShowsNoLag()
	t.Markers = t.Lag - past.CountUnread()
	t.Joins = listLatestJoins(&group)

	// A member list that is sampled during a rebalance shows no partitions for any member. So only the records of
	// __consumer_offsets tell whether a member really had none.
	departures := past.Membership.OnlyRecorded().ListDepartures()
	for _, departure := range slices.Backward(departures) {
		t.Left = addTrait(t.Left, departure.Member.ID)
		t.Spare = t.Spare || len(departure.Member.Partitions) == 0
	}

	for _, member := range described.Members { // a KIP-848 member keeps its id when it rejoins
		t.Left = slices.DeleteFunc(t.Left, func(id string) bool { return id == member.ID })
	}

	t.readOffsets(&group)
	t.readClients(&group)
	t.readTimeouts(&group)
}

// readOffsets copies into t the topics that a consumer group reads, and each partition's committed offset and log end
// offset. Topics that another group has taken over are skipped, since this group's offsets there never move again.
func (t *Traits) readOffsets(group *diagnose.Group) {
	for _, partition := range group.Progress.Partitions {
		if timeline.FindTopic(group, partition.Topic).MovedTo != "" { // old offsets never move again
			continue
		}

		t.Topics = addTrait(t.Topics, partition.Topic)
		if partition.End >= 0 {
			t.Offsets = append(t.Offsets, Offset{partition.TopicPartition, partition.Committed, partition.End})
		}
	}
}

// readClients records the hosts and client ids of a group's members, which may show what several groups that stop at
// the same time have in common. Loopback addresses and the libraries' default client ids are left out. It also notes
// from the client ids whether the group is a Kafka Streams application.
func (t *Traits) readClients(group *diagnose.Group) {
	for _, member := range diagnose.LastDescribedMembers(group) {
		t.Streams = t.Streams || strings.Contains(member.ClientID, "-StreamThread-")

		// Unrelated groups can have the same loopback address behind a sidecar, or the same default client id of a
		// library. Neither shows that two groups belong together.
		host := diagnose.MemberAddress(member.Host)
		if !strings.HasPrefix(host, "127.") && host != "::1" {
			t.Hosts = addTrait(t.Hosts, host)
		}

		if diagnose.ClientIDLibrary(member.ClientID, group.ID) == "" {
			t.Clients = addTrait(t.Clients, member.ClientID)
		}
	}
}

// readTimeouts copies the session timeout and max.poll.interval.ms of a group's members into t, so that later checks
// can tell whether somebody has raised them. A setting is kept only if all members have the same known value.
func (t *Traits) readTimeouts(group *diagnose.Group) {
	var session, poll []string
	for _, member := range diagnose.LastRecordedMembers(group) {
		timeout := strconv.Itoa(int(member.SessionTimeoutMS))
		if member.SessionTimeoutMS == 0 { // under KIP-848 it is a setting of the group
			timeout = group.Settings["consumer.session.timeout.ms"].Value
		}

		session = append(session, timeout)
		poll = append(poll, strconv.Itoa(int(member.RebalanceTimeoutMS)))
	}

	t.addSetting(facts.OfGroup(group.ID), diagnose.SettingSessionTimeout, session...)
	t.addSetting(facts.OfGroup(group.ID), diagnose.SettingPollInterval, poll...)
}

// addSetting records the value of a Kafka setting of a broker or group (of), such as session.timeout.ms. For a group,
// values has what its members use. Nothing is recorded if the values differ, or if the value is empty or 0.
func (t *Traits) addSetting(of, name string, values ...string) {
	values = slices.Compact(values)
	if len(values) == 1 && values[0] != "" && values[0] != "0" {
		t.Settings = append(t.Settings, Setting{of, name, values[0]})
	}
}

func addTrait(list []string, name string) []string {
	if name == "" || len(list) >= maxTraits {
		return list
	}
	return appendNew(list, name)
}
