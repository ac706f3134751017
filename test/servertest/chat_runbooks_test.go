package servertest_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// typeCommand returns the answer to a slash command as Slack has it.
func typeCommand(r *bottest.Real, text string) *slackdouble.Message {
	r.T.Helper()
	if _, err := r.Double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+text); err != nil {
		r.T.Fatal(err)
	}
	return lastPrivate(r)
}

func lastPrivate(r *bottest.Real) *slackdouble.Message {
	bottest.Pass(3 * time.Second)
	private := r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
	return private[len(private)-1]
}

var playbookSyntax = regexp.MustCompile(`\{[a-z][a-z0-9_]*(\.exact)?\}|\b(has|holds|ruled_out|fit_records|slots_wanted)\(|\w (==|!=) \S`)

func TestSlackShowsEveryRunbookWhole(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		set := r.Server.Playbooks()
		for _, p := range set.List() {
			answer := typeCommand(r, "playbook "+string(p.Class))
			if len(p.Branches) > 0 {
				if _, err := r.Double.Click(slackdouble.DefaultUser, answer.Channel, answer.TS, "More"); err != nil {
					t.Fatalf("%s: %v", p.Class, err)
				}

				answer = lastPrivate(r)
			}

			blocks := bottest.BlocksText(answer)
			if strings.Contains(blocks, ", continued") {
				private := r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
				blocks = bottest.BlocksText(private[len(private)-2]) + blocks
			}

			if found := playbookSyntax.FindString(blocks); found != "" || strings.Contains(blocks, "left out") || strings.Contains(blocks, "…") {
				t.Errorf("%s has %q, or is cut:\n%s", p.Class, found, blocks)
			}
			runbook, _ := set.Runbook(p.Class)
			rest := lettersOf(blocks)
			for _, s := range runbook.Sections {
				parts := []string{s.Heading.String()}
				for _, item := range s.Items {
					parts = append(parts, item.Title.String(), item.Diff, item.Avoid.String())
				}
				for _, part := range parts {
					var found bool
					if _, rest, found = strings.Cut(rest, lettersOf(part)); !found {
						t.Fatalf("%s lacks %q under %q:\n%s", p.Class, part, s.Heading, blocks)
					}
				}
			}
		}
	})
}

var markup = regexp.MustCompile(`\\u0026(gt|lt|amp);|\\u[0-9a-f]{4}|\\n|[^a-zA-Z]`)

func lettersOf(text string) string { return markup.ReplaceAllString(text, "") }

func TestSlackFindsAPlaybookByWhatItLists(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		answers := map[string]string{}
		for _, p := range r.Server.Playbooks().List() {
			for _, term := range slices.Concat(p.Symptoms.Errors, p.Symptoms.Alerts, p.Symptoms.Names) {
				if !sample.Has(term, 6) {
					continue
				}
				for _, typed := range []string{"playbook " + term, term} {
					if answers[typed] == "" {
						answers[typed] = bottest.AllWords(r.AnswerTo(typed))
					}
					got := answers[typed]
					class := string(p.Class)
					isListed := strings.Contains(got, "\n"+class+": ") || strings.Contains(got, "("+class+")")

					if !strings.Contains(got, "playbook "+class) && !isListed {
						t.Errorf("%q doesn't lead to %s:\n%s", typed, p.Class, got)
					}
				}
			}
		}
	})
}

func TestAButtonOpensOneOfSeveralPlaybooks(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		for _, typed := range []string{"playbook UNKNOWN_MEMBER_ID", "playbook KafkaGroupMemberLost", "what is an eviction trigger?", "playbook", "playbook nonsense"} {
			choice := typeCommand(r, typed)
			if strings.Contains(bottest.BlocksText(choice), "left out") {
				t.Errorf("%s is cut: %s", typed, bottest.BlocksText(choice))
			}
			if _, err := r.Double.Click(slackdouble.DefaultUser, choice.Channel, choice.TS, "poll-interval"); err != nil {
				t.Fatalf("%s: %v", typed, err)
			}
			if got := lastPrivate(r).Text; !strings.HasPrefix(got, "Poll timeout: ") {
				t.Errorf("%s: the button gives %q", typed, got)
			}
		}
	})
}

func TestInAThreadThePlaybookIsTheIncidents(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
			d := bottest.NewDiagnosis(diagnose.DiskFull, diagnose.Confirmed)
			d.Findings[0].Facts = []diagnose.Fact{diagnose.FactText("state", "filling")}
			return d, nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		card := r.Slack.Cards()[0].TS
		for _, text := range []string{"playbook", "is there a runbook?", "playbook disk-full", "playbook KafkaDiskFull"} {
			got := r.Ask(text, card, text)
			if !strings.Contains(got, "If the disk is still filling up\n\n1. Next: Enlarge the disk of broker 3") || strings.Contains(got, "I/O errors") {
				t.Errorf("%q is answered with\n%s", text, got)
			}
		}
		if got := r.Ask("other", card, "playbook restart burst"); !strings.Contains(got, "A. If ") {
			t.Errorf("another cause's playbook:\n%s", got)
		}
	})
}

func TestAThreadKnowsTheMainCausesByName(t *testing.T) {
	for class, question := range map[diagnose.Class]string{
		diagnose.RestartBurst: "is it a restart burst?", diagnose.CacheThrash: "is this sustained thrashing?",
		diagnose.PollInterval: "what is the eviction trigger?",
	} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewRig(t)
			r.Oracle.Set(class, diagnose.Confirmed)
			r.Start()
			defer r.Stop()
			r.Post(bottest.Webhook(bottest.Burst("3")))
			bottest.Pass(2 * time.Second)
			if got := r.Ask("q", r.Slack.Cards()[0].TS, question); !strings.Contains(got, bottest.NewDiagnosis(class, diagnose.Confirmed).Findings[0].Headline) {
				t.Errorf("%q is answered with\n%s", question, got)
			}
		})
	}
}
