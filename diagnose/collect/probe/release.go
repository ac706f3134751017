package probe

import (
	"fmt"
	"net"
	"slices"
	"sort"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// FillCluster writes the cluster section.
func (pr *Prober) FillCluster(topo *cluster.Topology, f Facts, r diagnose.Reading) diagnose.Cluster {
	c := diagnose.Cluster{Reading: r, ID: topo.ClusterID, ControllerID: f.Quorum.Leader, Flavour: pr.flavour}
	if c.Flavour == "" {
		c.Flavour = flavourOf(topo.ClusterID, slices.Concat(pr.seeds, topo.Hosts()))
	}

	c.Version, c.ShardedCache = releases(f.Versions)
	if len(f.failed) > 0 {
		c.Status, c.Error = diagnose.StatusPartial, readkafka.DescribeFailures(f.failed)
	}

	if pr.version != "" {
		sharded := !olderThan38(pr.version)
		c.Version = pr.version
		c.ShardedCache = &sharded
	}

	return c
}

// flavourOf recognises what gives itself away by its cluster id, or by the name of a
// host: of a broker in its metadata, or of a bootstrap server. Others have to be
// named in the configuration: Bufstream shows nothing of its own. AutoMQ is Apache
// Kafka's own broker above the log, with its fetch sessions and coordinator, so
// that all classes apply.
func flavourOf(clusterID string, hosts []string) string {
	switch {
	case cluster.IsRedpanda(clusterID):
		return "redpanda"
	case strings.HasPrefix(clusterID, "vci_"): // the id of a virtual cluster
		return "warpstream"
	}

	for _, h := range hosts {
		if host, _, err := net.SplitHostPort(h); err == nil {
			h = host
		}

		h = "." + strings.ToLower(strings.TrimSuffix(h, "."))
		for _, d := range namedDomains {
			if strings.HasSuffix(h, d.domain) {
				return d.flavour
			}
		}
	}

	return "apache"
}

// namedDomains are the domains under which services give Kafka's protocol: those of
// Event Hubs' namespaces in Azure's clouds (public, China, US government), and
// WarpStream's discovery.
var namedDomains = []struct{ domain, flavour string }{
	{".servicebus.windows.net", "azure-event-hubs"},
	{".servicebus.chinacloudapi.cn", "azure-event-hubs"},
	{".servicebus.usgovcloudapi.net", "azure-event-hubs"},
	{".warpstream.com", "warpstream"},
}

// olderThan38 reads an override like "3.7.2".
func olderThan38(version string) bool {
	var major, minor int
	if n, _ := fmt.Sscanf(version, "%d.%d", &major, &minor); n < 2 {
		return false
	}
	return major < 3 || (major == 3 && minor < 8)
}

// releases names the releases that the API versions point to, and whether the
// fetch session cache is sharded. ListGroups version 5 came with 3.8, as did
// the shards (KAFKA-9401). In the middle of a rolling upgrade both ends are
// named and the shards are unknown.
func releases(versions map[int32]map[int16]int16) (string, *bool) {
	if len(versions) == 0 {
		return "", nil
	}

	names := map[string]int{}
	sharded := 0
	plain := 0

	for _, v := range versions {
		name, order := release(v)
		names[name] = order
		if v[kmsg.ListGroups.Int16()] >= 5 {
			sharded++
		} else {
			plain++
		}
	}

	var shards *bool
	if sharded == 0 || plain == 0 {
		all := sharded > 0
		shards = &all
	}

	return joinReleases(names), shards
}

func joinReleases(names map[string]int) string {
	sorted := make([]string, 0, len(names))
	for n := range names {
		sorted = append(sorted, n)
	}
	sort.Slice(sorted, func(i, j int) bool { return names[sorted[i]] < names[sorted[j]] })
	return strings.Join(sorted, " and ")
}

// release is the newest release whose marks a broker shows, with its rank. The
// marks are Kafka's own protocol versions; look-alikes may differ, hence the
// override in the configuration.
func release(v map[int16]int16) (string, int) {
	fetch := v[kmsg.Fetch.Int16()]
	beat, has848 := v[kmsg.ConsumerGroupHeartbeat.Int16()]
	switch {
	case v[kmsg.ListOffsets.Int16()] >= 11:
		return "4.2 or newer", 42
	case has848 && beat >= 1:
		return "4.0 or newer", 40
	case fetch >= 17:
		return "3.9", 39
	case v[kmsg.ListGroups.Int16()] >= 5:
		return "3.8", 38
	case fetch >= 16:
		return "3.7", 37
	case fetch >= 15:
		return "3.5 or 3.6", 35
	case fetch >= 13:
		return "3.1 to 3.4", 31
	case v[kmsg.OffsetFetch.Int16()] >= sweep.BatchedOffsets:
		return "3.0", 30
	}

	return "older than 3.0", 20
}
