package stage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
)

// Version is a message as it read from a moment on.
type Version struct {
	At       Seconds `json:"at"`
	TS       string  `json:"ts"`
	ThreadTS string  `json:"thread_ts,omitempty"`
	Edit     bool    `json:"edit,omitempty"`
	Deleted  bool    `json:"deleted,omitempty"`
	// Mentions is never set on an edit, which notifies nobody.
	Mentions bool `json:"mentions,omitempty"`
	// Lines begin with the headline. Those in small print begin with SmallPrint.
	Lines []string `json:"lines"`
}

// SmallPrint begins a line that Slack shows small.
const SmallPrint = "· "

// ListVersions tells what everybody sees from what only the responder does.
func (s *Server) ListVersions(start time.Time) (public, private []Version) {
	for _, e := range s.Slack.Journal(0) {
		if !slices.Contains([]slackdouble.Kind{slackdouble.Posted, slackdouble.Private, slackdouble.Edited, slackdouble.Deleted}, e.Kind) {
			continue
		}
		m := e.Message
		v := Version{
			At: ToSeconds(e.At.Sub(start)), TS: m.TS, ThreadTS: m.ThreadTS, Edit: e.Kind == slackdouble.Edited || e.Kind == slackdouble.Deleted, Deleted: m.Deleted,
			Mentions: e.Kind == slackdouble.Posted && strings.Contains(fmt.Sprint(m.Text, m.Blocks), OnCall),
			Lines:    slices.DeleteFunc(strings.Split(m.Terminal(), "\n"), func(line string) bool { return strings.HasPrefix(line, "═") }),
		}
		if m.OnlyFor == "" {
			public = append(public, v)
		} else {
			private = append(private, v)
		}
	}
	return public, private
}

// Urgency orders the marks of headlines.
type Urgency int

// The urgencies, lowest first.
const (
	Unmarked Urgency = iota
	Ended
	Minor
	WorkingHours
	ActNow
)

// Urgency reads the mark that begins the headline.
func (v Version) Urgency() Urgency {
	for u, marks := range map[Urgency]string{Ended: "🟢⚫", Minor: "🟡⚪", WorkingHours: "🟠", ActNow: "🔴"} {
		if strings.IndexAny(v.Lines[0], marks) == 0 && !v.Deleted {
			return u
		}
	}
	return Unmarked
}

// IsGreen reports whether the headline has a green mark.
func (v Version) IsGreen() bool { return strings.Contains(v.Lines[0], "🟢") }

// ShowsTrouble reports whether the headline has the mark of an open incident.
func (v Version) ShowsTrouble() bool {
	return !v.Deleted && strings.ContainsAny(v.Lines[0], "🟡🟠🔴⚪")
}

// Text is the whole message.
func (v Version) Text() string { return strings.Join(v.Lines, "\n") }

// Describe names the message by its time and headline.
func (v Version) Describe() string { return fmt.Sprintf("at %d s: %s", v.At, v.Lines[0]) }

// Thread holds the versions of a root, and those of its replies, in order.
type Thread struct{ Cards, Replies []Version }

// SplitThreads sorts a channel's versions into threads, oldest first.
func SplitThreads(versions []Version) (threads []*Thread) {
	byRoot := map[string]*Thread{}
	for _, v := range versions {
		root := cmp.Or(v.ThreadTS, v.TS)
		if byRoot[root] == nil {
			byRoot[root] = &Thread{}
			threads = append(threads, byRoot[root])
		}
		if t := byRoot[root]; root == v.TS {
			t.Cards = append(t.Cards, v)
		} else {
			t.Replies = append(t.Replies, v)
		}
	}
	return threads
}

// LastCard is the card as it was last edited.
func (t *Thread) LastCard() Version { return t.Cards[len(t.Cards)-1] }

// CardAt is the card as it read at a moment, if it was posted by then.
func (t *Thread) CardAt(at Seconds) (Version, bool) {
	for _, v := range slices.Backward(t.Cards) {
		if v.At <= at {
			return v, true
		}
	}
	return Version{}, false
}

// greenSince ignores a green that didn't last.
func (t *Thread) greenSince() (since Seconds, green bool) {
	for _, v := range slices.Backward(t.Cards) {
		if !v.IsGreen() {
			break
		}
		since, green = v.At, true
	}
	return since, green
}

// ListPosts returns the messages with a mention, and the others. The card is always among the others.
func (t *Thread) ListPosts() (mentions, others []Version) {
	for _, v := range slices.Concat(t.Cards, t.Replies) {
		if v.Mentions {
			mentions = append(mentions, v)
		}
		if !v.Edit && (!v.Mentions || v.TS == t.Cards[0].TS) {
			others = append(others, v)
		}
	}
	return mentions, others
}

// Describe names the thread by its time and first headline.
func (t *Thread) Describe() string {
	return fmt.Sprintf("thread at %d s, %q", t.Cards[0].At, t.Cards[0].Lines[0])
}

// Passage is a message or an act in a transcript.
type Passage struct {
	At     Seconds
	Indent string
	Lines  []string
}
