package collect

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

func TestAFetchSessionErrorReadsTheCaches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.New("127.0.0.1", 9092, 2)
		kafka.AddBroker()
		kafka.AddBroker()
		kafka.CreateTopic("feed", 4, 1)
		kafka.Spread("feed", 2, 3)
		kafka.AddGroup("feed-03", "feed", 1, 2, time.Now())
		kafka.AddGroup("neighbour", "feed", 1, 2, time.Now())
		runner, _ := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)

		const name = diagnose.FetchSessionIDNotFound
		group := diagnose.Target{Group: "feed-03"}
		for way, request := range map[string]diagnose.Request{
			"a group":  {Target: group, ErrorName: name},
			"a topic":  {Target: diagnose.Target{Topic: "feed"}, ErrorName: name},
			"an alert": {Target: group, Trigger: &diagnose.Trigger{ErrorName: name}},
		} {
			e := runner.Collect(t.Context(), request)

			if e.ErrorName != name || !maps.Equal(e.FetchedFrom, map[int32]int{2: 2, 3: 2}) || len(e.Brokers) != 3 {
				t.Fatalf("%s: error %q, fetched from %v, %d brokers", way, e.ErrorName, e.FetchedFrom, len(e.Brokers))
			}
			if demand := e.Brokers[1].Demand; !demand.OK() || demand.Consumers != 2 {
				t.Errorf("%s: the demand on broker 2 is %+v, want both groups' consumers", way, demand)
			}
		}
	})
}

func TestUnknownMemberIDOnABrokerReadsTheGroupsThatLostMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.New("127.0.0.1", 9092, 2)
		kafka.CreateTopic("feed", 4, 1)
		kafka.AddGroup("steady", "feed", 2, 2, time.Now())
		shrunk := kafka.AddGroup("shrunk", "feed", 2, 2, time.Now())
		runner, _ := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)
		shrunk.Leave(1)
		time.Sleep(time.Minute)

		request := diagnose.NewRequest(diagnose.Target{Broker: new(int32(1))}, 0)
		request.ErrorName = diagnose.UnknownMemberID
		e := runner.Collect(t.Context(), request)

		if len(e.Groups) != 1 || e.Groups[0].ID != "shrunk" || !e.Groups[0].History.Usable() {
			t.Errorf("the groups are %+v", e.Groups)
		}
	})
}

func TestOnlyAFetchSessionErrorMakesAGroupReadTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: 6, Topics: 20, Groups: 20, Uncompacted: 10 * time.Second}, kafkatest.Ports(6), 0)
		runner, _ := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)

		measure := func(name diagnose.ErrorName) scriptedkafka.Usage {
			kafka.TakeUsage()
			runner.Collect(t.Context(), diagnose.Request{Target: diagnose.Target{Group: kafka.Group(7).ID}, ErrorName: name})
			return kafka.TakeUsage()
		}
		measure("") // it opens the connections

		// This is what the diagnosis of one group costs, whatever else can be asked.
		most := scriptedkafka.Traffic{Requests: 43, Bytes: 12804}
		for _, name := range []diagnose.ErrorName{"", diagnose.UnknownMemberID} {
			usage := measure(name)
			if cost := usage.Sum(); cost.Requests > most.Requests || cost.Bytes > most.Bytes {
				t.Errorf("with the error %q it costs %+v, want at most %+v: %v", name, cost, most, usage)
			}
		}

		if usage := measure(diagnose.FetchSessionIDNotFound); usage[kmsg.ListGroups].Requests < 6 {
			t.Errorf("the demand needs the groups of all 6 brokers: %v", usage)
		}
	})
}
