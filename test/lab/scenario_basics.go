package lab

import (
	"cmp"
	"context"
	"fmt"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// basicScenarios break what everything else stands on. The fault stays until the checks
// are over: people on call ask while the broker is dead.
func basicScenarios() []Scenario {
	return []Scenario{
		{Name: "broker-down", Class: "broker-down", MinBrokers: 3, Hows: []string{"kill", "stop"},
			Text: "one of three brokers is killed and stays down; some partitions have their only replica there; stop: it is shut down cleanly", play: playBrokerDown},
		{Name: "kafka-down", Class: "kafka-unreachable", MinBrokers: 1, Text: "all brokers are killed", play: playKafkaDown},
		{Name: "under-min-isr", Class: "under-replicated", MinBrokers: 3, Hows: []string{"slow-follower", "reassignment"},
			Text: "all brokers run, but a replica of a partition is behind, held back by a throttle that somebody forgot, and acks=all is refused; reassignment: two replicas are new and still empty", play: playUnderMinISR},
		{Name: "disk-full", Class: "disk-full", MinBrokers: 3, SmallDisk: true, Hows: []string{"full", "nearly"},
			Text: "a producer fills the disk of one broker until it ends; nearly: it pauses when 5 % are free", play: playDiskFull},
		{Name: "no-controller", Class: "controller-trouble", MinBrokers: 1, Controllers: true, Text: "two of three controllers are killed; the brokers go on", play: playNoController},
		{Name: "two-incidents", Class: "process-gone", MinBrokers: 3, Provisional: "session-timeout",
			Text: "a broker is restarted; soon after, a process of a group that began later is killed", play: playTwoIncidents},
		{Name: "empty-group", Class: "group-without-members", MinBrokers: 1, Clients: everyClient, Hows: []string{"leave", "kill"},
			Text: "the only consumer of a group ends and its producer goes on; leave: it closes cleanly; kill: it is killed", play: playEmptyGroup},
	}
}

// Counts of partitions in Truth.Observed.
const (
	withoutLeader      = "partitions_without_leader"
	underReplicatedKey = "partitions_lacking_a_copy"
)

// faultSettles is how long a fault is left alone before the checks of its end.
const faultSettles = 20 * time.Second

func playBrokerDown(ctx context.Context, r *run) error {
	victim := len(r.c.Info().Brokers)
	topic, single := r.name(r.p.Topic, "orders"), r.name("", "clicks")
	if err := r.c.CreateTopic(ctx, single, groupPartitions, 1); err != nil {
		return err
	}
	if err := r.feed(ctx, topic); err != nil {
		return err
	}
	sig := syscall.SIGKILL
	if r.p.How == "stop" {
		sig = syscall.SIGTERM
	}
	r.t.Subject.Broker, r.t.Subject.Topic = victim, single
	r.t.Parameters = map[string]any{"stop": signalName(sig), "partitions": groupPartitions + r.partitions()}
	if err := sleep(ctx, r.alone()); err != nil {
		return err
	}
	r.at(EventReady, "%d brokers; topic %s has three replicas, topic %s has one", victim, topic, single)
	r.restartBrokersLater()
	r.at(EventFault, "%s to broker %d", signalName(sig), victim)
	if err := r.c.StopBroker(ctx, victim, sig); err != nil {
		return err
	}
	if err := r.waitCount(ctx, withoutLeader); err != nil {
		return err
	}
	r.at(EventEffect, "%.0f partitions have no leader, %.0f more are under-replicated", r.t.Observed[withoutLeader], r.t.Observed[underReplicatedKey])
	return sleep(ctx, faultSettles)
}

func playKafkaDown(ctx context.Context, r *run) error {
	topic := r.name(r.p.Topic, "orders")
	if err := r.c.CreateTopic(ctx, topic, groupPartitions, 3); err != nil {
		return err
	}
	brokers := r.c.Info().Brokers
	r.t.Parameters = map[string]any{"brokers": len(brokers)}
	if err := sleep(ctx, r.alone()); err != nil {
		return err
	}
	r.at(EventReady, "all %d brokers run", len(brokers))
	r.restartBrokersLater()
	r.at(EventFault, "SIGKILL to all %d brokers", len(brokers))
	for _, b := range brokers {
		if err := r.c.StopBroker(ctx, b.ID, syscall.SIGKILL); err != nil {
			return err
		}
	}
	r.at(EventEffect, "nobody answers at %s", r.c.Info().Bootstrap)
	return sleep(ctx, faultSettles)
}

// playNoController kills two of three controllers: the third cannot be elected.
func playNoController(ctx context.Context, r *run) error {
	topic := r.name(r.p.Topic, "orders")
	if err := r.feed(ctx, topic); err != nil {
		return err
	}
	if err := sleep(ctx, r.alone()); err != nil {
		return err
	}
	all := r.c.Info().Controllers
	r.t.Parameters = map[string]any{"controllers": len(all), "killed": 2}
	r.at(EventReady, "%d controllers, the leader is %d", len(all), r.c.quorumLeader(ctx))
	r.restartBrokersLater()
	r.at(EventFault, "SIGKILL to controllers %d and %d", all[0].ID, all[1].ID)
	for _, b := range all[:2] {
		if err := r.c.StopBroker(ctx, b.ID, syscall.SIGKILL); err != nil {
			return err
		}
	}
	err := pollWithin(ctx, time.Minute, time.Second, "the controllers to have no leader", func(ctx context.Context) (bool, error) { return r.c.quorumLeader(ctx) < 0, nil })
	if err != nil {
		return err
	}
	r.at(EventEffect, "the controllers have no leader")
	return sleep(ctx, faultSettles)
}

// quorumLeader asks who leads the controllers; -1: nobody, or no answer within 3 s.
// A broker holds the question for up to a minute and answers nothing else on that
// connection meanwhile, so it has one of its own.
func (c *Cluster) quorumLeader(ctx context.Context) int32 {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.bootstrap()...), kgo.ClientID("kafka-lab"))
	if err != nil {
		return -1
	}
	defer cl.Close()
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", []kmsg.DescribeQuorumRequestTopicPartition{kmsg.NewDescribeQuorumRequestTopicPartition()}
	req.Topics = append(req.Topics, t)
	resp, err := req.RequestWith(ctx, cl)
	if err != nil || resp.ErrorCode != 0 || len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return -1
	}
	return resp.Topics[0].Partitions[0].LeaderID
}

// restartBrokersLater has the run start every broker that is down once the fault was looked at.
func (r *run) restartBrokersLater() {
	r.repair = func(ctx context.Context) error {
		if err := r.c.startDown(ctx); err != nil {
			return err
		}
		if err := r.c.PreferredElection(ctx); err != nil {
			return err
		}
		r.at(EventReturn, "all brokers are back and lead their partitions")
		return nil
	}
}

// repairFault undoes the fault, if there is one that still lasts. What failed, or was
// interrupted, is tried again at the end of the run.
func (r *run) repairFault(ctx context.Context) error {
	if r.repair == nil {
		return nil
	}
	if err := r.repair(ctx); err != nil {
		return err
	}
	r.repair = nil
	return nil
}

// waitCount waits until the brokers show at least one partition of that count.
func (r *run) waitCount(ctx context.Context, count string) error {
	return pollWithin(ctx, time.Minute, 500*time.Millisecond, count, func(ctx context.Context) (bool, error) {
		return r.countPartitions(ctx) == nil && r.t.Observed[count] > 0, nil // no answer: ask again
	})
}

func (r *run) countPartitions(ctx context.Context) error {
	topics, err := r.c.allTopics(ctx)
	if err != nil {
		return err
	}
	leaderless, lacking := 0, 0
	for _, t := range topics {
		for _, p := range t.Partitions {
			switch {
			case p.Leader < 0:
				leaderless++
			case len(p.ISR) < len(p.Replicas):
				lacking++
			}
		}
	}
	r.t.Observed[withoutLeader], r.t.Observed[underReplicatedKey] = float64(leaderless), float64(lacking)
	return nil
}

// playEmptyGroup ends the only consumer of a group. Its lag grows from then on.
func playEmptyGroup(ctx context.Context, r *run) error {
	k, err := r.startCast(ctx, "a")
	if err != nil {
		return err
	}
	m, end := r.victim(k, "a"), k.clients["a"].close
	if r.p.How == "kill" {
		end = k.clients["a"].kill
	}
	r.at(EventFault, "%s ends (%s); the producer goes on", m.ClientID, r.p.How)
	if err := end(ctx); err != nil {
		return err
	}
	if err := r.waitEmpty(ctx, k.group); err != nil {
		return err
	}
	r.at(EventEffect, "group %s has no members", k.group)
	return sleep(ctx, faultSettles)
}

func (r *run) waitEmpty(ctx context.Context, group string) error {
	return pollWithin(ctx, r.p.timeouts().session+30*time.Second, 250*time.Millisecond, fmt.Sprintf("group %s to be empty", group), func(ctx context.Context) (bool, error) {
		v := r.c.describe(ctx, r.p.Protocol, group)
		return v.State == "Empty" && len(v.Members) == 0, nil
	})
}

// playTwoIncidents restarts a broker that 20 consumers fetch from, and then kills a
// process of a group that the restart cannot have touched.
func playTwoIncidents(ctx context.Context, r *run) error {
	victim := len(r.c.Info().Brokers)
	if err := r.startBurstClients(ctx, r.name("", "clicks")); err != nil {
		return err
	}
	if err := sleep(ctx, 3*time.Second); err != nil {
		return err
	}
	r.t.Also = []Incident{{Class: "restart-burst", Broker: victim, At: now()}}
	if err := r.c.StopBroker(ctx, victim, syscall.SIGTERM); err != nil {
		return err
	}
	if err := r.c.StartBroker(ctx, victim); err != nil {
		return err
	}
	if err := r.c.PreferredElection(ctx); err != nil {
		return err
	}
	r.note("broker %d was restarted and leads again", victim)
	r.watch.end()
	r.p.Group = cmp.Or(r.p.Group, r.name("", "billing"))
	return playProcessGone(ctx, r)
}
