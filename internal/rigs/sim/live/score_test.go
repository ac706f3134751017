//go:build long

package live

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

var allDead = draw.Event{Kind: draw.AllDead, At: faultAt, Lasts: 10 * time.Minute}

// newOutage is a run whose only consumer is killed as drawn.
func newOutage(t *testing.T, until time.Duration) *folder {
	f := newFolder(t, until, allDead)
	f.keepUp("001.log", from, faultAt)
	f.report("001.log", faultAt, died)
	f.keepUp("002.log", allDead.End(), until)
	return f
}

func TestScore(t *testing.T) {
	const m, whole, unmentioned, needless = time.Minute, faultAt + 25*time.Minute, "outage without a mention", "mention without a fault: 🔴"
	starve := func(f *folder, at time.Duration) { f.Starvation.addProbe(at, at+starvedDelay) }
	for name, c := range map[string]struct {
		until  time.Duration
		change func(*folder)
		isMet  bool
		has    string
	}{
		"a mention in the outage":     {whole, func(f *folder) { f.mention(faultAt + 2*m) }, true, "100.0 % (1/1)"},
		"none":                        {whole, func(*folder) {}, false, unmentioned},
		"none yet":                    {faultAt + 6*m, func(*folder) {}, true, "0 failures"},
		"none by the end":             {faultAt + 8*m, func(*folder) {}, false, unmentioned},
		"none on a starved machine":   {whole, func(f *folder) { starve(f, faultAt+6*m) }, true, "left out as starved: 00:55:01 [orders01] " + unmentioned},
		"none, and starved later":     {whole, func(f *folder) { starve(f, faultAt+8*m) }, false, "Starved spans: 1."},
		"none, and only slow":         {whole, func(f *folder) { f.Starvation.addProbe(faultAt, faultAt+2*time.Second) }, false, "Starved spans: 0."},
		"a mention before the fault":  {faultAt, func(f *folder) { f.mention(faultAt - m) }, false, "6000.0 (1) !"},
		"one long after a starvation": {faultAt, func(f *folder) { starve(f, faultAt-7*m); f.mention(faultAt - m) }, false, needless},
		"one after a slow start": {faultAt, func(f *folder) {
			f.report("003.log", faultAt-3*m, started)
			f.report("003.log", faultAt-3*m+starvedStart, ready)
			f.mention(faultAt - m)
		}, true, "left out as starved: 00:54:00 [orders01] " + needless},
	} {
		f := newOutage(t, c.until)
		c.change(f)
		if text, isMet := f.load().Score(); isMet != c.isMet || !strings.Contains(text, c.has) {
			t.Errorf("%s: met: %t, want %t, with %q in\n%s", name, isMet, c.isMet, c.has, text)
		}
	}
}

func TestStarvedSpansJoin(t *testing.T) {
	var st Starvation
	for _, at := range []time.Duration{10 * time.Minute, time.Minute, 90 * time.Second} {
		st.addProbe(at, at+5*time.Second)
	}
	if len(st.Spans) != 2 || st.Spans[0] != (truth.Span{From: time.Minute, To: 95 * time.Second}) {
		t.Errorf("spans %v", st.Spans)
	}
}

func TestCompareTellsWhereTheModelDiffers(t *testing.T) {
	const until = faultAt + 20*time.Minute
	if text := newOutage(t, until).load().Compare(); !strings.Contains(text, "agrees on 1 of 1 faults") || !strings.Contains(text, "real:  an outage from 00:55:01, longest wait 9m59s, longest standstill 9m59s; lost 1: its process died") {
		t.Errorf("as drawn:\n%s", text)
	}
	f := newFolder(t, until, allDead)
	f.keepUp("001.log", from, until)
	if text := f.load().Compare(); !strings.Contains(text, "agrees on 0 of 1 faults") || !strings.Contains(text, "It has 1 outages, and the real run 0.") {
		t.Errorf("with a fault that didn't take:\n%s", text)
	}
}
