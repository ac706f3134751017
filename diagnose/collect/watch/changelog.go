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
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

const (
	// changeLogTick is the time between two rounds of the change log, and the most that one may take.
	changeLogTick = 15 * time.Second
	// changeLogPause is the least time between two readings of one thing in the background.
	changeLogPause = time.Minute
	// changeLogRounds are the rounds over which a large cluster's settings are spread: under 4 minutes.
	// With 30 scripted brokers, 5,000 topics and no ACLs, the change log was measured to read 3.3 MB a minute and to
	// hold 11 MB of heap.
	changeLogRounds = 15
	// ConfigsChunk is the most resources in one DescribeConfigs. A topic takes about 2 kB, a broker 20 kB.
	ConfigsChunk = 125
	// brokersChunk is how many brokers' settings a round reads at least, if they are due.
	brokersChunk = 4
	// maxDeletionChecks is the most topics whose deletion is confirmed at once.
	maxDeletionChecks = 8 * ConfigsChunk
	// manyACLs take 300 kB. More are listed only once in changeLogRounds.
	manyACLs = 5000

	srcConfigs = "kafka: DescribeConfigs"
)

// ChangeLogReader feeds a cluster's change log. Topics, brokers and groups come from sweeps that are made anyway;
// it asks only for settings, quotas, ACLs and records' sizes. While the change log is closed it does nothing.
type ChangeLogReader struct {
	readers   Readers
	ChangeLog *changelog.ChangeLog
	now       func() time.Time
	// caches get the brokers' settings too.
	caches *watchedCaches

	// topo is the newest topology that a sweep had.
	topo atomic.Pointer[cluster.Topology]
	// acls is how many ACLs the last listing had.
	acls atomic.Int64
	// sampled has one partition of each topic that groups read.
	sampled atomic.Pointer[[]diagnose.TopicPartition]
	// turn picks the broker to ask. It stays with one while that answers, because two brokers may be at different
	// points of the metadata log.
	turn atomic.Int64
	// listing is held while quotas and ACLs are read, so that a burst of diagnoses reads them once.
	listing sync.Mutex
}

func newChangeLogReader(kafka Readers, caches *watchedCaches, now func() time.Time) *ChangeLogReader {
	return &ChangeLogReader{readers: kafka, ChangeLog: &changelog.ChangeLog{}, now: now, caches: caches}
}

// HasTopology reports whether a sweep has shown which brokers there are to ask.
func (r *ChangeLogReader) HasTopology() bool { return r.topo.Load() != nil }

// NoteSweep takes in what a sweep has read. listsAll says that it asked every broker for its groups.
func (r *ChangeLogReader) NoteSweep(swept *sweep.Sweep, listsAll bool) {
	if !r.ChangeLog.IsOpen() || len(swept.Topology.Brokers) == 0 {
		return
	}

	now := r.now()
	r.noteTopology(swept.Topology, now)
	r.noteGroups(swept, listsAll, now)

	if listsAll && swept.Ends != nil {
		r.noteCounts(swept)
	}
}

// noteTopology gives the change log the brokers and topics of a topology, if that is the newest one.
func (r *ChangeLogReader) noteTopology(topo *cluster.Topology, now time.Time) {
	known := r.topo.Load()
	isNewest := known == nil || topo.At.After(known.At)

	// A topology without its silent brokers would tell that they have left.
	if !isNewest || len(topo.Silent) > 0 {
		return
	}

	r.topo.Store(topo)
	r.ChangeLog.Identify(topo.ClusterID)

	r.ChangeLog.Observe(changelog.Reading{
		Aspect:    diagnose.AspectBrokers,
		Extent:    changelog.All,
		Began:     topo.At,
		Ended:     now,
		Snapshots: describeBrokers(topo),
	})

	r.ChangeLog.Observe(changelog.Reading{
		Aspect:    diagnose.AspectTopics,
		Extent:    changelog.Visible,
		Began:     topo.At,
		Ended:     now,
		Snapshots: describeTopics(topo),
	})
}

func (r *ChangeLogReader) noteGroups(swept *sweep.Sweep, listsAll bool, now time.Time) {
	reading := changelog.Reading{
		Aspect:    diagnose.AspectGroups,
		Began:     swept.At,
		Ended:     now,
		Snapshots: map[diagnose.Entity]changelog.Snapshot{},
	}

	if listsAll && len(swept.Answered()) == len(swept.Brokers) {
		reading.Extent = changelog.Visible
	}

	for id, group := range swept.Groups {
		entity := changelog.Group(id)
		state := diagnose.GroupStateOf(group.Snapshot)

		// A group that is just forming has yet to say what it reads.
		isForming := state.IsRebalancing() && !r.ChangeLog.HasRead(diagnose.AspectGroups, entity)

		if group.Reading.OK() && state != diagnose.GroupDead && !isForming {
			reading.Snapshots[entity] = describeGroup(group)
		} else {
			reading.Unread = append(reading.Unread, entity)
		}
	}

	r.ChangeLog.Observe(reading)
}

// noteFailure tells the change log that no broker gave metadata.
func (r *ChangeLogReader) noteFailure(err error) {
	failure := readkafka.NewFailure(err, "").Reading(cluster.SrcMetadata, r.now())
	for _, aspect := range []diagnose.Aspect{diagnose.AspectTopics, diagnose.AspectBrokers, diagnose.AspectGroups} {
		r.ChangeLog.Fail(aspect, failure)
	}
}

// Reread reads some settings at once, and quotas and ACLs unless that was done within a pause.
func (r *ChangeLogReader) Reread(ctx context.Context, settings map[diagnose.Aspect][]diagnose.Entity, pause time.Duration) {
	var wg source.Group
	for aspect, entities := range settings {
		wg.Go(func() { r.readSettings(ctx, aspect, entities) })
	}

	r.confirmDeletions(ctx)
	r.readAccess(ctx, pause)
	wg.Wait()
}

// pickBroker returns a broker to ask, and a function to call with the outcome. After a failure that is no refusal, it
// is the next broker's turn.
func (r *ChangeLogReader) pickBroker() (id int32, done func(error)) {
	turn := r.turn.Load()
	brokers := r.topo.Load().Brokers

	done = func(err error) {
		if err != nil && !readkafka.IsRefusal(err) {
			r.turn.CompareAndSwap(turn, turn+1)
		}
	}

	return brokers[turn%int64(len(brokers))].ID, done
}

func (r *ChangeLogReader) readSettings(ctx context.Context, aspect diagnose.Aspect, entities []diagnose.Entity) {
	if aspect == diagnose.AspectBrokerSettings {
		r.readBrokerSettings(ctx, entities)
		return
	}

	for chunk := range slices.Chunk(entities, ConfigsChunk) {
		broker, done := r.pickBroker()
		err := r.describeConfigs(ctx, broker, aspect, chunk)
		done(err)
	}
}

// readBrokerSettings asks each broker, because only a broker itself knows its own settings.
func (r *ChangeLogReader) readBrokerSettings(ctx context.Context, brokers []diagnose.Entity) {
	var wg source.Group

	for _, broker := range brokers {
		id, err := strconv.ParseInt(broker.Name, 10, 32)
		if err != nil {
			continue
		}

		wg.Go(func() {
			// The change log has the failure.
			_ = r.describeConfigs(ctx, int32(id), diagnose.AspectBrokerSettings, []diagnose.Entity{broker})
		})
	}

	wg.Wait()
}

// configResources has, for each kind of entity, its type in DescribeConfigs and the ACL that reading it needs.
var configResources = map[diagnose.EntityKind]struct {
	kind kmsg.ConfigResourceType
	need string
}{
	diagnose.EntityTopic:  {kmsg.ConfigResourceTypeTopic, "DescribeConfigs on the topics"},
	diagnose.EntityGroup:  {kmsg.ConfigResourceTypeGroupConfig, "DescribeConfigs on the groups"},
	diagnose.EntityBroker: {kmsg.ConfigResourceTypeBroker, "DescribeConfigs on the Cluster"},
}

// describeConfigs reads the settings of entities of one kind into the change log.
func (r *ChangeLogReader) describeConfigs(ctx context.Context, broker int32, aspect diagnose.Aspect, entities []diagnose.Entity) error {
	kind := entities[0].Kind
	resource := configResources[kind]
	began := r.now()

	resp, err := r.readers.Client.AllConfigs(ctx, broker, resource.kind, listNames(entities))
	if err != nil {
		failure := readkafka.NewFailure(err, resource.need)
		r.ChangeLog.Fail(aspect, failure.Reading(srcConfigs, began), entities...)

		return err
	}

	snapshots := map[diagnose.Entity]changelog.Snapshot{}

	for _, described := range resp.Resources {
		entity := diagnose.Entity{Kind: kind, Name: described.ResourceName}
		err := kerr.ErrorForCode(described.ErrorCode)

		switch {
		case errors.Is(err, kerr.InvalidRequest), err == nil && len(described.Configs) == 0:
			failure := readkafka.Failure{Status: diagnose.StatusUnsupported, Text: "the broker tells no such settings"}
			r.ChangeLog.Fail(aspect, failure.Reading(srcConfigs, began), entity)
		case err != nil:
			failure := readkafka.NewFailure(err, resource.need)
			r.ChangeLog.Fail(aspect, failure.Reading(srcConfigs, began), entity)
		default:
			snapshots[entity] = describeSettings(described)

			if kind == diagnose.EntityBroker {
				r.caches.noteSettings(broker, described.Configs, began)
			}
		}
	}

	r.ChangeLog.Observe(changelog.Reading{Aspect: aspect, Began: began, Ended: r.now(), Snapshots: snapshots})

	return nil
}

func listNames(entities []diagnose.Entity) []string {
	names := make([]string, len(entities))
	for i, entity := range entities {
		names[i] = entity.Name
	}

	return names
}

// confirmDeletions asks by name for the topics that the metadata lack. Only that tells a deleted topic from one that
// an ACL hides.
func (r *ChangeLogReader) confirmDeletions(ctx context.Context) {
	began := r.now()

	missing := r.ChangeLog.ListMissing(diagnose.AspectTopics, began, changeLogPause)
	if len(missing) == 0 {
		return
	}

	missing = missing[:min(len(missing), maxDeletionChecks)]

	resp, err := r.readers.Client.Metadata(ctx, listNames(missing))
	if err != nil {
		failure := readkafka.NewFailure(err, "")
		r.ChangeLog.Fail(diagnose.AspectTopics, failure.Reading(cluster.SrcMetadata, began), missing...)

		return
	}

	reading := changelog.Reading{Aspect: diagnose.AspectTopics, Began: began, Ended: r.now()}

	for _, topic := range resp.Topics {
		err := kerr.ErrorForCode(topic.ErrorCode)
		if topic.Topic == nil || err == nil {
			continue
		}

		entity := changelog.Topic(*topic.Topic)
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			reading.Gone = append(reading.Gone, entity)
			continue
		}

		failure := readkafka.NewFailure(err, "Describe on the topics")
		r.ChangeLog.Fail(diagnose.AspectTopics, failure.Reading(cluster.SrcMetadata, began), entity)
	}

	r.ChangeLog.Observe(reading)
}

// readAccess lists quotas and ACLs, unless that was done within a pause or is being done.
func (r *ChangeLogReader) readAccess(ctx context.Context, pause time.Duration) {
	locked := r.listing.TryLock()
	if !locked {
		return
	}
	defer r.listing.Unlock()

	r.readQuotas(ctx, pause)
	r.readACLs(ctx, pause)
}

func (r *ChangeLogReader) readQuotas(ctx context.Context, pause time.Duration) {
	began := r.now()
	if !r.ChangeLog.IsListingDue(diagnose.AspectQuotas, began, pause) {
		return
	}

	quotas, err := r.readers.Client.Quotas(ctx)
	if err != nil {
		failure := readkafka.NewFailure(err, "DescribeConfigs on the Cluster")
		r.ChangeLog.Fail(diagnose.AspectQuotas, failure.Reading(probe.SrcQuotas, began))

		return
	}

	r.ChangeLog.Observe(changelog.Reading{
		Aspect:    diagnose.AspectQuotas,
		Extent:    changelog.All,
		Began:     began,
		Ended:     r.now(),
		Snapshots: describeQuotas(quotas),
	})
}

func (r *ChangeLogReader) readACLs(ctx context.Context, pause time.Duration) {
	if r.acls.Load() > manyACLs {
		pause = changeLogRounds * changeLogTick
	}

	began := r.now()
	if !r.ChangeLog.IsListingDue(diagnose.AspectACLs, began, pause) {
		return
	}

	acls, reading := r.readers.Prober.ReadACLs(ctx, began)
	if !reading.OK() {
		r.ChangeLog.Fail(diagnose.AspectACLs, reading)
		return
	}

	r.acls.Store(int64(len(acls)))
	r.ChangeLog.Observe(changelog.Reading{
		Aspect:    diagnose.AspectACLs,
		Extent:    changelog.All,
		Began:     began,
		Ended:     r.now(),
		Snapshots: describeACLs(acls),
	})
}
