package lost

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestPodNames(t *testing.T) {
	for text, want := range map[string][]string{
		"orders-0":                          {"orders-0"},
		"orders-7f8b9c6d5-x2x9z-consumer-1": {"orders-7f8b9c6d5-x2x9z-consumer-1", "orders-7f8b9c6d5-x2x9z"},
		"shop/orders-0":                     {"orders-0"},
		"billing@orders-12.orders.shop.svc": {"orders-12"},
		"orders":                            nil,
		"":                                  nil,
		"-0":                                nil,
		"ORDERS_0":                          nil,
		"rdkafka":                           nil,
		"consumer-orders-1":                 {"consumer-orders-1"},
	} {
		if got := diagnose.PodNames(text); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
	if got := diagnose.PodNames(string(make([]byte, 5000)), "orders-0"); len(got) != 1 {
		t.Errorf("%q", got)
	}
}

func TestMemberAddress(t *testing.T) {
	for host, want := range map[string]string{
		"/10.2.7.31": "10.2.7.31", "10.2.7.31": "10.2.7.31", "orders-0/10.2.7.31": "10.2.7.31", "/2001:db8:0:0:0:0:0:1f": "2001:db8::1f",
		"/0:0:0:0:0:ffff:a02:71f": "10.2.7.31", "/fe80:0:0:0:0:0:0:1%eth0": "fe80::1", "": "", "orders-0": "orders-0",
	} {
		if got := diagnose.MemberAddress(host); got != want {
			t.Errorf("%q: %q, want %q", host, got, want)
		}
	}
}

// A member is tied to a pod by its address, or else by a name that can't be the pod's by chance.
func TestWhichPodRanAMember(t *testing.T) {
	seen := func(p diagnose.Pod) diagnose.Pod {
		p.FirstSeen, p.LastSeen = synthetic.Ago(20*time.Minute), synthetic.T0
		return p
	}
	hashed := seen(diagnose.Pod{Namespace: "shop", Name: "orders-7f8b9c6d5-x2x9z", IP: "10.9.0.1", HostIP: "10.2.0.3"})
	ordinal := seen(diagnose.Pod{Namespace: "shop", Name: "orders-0", IP: "10.9.0.2", HostIP: "10.2.0.3"})

	for _, c := range []struct {
		name   string
		member diagnose.RecordMember
		pods   []diagnose.Pod
		want   string
	}{
		{"by address", diagnose.RecordMember{Host: "/10.9.0.2", ClientID: "orders-7f8b9c6d5-x2x9z"}, []diagnose.Pod{hashed, ordinal}, "orders-0"},
		{"by a hash in the client id", diagnose.RecordMember{Host: "/172.16.0.1", ClientID: "orders-7f8b9c6d5-x2x9z-2"}, []diagnose.Pod{hashed, ordinal}, "orders-7f8b9c6d5-x2x9z by name"},
		{"an ordinal may be the consumer's", diagnose.RecordMember{Host: "/172.16.0.1", ClientID: "orders-0"}, []diagnose.Pod{ordinal}, ""},
		{"an ordinal on its node", diagnose.RecordMember{Host: "/10.2.0.3", ClientID: "orders-0"}, []diagnose.Pod{ordinal}, "orders-0 by name"},
		{"an ordinal as instance id", diagnose.RecordMember{Host: "/172.16.0.1", InstanceID: "orders-0", ClientID: "consumer-orders-1"}, []diagnose.Pod{ordinal}, "orders-0 by name"},
		{"in two namespaces", diagnose.RecordMember{Host: "/172.16.0.1", InstanceID: "orders-0"}, []diagnose.Pod{ordinal, seen(diagnose.Pod{Namespace: "test", Name: "orders-0", IP: "10.9.0.3"})}, ""},
		{"two with the address", diagnose.RecordMember{Host: "/10.9.0.2", InstanceID: "orders-0"}, []diagnose.Pod{ordinal, seen(diagnose.Pod{Namespace: "test", Name: "x-0", IP: "10.9.0.2"})}, ""},
		{"gone before", diagnose.RecordMember{Host: "/10.9.0.1"}, []diagnose.Pod{{Name: "old", IP: "10.9.0.1", FirstSeen: synthetic.Ago(2 * time.Hour), LastSeen: synthetic.Ago(time.Hour)}}, ""},
	} {
		member := synthetic.Alice
		member.Client, member.Host, member.Instance = c.member.ClientID, c.member.Host, c.member.InstanceID

		tale := synthetic.Stalled()
		tale.Turns = []synthetic.Turn{synthetic.Settled(member, synthetic.Bob), rebalance(133, synthetic.Bob)}
		evidence := tale.Evidence()
		evidence.Pods, evidence.PodList = synthetic.Ok("prometheus"), c.pods

		pod := judgeLosses(t, evidence)[0].Pod
		if got := pod.Name + when(strings.Contains(pod.Story, "known by the name"), " by name"); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOnlyADeletedPodIsGone(t *testing.T) {
	evidence, lost := readEviction(t, "librdkafka-crash-for-good/full")

	for lastSeen, want := range map[time.Time]bool{evidence.At: false, evidence.At.Add(-podGoneAfter): true} {
		inPods := withPods(evidence, lost)
		inPods.PodList[0].LastSeen = lastSeen

		values := judgeLosses(t, inPods).ListFacts(nil)
		if isGone := slices.ContainsFunc(values, func(fact diagnose.Fact) bool { return fact.Name == "pod_gone" }); isGone != want {
			t.Errorf("last seen at %s: it is gone: %t", lastSeen, isGone)
		}
	}
}
