package lookup

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

var (
	now  = time.Date(2026, 3, 4, 3, 10, 0, 0, time.UTC)
	read = diagnose.Reading{Status: diagnose.StatusOK, AsOf: now}
)

// newCluster has three brokers that are its controllers too, and one topic with three replicas, of which two must be in sync.
func newCluster(target diagnose.Target) diagnose.Evidence {
	e := diagnose.Evidence{At: now, WindowSeconds: 600, Target: target, TargetReading: read, GroupsReading: read, Overview: &diagnose.Overview{SettingsReading: read}}
	e.Cluster.Reading = read
	e.Basics.Controllers = diagnose.Controllers{Reading: read, Quorum: true, Leader: 1}

	for id := int32(1); id <= 3; id++ {
		e.Brokers = append(e.Brokers, diagnose.Broker{ID: id, Leading: new(1)})
		e.Basics.Controllers.Voters = append(e.Basics.Controllers.Voters, diagnose.Voter{ID: id, CaughtUp: now})
		e.Overview.Replicas = append(e.Overview.Replicas, diagnose.FaultyPartition{
			TopicPartition: diagnose.TopicPartition{Topic: "orders", Partition: id - 1},
			Leader:         id, Replicas: []int32{1, 2, 3}, InSync: []int32{1, 2, 3}, MinInSync: 2,
		})
	}

	return e
}

func spell(m richtext.Message) string {
	lines := []string{m.Title.String(), m.Summary.String()}
	for _, detail := range m.Details {
		lines = append(lines, detail.Title)
		for _, line := range detail.Lines {
			lines = append(lines, line.String())
		}
	}
	return strings.Join(lines, "\n")
}

func ask(e diagnose.Evidence, q question.Question) (string, Outcome) {
	isPrivate := func(subject diagnose.Subject) bool { return subject.Name == "salaries" }
	message, outcome := Answer(e, []question.Question{q}, Place{MostLines: 25, IsHidden: isPrivate})
	return spell(message), outcome
}

// wantAnswer checks that the answer begins with the first part, has the others, and names nothing private.
func wantAnswer(t *testing.T, got string, parts ...string) {
	t.Helper()

	if !strings.HasPrefix(got, parts[0]) || strings.Contains(got, "salaries") {
		t.Errorf("want %q first:\n%s", parts[0], got)
	}
	for _, part := range parts[1:] {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing in\n%s", part, got)
		}
	}
}

func TestWhatARestartWouldBreak(t *testing.T) {
	const (
		clear  = "I see nothing that a restart of broker 2 would break"
		unsure = "I can't tell whether it is safe to restart broker 2"
		harm   = "Not without harm: if broker 2 stops now, "
	)

	for name, c := range map[string]struct {
		change  func(*diagnose.Evidence)
		outcome Outcome
		want    []string
	}{
		"healthy": {func(*diagnose.Evidence) {}, Answered, []string{clear, "3 partitions", "3 of 3 voters keep up", "2 would be left", "I couldn't see"}},
		"a single replica": {func(e *diagnose.Evidence) {
			e.Overview.Replicas[1].Replicas, e.Overview.Replicas[1].InSync = []int32{2}, []int32{2}
		}, Harmful, []string{harm + "1 partition goes offline", "orders: partition 1 · replication factor 1"}},
		"another replica is behind": {func(e *diagnose.Evidence) {
			e.Overview.Replicas[0].InSync = []int32{1, 2}
		}, Harmful, []string{harm + "1 partition is below min.insync.replicas"}},
		"its own replica is behind": {func(e *diagnose.Evidence) {
			e.Overview.Replicas[0].InSync = []int32{1, 3}
		}, Answered, []string{clear}},
		"one in-sync replica is enough": {func(e *diagnose.Evidence) {
			e.Overview.Replicas[0].InSync, e.Overview.Replicas[0].MinInSync = []int32{1, 2}, 1
		}, Answered, []string{clear, "1 partition would go on with a single in-sync replica"}},
		"a broker has just died": {func(e *diagnose.Evidence) {
			e.Basics.Silent = []diagnose.SilentBroker{{ID: 3}}
		}, Harmful, []string{harm + "3 partitions are below min.insync.replicas and the controllers lose their quorum", "Broker 3 doesn't answer me"}},
		"a controller died ten seconds ago": {func(e *diagnose.Evidence) {
			e.Basics.Controllers.Voters[2].CaughtUp = now.Add(-10 * time.Second)
		}, Harmful, []string{harm + "the controllers lose their quorum", "2 of 3 voters keep up"}},
		"no right to read settings": {func(e *diagnose.Evidence) {
			e.Overview.Replicas[0].MinInSync = 0
			e.Overview.SettingsReading = diagnose.Reading{Status: diagnose.StatusForbidden, Hint: "it needs DescribeConfigs"}
		}, Unseen, []string{unsure, "min.insync.replicas of 1 partition", "DescribeConfigs"}},
		"no controller answers": {func(e *diagnose.Evidence) {
			e.Basics.Controllers = diagnose.Controllers{Reading: diagnose.Reading{Status: diagnose.StatusTimeout}, Quorum: true, Leader: -1}
		}, Unseen, []string{unsure, "an active controller"}},
		"ZooKeeper": {func(e *diagnose.Evidence) {
			e.Basics.Controllers = diagnose.Controllers{Reading: read, Leader: 1}
		}, Answered, []string{clear, "ZooKeeper"}},
		"a private topic": {func(e *diagnose.Evidence) {
			e.Overview.Replicas[1].Topic, e.Overview.Replicas[1].InSync = "salaries", []int32{2}
		}, Harmful, []string{harm + "1 partition goes offline", "1 partition of private teams' topics"}},
		"it is down": {func(e *diagnose.Evidence) {
			e.Basics.Absent = []diagnose.AbsentBroker{{ID: 2}}
		}, Answered, []string{"Broker 2 is down already"}},
		"Kafka is down": {func(e *diagnose.Evidence) {
			e.Overview, e.Cluster.Reading = nil, diagnose.Reading{Status: diagnose.StatusUnreachable}
		}, Unseen, []string{"I can't tell: I couldn't read Kafka"}},
	} {
		t.Run(name, func(t *testing.T) {
			e := newCluster(diagnose.Target{Broker: new(int32(2))})
			c.change(&e)

			got, outcome := ask(e, question.Question{Kind: question.SafeRestart})
			if wantAnswer(t, got, c.want...); outcome != c.outcome {
				t.Errorf("the outcome is %d, want %d", outcome, c.outcome)
			}
		})
	}
}

func TestARestartOfSeveralNodes(t *testing.T) {
	controller := diagnose.Remedy{Action: diagnose.RemedyRestartController}

	for want, q := range map[string]question.Question{
		"I see nothing that restarting the brokers one at a time would break":                            {},
		"Not without harm: if brokers 2 and 3 stop together, 3 partitions are below min.insync.replicas": {Together: []int32{2, 3}},
		"Not without harm: if brokers 1, 2 and 3 stop together, 3 partitions go offline":                 {AllAtOnce: true},
		"There is no broker 7": {Together: []int32{2, 7}},
		"I see nothing that a restart of controller 1 would break": {Remedy: controller},
	} {
		q.Kind = question.SafeRestart

		got, _ := ask(newCluster(diagnose.Target{}), q)
		wantAnswer(t, got, want)
	}
}

func newGroup(id string, members ...diagnose.Member) diagnose.Group {
	return diagnose.Group{
		Reading: read, ID: id, Protocol: "classic", ProtocolType: "consumer", Coordinator: 1,
		Snapshots: []diagnose.GroupSnapshot{{At: now, State: "Stable", Assignor: "range", Members: members}},
	}
}

func newMember(client, host string, partition int32) diagnose.Member {
	return diagnose.Member{ID: client + "-id", ClientID: client, Host: host, Partitions: []diagnose.TopicPartition{{Topic: "orders", Partition: partition}}}
}

func TestWhoHasAPartition(t *testing.T) {
	e := newCluster(diagnose.Target{Topic: "orders"})
	e.Groups = []diagnose.Group{
		newGroup("billing", newMember("billing-a", "/10.0.0.1", 0), newMember("billing-b", "/10.0.0.2", 1)),
		newGroup("salaries", newMember("pay-a", "/10.0.0.3", 1)),
	}
	e.Overview.Groups = []diagnose.ListedGroup{{ID: "billing"}, {ID: "salaries"}}
	e.PodList = []diagnose.Pod{{Name: "billing-7f8b9c6d5-x2x9z", IP: "10.0.0.2", LastSeen: now}}

	got, _ := ask(e, question.Question{Kind: question.Holder, Partition: new(int32(1))})
	wantAnswer(t, got, "billing-b on 10.0.0.2, pod billing-7f8b9c6d5-x2x9z (group billing) has orders-1", "Private teams' groups are left out")

	e.Overview.Topics = []diagnose.ListedTopic{{Name: "orders", Partitions: 3}}
	got, _ = ask(e, question.Question{Kind: question.Holder, Partition: new(int32(3))})
	wantAnswer(t, got, "Topic orders has no partition 3")

	e.Groups[0].Snapshots[0] = diagnose.GroupSnapshot{At: now, State: "PreparingRebalance", Members: []diagnose.Member{{ID: "a"}}}
	got, _ = ask(e, question.Question{Kind: question.Holder, Partition: new(int32(1))})
	wantAnswer(t, got, "I see no consumer that has orders-1", "Group billing is rebalancing")
}

func TestTimeoutsAreNeverAssumed(t *testing.T) {
	e := newCluster(diagnose.Target{Group: "billing"})
	e.Groups = []diagnose.Group{newGroup("billing", newMember("consumer-billing-1", "/10.0.0.1", 0))}
	e.Groups[0].History.Reading = diagnose.Reading{Status: diagnose.StatusForbidden, Hint: "it needs Read on the topic"}

	got, outcome := ask(e, question.Question{Kind: question.Timeouts})
	wantAnswer(t, got, "Group billing has a session.timeout.ms that I can't see", "It needs Read", "runs Java", "classic protocol")
	if outcome != Unseen {
		t.Errorf("the outcome is %d", outcome)
	}

	recorded := diagnose.RecordMember{ID: "consumer-billing-1-id", SessionTimeoutMS: 10000, RebalanceTimeoutMS: 60000}
	e.Groups[0].History = diagnose.GroupHistory{Reading: read, Records: []diagnose.GroupRecord{{At: now.Add(-time.Hour), Members: []diagnose.RecordMember{recorded}}}}

	got, _ = ask(e, question.Question{Kind: question.Value, Remedy: diagnose.Remedy{Setting: "max.poll.interval.ms"}})
	wantAnswer(t, got, "Group billing has session.timeout.ms=10000 and max.poll.interval.ms=60000")
}

func TestWhichGroupsUseTheClassicProtocol(t *testing.T) {
	e := newCluster(diagnose.Target{})
	e.Overview.Groups = []diagnose.ListedGroup{
		{ID: "audit", ProtocolType: "consumer"},
		{ID: "billing", ProtocolType: "consumer", Protocol: "consumer"},
		{ID: "connect-cluster", ProtocolType: "connect", Protocol: "classic"},
		{ID: "orders", ProtocolType: "consumer", Protocol: "consumer", ClassicMembers: 1},
		{ID: "salaries", ProtocolType: "consumer", Protocol: "classic"},
	}

	got, _ := ask(e, question.Question{Kind: question.Protocol})
	wantAnswer(t, got, "Of 3 groups of consumers, 2 still use the classic protocol", "lint --to-consumer-protocol",
		"On the classic protocol\naudit: ", "1 classic member", "On the consumer protocol\nbilling: ")

	e.GroupsReading = diagnose.Reading{Status: diagnose.StatusTimeout}
	got, _ = ask(e, question.Question{Kind: question.Protocol})
	wantAnswer(t, got, "I can't tell: I couldn't read the groups")
}

func TestHowFullTheDisksAre(t *testing.T) {
	for want, disks := range map[string][]diagnose.Disk{
		"The fullest disk, of broker 2, is 90 % full": {{Broker: 1, Total: 100e9, Usable: 50e9}, {Broker: 2, Total: 100e9, Usable: 10e9}},
		"A disk of broker 1 has failed":               {{Broker: 1, Failed: true, Total: -1}, {Broker: 2, Total: 100e9, Usable: 10e9}},
		"I can't tell how full the disks are":         {{Broker: 1, Total: -1, Usable: -1}},
		"I can't tell: I couldn't read the disks":     nil,
	} {
		e := newCluster(diagnose.Target{})
		e.Basics.Disks, e.Basics.DisksReading = disks, read

		got, _ := ask(e, question.Question{Kind: question.Disks})
		wantAnswer(t, got, want)
	}
}

func TestWhetherABrokerRestarted(t *testing.T) {
	for _, c := range []struct {
		scraped, since time.Duration
		want           string
	}{
		{time.Minute, 0, "Broker 1 last started 3 hours ago"},
		{time.Minute, 9 * time.Hour, "Broker 1 restarted in that span"},
		{time.Minute, 2 * time.Hour, "Broker 1 didn't restart in that span"},
		{time.Hour, 2 * time.Hour, "I can't tell whether broker 1 restarted"},
	} {
		e := newCluster(diagnose.Target{Broker: new(int32(1))})
		started := []diagnose.Sample{{T: now.Add(-c.scraped), V: float64(now.Add(-3 * time.Hour).Unix())}}
		e.Brokers[0].Signals = map[diagnose.Signal]diagnose.Metric{diagnose.SignalProcessStart: {Reading: read, Series: []diagnose.Series{{Samples: started}}}}

		q := question.Question{Kind: question.Started}
		if c.since > 0 {
			q.From = now.Add(-c.since)
		}

		got, _ := ask(e, q)
		wantAnswer(t, got, c.want)
	}
}

func BenchmarkRestart(b *testing.B) {
	for _, partitions := range []int{1000, 100_000} {
		e := newCluster(diagnose.Target{Broker: new(int32(2))})
		for i := range partitions {
			e.Overview.Replicas = append(e.Overview.Replicas, diagnose.FaultyPartition{
				TopicPartition: diagnose.TopicPartition{Topic: fmt.Sprint("topic-", i/10), Partition: int32(i % 10)},
				Leader:         1, Replicas: []int32{1, 2}, InSync: []int32{1, 2}, MinInSync: 2,
			})
		}

		b.Run(fmt.Sprint(partitions), func(b *testing.B) {
			for b.Loop() {
				ask(e, question.Question{Kind: question.SafeRestart})
			}
		})
	}
}
