package logs

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/logcause"
)

// keeper counts lines that mean the same as one finding.
type keeper struct {
	most int
	// group has room for as many again.
	group   string
	asked   int
	index   map[string]int
	all     []diagnose.LogFinding
	dropped int64
	// sorts counts the findings of each sort.
	sorts map[findingSort]int
}

type findingSort struct {
	kind  diagnose.LogKind
	cause string
	level int
}

func sortOf(f diagnose.LogFinding) findingSort {
	return findingSort{f.Kind, f.Cause, weighLevel(f.Level)}
}

// key is what a finding is counted under.
func key(f diagnose.LogFinding) string {
	node := int32(-1)
	if f.Node != nil {
		node = *f.Node
	}
	if f.Kind == diagnose.LogFetchTransport {
		f.Member = "" // a session id, another one each time
	}
	if f.Kind.Trouble() || f.Cause != "" {
		f.Member, f.Client, f.Instance, f.Detail = "", "", "", shape(f.Detail)
	}
	return strings.Join([]string{string(f.Kind), f.Cause, f.By, f.Group, f.Member, f.Client, f.Instance, strconv.Itoa(int(node)), f.Detail, string(f.Request), string(f.HeldBackBy)}, "\x00")
}

// add counts a finding. It returns the place of a new one, whose sample the
// caller adds; nil for one that is known or has no room.
func (k *keeper) add(f diagnose.LogFinding) *diagnose.LogFinding {
	if k.index == nil {
		k.index, k.sorts = map[string]int{}, map[findingSort]int{}
	}
	id := key(f)
	i, ok := k.index[id]
	if !ok {
		mine := k.group != "" && f.Group == k.group
		if mine && k.asked >= k.most || !mine && len(k.all)-k.asked >= k.most {
			return k.displace(id, f)
		}
		if mine {
			k.asked++
		}
		k.sorts[sortOf(f)]++
		k.index[id] = len(k.all)
		k.all = append(k.all, f)
		return &k.all[len(k.all)-1]
	}
	x := &k.all[i]
	x.Count++
	x.Fatal = x.Fatal || f.Fatal
	x.Low, x.High = min(x.Low, f.Low), max(x.High, f.High)
	if f.First.IsZero() {
		return nil
	}
	if x.First.IsZero() || f.First.Before(x.First) {
		x.First = f.First
	}
	if !x.Last.IsZero() && f.First.Sub(x.Last) > logcause.Pause {
		x.Resumed = f.First
	}
	if f.Last.After(x.Last) {
		x.Last = f.Last
	}
	return nil
}

// displace makes room for the first finding of a sort at the cost of the most numerous sort, so
// that hours of routine lines don't hide the error at the end.
func (k *keeper) displace(id string, f diagnose.LogFinding) *diagnose.LogFinding {
	at, most := -1, 1
	for i := 0; i < len(k.all) && k.sorts[sortOf(f)] == 0; i++ {
		if n := k.sorts[sortOf(k.all[i])]; n > most && (k.group == "" || (k.all[i].Group == k.group) == (f.Group == k.group)) {
			at, most = i, n
		}
	}
	if at < 0 {
		k.dropped++
		return nil
	}
	k.dropped += int64(k.all[at].Count)
	k.sorts[sortOf(k.all[at])]--
	k.sorts[sortOf(f)]++
	maps.DeleteFunc(k.index, func(_ string, i int) bool { return i == at })
	k.all[at], k.index[id] = f, at
	return &k.all[at]
}

// pickWorst returns the findings with the highest level, then those that say most, then the most frequent.
func (k *keeper) pickWorst(most int) []diagnose.LogFinding {
	all := slices.Clone(k.all)
	slices.SortStableFunc(all, func(a, b diagnose.LogFinding) int {
		return cmp.Or(weighLevel(b.Level)-weighLevel(a.Level), logcause.WeighUnknown(b)-logcause.WeighUnknown(a), b.Count-a.Count)
	})
	return all[:min(len(all), most)]
}

func (k *keeper) into(t *diagnose.LogText, others []diagnose.LogFinding) {
	t.Findings, t.Dropped = slices.Concat(k.all, others), k.dropped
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
