package watch

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

// A fall is a lasting drop in the writes to a topic.

// ListTopicEnds returns the samples of some topics' end offsets; none without a watcher.
func (w *Watcher) ListTopicEnds(topics []string) map[string][]diagnose.Sample {
	ends := map[string][]diagnose.Sample{}
	if w == nil {
		return ends
	}

	w.topics.with(func(watch *topicwatch.Watch) {
		for _, name := range topics {
			ends[name] = watch.ListEnds(name, w.cfg.Now())
		}
	})

	return ends
}

// judgeFalls looks up the days before each fall that has lasted, and reports the falls without a precedent.
func (w *Watcher) judgeFalls(ctx context.Context, interest func(topic string) topicwatch.Interest) {
	var falls map[string]topicwatch.Fall
	w.topics.with(func(watch *topicwatch.Watch) { falls = watch.TakeFalls(w.cfg.Now(), interest) })

	var days, weeks map[string][]diagnose.Sample
	if len(falls) > 0 {
		topics := slices.Collect(maps.Keys(falls))
		topicLogs := w.readers.Prober.OpenLogs(ctx, w.Topology(), topics)
		days, weeks = topicLogs.ReadPrecedents(ctx, falls)
	}

	if missed := len(falls) - len(days); missed > 0 {
		w.log.Warn("the past of topics whose writes fell could not be looked up", "topics", missed)
	}

	w.topics.with(func(watch *topicwatch.Watch) {
		for name, day := range days {
			fall := falls[name]
			watch.LearnPrecedent(name, fall, fall.Compare(day, weeks[name]))
		}

		watch.DecideFalls(w.cfg.Now(), interest)
	})
}

// FallenTopic is a topic that has readers, and whose writes have been under a quarter for 10 minutes, unlike on the
// days before.
type FallenTopic struct {
	diagnose.FallenTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// FallenTopics returns the fallen topics that aren't ignored, by name. There are none without [Config.WatchTopics].
func (w *Watcher) FallenTopics() (all []FallenTopic) {
	var falls []topicwatch.ReportedFall
	w.topics.with(func(watch *topicwatch.Watch) { falls = watch.ListFallen(w.cfg.Now()) })

	for _, fall := range falls {
		if w.IsTopicIgnored(fall.Topic) {
			continue
		}

		all = append(all, FallenTopic{
			FallenTopic: diagnose.FallenTopic{Topic: fall.Topic, Since: fall.At, Before: fall.Before, Now: fall.After},
			Found:       fall.Found,
			At:          fall.Read,
		})
	}

	return all
}

// recheckFall adds a reported fall to the list of the result in which it belongs by the latest samples.
func recheckFall(result *diagnose.Silence, watch *topicwatch.Watch, fallen diagnose.FallenTopic, now time.Time) {
	fall := topicwatch.Fall{At: fallen.Since, Before: fallen.Before}
	state, rate := watch.CheckFall(fallen.Topic, fall, now)
	fallen.Now = rate

	switch state {
	case topicwatch.Fallen:
		result.Fallen = append(result.Fallen, fallen)
	case topicwatch.Settled:
		result.Settled = append(result.Settled, fallen)
	case topicwatch.Written:
		result.Written = append(result.Written, fallen.Topic)
	default:
		result.Unread = append(result.Unread, fallen.Topic)
	}
}

func nameFallen(topics []diagnose.FallenTopic) (names []string) {
	for _, fallen := range topics {
		names = append(names, fallen.Topic)
	}

	return names
}

func nameSilent(topics []diagnose.SilentTopic) (names []string) {
	for _, silent := range topics {
		names = append(names, silent.Topic)
	}

	return names
}
