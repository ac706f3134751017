package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyARaisedSettingIsAFix(t *testing.T) {
	for _, r := range []struct {
		name             string
		fix              Fix
		changed, pending bool
	}{
		{"raised", Fix{Was: "9", Now: "10"}, true, true},
		{"the same", Fix{Was: "9", Now: "9"}, false, false},
		{"lowered", Fix{Was: "9", Now: "8"}, false, false},
		{"not read before", Fix{Now: "10"}, false, false},
		{"redeployed", Fix{Mended: start}, false, true},
		{"confirmed", Fix{Was: "9", Now: "10", At: start}, true, false},
	} {
		if r.fix.ChangesSetting() != r.changed || r.fix.isPending() != r.pending {
			t.Errorf("%s: changed %v, pending %v", r.name, r.fix.ChangesSetting(), r.fix.isPending())
		}
	}
}

// fixScene is a group that has been well for 6 minutes. Its poll interval was 100, and is read as this value.
func fixScene(value string) *verdictScene {
	c := groupVerdict(diagnose.PollInterval, diagnose.Quiet).gone(5 * m)
	c.state.Fix = Fix{Of: "group a", Setting: diagnose.SettingPollInterval, Was: "100", Now: "100"}
	c.lead().Traits.Settings = []Setting{{"group a", diagnose.SettingPollInterval, value}}
	c.lead().Course.Wells, c.lead().Course.WellSince = 2, at(-6*m)
	c.d.RuledOut = []diagnose.RuledOut{{Class: diagnose.PollInterval, Because: "polls"}, {Class: diagnose.CrashLoop, Because: "lives"}}
	return c
}

func TestCardFollowsTheAdvisedSetting(t *testing.T) {
	b, shown := fixScene, func(c *verdictScene) { c.shown = true }
	checkVerdictMoves(t, func(c *verdictScene) { c.followFix(Examined{Diagnosed: Diagnosed{Diagnosis: c.d}}) }, []verdictRow{
		{"raised, and the fault stayed away", b("200"), "fixed confirmed told was=100 now=200 after=polls"},
		{"raised at an earlier check", b("200").with(func(c *verdictScene) { c.state.Fix.Now = "200" }), "fixed edit"},
		{"nothing rules the cause out", b("200").with(func(c *verdictScene) { c.d.RuledOut = c.d.RuledOut[1:] }), "fixed after="},
		{"nothing was wrong", b("200").neverAiled(), "!fixed now=100"},
		{"it was confirmed before", b("200").with(func(c *verdictScene) { c.state.Fix.At = at(-m) }), "!fixed now=100"},
		{"not recovered", b("200").with(func(c *verdictScene) { c.state.Gone = time.Time{} }), "!fixed edit"},
		{"too early", b("200").with(func(c *verdictScene) { c.lead().Course.Wells = 1 }), "!fixed !confirmed"},
		{"unchanged", b("100"), "!fixed !edit before="},
		{"the trouble's observation is kept", b("100").with(shown), "before=old"},
		{"not once the setting has changed", b("50").with(shown), "before= !fixed"},
		{"unreadable for now", b(""), "now=100"},
		{"read for the first time", b("200").with(func(c *verdictScene) { c.state.Fix.Was = "" }), "was=200 now=200 !fixed"},
		{"another cause's setting", b("200").with(func(c *verdictScene) { c.state.Fix.Setting = diagnose.SettingSessionTimeout }), "was=200 now=200 !fixed"},
		{"the cause names another subject", b("200").wasAbout("group b"), "now=200"},
		{"a loop ended with a redeploy", b("100").with(func(c *verdictScene) { c.lead().Course.Period, c.lead().Mended = m, at(-6*m) }), "fixed"},
	})
}

func TestFixedSettlesThePendingSteps(t *testing.T) {
	c := fixScene("200")
	c.state.Done = []Done{{Occurrence: 1, Wait: m}, {Occurrence: 1}}
	c.followFix(Examined{Diagnosed: Diagnosed{Diagnosis: c.d}})
	for i, want := range []bool{true, false} {
		if step := c.state.Done[i]; step.Worked != want || step.Judged.Equal(start) != want {
			t.Errorf("step %d: %+v, want worked %v", i, step, want)
		}
	}
}

func TestHowLongAFaultMustStayAway(t *testing.T) {
	b := func(well, period time.Duration) *verdictScene {
		return fixScene("200").with(func(c *verdictScene) { c.lead().Course.WellSince, c.lead().Course.Period = at(-well), period })
	}
	mended := func(ago, period time.Duration) *verdictScene {
		return b(m, period).with(func(c *verdictScene) { c.state.Fix.Mended = at(-ago) })
	}
	twice := func(c *verdictScene) { c.state.Standings = append(c.state.Standings, *c.lead()) }
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.hasFaultStayedAway(start) }, []verdictRow{
		{"6 minutes", b(6*m, 0), true},
		{"less", b(6*m-s, 0), false},
		{"4 for the cache", b(4*m, 0).with(func(c *verdictScene) { c.was().Class = diagnose.CacheThrash }), true},
		{"a quarter more than a loop's period", b(10*m, 8*m), true},
		{"less than that", b(10*m-s, 8*m), false},
		{"several groups stopped", b(h, 0).hadStopped().with(twice), false},
		{"a retired group", b(h, 0).with(func(c *verdictScene) { c.lead().Retired = true }), false},
		{"a job between runs", b(h, 0).with(func(c *verdictScene) { c.lead().Sign.Kind = diagnose.SignBetweenRuns }), false},
		{"a group that was never unwell", b(0, 0).neverAiled(), true},
		{"6 minutes after a redeploy", mended(6*m, 0).hadStopped().with(twice), true},
		{"less after it", mended(6*m-s, 0), false},
		{"less than the loop needs", mended(10*m-s, 8*m), false},
		{"an eviction since", mended(h, 0).with(func(c *verdictScene) { c.lead().Evicted = at(-5 * m) }), false},
		{"not recovered since", mended(h, 0).with(func(c *verdictScene) { c.lead().Course.Wells = 1 }), false},
	})
}

func TestFixedNeedsAChangeThatNoLossFollowed(t *testing.T) {
	loop := func(changes ...diagnose.Change) *verdictScene {
		return fixScene("100").with(func(c *verdictScene) {
			c.state.Since = at(-h)
			c.lead().Evicted = at(-10 * m)
			c.d.At = start
			c.d.Changes = &diagnose.ChangeReport{Changes: diagnose.Changes{List: changes}}
		})
	}
	deploy := func(ago time.Duration) diagnose.Change {
		return diagnose.Change{Kind: diagnose.ChangeNewHosts, From: at(-ago), To: at(-ago)}
	}
	done := func(ago time.Duration) func(*verdictScene) {
		return func(c *verdictScene) { c.state.Done = []Done{{Occurrence: 1, Wait: m, At: at(-ago)}} }
	}
	raised := func(ago time.Duration) func(*verdictScene) {
		return func(c *verdictScene) { c.state.Fix.Now, c.lead().Mended = "200", at(-ago) }
	}

	checkVerdictRows(t, func(c *verdictScene) any { return c.state.showsChange(c.d) }, []verdictRow{
		{"nothing was changed", loop(), false},
		{"a deploy after the last loss", loop(deploy(9 * m)), true},
		{"one whose old consumer timed out", loop(deploy(11 * m)), true},
		{"one that the loop outlived", loop(deploy(20 * m)), false},
		{"a step after the last loss", loop().with(done(9 * m)), true},
		{"a step that the loop outlived", loop().with(done(20 * m)), false},
		{"a limit that was raised after it", loop().with(raised(9 * m)), true},
		{"a raise that the loop outlived", loop().with(raised(20 * m)), false},
	})
}
