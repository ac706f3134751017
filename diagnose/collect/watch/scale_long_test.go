//go:build long

package watch

import (
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// What a round costs is counted, since time differs from machine to machine: the requests
// to a broker, and the allocations for a group with one member and 12 partitions.
func TestASweepOf20000Groups(t *testing.T) {
	sample.NeedsAll(t)
	const groups, partitions = 20_000, 12
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(partitions, "t"))
		fakeGroups(f, groups, partitions)
		w, err := New(Config{Cluster: "c"}, f.k, kafkatest.Quiet())
		if err != nil {
			t.Fatal(err)
		}
		w.Sample(f.Ctx()) // connections and versions are known from here on
		time.Sleep(time.Minute)
		f.Calls.Reset()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		w.Sample(f.Ctx())
		runtime.ReadMemStats(&after)
		if _, most := f.Calls.Total(); most > 10 {
			t.Errorf("%d requests to one broker, want at most 10", most)
		}
		if n := (after.Mallocs - before.Mallocs) / groups; n > 60 {
			t.Errorf("%d allocations for a group, want at most 60", n)
		}
		if len(w.groups.byID) != groups || w.groups.byID["group-19999"].lag.n != 2 || len(w.groups.byID["group-19999"].last().Members[0].Partitions) != partitions {
			t.Errorf("%d groups in the memory", len(w.groups.byID))
		}
	})
}

// fakeGroups makes the brokers answer about groups that they don't have.
func fakeGroups(f *fakeKafka, groups, partitions int) {
	assigned := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "t"}}}
	offsets := kmsg.OffsetFetchResponseGroupTopic{Topic: "t"}
	for p := range int32(partitions) {
		assigned.Topics[0].Partitions = append(assigned.Topics[0].Partitions, p)
		offsets.Partitions = append(offsets.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{Partition: p, Metadata: kmsg.StringPtr("")})
	}
	member := kmsg.DescribeGroupsResponseGroupMember{MemberID: "m", ClientID: "c", ClientHost: "/10.1.2.3", MemberAssignment: assigned.AppendTo(nil)}
	answer := func(key kmsg.Key, fill func(kmsg.Request, kmsg.Response)) {
		f.Server.ControlKey(key.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := req.ResponseKind()
			fill(req, resp)
			return resp, nil, true
		})
	}
	answer(kmsg.ListGroups, func(_ kmsg.Request, resp kmsg.Response) {
		for n := range groups {
			resp := resp.(*kmsg.ListGroupsResponse)
			resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{Group: fmt.Sprintf("group-%d", n), ProtocolType: "consumer", GroupState: "Stable", GroupType: "classic"})
		}
	})
	answer(kmsg.DescribeGroups, func(req kmsg.Request, resp kmsg.Response) {
		for _, g := range req.(*kmsg.DescribeGroupsRequest).Groups {
			resp := resp.(*kmsg.DescribeGroupsResponse)
			resp.Groups = append(resp.Groups, kmsg.DescribeGroupsResponseGroup{Group: g, State: "Stable", ProtocolType: "consumer", Members: []kmsg.DescribeGroupsResponseGroupMember{member}})
		}
	})
	answer(kmsg.OffsetFetch, func(req kmsg.Request, resp kmsg.Response) {
		for _, g := range req.(*kmsg.OffsetFetchRequest).Groups {
			resp := resp.(*kmsg.OffsetFetchResponse)
			resp.Groups = append(resp.Groups, kmsg.OffsetFetchResponseGroup{Group: g.Group, Topics: []kmsg.OffsetFetchResponseGroupTopic{offsets}})
		}
	})
}
