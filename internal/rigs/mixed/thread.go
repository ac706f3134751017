package mixed

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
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

func (s *server) listVersions(start time.Time) (all []version) {
	for _, e := range s.slack.Journal(0) {
		if e.Kind != slackdouble.Posted && e.Kind != slackdouble.Edited && e.Kind != slackdouble.Deleted {
			continue
		}
		m := e.Message
		all = append(all, version{
			At: toSeconds(e.At.Sub(start)), TS: m.TS, ThreadTS: m.ThreadTS, Edit: e.Kind != slackdouble.Posted, Deleted: m.Deleted,
			Mentions: e.Kind == slackdouble.Posted && strings.Contains(fmt.Sprint(m.Text, m.Blocks), onCall),
			Lines:    slices.DeleteFunc(strings.Split(m.Terminal(), "\n"), func(line string) bool { return strings.HasPrefix(line, "═") }),
		})
	}
	return all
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
