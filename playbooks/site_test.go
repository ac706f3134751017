package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func restartingWith(command string) map[string]string {
	return map[string]string{"restart-consumer": command}
}

func TestATeamGetsItsOwnStepsAndCommands(t *testing.T) {
	const extends = "extends: session-timeout\n"

	set := loadFolder(t, folderOf(
		extends+"teams: [shop, mail]\nsteps: [{id: end-the-pause, command: 'pause {team}'}]",
		extends+"teams: [mail]\nsteps: [{id: end-the-pause, command: 'pause {pod}'}]",
		extends+`steps: [{id: end-the-pause, remedy: restart-consumer}, {`+newStep+`, when: team == "web"}]`,
		branchedPlaybook,
	)).WithSite(Site{
		Commands: restartingWith("restart {group}"),
		Teams:    map[string]map[string]string{"pay": restartingWith("payctl {group}"), "ads": restartingWith("")},
		FindTeam: func(diagnose.Diagnosis) string { return "pay" },
	})

	diagnosis := *diagnoseLostSession(diagnose.Confirmed, txt("group", "a; b"))

	for team, want := range map[string]string{
		"":     "end-the-pause: restart 'a; b'",
		"shop": "end-the-pause: pause shop",
		"mail": "end-the-pause: ",
		"ads":  "end-the-pause: ",
		"web":  "ours: ",
	} {
		if first := set.ForTeam(team).Steps(diagnosis)[0]; first.ID+": "+first.View.Command != want {
			t.Errorf("team %q gets %s: %s", team, first.ID, first.View.Command)
		}
	}

	if command := set.Steps(diagnosis)[0].View.Command; command != "payctl 'a; b'" {
		t.Errorf("the owner gets %s", command)
	}
}

func TestAChangeToThePollTimeoutReachesStaticMembers(t *testing.T) {
	set := loadFolder(t, folderOf("extends: poll-interval\nsteps: [{"+newStep+", before: cap-the-batch}]"))

	if _, found := set.byClass.get(diagnose.PollIntervalStatic).findStep("ours"); !found {
		t.Error("static members lack the step")
	}
}

func TestOneCommandServesEveryRestartAndCostsNoStep(t *testing.T) {
	t.Parallel()

	builtIn := defaultSet(t)
	byCluster := builtIn.WithSite(Site{Commands: restartingWith("shopctl restart")})
	byPod := builtIn.WithSite(Site{Commands: restartingWith("shopctl restart {pod}")})
	served := 0

	for name, diagnosis := range corpus(t) {
		if !slices.Equal(collectIDs(byPod.Steps(diagnosis)), collectIDs(builtIn.Steps(diagnosis))) {
			t.Errorf("%s: the command changes which steps there are", name)
		}

		for _, step := range byCluster.Steps(diagnosis) {
			// This command restarts all consumers, so a step that warns of that must not show it.
			traits, restartsOne := richtext.TraitsOf(&step), diagnose.Remedy{Action: diagnose.RemedyRestartConsumer}
			sparesOthers := slices.Equal(traits.WarnsOf, []diagnose.Remedy{{Action: diagnose.RemedyRestartGroup}})
			restarts := slices.Contains(traits.Does, restartsOne) && !sparesOthers
			if restarts != strings.Contains(step.View.Command+step.Text, "shopctl restart") {
				t.Errorf("%s: %s has the command %q", name, step.ID, step.View.Command)
			}
			if restarts {
				served++
			}
		}
	}

	if served == 0 {
		t.Error("no step restarts a consumer")
	}
}

func TestACommandForOneConsumerStandsBesideAWarningOfRestartingAll(t *testing.T) {
	set := defaultSet(t).WithSite(Site{Commands: restartingWith("shopctl restart {client_id}")})
	steps := set.Steps(diagnosisOf(t, "stuck-partition/live-paused"))

	i := slices.IndexFunc(steps, func(step richtext.Step) bool { return step.ID == "restart-one-client" })
	if i < 0 || steps[i].View.Command != "shopctl restart billing-14-2-0" {
		t.Errorf("no step restarts the one consumer: %v", steps)
	}
}

func TestEveryCauseHasAPreviewWithAUsersStep(t *testing.T) {
	t.Parallel()

	var files []string
	for _, rule := range rules.Rules() {
		files = append(files, "extends: "+string(rule.Class)+"\nsteps: [{"+newStep+`, when: cluster == "prod"}]`)
	}

	set := loadFolder(t, folderOf(files...))

	for _, rule := range rules.Rules() {
		cards := set.Preview(rule, at)
		if len(cards) > 2 || !strings.Contains(wording.Card(cards[len(cards)-1]).Next.String(), "call us") {
			t.Errorf("%s: its %d cards don't end with the user's step", rule.Class, len(cards))
		}
		if rule.Class.Decides() && cards[0].Step == nil {
			t.Errorf("%s: the first card has no step", rule.Class)
		}
	}
}
