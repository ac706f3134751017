package responder

import (
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// channel is what all responders see. It reads each entry of the double's journal once.
type channel struct {
	slack *slackdouble.Double
	start time.Time

	mu     sync.Mutex
	reader *judge.Reader
	read   int
}

func newChannel(slack *slackdouble.Double, run truth.Run, start time.Time) *channel {
	return &channel{slack: slack, start: start, reader: judge.NewReader(run, start, listOnCall()...)}
}

// ReadTranscript returns the channel of a run that began at start, without what only the observer saw.
func ReadTranscript(slack *slackdouble.Double, start time.Time) []judge.Message {
	transcript := judge.ReadJournal(slack.Journal(0), start, listOnCall()...)
	return slices.DeleteFunc(transcript, func(m judge.Message) bool { return m.OnlyFor == ObserverID })
}

// listOnCall returns whom the site and its teams mention.
func listOnCall() []string {
	ids := []string{slackdouble.DefaultUser}
	for _, team := range draw.ListTeams() {
		ids = append(ids, team.OnCall)
	}

	return ids
}

func (c *channel) now() time.Duration { return time.Since(c.start) }

func (c *channel) catchUp() {
	entries := c.slack.Journal(c.read)
	c.read += len(entries)
	c.reader.Add(entries)
}

func (c *channel) readTranscript() []judge.Message {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.catchUp()
	return c.reader.Transcript
}

func (c *channel) listRedSubjects() []judge.Subject {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.catchUp()
	return c.reader.ListRedSubjects()
}

func (c *channel) findCard(group string) (judge.Glance, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.catchUp()
	return c.reader.FindCard(group)
}
