package probe

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

const (
	slotsConfig    = "max.incremental.fetch.session.cache.slots"
	fetchersConfig = "num.replica.fetchers"
	// OffsetsReplicasConfig says how many brokers it takes to create the offsets topic.
	OffsetsReplicasConfig = "offsets.topic.replication.factor"
)

// brokerConfigs are the settings that rules and playbooks use, besides the
// slots of the fetch session cache.
var brokerConfigs = []string{
	fetchersConfig,
	"num.io.threads",
	"num.network.threads",
	"auto.leader.rebalance.enable",
	"leader.imbalance.check.interval.seconds",
	"group.min.session.timeout.ms",
	"group.max.session.timeout.ms",
	"group.initial.rebalance.delay.ms",
	"group.max.size",
	"group.consumer.max.size",
	"group.consumer.session.timeout.ms",
	"group.consumer.max.session.timeout.ms",
	"group.consumer.heartbeat.interval.ms",
	"offsets.topic.num.partitions",
	OffsetsReplicasConfig,
	"replica.selector.class",
}

// Facts are what the admin API says about brokers, apart from groups.
type Facts struct {
	Versions map[int32]map[int16]int16
	failed   map[int32]readkafka.Failure // ApiVersions
	Quorum   Quorum
	Settings map[int32]BrokerSettings
}

// BrokerSettings are those that rules and playbooks use. Slots is the size of the fetch session cache.
type BrokerSettings struct {
	Slots  diagnose.Setting
	Others map[string]diagnose.Setting
	// Reach says whether the broker answered at its advertised address.
	Reach diagnose.Reading
}

// ReadFacts asks every broker for its API versions and settings, and the
// cluster for its controller.
func (pr *Prober) ReadFacts(ctx context.Context, topo *cluster.Topology, silent map[int32]diagnose.Reading, now func() time.Time) Facts {
	f := Facts{
		Versions: map[int32]map[int16]int16{}, failed: map[int32]readkafka.Failure{},
		Settings: map[int32]BrokerSettings{},
	}

	var mu sync.Mutex
	var wg source.Group
	for _, b := range topo.Brokers {
		id := b.ID
		wg.Go(func() {
			v, err := pr.client.MaxVersions(ctx, id, now())
			mu.Lock()
			defer mu.Unlock()

			if err != nil {
				f.failed[id] = readkafka.NewFailure(err, "")
				return
			}

			f.Versions[id] = v
		})

		wg.Go(func() {
			s := pr.readSettings(ctx, id, now)
			if s.Reach = silent[id]; !readkafka.IsSilence(s.Reach) {
				s.Reach = pr.ConfirmSilence(ctx, b, s.Slots.Reading)
			}

			mu.Lock()
			defer mu.Unlock()

			f.Settings[id] = s
		})
	}

	wg.Wait()
	if len(f.Versions) == 0 {
		f.Quorum = NoQuorum(diagnose.Reading{Status: diagnose.StatusFailed, AsOf: now(), Source: SrcQuorum,
			Error: "no broker said what it can do: " + readkafka.DescribeFailures(f.failed)})
		return f
	}

	f.Quorum = pr.ReadControllers(ctx, topo, isKRaft(f.Versions), now)
	return f
}

func (pr *Prober) readSettings(ctx context.Context, id int32, now func() time.Time) BrokerSettings {
	start := now()
	const source = "kafka: DescribeConfigs"
	resp, err := pr.client.BrokerConfigs(ctx, id, append([]string{slotsConfig}, brokerConfigs...))
	at := now()

	if err == nil && len(resp.Resources) > 0 {
		err = kerr.ErrorForCode(resp.Resources[0].ErrorCode)
	}

	if err != nil {
		r := readkafka.WithDuration(readkafka.NewFailure(err, "DescribeConfigs on the Cluster").Reading(source, at), start, at)
		return BrokerSettings{Slots: diagnose.Setting{Reading: r}, Others: UnreadSettings(r)}
	}

	found := settingsFound(resp, source, start, at)
	return splitSettings(found, readkafka.WithDuration(diagnose.Reading{Status: diagnose.StatusUnsupported, AsOf: at, Source: source,
		Error: "this broker version has no such setting"}, start, at))
}

// groupConfigs are the settings of a group that replace its coordinator's.
func groupConfigs(protocol string) []string {
	if protocol == sweep.ProtocolShare {
		return []string{"share.record.lock.duration.ms", "share.delivery.count.limit", "errors.deadletterqueue.topic.name"}
	}
	return []string{"consumer.session.timeout.ms", "consumer.heartbeat.interval.ms"}
}

// ReadGroupSettings asks for a KIP-848 or share group's own settings. Without the right
// (DescribeConfigs on the Group) or on a broker that knows none the answer says so,
// and the coordinator's settings hold.
func (pr *Prober) ReadGroupSettings(ctx context.Context, broker int32, group, protocol string, now func() time.Time) map[string]diagnose.Setting {
	start := now()
	const source = "kafka: DescribeConfigs of the group"
	resp, err := pr.client.GroupConfigs(ctx, broker, group, groupConfigs(protocol))
	at := now()

	if err == nil && len(resp.Resources) > 0 {
		err = kerr.ErrorForCode(resp.Resources[0].ErrorCode)
	}
	if err == nil {
		return settingsFound(resp, source, start, at)
	}

	r := readkafka.WithDuration(readkafka.NewFailure(err, "DescribeConfigs on Group "+group).Reading(source, at), start, at)
	out := map[string]diagnose.Setting{}
	for _, name := range groupConfigs(protocol) {
		out[name] = diagnose.Setting{Reading: r}
	}

	return out
}

func settingsFound(resp *kmsg.DescribeConfigsResponse, source string, start, at time.Time) map[string]diagnose.Setting {
	found := map[string]diagnose.Setting{}
	for _, res := range resp.Resources {
		for _, c := range res.Configs {
			s := diagnose.Setting{Reading: readkafka.WithDuration(readkafka.ReadingOK(source, at), start, at), Origin: c.Source.String()}
			if c.Value != nil {
				s.Value = *c.Value
			}
			found[c.Name] = s
		}
	}

	return found
}

// UnreadSettings gives each of a broker's settings the reason why it wasn't read.
func UnreadSettings(r diagnose.Reading) map[string]diagnose.Setting {
	out := map[string]diagnose.Setting{}
	for _, name := range brokerConfigs {
		out[name] = diagnose.Setting{Reading: r}
	}
	return out
}

func splitSettings(found map[string]diagnose.Setting, absent diagnose.Reading) BrokerSettings {
	get := func(name string) diagnose.Setting {
		if s, ok := found[name]; ok {
			return s
		}
		return diagnose.Setting{Reading: absent}
	}

	out := BrokerSettings{Slots: get(slotsConfig), Others: map[string]diagnose.Setting{}}
	for _, name := range brokerConfigs {
		out.Others[name] = get(name)
	}

	return out
}
