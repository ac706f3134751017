package logs

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// maxEpisodes bounds the episodes of one finding. The latest are kept.
	maxEpisodes = 24
	// routineWeight is how many findings about trouble keep their place for each routine one, once there is no room.
	routineWeight = 4
)

// keeper counts lines that mean the same as one finding, in whatever order they come.
type keeper struct {
	// most bounds the findings of each room.
	most int
	// group is the one that was asked about. Its findings go into asked, so no other group displaces them.
	group        string
	asked, other room
	index        map[string]*tally
	overflow     overflow
	// dropped counts the lines of the findings that lost their place, and went into no sum.
	dropped int64
}

// tally is a finding while its lines are counted.
type tally struct {
	diagnose.LogFinding
	id string
	// message is that of an error. It stays in the reader.
	message  string
	episodes []diagnose.LogEpisode
	// lines differs from Count where a line lists several members: it counts for the first only.
	lines int64
}

// room holds a bounded number of findings, on one shelf for each sort.
type room struct {
	shelves []*shelf
	size    int
}

// shelf holds the findings of one sort, which compete for room with each other first.
type shelf struct {
	sort    findingSort
	tallies []*tally
}

type findingSort struct {
	kind  diagnose.LogKind
	cause string
	level int
}

// isCountedTogether reports whether a finding counts the lines of all clients.
func isCountedTogether(f diagnose.LogFinding) bool { return f.Kind.Trouble() || f.Cause != "" }

// key is what a finding is counted under. wording is its message, or the reason that it gives.
func key(f diagnose.LogFinding, wording string) string {
	node := int32(-1)
	if f.Node != nil {
		node = *f.Node
	}

	if f.Kind == diagnose.LogFetchTransport {
		f.Member = "" // a session id, another one each time
	}
	if isCountedTogether(f) {
		f.Member, f.Client, f.Instance = "", "", ""
		wording = shape(wording)
	}

	return strings.Join([]string{
		string(f.Kind), f.Cause, f.By, f.Group, f.Member, f.Client, f.Instance, f.Origin,
		strconv.Itoa(int(node)), wording, string(f.Request), string(f.HeldBackBy),
	}, "\x00")
}

// add counts a finding that stands for some lines of the log. If its line is the earliest of its kind, add returns
// the kept finding, for the caller to complete. Otherwise, and if there is no room for it, it returns nil.
func (k *keeper) add(f diagnose.LogFinding, wording string, lines int64) *diagnose.LogFinding {
	if k.index == nil {
		k.index = map[string]*tally{}
	}
	if isCountedTogether(f) || f.By == broker {
		f.Origin = ""
	}

	id := key(f, wording)
	if known := k.index[id]; known != nil {
		known.lines += lines
		return known.count(f)
	}

	added := &tally{LogFinding: f, id: id, lines: lines}
	added.noteTime(f)

	if isCountedTogether(f) {
		added.message = strings.Clone(wording)
	}

	isAsked := k.group != "" && f.Group == k.group
	if k.overflow.has(id) && k.overflow.take(added, isAsked) {
		return nil
	}

	k.index[id] = added

	into := &k.other
	if isAsked {
		into = &k.asked
	}

	own := into.put(added)

	if into.size > k.most {
		lost := into.removeLeastTelling(own)
		delete(k.index, lost.id)

		if !k.overflow.take(lost, isAsked) {
			k.dropped += lost.lines
		}

		if lost == added {
			return nil
		}
	}

	return &added.LogFinding
}

// count adds a further line. It returns the finding if that line has become its earliest.
func (t *tally) count(line diagnose.LogFinding) *diagnose.LogFinding {
	before := t.LogFinding
	isEarliest := !line.First.IsZero() && (before.First.IsZero() || line.First.Before(before.First))
	if isEarliest {
		t.LogFinding = line
	}

	t.Count = before.Count + 1
	t.Records = addRecords(before.Records, line.Records)
	t.Fatal = before.Fatal || line.Fatal
	t.Low = min(before.Low, line.Low)
	t.High = max(before.High, line.High)
	t.Last = before.Last
	t.LastLine = max(before.Line, before.LastLine, line.Line)

	if line.Last.After(before.Last) {
		t.Last = line.Last
	}

	t.noteTime(line)

	if !isEarliest {
		return nil
	}

	return &t.LogFinding
}

func (t *tally) noteTime(line diagnose.LogFinding) {
	if line.First.IsZero() {
		return
	}

	t.addEpisode(diagnose.LogEpisode{First: line.First, Last: line.Last, Count: 1, Low: line.Low, High: line.High})
}

func (t *tally) addEpisode(episode diagnose.LogEpisode) {
	t.episodes = JoinEpisodes(append(t.episodes, episode), CausePause)
	if len(t.episodes) > maxEpisodes {
		t.episodes = slices.Delete(t.episodes, 0, 1)
	}
}

// put adds a finding, and returns its shelf.
func (r *room) put(t *tally) *shelf {
	sort := findingSort{kind: t.Kind, cause: t.Cause, level: weighLevel(t.Level)}
	i := slices.IndexFunc(r.shelves, func(s *shelf) bool { return s.sort == sort })
	if i < 0 {
		i = len(r.shelves)
		r.shelves = append(r.shelves, &shelf{sort: sort})
	}

	r.shelves[i].tallies = append(r.shelves[i].tallies, t)
	r.size++

	return r.shelves[i]
}

// removeLeastTelling takes the oldest finding off the fullest shelf, so that hours of routine lines hide neither
// the incident at the end nor a rare error at the start. Of equally full shelves the one that has just grown gives way.
func (r *room) removeLeastTelling(grown *shelf) *tally {
	fullest := grown
	for _, s := range r.shelves {
		if s.weigh() > fullest.weigh() {
			fullest = s
		}
	}

	oldest := 0
	for i, t := range fullest.tallies {
		if t.Last.Before(fullest.tallies[oldest].Last) {
			oldest = i
		}
	}

	lost := fullest.tallies[oldest]
	fullest.tallies = slices.Delete(fullest.tallies, oldest, oldest+1)
	r.size--

	return lost
}

// weigh says how full a shelf is. Its only finding doesn't count, so no sort is lost for another one.
func (s *shelf) weigh() int {
	spare := len(s.tallies) - 1
	if IsRoutine(s.sort.kind) {
		return spare * routineWeight
	}
	return spare
}

// list returns the findings, in the order of their lines.
func (k *keeper) list(numbers wordings) []diagnose.LogFinding {
	var all []diagnose.LogFinding
	for _, s := range slices.Concat(k.asked.shelves, k.other.shelves, []*shelf{{tallies: k.overflow.sums}}) {
		for _, t := range s.tallies {
			f := t.LogFinding
			f.Wording = numbers.number(t.message)
			SetEpisodes(&f, t.episodes)
			all = append(all, f)
		}
	}

	slices.SortStableFunc(all, func(a, b diagnose.LogFinding) int { return cmp.Compare(a.Line, b.Line) })
	return all
}

// pickWorst returns the findings with the highest level, then those that say most, then the most frequent.
func (k *keeper) pickWorst(most int, numbers wordings) []diagnose.LogFinding {
	all := k.list(numbers)
	slices.SortStableFunc(all, func(a, b diagnose.LogFinding) int {
		return cmp.Or(
			weighLevel(b.Level)-weighLevel(a.Level),
			WeighUnknown(b)-WeighUnknown(a),
			b.Count-a.Count,
			a.First.Compare(b.First),
		)
	})

	return all[:min(len(all), most)]
}

// setSpan bounds the stamps of a text's findings.
func setSpan(t *diagnose.LogText) {
	for _, f := range t.Findings {
		if f.First.IsZero() {
			continue
		}
		if t.From.IsZero() || f.First.Before(t.From) {
			t.From = f.First
		}
		if f.Last.After(t.To) {
			t.To = f.Last
		}
	}
}
