package watch

import (
	"context"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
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

func (t *watchedTopics) with(do func(*topicwatch.Watch)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	do(&t.watch)
}

func (t *watchedTopics) observe(at time.Time, asked []diagnose.TopicPartition, ends map[diagnose.TopicPartition]int64) {
	samples := map[string]topicwatch.Sample{}
	for _, tp := range asked {
		s := samples[tp.Topic]
		if end, answered := ends[tp]; answered {
			for len(s.Ends) <= int(tp.Partition) {
				s.Ends = append(s.Ends, -1)
			}
			s.Ends[tp.Partition] = end
		} else {
			s.Partial = true
		}

		samples[tp.Topic] = s
	}

	t.with(func(w *topicwatch.Watch) { w.Observe(at, samples) })
}

// judgeTopics runs beside the rounds, which a lookup must not hold up.
func (w *Watcher) judgeTopics(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("judging the topics panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	read := sync.OnceValue(w.listReadTopics)
	wanted := func(topic string) topicwatch.Interest {
		if w.IsTopicIgnored(topic) {
			return topicwatch.Unwanted
		}
		return read()[topic]
	}

	var questions []topicwatch.Question
	w.topics.with(func(t *topicwatch.Watch) { questions = t.TakeQuestions(w.cfg.Now(), wanted) })
	found := topicwatch.LookUp(questions, func(at map[string]time.Time) map[string][]topicwatch.Record {
		return w.readers.Prober.FindRecords(ctx, w.Topology(), at)
	})

	if missed := len(questions) - len(found); missed > 0 {
		w.log.Warn("the past of silent topics could not be looked up", "topics", missed)
	}

	w.topics.with(func(t *topicwatch.Watch) {
		t.Learn(found)
		t.Decide(w.cfg.Now(), wanted)
	})

	w.judgeFalls(ctx, wanted)
}

// listReadTopics returns those that a group which isn't ignored holds, or commits without joining.
func (w *Watcher) listReadTopics() map[string]topicwatch.Interest {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.groups.listReadTopics(now)
}

// SilentTopic is one that has readers, was written steadily, and no longer is.
type SilentTopic struct {
	diagnose.SilentTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// SilentTopics returns those that aren't ignored, by name. There are none without [Config.WatchTopics].
func (w *Watcher) SilentTopics() (all []SilentTopic) {
	if w == nil {
		return nil
	}

	var silent []topicwatch.Silence
	w.topics.with(func(t *topicwatch.Watch) { silent = t.ListSilent(w.cfg.Now()) })
	for _, s := range silent {
		if !w.IsTopicIgnored(s.Topic) {
			all = append(all, SilentTopic{diagnose.SilentTopic{Topic: s.Topic, Since: s.Since}, s.Found, s.At})
		}
	}

	return all
}

// IsInUsualPause reports whether a topic has not been written after a moment, and was seen to pause like that before.
func (w *Watcher) IsInUsualPause(topic string, after time.Time) (usual bool) {
	w.topics.with(func(t *topicwatch.Watch) { usual = t.IsInUsualPause(topic, after) })
	return usual
}

// CheckSilence reads the ends of reported topics again. It returns how they stand, and the one to diagnose: a silent
// one, else a fallen one, else one that is unread, else one that is well. A deleted one counts only if all are.
func (w *Watcher) CheckSilence(ctx context.Context, reported diagnose.Silence) (_ *diagnose.Silence, target string) {
	out := &diagnose.Silence{}
	var names []string
	for _, s := range reported.Silent {
		names = append(names, s.Topic)
	}

	names = append(names, nameFallen(reported.Fallen)...)
	topo := w.Topology()
	if topo == nil {
		return &diagnose.Silence{Unread: names}, names[0]
	}

	all := cluster.ListPartitions(topo, names)
	ends, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, all), w.readers.Client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	w.topics.observe(w.cfg.Now(), all, ends)
	var silent []string
	w.topics.with(func(t *topicwatch.Watch) {
		for _, f := range reported.Fallen {
			if topo.Topics[f.Topic] != nil {
				addFall(out, t, f, w.cfg.Now())
			}
		}

		for _, s := range reported.Silent {
			switch state := t.Check(s.Topic, s.Since, w.cfg.Now()); {
			case topo.Topics[s.Topic] == nil:
			case state == topicwatch.Silent:
				out.Silent = append(out.Silent, s)
				silent = append(silent, s.Topic)
			case state == topicwatch.Written:
				out.Written = append(out.Written, s.Topic)
			default:
				out.Unread = append(out.Unread, s.Topic)
			}
		}
	})

	return out, slices.Concat(silent, nameFallen(out.Fallen), out.Unread, nameFallen(out.Settled), out.Written, names)[0]
}
