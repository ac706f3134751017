package matrix

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// DiffTrial is the start of a real client with the settings of one printed diff.
type DiffTrial struct {
	Client Library `json:"client"`
	// Source is the first place that printed it.
	Source string `json:"source"`
	Change
	// Failure is empty if the client joined a group and processed a record.
	Failure string `json:"failure,omitempty"`

	// pair has the settings that the client had before.
	pair Pair
}

type diffTrials []DiffTrial

// add leaves out a diff of code, and one that is there already.
func (trials *diffTrials) add(pair Pair, source string, step richtext.StepView) {
	change := readChange(step, pair.PairKind)
	isSame := func(other DiffTrial) bool { return other.describe() == change.describe() }

	if len(change.Settings) > 0 && !slices.ContainsFunc(*trials, isSame) {
		*trials = append(*trials, DiffTrial{Client: pair.Library, Source: source, Change: change, pair: pair})
	}
}

// listCardDiffs has those on every path of answers, in both set-ups, with each log and without one.
func (r Run) listCardDiffs(pair Pair, books *playbooks.Set) (diffTrials, error) {
	var trials diffTrials

	for _, access := range accesses {
		verdicts, err := r.replay(pair, access)
		if err != nil {
			return nil, err
		}

		for _, v := range verdicts {
			for _, step := range newCard(books, v.Diagnosis).listReachableSteps() {
				if step.Safety != richtext.ChangeBroker {
					source := fmt.Sprintf("%s (%s, %s), %s/%s", pair.Name(), access, v.Pasted, step.Playbook, step.ID)
					trials.add(pair, source, step.View)
				}
			}
		}
	}
	return trials, nil
}

// listRunbookDiffs has those that `playbooks show -v --library` prints. They are tried on the library's defaults.
func listRunbookDiffs(library Library, books *playbooks.Set) diffTrials {
	options := playbooks.RunbookOptions{Library: diagnose.Library(library)}
	if !slices.Contains(diagnose.Libraries(), options.Library) {
		return nil
	}

	var trials diffTrials
	pair := Pair{PairKind: PairKind{Library: library, Style: usualLoop, DefaultTimeouts: true}}

	for _, book := range books.List() {
		runbook, _ := books.RunbookWith(book.Class, options)
		for _, section := range runbook.Sections {
			for _, item := range section.Items {
				if !changesBroker(book, item.ID) {
					trials.add(pair, fmt.Sprintf("runbook %s/%s", book.Class, item.ID), richtext.StepView{Diff: item.Diff})
				}
			}
		}
	}
	return trials
}

func changesBroker(book playbooks.Playbook, stepID string) bool {
	return slices.ContainsFunc(book.Steps, func(def playbooks.StepDef) bool {
		return def.ID == stepID && def.Safety == richtext.ChangeBroker
	})
}

// tryDiff starts one member in a group of its own.
func (c *curePlay) tryDiff(ctx context.Context, trial DiffTrial) error {
	const patience Seconds = 60

	c.diffSlots <- struct{}{}
	defer func() { <-c.diffSlots }()

	g := &pairGroup{Pair: trial.pair, play: c.matrixPlay, advised: trial.Change}
	g.ctx, g.cancel = context.WithCancelCause(ctx)
	defer g.cancel(nil)

	g.Members = 1
	g.Group = fmt.Sprintf("diff-%03d", c.diffsBegun.Add(1))
	if g.Library == Connect {
		g.Group = ConnectPrefix + g.Group
	}

	g.check("creating a topic", c.Cluster.CreateTopic(ctx, g.topic(), 1, 1))
	g.startMembers()

	for begin := c.Now(); g.readAllReports() == "" && g.ctx.Err() == nil; g.sleep(1) {
		g.check("writing a record", c.bursts.ProduceSync(ctx, NewRecord(TopicPartition{Topic: g.topic(), Partition: 0})).FirstErr())
		if c.Now() > begin+patience {
			return errors.New("it has joined, and processes no record")
		}
	}
	if err := context.Cause(g.ctx); err != nil {
		return err
	}

	if g.Library == Streams || g.Library == Connect {
		return checkSettingsArrived(trial.Settings, g.members[0].readLog())
	}
	return nil
}

var consumerPrefix = regexp.MustCompile(`^(main\.)?consumer\.(override\.)?`)

// checkSettingsArrived reads the consumer's logged configuration, because Streams and Connect ignore a misplaced setting.
func checkSettingsArrived(settings []string, log string) error {
	for _, setting := range settings {
		name, value, _ := strings.Cut(consumerPrefix.ReplaceAllString(setting, ""), "=")
		if !strings.Contains(log, "\t"+name+" = "+value+"\n") {
			return fmt.Errorf("%s doesn't reach its consumer", setting)
		}
	}
	return nil
}
