//go:build long

package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/caches"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	raiseStep    = "Next: set max.incremental.fetch.session.cache.slots=1000 (now 48)."
	thrashCard   = "🟡 Broker 3's fetch session cache is thrashing\n" + raiseStep + "\n· playbook: cache thrash"
	greenCard    = "🟢 No problem found"
	restartCard  = "🟢 Broker 1 restarted\nDon't enlarge the cache.\n· playbook: restart burst"
	neighbourNow = "🟡 Broker 2 evicts fetch sessions\n" + raiseStep + "\n· playbook: cache thrash"
)

// playNeighbour returns a story in which broker 3 thrashes from 00:11 on, and broker 2 holds broker 1's consumers
// from 00:20 to 00:22.
func playNeighbour() truth.Story {
	stories := draw.ListFixedStories()
	story := stories[slices.IndexFunc(stories, func(s draw.Story) bool { return s.Name == "neighbour" })]
	story.Questions = nil
	return caches.Play(story).Truth
}

func listFailedStoryBars(v StoryVerdict) (failed []Bar) {
	for _, c := range v.Checks {
		if c.Failed && c.Bar != RightAnswers && !slices.Contains(failed, c.Bar) {
			failed = append(failed, c.Bar)
		}
	}
	slices.Sort(failed)
	return failed
}

func TestAnswersAboutCaches(t *testing.T) {
	story := playNeighbour()

	for _, c := range []struct {
		name       string
		broker     int32
		minute     time.Duration
		answer     string
		want       []Bar
		isUnscored bool
	}{
		{name: "thrashing with its step", broker: 3, minute: 19, answer: thrashCard},
		{name: "green before the second wave", broker: 3, minute: 12, answer: greenCard, isUnscored: true},
		{name: "green in thrashing", broker: 3, minute: 19, answer: greenCard, want: []Bar{WrongAnswers, ThrashingDropped}},
		{
			name: "too few slots", broker: 3, minute: 19, answer: strings.Replace(thrashCard, "1000", "56", 1),
			want: []Bar{UnsureAnswers, ThrashingDropped},
		},
		{name: "another broker", broker: 3, minute: 30, answer: neighbourNow, want: []Bar{WrongAnswers}},
		{name: "a burst", broker: 1, minute: 24, answer: restartCard},
		{name: "a burst that isn't explained", broker: 1, minute: 24, answer: greenCard, want: []Bar{UnsureAnswers}},
		{name: "a neighbour near the end of its episode", broker: 2, minute: 26, answer: neighbourNow, isUnscored: true},
		{name: "a neighbour after it", broker: 2, minute: 28, answer: neighbourNow, want: []Bar{WrongAnswers}},
		{name: "a neighbour told as past", broker: 2, minute: 28, answer: "🟢 Broker 2's cache thrashed\n· playbook: cache thrash"},
		{
			name: "a false cause", broker: 2, minute: 15, answer: "🟠 Clients end up at broker 2\n· playbook: misrouted sessions",
			want: []Bar{WrongAnswers},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			at := c.minute * time.Minute
			story.Questions = []draw.Question{{At: at, Way: draw.ByBroker, Broker: c.broker}}
			answer := Message{At: at, OnlyFor: "asker", Lines: strings.Split(c.answer, "\n")}

			v := JudgeStory(story, StoryRecord{Transcript: []Message{answer}, Askers: []string{"asker"}})
			isUnscored := Sum([]Verdict{v.Verdict}).Cases[RightAnswers] == 0
			if got := listFailedStoryBars(v); !slices.Equal(got, c.want) || isUnscored != c.isUnscored {
				t.Errorf("it fails %v, want %v; unscored: %t\n%s", got, c.want, isUnscored, v.Tell())
			}
		})
	}
}

func newCardVersion(minute time.Duration, text string) Message {
	return Message{At: minute * time.Minute, ID: "1", Thread: "1", IsCard: true, Lines: strings.Split(text, "\n")}
}

func TestThrashingKeepsItsCardAfterItsAlertHasEnded(t *testing.T) {
	story := playNeighbour()
	record := StoryRecord{
		Transcript: []Message{newCardVersion(12, thrashCard)},
		Alerts:     []Firing{{Broker: 3, Span: truth.Span{From: 12 * time.Minute, To: 13 * time.Minute}}},
	}

	v := JudgeStory(story, record)
	if len(v.Checks) == 0 || len(listFailedStoryBars(v)) > 0 {
		t.Errorf("a card that stays isn't right:\n%s", v.Tell())
	}

	record.Transcript = append(record.Transcript, newCardVersion(30, "🟢 Fixed: the cache no longer thrashes"))
	want := []Bar{WrongAnswers, ThrashingDropped, FixedTooSoon}
	if got := listFailedStoryBars(JudgeStory(story, record)); !slices.Equal(got, want) {
		t.Errorf("a card that is Fixed fails %v, want %v", got, want)
	}
}

func TestBurstOnACacheWithRoomMustNotBeToldToEnlargeIt(t *testing.T) {
	story := draw.ListFixedStories()[0]
	story.Events = []draw.StoryEvent{{Kind: draw.Stop, Broker: 3, At: 12 * time.Minute, Lasts: time.Minute}}
	story.Questions = []draw.Question{{At: 15 * time.Minute, Way: draw.ByError}}
	answer := Message{OnlyFor: "asker", Lines: strings.Split(thrashCard, "\n")}

	v := JudgeStory(caches.Play(story).Truth, StoryRecord{Transcript: []Message{answer}, Askers: []string{"asker"}})
	if got, want := listFailedStoryBars(v), []Bar{WrongAnswers, BurstsEnlarged}; !slices.Equal(got, want) {
		t.Errorf("it fails %v, want %v", got, want)
	}
}
