package probe

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// A routine diagnosis that asks a leader where its logs start or end also names the partitions of other recently
// diagnosed groups. Their diagnoses, which mostly follow at once, then need no request.

const (
	// An end stands for the present for endShared where the group waits, and for movingEndShared where it reads:
	// there an older end would hide a lag that grows slowly.
	endShared       = 5 * time.Second
	movingEndShared = time.Second
	// startShared holds for a log's start, for whether it has records from the future, and for having no open transaction.
	startShared = 30 * time.Second

	// A request names up to maxAdded further partitions, which a diagnosis has needed within addedFor.
	maxAdded = 500
	addedFor = 90 * time.Second
)

// isUsable reports whether a known position will do for a diagnosis. It is called under the memory's lock.
type isUsable func(diagnose.TopicPartition, *knownLog, knownPosition) bool

// AskEnds asks for the logs' ends.
func (pr *Prober) AskEnds() cluster.LeaderQuestion {
	return pr.shared.shareQuestion(logEnd, pr.client.AtTimestamp(readkafka.AtEnd), pr.shared.isEndUsable)
}

func (s *sharedLogs) isEndUsable(partition diagnose.TopicPartition, log *knownLog, end knownPosition) bool {
	now := s.Now()
	_, waits := s.Memory.waiting[logReader{log, s.Group.ID}]

	switch {
	case end.offset < s.committed(partition), end.askedAt.Before(s.SampledAt):
		return false // the log would seem to have been truncated
	case s.Watched.Samples(partition, now) == nil:
		return false // its rate is measured over a few seconds
	case waits:
		return isWithin(endShared, end.askedAt, now)
	default:
		return isWithin(movingEndShared, end.askedAt, now)
	}
}

// recallStableEnds takes the log's end for the stable one where no transaction can matter, and lists the rest.
func (s *sharedLogs) recallStableEnds(
	e *LogEnds, partitions []diagnose.TopicPartition,
) (stable map[diagnose.TopicPartition]int64, unknown []diagnose.TopicPartition) {
	stable = map[diagnose.TopicPartition]int64{}

	for _, partition := range partitions {
		if s.rulesOutTransaction(e, partition) {
			stable[partition] = e.end[partition]
		} else {
			unknown = append(unknown, partition)
		}
	}

	return stable, unknown
}

// rulesOutTransaction reports whether none was open a moment ago, and a newer one can't be what holds the group: it
// keeps up, or waits far before that place.
func (s *sharedLogs) rulesOutTransaction(e *LogEnds, partition diagnose.TopicPartition) (isRuledOut bool) {
	if _, isRead := e.end[partition]; !isRead || !s.mayReuse() {
		return false
	}

	committed := s.committed(partition)
	keepsUp := e.keepsUp(partition, committed)

	s.withLog(partition, func(log *knownLog) {
		waitsFarBefore := committed >= 0 && log.positions[stableEnd].offset-committed > maxMarkers
		isRuledOut = (keepsUp || waitsFarBefore) && isWithin(startShared, log.noTransactionAt, s.Now())
	})

	return isRuledOut
}

// askStableEnds takes no stable end from the memory that lies before the log's end: it would show an open transaction.
func (pr *Prober) askStableEnds(e *LogEnds) cluster.LeaderQuestion {
	reachesEnd := func(partition diagnose.TopicPartition, _ *knownLog, stable knownPosition) bool {
		end, isRead := e.end[partition]
		return isRead && stable.offset >= end && isWithin(endShared, stable.askedAt, pr.shared.Now())
	}

	return pr.shared.shareQuestion(stableEnd, pr.client.StableEnds, reachesEnd)
}

func (pr *Prober) askStarts() cluster.LeaderQuestion {
	return pr.shared.shareQuestion(logStart, pr.client.AtTimestamp(readkafka.AtStart), pr.shared.isRecent)
}

// findPostdatedTopics returns the topics that have a record from the future.
func (pr *Prober) findPostdatedTopics(ctx context.Context, parts map[int32]map[string][]int32, now time.Time) map[string]bool {
	ask := pr.client.AtTimestamp(now.Add(clockSlack).UnixMilli())
	marks, _ := cluster.AskLeaders(ctx, parts, pr.shared.shareQuestion(futureRecord, ask, pr.shared.isRecent), cluster.PickMark)

	return topicsWithRecord(marks)
}

func (s *sharedLogs) isRecent(_ diagnose.TopicPartition, _ *knownLog, known knownPosition) bool {
	return isWithin(startShared, known.askedAt, s.Now())
}

// shareQuestion puts the memory in front of a question. Answers from the memory have offsets, and no timestamps.
func (s *sharedLogs) shareQuestion(at position, ask cluster.LeaderQuestion, usable isUsable) cluster.LeaderQuestion {
	if s == nil {
		return ask
	}

	return func(ctx context.Context, leader int32, own map[string][]int32) (*kmsg.ListOffsetsResponse, error) {
		asked := leaderPosition{leader, at}
		named := own

		if s.reuses {
			endTurn := s.Memory.awaitTurn(ctx, asked)
			defer endTurn()

			if response := s.recallPositions(at, own, usable); response != nil {
				return response, nil
			}

			named = s.addOtherPartitions(asked, own)
		}

		askedAt := s.Now()
		response, err := ask(ctx, leader, named)
		if err != nil {
			return nil, err
		}

		s.keepPositions(asked, response, askedAt)
		dropOtherPartitions(response, own)

		return response, nil
	}
}

// awaitTurn waits for the same request of another diagnosis, whose answer may do for both. It waits only briefly, so
// that a leader which hangs doesn't cost its timeout twice.
func (m *LogMemory) awaitTurn(ctx context.Context, asked leaderPosition) (endTurn func()) {
	const longestWait = 200 * time.Millisecond

	m.mu.Lock()
	if m.turns[asked] == nil {
		m.turns[asked] = make(chan struct{}, 1)
	}
	turn := m.turns[asked]
	m.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()

	select {
	case turn <- struct{}{}:
		return func() { <-turn }
	case <-ctx.Done():
		return func() {}
	}
}

// recallPositions returns nil unless the memory answers for all partitions.
func (s *sharedLogs) recallPositions(at position, own map[string][]int32, usable isUsable) *kmsg.ListOffsetsResponse {
	s.Memory.mu.Lock()
	defer s.Memory.mu.Unlock()

	response := kmsg.NewPtrListOffsetsResponse()
	for topic, numbers := range own {
		var answers []kmsg.ListOffsetsResponseTopicPartition

		for _, number := range numbers {
			partition := diagnose.TopicPartition{Topic: topic, Partition: number}

			log := s.findLog(partition)
			if log == nil || !usable(partition, log, log.positions[at]) {
				return nil
			}

			answers = append(answers, kmsg.ListOffsetsResponseTopicPartition{Partition: number, Offset: log.positions[at].offset})
		}

		response.Topics = append(response.Topics, kmsg.ListOffsetsResponseTopic{Topic: topic, Partitions: answers})
	}

	return response
}

// addOtherPartitions returns a diagnosis's own partitions at a leader, and those that others will soon ask it about.
func (s *sharedLogs) addOtherPartitions(asked leaderPosition, own map[string][]int32) map[string][]int32 {
	named := map[string][]int32{}
	for topic, numbers := range own {
		named[topic] = slices.Clone(numbers)
	}

	s.Memory.mu.Lock()
	defer s.Memory.mu.Unlock()

	now := s.Now()
	added := 0

	for partition, log := range s.Memory.logs[asked.leader] {
		if added == maxAdded {
			break
		}

		isNeeded := isWithin(addedFor, log.neededAt, now) && s.findLog(partition) == log
		isJustRead := isWithin(movingEndShared, log.positions[asked.position].askedAt, now)

		if isNeeded && !isJustRead && !slices.Contains(own[partition.Topic], partition.Partition) {
			named[partition.Topic] = append(named[partition.Topic], partition.Partition)
			added++
		}
	}

	return named
}

func (s *sharedLogs) keepPositions(asked leaderPosition, response *kmsg.ListOffsetsResponse, askedAt time.Time) {
	s.Memory.mu.Lock()
	defer s.Memory.mu.Unlock()

	for _, topic := range response.Topics {
		for _, answer := range topic.Partitions {
			partition := diagnose.TopicPartition{Topic: topic.Topic, Partition: answer.Partition}

			switch {
			case s.findLog(partition) == nil, s.Topology.Leader(partition) != asked.leader:
			case answer.ErrorCode != 0: // it has moved, is gone, or is denied now
				delete(s.Memory.logs[asked.leader], partition)
			default:
				s.Memory.keepPosition(asked, partition, knownPosition{answer.Offset, answer.LeaderEpoch, askedAt})
			}
		}
	}
}

func dropOtherPartitions(response *kmsg.ListOffsetsResponse, own map[string][]int32) {
	for i, topic := range response.Topics {
		response.Topics[i].Partitions = slices.DeleteFunc(topic.Partitions, func(answer kmsg.ListOffsetsResponseTopicPartition) bool {
			return !slices.Contains(own[topic.Topic], answer.Partition)
		})
	}
}
