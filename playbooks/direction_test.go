package playbooks

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// advisedSettings are those whose present value the evidence shows, with the fact and its factor.
var advisedSettings = map[string]struct {
	fact   string
	factor float64
}{
	"session.timeout.ms":                        {"session_timeout_seconds", 1000},
	"max.poll.interval.ms":                      {"rebalance_timeout_seconds", 1000},
	"max.incremental.fetch.session.cache.slots": {"slots", 1},
}

var advisedValue = regexp.MustCompile(`(session\.timeout\.ms|max\.poll\.interval\.ms|max\.poll\.records|max\.incremental[a-z.]+)=(\d+)`)

// withScaled is the diagnosis of one finding, had its settings been so many times as high.
func withScaled(d diagnose.Diagnosis, f diagnose.Finding, times float64) diagnose.Diagnosis {
	f.Facts = slices.Clone(f.Facts)
	for _, s := range advisedSettings {
		if i := slices.IndexFunc(f.Facts, func(x diagnose.Fact) bool { return x.Name == s.fact }); i >= 0 {
			f.Facts[i].Number *= times
		}
	}
	if i := slices.IndexFunc(f.Facts, func(x diagnose.Fact) bool { return x.Name == "poll_limit_seconds" }); i >= 0 {
		f.Facts[i].Number *= times
	}
	d.Findings = []diagnose.Finding{f}
	return d
}

func TestAdvisedSettingsMoveTheRightWay(t *testing.T) {
	t.Parallel()

	set, seen := defaultSet(t), map[string]int{}
	for name, whole := range corpus(t) {
		for _, f := range whole.Findings {
			if f.Family == diagnose.FamilyBasics {
				continue
			}
			for _, times := range []float64{1, 7, 20000} {
				d := withScaled(whole, f, times)
				for _, st := range set.Steps(d) {
					for _, m := range advisedValue.FindAllStringSubmatch(st.Title+" "+st.Text, -1) {
						if st.Safety == richtext.Look || strings.Contains(st.View.Note.String(), m[0]) {
							continue
						}
						seen[m[1]]++
						advised, _ := strconv.ParseFloat(m[2], 64)
						if fault := checkAdvised(st, m[1], advised, factsOf(d)); fault != "" {
							t.Errorf("%s × %g, %s/%s: %s %s", name, times, st.Playbook, st.ID, m[0], fault)
						}
					}
				}
			}
		}
	}
	if len(seen) != len(advisedSettings)+1 {
		t.Errorf("the corpus advises only %v", seen)
	}
}

func checkAdvised(st richtext.Step, setting string, advised float64, v values) (fault string) {
	if setting == "max.poll.records" { // no broker knows it
		if present := cmp.Or(v["logged_batch_records"].Number, v["batch_default"].Number); advised >= present {
			return "doesn't lower " + formatWhole(present)
		}
		return ""
	}
	source := advisedSettings[setting]
	now, known := v[source.fact]
	if !known && setting == "max.poll.interval.ms" { // a broker's finding has no rebalance timeout
		now, known = v["poll_limit_seconds"]
	}
	present := now.Number * source.factor
	// Static ids need a session of some length, which the group may have already.
	kept := advised == present && st.ID == "cheaper-deploys"
	isInDiff := strings.Contains(st.View.Diff, setting+"="+formatWhole(present))
	switch most, limited := v["session_max_seconds"]; {
	case !known && (strings.Contains(st.View.Tells.String(), guessedTimeout) || strings.Contains(st.View.Diff, mayLowerLimit)):
		return ""
	case !known || !isInDiff && !strings.Contains(st.Title+st.Text, "(now "+now.Human(false)+")"):
		return "doesn't show the present value"
	case advised <= present && !kept:
		return "doesn't raise " + now.Human(false)
	case setting == "session.timeout.ms" && limited && advised > most.Number*1000 && !kept:
		return "would be refused"
	}
	return ""
}

func TestASessionIsRaisedOnlyWhereItOutlastsThePause(t *testing.T) {
	secs := func(name string, n float64) diagnose.Fact { return num(name, diagnose.UnitSeconds, n) }
	for name, c := range map[string]struct {
		facts []diagnose.Fact
		want  string
	}{
		"pauses of a minute":         {[]diagnose.Fact{secs("longest_silence_seconds", 61)}, "session.timeout.ms=100000"},
		"a pause below the timeout":  {[]diagnose.Fact{secs("stall_seconds", 30)}, "session.timeout.ms=70000"},
		"beyond the broker's limit":  {[]diagnose.Fact{secs("longest_silence_seconds", 61), secs("session_max_seconds", 60)}, ""},
		"beyond the poll limit":      {[]diagnose.Fact{secs("longest_silence_seconds", 130), secs("rebalance_timeout_seconds", 120), txt("library", "java")}, ""},
		"it may be dead, not paused": {[]diagnose.Fact{secs("away_seconds", 20)}, ""},
	} {
		facts := append([]diagnose.Fact{txt("same_process", "yes"), secs("session_timeout_seconds", 45), secs("heartbeat_interval_seconds", 15)}, c.facts...)
		got := ""
		for _, st := range defaultSet(t).Steps(diag(diagnose.SessionTimeout, diagnose.Likely, "group g", facts...)) {
			got += advisedValue.FindString(st.Title)
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
