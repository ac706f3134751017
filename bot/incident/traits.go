package incident

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// Traits are what an incident needs of the evidence besides the diagnosis.
type Traits struct {
	// Topics, Hosts, Clients and Coordinator are what a group may share with others. The
	// coordinator is empty where the cluster has one broker.
	Topics      []string `json:"topics,omitempty"`
	Hosts       []string `json:"hosts,omitempty"`
	Clients     []string `json:"clients,omitempty"`
	Coordinator string   `json:"coordinator,omitempty"`
	// Streams says that the group is a Kafka Streams application, Deleted that no broker lists it.
	Streams bool `json:"streams,omitempty"`
	Deleted bool `json:"deleted,omitempty"`
	// Reader is the kind of software behind the group.
	Reader diagnose.ReaderKind `json:"reader,omitempty"`
	// Spare says that a member without partitions has gone: it had nothing to commit, so it seems to have fallen silent.
	Spare bool `json:"spare,omitempty"`
	// ScaledIn says that the member that went last was the newest, so that no deploy has replaced it.
	ScaledIn bool `json:"scaled_in,omitempty"`
	// LostAddedMember says that it had been added to a settled group, which doesn't miss it.
	LostAddedMember bool `json:"lost_added_member,omitempty"`
	// Left are the ids of the members that went last.
	Left []string `json:"left,omitempty"`
	// Members and Lag are the group's, and Offsets are where it stands in its partitions.
	Members int      `json:"members,omitempty"`
	Lag     int64    `json:"lag,omitempty"`
	Offsets []Offset `json:"offsets,omitempty"`
	// Resting are the partitions in which it stands still.
	Resting []diagnose.TopicPartition `json:"resting,omitempty"`
	// Measured says that its members and its lag were read.
	Measured bool `json:"measured,omitempty"`
	// Partial says that some of its partitions couldn't be read, as while they have no leader.
	Partial bool `json:"partial,omitempty"`
	// Overdue says that a record has waited for 5 minutes, and that the group isn't catching up with it.
	Overdue bool `json:"overdue,omitempty"`
	// Wait is the age of its oldest unread record, 0 without lag or where that is unknown.
	Wait time.Duration `json:"wait,omitempty"`
	// RunEvery is the time between the starts of its last two runs, 0 unless both were seen to start and end.
	RunEvery time.Duration `json:"run_every,omitempty"`
	// Moved is when any of its offsets last did, zero where that is unknown.
	Moved time.Time `json:"moved,omitzero"`
	// Excused says that somebody has allowed its pauses. ClosedNormally says that it is empty, that its last consumer
	// committed until it left, and that it has no habit as a job.
	Excused        bool `json:"excused,omitempty"`
	ClosedNormally bool `json:"closed_normally,omitempty"`
	// ServedSince is since when the watcher has seen the brokers serve it, failovers aside; zero if it doesn't.
	ServedSince time.Time `json:"served_since,omitzero"`
	// Brokers counts them all. Restarted are back from a recent restart, Offline are away.
	Brokers   int     `json:"brokers,omitempty"`
	Restarted []int32 `json:"restarted,omitempty"`
	Offline   []int32 `json:"offline,omitempty"`
	// LastStart is that of the broker that was restarted last.
	LastStart time.Time `json:"last_start,omitzero"`
	// Settings are those that playbooks advise to change, where they were read: a broker's own,
	// and a group's if all its members agree.
	Settings []Setting `json:"settings,omitempty"`
}

// Offset is a group's committed offset in a partition, and that log's end.
type Offset struct {
	diagnose.TopicPartition
	Committed int64 `json:"committed"`
	End       int64 `json:"end"`
}

// sumOffsets adds up the offsets of some partitions under the name of the first, and counts those that were read.
func (t Traits) sumOffsets(first diagnose.TopicPartition, others []diagnose.TopicPartition) (sum Offset, read int64) {
	wanted := append([]diagnose.TopicPartition{first}, others...)
	for _, o := range t.Offsets {
		if slices.Contains(wanted, o.TopicPartition) {
			sum = Offset{first, sum.Committed + o.Committed, sum.End + o.End}
			read = read + 1
		}
	}

	return sum, read
}

// sessionTimeout is the group's, or else Kafka's default.
func (t Traits) sessionTimeout() time.Duration {
	for _, s := range t.Settings {
		if ms, _ := strconv.Atoi(s.Value); s.Name == diagnose.SettingSessionTimeout {
			return time.Duration(ms) * time.Millisecond
		}
	}
	return 45 * time.Second
}

// Setting is a value that was read of a subject, such as "broker 3".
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
	// maxTraits bounds each list: a common card holds them for hundreds of groups.
	maxTraits = 8
	// recentRestart is how long after its start a broker counts towards a rolling restart.
	recentRestart = 15 * time.Minute
)

// ReadTraits reads the traits of the evidence's target.
func ReadTraits(e diagnose.Evidence, l diagnose.Limits) Traits {
	var t Traits
	if e.Target.Group == "" {
		t.readBrokers(facts.New(&e, l))
		return t
	}

	t.Deleted = e.TargetReading.Status == diagnose.StatusEmpty
	for _, g := range e.Groups {
		if g.ID != e.Target.Group {
			continue
		}

		of := timeline.Build(&g, e.At)
		t.readGroup(g, of)
		t.readTimeline(of)
		t.ServedSince = of.FindServedSince(e.Watcher)
		t.Partial = t.Partial || g.Progress.Status == diagnose.StatusPartial

		if len(e.Brokers) > 1 && g.Coordinator >= 0 {
			t.Coordinator = strconv.Itoa(int(g.Coordinator))
		}

		t.ClosedNormally = g.Habit.RunPauseSeconds == 0 && slices.ContainsFunc(e.Basics.Unread, func(u diagnose.UnreadGroup) bool {
			pausedBefore := time.Duration(u.EmptyBeforeSeconds)*time.Second >= u.Left.Sub(u.Joined)
			// An eviction comes a session timeout after the last commit, at the earliest.
			return u.Group == g.ID && u.Left.Sub(u.LastCommit) < t.sessionTimeout()*2/3 && !pausedBefore
		})
	}

	return t
}

func (t *Traits) readTimeline(of *timeline.Timeline) {
	t.Overdue, t.Partial, t.Wait = of.IsOverdue(), of.HasOfflinePartition(), of.MeasureWait()
	if n := len(of.Runs); n > 1 && !of.Runs[n-2].From.IsZero() {
		t.RunEvery = of.Runs[n-1].From.Sub(of.Runs[n-2].From)
	}

	for _, p := range of.Partitions {
		if t.Moved = later(t.Moved, p.Still); p.Resting() || p.AwaitsTurn() {
			t.Resting = append(t.Resting, p.TopicPartition)
		}
	}
}

func (t *Traits) readBrokers(f *facts.Facts) {
	for _, a := range f.Evidence.Basics.Absent {
		t.Offline = append(t.Offline, a.ID)
	}

	t.Brokers = len(t.Offline)
	for _, b := range f.Brokers {
		if slices.Contains(t.Offline, b.ID) {
			continue
		}

		t.Brokers++
		if f.At().Sub(b.Start) < recentRestart && !b.Scrapes.Before(b.Start).IsZero() {
			t.Restarted, t.LastStart = append(t.Restarted, b.ID), later(t.LastStart, b.Start)
		} else if hasReturnedSinceLastScrape(f, b) {
			t.Restarted = append(t.Restarted, b.ID)
		}

		t.addSetting(b.Subject(), diagnose.SettingCacheSlots, b.Slots.Value)
	}
}

// hasReturnedSinceLastScrape reports whether the watcher saw a broker come back, and its metrics can't show the start yet.
func hasReturnedSinceLastScrape(f *facts.Facts, b *facts.Broker) bool {
	lastScrape := b.Scrapes.Last()
	if lastScrape.IsZero() {
		return false
	}

	isUnscraped := func(at time.Time) bool { return at.After(lastScrape) && f.At().Sub(at) < recentRestart }
	return slices.ContainsFunc(f.Evidence.Basics.Returns, func(returns diagnose.BrokerReturns) bool {
		return returns.Broker == b.ID && slices.ContainsFunc(returns.At, isUnscraped)
	})
}

func (t *Traits) readGroup(g diagnose.Group, of *timeline.Timeline) {
	state, isDescribed := facts.State(&g)
	t.Measured = isDescribed && g.Progress.OK()
	t.Streams = g.Protocol == "streams"
	t.Members = len(state.Members)
	t.Reader = readers.Recognise(&g).Kind
	t.ScaledIn = of.Membership.WasScaledIn()
	t.LostAddedMember = of.Membership.HasLostAddedMember()
	t.Excused = g.MaxLagSeconds > 0
	t.Lag, _ = of.CountLag()

	// A snapshot of a rebalance shows no partitions, so only records tell whether a member was spare.
	for _, departure := range slices.Backward(of.Membership.OnlyRecorded().ListDepartures()) {
		t.Left = addTrait(t.Left, departure.Member.ID)
		t.Spare = t.Spare || len(departure.Member.Partitions) == 0
	}

	for _, m := range state.Members { // a KIP-848 member keeps its id when it rejoins
		t.Left = slices.DeleteFunc(t.Left, func(id string) bool { return id == m.ID })
	}

	for _, p := range g.Progress.Partitions {
		if timeline.FindTopic(&g, p.Topic).MovedTo != "" { // old offsets never move again
			continue
		}

		t.Topics = addTrait(t.Topics, p.Topic)
		if p.End >= 0 {
			t.Offsets = append(t.Offsets, Offset{p.TopicPartition, p.Committed, p.End})
		}
	}

	for _, m := range history.LastDescribedMembers(&g) {
		t.Streams = t.Streams || strings.Contains(m.ClientID, "-StreamThread-")

		// A sidecar's loopback address and a library's default client id are no common ground.
		host := diagnose.MemberAddress(m.Host)
		if !strings.HasPrefix(host, "127.") && host != "::1" {
			t.Hosts = addTrait(t.Hosts, host)
		}

		if diagnose.ClientIDLibrary(m.ClientID, g.ID) == "" {
			t.Clients = addTrait(t.Clients, m.ClientID)
		}
	}

	var session, poll []string
	for _, m := range history.LastRecordedMembers(&g) {
		timeout := strconv.Itoa(int(m.SessionTimeoutMS))
		if m.SessionTimeoutMS == 0 { // under KIP-848 it is the group's
			timeout = g.Settings["consumer.session.timeout.ms"].Value
		}

		session = append(session, timeout)
		poll = append(poll, strconv.Itoa(int(m.RebalanceTimeoutMS)))
	}

	t.addSetting(facts.OfGroup(g.ID), diagnose.SettingSessionTimeout, session...)
	t.addSetting(facts.OfGroup(g.ID), diagnose.SettingPollInterval, poll...)
}

func (t *Traits) addSetting(of, name string, values ...string) {
	if values = slices.Compact(values); len(values) == 1 && values[0] != "" && values[0] != "0" {
		t.Settings = append(t.Settings, Setting{of, name, values[0]})
	}
}

func addTrait(to []string, x string) []string { return appendName(to, x, maxTraits) }
