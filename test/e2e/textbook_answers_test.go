//go:build e2e && lab

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// answer is what a terminal, a command or a card has said about one group, or about the broker.
type answer struct {
	at time.Time
	// class is empty if it names no cause for that subject.
	class diagnose.Class
	title string
}

// keepsRestarting is true of the broker by the time of the burst, and may stand beside the cause of its errors.
const keepsRestarting = diagnose.BrokerDown

// terminalFinding is a finding in the JSON of `diagnose`.
type terminalFinding struct {
	Class             diagnose.Class
	Urgency           diagnose.Urgency
	Subject, Headline string
}

// runDiagnose asks about a group, or without one about the cluster. It keeps the answer and its evidence.
func (d *desk) runDiagnose(t *testing.T, group string) []terminalFinding {
	name := path.Base(t.Name()) + time.Now().Format("-150405-")
	args := slices.Concat([]string{"diagnose", "-o", "json"}, d.sources)
	if group == "" {
		name += "cluster"
	} else {
		name += "group"
		args = append(args, "--group", group)
	}

	file := filepath.Join(filepath.Dir(d.config), name)
	var problems strings.Builder
	command := exec.CommandContext(t.Context(), d.binary, append(args, "--record", file+".json.gz")...)
	command.Stderr = &problems
	output, exit := command.Output() // it also exits with an error if it names a cause

	var report struct{ Findings []terminalFinding }
	if err := json.Unmarshal(output, &report); err != nil {
		t.Errorf("%s: %q gave no diagnosis: %v\n%s%s", d.name, args, exit, output, &problems)
		return nil
	}

	text, _ := exec.CommandContext(t.Context(), d.binary, "replay", file+".json.gz").CombinedOutput()
	if err := os.WriteFile(file+".txt", slices.Concat(text, []byte("\n"), output), 0o600); err != nil {
		t.Error(err)
	}

	return report.Findings
}

// askTerminal returns the leading finding on the fault's subject. The cluster's may follow those of earlier recipes.
func (d *desk) askTerminal(t *testing.T, f fault, group string) answer {
	asked := time.Now()
	findings := d.runDiagnose(t, group)

	for _, finding := range findings {
		isOnSubject := namesSubject(finding.Subject, f.group) && finding.Class != keepsRestarting
		if group != "" || isOnSubject {
			return answer{asked, finding.Class, fmt.Sprintf("%s (%s)", finding.Headline, finding.Urgency)}
		}
	}

	return answer{at: asked}
}

// typeCommand returns the text of the answer to /kafka-diagnose.
func (d *desk) typeCommand(t *testing.T, words string) string {
	changeLog := d.slack.Journal(0)
	before := changeLog[len(changeLog)-1].Seq
	if _, err := d.slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+words); err != nil {
		t.Error(err)
		return ""
	}

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()

	var text string
	err := d.slack.Wait(ctx, "the answer to /kafka-diagnose "+words, func() bool {
		for _, entry := range d.slack.Journal(before) {
			isPrivate := entry.Message != nil && entry.Message.OnlyFor != ""
			if isPrivate && !strings.HasPrefix(entry.Message.Text, "I'm looking into") {
				text = entry.Message.Terminal()
			}
		}
		return text != ""
	})
	if err != nil {
		t.Errorf("%s: %v", d.name, err)
	}

	return text
}

func (d *desk) askSlack(t *testing.T, f fault) answer {
	words := sessionNotFound
	if f.group != "" {
		words = "group " + f.group
	}

	asked := time.Now()
	return parseMessage(asked, d.typeCommand(t, words), f.group)
}

// triggersInHeadlines are needed where an answer lists several groups, because its footer is only about the first.
var triggersInHeadlines = map[diagnose.Class]*regexp.Regexp{
	diagnose.PollInterval:   regexp.MustCompile(`max\.poll\.interval\.ms|poll timeout`),
	diagnose.SessionTimeout: regexp.MustCompile(`session.timeout`),
	diagnose.JoinSyncRace:   regexp.MustCompile(`JoinGroup and SyncGroup`),
}

// askSlackAboutCluster returns what a bare /kafka-diagnose says in its first headline about the group.
func (d *desk) askSlackAboutCluster(t *testing.T, group string) answer {
	said := answer{at: time.Now()}
	headline := regexp.MustCompile(`(?m)([Gg]roup ` + group + `\b.*?)(\. | — | \(https|$)`)
	if found := headline.FindStringSubmatch(d.typeCommand(t, "")); found != nil {
		said.title = found[1]
	}

	for trigger, words := range triggersInHeadlines {
		if words.MatchString(said.title) {
			said.class = trigger
		}
	}

	return said
}

// listCards returns each version of each card that everybody sees.
func (d *desk) listCards() []card {
	public := d.slack.Messages(slackdouble.DefaultChannel)
	cards, _ := d.read()

	return slices.DeleteFunc(cards, func(c card) bool {
		return !slices.ContainsFunc(public, func(card *slackdouble.Message) bool { return card.TS == c.thread })
	})
}

// readCards returns what the cards have said about a group, or without one about the broker.
func (d *desk) readCards(group string) []answer {
	var answers []answer
	for _, card := range d.listCards() {
		said := parseMessage(card.at, card.whole, group)
		if namesSubject(cutHeading(card.whole), group) && said.class != keepsRestarting {
			answers = append(answers, said)
		}
	}
	return answers
}

var playbookInFooter = regexp.MustCompile(`playbook: ([a-z ]*[a-z])`)

func parseMessage(at time.Time, text, group string) answer {
	title, _, _ := strings.Cut(text, "\n")
	parsed := answer{at: at, title: title}

	if footer := playbookInFooter.FindStringSubmatch(text); footer != nil && namesSubject(cutHeading(text), group) {
		parsed.class = diagnose.Class(strings.ReplaceAll(footer[1], " ", "-"))
	}

	return parsed
}

// cutHeading returns a message's title, its underline and the line below that.
func cutHeading(text string) string {
	lines := strings.SplitN(text, "\n", 4)
	return strings.Join(lines[:min(3, len(lines))], "\n")
}

// namesSubject reports whether a text names the group, or without one the broker.
func namesSubject(text, group string) bool {
	if group == "" {
		return regexp.MustCompile(`(?i)\bbroker.1\b`).MatchString(text)
	}
	return regexp.MustCompile(`\b` + group + `\b`).MatchString(text)
}
