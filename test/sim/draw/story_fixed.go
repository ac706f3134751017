package draw

import (
	"slices"
	"time"
)

// ListFixedStories returns stories that were seen on real brokers, where the bot once got them wrong.
func ListFixedStories() []Story {
	return []Story{
		writeGroupLogsError(), writeLogAlert(), writeNeighbour(), writeRestartAmidThrashing(),
		writeOneEviction(), writeNoRequestMetrics(), writeUnnamedClient(),
	}
}

func atMinute(n time.Duration) time.Duration { return StoryLeadIn + n*time.Minute }

// beginStory returns three calm brokers of Kafka 3.7, with questions about broker 3 at the given minutes.
func beginStory(name, plot string, minutes ...time.Duration) Story {
	story := Story{
		Name: name, Plot: plot, Slots: 48, IsUnsharded: true, IsOldJava: true, FetchEvery: time.Second,
		ScrapeEvery: 30 * time.Second, Alert: ByShippedAlert,
		Groups: []StoryGroup{
			{Name: spreadGroup, Members: 3},
			{Name: nameFeed(1), Members: 6, Broker: 1},
			{Name: nameFeed(2), Members: 6, Broker: 2},
			{Name: nameFeed(3), Members: 6, Broker: 3},
		},
	}
	for _, n := range minutes {
		story.Questions = append(story.Questions, askEachWay(atMinute(n), 3, nameFeed(3))...)
	}
	return story
}

// outgrowBroker3 raises the demand on broker 3 to 63 sessions.
var outgrowBroker3 = StoryEvent{Kind: Growth, Group: nameFeed(3), At: atMinute(1), Lasts: 20 * time.Second, Count: 52}

func writeGroupLogsError() Story {
	story := beginStory("group-logs-error", "a group logs the error while its broker thrashes", 8, 15, 25)
	story.Events = []StoryEvent{outgrowBroker3}
	return story
}

func writeLogAlert() Story {
	story := beginStory("log-alert", "an alert counts the error's log lines, of a roll and then of thrashing")
	story.Alert = ByLogAlert
	story.HasShippedRules = true

	growth := outgrowBroker3
	growth.At = atMinute(7)
	story.Events = []StoryEvent{
		{Kind: Stop, Broker: 1, At: atMinute(1), Lasts: 30 * time.Second, LeadersAfter: 10 * time.Second},
		{Kind: Stop, Broker: 2, At: atMinute(2), Lasts: 30 * time.Second, LeadersAfter: 10 * time.Second},
		{Kind: Stop, Broker: 3, At: atMinute(3), Lasts: 30 * time.Second, LeadersAfter: 10 * time.Second},
		growth,
	}
	return story
}

func writeNeighbour() Story {
	story := beginStory("neighbour", "broker 2 holds broker 1's consumers for two minutes, while broker 3 thrashes")
	story.Groups[1].Members = 28
	story.Groups[2].Members = 28
	story.Events = []StoryEvent{
		outgrowBroker3,
		{Kind: Stop, Broker: 1, At: atMinute(10), Lasts: 100 * time.Second, LeadersAfter: 20 * time.Second},
	}
	story.Questions = slices.Concat(
		askEachWay(atMinute(18), 2, nameFeed(2)),
		askEachWay(atMinute(19), 3, spreadGroup),
		askEachWay(atMinute(20), 2, nameFeed(2)),
	)
	return story
}

func writeRestartAmidThrashing() Story {
	story := beginStory("restart-amid-thrashing", "broker 3 restarts while it thrashes, under slow consumers", 14, 16, 18, 21)
	story.FetchEvery = 20 * time.Second
	story.Events = []StoryEvent{
		outgrowBroker3,
		{Kind: Stop, Broker: 3, At: atMinute(10), Lasts: 100 * time.Second, LeadersAfter: 20 * time.Second},
	}
	return story
}

// writeOneEviction restarts a follower of the full broker, whose new session displaces one consumer.
func writeOneEviction() Story {
	story := beginStory("one-eviction", "clients outside groups get no slot, and one session is evicted", 14, 17, 19)
	story.IsOldJava = false
	story.Groups[1].Members = 1
	story.Events = []StoryEvent{
		{Kind: Outsiders, Broker: 3, At: atMinute(1), Count: 52},
		{Kind: Stop, Broker: 1, At: atMinute(10), Lasts: 20 * time.Second, LeadersAfter: 10 * time.Second},
	}
	return story
}

func writeNoRequestMetrics() Story {
	story := beginStory("no-request-metrics", "a broker thrashes, and its exporter has no RequestMetrics", 8, 15, 25)
	story.LacksRequestMetrics = true
	story.Events = []StoryEvent{outgrowBroker3}
	return story
}

func writeUnnamedClient() Story {
	story := beginStory("unnamed-client", "a client without a name gets INVALID_FETCH_SESSION_EPOCH")
	story.Events = []StoryEvent{{Kind: Duplicates, Broker: 3, At: atMinute(1), Count: 6}}
	story.Questions = []Question{{At: atMinute(15), Way: ByBroker, Broker: 3}, {At: atMinute(25), Way: ByBroker, Broker: 3}}
	return story
}
