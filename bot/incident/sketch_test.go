package incident

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// sketch is a hand-built incident in the middle of an event. It begins as ten minutes of an outage of
// group a, with one firing alert, of which nobody knows. Now is start.
type sketch struct {
	*move
	*State
}

// sketchLearnt is the change by which people know of that outage.
const sketchLearnt = " Known={1_" + string(diagnose.SlowBatch) + "_act-now_[group_a]} "

func newSketch() sketch {
	p, a, d := DefaultPolicy(), Subject{SubjectGroup, "a"}, diagnosis(diagnose.SlowBatch, diagnose.Likely, 0)
	p.Call, p.CallAgain, p.Ask = true, 15*m, 5*m
	d.Findings[0].Subject, d.Findings[0].Urgency = "group a", diagnose.ActNow
	x := &move{policy: p, now: start, state: State{Kind: KindLag, Phase: Firing, Occurrence: 1, Since: at(-10 * m), Lead: a, Subjects: []Subject{a}, Diagnosis: &d, LastNews: at(-m), LastLook: at(-m)}}
	c := sketch{x, &x.state}
	c.addAlert("a")
	c.addGroup("a")
	return c
}

func (c sketch) addAlert(name string) *Alert {
	a := fired(name, Subject{SubjectGroup, name}, at(-10*m)).Alert
	a.LastSeen, a.Occurrence = at(-m), 1
	c.Alerts = append(c.Alerts, a)
	return &c.Alerts[len(c.Alerts)-1]
}

func (c sketch) addGroup(name string) *Standing {
	c.Standings = append(c.Standings, Standing{Subject: Subject{SubjectGroup, name}, At: at(-m), State: diagnose.Unhealthy, Urgency: diagnose.ActNow,
		Sign: diagnose.Sign{Kind: diagnose.SignStalled, Since: at(-10 * m)}, Course: Course{Ailed: true}})
	return &c.Standings[len(c.Standings)-1]
}

func (c sketch) a() *Alert            { return &c.Alerts[0] }
func (c sketch) g() *Standing         { return &c.Standings[0] }
func (c sketch) f() *diagnose.Finding { return &c.Diagnosis.Findings[0] }

// told has people mentioned five minutes ago.
func (c sketch) told() {
	c.Known, c.Called, c.Calls = Known{Occurrence: 1, Class: diagnose.SlowBatch, Urgency: diagnose.ActNow, Outages: []string{"group a"}}, at(-5*m), 1
}

func (c sketch) acked() { c.AckedBy, c.AckedID = "ana", "U1" }

// sketchRows returns a function that checks one row: base and the row's change shape a sketch, and run acts on it.
// A row wants, in any order: run's result, every changed field ("Field=value", "-Field" if cleared), the
// effects, and "stale" if the card needs an edit.
func sketchRows(t *testing.T, base func(sketch), run func(sketch) any) func(name, want string, change func(sketch)) {
	return func(name, want string, change func(sketch)) {
		t.Helper()
		c, before := newSketch(), newSketch()
		for _, f := range []func(sketch){base, change} {
			if f != nil {
				f(before)
				f(c)
			}
		}
		got := ""
		if result := run(c); result != nil {
			got = fmt.Sprint(result)
		}
		got += " " + words(c.effects) + sketchChanges("", reflect.ValueOf(before.state), reflect.ValueOf(c.state))
		for _, e := range c.effects {
			if say, ok := e.(Say); ok {
				got += sketchChanges("say", reflect.ValueOf(Say{Line: say.Line, Broadcast: say.Broadcast}), reflect.ValueOf(say))
			}
		}
		got += strings.Repeat(" stale", countTrue(c.needsEdit))
		if !slices.Equal(sortWords(got), sortWords(want)) {
			t.Errorf("%s:\n got %v\nwant %v", name, sortWords(got), sortWords(want))
		}
	}
}

// sketchActs is sketchRows for what has no result.
func sketchActs(t *testing.T, base func(sketch), act func(*move)) func(name, want string, change func(sketch)) {
	return sketchRows(t, base, func(c sketch) any { act(c.move); return nil })
}

func sketchChanges(path string, was, now reflect.Value) (out string) {
	name := strings.TrimPrefix(path, ".")
	moment, isTime := now.Interface().(time.Time)
	switch kind := now.Kind(); {
	case reflect.DeepEqual(was.Interface(), now.Interface()), name == "Timers.Last":
	case now.IsZero() && name != "Timers":
		return " -" + name
	case isTime:
		return fmt.Sprintf(" %s=%s", name, moment.Sub(start))
	case kind == reflect.Pointer && strings.HasPrefix(name, "say."):
		return " +" + name
	case kind == reflect.Pointer && was.IsNil():
		return sketchChanges(path, reflect.Zero(now.Type().Elem()), now.Elem())
	case kind == reflect.Pointer:
		return sketchChanges(path, was.Elem(), now.Elem())
	case name == "Known":
		k := now.Interface().(Known)
		return " Known=" + strings.ReplaceAll(fmt.Sprintf("{%v %v %v %v}", k.Occurrence, k.Class, k.Urgency, k.Outages), " ", "_")
	case kind == reflect.Struct:
		for i := range now.NumField() {
			out += sketchChanges(path+"."+now.Type().Field(i).Name, was.Field(i), now.Field(i))
		}
	case kind == reflect.Slice && was.Len() != now.Len():
		return fmt.Sprintf(" %s#%d", name, now.Len())
	case kind == reflect.Slice:
		for i := range now.Len() {
			out += sketchChanges(fmt.Sprint(path, i), was.Index(i), now.Index(i))
		}
	default:
		return " " + name + "=" + strings.ReplaceAll(fmt.Sprint(now.Interface()), " ", "_")
	}
	return out
}
