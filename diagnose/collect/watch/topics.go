package watch

import (
	"context"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

// lookupTimeout ends a lookup of topics' past before the next sample.
const lookupTimeout = 45 * time.Second

// watchedTopics follows the end offsets that are read for the lag anyway.
type watchedTopics struct {
	// sampled wakes [Watcher.judgeTopics].
	sampled chan struct{}

	mu    sync.Mutex
	watch topicwatch.Watch
}

// with calls a function under the topics' lock.
func (t *watchedTopics) with(do func(*topicwatch.Watch)) {
	t.mu.Lock()
	defer t.mu.Unlock()

	do(&t.watch)
}

// observe takes the end offsets that came for the partitions that were asked for.
func (t *watchedTopics) observe(at time.Time, asked []diagnose.TopicPartition, ends map[diagnose.TopicPartition]int64) {
	samples := map[string]topicwatch.Sample{}

	for _, partition := range asked {
		sample := samples[partition.Topic]

		if end, answered := ends[partition]; answered {
			for len(sample.Ends) <= int(partition.Partition) {
				sample.Ends = append(sample.Ends, -1)
			}

			sample.Ends[partition.Partition] = end
		} else {
			sample.Partial = true
		}

		samples[partition.Topic] = sample
	}

	t.with(func(watch *topicwatch.Watch) { watch.Observe(at, samples) })
}

// judgeTopics decides which topics have fallen silent, or get far fewer writes. It runs beside the rounds, which a
// lookup of the topics' past must not hold up.
func (w *Watcher) judgeTopics(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("judging the topics panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	listReadTopics := sync.OnceValue(w.listReadTopics)
	interest := func(topic string) topicwatch.Interest {
		if w.IsTopicIgnored(topic) {
			return topicwatch.Unwanted
		}

		return listReadTopics()[topic]
	}

	var questions []topicwatch.Question
	w.topics.with(func(watch *topicwatch.Watch) { questions = watch.TakeQuestions(w.cfg.Now(), interest) })

	answers := topicwatch.LookUp(questions, func(at map[string]time.Time) map[string][]topicwatch.Record {
		return w.readers.Prober.FindRecords(ctx, w.Topology(), at)
	})

	if missed := len(questions) - len(answers); missed > 0 {
		w.log.Warn("the past of silent topics could not be looked up", "topics", missed)
	}

	w.topics.with(func(watch *topicwatch.Watch) {
		watch.Learn(answers)
		watch.Decide(w.cfg.Now(), interest)
	})

	w.judgeFalls(ctx, interest)
}

// listReadTopics returns the topics that a group holds, or commits without joining. Ignored groups don't count.
func (w *Watcher) listReadTopics() map[string]topicwatch.Interest {
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.listReadTopics(now)
}

// SilentTopic is a topic that has readers, was written steadily, and no longer is.
type SilentTopic struct {
	diagnose.SilentTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// SilentTopics returns the silent topics that aren't ignored, by name. There are none without [Config.WatchTopics].
func (w *Watcher) SilentTopics() (all []SilentTopic) {
	if w == nil {
		return nil
	}

	var silences []topicwatch.Silence
	w.topics.with(func(watch *topicwatch.Watch) { silences = watch.ListSilent(w.cfg.Now()) })

	for _, silence := range silences {
		if w.IsTopicIgnored(silence.Topic) {
			continue
		}

		all = append(all, SilentTopic{
			SilentTopic: diagnose.SilentTopic{Topic: silence.Topic, Since: silence.Since},
			Found:       silence.Found,
			At:          silence.At,
		})
	}

	return all
}

// IsInUsualPause reports whether a topic has not been written after a moment, and was seen to pause like that before.
func (w *Watcher) IsInUsualPause(topic string, after time.Time) (usual bool) {
	w.topics.with(func(watch *topicwatch.Watch) { usual = watch.IsInUsualPause(topic, after) })
	return usual
}

// CheckSilence reads the ends of reported topics again. It returns how they stand, and the one to diagnose: a silent
// one, else a fallen one, else one that is unread, else one that is well. A deleted one counts only if all are.
func (w *Watcher) CheckSilence(ctx context.Context, reported diagnose.Silence) (_ *diagnose.Silence, target string) {
	names := append(nameSilent(reported.Silent), nameFallen(reported.Fallen)...)

	topo := w.Topology()
	if topo == nil {
		return &diagnose.Silence{Unread: names}, names[0]
	}

	partitions := cluster.ListPartitions(topo, names)
	ends := w.readers.readEnds(ctx, cluster.ByLeader(topo, partitions))
	w.topics.observe(w.cfg.Now(), partitions, ends)

	result := &diagnose.Silence{}

	w.topics.with(func(watch *topicwatch.Watch) {
		for _, fallen := range reported.Fallen {
			if topo.Topics[fallen.Topic] != nil {
				recheckFall(result, watch, fallen, w.cfg.Now())
			}
		}

		for _, silent := range reported.Silent {
			state := watch.Check(silent.Topic, silent.Since, w.cfg.Now())
			if topo.Topics[silent.Topic] == nil {
				continue // it was deleted
			}

			switch state {
			case topicwatch.Silent:
				result.Silent = append(result.Silent, silent)
			case topicwatch.Written:
				result.Written = append(result.Written, silent.Topic)
			default:
				result.Unread = append(result.Unread, silent.Topic)
			}
		}
	})

	worstFirst := slices.Concat(
		nameSilent(result.Silent),
		nameFallen(result.Fallen),
		result.Unread,
		nameFallen(result.Settled),
		result.Written,
		names,
	)

	return result, worstFirst[0]
}
