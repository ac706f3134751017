package playbooks

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// findItem returns a step of a runbook, and its section.
func findItem(r Runbook, fits func(RunbookItem) bool) (RunbookSection, RunbookItem, bool) {
	for _, s := range r.Sections {
		if i := slices.IndexFunc(s.Items, fits); i >= 0 {
			return s, s.Items[i], true
		}
	}
	return RunbookSection{}, RunbookItem{}, false
}

func TestEveryStepStandsUnderItsCondition(t *testing.T) {
	set := defaultSet(t)
	for _, p := range set.List() {
		if len(p.Branches) > 0 {
			continue
		}

		r, _ := set.Runbook(p.Class)
		if got := r.Sections[0].Heading.String(); got != headingFirst {
			t.Errorf("%s begins with %q", p.Class, got)
		}
		book := set.byClass.get(p.Class)
		for _, st := range book.steps {
			def, _ := book.newExampleClient("").wordStep(st)
			if def.When != "" && def.If == "" {
				t.Errorf("%s: %s has no if", p.Class, def.ID)
			}
			title, _ := def.InGeneral()
			shown := slices.ContainsFunc(r.Sections, func(s RunbookSection) bool {
				hasStep := slices.ContainsFunc(s.Items, func(it RunbookItem) bool { return it.Title.String() == title.String() })
				return s.isBranch(def.Branch()) && hasStep && (def.Avoid == nil || s.warns(def.AvoidInGeneral()))
			})
			if !shown {
				t.Errorf("%s: %s or its Don't isn't under %q", p.Class, def.ID, def.If)
			}
			if s, _, ok := findItem(r, func(it RunbookItem) bool { return it.ID == def.ID }); ok && !s.isBranch(def.Branch()) {
				t.Errorf("%s: %s is under %q", p.Class, def.ID, s.Heading)
			}
		}
	}
}

// A text that loses a sentence may lose what the next one refers to.
func TestBuiltInRunbooksLeaveNoSentenceOut(t *testing.T) {
	set := defaultSet(t)
	for _, p := range set.List() {
		r, _ := set.Runbook(p.Class)
		book := set.byClass.get(p.Class)

		for _, st := range book.steps {
			def, _ := book.newExampleClient("").wordStep(st)
			if _, _, shown := findItem(r, func(it RunbookItem) bool { return it.ID == def.ID }); !shown {
				continue
			}
			texts := []string{avoidText(def.Avoid)}
			switch {
			case len(p.Branches) > 0: // their texts give measurements in sentences of their own, which only a card has
				if def.Tells != "" && generaliseText(def.Tells) == "" && isMainStep(def) {
					t.Errorf("%s: the short runbook loses what %s tells", p.Class, def.ID)
				}
			case def.General.Text == "":
				texts = append(texts, def.Words())
			}

			if left := anyValue.FindString(generalise(strings.Join(texts, " "))); left != "" {
				t.Errorf("%s: %s needs general words for %s", p.Class, def.ID, left)
			}
		}
	}
}

func TestMainCausesSayHowToPreventThem(t *testing.T) {
	for _, class := range []diagnose.Class{diagnose.RestartBurst, diagnose.CacheThrash, diagnose.SessionTimeout, diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.JoinSyncRace} {
		r, _ := defaultSet(t).Runbook(class)
		if text := show(r.Message(at)); !strings.Contains(text, wording.HeadingPrevent) || !strings.Contains(text, "`spring.kafka.") {
			t.Errorf("%s:\n%s", class, text)
		}
	}
}

func showIncidentRunbook(t *testing.T, d diagnose.Diagnosis, done ...string) string {
	t.Helper()
	set := defaultSet(t)
	r, ok := set.IncidentRunbook(set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, done), done)
	if !ok {
		t.Fatal("no runbook")
	}
	return show(r.Message(d.At))
}

func TestAnIncidentsRunbook(t *testing.T) {
	golden(t, "runbook-incident.golden", showIncidentRunbook(t, pollBreach(), "cap-the-batch"))
	if got := showIncidentRunbook(t, withLibrary(pollBreach(), diagnose.LibraryLibrdkafka)); strings.Contains(got, "Spring") {
		t.Errorf("librdkafka is told of Spring:\n%s", got)
	}
}

func TestIncidentRunbooksHaveTheirStepsOnly(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	for name, d := range corpus(t) {
		v := set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil)
		r, _ := set.IncidentRunbook(v, nil)
		var ids, present []string
		for _, s := range r.Sections {
			for _, it := range s.Items {
				if it.ID != "" {
					ids = append(ids, it.ID)
				}
				if it.State == stateNext {
					present = append(present, it.ID)
				}
			}
		}
		if !slices.EqualFunc(ids, v.Steps, func(id string, s richtext.Step) bool { return id == s.ID }) {
			t.Errorf("%s: steps %q", name, ids)
		}
		if hasNext := v.Step != nil && len(wording.Card(v).Next) > 0; hasNext && !slices.Equal(present, []string{v.Step.ID}) || !hasNext && present != nil {
			t.Errorf("%s: the present step is %q", name, present)
		}
	}
}

func TestTheCardHasSpringsPropertyOnlyForSpring(t *testing.T) {
	const property = "spring.kafka.consumer.properties.max.poll.records=230"
	for framework, want := range map[string]bool{"spring": true, "": false} {
		d := pollBreach()
		d.Findings[0].Facts = append(d.Findings[0].Facts, txt("framework", framework))
		if next := wording.Card(defaultSet(t).Fill(wording.View{Diagnosis: &d}, nil)).Diff; strings.Contains(next, property) != want {
			t.Errorf("%q: %s", framework, next)
		}
	}
}

func loadOverlay(t *testing.T, text string) *Set {
	t.Helper()
	set, err := Load(fstest.MapFS{"p.yaml": {Data: []byte(text)}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

const ownVerify = "\n    verify: {read: The lag., shows: It falls., wait: 1m}\n"

func TestAUsersPlaybookWithoutWordsStillReads(t *testing.T) {
	set := loadOverlay(t, `class: poll-interval
meaning: Too slow.
impact: Lag.
steps:
  - id: let-it-catch-up
    title: Sit back
    safety: look
    when: batches == "finishing"
    text: Group {group} has {members} members. Tell its owner.`+ownVerify+`  - id: few
    title: Scale {group} to {baseline_members}
    safety: restart
    when: members < 2
    text: Use the deploy tool.
    command: deploy scale --service "svc-{group}" --topic {group}`+ownVerify+`  - id: many
    title: Call the team
    safety: look
    when: members >= 2
    text: They know.
    command: ssh bastion 'status {group}'`+ownVerify)
	r, _ := set.Runbook(diagnose.PollInterval)
	golden(t, "runbook-overlay.golden", show(r.Message(at)))
	problems, warnings := Review(set, rules.Rules())
	if len(problems)+len(warnings) > 0 {
		t.Errorf("problems %v, warnings %v", problems, warnings)
	}
	begun := strings.Replace(string(set.Source(diagnose.PollInterval)), "    when: members < 2", "    if: few are left\n    when: members < 2", 1)
	if ps := lintOne(t, begun); len(ps) != 2 || !strings.Contains(ps[0].Message, "add them as `if`") {
		t.Errorf("a file that words some of its conditions: %v", ps)
	}
	if p, _ := set.Show(diagnose.PollInterval); !slices.Contains(p.Symptoms.Names, "eviction trigger") {
		t.Errorf("it can't be found by its name: %+v", p.Symptoms)
	}
}

func TestLinksInAUsersPlaybook(t *testing.T) {
	for text, want := range map[string]richtext.Span{
		"See https://wiki.example.com/kafka.html.":                  {Text: "https://wiki.example.com/kafka.html", URL: "https://wiki.example.com/kafka.html"},
		"Read it (https://wiki.example.com/a_(b)).":                 {Text: "https://wiki.example.com/a_(b)", URL: "https://wiki.example.com/a_(b)"},
		"See [our page](https://wiki.example.com/x).":               {Text: "our page", URL: "https://wiki.example.com/x"},
		"See <https://wiki.example.com/x|our page>.":                {Text: "our page", URL: "https://wiki.example.com/x"},
		"See https://wiki.example.com/session.timeout.ms?g={group}": {Text: "https://wiki.example.com/session.timeout.ms?g=a%26b%20%3E", URL: "https://wiki.example.com/session.timeout.ms?g=a%26b%20%3E"},
		"See https://{group}/x":                                     {},
		"Run `curl https://wiki.example.com/x`.":                    {},
	} {
		book := "class: poll-interval\nmeaning: M.\nimpact: I.\nsteps:\n  - id: read\n    title: Read\n    safety: look\n    text: '" + text + "'" + ownVerify
		if ps := lintOne(t, book); len(ps) > 0 {
			t.Errorf("%s: %v", text, ps)
		}
		set := loadOverlay(t, book)
		step, _ := set.Next(diag(diagnose.PollInterval, diagnose.Confirmed, "group a&b >", txt("library", "sarama")), nil)
		var got richtext.Span
		if i := slices.IndexFunc(step.View.Text, func(s richtext.Span) bool { return s.URL != "" }); i >= 0 {
			got = step.View.Text[i]
		}
		if got != want || !strings.Contains(step.Text, want.URL) {
			t.Errorf("%s: link %+v in %q, want %+v", text, got, step.Text, want)
		}
		r, _ := set.Runbook(diagnose.PollInterval)
		inGeneral := slices.ContainsFunc(r.Sections[0].Items[0].Text, func(s richtext.Span) bool { return s.URL != "" && strings.HasPrefix(want.URL, s.URL) })
		if inGeneral != (want.URL != "") {
			t.Errorf("%s: without an incident: %+v", text, r.Sections[0].Items[0].Text)
		}
	}
}

func TestAValueIsNeverALink(t *testing.T) {
	set := loadOverlay(t, "class: poll-interval\nmeaning: M.\nimpact: I.\nsteps:\n  - id: read\n    title: Read\n    safety: look\n    text: Ask {group}."+ownVerify)
	step, _ := set.Next(diag(diagnose.PollInterval, diagnose.Confirmed, "group [here](https://evil.example)"), nil)
	if slices.ContainsFunc(step.View.Text, func(s richtext.Span) bool { return s.URL != "" }) {
		t.Errorf("%+v", step.View.Text)
	}
}
