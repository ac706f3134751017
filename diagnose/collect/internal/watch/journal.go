package watch

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

const (
	// journalTick is the time between two rounds, and the most that one may take.
	journalTick = 15 * time.Second
	// journalPause is the least time between two readings of one thing in the background.
	journalPause = time.Minute
	// journalRounds are the rounds over which a large cluster's settings are spread: under 4 minutes.
	journalRounds = 15
	// ConfigsChunk is the most resources in one DescribeConfigs. A topic takes about 2 kB, a broker 20 kB.
	ConfigsChunk = 125
	brokersChunk = 4
	// manyACLs take 300 kB. More are listed only once in journalRounds.
	manyACLs = 5000

	srcConfigs = "kafka: DescribeConfigs"
)

// JournalReader feeds a cluster's journal. Topics, brokers and groups come from sweeps that are made anyway;
// it asks only for settings, quotas, ACLs and records' sizes. While the journal is closed it does nothing.
type JournalReader struct {
	readers Readers
	Journal *journal.Journal
	now     func() time.Time
	// topo is the newest that a sweep had. acls is how many the last listing had.
	topo atomic.Pointer[cluster.Topology]
	acls atomic.Int64
	// sampled has one partition of each topic that groups read.
	sampled atomic.Pointer[[]diagnose.TopicPartition]
	// turn picks the broker to ask. It stays with one while that answers: two may be at different points of the metadata log.
	turn atomic.Int64
	// listing is held while quotas and ACLs are read, so that a burst of diagnoses reads them once.
	listing sync.Mutex
}

func newJournalReader(k Readers, now func() time.Time) *JournalReader {
	return &JournalReader{readers: k, Journal: &journal.Journal{}, now: now}
}

// pickBroker returns a broker to ask, and what to call with the outcome.
func (r *JournalReader) pickBroker() (int32, func(error)) {
	turn := r.turn.Load()
	brokers := r.topo.Load().Brokers
	return brokers[turn%int64(len(brokers))].ID, func(err error) {
		if err != nil && !readkafka.IsRefusal(err) {
			r.turn.CompareAndSwap(turn, turn+1)
		}
	}
}

func (r *JournalReader) readSettings(ctx context.Context, a diagnose.Aspect, of []diagnose.Entity) {
	if a == diagnose.AspectBrokerSettings { // only a broker itself knows its own
		var wg source.Group
		for _, b := range of {
			if id, err := strconv.ParseInt(b.Name, 10, 32); err == nil {
				wg.Go(func() { _ = r.describeConfigs(ctx, int32(id), a, []diagnose.Entity{b}) }) // the journal has the failure
			}
		}

		wg.Wait()
		return
	}

	for some := range slices.Chunk(of, ConfigsChunk) {
		broker, done := r.pickBroker()
		done(r.describeConfigs(ctx, broker, a, some))
	}
}

var configResources = map[diagnose.EntityKind]struct {
	kind kmsg.ConfigResourceType
	need string
}{
	diagnose.EntityTopic:  {kmsg.ConfigResourceTypeTopic, "DescribeConfigs on the topics"},
	diagnose.EntityGroup:  {kmsg.ConfigResourceTypeGroupConfig, "DescribeConfigs on the groups"},
	diagnose.EntityBroker: {kmsg.ConfigResourceTypeBroker, "DescribeConfigs on the Cluster"},
}

// describeConfigs reads entities of one kind.
func (r *JournalReader) describeConfigs(ctx context.Context, broker int32, a diagnose.Aspect, of []diagnose.Entity) error {
	resource, began := configResources[of[0].Kind], r.now()
	resp, err := r.readers.Client.AllConfigs(ctx, broker, resource.kind, listNames(of))
	if err != nil {
		r.Journal.Fail(a, outcome.KafkaFailure(err, resource.need).Reading(srcConfigs, began), of...)
		return err
	}

	sheets := map[diagnose.Entity]journal.Sheet{}
	for _, res := range resp.Resources {
		e := diagnose.Entity{Kind: of[0].Kind, Name: res.ResourceName}
		switch err := kerr.ErrorForCode(res.ErrorCode); {
		case errors.Is(err, kerr.InvalidRequest), err == nil && len(res.Configs) == 0:
			r.Journal.Fail(a, outcome.Failure{Status: diagnose.StatusUnsupported, Text: "the broker tells no such settings"}.Reading(srcConfigs, began), e)
		case err != nil:
			r.Journal.Fail(a, outcome.KafkaFailure(err, resource.need).Reading(srcConfigs, began), e)
		default:
			sheets[e] = describeSettings(res)
		}
	}

	r.Journal.Observe(journal.Reading{Aspect: a, Began: began, Ended: r.now(), Sheets: sheets})
	return nil
}

func listNames(of []diagnose.Entity) []string {
	names := make([]string, len(of))
	for i, e := range of {
		names[i] = e.Name
	}
	return names
}

// confirmDeletions asks by name for topics that the metadata lack: only that tells a deleted one from one that an ACL hides.
func (r *JournalReader) confirmDeletions(ctx context.Context) {
	began := r.now()
	missing := r.Journal.ListMissing(diagnose.AspectTopics, began, journalPause)
	if missing = missing[:min(len(missing), 8*ConfigsChunk)]; len(missing) == 0 {
		return
	}

	resp, err := r.readers.Client.Metadata(ctx, listNames(missing))
	if err != nil {
		r.Journal.Fail(diagnose.AspectTopics, outcome.KafkaFailure(err, "").Reading(cluster.SrcMetadata, began), missing...)
		return
	}

	reading := journal.Reading{Aspect: diagnose.AspectTopics, Began: began, Ended: r.now()}
	for _, t := range resp.Topics {
		switch err := kerr.ErrorForCode(t.ErrorCode); {
		case t.Topic == nil || err == nil:
		case errors.Is(err, kerr.UnknownTopicOrPartition):
			reading.Gone = append(reading.Gone, journal.Topic(*t.Topic))
		default:
			r.Journal.Fail(diagnose.AspectTopics, outcome.KafkaFailure(err, "Describe on the topics").Reading(cluster.SrcMetadata, began), journal.Topic(*t.Topic))
		}
	}

	r.Journal.Observe(reading)
}

// readAccess lists quotas and ACLs, unless that was done within a pause or is being done.
func (r *JournalReader) readAccess(ctx context.Context, pause time.Duration) {
	if !r.listing.TryLock() {
		return
	}
	defer r.listing.Unlock()

	if began := r.now(); r.Journal.IsListingDue(diagnose.AspectQuotas, began, pause) {
		quotas, err := r.readers.Client.Quotas(ctx)
		if err != nil {
			r.Journal.Fail(diagnose.AspectQuotas, outcome.KafkaFailure(err, "DescribeConfigs on the Cluster").Reading(probe.SrcQuotas, began))
		} else {
			r.Journal.Observe(journal.Reading{Aspect: diagnose.AspectQuotas, Extent: journal.All, Began: began, Ended: r.now(), Sheets: describeQuotas(quotas)})
		}
	}

	if r.acls.Load() > manyACLs {
		pause = journalRounds * journalTick
	}

	if began := r.now(); r.Journal.IsListingDue(diagnose.AspectACLs, began, pause) {
		acls, reading := r.readers.Prober.ReadACLs(ctx, began)
		if !reading.OK() {
			r.Journal.Fail(diagnose.AspectACLs, reading)
			return
		}

		r.acls.Store(int64(len(acls)))
		r.Journal.Observe(journal.Reading{Aspect: diagnose.AspectACLs, Extent: journal.All, Began: began, Ended: r.now(), Sheets: describeACLs(acls)})
	}
}

// noteFailure says that no broker gave metadata.
func (r *JournalReader) noteFailure(err error) {
	why := outcome.KafkaFailure(err, "").Reading(cluster.SrcMetadata, r.now())
	for _, a := range []diagnose.Aspect{diagnose.AspectTopics, diagnose.AspectBrokers, diagnose.AspectGroups} {
		r.Journal.Fail(a, why)
	}
}

// NoteSweep takes in what a sweep has read. listsAll says that it asked every broker for its groups.
func (r *JournalReader) NoteSweep(s *sweep.Sweep, listsAll bool) {
	if !r.Journal.IsOpen() || len(s.Topology.Brokers) == 0 {
		return
	}

	now := r.now()

	// A topology without its silent brokers would tell that they have left.
	if known := r.topo.Load(); (known == nil || s.Topology.At.After(known.At)) && len(s.Topology.Silent) == 0 {
		r.topo.Store(s.Topology)
		r.Journal.Identify(s.Topology.ClusterID)
		r.Journal.Observe(journal.Reading{Aspect: diagnose.AspectBrokers, Extent: journal.All, Began: s.Topology.At, Ended: now, Sheets: describeBrokers(s.Topology)})
		r.Journal.Observe(journal.Reading{Aspect: diagnose.AspectTopics, Extent: journal.Visible, Began: s.Topology.At, Ended: now, Sheets: describeTopics(s.Topology)})
	}

	groups := journal.Reading{Aspect: diagnose.AspectGroups, Began: s.At, Ended: now, Sheets: map[diagnose.Entity]journal.Sheet{}}
	if listsAll && len(s.Answered()) == len(s.Brokers) {
		groups.Extent = journal.Visible
	}

	for id, g := range s.Groups {
		// A group that is just forming has yet to say what it reads.
		state := groupstate.Of(g.Snapshot)
		isForming := state.IsRebalancing() && !r.Journal.HasRead(diagnose.AspectGroups, journal.Group(id))
		if g.Reading.OK() && state != groupstate.Dead && !isForming {
			groups.Sheets[journal.Group(id)] = describeGroup(g)
		} else {
			groups.Unread = append(groups.Unread, journal.Group(id))
		}
	}

	r.Journal.Observe(groups)
	if listsAll && s.Ends != nil {
		r.noteCounts(s)
	}
}

// HasTopology reports whether a sweep has shown which brokers there are to ask.
func (r *JournalReader) HasTopology() bool { return r.topo.Load() != nil }

// Reread reads some settings at once, and quotas and ACLs unless that was done within a pause.
func (r *JournalReader) Reread(ctx context.Context, settings map[diagnose.Aspect][]diagnose.Entity, pause time.Duration) {
	var wg source.Group
	for aspect, of := range settings {
		wg.Go(func() { r.readSettings(ctx, aspect, of) })
	}

	r.confirmDeletions(ctx)
	r.readAccess(ctx, pause)
	wg.Wait()
}
