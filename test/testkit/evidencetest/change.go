package evidencetest

import (
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Clone copies evidence through and through.
func Clone(e diagnose.Evidence) diagnose.Evidence {
	unshare(reflect.ValueOf(&e).Elem())
	return e
}

// unshare replaces every pointer, map and slice below v by a copy.
func unshare(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			v.Set(deepCopy(v.Elem()).Addr())
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() || v.Type() == reflect.TypeFor[diagnose.Sample]() {
			return
		}
		for i := range v.NumField() {
			unshare(v.Field(i))
		}
	case reflect.Map:
		if !v.IsNil() {
			out := reflect.MakeMapWithSize(v.Type(), v.Len())
			for k, item := range v.Seq2() {
				out.SetMapIndex(k, deepCopy(item))
			}
			v.Set(out)
		}
	case reflect.Slice:
		if !v.IsNil() {
			v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
			for i := range v.Len() {
				unshare(v.Index(i))
			}
		}
	default:
	}
}

func deepCopy(v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	unshare(out)
	return out
}

// LightClone copies the parts that removals change; samples are shared.
func LightClone(e diagnose.Evidence) diagnose.Evidence {
	e.Brokers = slices.Clone(e.Brokers)
	for i := range e.Brokers {
		e.Brokers[i].Signals = maps.Clone(e.Brokers[i].Signals)
	}
	e.Groups = slices.Clone(e.Groups)
	e.Clients = slices.Clone(e.Clients)
	for i := range e.Clients {
		e.Clients[i].Signals = maps.Clone(e.Clients[i].Signals)
	}
	return e
}

// Removal takes one piece of the evidence away.
type Removal struct {
	What string
	From func(e *diagnose.Evidence)
}

var Skipped = diagnose.Reading{Status: diagnose.StatusSkipped}

// Removals lists every section, broker, signal, group and group section that
// can be missing from this evidence.
func Removals(e diagnose.Evidence) []Removal {
	out := []Removal{
		{"metrics", func(e *diagnose.Evidence) { e.Metrics = diagnose.MetricsSource{Reading: Skipped} }},
		{"cluster", func(e *diagnose.Evidence) { e.Cluster = diagnose.Cluster{Reading: Skipped, ControllerID: -1} }},
		{"brokers", func(e *diagnose.Evidence) { e.Brokers = nil }},
		{"groups", func(e *diagnose.Evidence) { e.Groups, e.GroupsReading = nil, Skipped }},
		{"exported groups", func(e *diagnose.Evidence) { e.Exported = diagnose.ExportedGroups{Reading: Skipped} }},
		{"pods", func(e *diagnose.Evidence) { e.PodList, e.Pods = nil, Skipped }},
		{"watcher", func(e *diagnose.Evidence) { e.Watcher = diagnose.Watcher{Reading: Skipped} }},
		{"clients", func(e *diagnose.Evidence) { e.Clients, e.ClientsReading = nil, Skipped }},
		{"logs", func(e *diagnose.Evidence) { e.LogText, e.Logs = diagnose.LogText{}, Skipped }},
		{"connect", func(e *diagnose.Evidence) { e.Connect = diagnose.Connect{} }},
	}
	for i, b := range e.Brokers {
		p := fmt.Sprintf("broker %d ", b.ID)
		out = append(out,
			Removal{p, func(e *diagnose.Evidence) { e.Brokers = slices.Delete(e.Brokers, i, i+1) }},
			Removal{p + "identity", func(e *diagnose.Evidence) { e.Brokers[i].Identity, e.Brokers[i].Signals = Skipped, nil }},
			Removal{p + "slots", func(e *diagnose.Evidence) { e.Brokers[i].Slots = diagnose.Setting{Reading: Skipped} }},
			Removal{p + "demand", func(e *diagnose.Evidence) { e.Brokers[i].Demand = diagnose.Demand{Reading: Skipped, Connections: -1} }},
			Removal{p + "connections", func(e *diagnose.Evidence) { e.Brokers[i].Demand.Connections = -1 }},
			Removal{p + "leading", func(e *diagnose.Evidence) { e.Brokers[i].Leading = nil }},
			Removal{p + "awaited", func(e *diagnose.Evidence) { e.Brokers[i].Awaited = nil }},
		)
		for _, s := range slices.Sorted(maps.Keys(b.Signals)) {
			out = append(out, Removal{p + string(s) + " not exported", func(e *diagnose.Evidence) {
				e.Brokers[i].Signals[s] = diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusNotExported}}
			}})
			// A signal without samples is as good as none already.
			if b.Signals[s].Usable() {
				out = append(out, Removal{p + string(s), func(e *diagnose.Evidence) { delete(e.Brokers[i].Signals, s) }})
			}
		}
	}
	for i, g := range e.Groups {
		p := "group " + g.ID + " "
		out = append(out,
			Removal{p, func(e *diagnose.Evidence) { e.Groups = slices.Delete(e.Groups, i, i+1) }},
			Removal{p + "described", func(e *diagnose.Evidence) { e.Groups[i].Reading, e.Groups[i].Snapshots = Skipped, nil }},
			Removal{p + "history", func(e *diagnose.Evidence) {
				e.Groups[i].History = diagnose.GroupHistory{Reading: Skipped, OffsetsPartition: -1}
			}},
			Removal{p + "baseline", func(e *diagnose.Evidence) { e.Groups[i].History.Baseline = false }},
			Removal{p + "commits", func(e *diagnose.Evidence) { e.Groups[i].History.Commits = nil }},
			Removal{p + "locks", func(e *diagnose.Evidence) { e.Groups[i].Locks = nil }},
			Removal{p + "lag", func(e *diagnose.Evidence) { e.Groups[i].Lag, e.Groups[i].LagReading = nil, Skipped }},
		)
	}
	for i, c := range e.Clients {
		p := "client " + c.ClientID + " "
		out = append(out, Removal{p, func(e *diagnose.Evidence) { e.Clients = slices.Delete(e.Clients, i, i+1) }})
		for _, s := range slices.Sorted(maps.Keys(c.Signals)) {
			out = append(out, Removal{p + string(s), func(e *diagnose.Evidence) { delete(e.Clients[i].Signals, s) }})
		}
	}
	return out
}

// Confirmed lists what is confirmed, by class and subject.
func Confirmed(d diagnose.Diagnosis) map[string]bool {
	out := map[string]bool{}
	for _, f := range d.Findings {
		if f.Confidence == diagnose.Confirmed {
			out[string(f.Class)+" of "+f.Subject] = true
		}
	}
	return out
}

func Verdicts(d diagnose.Diagnosis) []string {
	var out []string
	for _, f := range d.Findings {
		out = append(out, fmt.Sprint(f.Class, f.Confidence, f.Subject))
	}
	return out
}

// RecordedRuns loads the lab's runs of a class that rules may be tuned on.
func RecordedRuns(t *testing.T, class diagnose.Class) []CorpusCase {
	t.Helper()
	dirs, err := filepath.Glob(Path("corpus", string(class), "run-*", "case.json"))
	if err != nil {
		t.Fatal(err)
	}
	var out []CorpusCase
	for _, p := range dirs {
		if c := LoadMeta(t, filepath.Dir(p)); c.Set != "held-out" {
			out = append(out, WithEvidence(t, c))
		}
	}
	if len(out) == 0 {
		t.Fatalf("no recorded run of %s", class)
	}
	return out
}
