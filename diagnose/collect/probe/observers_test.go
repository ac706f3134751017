package probe

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestObserversAreNotMissingFromTheISR(t *testing.T) {
	const twoAndTwo = `{"version":2,"replicas":[{"count":1,"constraints":{"rack":"a"}},{"count":1,"constraints":{"rack":"b"}}],"observers":[{"count":2,"constraints":{"rack":"c"}}]}`
	all := []int32{0, 1, 2, 3}
	for _, x := range []struct {
		name, placement string
		listed, inSync  []int32
		replicas        []int32 // nil: no fault
	}{
		{"as placed", twoAndTwo, all, all[:2], nil},
		{"after a failover to the observers", twoAndTwo, all, all[2:], nil},
		{"a follower lags", twoAndTwo, all, all[:1], all[:2]},
		{"an observer is offline", twoAndTwo, all[:3], all[:2], []int32{0, 1, 3}},
		{"no placement", "", all, all[:2], all},
		{"a placement without observers", `{"replicas":[{"count":2}]}`, all, all[:2], all},
		{"a placement without replicas", `{"observers":[{"count":4}]}`, all, all[:2], all},
	} {
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1)
				f.Server.ControlKey(kmsg.DescribeConfigs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
					resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
					for _, in := range r.(*kmsg.DescribeConfigsRequest).Resources {
						out := kmsg.DescribeConfigsResponseResource{ResourceType: in.ResourceType, ResourceName: in.ResourceName}
						if slices.Contains(in.ConfigNames, placementConfig) {
							out.Configs = append(out.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: placementConfig, Value: &x.placement})
						}
						resp.Resources = append(resp.Resources, out)
					}
					return resp, nil, true
				})
				p := f.prober.ReadPartitions(f.Ctx(), kafkatest.TopologyOf(x.listed, kafkatest.MetadataPartition(0, x.inSync[0], all, x.inSync, nil)), time.Now)
				var replicas []int32
				if len(p.Faulty) > 0 {
					replicas = p.Faulty[0].Replicas
				}
				if !slices.Equal(replicas, x.replicas) || p.UnderReplicated != len(p.Faulty) {
					t.Errorf("%+v, want the replicas %v", p, x.replicas)
				}
			})
		})
	}
}
