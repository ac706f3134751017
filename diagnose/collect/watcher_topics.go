package collect

import (
	"context"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
)

const (
	// lookupTimeout ends a lookup of topics' past before the next sample.
	lookupTimeout = 45 * time.Second
	// lastCommitSeen is how long after a group has emptied the samples may still find its members' last commit.
	lastCommitSeen = 2 * time.Minute
	// stillReading is for how long a group without members counts as a reader after its last commit, if it has lag.
	stillReading = 15 * time.Minute
)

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

// noteEnds takes in a sweep that has read the lag.
func (w *Watcher) noteEnds(s *sweep.Sweep) {
	if s.Ends == nil {
		return
	}
	w.noteCommittedTopics(s)
	if w.topics.observe(s.EndsAt, s.EndsAsked, s.Ends); !w.cfg.WatchTopics {
		return
	}
	select {
	case w.topics.sampled <- struct{}{}:
	default:
	}
}

func (w *Watcher) noteCommittedTopics(s *sweep.Sweep) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.groups.noteCommittedTopics(s)
}

func (gs *watchedGroups) noteCommittedTopics(s *sweep.Sweep) {
	committed := map[string][]string{}
	for id, r := range gs.rings {
		if !r.readsWithoutJoining(s.EndsAt) {
			continue
		}
		committed[id] = gs.committedTopics[id]
		if g := s.Groups[id]; g != nil && len(g.Commits) > 0 {
			topics := map[string]bool{}
			for _, c := range g.Commits {
				topics[c.Topic] = true
			}
			committed[id] = slices.Collect(maps.Keys(topics))
		}
	}
	gs.committedTopics = committed
}

// readsWithoutJoining reports whether its offsets have moved while it had no members, and it hasn't been left behind since.
func (r *groupRing) readsWithoutJoining(now time.Time) bool {
	last := r.last()
	return last != nil && len(last.Members) == 0 && r.advances > 0 && r.read.Sub(last.At) > lastCommitSeen && (r.health == nil || now.Sub(r.read) < stillReading)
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
		if w.isTopicIgnored(topic) {
			return topicwatch.Unwanted
		}
		return read()[topic]
	}
	var questions []topicwatch.Question
	w.topics.with(func(t *topicwatch.Watch) { questions = t.TakeQuestions(w.cfg.Now(), wanted) })
	found := topicwatch.LookUp(questions, func(at map[string]time.Time) map[string][]topicwatch.Record {
		return w.k.prober.FindRecords(ctx, w.topology(), at)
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

func (gs *watchedGroups) listReadTopics(now time.Time) map[string]topicwatch.Interest {
	read := map[string]topicwatch.Interest{}
	topo := gs.brokers.lastTopo
	exists := func(topic string) bool { return topo != nil && topo.Topics[topic] != nil }
	for id, r := range gs.rings {
		if gs.overrides.isIgnored(id, now) {
			continue
		}
		if r.hasMembers() {
			for _, topic := range r.listLastTopics() {
				read[topic] = max(read[topic], topicwatch.Read)
			}
		}
		for _, topic := range gs.committedTopics[id] {
			read[topic] = max(read[topic], topicwatch.Read)
			if stated := gs.overrides.groups.match(id).Kind; readers.Of(stated).Standby || stated == "" && slices.ContainsFunc(readers.ListCheckpointTopics(topic), exists) {
				read[topic] = topicwatch.Mirrored
			}
		}
	}
	return read
}

func (w *Watcher) isTopicIgnored(topic string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.overrides.isTopicIgnored(topic, w.cfg.Now())
}

func (o *overrides) isTopicIgnored(topic string, now time.Time) bool {
	return o.topics.match(topic).Ignore || o.topicLessons[topic].Ignores(now)
}

// SilentTopic is one that has readers, was written steadily, and no longer is.
type SilentTopic struct {
	diagnose.SilentTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// SilentTopics returns those that aren't ignored, by name. There are none without [WatcherConfig.WatchTopics].
func (w *Watcher) SilentTopics() (all []SilentTopic) {
	if w == nil {
		return nil
	}
	var silent []topicwatch.Silence
	w.topics.with(func(t *topicwatch.Watch) { silent = t.ListSilent(w.cfg.Now()) })
	for _, s := range silent {
		if !w.isTopicIgnored(s.Topic) {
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

// checkSilence reads the ends of reported topics again. It returns how they stand, and the one to diagnose: a silent
// one, else a fallen one, else one that is unread, else one that is well. A deleted one counts only if all are.
func (w *Watcher) checkSilence(ctx context.Context, reported diagnose.Silence) (_ *diagnose.Silence, target string) {
	out := &diagnose.Silence{}
	var names []string
	for _, s := range reported.Silent {
		names = append(names, s.Topic)
	}
	names = append(names, nameFallen(reported.Fallen)...)
	topo := w.topology()
	if topo == nil {
		return &diagnose.Silence{Unread: names}, names[0]
	}
	all := cluster.ListPartitions(topo, names)
	ends, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, all), w.k.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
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
				out.Silent, silent = append(out.Silent, s), append(silent, s.Topic)
			case state == topicwatch.Written:
				out.Written = append(out.Written, s.Topic)
			default:
				out.Unread = append(out.Unread, s.Topic)
			}
		}
	})
	return out, slices.Concat(silent, nameFallen(out.Fallen), out.Unread, nameFallen(out.Settled), out.Written, names)[0]
}
