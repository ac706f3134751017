package probe

import (
	"encoding/json"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// placementConfig is where Confluent Server says how many of a topic's replicas are observers.
// Metadata lists them as replicas, and they are meant to stay out of the ISR.
const placementConfig = "confluent.placement.constraints"

// placement counts the replicas that a topic is meant to have in the ISR, and beside it.
type placement struct{ synchronous, observers int }

// findPlacements reads the topics' placements from an answer. One that can't be parsed has no observers.
func findPlacements(resp *kmsg.DescribeConfigsResponse) map[string]placement {
	out := map[string]placement{}
	for _, r := range resp.Resources {
		for _, c := range r.Configs {
			if r.ResourceType == kmsg.ConfigResourceTypeTopic && c.Name == placementConfig && c.Value != nil {
				out[r.ResourceName] = parsePlacement(*c.Value)
			}
		}
	}

	return out
}

func parsePlacement(text string) (p placement) {
	var in struct{ Replicas, Observers []struct{ Count int } }
	if json.Unmarshal([]byte(text), &in) != nil {
		return p
	}

	for _, r := range in.Replicas {
		p.synchronous += r.Count
	}

	for _, o := range in.Observers {
		p.observers += o.Count
	}

	return p
}

// dropObservers returns a partition's replicas without its observers. They are listed last, but
// trade roles with other replicas in a failover, so only their number is relied on. One that is
// offline stays: its broker is missed.
func (pl placement) dropObservers(p diagnose.FaultyPartition, topo *cluster.Topology) []int32 {
	if p.Leader < 0 || pl.synchronous <= 0 || pl.observers <= 0 {
		return p.Replicas
	}

	kept := slices.Clone(p.Replicas)
	spare := min(pl.observers, len(p.Replicas)-pl.synchronous)
	for i, id := range slices.Backward(p.Replicas) {
		if spare <= 0 || slices.Contains(p.InSync, id) {
			continue
		}
		if spare--; topo.HasBroker(id) && !slices.Contains(p.Offline, id) {
			kept = slices.Delete(kept, i, i+1)
		}
	}

	return kept
}
