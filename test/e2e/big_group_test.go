//go:build e2e && lab

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	bigGroupID = "checkout"
	bigMembers = 200
	// The victims' numbers differ, so that a count shows which fault it is of.
	slowMembers, frozenMembers = 3, 2
)

// podSizes are the consumers in each process.
var podSizes = []int{slowMembers, frozenMembers, 39, 39, 39, 39, 39}

// bigGroup is one group whose processes each have a host of their own.
type bigGroup struct {
	*textbook
	// test is the whole test, because the processes outlive the subtest that starts them.
	test    *testing.T
	preload string
	pods    []*javaClient
}

// TestBigGroup gives one group of 200 Java consumers a rolling deploy, a poll timeout and a freeze. Each can be run alone.
func TestBigGroup(t *testing.T) {
	group := startBigGroup(t)
	defer group.closePods()

	group.play(t, "deploy", ampleSlots, group.playDeploy)
	group.play(t, "poll-timeout", ampleSlots, group.playPollTimeout)
	group.play(t, "freeze", ampleSlots, group.playFreeze)

	t.Log("\n" + group.formatTable())
}

func startBigGroup(t *testing.T) *bigGroup {
	book := startTextbook(t, ampleSlots, "")
	preload, err := book.BuildHostPreload(t.Context())
	must(t, err)

	book.createTopic(t, bigGroupID, 2*bigMembers)
	book.keepWriting(t, bigGroupID, bigMembers/5)

	g := &bigGroup{textbook: book, test: t, preload: preload}
	for _, consumers := range podSizes {
		g.pods = append(g.pods, g.startPod(consumers))
	}

	g.awaitMembers(t, bigGroupID, bigMembers)
	time.Sleep(45 * time.Second)
	return g
}

func (g *bigGroup) startPod(consumers int) *javaClient {
	program := g.java.With("App", "bootstrap.servers="+g.Info().Bootstrap, "group.id="+bigGroupID, "app.topic="+bigGroupID)
	program = program.With(fmt.Sprint("app.consumers=", consumers), "max.poll.interval.ms=90000")

	// Long waits leave the machine to the broker.
	program = program.With("app.poll.ms=1000", "fetch.max.wait.ms=5000", "retry.backoff.ms=1000")
	program.Env = []string{"LD_PRELOAD=" + g.preload, fmt.Sprint("CONSUMER_HOST=127.0.1.", g.clients+1)}

	return g.startClient(g.test, bigGroupID, program)
}

// closePods closes all at once, which saves a rebalance for each.
func (g *bigGroup) closePods() {
	for _, pod := range g.pods {
		pod.input.Close()
	}
}

// playDeploy starts each new process before it closes the old one, as Kubernetes does.
func (g *bigGroup) playDeploy(t *testing.T) {
	began := time.Now()

	for i, consumers := range podSizes {
		old := g.pods[i]
		g.pods[i] = g.startPod(consumers)
		g.awaitMembers(t, bigGroupID, bigMembers+consumers)
		time.Sleep(readersPause)

		must(t, old.input.Close())
		g.awaitMembers(t, bigGroupID, bigMembers)
	}

	deploy := fault{group: bigGroupID, class: diagnose.RollingDeploy, at: time.Now()}
	g.wantCalm(t, began, g.pods...)
	g.wantAnswersToCount(t, deploy, bigMembers)

	for _, desk := range g.desks() {
		said := desk.readCards(bigGroupID)
		for _, finding := range desk.runDiagnose(t, bigGroupID) {
			said = append(said, answer{class: finding.Class, title: finding.Headline})
		}

		if i := slices.IndexFunc(said, deploy.isMistakenBy); i >= 0 {
			t.Errorf("%s: a deploy is taken for %s: %s", desk.name, said[i].class, said[i].title)
		}
	}
}

func (g *bigGroup) playPollTimeout(t *testing.T) {
	pod := g.pods[0]
	pod.block(t, slowMembers)
	pod.awaitLog(t, pollTimeout, slowMembers)
	slept := fault{group: bigGroupID, class: diagnose.PollInterval, at: time.Now()}

	time.Sleep(readersPause)
	pod.resume(t)
	g.awaitMembers(t, bigGroupID, bigMembers)

	g.wantCardsToCount(t, slept, slowMembers)
	g.wantAnswersToCount(t, slept, slowMembers)
}

func (g *bigGroup) playFreeze(t *testing.T) {
	pod := g.pods[1]
	must(t, pod.Signal(syscall.SIGSTOP))
	g.awaitMembers(t, bigGroupID, bigMembers-frozenMembers)

	time.Sleep(readersPause)
	must(t, pod.Signal(syscall.SIGCONT))
	frozen := fault{group: bigGroupID, class: diagnose.SessionTimeout, at: time.Now()}
	g.awaitMembers(t, bigGroupID, bigMembers)

	g.wantCardsToCount(t, frozen, frozenMembers)
	g.wantAnswersToCount(t, frozen, frozenMembers)
}

// wantCardsToCount must come before any question, which has the bot refresh the card.
func (g *bigGroup) wantCardsToCount(t *testing.T, f fault, members int) {
	ctx, cancel := context.WithDeadline(t.Context(), f.at.Add(alertsWay))
	defer cancel()

	for _, desk := range g.desks() {
		latest := answer{at: f.at}
		_ = desk.slack.Wait(ctx, "the card", func() bool { // judgeCount tells of a miss
			if cards := desk.readCards(f.group); len(cards) > 0 {
				latest = cards[len(cards)-1]
			}
			return f.isCountedBy(latest, members)
		})

		g.judgeCount(t, f, members, desk, "card", latest)
	}
}

func (g *bigGroup) wantAnswersToCount(t *testing.T, f fault, members int) {
	time.Sleep(time.Until(f.at.Add(30 * time.Second)))

	for _, desk := range g.desks() {
		g.judgeCount(t, f, members, desk, "diagnose --group", desk.askTerminal(t, f, f.group))
		g.judgeCount(t, f, members, desk, "/kafka-diagnose NAME", desk.askSlack(t, f))
	}
}

func (f fault) isCountedBy(a answer, members int) bool {
	count := regexp.MustCompile(fmt.Sprintf(`\b%d consumers`, members))
	return f.isNamedBy(a) && count.MatchString(a.title)
}

func (g *bigGroup) judgeCount(t *testing.T, f fault, members int, desk *desk, place string, said answer) {
	result := "ok"
	if !f.isCountedBy(said, members) {
		result = "MISSED"
		t.Errorf("%s, %s: names %q, want %s of %d consumers: %s", desk.name, place, said.class, f.class, members, said.title)
	}

	after := fmt.Sprintf("%.0f s", said.at.Sub(f.at).Seconds())
	g.addRow(t, desk.name, place, result, after, string(said.class), said.title)
}
