//go:build e2e && lab

package e2e

import (
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const (
	actNow = "Act now"
	// inTime is the patience of 2 minutes, and 90 s to name the trouble.
	inTime = 210 * time.Second
	// shareInTime adds the record locks' 30 s, for which a hung share group's offsets still move.
	shareInTime = inTime + 30*time.Second
	// unseenInTime is 3 minutes without sight, and two rounds of the watcher.
	unseenInTime = 200 * time.Second
	// atOnce is a round of the watcher, a first diagnosis, and one more that may have come before that round.
	atOnce = 45 * time.Second
	// settle lets a new bot take its first samples.
	settle = 20 * time.Second
)

// The hosts from which impaired bots reach the brokers.
var withoutOffsets, withoutGroups = net.IPv4(127, 0, 0, 2), net.IPv4(127, 0, 0, 3)

// TestWatching reads the channels of bots that have only Kafka and Slack, while groups, brokers and the bots'
// own view fail. The parts share a cluster, and each has new bots. Add -artifacts to keep channels and logs.
func TestWatching(t *testing.T) {
	_, err := build()
	must(t, err)
	ahead, behind := buildSkewed(t, 2), buildSkewed(t, -2)
	s := newStage(t)
	s.deny(t, withoutOffsets, kadm.OpRead, kadm.NewACLs().Topics("__consumer_offsets"))
	for coordinator := range int32(3) {
		s.startGroup(t, "classic", "steady", coordinator+1)
	}
	t.Run("groups", func(t *testing.T) { playGroups(t, s, ahead, behind) })
	// Before any leader moves: the proxy leaves the new leader's address in a refused Produce as it is.
	t.Run("listener", func(t *testing.T) { playListener(t, s) })
	t.Run("rolling restart", func(t *testing.T) { playRollingRestart(t, s) })
	t.Run("crash loop", func(t *testing.T) { playCrashLoop(t, s) })
	t.Run("old trouble", func(t *testing.T) { playOldTrouble(t, s) })
}

// playGroups shows the same outages of groups to a bot behind each impairment.
func playGroups(t *testing.T, s *liveStage, aheadBinary, behindBinary string) {
	early, restarts := s.startGroup(t, "classic", "early", 1), s.startGroup(t, "classic", "restarts", 3)
	hidden := s.startGroup(t, "classic", "hidden", 1)
	hungShare := s.startGroup(t, "share", "mail", 1)
	hang := []string{s.startGroup(t, "classic", "orders", 3), hungShare, s.startGroup(t, "streams", "totals", 3)}
	stop := []string{s.startGroup(t, "classic", "billing", 1), s.startGroup(t, "share", "jobs", 3), s.startGroup(t, "streams", "joins", 1)}
	broken := slices.Concat(hang, stop)
	defer s.removeGroups(t, append(broken, early, restarts, hidden))

	var all []*watcher
	add := func(name string, faults lab.ProxyFaults) *watcher {
		w := s.newWatcher(t, name, s.openProxy(t))
		w.proxy.Impair(faults)
		all = append(all, w)
		return w
	}
	add("unimpaired", lab.ProxyFaults{})
	add("clock ahead", lab.ProxyFaults{}).binary = aheadBinary
	add("clock behind", lab.ProxyFaults{}).binary = behindBinary
	add("slow log dirs", lab.ProxyFaults{SlowLogDirs: 20 * time.Second})
	cut, cutUnread := add("cut off", lab.ProxyFaults{}), add("cut off without offsets", lab.ProxyFaults{From: withoutOffsets})
	denied, away := add("denied a group", lab.ProxyFaults{From: withoutGroups}), add("away", lab.ProxyFaults{})
	time.Sleep(30 * time.Second) // until every group has committed
	for _, w := range all {
		w.start(t.Context())
	}
	restart := func() {
		s.tell(t, "stop", restarts)
		time.Sleep(30 * time.Second)
		s.tell(t, "classic", restarts)
	}

	// One bot sees nothing for 3 minutes, in which the outages begin.
	time.Sleep(settle)
	away.proxy.Silence(true)
	awayAt := time.Now()
	backAt := awayAt.Add(3 * time.Minute)
	defer time.AfterFunc(time.Until(backAt), func() { away.proxy.Silence(false) }).Stop()
	time.Sleep(10 * time.Second)
	earlyAt := time.Now()
	s.tell(t, "hang", early)
	time.Sleep(40 * time.Second)
	restart()
	outages, seeing := map[*watcher][]card{}, all[:len(all)-1]
	for _, w := range seeing {
		outages[w] = []card{w.wantCard(t, earlyAt, inTime, early, actNow)}
	}

	impairedAt, broker2 := time.Now(), s.Info().Brokers[1].Kafka
	cut.proxy.Impair(lab.ProxyFaults{Silent: broker2})
	cutUnread.proxy.Impair(lab.ProxyFaults{Silent: broker2, From: withoutOffsets})
	s.deny(t, withoutGroups, kadm.OpAll, kadm.NewACLs().Groups(hidden))
	time.Sleep(10 * time.Second)
	brokenAt := time.Now()
	s.tell(t, "hang", hang...)
	s.tell(t, "stop", stop...)
	restart()
	for _, w := range seeing {
		for _, g := range broken {
			limit := inTime
			if g == hungShare {
				limit = shareInTime
			}
			outages[w] = append(outages[w], w.wantCard(t, brokenAt, limit, g, actNow))
		}
	}
	denied.wantCard(t, impairedAt, unseenInTime, "I can't see 1 of", hidden, "not authorized")
	for _, w := range []*watcher{cut, cutUnread} {
		// A mention would come with the groups of which only some partitions are unseen.
		w.wantCard(t, impairedAt, unseenInTime, "I can't see", "I get no answer from broker 2", "some partitions can't be read", restarts)
		w.wantAnswer(t, "broker 2", "I can't reach broker 2, others can")
		cards, _ := w.read()
		if i := slices.IndexFunc(cards, func(c card) bool { return c.thread == outages[w][0].thread && !strings.Contains(c.title, early) }); i >= 0 {
			t.Errorf("%s: the card of %s has lost its cause:\n%s", w.name, early, cards[i].whole)
		}
	}

	// This card names groups that the outage may hold up. Each that has really stopped needs a card of its own.
	unreachable := away.wantCard(t, awayAt, inTime, "I can't reach Kafka", actNow)
	away.skippedThread = unreachable.thread

	// Other groups have committed all the time, so none gets time to reconnect. Samples date some stops only from the return.
	outages[away] = []card{unreachable, away.wantCard(t, backAt, atOnce, early, actNow)}
	for _, g := range broken {
		outages[away] = append(outages[away], away.wantCard(t, backAt, inTime, g, actNow))
	}
	for _, w := range all {
		w.wantMentionsOnly(t, outages[w]...)
		for _, well := range []string{restarts, "steady", "Broker "} {
			w.wantNoCard(t, well)
		}
	}
}

// removeGroups keeps the trouble of one part out of the next.
func (s *liveStage) removeGroups(t *testing.T, groups []string) {
	t.Helper()
	s.tell(t, "stop", groups...)
	for deadline := time.Now().Add(time.Minute); len(groups) > 0; time.Sleep(time.Second) {
		deleted, err := s.admin.DeleteGroups(t.Context(), groups...)
		if groups = slices.DeleteFunc(groups, func(g string) bool { return err == nil && deleted[g].Err == nil }); time.Now().After(deadline) {
			t.Fatalf("%q can't be deleted: %v, %v", groups, err, deleted.Error())
		}
	}
}

// playListener silences broker 2 for every client. Its replicas stay in sync.
func playListener(t *testing.T, s *liveStage) {
	plain, unread := s.newWatcher(t, "unimpaired", s.openProxy(t)), s.newWatcher(t, "without offsets", s.openProxy(t))
	unread.proxy.Impair(lab.ProxyFaults{From: withoutOffsets})
	plain.start(t.Context())
	unread.start(t.Context())
	time.Sleep(settle)
	brokenAt, broker2 := time.Now(), s.Info().Brokers[1].Kafka
	s.front.Impair(lab.ProxyFaults{Silent: broker2})
	defer s.front.Impair(lab.ProxyFaults{})
	plain.proxy.Impair(lab.ProxyFaults{Silent: broker2})
	unread.proxy.Impair(lab.ProxyFaults{Silent: broker2, From: withoutOffsets})
	for _, w := range []*watcher{plain, unread} {
		w.wantMentionsOnly(t, w.wantCard(t, brokenAt, inTime, "broker 2", actNow))
	}
}

func playRollingRestart(t *testing.T, s *liveStage) {
	w := s.newWatcher(t, "unimpaired", nil)
	w.start(t.Context())
	time.Sleep(settle)
	for _, id := range []int{3, 2, 1} {
		must(t, s.StopBroker(t.Context(), id, syscall.SIGTERM))
		must(t, s.StartBroker(t.Context(), id))
		must(t, s.PreferredElection(t.Context()))
		time.Sleep(10 * time.Second)
	}
	time.Sleep(time.Minute)
	w.wantNoCard(t, "")
}

// playCrashLoop kills broker 3 five times within seven minutes.
func playCrashLoop(t *testing.T, s *liveStage) {
	const period = 65 * time.Second
	w := s.newWatcher(t, "unimpaired", nil)
	w.start(t.Context())
	time.Sleep(settle)
	first := time.Now()
	for kill := range time.Duration(5) {
		time.Sleep(time.Until(first.Add(kill * period)))
		must(t, s.StopBroker(t.Context(), 3, syscall.SIGKILL))
		time.Sleep(10 * time.Second) // Kubernetes' first back-off
		must(t, s.StartBroker(t.Context(), 3))
	}
	loop := w.wantCard(t, first.Add(2*period), 90*time.Second, "broker 3", "keeps restarting")
	cards, _ := w.read()
	for _, c := range cards {
		if c.thread != loop.thread || c.says("🟢") || c.says("Nothing to do") {
			t.Errorf("the loop has one card, which stays open:\n%s", c.whole)
		}
	}
	w.wantMentionsOnly(t) // every partition has a leader
}

// playOldTrouble kills broker 2, which has the only replica of a partition, while a throttle has kept a replica
// on broker 3 behind since before the bot's start.
func playOldTrouble(t *testing.T, s *liveStage) {
	ctx := t.Context()
	must(t, s.CreateTopic(ctx, "old", 1, 3))
	must(t, s.CreateTopic(ctx, "single", 3, 1))
	_, err := s.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "leader.replication.throttled.replicas", Value: new("*")}}, "old")
	must(t, err)
	_, err = s.admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Name: "leader.replication.throttled.rate", Value: new("1")}}, 1)
	must(t, err)
	must(t, s.StopBroker(ctx, 3, syscall.SIGTERM))
	for range 100 {
		must(t, s.client.ProduceSync(ctx, &kgo.Record{Topic: "old", Value: make([]byte, 500_000)}).FirstErr())
	}
	must(t, s.StartBroker(ctx, 3))
	time.Sleep(10 * time.Second)

	w := s.newWatcher(t, "unimpaired", nil)
	w.start(ctx)
	// The first start's list shows that the bot has put the lag down as old.
	w.wantCard(t, time.Now(), inTime, "broker 3")
	killedAt := time.Now()
	must(t, s.StopBroker(ctx, 2, syscall.SIGKILL))
	w.wantMentionsOnly(t, w.wantCard(t, killedAt, inTime, "broker 2", "offline", actNow))
}
