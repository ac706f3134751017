//go:build e2e && lab

package e2e

import (
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	sessionNotFound = "FETCH_SESSION_ID_NOT_FOUND"
	pollTimeout     = "consumer poll timeout has expired"
	unknownMember   = "UNKNOWN_MEMBER_ID|coordinator is not aware of this member"

	// The values of max.incremental.fetch.session.cache.slots: the tutorial's fault, its fix, and one that can thrash.
	oneSlot, ampleSlots, scarceSlots = 1, 10000, 16
)

// impatient are the settings of the tutorial's consumer.
var impatient = []string{"max.poll.interval.ms=10000", "max.poll.records=1", "app.commit.each=true"}

// TestTextbook plays the recipes by which tutorials reproduce FETCH_SESSION_ID_NOT_FOUND and UNKNOWN_MEMBER_ID, on one
// new broker. Three of them cause no error, so race, burst and thrashing add what it takes. Each can be run alone.
// The bots have only the documented ACLs, and another group is deployed during each eviction.
func TestTextbook(t *testing.T) {
	book := startTextbook(t, oneSlot, readFile(t, "testdata/textbook/rules.yaml"))

	book.play(t, "one-slot", oneSlot, book.playOneSlot)
	book.play(t, "sleep", ampleSlots, func(t *testing.T) { book.playSleep(t, "orders", readersPause) })
	book.play(t, "sleep-at-once", ampleSlots, func(t *testing.T) { book.playSleep(t, "refunds", 0) })
	book.play(t, "stop-idle", ampleSlots, book.playIdleStop)
	book.play(t, "stop-busy", ampleSlots, book.playBusyStop)
	book.play(t, "zero-poll", ampleSlots, book.playZeroPoll)

	book.play(t, "race", ampleSlots, book.playRace)
	book.play(t, "burst", ampleSlots, book.playBurst)
	book.play(t, "thrashing", scarceSlots, book.playThrashing)

	// Before the burst, this would make the burst's restart the third in 15 minutes, which is a restart loop.
	book.play(t, "lone-restart", scarceSlots, book.playLoneRestart)

	book.wantNoWrongTriggerOnCards(t)
	book.wantNoCardAbout(t, "g1", "g2", "g3", "search")
	book.wantNoCardAbout(t, book.neighbours...)
	book.wantNoMoreACLs(t)
	t.Log("\n" + book.formatTable())
}

// playOneSlot causes no error, because Kafka 3.9 makes no sessions at all with fewer than eight slots.
func (b *textbook) playOneSlot(t *testing.T) {
	began := time.Now()
	b.createTopic(t, "clicks", 6)
	first := b.startConsole(t, "g1", "clicks")
	second := b.startConsole(t, "g2", "clicks")
	b.trickle(t, "clicks")

	b.wantCalm(t, began, first, second)
}

// playLoneRestart causes no error, because a consumer drops its session when a fetch in flight fails.
func (b *textbook) playLoneRestart(t *testing.T) {
	began := time.Now()
	b.createTopic(t, "views", 6)
	console := b.startConsole(t, "g3", "views")
	b.produce(t, "views", 3)
	b.restartBroker(t, ampleSlots)

	b.wantCalm(t, began, console)
}

// playSleep writes the records after a pause. Without one they come before the group's first commit.
func (b *textbook) playSleep(t *testing.T, group string, pause time.Duration) {
	b.deployNeighbour(t)
	b.createTopic(t, group, 3)
	settings := append([]string{"app.work.ms=15000"}, impatient...)
	app := b.startApp(t, group, settings...)
	app.awaitLog(t, hasPosition, 3)
	time.Sleep(pause)
	b.produce(t, group, 3)

	app.awaitLog(t, pollTimeout, 1)
	slept := fault{group: group, class: diagnose.PollInterval, at: time.Now()}
	b.wantNamed(t, slept)
	next := b.wantCure(t, slept, cure{isIn: setsAbove("max.poll.interval.ms", 15000)})

	app.awaitLog(t, "app dies of .*CommitFailedException", 1)
	b.wantCuredBy(t, next, group, settings)
}

func (b *textbook) playIdleStop(t *testing.T) {
	const group = "billing"
	b.deployNeighbour(t)
	b.createTopic(t, group, 3)
	app := b.startApp(t, group, impatient...)
	app.awaitLog(t, hasPosition, 3)
	b.produce(t, group, 3)

	b.playStop(t, group, app)
	b.wantAlertOnCard(t, "KafkaGroupUnknownMember", group)
}

func (b *textbook) playBusyStop(t *testing.T) {
	const group = "shipping"
	b.deployNeighbour(t)
	b.createTopic(t, group, 3)
	app := b.startApp(t, group, impatient...)
	app.awaitLog(t, hasPosition, 3)
	b.trickle(t, group)

	b.playStop(t, group, app)
}

func (b *textbook) playStop(t *testing.T, group string, app *javaClient) {
	time.Sleep(readersPause)
	must(t, app.Signal(syscall.SIGSTOP))
	wakesAt := time.Now().Add(time.Minute)

	b.awaitMembers(t, group, 0)
	time.Sleep(time.Until(wakesAt))
	must(t, app.Signal(syscall.SIGCONT))

	stopped := fault{group: group, class: diagnose.SessionTimeout, at: time.Now()}
	b.wantNamed(t, stopped)
	b.wantCure(t, stopped, cure{isIn: tellsTo("find and end |start .* and end what paused"), presses: 1, app: app})
	app.awaitLog(t, unknownMember, 1)
}

// playZeroPoll causes no error, because each poll takes the join a little further.
func (b *textbook) playZeroPoll(t *testing.T) {
	const group = "search"
	began := time.Now()
	b.createTopic(t, group, 3)
	app := b.startApp(t, group, "app.poll.ms=0")
	app.awaitLog(t, hasPosition, 3)
	b.produce(t, group, 3)

	b.wantCalm(t, began, app)
}

// playRace blocks a second member after its JoinGroup, as slow work after a poll(Duration.ZERO) would.
func (b *textbook) playRace(t *testing.T) {
	const group = "payments"
	b.deployNeighbour(t)
	b.createTopic(t, group, 3)
	leader := b.startApp(t, group)
	leader.awaitLog(t, hasPosition, 3)
	b.trickle(t, group)
	time.Sleep(readersPause)

	// The join stays open until the leader polls again.
	leader.block(t, 1)
	newcomer := b.startApp(t, group, "app.poll.ms=0")
	b.awaitMembers(t, group, 2)
	newcomer.block(t, 1)
	leader.resume(t)

	b.awaitMembers(t, group, 1)
	evicted := time.Now()
	time.Sleep(5 * time.Second)
	newcomer.resume(t)

	race := fault{group: group, class: diagnose.JoinSyncRace, at: evicted, needsMetrics: true}
	b.wantNamed(t, race)
	b.wantCure(t, race, cure{isIn: tellsTo("finish slow startup work"), presses: 1, app: newcomer})
	newcomer.awaitLog(t, "SyncGroup failed: The coordinator is not aware of this member", 1)
}

// playBurst restarts the broker while the consumers are busy, so that they keep their sessions' ids.
func (b *textbook) playBurst(t *testing.T) {
	const group, consumers = "invoices", 6
	b.createTopic(t, group, consumers)
	app := b.startFleet(t, group, consumers)
	b.produce(t, group, 3)
	time.Sleep(readersPause)

	app.block(t, consumers)
	time.Sleep(5 * time.Second)     // the heartbeat threads receive the fetches in flight
	b.restartBroker(t, scarceSlots) // enough for these consumers, and it saves the next recipe a restart
	app.resume(t)

	app.awaitLog(t, sessionNotFound, 1)
	burst := fault{class: diagnose.RestartBurst, at: time.Now(), needsMetrics: true}
	b.wantNamed(t, burst)
	b.wantCure(t, burst, cure{isIn: tellsTo("wait|nothing"), presses: 1, app: app})

	if count := app.countLog(t, sessionNotFound); count > consumers {
		t.Errorf("the recipe failed: %d errors of %d consumers are no burst", count, consumers)
	}
}

// playThrashing waits for the second wave of evictions. A session is protected for its first two minutes.
func (b *textbook) playThrashing(t *testing.T) {
	const group, consumers = "reports", scarceSlots * 3 / 2
	b.createTopic(t, group, 3*consumers)
	app := b.startFleet(t, group, consumers, "app.backpressure=true")
	b.trickle(t, group)

	app.awaitLog(t, sessionNotFound, 1)
	app.awaitLog(t, sessionNotFound, scarceSlots+1)

	thrashing := fault{class: diagnose.CacheThrash, at: time.Now(), needsMetrics: true}
	b.wantNamed(t, thrashing)
	b.wantCure(t, thrashing, cure{isIn: setsAbove("max.incremental.fetch.session.cache.slots", consumers)})
	b.wantAlertOnCard(t, "FetchSessionEvictions", "")
}
