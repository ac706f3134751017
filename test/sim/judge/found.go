package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// The files found*.go hold the channel against the bot's own diagnoses. Of a card they read only its colour, its
// playbook, the names on it, and whether its span has an end.

// FoundBars are the rows of those rules. They allow no exception, in a seed or in a story.
var FoundBars = []Bar{TroubleOnOneCard, GreenIsMeasured, EndedCardsRest, AnswersAreFresh}

// audit holds one run to those rules.
type audit struct {
	*hearing
	// findWait returns how long a trouble may last without a card. It reports false while none is due at all.
	findWait func(truth.Trouble, truth.Diagnosis) (_ time.Duration, isDue bool)
}

// question is a command, with the last version of its answer.
type question struct {
	at     time.Duration
	about  truth.Subject
	answer card
}

func (a audit) checkAll(questions []question) {
	if len(a.Diagnoses) == 0 { // the diagnoses of a bot in another process aren't recorded
		return
	}

	for _, foundTrouble := range a.listFoundTroubles() {
		a.checkFoundTrouble(foundTrouble)
	}

	for i := range a.Groups {
		a.checkEvictions(&a.Groups[i])
	}

	for _, t := range a.threads {
		for i := range t.cards[1:] {
			earlier, next := t.cards[:i+1], t.cards[i+1]

			a.checkGreen(earlier, next)
			a.checkBlindEdit(earlier[i], next)
			a.checkEditAfterEnd(earlier, next)
		}
	}

	for _, q := range questions {
		a.checkAnswer(q)
	}
}

// record adds a case of a rule. The breach is empty for one that keeps it.
func (a audit) record(bar Bar, subject truth.Subject, at time.Duration, breach string) {
	check := Check{Bar: bar, At: at, Failed: breach != "", Detail: breach, Kind: subject.String()}
	if subject.Group != "" {
		check.Groups = []string{subject.Group}
	}

	a.add(check)
}

var leastColours = map[truth.Urgency]colour{
	truth.NothingToDo: green, truth.UnknownUrgency: yellow, truth.CanWait: yellow, truth.Today: orange, truth.ActNow: red,
}

// checkAnswer wants an answer no calmer than its diagnosis. Where a check of the same subject ran meanwhile, the
// calmer of the two counts.
func (a audit) checkAnswer(q question) {
	var fresh []colour
	for _, diagnosis := range a.Diagnoses {
		if diagnosis.Target == q.about && q.at <= diagnosis.At && diagnosis.At <= q.answer.At {
			fresh = append(fresh, leastColours[diagnosis.Urgency])
		}
	}

	if len(fresh) == 0 || q.answer.isPlanned || q.answer.isClosed {
		return
	}

	breach := ""
	if least := slices.Min(fresh); q.answer.colour < least {
		breach = fmt.Sprintf("its diagnosis is %s: %s", least, q.answer.Lines[0])
	}

	a.record(AnswersAreFresh, q.about, q.at, breach)
}
