//go:build long

package caches

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// These tests hold the model to what real brokers and Java consumers did.

func newStory(consumers int, events ...draw.StoryEvent) draw.Story {
	return draw.Story{
		Slots: 64, FetchEvery: 500 * time.Millisecond, Events: events,
		Groups: []draw.StoryGroup{{Name: "feed", Members: consumers, Broker: 3}},
	}
}

func restartBroker3(kind draw.StoryKind) draw.StoryEvent {
	return draw.StoryEvent{Kind: kind, Broker: 3, At: 5 * time.Minute, Lasts: time.Minute, LeadersAfter: time.Minute}
}

func sumUntil(cache truth.Cache, end time.Duration) (sum truth.CacheSecond) {
	for _, second := range cache[:end/time.Second+1] {
		sum.RestartErrors += second.RestartErrors
		sum.EvictionErrors += second.EvictionErrors
		sum.LiveEvictions += second.LiveEvictions + second.FollowerEvictions
		sum.DeadEvictions += second.DeadEvictions
		sum.Refusals += second.Refusals
	}
	return sum
}

func TestCleanRestartGivesEachConsumerOneErrorWhenTheLeadersReturn(t *testing.T) {
	run := Play(newStory(20, restartBroker3(draw.Stop)))
	cache := run.Truth.Caches[3]

	if early := sumUntil(cache, 7*time.Minute).RestartErrors; early != 0 {
		t.Errorf("%d errors before the leaders returned", early)
	}
	if sum := sumUntil(cache, draw.StoryEnd); sum != (truth.CacheSecond{RestartErrors: 20}) {
		t.Errorf("want 20 errors of the restart and nothing else, got %+v", sum)
	}

	const series = `error="FETCH_SESSION_ID_NOT_FOUND",cluster="prod",job="kafka",instance="kafka-3:9404"}`
	if page := run.ScrapeBroker(3, time.Time{}, 7*time.Minute); strings.Contains(page, series) {
		t.Errorf("the counter exists before its first error:\n%s", page)
	}
	if page := run.ScrapeBroker(3, time.Time{}, 7*time.Minute+15*time.Second); !strings.Contains(page, series+" 20\n") {
		t.Errorf("the counter isn't born with 20 errors:\n%s", page)
	}
}

func TestNeighbourHoldsTheConsumersUntilTheLeadersReturn(t *testing.T) {
	neighbour := Play(newStory(20, restartBroker3(draw.Stop))).Truth.Caches[1]

	if held := neighbour.At(6*time.Minute + 30*time.Second); held.Demand != 22 || held.OwnDemand != 2 {
		t.Errorf("want 20 consumers beside its own 2 followers, got %+v", held)
	}
	// The consumers' sessions stay, as does that of the restarted follower.
	if after := neighbour.At(8 * time.Minute); after.Demand != 2 || after.Sessions != 23 {
		t.Errorf("want 2 sessions in use and 21 dead ones, got %+v", after)
	}
}

func TestKillGivesErrorsOnlyToConsumersWithoutAFetchInFlight(t *testing.T) {
	story := newStory(20, restartBroker3(draw.Kill))
	if errors := sumUntil(Play(story).Truth.Caches[3], draw.StoryEnd).RestartErrors; errors != 0 {
		t.Errorf("consumers that always fetch got %d errors", errors)
	}

	story.FetchEvery = 20 * time.Second
	if errors := sumUntil(Play(story).Truth.Caches[3], draw.StoryEnd).RestartErrors; errors == 0 || errors == 20 {
		t.Errorf("%d of 20 slow consumers got an error; want some", errors)
	}
}

func TestOldJavaReplacesTheCacheEveryTwoMinutes(t *testing.T) {
	story := newStory(83)
	story.IsOldJava = true
	cache := Play(story).Truth.Caches[3]

	// Real brokers evicted 192 sessions in three waves, each with one error. Here two slots are the followers'.
	const end = 7*time.Minute + 30*time.Second
	sum := sumUntil(cache, end)
	if sum.LiveEvictions < 3*55 || sum.LiveEvictions > 3*64 || sum.EvictionErrors != sum.LiveEvictions {
		t.Errorf("want about 186 evictions and as many errors, got %+v", sum)
	}
	if waves := cache.CountWaves(end); waves != 3 {
		t.Errorf("%d waves, want 3", waves)
	}
}

func TestNewJavaFillsTheCacheSilently(t *testing.T) {
	cache := Play(newStory(83)).Truth.Caches[3]

	sum := sumUntil(cache, draw.StoryEnd)
	const followers = 2 // each may displace a consumer that came before it
	if sum.LiveEvictions > followers || sum.Refusals == 0 || cache.At(draw.StoryEnd).Sessions != 64 {
		t.Errorf("want a full cache that refuses and doesn't evict, got %+v", sum)
	}
}

func TestShortLivedClientsEvictOnlyDeadSessions(t *testing.T) {
	story := newStory(30, draw.StoryEvent{Kind: draw.ShortLived, Broker: 3, At: time.Minute, Count: 60})

	sum := sumUntil(Play(story).Truth.Caches[3], draw.StoryEnd)
	if sum.DeadEvictions == 0 || sum.LiveEvictions+sum.EvictionErrors > 0 {
		t.Errorf("want evictions without errors, got %+v", sum)
	}
}

func TestSeedAlwaysGivesTheSameTruth(t *testing.T) {
	if first, second := Play(draw.NewStory(6)), Play(draw.NewStory(6)); !reflect.DeepEqual(first.Truth, second.Truth) {
		t.Error("two runs of a seed differ")
	}
}
