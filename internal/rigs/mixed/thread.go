package mixed

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
)

// version is a message as it read from a moment on.
type version struct {
	At       Seconds `json:"at"`
	TS       string  `json:"ts"`
	ThreadTS string  `json:"thread_ts,omitempty"`
	Edit     bool    `json:"edit,omitempty"`
	Deleted  bool    `json:"deleted,omitempty"`
	// Mentions is never set on an edit, which notifies nobody.
	Mentions bool `json:"mentions,omitempty"`
	// Lines begin with the headline. Those in small print begin with smallPrint.
	Lines []string `json:"lines"`
}

const smallPrint = "· "

// listVersions tells what everybody sees from what only the responder does.
func (s *server) listVersions(start time.Time) (public, private []version) {
	for _, e := range s.slack.Journal(0) {
		if !slices.Contains([]slackdouble.Kind{slackdouble.Posted, slackdouble.Private, slackdouble.Edited, slackdouble.Deleted}, e.Kind) {
			continue
		}
		m := e.Message
		v := version{
			At: toSeconds(e.At.Sub(start)), TS: m.TS, ThreadTS: m.ThreadTS, Edit: e.Kind == slackdouble.Edited || e.Kind == slackdouble.Deleted, Deleted: m.Deleted,
			Mentions: e.Kind == slackdouble.Posted && strings.Contains(fmt.Sprint(m.Text, m.Blocks), onCall),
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

// urgency orders the marks of headlines.
type urgency int

const (
	unmarked urgency = iota
	ended
	minor
	workingHours
	actNow
)

func (v version) urgency() urgency {
	for u, marks := range map[urgency]string{ended: "🟢⚫", minor: "🟡⚪", workingHours: "🟠", actNow: "🔴"} {
		if strings.IndexAny(v.Lines[0], marks) == 0 && !v.Deleted {
			return u
		}
	}
	return unmarked
}

func (v version) isGreen() bool { return strings.Contains(v.Lines[0], "🟢") }

func (v version) showsTrouble() bool {
	return !v.Deleted && strings.ContainsAny(v.Lines[0], "🟡🟠🔴⚪")
}

// names doesn't take a topic's name for that of its group, nor a remark for a place on the card.
func (v version) names(g Group) bool {
	return slices.ContainsFunc(v.Lines, func(line string) bool {
		return !strings.HasPrefix(line, smallPrint) && !strings.HasPrefix(line, "Also: ") && strings.Contains(strings.ReplaceAll(line, g.topic(), ""), g.Name)
	})
}

// namesFault is false for a card that names a sick group while it was still healthy.
func (v version) namesFault(g Group) bool { return g.Sick && v.At >= g.FaultAt && v.names(g) }

// thread holds the versions of a root, and those of its replies, in order.
type thread struct{ cards, replies []version }

func splitThreads(versions []version) (threads []*thread) {
	byRoot := map[string]*thread{}
	for _, v := range versions {
		root := cmp.Or(v.ThreadTS, v.TS)
		if byRoot[root] == nil {
			byRoot[root] = &thread{}
			threads = append(threads, byRoot[root])
		}
		if t := byRoot[root]; root == v.TS {
			t.cards = append(t.cards, v)
		} else {
			t.replies = append(t.replies, v)
		}
	}
	return threads
}

func (t *thread) lastCard() version { return t.cards[len(t.cards)-1] }

func (t *thread) cardAt(at Seconds) (version, bool) {
	for _, v := range slices.Backward(t.cards) {
		if v.At <= at {
			return v, true
		}
	}
	return version{}, false
}

// findWorstCard gives the most urgent card that names a group at a moment, and the newest of equals.
func findWorstCard(threads []*thread, g Group, at Seconds) (worst version, found bool) {
	for _, t := range threads {
		if v, posted := t.cardAt(at); posted && !v.Deleted && v.names(g) && (!found || v.urgency() >= worst.urgency()) {
			worst, found = v, true
		}
	}
	return worst, found
}

func (t *thread) isAbout(g Group) bool {
	return slices.ContainsFunc(t.cards, func(v version) bool { return v.namesFault(g) })
}

// greenSince ignores a green that didn't last.
func (t *thread) greenSince() (since Seconds, green bool) {
	for _, v := range slices.Backward(t.cards) {
		if !v.isGreen() {
			break
		}
		since, green = v.At, true
	}
	return since, green
}

func (t *thread) listPosts() (mentions, others []version) {
	for _, v := range slices.Concat(t.cards, t.replies) {
		if v.Mentions {
			mentions = append(mentions, v)
		}
		if !v.Edit && (!v.Mentions || v.TS == t.cards[0].TS) {
			others = append(others, v)
		}
	}
	return mentions, others
}

func (t *thread) describe() string {
	return fmt.Sprintf("thread at %d s, %q", t.cards[0].At, t.cards[0].Lines[0])
}
