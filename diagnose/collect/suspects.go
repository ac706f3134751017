package collect

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// Suspects returns what stands out in the latest samples.
func (w *Watcher) Suspects() watch.Suspicion {
	return w.inner.Suspects()
}

// SilentTopics returns those that aren't ignored, by name. There are none without [WatcherConfig.WatchTopics].
func (w *Watcher) SilentTopics() (all []watch.SilentTopic) {
	return w.unwrap().SilentTopics()
}

// FallenTopics returns those that aren't ignored, by name. There are none without [WatcherConfig.WatchTopics].
func (w *Watcher) FallenTopics() (all []watch.FallenTopic) {
	return w.inner.FallenTopics()
}

// StoppedConnectors returns those that have stood for a while, by name.
func (w *Watcher) StoppedConnectors() (all []watch.StoppedConnector) {
	return w.inner.StoppedConnectors()
}

// IsInUsualPause reports whether a topic has not been written after a moment, and was seen to pause like that before.
func (w *Watcher) IsInUsualPause(topic string, after time.Time) (usual bool) {
	return w.inner.IsInUsualPause(topic, after)
}

// IsStarved reports whether a stopped source connector explains that a topic has got nothing since a moment. One that
// stopped long before doesn't: something else has written there since.
func (w *Watcher) IsStarved(topic string, since time.Time) (starved bool) {
	return w.inner.IsStarved(topic, since)
}
