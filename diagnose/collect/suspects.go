package collect

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch"
)

// Suspect is a group that the watcher's samples don't clear. Only a diagnosis tells whether it is
// in trouble.
type Suspect struct {
	Group string
	// Sign and Urgency are the worst by the samples; empty where only its members changed.
	Sign    diagnose.SignKind
	Urgency diagnose.Urgency
	// Stopped says that the samples leave no doubt of it, so that [Runner.Recall] answers.
	Stopped bool
	// Changed is when its members last changed, or its offsets went back.
	Changed time.Time
	// CalmUntil is set where only a lost member stands out. Until then its members had been the same for all of a
	// diagnosis's window.
	CalmUntil time.Time
}

// Suspicion is what the watcher finds worth a diagnosis.
type Suspicion struct {
	// Since is when the watch began, zero before Kafka has answered.
	Since  time.Time
	Groups []Suspect
	// Cluster says that brokers, partitions, controllers or disks stand out.
	Cluster bool
	// ClusterChanged is when a broker, or a partition's leader, last went or came back.
	ClusterChanged time.Time
}

// Suspects returns what stands out in the latest samples.
func (w *Watcher) Suspects() Suspicion {
	s := w.inner.Suspects()
	return Suspicion{
		Since:          s.Since,
		Groups:         convertEach(s.Groups, func(g watch.Suspect) Suspect { return Suspect(g) }),
		Cluster:        s.Cluster,
		ClusterChanged: s.ClusterChanged,
	}
}

// SilentTopic is one that has readers, was written steadily, and no longer is.
type SilentTopic struct {
	diagnose.SilentTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// SilentTopics returns those that aren't ignored, by name. There are none without [WatcherConfig.WatchTopics].
func (w *Watcher) SilentTopics() (all []SilentTopic) {
	return convertEach(w.unwrap().SilentTopics(), func(x watch.SilentTopic) SilentTopic { return SilentTopic(x) })
}

// FallenTopic is one that has readers, and whose writes have been under a quarter for 10 minutes, unlike on the days before.
type FallenTopic struct {
	diagnose.FallenTopic
	// Found is when the watcher first knew, At when it last read the topic.
	Found, At time.Time
}

// FallenTopics returns those that aren't ignored, by name. There are none without [WatcherConfig.WatchTopics].
func (w *Watcher) FallenTopics() (all []FallenTopic) {
	return convertEach(w.inner.FallenTopics(), func(x watch.FallenTopic) FallenTopic { return FallenTopic(x) })
}

// StoppedConnector is a failed or paused connector that has no group, so that no lag would show it.
type StoppedConnector struct {
	Name string
	// Paused says that it hasn't failed, Urgent that its failure leaves records where they are.
	Paused, Urgent bool
	// Since is when Connect first said so, At when it last did.
	Since, At time.Time
}

// StoppedConnectors returns those that have stood for a while, by name.
func (w *Watcher) StoppedConnectors() (all []StoppedConnector) {
	return convertEach(w.inner.StoppedConnectors(), func(x watch.StoppedConnector) StoppedConnector { return StoppedConnector(x) })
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
