//go:build e2e && lab

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// fault is what a recipe has really caused.
type fault struct {
	// group is empty for a fault of the broker.
	group string
	class diagnose.Class
	// at is the eviction, the waking of a frozen process, or the fetch error that shows the cause.
	at time.Time
	// needsMetrics says that without Prometheus it is enough to name no wrong cause.
	needsMetrics bool
}

// lastQuestion leaves a diagnosis its budget of ten seconds within the minute.
const lastQuestion = 50 * time.Second

// alertsWay allows for a scrape, a recording rule, an alerting rule, Alertmanager's wait and a diagnosis.
const alertsWay = 90 * time.Second

func (f fault) deadline() time.Time {
	if f.group == "" { // only an alert opens a thread about fetch sessions
		return f.at.Add(alertsWay)
	}
	return f.at.Add(time.Minute)
}

// isNamedBy allows any reason for the right trigger: a frozen process looks gone, and may die when it wakes.
func (f fault) isNamedBy(a answer) bool { return cmp.Or(a.class.Trigger(), a.class) == f.class }

// rivalCauses are the explanations of the two errors. Other classes, such as a group without members, describe effects.
var rivalCauses = []diagnose.Class{
	diagnose.RestartBurst, diagnose.CacheThrash,
	diagnose.SessionTimeout, diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.JoinSyncRace,
	diagnose.RebalanceTimeout, diagnose.SickLeader, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
	diagnose.CrashLoop, diagnose.RollingDeploy, diagnose.RemovedByAdmin, diagnose.CoordinatorTrouble,
	diagnose.GroupMetadataLost, diagnose.StrayCommits, diagnose.DuplicateStaticID,
}

func (f fault) isMistakenBy(a answer) bool {
	return !f.isNamedBy(a) && slices.Contains(rivalCauses, a.class)
}

// wantNamed asks in all places at once.
func (b *textbook) wantNamed(t *testing.T, f fault) {
	t.Logf("%s at %s", f.class, f.at.Format(time.TimeOnly))
	if f.group != "" {
		b.triggers[f.group] = f.class
	}

	var asking sync.WaitGroup
	for _, desk := range b.desks() {
		asking.Go(func() { b.wantNamedInSlack(t, f, desk) })
		asking.Go(func() { b.judge(t, f, desk, "diagnose", desk.askTerminalRepeatedly(t, f, "")) })
		if f.group != "" {
			asking.Go(func() { b.judge(t, f, desk, "diagnose --group", desk.askTerminalRepeatedly(t, f, f.group)) })
		}
	}
	asking.Wait()
}

func (d *desk) askTerminalRepeatedly(t *testing.T, f fault, group string) []answer {
	var answers []answer
	for _, after := range []time.Duration{10 * time.Second, 30 * time.Second, lastQuestion} {
		time.Sleep(time.Until(f.at.Add(after)))
		answers = append(answers, d.askTerminal(t, f, group))
	}
	return answers
}

// wantNamedInSlack waits for the card before it asks, because a question has the bot refresh the card.
func (b *textbook) wantNamedInSlack(t *testing.T, f fault, desk *desk) {
	const forCommands = 3 * time.Second
	ctx, cancel := context.WithDeadline(t.Context(), f.deadline().Add(-forCommands))
	defer cancel()

	if b.mustName(f, desk) {
		_ = desk.slack.Wait(ctx, "the card", func() bool { // judge tells of a miss
			return slices.ContainsFunc(desk.readCards(f.group), f.isNamedBy)
		})
	}
	time.Sleep(time.Until(f.at.Add(lastQuestion)))

	// Of the versions before the fault, only the one that still stood counts.
	cards := desk.readCards(f.group)
	for len(cards) > 1 && cards[1].at.Before(f.at) {
		cards = cards[1:]
	}

	if f.class == diagnose.CacheThrash { // the thread of the burst before it may end just now
		cards = slices.DeleteFunc(cards, func(a answer) bool {
			return a.class == diagnose.RestartBurst && strings.HasSuffix(a.title, "Over")
		})
	}

	b.judge(t, f, desk, "card", cards)
	b.judge(t, f, desk, "/kafka-diagnose NAME", []answer{desk.askSlack(t, f)})
	if f.group != "" {
		b.judge(t, f, desk, "/kafka-diagnose", []answer{desk.askSlackAboutCluster(t, f.group)})
	}
}

func (b *textbook) mustName(f fault, desk *desk) bool {
	return desk == b.withMetrics || !f.needsMetrics
}

// judge wants the cause named in time, still named by the last answer, and never mistaken.
func (b *textbook) judge(t *testing.T, f fault, desk *desk, place string, answers []answer) {
	shown := answer{at: time.Now()}
	if len(answers) > 0 {
		shown = answers[len(answers)-1]
	}

	first := slices.IndexFunc(answers, f.isNamedBy)
	mistake := slices.IndexFunc(answers, func(a answer) bool { return a.at.After(f.at) && f.isMistakenBy(a) })

	var miss string
	switch {
	case mistake >= 0:
		miss = "WRONG"
		shown = answers[mistake]
	case f.isNamedBy(shown) && answers[first].at.Before(f.deadline()):
		shown = answers[first]
	case b.mustName(f, desk):
		miss = "MISSED"
	}

	after := fmt.Sprintf("%.0f s", shown.at.Sub(f.at).Seconds())
	named := cmp.Or(string(shown.class), "nothing")
	b.addRow(t, desk.name, place, cmp.Or(miss, "ok"), after, named, shown.title)

	if miss != "" {
		t.Errorf("%s, %s: names %s after %s, want %s: %s", desk.name, place, named, after, f.class, shown.title)
	}
}

// wantAlertOnCard wants an alert only in threads about the group, or without one about the broker.
func (b *textbook) wantAlertOnCard(t *testing.T, alert, group string) {
	desk := b.withMetrics
	ctx, cancel := context.WithTimeout(t.Context(), alertsWay-lastQuestion)
	defer cancel()

	var cards []*slackdouble.Message
	namesAlert := func(m *slackdouble.Message) bool { return strings.Contains(m.Terminal(), alert) }
	err := desk.slack.Wait(ctx, "a thread with "+alert, func() bool {
		cards = slices.DeleteFunc(desk.slack.Messages(slackdouble.DefaultChannel), func(card *slackdouble.Message) bool {
			return card.ThreadTS != "" || !slices.ContainsFunc(desk.slack.Thread(card.Channel, card.TS), namesAlert)
		})
		return len(cards) > 0
	})

	switch {
	case err == nil:
	case b.hasJoinedGroupsIncident(t, alert, group):
		b.addRow(t, desk.name, alert, "ok", "", "", "joined after another alert")
	default:
		t.Error(err)
		b.addRow(t, desk.name, alert, "MISSED", "", "nothing", "")
	}

	for _, card := range cards {
		result := "ok"
		if !namesSubject(cutHeading(card.Terminal()), group) {
			result = "WRONG"
			t.Errorf("%s is not on the card of %s:\n%s", alert, cmp.Or(group, "the broker"), card.Terminal())
		}

		said := parseMessage(time.Now(), card.Terminal(), group)
		b.addRow(t, desk.name, alert, result, "", string(said.class), said.title)
	}
}

// hasJoinedGroupsIncident asks the bot's log, because a card names only the first of its alerts.
func (b *textbook) hasJoinedGroupsIncident(t *testing.T, alert, group string) bool {
	log := readFile(t, filepath.Join(b.artifacts, b.withMetrics.name, "bot.log"))

	joined := regexp.MustCompile(`decision=joined .*alert=` + alert + ` .*(incident_id=\w+)`).FindStringSubmatch(log)
	if joined == nil {
		return false
	}

	return regexp.MustCompile(joined[1] + ` purpose=first .*subject="group ` + group + `"`).MatchString(log)
}

// wantCalm watches a recipe that causes no error for a minute.
func (b *textbook) wantCalm(t *testing.T, began time.Time, clients ...*javaClient) {
	time.Sleep(time.Minute)

	for _, client := range clients {
		if !client.Alive() || client.countLog(t, sessionNotFound+"|"+unknownMember) > 0 {
			t.Errorf("the recipe failed: its client has ended or logged an error; see %s", client.log)
		}
	}

	for _, desk := range b.desks() {
		alarms := slices.DeleteFunc(desk.listAlarms(t, began), b.namesEvictedGroup)
		if len(alarms) == 0 {
			b.addRow(t, desk.name, "everywhere", "ok", "", "nothing red", "")
			continue
		}

		t.Errorf("%s: red without an error: %q", desk.name, alarms)
		b.addRow(t, desk.name, "everywhere", "WRONG", "", "red", alarms[0])
	}
}

// listAlarms returns the red titles of recent cards, of /kafka-diagnose and of the terminal.
func (d *desk) listAlarms(t *testing.T, since time.Time) []string {
	const red = "🔴"
	var alarms []string

	for _, card := range d.listCards() {
		if card.at.After(since) && strings.Contains(card.title, red) {
			alarms = append(alarms, card.title)
		}
	}

	if title, _, _ := strings.Cut(d.typeCommand(t, ""), "\n"); strings.Contains(title, red) {
		alarms = append(alarms, title)
	}

	for _, finding := range d.runDiagnose(t, "") {
		if finding.Urgency == diagnose.ActNow {
			alarms = append(alarms, finding.Headline)
		}
	}

	return alarms
}

func (b *textbook) namesEvictedGroup(title string) bool {
	for group := range b.triggers {
		if namesSubject(title, group) {
			return true
		}
	}
	return false
}

// wantNoWrongTriggerOnCards reads the cards of the whole run, because a later recipe can mislead an earlier one's card.
func (b *textbook) wantNoWrongTriggerOnCards(t *testing.T) {
	for _, desk := range b.desks() {
		for group, trigger := range b.triggers {
			cards := desk.readCards(group)
			if i := slices.IndexFunc(cards, fault{class: trigger}.isMistakenBy); i >= 0 {
				t.Errorf("%s: at %s a card names %s for group %s: %s", desk.name, cards[i].at.Format(time.TimeOnly), cards[i].class, group, cards[i].title)
				b.addRow(t, desk.name, "card", "WRONG", "", string(cards[i].class), cards[i].title)
			}
		}
	}
}

// wantNoCardAbout fails for a card about a group whose consumers were only closed.
func (b *textbook) wantNoCardAbout(t *testing.T, groups ...string) {
	for _, desk := range b.desks() {
		for _, group := range groups {
			if cards := desk.readCards(group); len(cards) > 0 {
				t.Errorf("%s: a card about the healthy group %s: %s", desk.name, group, cards[0].title)
				b.addRow(t, desk.name, "card", "WRONG", "", string(cards[0].class), cards[0].title)
			}
		}
	}
}

func (b *textbook) addRow(t *testing.T, cells ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()

	recipe := path.Base(t.Name()) + "\t"
	b.rows = append(b.rows, recipe+strings.Join(cells, "\t"))

	// The answers to one recipe come in any order.
	first := slices.IndexFunc(b.rows, func(row string) bool { return strings.HasPrefix(row, recipe) })
	slices.Sort(b.rows[first:])
}

func (b *textbook) formatTable() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)

	fmt.Fprintln(table, "recipe\tsources\twhere\tresult\tafter\tnamed\ttitle")
	fmt.Fprintln(table, strings.Join(b.rows, "\n"))
	table.Flush()

	return text.String()
}
