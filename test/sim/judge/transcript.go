package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// Message is a post or an edit by the bot.
type Message struct {
	// At counts from the run's start.
	At time.Duration
	// ID is the same for a post and its edits, and Thread for a card and its replies.
	ID, Thread     string
	IsCard, IsEdit bool
	// IsAnswer says that somebody asked for it, by a question, a command or a button. Their action has its ID.
	IsAnswer bool
	// IsPostmortem marks the answer whose lines are those of the postmortem's file.
	IsPostmortem bool
	// OnlyFor is the id of the one who sees a private answer.
	OnlyFor string
	// Mentions is never set on an edit, which notifies nobody.
	Mentions bool
	// Lines begin with the headline. Those in small print begin with "· ".
	Lines []string
}

func (m Message) String() string {
	kind := "reply"
	switch {
	case m.IsCard:
		kind = "card"
	case m.IsPostmortem:
		kind = "postmortem"
	case m.OnlyFor != "":
		kind = "answer, only for " + m.OnlyFor
	case m.IsAnswer:
		kind = "answer"
	}
	if m.IsEdit {
		kind += ", edited"
	}
	if m.Thread != "" {
		kind = "thread " + m.Thread + ", " + kind
	}
	return fmt.Sprintf("%s %s\n    %s", formatClock(m.At), kind, strings.Join(m.Lines, "\n    "))
}

// ReadJournal returns the transcript of a Slack double's channel, for a run that began at start.
func ReadJournal(entries []slackdouble.Entry, start time.Time, onCall ...string) []Message {
	r := NewReader(truth.Run{}, start, onCall...)
	r.Add(entries)
	return r.Transcript
}

// Reader follows a Slack double's channel while a run plays.
type Reader struct {
	Transcript []Message

	start  time.Time
	onCall []string
	names  map[string]string
	// cards and incidents are by thread: the latest version, and the incident that its metadata names.
	cards     map[string]card
	incidents map[string]string
}

// NewReader returns a reader that knows the run's groups by name.
func NewReader(run truth.Run, start time.Time, onCall ...string) *Reader {
	return &Reader{start: start, onCall: onCall, names: listNames(run), cards: map[string]card{}, incidents: map[string]string{}}
}

// Add reads the next entries of the journal.
func (r *Reader) Add(entries []slackdouble.Entry) {
	for _, e := range entries {
		if e.Kind != slackdouble.Posted && e.Kind != slackdouble.Edited && e.Kind != slackdouble.Private || !e.Message.Bot {
			continue
		}
		m := e.Message
		out := Message{
			At: e.At.Sub(r.start), ID: m.TS, Thread: m.ThreadTS, IsEdit: e.Kind == slackdouble.Edited, OnlyFor: m.OnlyFor,
			IsCard:   m.OnlyFor == "" && (m.ThreadTS == "" || m.ThreadTS == m.TS),
			Mentions: e.Kind == slackdouble.Posted && r.mentionsOnCall(m),
			Lines:    slices.DeleteFunc(strings.Split(m.Terminal(), "\n"), func(line string) bool { return strings.HasPrefix(line, "═") }),
		}
		if len(m.Files) > 0 && strings.HasPrefix(m.Files[0].Name, "postmortem") {
			out.IsPostmortem, out.Lines = true, strings.Split(string(m.Files[0].Content), "\n")
		}
		if out.IsCard {
			out.Thread = m.TS
			r.cards[m.TS], r.incidents[m.TS] = readCard(out, r.names), readIncidentID(m)
		}
		out.IsAnswer = m.OnlyFor != "" || readIncidentID(m) != r.incidents[out.Thread]
		r.Transcript = append(r.Transcript, out)
	}
}

func (r *Reader) mentionsOnCall(m *slackdouble.Message) bool {
	text := fmt.Sprint(m.Text, m.Blocks)
	return slices.ContainsFunc(r.onCall, func(id string) bool { return strings.Contains(text, "<@"+id+">") })
}

// ListRedSubjects returns the groups and brokers that a red card names now.
func (r *Reader) ListRedSubjects() (subjects []Subject) {
	for _, c := range r.cards {
		subjects = append(subjects, c.listRedSubjects()...)
	}

	return subjects
}

// readIncidentID tells what the bot says of its own accord from an answer in the same thread, which has no such id.
func readIncidentID(m *slackdouble.Message) string {
	payload, _ := m.Metadata["event_payload"].(map[string]any)
	id, _ := payload["incident_id"].(string)
	return id
}

// Glance is what a responder takes from a card.
type Glance struct {
	Thread, Step string
	// IsOver says that it is green, or closed.
	IsOver bool
}

// FindCard returns the most urgent card that is about a group now, and of those the one that changed last.
func (r *Reader) FindCard(group string) (_ Glance, found bool) {
	var best card
	for _, thread := range slices.Sorted(maps.Keys(r.cards)) {
		if c := r.cards[thread]; slices.Contains(c.groups, group) && (c.colour > best.colour || c.colour == best.colour && c.At > best.At) {
			best = c
		}
	}
	return Glance{Thread: best.Thread, Step: best.step, IsOver: best.colour == green}, best.colour != noCard
}
