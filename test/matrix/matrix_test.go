package matrix

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// loadKeptPlays returns the recorded plays of the matrix.
func loadKeptPlays(t *testing.T) []Run {
	t.Helper()

	dirs, err := filepath.Glob("testdata/seed-*")
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no play is kept: %v", err)
	}

	var plays []Run
	for _, dir := range dirs {
		play, err := Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		plays = append(plays, play)
	}
	return plays
}

func TestMatrixReplay(t *testing.T) {
	plays := loadKeptPlays(t)

	for _, play := range plays[:sample.Size(len(plays), 1)] {
		score, err := play.Score()
		if err != nil {
			t.Fatal(err)
		}

		for _, access := range accesses {
			t.Run(fmt.Sprint("seed ", play.Seed, ", ", access), func(t *testing.T) { checkBars(t, score, access) })
		}
	}
}

// checkBars leaves the alike pairs out of the share that is named. For them, the candidates are the right answer.
func checkBars(t *testing.T, score Score, access Access) {
	t.Helper()

	withoutLog := func(v Verdict) bool { return v.Access == access && v.Pasted == pastedNothing }

	all := score.Count(withoutLog)
	if all.Evicted == 0 {
		t.Fatal("no pair was scored")
	}
	if all.Wrong > 1 {
		t.Errorf("%d pairs get another trigger or a false crash, want at most one", all.Wrong)
	}

	distinct := score.Count(func(v Verdict) bool { return withoutLog(v) && v.Pair.Alike == "" })
	if access == fullAccess && 100*distinct.Named < 85*distinct.Evicted {
		t.Errorf("the true trigger is named for %d of %d pairs, want 85 %%", distinct.Named, distinct.Evicted)
	}

	for _, v := range score.Verdicts {
		needsCandidate := access == describing || v.Pair.Alike != ""
		if withoutLog(v) && needsCandidate && v.Pair.Trigger != NoEviction && !v.ListsTrigger() {
			t.Errorf("%s: the true trigger is no candidate", v.Pair.Name())
		}
		if v.Access == access && v.LogStatesTimer() && !v.NamesTrigger() {
			t.Errorf("%s: the %s states the timer, and the trigger isn't named", v.Pair.Name(), v.Pasted)
		}
	}
}

// A change to a pair's truth needs a new play.
func TestKeptMatrixIsConfirmedByItsLogs(t *testing.T) {
	for _, play := range loadKeptPlays(t) {
		for _, pair := range play.Pairs {
			if !slices.Contains(listPairs(), pair.PairKind) {
				t.Errorf("seed %d: %s was recorded with another truth: %+v", play.Seed, pair.Name(), pair.PairKind)
			}
			if doubt := play.findDoubt(pair); doubt != nil {
				t.Errorf("seed %d: %s: %v", play.Seed, pair.Name(), doubt)
			}
		}
	}
}

func TestMatrixDoubtsWhatTheLogsContradict(t *testing.T) {
	pair := Pair{Session: 20, Episodes: []Seconds{100, 200}, Lasts: 40}
	expiries := []datedLoss{{lossExpired, 120, 90}, {lossExpired, 220, 60}}

	for name, c := range map[string]struct {
		trigger Trigger
		losses  []datedLoss
		doubt   string
	}{
		"both episodes":     {SessionTimeout, expiries, ""},
		"one episode":       {SessionTimeout, expiries[:1], "for the episode at 200 s"},
		"a starved member":  {SessionTimeout, append([]datedLoss{{lossExpired, 50, 40}}, expiries...), "before the fault"},
		"another timer":     {RebalanceTimeout, expiries, "an expired session at 120 s"},
		"outside of a join": {JoinSync, expiries, "for the episode at 100 s"},
		"an unplanned one":  {NoEviction, []datedLoss{{lossLeft, 120, 90}}, "a leave at 120 s"},
	} {
		pair.Trigger = c.trigger
		err := pair.checkLosses(c.losses)
		if (err == nil) != (c.doubt == "") || (err != nil && !strings.Contains(err.Error(), c.doubt)) {
			t.Errorf("%s: got %v, want %q", name, err, c.doubt)
		}
	}
}

func drawMatrixPlan(t *testing.T, seed uint64, cure bool) Plan {
	t.Helper()

	plan := Plan{Seed: seed, WarmUp: DefaultWarmUp, Length: DefaultLength, Cure: cure}
	if err := plan.Draw(nil); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return plan
}

func TestMatrixPlanKeepsItsBounds(t *testing.T) {
	for seed := range uint64(200) {
		plan := drawMatrixPlan(t, seed, false)
		if reflect.DeepEqual(plan.Pairs, drawMatrixPlan(t, seed+1, false).Pairs) {
			t.Errorf("seeds %d and %d give one plan", seed, seed+1)
		}

		names := map[string]bool{}
		customIDs := 0
		for _, pair := range plan.Pairs {
			names[pair.Name()] = true
			if pair.ClientID != "" {
				customIDs++
			}

			isBeforeFreeze := pair.CheckAt < plan.Length-freezePhase
			if isBeforeFreeze == (pair.Behaviour == frozenCoordinator) || pair.CheckAt > plan.Length {
				t.Errorf("seed %d: %s is looked at after %d s", seed, pair.Name(), pair.CheckAt)
			}
			if !pair.happensOnce() && len(pair.Episodes) < 2 {
				t.Errorf("seed %d: the fault of %s doesn't recur", seed, pair.Name())
			}
		}

		if len(names) != len(listPairs()) || customIDs != (len(names)+1)/2 {
			t.Errorf("seed %d: %d names, %d custom client ids", seed, len(names), customIDs)
		}
	}
}

func TestCuresCoverEveryLibrary(t *testing.T) {
	cured := map[Library]bool{}
	for _, pair := range drawMatrixPlan(t, 1, true).Pairs {
		cured[pair.Library] = true
	}

	for _, kind := range listAllPairs() {
		if !cured[kind.Library] {
			t.Errorf("no cure is tried for %s", kind.Library)
		}
	}
}

func TestMatrixGrades(t *testing.T) {
	blocked := PairKind{Trigger: SessionTimeout, Reason: byBlockedHandler}
	killed := PairKind{Trigger: SessionTimeout, Reason: byCrash}
	unharmed := PairKind{Trigger: NoEviction, Reason: bySlowProcessing}

	maybeSession := []diagnose.Alternative{{Class: diagnose.ClientUnreachable}}

	for _, c := range []struct {
		truth PairKind
		lead  diagnose.Finding
		want  string
	}{
		{blocked, diagnose.Finding{Class: diagnose.SessionTimeout}, "right"},
		{blocked, diagnose.Finding{Class: diagnose.PollInterval, Alternatives: maybeSession}, "WRONG"},
		{blocked, diagnose.Finding{Class: diagnose.Undecided, Alternatives: maybeSession}, "listed"},
		{blocked, diagnose.Finding{Class: diagnose.ProcessReplaced}, "WRONG"},
		{blocked, diagnose.Finding{Class: diagnose.CrashLoop}, "WRONG"},
		{blocked, diagnose.Finding{Class: diagnose.Undecided}, "MISSING"},
		{killed, diagnose.Finding{Class: diagnose.CrashLoop}, "right"},
		{unharmed, diagnose.Finding{Class: diagnose.SlowBatch}, "right"},
		{unharmed, diagnose.Finding{Class: diagnose.PollInterval}, "WRONG"},
	} {
		v := Verdict{Pair: Pair{PairKind: c.truth}, Diagnosis: diagnose.Diagnosis{Findings: []diagnose.Finding{c.lead}}}
		if got := v.grade(); got != c.want {
			t.Errorf("%s for %s by %s: got %s, want %s", c.lead.Class, c.truth.Trigger, c.truth.Reason, got, c.want)
		}
	}
}

func TestCureFindsSkippedRecord(t *testing.T) {
	from := kadm.OffsetResponses{"t": {0: {Offset: kadm.Offset{At: 5}}}}
	to := kadm.ListedOffsets{"t": {0: {Offset: 8}}}

	if err := checkNoGap("record 0 5\nrecord 0 6\nrecord 0 6\nrecord 0 7\n", "t", from, to); err != nil {
		t.Errorf("a repeated record: %v", err)
	}
	if checkNoGap("record 0 5\nrecord 1 6\nrecord 0 7\n", "t", from, to) == nil {
		t.Error("a skipped record went unnoticed")
	}
}
