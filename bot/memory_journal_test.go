package bot

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// chronicler is a collector with a journal of kafka-prod, as each replica has its own.
type chronicler struct {
	namingOracle
	journal *journal.Journal
}

func newChronicler(o *oracle) chronicler {
	names := map[string]diagnose.Names{"kafka-prod": {Groups: []string{"billing"}, Topics: map[string]int{"orders": 3}}}
	return chronicler{namingOracle{o, names}, &journal.Journal{}}
}

func (c chronicler) Journals() map[string]*journal.Journal {
	return map[string]*journal.Journal{"kafka-prod": c.journal}
}

// readTopics lists topics with their partitions, and returns when.
func (c chronicler) readTopics(partitions map[string]int) time.Time {
	sheets, now := map[diagnose.Entity]journal.Sheet{}, time.Now().UTC()
	for name, n := range partitions {
		sheets[journal.Topic(name)] = journal.Sheet{Values: []journal.Value{{Kind: diagnose.ChangePartitions, Text: fmt.Sprint(n)}}}
	}
	c.journal.Observe(journal.Reading{Aspect: diagnose.AspectTopics, Extent: journal.All, Began: now, Ended: now, Sheets: sheets})
	return now
}

// startWith starts a replica on the rig's store.
func (r *rig) startWith(c chronicler) {
	r.cfg.Clusters = []Cluster{{Name: "kafka-prod"}}
	r.open(func(d *Deps) { d.Collector = c })
	r.begin()
	pass(time.Second)
}

func partitionsAdded(before, after string, from, to time.Time) diagnose.Change {
	return diagnose.Change{
		Aspect: diagnose.AspectTopics, Of: journal.Topic("orders"), Kind: diagnose.ChangePartitions, Before: before, After: after, From: from, To: to,
	}
}

func wantChanges(t *testing.T, s *Server, want ...diagnose.Change) {
	t.Helper()
	got, err := JournalsOf(s).Search(t.Context(), diagnose.Target{Cluster: "kafka-prod"}, time.Time{}, time.Time{})
	if err != nil || !reflect.DeepEqual(got.List, want) {
		t.Errorf("the changes are %+v (%v), want %+v", got.List, err, want)
	}
}

func TestTheJournalGoesOnAfterATakeover(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		in(t, func(t *testing.T) {
			r := newRig(t)
			first, second := newChronicler(r.oracle), newChronicler(r.oracle)
			r.startWith(first)
			began := first.readTopics(map[string]int{"orders": 3, "payments": 1})
			second.readTopics(map[string]int{"orders": 3}) // it stands by
			pass(time.Minute)
			saved := first.readTopics(map[string]int{"orders": 4, "payments": 1})
			want := []diagnose.Change{partitionsAdded("3", "4", began, saved)}
			wantChanges(t, r.server, want...)
			pass(memory.JournalEvery + 10*time.Second)
			last := first.readTopics(map[string]int{"orders": 5, "payments": 1})
			if crashes {
				kill(r)
			} else {
				r.stop()
			}
			pass(10 * time.Minute)

			r.startWith(second)
			defer r.stop()
			found := second.readTopics(map[string]int{"orders": 6, "payments": 1})
			if crashes { // the last reading was lost with its change
				want = append(want, partitionsAdded("4", "6", saved, found))
			} else {
				want = append(want, partitionsAdded("4", "5", saved, last), partitionsAdded("5", "6", last, found))
			}
			wantChanges(t, r.server, want...)
			pass(2 * memory.JournalEvery)
			second.readTopics(map[string]int{"orders": 6, "payments": 1})
			wantChanges(t, r.server, want...)
			if first.journal.IsOpen() || second.journal.HasUnsaved() {
				t.Errorf("crash %t: the first still takes readings, or the second hasn't saved", crashes)
			}
		})
	}
}

func TestWhatChangedAboutANameThatIsGone(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		c := newChronicler(r.oracle)
		r.startWith(c)
		defer r.stop()
		c.readTopics(map[string]int{"orders": 3, "clickstream": 1})
		pass(time.Minute)
		c.readTopics(map[string]int{"orders": 3})
		for _, x := range []struct{ text, want string }{
			{"what changed in clickstream", "Topic clickstream: 1 change"},
			{"what changed", "clickstream was deleted"},
			{"what changed in checkout", "“checkout”"},
			{"what changed between 2 and 4 days ago", "I have no readings to compare"},
		} {
			if got := allWords(r.answerTo(x.text)); !strings.Contains(got, x.want) {
				t.Errorf("%q is answered with %q, want %q", x.text, got, x.want)
			}
		}
	})
}
