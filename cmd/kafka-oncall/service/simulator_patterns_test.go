//go:build long

package service

import (
	"io/fs"
	"path"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A pattern that matches nothing checks nothing, so the scorecard would improve whenever a sentence is reworded.
func TestEveryPatternOfTheJudgeMatchesWhatTheBotWrites(t *testing.T) {
	sample.NeedsAll(t)

	messages := writeCorpusCards(t)
	for _, scenario := range listWordyScenarios() {
		_, written := simulate(t, scenario, chooseOpener(scenario.Seed))
		messages = append(messages, written...)
	}

	for _, pattern := range judge.ListUnmatchedPatterns(messages) {
		t.Errorf("nothing that the bot wrote matches %s\nReword it, delete it, or add a scenario that has its sentence.", pattern)
	}
}

// writeCorpusCards returns the first card of each case. They have the words for causes that no scenario plays.
func writeCorpusCards(t *testing.T) (cards []judge.Message) {
	t.Helper()

	set, err := playbooks.Default()
	check(t, err)

	corpus := synthetic.DirFS("../../../diagnose/testdata/corpus")
	cases, err := fs.Glob(corpus, "*/*/case.json")
	check(t, err)

	for _, file := range cases {
		encoded, err := evidencefile.ReadCaseEvidence(corpus, path.Dir(file))
		check(t, err)
		evidence, err := diagnose.Decode(encoded)
		check(t, err)

		diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
		view := wording.View{IncidentID: "i", Target: diagnosis.Target, Phase: wording.PhaseFiring, Diagnosis: &diagnosis}
		card := wording.Card(set.Fill(view, nil))

		lines := []string{card.Command}
		for _, line := range []richtext.Rich{card.Title, card.Summary, card.Also, card.Next, card.Avoid} {
			lines = append(lines, line.String())
		}

		cards = append(cards, judge.Message{Lines: lines})
	}

	return cards
}

// listWordyScenarios returns scenarios in which the bot writes what no first card has, by what each of them adds.
func listWordyScenarios() map[string]draw.Scenario {
	drawn := func(seed uint64, group string) draw.Scenario { return draw.New(seed).WithResponders().Keep(group) }

	unseen := newTroubledGroup(
		draw.Event{Kind: draw.TooSlow, Work: 400 * time.Millisecond, Lasts: 30 * minute},
		draw.Event{Kind: draw.Freezes, At: 18 * minute, Lasts: 3 * minute, Member: 1, Count: 1, Pause: 80 * time.Second},
	)
	unseen.BotFailures = []draw.BotFailure{{Kind: draw.EvidenceGap, At: troubleAt + 12*minute, Lasts: 4 * minute}}

	afterOutage := newTroubledGroup(draw.Event{Kind: draw.AllDead, At: 3 * minute, Lasts: 15 * minute})
	afterOutage.BrokerEvents = []draw.Event{{Kind: draw.BrokerOutage, Broker: 2, At: troubleAt, Lasts: 2 * minute}}
	afterOutage.Groups[0].Acts = []draw.Act{
		{Kind: draw.AskByCommand, At: troubleAt + 8*minute},
		{Kind: draw.PressMore, At: troubleAt + 9*minute},
		{Kind: draw.AskForPostmortem, At: troubleAt + 25*minute},
	}

	takenOver := newTroubledGroup(draw.Event{Kind: draw.OneDead, Member: 1, Lasts: 15 * minute})
	takenOver.Groups[0].Commits = draw.EveryMinute
	takenOver.Groups[0].Work = 70 * time.Millisecond // one consumer alone barely keeps up

	backlog := newTroubledGroup(draw.Event{Kind: draw.AllDead, Clean: true, Lasts: 3 * minute})
	backlog.Groups[0].Work = 100 * time.Millisecond

	together := newPlainGroups(6)
	for i := range together.Groups {
		together.Groups[i].Events = []draw.Event{{Kind: draw.AllDead, Clean: true, At: troubleAt, Lasts: 6 * minute}}
	}

	idleJob := newPlainGroups(1)
	idleJob.HidesOffsetsTopic = true
	idleJob.Groups[0].IsJob = true
	idleJob.Groups[0].Events = []draw.Event{{Kind: draw.JobRun, At: draw.LeadIn - 20*minute, Lasts: 3 * minute}}

	return map[string]draw.Scenario{
		"the opening list":                    idleJob,
		"a whole thread, with its postmortem": drawn(1, "fraud04"),
		"a second trouble":                    drawn(1, "billing00"),
		"a release before the trouble":        drawn(1, "pricing22"),
		"a stuck partition":                   drawn(1, "audit31"),
		"a rise of writes":                    drawn(2, "search17"),
		"a log that decides the cause":        drawn(2, "shipping21"),
		"a backlog after the end":             backlog,
		"checks that see nothing":             unseen,
		"a broker among the changes":          afterOutage,
		"the others take over":                takenOver,
		"a card of many groups":               together,
	}
}
