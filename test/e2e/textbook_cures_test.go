//go:build e2e && lab

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// nextStep is what a card says after "Next:", with the diff or command below it.
type nextStep string

var (
	nextOnCard   = regexp.MustCompile(`(?m)^Next: .*(\n {2,}.*)*`)
	addedSetting = regexp.MustCompile(`(?m)^\s*\+ ([a-z.]+=\S+)`)
)

func (c card) readNext() nextStep {
	next := nextOnCard.FindString(c.whole)
	if next == "" && strings.HasSuffix(c.title, "Nothing to do") {
		return "Next: nothing to do"
	}
	return nextStep(next)
}

func (n nextStep) listSettings() []string {
	var settings []string
	for _, match := range addedSetting.FindAllStringSubmatch(string(n), -1) {
		settings = append(settings, match[1])
	}
	return settings
}

// cure says which steps end a recipe's fault, and how many presses they may be away.
type cure struct {
	isIn    func(nextStep) bool
	presses int
	// app is the consumer that a card may ask about.
	app *javaClient
}

func setsAbove(name string, floor int) func(nextStep) bool {
	return func(next nextStep) bool {
		return slices.ContainsFunc(next.listSettings(), func(setting string) bool {
			value, err := strconv.Atoi(strings.TrimPrefix(setting, name+"="))
			return err == nil && value > floor
		})
	}
}

func tellsTo(action string) func(nextStep) bool {
	words := regexp.MustCompile(`^Next: (` + action + `)`)
	return func(next nextStep) bool { return words.MatchString(string(next)) }
}

// chooseButton answers truthfully. No recipe restarts its consumer.
func (c cure) chooseButton(shown card) string {
	yesIf := map[bool]string{true: "Yes", false: "No"}

	switch {
	case shown.says("[ It restarted ]") && !c.app.Alive():
		return "It restarted"
	case shown.says("[ Gap in the log ]"):
		return "Gap in the log"
	case !shown.says("[ Yes ]"):
		return "Done → next"
	case shown.says("Is it running?"):
		return yesIf[c.app.Alive()]
	case shown.says("restarted or exited"):
		return yesIf[!c.app.Alive()]
	}
	return "Can't tell"
}

// wantCure returns the step on the card of the bot that has metrics.
func (b *textbook) wantCure(t *testing.T, f fault, want cure) nextStep {
	if b.mustName(f, b.kafkaOnly) {
		b.wantCureAtDesk(t, f, want, b.kafkaOnly)
	}
	return b.wantCureAtDesk(t, f, want, b.withMetrics)
}

// wantCureAtDesk begins with the first version of a card that names the cause. A press goes to the latest one.
func (b *textbook) wantCureAtDesk(t *testing.T, f fault, want cure, desk *desk) nextStep {
	cards := desk.listCards()
	first := slices.IndexFunc(cards, func(c card) bool { return f.isNamedBy(parseMessage(c.at, c.whole, f.group)) })
	if first < 0 {
		t.Errorf("%s: no card names %s, so none has its cure", desk.name, f.class)
		return ""
	}

	shown := cards[first]
	if want.presses > 0 && !want.isIn(shown.readNext()) {
		shown = desk.findLatestCard(shown.thread)
	}

	presses := 0
	for ; presses < want.presses && !want.isIn(shown.readNext()); presses++ {
		shown = desk.press(t, shown, want.chooseButton(shown))
	}

	result := "ok"
	if !want.isIn(shown.readNext()) {
		result = "MISSED"
		t.Errorf("%s: no cure after %d presses:\n%s", desk.name, presses, shown.whole)
	}

	oneLine := strings.Join(strings.Fields(string(shown.readNext())), " ")
	b.addRow(t, desk.name, "cure", result, fmt.Sprint(presses, " pressed"), "", oneLine)
	return shown.readNext()
}

func (d *desk) findLatestCard(thread string) card {
	versions := slices.DeleteFunc(d.listCards(), func(c card) bool { return c.thread != thread })
	return versions[len(versions)-1]
}

// press returns the card once it shows another step.
func (d *desk) press(t *testing.T, shown card, button string) card {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()

	_, err := d.slack.Click(slackdouble.DefaultUser, slackdouble.DefaultChannel, shown.thread, button)
	if err == nil {
		err = d.slack.Wait(ctx, "the next step", func() bool { return d.findLatestCard(shown.thread).readNext() != shown.readNext() })
	}
	if err != nil {
		t.Errorf("%s: pressing %s: %v", d.name, button, err)
	}

	return d.findLatestCard(shown.thread)
}

// wantCuredBy starts a consumer with a step's diff on top of its settings. It must finish all records, and a new one.
func (b *textbook) wantCuredBy(t *testing.T, next nextStep, group string, settings []string) {
	app := b.startApp(t, group, slices.Concat(settings, next.listSettings())...)
	app.awaitLog(t, hasPosition+"|Setting offset for partition", 3)
	b.produce(t, group, 1)

	awaitRecipe(t, "the last commit of group "+group, func() bool {
		lags, err := b.admin.Lag(t.Context(), group)
		isDrained := err == nil && lags.Ok() && !lags[group].Lag.IsEmpty() && lags[group].Lag.Total() == 0
		return isDrained || !app.Alive()
	})

	result := "ok"
	if !app.Alive() || app.countLog(t, pollTimeout) > 0 {
		result = "MISSED"
		t.Errorf("%q doesn't cure the consumer; see %s", next.listSettings(), app.log)
	}
	b.addRow(t, b.withMetrics.name, "cure, applied", result, "", "", strings.Join(next.listSettings(), " "))
}
