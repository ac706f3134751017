//go:build long

package mixed

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// oneOutage stops at 100 s, is due at 220 s, is mended at 500 s and commits at 510 s.
func oneOutage(versions ...stage.Version) ChannelRun {
	r := ChannelRun{Until: 800, Offsets: map[string][]sample{}, Channels: map[stage.SetupName][]stage.Version{stage.Watcher: versions}}
	r.Scenario = Channel
	r.Groups = []Group{
		{Name: "mail-001", Form: "stopped-service", Sick: true, Outage: true, FaultAt: 100, ScoredFrom: 220, Lasts: 400},
		{Name: "mail-002", Form: "visitor"},
	}
	for at := stage.Seconds(0); at <= r.Until; at += 10 {
		committed := at
		if at > 100 && at < 510 {
			committed = 100
		}
		r.Offsets["mail-001"] = append(r.Offsets["mail-001"], sample{At: at, Partitions: []position{{Committed: int64(committed), End: int64(at)}}})
	}
	return r
}

func TestScoreChannel(t *testing.T) {
	post := func(at stage.Seconds, ts string, lines ...string) stage.Version {
		return stage.Version{At: at, TS: ts, Lines: lines}
	}
	edit := func(at stage.Seconds, line string) stage.Version {
		return stage.Version{At: at, TS: "1", Edit: true, Lines: []string{line}}
	}
	reply := func(at stage.Seconds, root string, mentions bool) stage.Version {
		return stage.Version{At: at, TS: "9", ThreadTS: root, Mentions: mentions, Lines: []string{"Act now"}}
	}
	red, call, green := post(250, "1", "🔴 mail-001"), reply(250, "1", true), edit(600, "🟢 mail-001")
	chat := reply(300, "1", false)
	unnamed := []string{"recall: an outage gets a card", "recall: an outage gets a mention", "precision", "a mention is", "detection"}
	for name, c := range map[string]struct {
		versions []stage.Version
		missed   []string
	}{
		"right":          {[]stage.Version{red, call, green}, nil},
		"silent":         {nil, []string{unnamed[0], unnamed[1], "detection"}},
		"no mention":     {[]stage.Version{red, green}, unnamed[1:2]},
		"late":           {[]stage.Version{post(281, "1", "🔴 mail-001"), reply(281, "1", true), green}, []string{"detection"}},
		"green too soon": {[]stage.Version{red, call, edit(499, "🟢 mail-001")}, []string{"seconds of an outage"}},
		"green too late": {[]stage.Version{red, call, edit(691, "🟢 mail-001")}, []string{"reset"}},
		"closed":         {[]stage.Version{red, call, edit(400, "⚫ mail-001")}, []string{"seconds of an outage", "reset"}},
		"small print":    {[]stage.Version{post(250, "1", "🔴 Trouble", stage.SmallPrint+"mail-001"), call}, unnamed},
		"only its topic": {[]stage.Version{post(250, "1", "🔴 mail-001.in"), call}, unnamed},
		"healthy group":  {[]stage.Version{red, call, post(300, "2", "🔴 mail-002"), reply(300, "2", true), green}, []string{"precision", "a mention is"}},
		"four messages":  {[]stage.Version{red, call, chat, chat, chat, green}, nil},
		"five messages":  {[]stage.Version{red, call, chat, chat, chat, chat, green}, []string{"messages"}},
		"two threads":    {[]stage.Version{red, call, post(550, "2", "🟢 mail-001"), green}, []string{"threads about"}},
	} {
		t.Run(name, func(t *testing.T) {
			missed := listMissed(oneOutage(c.versions...).Score(stage.Watcher))
			if !slices.EqualFunc(missed, c.missed, strings.HasPrefix) {
				t.Errorf("missed %q, want %q", missed, c.missed)
			}
		})
	}
}

func TestCastHasOneCommonOutageAndTimeToRecover(t *testing.T) {
	spec, err := DefaultSpec(Channel)
	if err != nil {
		t.Fatal(err)
	}
	for spec.Seed = range uint64(50) {
		p, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		var common []stage.Seconds
		for _, g := range p.Groups {
			if g.Sick && (g.FaultAt < p.WarmUp || g.mendedAt()+resetBar > p.Length) {
				t.Errorf("seed %d: %s lasts from %d to %d s", spec.Seed, g.label(), g.FaultAt, g.mendedAt())
			}
			if g.Origin != "" {
				common = append(common, g.FaultAt)
			}
		}
		if len(p.Groups) != spec.Groups || len(common) != databaseGroups || slices.Min(common) != slices.Max(common) {
			t.Errorf("seed %d: %d groups, and those of one origin hang at %v", spec.Seed, len(p.Groups), common)
		}
	}
}
