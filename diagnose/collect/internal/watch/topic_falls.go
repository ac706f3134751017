package watch

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
)

// ListTopicEnds returns the samples of some topics; none without a watcher.
func (w *Watcher) ListTopicEnds(topics []string) map[string][]diagnose.Sample {
	all := map[string][]diagnose.Sample{}
	if w != nil {
		w.topics.with(func(t *topicwatch.Watch) {
			for _, name := range topics {
				all[name] = t.ListEnds(name, w.cfg.Now())
			}
		})
	}

	return all
}

// judgeFalls looks up the days before each fall that has lasted, and reports those without a precedent.
func (w *Watcher) judgeFalls(ctx context.Context, wanted func(topic string) topicwatch.Interest) {
	var falls map[string]topicwatch.Fall
	w.topics.with(func(t *topicwatch.Watch) { falls = t.TakeFalls(w.cfg.Now(), wanted) })
	var days, weeks map[string][]diagnose.Sample

	if len(falls) > 0 {
		days, weeks = w.readers.Prober.OpenLogs(ctx, w.Topology(), slices.Collect(maps.Keys(falls))).ReadPrecedents(ctx, falls)
	}
	if missed := len(falls) - len(days); missed > 0 {
		w.log.Warn("the past of topics whose writes fell could not be looked up", "topics", missed)
	}

	w.topics.with(func(t *topicwatch.Watch) {
		for name, day := range days {
			t.LearnPrecedent(name, falls[name], falls[name].Compare(day, weeks[name]))
		}
		t.DecideFalls(w.cfg.Now(), wanted)
	})
}

// FallenTopic is one that has readers, and whose writes have been under a quarter for 10 minutes, unlike on the days before.
type FallenTopic struct {
	diagnose.FallenTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// FallenTopics returns those that aren't ignored, by name. There are none without [Config.WatchTopics].
func (w *Watcher) FallenTopics() (all []FallenTopic) {
	var falls []topicwatch.ReportedFall
	w.topics.with(func(t *topicwatch.Watch) { falls = t.ListFallen(w.cfg.Now()) })
	for _, f := range falls {
		if !w.IsTopicIgnored(f.Topic) {
			all = append(all, FallenTopic{diagnose.FallenTopic{Topic: f.Topic, Since: f.At, Before: f.Before, Now: f.After}, f.Found, f.Read})
		}
	}

	return all
}

// addFall puts a reported fall where it belongs by the latest samples.
func addFall(out *diagnose.Silence, t *topicwatch.Watch, f diagnose.FallenTopic, now time.Time) {
	state, rate := t.CheckFall(f.Topic, topicwatch.Fall{At: f.Since, Before: f.Before}, now)
	switch f.Now = rate; state {
	case topicwatch.Fallen:
		out.Fallen = append(out.Fallen, f)
	case topicwatch.Settled:
		out.Settled = append(out.Settled, f)
	case topicwatch.Written:
		out.Written = append(out.Written, f.Topic)
	default:
		out.Unread = append(out.Unread, f.Topic)
	}
}

func nameFallen(all []diagnose.FallenTopic) (names []string) {
	for _, f := range all {
		names = append(names, f.Topic)
	}
	return names
}
