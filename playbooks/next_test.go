package playbooks

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Nobody came back: waiting is done, and the deploy still needs somebody.
func TestADeployThatHangsHasANextStep(t *testing.T) {
	d := diag(diagnose.RollingDeploy, diagnose.Provisional, "group orders",
		diagnose.FactCount("missing_members", 2), diagnose.FactCount("baseline_members", 2), diagnose.FactCount("members", 0))
	if s, _ := defaultSet(t).Next(d, []string{"wait-for-members"}); s == nil || s.ID != "finish-the-deploy" {
		t.Errorf("after waiting: %+v", s)
	}
}

func TestNextSkipsDoneStepsAndEnds(t *testing.T) {
	set, d := defaultSet(t), thrash()
	var ids, done []string
	for {
		s, ok := set.Next(d, done)
		if !ok {
			break
		}
		ids = append(ids, s.ID)
		if s.View.Number != len(ids) || s.View.Of != 4 {
			t.Errorf("step %s is %d of %d, want %d of 4", s.ID, s.View.Number, s.View.Of, len(ids))
		}
		done = append(done, s.ID)
	}
	if got := strings.Join(ids, " "); got != "raise-slots biggest-group who-needs-sessions short-lived-clients" {
		t.Errorf("steps: %s", got)
	}
}

func TestNextWithoutAPlaybook(t *testing.T) {
	if s, ok := defaultSet(t).Next(diag("no-such-class", diagnose.Likely, "group g"), nil); ok {
		t.Errorf("a step came out of nowhere: %+v", s)
	}
	if s, ok := defaultSet(t).Next(diagnose.Diagnosis{}, nil); ok {
		t.Errorf("a step for no finding: %+v", s)
	}
}

// set gives a fact another number, or adds it.
func set(d *diagnose.Diagnosis, name string, u diagnose.Unit, n float64) {
	f := &d.Findings[0]
	for i := range f.Facts {
		if f.Facts[i].Name == name {
			f.Facts[i].Number = n
			return
		}
	}
	f.Facts = append(f.Facts, num(name, u, n))
}

// The size is 10,000 or twice the counted clients, and is only advised if it is above what is set.
func TestComputedSlots(t *testing.T) {
	const slots = "max.incremental.fetch.session.cache.slots="
	for _, c := range []struct {
		consumers, followers, have float64
		steps, want                string
	}{
		{1284, 26, 1000, "raise-slots", slots + "10000"},
		{64, 2, 64, "raise-slots", slots + "10000"},
		{64, 2, 6000, "raise-slots", slots + "10000"},
		{5000, 0, 1000, "raise-slots", slots + "10000"},
		{5000, 1, 1000, "ask-the-platform raise-slots", slots + "11000"},
		{64, 2, 10000, "ask-the-platform raise-slots", slots + "20000"},          // it was measured to thrash
		{13000, 30, 12000, "raise-slots", slots + "27000"},                       // this platform has no such limit
		{1e12, 1e12, 1000, "ask-the-platform raise-slots", slots + "2147483000"}, // no more than Kafka's int
		{1e12, 1e12, 2147483640, "biggest-group", ""},
		{-5, -5, 64, "raise-slots", slots + "10000"},
	} {
		d := thrash()
		set(&d, "demand_consumers", diagnose.UnitCount, c.consumers)
		set(&d, "demand_followers", diagnose.UnitCount, c.followers)
		set(&d, "slots", diagnose.UnitCount, c.have)
		set(&d, "capacity", diagnose.UnitCount, c.have)
		var ids []string
		command := ""
		for _, s := range defaultSet(t).Steps(d) {
			if ids = append(ids, s.ID); s.ID == "raise-slots" {
				command = s.View.Command
			}
		}
		if got := strings.Join(ids, " "); !strings.HasPrefix(got, c.steps) || command != c.want {
			t.Errorf("%v consumers, %v followers, %v slots: %s with %s, want %s with %s", c.consumers, c.followers, c.have, got, command, c.steps, c.want)
		}
	}
}

// The arithmetic on a card says what the functions do.
func TestShownSumIsTheSumThatIsDone(t *testing.T) {
	d := thrash()
	set(&d, "demand_consumers", diagnose.UnitCount, 6000)

	s, _ := defaultSet(t).Next(d, []string{"ask-the-platform"})
	want := "2 × at least 6,026 clients, rounded up to a thousand → 13,000; about 67 MB of heap per broker at 50 partitions"
	if got := s.View.Arithmetic.String(); !strings.HasPrefix(got, want) {
		t.Errorf("%q", got)
	}
}

// A short session is worth a step, the default is not.
func TestShortSessionIsNamed(t *testing.T) {
	for session, want := range map[float64]string{
		6: "session.timeout.ms=45000", 10: "session.timeout.ms=45000", 30: "session.timeout.ms=60000", 1e9: "",
	} {
		d := livedThroughPause()
		set(&d, "session_timeout_seconds", diagnose.UnitSeconds, session)
		set(&d, "longest_silence_seconds", diagnose.UnitSeconds, session+4)
		set(&d, "heartbeat_interval_seconds", diagnose.UnitSeconds, 3)
		got := ""
		for _, s := range defaultSet(t).Steps(d) {
			if s.ID == "longer-session" {
				got = s.View.Command
			}
		}
		if got != want {
			t.Errorf("%v s: %q, want %q", session, got, want)
		}
	}
}

// The pause that can cost a session is the session less one heartbeat interval: a
// shorter one between two polls is not the cause, and the network is looked at.
func TestPauseIsHeldAgainstTheHeartbeat(t *testing.T) {
	for _, c := range []struct {
		stall, beat float64
		step        string
	}{
		{38, 5, "look-at-the-network"},
		{41, 5, "find-the-pause"},
		{29, 15, "look-at-the-network"},
		{31, 15, "find-the-pause"},
	} {
		d := sessionDoubt()
		set(&d, "stall_seconds", diagnose.UnitSeconds, c.stall)
		set(&d, "heartbeat_interval_seconds", diagnose.UnitSeconds, c.beat)
		if slices.ContainsFunc(defaultSet(t).Steps(d), func(s richtext.Step) bool { return s.ID == "look-at-the-network" }) {
			t.Errorf("%+v: the network is blamed, and nothing covers the drop", c)
		}
		d.Findings[0].Facts = append(d.Findings[0].Facts, txt("metrics_cover_drop", "yes"))
		ids := listStepIDs(t, d)
		if !slices.Contains(ids, c.step) || slices.Contains(ids, "find-the-pause") && slices.Contains(ids, "look-at-the-network") {
			t.Errorf("%+v: %v", c, ids)
		}
	}
}

// A step that needs what is not known is left out, and never shows a blank.
func TestStepsNeedTheirFacts(t *testing.T) {
	d := lagging()
	d.Findings[0].Facts = d.Findings[0].Facts[1:] // without lag_records
	for _, s := range defaultSet(t).Steps(d) {
		if s.ID == "one-slow-partition" {
			t.Errorf("text: %q", s.Text)
		}
	}
}

// What a condition can't tell holds as little as its opposite.
func TestUnknownIsNeitherYesNorNo(t *testing.T) {
	d := lagging()
	d.Findings[0].Facts = []diagnose.Fact{num("members", diagnose.UnitCount, 4)}
	for condition, want := range map[string]bool{
		"members > 3": true, "members < 3": false, "lost > 3": false, "not (lost > 3)": false, `who != "orders"`: false,
		"not has(lost)": true, "has(lost) and lost > 3": false, "members > 3 or lost > 3": true, "not has(lost) or lost > 3": true,
	} {
		p, err := program(condition)
		if err != nil || holds(p, factsOf(d).env()) != want {
			t.Errorf("%s: want %v (%v)", condition, want, err)
		}
	}
}

func TestCommandsQuoteOutsideText(t *testing.T) {
	d := lagging()
	d.Findings[0].Class, d.Findings[0].Subject = diagnose.GroupMetadataLost, "group x'; reboot # $(id)"
	d.Findings[0].Facts = []diagnose.Fact{diagnose.FactTime("lost_at", d.At)}
	s, _ := defaultSet(t).Next(d, nil)
	if want := `--group 'x'\''; reboot # $(id)'`; !strings.HasSuffix(s.View.Command, want) {
		t.Errorf("command %q, want the end %q", s.View.Command, want)
	}
	for in, want := range map[string]string{"orders": "orders", "": "''", "-rf": "'-rf'", "a b": "'a b'", "a\nb": "ab", "`id`": "'`id`'"} {
		if got := say.ShellQuote(in); got != want {
			t.Errorf("ShellQuote(%q) = %s, want %s", in, got, want)
		}
	}
}

func TestWorked(t *testing.T) {
	set := defaultSet(t)
	fine := quietDiag()
	fine.RuledOut = []diagnose.RuledOut{{Class: diagnose.CacheThrash, Because: "0 evictions"}}
	blind := quietDiag()
	blind.BlindSpots = []diagnose.BlindSpot{{Reading: "broker_metrics", LeavesOpen: []diagnose.Class{diagnose.CacheThrash}}}
	for _, c := range []struct {
		name  string
		fresh diagnose.Diagnosis
		want  bool
	}{{"ruled out", fine, true}, {"still there", thrash(), false}, {"not visible", blind, false}} {
		if got, err := set.Worked(diagnose.CacheThrash, "raise-slots", c.fresh); err != nil || got != c.want {
			t.Errorf("%s: %v %v, want %v", c.name, got, err, c.want)
		}
	}
	if ok, err := set.Worked(diagnose.RestartBurst, "wait", restartBurst(diagnose.Confirmed, "yes")); err != nil || !ok {
		t.Errorf("a burst that is over: %v %v", ok, err)
	}
	for _, id := range []string{"raise-slots", "nope"} {
		if _, err := set.Worked("no-such-class", id, fine); err == nil {
			t.Errorf("no error for a step that does not exist: %s", id)
		}
	}
}

// Every verify condition can be evaluated, whatever the fresh diagnosis says.
func TestVerifyConditionsEvaluate(t *testing.T) {
	set := defaultSet(t)
	for _, b := range set.List() {
		for _, s := range b.Steps {
			for _, fresh := range []diagnose.Diagnosis{quietDiag(), thrash(), diag(b.Class, diagnose.Likely, "broker 1"), {}} {
				if _, err := set.Worked(b.Class, s.ID, fresh); err != nil {
					t.Errorf("%s %s: %v", b.Class, s.ID, err)
				}
			}
		}
	}
}

func TestTemplates(t *testing.T) {
	v := values{"n": number(diagnose.UnitCount, 2072), "who": {Unit: unit(diagnose.UnitText), Text: "a`b**c{n}"}, "s": number(diagnose.UnitSeconds, 130)}
	for in, want := range map[string]string{
		"plain":                        "plain",
		"`slots={n}` is {n}":           "`slots=2072` is 2,072",
		"**{n}** of {who}":             "*2,072* of a`b**c{n}",
		"wait {s}, `{s}`":              "wait 2 min 10 s, `130`",
		"{Not a name} {} {":            "{Not a name} {} {",
		"{{n} stays":                   "{n} stays",
		"`**not bold**`":               "`**not bold**`",
		"max(a, b) * 2 and **b** `c`.": "max(a, b) * 2 and *b* `c`.",
	} {
		tpl, err := parseTemplate(in)
		if err != nil {
			t.Errorf("%q: %v", in, err)
			continue
		}
		r, err := tpl.fill(v)
		if err != nil || marked(r) != want {
			t.Errorf("%q: %q %v, want %q", in, marked(r), err, want)
		}
	}
	for _, bad := range []string{"`open", "**open", "{open"} {
		if _, err := parseTemplate(bad); err == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}

func TestNumbersAreWrittenForReading(t *testing.T) {
	for _, c := range []struct {
		unit diagnose.Unit
		n    float64
		want string
	}{
		{diagnose.UnitCount, 1310, "1,310"}, {diagnose.UnitCount, 1234567, "1,234,567"}, {diagnose.UnitCount, -1000, "-1,000"},
		{diagnose.UnitCount, 42.55, "42.5"}, {diagnose.UnitCount, 0.64, "0.64"}, {diagnose.UnitCount, 1.5, "1.5"},
		{diagnose.UnitSeconds, 0, "0 s"}, {diagnose.UnitSeconds, 0.64, "640 ms"}, {diagnose.UnitSeconds, 8.1, "8.1 s"}, {diagnose.UnitSeconds, 45, "45 s"},
		{diagnose.UnitSeconds, 59.97, "1 min"}, {diagnose.UnitSeconds, 130, "2 min 10 s"}, {diagnose.UnitSeconds, 300, "5 min"},
		{diagnose.UnitSeconds, 11100, "3 h 5 min"}, {diagnose.UnitSeconds, 3 * 86400, "3 d"}, {diagnose.UnitMillis, 45000, "45 s"},
		{diagnose.UnitBytes, 10608640, "10.6 MB"}, {diagnose.UnitBytes, 512, "512 bytes"}, {diagnose.UnitPercent, 23, "23 %"},
	} {
		if got := number(c.unit, c.n).Human(false); got != c.want {
			t.Errorf("%v %s: %q, want %q", c.n, c.unit, got, c.want)
		}
	}
}

func TestLoadRefusesBadFolders(t *testing.T) {
	for name, fsys := range map[string]fstest.MapFS{
		"faulty yaml": {"x.yaml": {Data: []byte("class: [")}},
		"too large":   {"x.yaml": {Data: make([]byte, maxFile+1)}},
	} {
		if _, err := Load(fsys); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

// One of a thing is one: 1 member, 2 members.
func TestCountsAgreeWithTheirNouns(t *testing.T) {
	for n, want := range map[float64]string{
		0: "0 members for 0 partitions", 1: "1 member for 1 partition", 2: "2 members for 2 partitions", 1001: "1,001 members for 1,001 partitions",
	} {
		tpl, err := parseTemplate("{n} members for {n} partitions")
		if err != nil {
			t.Fatal(err)
		}
		if r, err := tpl.fill(values{"n": number(diagnose.UnitCount, n)}); err != nil || r.String() != want {
			t.Errorf("%v: %q, %v", n, r.String(), err)
		}
	}
}

// A reason that tells what happened is said with its condition while other causes are
// open; a general one as it is.
func TestReasonsHoldAsLongAsTheCause(t *testing.T) {
	for _, tc := range []struct {
		why            string
		happened, open bool
		want           string
	}{
		{"Its heartbeats were fine.", true, true, "If it is this cause: its heartbeats were fine."},
		{"Its heartbeats were fine.", true, false, "Its heartbeats were fine."},
		{"The pauses stay.", false, true, "The pauses stay."},
	} {
		avoid, _ := parseTemplate("Do not.")
		why, _ := parseTemplate(tc.why)
		v := values{}
		if tc.open {
			v["alternatives"] = value{Unit: unit(diagnose.UnitText), Text: "x"}
		}
		if _, r, err := (step{avoid: avoid, why: why, happened: tc.happened}).fillAvoid(v); err != nil || r.String() != tc.want {
			t.Errorf("%q, open %v: %q, %v", tc.why, tc.open, r.String(), err)
		}
	}
}

// Whatever a log alone is taken for, there is a next step, and none that lacks a value.
func TestStepsFromALogAlone(t *testing.T) {
	set := defaultSet(t)
	for _, c := range rules.JudgedClasses() {
		f := diagnose.Finding{Class: c, Subject: "group orders", Basis: diagnose.BasisLogs, Confidence: diagnose.Likely, Decides: "what the coordinator wrote"}
		steps := set.Steps(diagnose.Diagnosis{Findings: []diagnose.Finding{f}})
		if len(steps) == 0 {
			t.Errorf("%s: no step", c)
		}
		for _, s := range steps {
			if s.Title == "" {
				t.Errorf("%s: %s: %s", c, s.ID, s.Text)
			}
		}
	}
}

func TestAHangThatIsHandedOnIsDumpedAndAFullBatchIsShrunk(t *testing.T) {
	for name, want := range map[string]struct{ has, lacks string }{
		"poll-interval/restarted-hang-inherited": {"dump-the-next-owner", "cap-the-batch"},
		"poll-interval/restarted-on-backlog":     {"cap-the-batch", "dump-the-next-owner"},
	} {
		var steps []string
		d := diagnosisOf(t, name)
		for s, ok := defaultSet(t).Next(d, nil); ok; s, ok = defaultSet(t).Next(d, steps) {
			steps = append(steps, s.ID)
		}
		if got := strings.Join(steps, " "); !strings.Contains(got, want.has) || strings.Contains(got, want.lacks) {
			t.Errorf("%s: the steps are %s", name, got)
		}
	}
}
