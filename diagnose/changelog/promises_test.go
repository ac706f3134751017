package changelog

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var (
	histories = flag.Int("histories", 200, "how many random histories the promises are tried on; more than 15 need -tags long")
	t0        = time.Date(2026, 3, 4, 12, 0, 0, 0, time.UTC)
	cluster   = diagnose.Surroundings{Subject: diagnose.Entity{Kind: diagnose.EntityCluster}}
)

func everything(diagnose.Change) bool { return true }

// cell is one thing that can change: a topic's existence, its partitions or its setting, or a client's quota.
type cell struct {
	aspect diagnose.Aspect
	of     diagnose.Entity
	kind   diagnose.ChangeKind
}

// world maps cells to values; "" is absent, or the default.
type world map[cell]string

func exists(name string) cell {
	return cell{diagnose.AspectTopics, Topic(name), diagnose.ChangeAppeared}
}
func partitions(name string) cell {
	return cell{diagnose.AspectTopics, Topic(name), diagnose.ChangePartitions}
}
func retention(name string) cell {
	return cell{diagnose.AspectTopicSettings, Topic(name), diagnose.ChangeSetting}
}
func quota(name string) cell {
	return cell{diagnose.AspectQuotas, diagnose.Entity{Kind: diagnose.EntityClient, Name: name}, diagnose.ChangeSetting}
}

// simulation is a cluster that changes, a bot that reads it badly and crashes, and its database. A step takes a second.
type simulation struct {
	t      *testing.T
	random *rand.Rand
	// worlds has the truth of each second.
	worlds  []world
	names   []string
	hidden  map[string]bool
	j       *ChangeLog
	pending []Reading

	readings []byte
	pages    []diagnose.Change
}

func (h *simulation) now() time.Time { return t0.Add(time.Duration(len(h.worlds)-1) * time.Second) }
func (h *simulation) world() world   { return h.worlds[len(h.worlds)-1] }
func (h *simulation) tick()          { h.worlds = append(h.worlds, maps.Clone(h.world())) }
func (h *simulation) pick() string   { return h.names[h.random.IntN(len(h.names))] }

func (h *simulation) at(t time.Time) world { return h.worlds[t.Sub(t0)/time.Second] }

// change never gives a name a second life, and never a value twice, so each change has one moment.
func (h *simulation) change() {
	w, name, fresh := h.world(), h.pick(), strconv.Itoa(len(h.worlds))
	switch n := h.random.IntN(12); {
	case n == 0:
		name = "t" + fresh
		h.names, w[exists(name)], w[partitions(name)] = append(h.names, name), Present, fresh
	case n == 1:
		w[quota(name)] = ""
	case n < 5:
		w[quota(name)] = fresh
	case w[exists(name)] == "":
	case n == 5:
		w[exists(name)] = ""
	case n == 6:
		w[retention(name)] = ""
	case n < 9:
		w[partitions(name)] = fresh
	default:
		w[retention(name)] = fresh
	}
}

// ask makes the readings that a broker would answer now.
func (h *simulation) ask() (topics, settings, quotas, deletions Reading) {
	begin := func(a diagnose.Aspect, e Extent) Reading {
		return Reading{Aspect: a, Extent: e, Began: h.now(), Snapshots: map[diagnose.Entity]Snapshot{}}
	}
	topics, settings = begin(diagnose.AspectTopics, Visible), begin(diagnose.AspectTopicSettings, Some)
	quotas, deletions = begin(diagnose.AspectQuotas, All), begin(diagnose.AspectTopics, Some)
	w := h.world()
	snapshot := func(c cell) (s Snapshot) {
		if w[c] != "" {
			s.Values = []Value{{Kind: c.kind, Text: w[c]}}
		}
		return s
	}
	for _, name := range h.names {
		if w[quota(name)] != "" {
			quotas.Snapshots[quota(name).of] = snapshot(quota(name))
		}
		if w[exists(name)] != "" && !h.hidden[name] {
			topics.Snapshots[Topic(name)], settings.Snapshots[Topic(name)] = snapshot(partitions(name)), snapshot(retention(name))
		}
	}
	for _, of := range h.j.ListMissing(diagnose.AspectTopics, h.now(), 0) {
		if w[exists(of.Name)] == "" && !h.hidden[of.Name] {
			deletions.Gone = append(deletions.Gone, of)
		}
	}
	return topics, settings, quotas, deletions
}

func (h *simulation) deliver(r Reading) {
	r.Ended = h.now()
	h.j.Observe(r)
}

func (h *simulation) readAll() {
	for i := range 4 {
		h.tick()
		topics, settings, quotas, deletions := h.ask()
		h.deliver([]Reading{topics, settings, quotas, deletions}[i])
	}
}

func (h *simulation) save(isConfirmed bool) {
	c, err := h.j.Checkpoint()
	if err != nil {
		h.t.Fatal(err)
	}
	if h.readings, h.pages = c.Readings, append(h.pages, c.Changes...); isConfirmed {
		h.j.MarkSaved(c)
	}
}

func (h *simulation) step() {
	h.tick()
	switch n := h.random.IntN(20); {
	case n < 6:
		h.change()
	case n < 11:
		topics, settings, quotas, deletions := h.ask()
		h.pending = append(h.pending, []Reading{topics, settings, quotas, deletions}[h.random.IntN(4)])
	case n < 16 && len(h.pending) > 0: // answers overtake each other
		i := h.random.IntN(len(h.pending))
		h.deliver(h.pending[i])
		h.pending = slices.Delete(h.pending, i, i+1)
	case n == 16:
		if name := h.pick(); h.j.HasRead(diagnose.AspectTopics, Topic(name)) && slices.Index(h.names, name) < 4 {
			h.hidden[name] = !h.hidden[name]
		}
	case n == 17:
		h.j.Fail(diagnose.AspectQuotas, diagnose.Reading{Status: diagnose.StatusTimeout, AsOf: h.now()})
	case n == 18:
		h.save(h.random.IntN(4) > 0) // a commit may work and yet report an error
	case n == 19 && h.random.IntN(3) == 0:
		if h.j, h.pending = new(ChangeLog), nil; h.j.Open(h.readings, h.pages, h.now()) != nil {
			h.t.Fatal("the checkpoint can't be opened")
		}
	}
}

func play(t *testing.T, seed uint64) (h *simulation, first world) {
	h = &simulation{t: t, random: rand.New(rand.NewPCG(seed, 39)), worlds: []world{{}}, names: []string{"a", "b", "c", "d"}, hidden: map[string]bool{}, j: New()}
	for _, name := range h.names {
		h.world()[exists(name)], h.world()[partitions(name)] = Present, "0"
	}
	h.world()[quota("a")], h.world()[retention("b")] = "0", "0"
	h.readAll()
	if got := h.j.List(t0, h.now(), everything); len(got) > 0 {
		t.Fatalf("a first reading is a change: %+v", got)
	}
	h.save(true)
	first = h.world()
	for range 400 {
		h.step()
	}
	clear(h.hidden)
	h.readAll()
	return h, first
}

// happened reports whether a cell had one value within a change's span, and later the other.
func (h *simulation) happened(c diagnose.Change, x cell, before, after string) bool {
	hadBefore := false
	for t := c.From; !t.After(c.To); t = t.Add(time.Second) {
		if hadBefore = hadBefore || h.at(t)[x] == before; hadBefore && h.at(t)[x] == after {
			return true
		}
	}
	return false
}

func TestPromises(t *testing.T) {
	changes, played := 0, sample.Size(*histories, 15)
	for seed := range uint64(played) {
		h, first := play(t, seed)
		told := maps.Clone(first)
		for _, c := range h.j.List(t0, h.now(), everything) {
			x, before, after := cell{c.Aspect, c.Of, c.Kind}, c.Before, c.After
			switch c.Kind {
			case diagnose.ChangeAppeared:
				after, told[partitions(c.Of.Name)] = Present, c.After
			case diagnose.ChangeGone:
				x, before = exists(c.Of.Name), Present
			default:
			}
			// A new topic's first settings are no change, and one may go before it was read.
			_, isTold := told[x]
			isNewTopic := first[exists(c.Of.Name)] == "" && c.Aspect != diagnose.AspectQuotas
			if told[x] != before && (isTold || !isNewTopic) {
				t.Fatalf("seed %d: %+v doesn't go on from %q", seed, c, told[x])
			}
			if before == after || !h.happened(c, x, before, after) {
				t.Fatalf("seed %d: %+v did not happen in its span", seed, c)
			}
			told[x], changes = after, changes+1
		}
		world := h.world()
		for x, truth := range world {
			isDeleted := x.aspect != diagnose.AspectQuotas && x != exists(x.of.Name) && world[exists(x.of.Name)] == ""
			if _, isTold := told[x]; told[x] != truth && !isDeleted && (isTold || x != retention(x.of.Name) || first[exists(x.of.Name)] != "") {
				t.Fatalf("seed %d: the changes lead to %q for %+v, which is %q", seed, told[x], x, truth)
			}
		}
		for _, c := range h.j.Coverage(cluster, h.now()) {
			wasRead := slices.Contains([]diagnose.Aspect{diagnose.AspectTopics, diagnose.AspectTopicSettings, diagnose.AspectQuotas}, c.Aspect)
			if c.Usable() && (!wasRead || !c.Since.After(t0) || c.AsOf.After(h.now())) {
				t.Fatalf("seed %d: claims %+v", seed, c)
			}
		}
	}
	if changes < 20*played {
		t.Errorf("only %d changes: the histories try too little", changes)
	}
}

func TestMemoryIsBoundedAndSaysSo(t *testing.T) {
	sample.SkipLong(t)
	j := New()
	list := func(second, n int, text string) time.Time {
		r := Reading{Aspect: diagnose.AspectQuotas, Extent: All, Began: t0.Add(time.Duration(second) * time.Second), Snapshots: map[diagnose.Entity]Snapshot{}}
		for i := range n {
			r.Snapshots[quota(fmt.Sprint(i)).of] = Snapshot{Values: []Value{{Kind: diagnose.ChangeSetting, Text: text}}}
		}
		r.Ended = r.Began
		j.Observe(r)
		return r.Ended
	}
	cover := func(now time.Time) diagnose.Comparison {
		all := j.Coverage(cluster, now)
		return all[slices.IndexFunc(all, func(c diagnose.Comparison) bool { return c.Aspect == diagnose.AspectQuotas })]
	}
	const tooMany = maxWeight/4 + 100
	list(1, tooMany, "1")
	now := list(2, tooMany, "1")
	if got, c := j.List(t0, now, everything), cover(now); len(got) > 0 || c.Status != diagnose.StatusPartial || j.baselines[diagnose.AspectQuotas].weight > maxWeight {
		t.Errorf("%d changes and %+v; want none, and a partial comparison", len(got), c)
	}
	now = list(3, tooMany, "2")
	if got, c := j.List(t0, now, everything), cover(now); len(got) != maxChanges || !c.Since.Equal(now) {
		t.Errorf("%d changes since %v; want the newest, and no claim for the time of the others", len(got), c.Since)
	}
}
