package playbooks

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// TestCardsAgreeWithThemselves needs no accepted answer, so it also reads the held-out cases.
func TestCardsAgreeWithThemselves(t *testing.T) {
	diagnoses := corpus(t)
	all, _ := classified()
	set, scoped, commands := defaultSet(t), 0, 0
	for _, name := range slices.Sorted(maps.Keys(all.progress)) {
		d, g := diagnoses[name], all.progress[name]
		f := d.Primary()
		v := set.Fill(wording.View{Diagnosis: &d, Phase: wording.PhaseFiring}, nil)
		problems := slices.Concat(checkNamesAreCited(f, g), checkOneLag(wording.Card(v), wording.Thread(v)), checkTable(d))
		for _, st := range v.Steps {
			problems = append(problems, checkCommand(st, f, g)...)
			if commandTopic.MatchString(st.View.Command) {
				commands++
			}
		}
		if len(f.Scope.Partitions) > 1 {
			scoped++
		}
		for _, p := range problems {
			t.Errorf("%s (%s): %s", name, f.Class, p)
		}
	}
	if scoped < sample.Size(30, 1) || commands < sample.Size(30, 1) {
		t.Errorf("only %d findings about several partitions, and %d commands about a topic", scoped, commands)
	}
}

func mentions(text, name string) bool {
	return regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(name) + `($|[^\w-])`).MatchString(text)
}

func checkNamesAreCited(f diagnose.Finding, g diagnose.Group) (problems []string) {
	var cited strings.Builder
	for _, c := range f.Citations {
		cited.WriteString(c.Value + "\n")
	}
	said := f.Headline + "\n" + f.Summary
	for _, p := range g.Progress.Partitions {
		if strings.Contains(said, p.Name()) && mentions(said, p.Name()) && !slices.Contains(f.Scope.Partitions, p.TopicPartition) {
			problems = append(problems, fmt.Sprintf("%s is named and not in scope: %s", p.Name(), said))
		}
		if strings.Contains(f.Headline, p.Name()) && mentions(f.Headline, p.Name()) && !mentions(cited.String(), p.Name()) {
			problems = append(problems, fmt.Sprintf("%s is named and not cited: %s\n%s", p.Name(), f.Headline, &cited))
		}
	}
	for _, m := range f.Scope.Members {
		if m.Name != g.ID && mentions(said, m.Name) && !mentions(cited.String(), m.Name) {
			problems = append(problems, fmt.Sprintf("consumer %s is named and not cited: %s\n%s", m.Name, said, &cited))
		}
	}
	return problems
}

var (
	groupLag = regexp.MustCompile(`(?i)\blag (?:is |rose from [\d,]+ to |went from [\d,]+ to |grew by [\d,]+, to )?(\d[\d,]*\d|\d)\b`)
	// A partition's own lag stands behind its name.
	partitionLag = regexp.MustCompile(`(?m)\S+-\d+: .*$`)
)

func checkOneLag(messages ...richtext.Message) []string {
	var text string
	for _, m := range messages {
		m.Also, m.Text = nil, ""
		text += show(m)
	}
	var figures []string
	for _, m := range groupLag.FindAllStringSubmatch(partitionLag.ReplaceAllString(text, ""), -1) {
		figures = append(figures, m[1])
	}
	if figures = slices.Compact(figures); len(figures) > 1 {
		return []string{fmt.Sprintf("lag is %v:\n%s", figures, text)}
	}
	return nil
}

// checkTable wants the worst partition of the scope in the first row.
func checkTable(d diagnose.Diagnosis) []string {
	scope := d.Primary().Scope.Partitions
	if len(scope) > 0 && slices.ContainsFunc(d.Partitions[min(1, len(d.Partitions)):], func(l diagnose.PartitionLine) bool { return l.Partition == scope[0].Name() }) {
		return []string{"the table begins with " + d.Partitions[0].Partition + ", the scope with " + scope[0].Name()}
	}
	return nil
}

var (
	commandTopic  = regexp.MustCompile(`(?:--topic|--entity-type topics --entity-name) '?([\w.-]+)'?(?::([\d,]+)| --partition (\d+))?`)
	commandNumber = regexp.MustCompile(`(--offset |--to-offset |--start-offset |retention\.ms=|retention\.bytes=)(\d+)`)
)

// checkCommand holds a command's topic, partitions and numbers against the evidence itself.
func checkCommand(st richtext.Step, f diagnose.Finding, g diagnose.Group) (problems []string) {
	m := commandTopic.FindStringSubmatch(st.View.Command)
	if m == nil || len(f.Scope.Partitions) == 0 || strings.Contains(st.View.Command, "--create") {
		return nil
	}
	complain := func(format string, args ...any) {
		problems = append(problems, st.ID+": "+st.View.Command+": "+fmt.Sprintf(format, args...))
	}
	topic, numbers := m[1], strings.FieldsFunc(m[2]+m[3], func(r rune) bool { return r == ',' })
	if !slices.ContainsFunc(f.Scope.Partitions, func(p diagnose.TopicPartition) bool { return p.Topic == topic }) {
		complain("the topic is not in scope")
	}
	allowed := map[string]int64{}
	for _, x := range g.Progress.Topics {
		if x.Topic == topic {
			allowed["retention.ms="], allowed["retention.bytes="] = 2*x.RetentionMS, 2*x.RetentionBytes
		}
	}
	for _, p := range g.Progress.Partitions {
		if p.Topic != topic || !slices.Contains(numbers, strconv.Itoa(int(p.Partition))) {
			continue
		}
		if !slices.Contains(f.Scope.Partitions, p.TopicPartition) {
			complain("%s is not in scope", p.Name())
		}
		next := max(p.Committed, p.Start)
		allowed["--offset "], allowed["--to-offset "], allowed["--start-offset "] = next, next+1, p.Stable
	}
	for _, n := range commandNumber.FindAllStringSubmatch(st.View.Command, -1) {
		if want, ok := allowed[n[1]]; !ok || n[2] != strconv.FormatInt(want, 10) {
			complain("%s%s is not %s's, which is %d", n[1], n[2], topic, want)
		}
	}
	if len(numbers) == 1 && len(f.Scope.Partitions) > 1 && !strings.Contains(st.Text, "affected partitions") {
		complain("it doesn't say that it is about one of several")
	}
	return problems
}

// Topic in loses records now, and other will in a few minutes.
func TestRetentionIsRaisedWhereRecordsGoFirst(t *testing.T) {
	step, _ := defaultSet(t).Next(diagnosisOf(t, "records-expiring/mixed-3101-024-wide-retention"), nil)
	if want := "--entity-name stock-024.in --add-config retention.ms=360000"; step == nil || !strings.Contains(step.View.Command, want) {
		t.Errorf("want %q in %+v", want, step)
	}
}
