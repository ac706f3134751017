package playbooks

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestTheShortRunbookSaysWhereEachAnswerLeads(t *testing.T) {
	set := loadBranched(t)
	short, _ := set.RunbookWith(diagnose.SessionTimeout, RunbookOptions{Short: true})
	whole, _ := set.Runbook(diagnose.SessionTimeout)
	shortText, wholeText := show(short.Message(at)), show(whole.Message(at))

	for _, part := range []string{"A. If it paused", "goes on: C.", "Yes: A. No: step 2.", "+ session.timeout.ms=60000", "Don't raise"} {
		if strings.Count(shortText, part) != 1 || !strings.Contains(wholeText, part) {
			t.Errorf("%q isn't in both of:\n%s\n%s", part, shortText, wholeText)
		}
	}

	for _, part := range []string{"If it swaps, add memory", "Read the GC log."} {
		if strings.Contains(shortText, part) || !strings.Contains(wholeText, part) {
			t.Errorf("%q isn't in the second alone:\n%s\n%s", part, shortText, wholeText)
		}
	}
}

func TestExamplesFillEveryDiffForEveryLibrary(t *testing.T) {
	for class, load := range defaultSet(t).byClass {
		book := load()
		for _, library := range diagnose.Libraries() {
			client := book.newExampleClient(library)

			for _, st := range book.steps {
				if len(st.in(library, protocolClassic).diff) > 0 && client.fillDiff(st) == "" {
					t.Errorf("%s: runbook.example lacks a value for the diff of %s, with %s", class, st.def.ID, library)
				}
			}
		}
	}
}

func TestAWholeRunbookHasEveryStepAndWarningOfItsBranches(t *testing.T) {
	set := defaultSet(t)

	for class, load := range set.byClass {
		book := load()
		runbook, _ := set.Runbook(class)

		var lines []richtext.Rich
		for _, section := range runbook.Sections {
			for _, item := range section.Items {
				lines = append(lines, item.Line(), item.Avoid)
			}
		}

		text := strings.ToLower(slices.Concat(lines...).String())
		if before, _, hasGap := strings.Cut(text, "…"); hasGap {
			t.Errorf("%s has no words for a value after %q", class, before[max(0, len(before)-60):])
		}

		for _, st := range book.steps {
			def, _ := book.newExampleClient("").wordStep(st)
			title, _ := def.InGeneral()

			if original, repeats := book.findStep(book.Runbook.SameAs[def.ID]); repeats && original.def.branchID == def.branchID {
				title = nil
			}

			for _, part := range []richtext.Rich{title, richtext.FirstSentence(def.AvoidInGeneral())} {
				if !strings.Contains(text, strings.ToLower(part.String())) {
					t.Errorf("%s lacks %q of %s", class, part, def.ID)
				}
			}
		}
	}
}

func TestARunbookGivesEachFixOnce(t *testing.T) {
	for _, class := range []diagnose.Class{
		diagnose.RestartBurst, diagnose.CacheThrash, diagnose.PollInterval, diagnose.SessionTimeout, diagnose.JoinSyncRace, diagnose.RebalanceTimeout,
	} {
		runbook, _ := defaultSet(t).Runbook(class)
		givenBy := map[string]string{}

		for _, section := range runbook.Sections {
			for _, item := range section.Items {
				for line := range strings.Lines(item.Diff + "\n" + item.Command + "\n") {
					isFix := strings.HasPrefix(line, "kafka-") || (strings.HasPrefix(line, "+") && strings.Contains(line, "="))
					if earlier := givenBy[line]; isFix && earlier != "" && earlier != item.ID {
						t.Errorf("%s: %s and %s both give %q", class, earlier, item.ID, line)
					}

					givenBy[line] = item.ID
				}
			}
		}
	}

	runbook, _ := defaultSet(t).Runbook(diagnose.SessionTimeout)
	requireInOrder(t, show(runbook.Message(at)), "A. If", "2. If the pauses go on, lengthen", "D. If", "lengthen the session", "See A, step 2.")
}

func TestTheRunbookKeepsAUsersWords(t *testing.T) {
	overlay := &fstest.MapFile{Data: []byte("extends: session-timeout\nsteps: " +
		"[{id: cpu-throttling, text: Ask the platform team.}, {id: find-the-pause, tells: Open our dashboard.}]")}
	runbook, _ := loadFolder(t, fstest.MapFS{"team.yaml": overlay}).Runbook(diagnose.SessionTimeout)

	requireInOrder(t, show(runbook.Message(at)), "CPU limit", "Ask the platform team.", "Open our dashboard.")
}

func TestNoRunbookSpeaksAsTheBot(t *testing.T) {
	firstPerson := regexp.MustCompile(`\b(I |I'|[Mm]e\b|[Mm]y |mine\b)`)

	for class := range defaultSet(t).byClass {
		runbook, _ := defaultSet(t).Runbook(class)
		runbook.Title = "" // it is the card's headline, such as "I can't tell yet"

		if text := show(runbook.Message(at)); firstPerson.MatchString(text) {
			t.Errorf("%s says %q", class, firstPerson.FindAllString(text, -1))
		}
	}
}

func TestAnIncidentsRunbookFollowsItsPath(t *testing.T) {
	set := loadBranched(t)
	done := []string{"read-the-log"}
	view := wording.View{Diagnosis: diagnoseLostSession(diagnose.Likely), Phase: wording.PhaseFiring}
	view.Situation.Answers = map[string]diagnose.Answer{"read-the-log": diagnose.Yes}

	runbook, _ := set.IncidentRunbook(set.Fill(view, done), done)
	text := show(runbook.Message(at))

	rest := text
	for _, part := range []string{"If you can't tell", "Done:", "Yes: it paused", "If it paused", "Next:", "+ cache.load(page)"} {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or out of order:\n%s", part, text)
		}
	}
}
