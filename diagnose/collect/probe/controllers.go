package probe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// SrcQuorum is the source of a reading of the controllers.
const SrcQuorum = "kafka: DescribeQuorum"

// quorumTime is how long the controllers may think. A broker holds the question
// back while nobody leads, so that more patience finds out nothing.
const quorumTime = 2500 * time.Millisecond

// maxQuorumAsked bounds the brokers that are asked, one after the other, until one
// answers.
const maxQuorumAsked = 5

// Quorum is the controllers, and the brokers that follow them.
type Quorum struct {
	diagnose.Controllers
	followers []follower
}

// follower is a broker or a controller as the leader of the quorum knows it.
type follower struct {
	id    int32
	voter bool
	// caughtUp is when it last had all records, zero when unknown.
	caughtUp time.Time
	// silent says that it has stopped to ask for new ones.
	silent bool
}

// silentAfter is the time without a question from a follower that lives: it asks
// at least twice a second.
const silentAfter = 5 * time.Second

// NoQuorum says why the controllers are not known.
func NoQuorum(r diagnose.Reading) Quorum {
	return Quorum{Controllers: diagnose.Controllers{Reading: r, Leader: -1}}
}

// isKRaft says whether the brokers know a quorum. In the middle of a migration some
// do not, and Metadata still names the controller.
func isKRaft(versions map[int32]map[int16]int16) bool {
	for _, v := range versions {
		if _, known := v[kmsg.DescribeQuorum.Int16()]; !known {
			return false
		}
	}
	return true
}

// ReadControllers asks the quorum where there is one: in KRaft clusters the
// controller in Metadata is any live broker.
func (pr *Prober) ReadControllers(ctx context.Context, topo *cluster.Topology, kraft bool, now func() time.Time) Quorum {
	if !kraft {
		return Quorum{Controllers: diagnose.Controllers{Reading: readkafka.ReadingOK(cluster.SrcMetadata, topo.At), Leader: topo.Controller}}
	}

	start := now()
	ids := topo.BrokerIDs()
	p, err := pr.client.Quorum(ctx, ids[:min(maxQuorumAsked, len(ids))], quorumTime)
	at := now()
	if err != nil {
		q := NoQuorum(readkafka.WithDuration(readkafka.NewFailure(err, "Describe on the Cluster").Reading(SrcQuorum, at), start, at))
		q.Quorum = true
		return q
	}

	q := Quorum{Controllers: diagnose.Controllers{Reading: readkafka.WithDuration(readkafka.ReadingOK(SrcQuorum, at), start, at), Quorum: true, Leader: p.LeaderID}}
	q.addReplicas(p, at)

	return q
}

// Unless says that nobody knows who leads where a broker hangs: it may be the one that
// the question was passed on to. Only while all others answer is silence an answer.
func (q *Quorum) Unless(deaf map[int32]readkafka.Failure) diagnose.Controllers {
	c := q.Controllers
	for _, id := range slices.Sorted(maps.Keys(deaf)) {
		if c.Quorum && c.Status == diagnose.StatusTimeout && deaf[id].Status == diagnose.StatusTimeout {
			c.Status, c.Error = diagnose.StatusFailed, fmt.Sprintf("no answer in time, and broker %d answers nothing at all", id)
		}
	}
	return c
}

// addReplicas takes the leader's clock for zero: it may differ from the bot's.
func (q *Quorum) addReplicas(p *kmsg.DescribeQuorumResponseTopicPartition, at time.Time) {
	var clock, end int64
	for _, v := range p.CurrentVoters {
		if v.ReplicaID == p.LeaderID {
			clock = v.LastFetchTimestamp
			end = v.LogEndOffset
		}
	}

	when := func(ms int64) time.Time {
		if ms <= 0 || clock <= 0 {
			return time.Time{} // before Kafka 3.3, or never
		}
		return at.Add(-time.Duration(clock-ms) * time.Millisecond)
	}

	add := func(r kmsg.DescribeQuorumResponseTopicPartitionReplicaState, voter bool) time.Time {
		caughtUp := when(r.LastCaughtUpTimestamp)
		asked := when(r.LastFetchTimestamp)
		q.followers = append(q.followers, follower{id: r.ReplicaID, voter: voter, caughtUp: caughtUp,
			silent: (asked.IsZero() && r.LogEndOffset < end) || (!asked.IsZero() && at.Sub(asked) > silentAfter)})
		return caughtUp
	}

	for _, v := range p.CurrentVoters {
		caughtUp := add(v, true)
		q.Voters = append(q.Voters, diagnose.Voter{ID: v.ReplicaID, Behind: max(0, end-v.LogEndOffset), CaughtUp: caughtUp})
	}

	for _, o := range p.Observers {
		add(o, false)
	}
}

// DetectKRaft asks one broker that has just answered; the client remembers it.
func (pr *Prober) DetectKRaft(ctx context.Context, s *sweep.Sweep, now func() time.Time) (kraft, known bool) {
	for _, id := range s.Answered() {
		if v, err := pr.client.MaxVersions(ctx, id, now()); err == nil {
			return isKRaft(map[int32]map[int16]int16{id: v}), true
		}
	}
	return false, false
}
