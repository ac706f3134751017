package synthetic

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Churn is a group of any size that loses a fifth of its members every two minutes, five times over. They are
// back 10 s later. Each member has one partition; the session timeout is 45 s, and the poll limit 90 s.
type Churn struct {
	Name string
	// Silence is for how long a member commits nothing before it is dropped.
	Silence time.Duration
	// SameVictims says that each round hits the same members, NewHosts that they return on other hosts.
	SameVictims, NewHosts bool
	// SendsLeave and UsesOldID say what the coordinator counts of each loss.
	SendsLeave, UsesOldID       bool
	OneClientID, Static, KIP848 bool
}

const (
	churnRounds  = 5
	churnAbsence = 10 * time.Second
)

func churnDropAt(round int) time.Time {
	return Ago(9 * time.Minute).Add(time.Duration(round) * 2 * time.Minute)
}

// Evidence is what a server sees of the group, with all of its commits.
func (c Churn) Evidence(size int) diagnose.Evidence {
	tale := Stalled()
	tale.Events = c.countRequests(size)
	evidence := tale.Evidence()

	group := &evidence.Groups[0]
	group.Snapshots = nil
	group.History.Records = nil
	group.History.Commits = nil
	group.Progress = diagnose.Progress{Reading: Ok("kafka: ListOffsets"), Since: Ago(12 * time.Minute)}
	if c.KIP848 {
		group.Protocol = "consumer"
	}

	c.addRebalance(group, size, Ago(time.Hour))
	for round := range churnRounds {
		c.addRebalance(group, size, churnDropAt(round))
		c.addRebalance(group, size, churnDropAt(round).Add(churnAbsence))
	}

	for consumer := range size {
		c.addCommits(group, consumer)
	}

	tale.watcher(&evidence, *group)
	return evidence.Sorted()
}

func (c Churn) countRequests(size int) map[diagnose.Signal][]Event {
	events := map[diagnose.Signal][]Event{}
	for round := range churnRounds {
		victims := Event{At: churnDropAt(round), N: float64(size / churnRounds)}
		if c.SendsLeave {
			events[diagnose.SignalLeaveRequests] = append(events[diagnose.SignalLeaveRequests], victims)
		}

		if c.UsesOldID {
			victims.At = victims.At.Add(churnAbsence / 2)
			events[diagnose.SignalHeartbeat25] = append(events[diagnose.SignalHeartbeat25], victims)
		}
	}

	return events
}

// countDrops counts how often a consumer was dropped up to a moment.
func (c Churn) countDrops(consumer int, by time.Time) (drops int) {
	for round := range churnRounds {
		isVictim := consumer%churnRounds == round
		if c.SameVictims {
			isVictim = consumer%churnRounds == 0
		}

		if isVictim && !churnDropAt(round).After(by) {
			drops++
		}
	}

	return drops
}

func (c Churn) newMember(consumer int, at time.Time) diagnose.RecordMember {
	life := c.countDrops(consumer, at)
	subnet := 0
	if c.NewHosts {
		subnet = life
	}

	member := diagnose.RecordMember{
		ID:                 fmt.Sprintf("orders-%d-%d", consumer, life),
		ClientID:           fmt.Sprintf("orders-%d", consumer),
		Host:               fmt.Sprintf("/10.%d.%d.%d", subnet, consumer/250, consumer%250),
		SessionTimeoutMS:   45_000,
		RebalanceTimeoutMS: 90_000,
		Partitions:         []diagnose.TopicPartition{{Topic: "orders", Partition: int32(consumer)}},
	}

	if c.Static {
		member.InstanceID = member.ClientID
	}
	if c.OneClientID {
		member.ClientID = "orders"
	}

	return member
}

func (c Churn) addRebalance(group *diagnose.Group, size int, at time.Time) {
	record := diagnose.GroupRecord{At: at, StateAt: at, Generation: int32(10 + len(group.Snapshots)), Assignor: "range"}
	snapshot := diagnose.GroupSnapshot{At: at.Add(2 * time.Second), Until: T0, State: "Stable", Epoch: -1}
	if c.KIP848 {
		record.Protocol = "consumer"
		snapshot.Epoch = record.Generation
	}

	for consumer := range size {
		if c.countDrops(consumer, at) > c.countDrops(consumer, at.Add(-churnAbsence)) {
			continue
		}

		m := c.newMember(consumer, at)
		record.Members = append(record.Members, m)
		snapshot.Members = append(snapshot.Members, diagnose.Member{
			ID: m.ID, InstanceID: m.InstanceID, ClientID: m.ClientID, Host: m.Host, Partitions: m.Partitions, Epoch: snapshot.Epoch,
		})
	}

	if n := len(group.Snapshots); n > 0 {
		group.Snapshots[n-1].Until = at.Add(-2 * time.Second)
	}

	group.Snapshots = append(group.Snapshots, snapshot)
	group.History.Records = append(group.History.Records, record)
}

// addCommits lets a consumer commit every 10 s at its own phase, while its partition gets a record a second.
func (c Churn) addCommits(group *diagnose.Group, consumer int) {
	start := group.Progress.Since
	phase := time.Duration(consumer%9973) * time.Millisecond
	owner := c.newMember(consumer, T0)
	end := int64(T0.Sub(start).Seconds())

	var last diagnose.Commit
	for at := start.Add(phase); at.Before(T0); at = at.Add(10 * time.Second) {
		isAtWork := c.countDrops(consumer, at.Add(c.Silence)) == c.countDrops(consumer, at.Add(-churnAbsence))
		if isAtWork {
			last = diagnose.Commit{At: at, TopicPartition: owner.Partitions[0], Offset: int64(at.Sub(start).Seconds())}
			group.History.Commits = append(group.History.Commits, last)
		}
	}

	group.Progress.Partitions = append(group.Progress.Partitions, diagnose.PartitionProgress{
		TopicPartition: last.TopicPartition, Leader: 1, Owner: owner.ID,
		End: end, Stable: end, Ends: []diagnose.Sample{{T: start}, {T: T0, V: float64(end)}},
		Committed: last.Offset, CommitAt: last.At, Still: last.At, Oldest: last.At,
	})
}
