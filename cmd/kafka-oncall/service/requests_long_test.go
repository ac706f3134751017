//go:build long

package service

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

func listPorts(brokers int) (ports []int) {
	for broker := range brokers {
		ports = append(ports, 9092+broker)
	}
	return ports
}

// serveThirtyBrokers returns a cluster that a server has watched for some minutes.
func serveThirtyBrokers(t *testing.T) (*scriptedkafka.Large, *channel) {
	t.Helper()
	size := scriptedkafka.Size{Brokers: 30, Topics: 60, Groups: 60, Uncompacted: 20 * time.Minute}

	kafka := scriptedkafka.NewLarge(size, listPorts(size.Brokers), 2*time.Millisecond)
	ch := serveScripted(t, kafka, 10*time.Second)
	time.Sleep(6*time.Minute + 17*time.Second)

	return kafka, ch
}

// countRequests waits for some minutes, and returns the requests of a mean one, without fetches.
func countRequests(t *testing.T, kafka *scriptedkafka.Large, minutes int) float64 {
	t.Helper()
	kafka.TakeUsage()

	var total int64
	for range minutes {
		time.Sleep(time.Minute)

		usage := kafka.TakeUsage()
		total += usage.Sum().Requests

		byName := map[string]int64{}
		for key, traffic := range usage {
			byName[kmsg.NameForKey(key.Int16())] = traffic.Requests
		}
		t.Log(usage.Sum().Requests, byName)
	}

	return float64(total) / float64(minutes)
}

// breakFortyGroups has ten groups each hang, hang in part, stop, and lose a member to a timeout.
func breakFortyGroups(kafka *scriptedkafka.Large) (mend func()) {
	for n := range 10 {
		kafka.Group(n).Hang(2)
		kafka.Group(10 + n).Hang(1)
		kafka.Group(20 + n).Leave(2)

		timeout := scriptedkafka.SessionTimeout
		if n >= 5 {
			timeout = scriptedkafka.LargePollLimit
		}

		kafka.Group(30 + n).Hang(1)
		time.AfterFunc(timeout, func() { kafka.Group(30 + n).Leave(1) })
	}

	return func() {
		for n := range 10 {
			kafka.Group(n).Hang(0)
			kafka.Group(10 + n).Hang(0)
			kafka.Group(20 + n).Join()
		}
	}
}

func TestFortyFaultsCostFewRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka, ch := serveThirtyBrokers(t)
		rest := countRequests(t, kafka, 5)

		mend := breakFortyGroups(kafka)
		untilNamed := countRequests(t, kafka, 3)

		var cards strings.Builder
		for _, th := range ch.listThreads() {
			cards.WriteString(th.last)
		}

		want := []string{"10 groups stopped", "service-00000", "service-00020"}
		for n := range 10 {
			want = append(want, kafka.Group(10+n).ID, kafka.Group(30+n).ID+" lost a consumer")
		}

		for _, words := range want {
			if !strings.Contains(cards.String(), words) {
				t.Errorf("no card says %q after 3 minutes", words)
			}
		}

		onceNamed := countRequests(t, kafka, 4)
		mean := (3*untilNamed + 4*onceNamed) / 7

		t.Logf("%.0f requests a minute at rest; %.1f× in the mean, %.1f× once named", rest, mean/rest, onceNamed/rest)
		if mean > 8*rest || onceNamed > 4*rest {
			t.Error("want at most 8× in the mean, and 4× once named")
		}

		wantThirtyOutagesMentioned(t, kafka, ch)

		mend()
		time.Sleep(2*time.Minute + 30*time.Second)

		for _, th := range ch.listThreads() {
			if strings.HasPrefix(th.first, "Act now") && !th.isOverAt(time.Now()) {
				t.Errorf("the groups read again, and a card says: %s", th.last)
			}
		}
	})
}

// wantThirtyOutagesMentioned wants two cards that count ten groups each, and the other ten groups by name.
func wantThirtyOutagesMentioned(t *testing.T, kafka *scriptedkafka.Large, ch *channel) {
	t.Helper()
	mentioned := slices.DeleteFunc(ch.listThreads(), func(th thread) bool { return th.mentions == 0 })

	patterns := []string{"10 groups stopped.*service-00000", "10 groups stopped.*service-00020"}
	for n := range 10 {
		patterns = append(patterns, kafka.Group(10+n).ID)
	}

	for _, pattern := range patterns {
		words := regexp.MustCompile(pattern)
		if !slices.ContainsFunc(mentioned, func(th thread) bool { return words.MatchString(th.last) }) {
			t.Errorf("no card with a mention matches %q", pattern)
		}
	}
}

// The offsets topic isn't followed here, like most of it on a large cluster.
func TestDeployFetchesLessThanAnEviction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		size := scriptedkafka.Size{Brokers: 30, Topics: 20, Groups: 3000, Uncompacted: 10 * time.Minute}
		kafka := scriptedkafka.NewLarge(size, listPorts(size.Brokers), 2*time.Millisecond)

		cfg := loadScriptedConfig(t, 10*time.Second)
		cfg.Clusters[0].History.OnDemand = true

		ch := &channel{}
		serveInMemory(t, cfg, kafka, func(d *bot.Deps) { d.Poster = ch })
		time.Sleep(10*time.Minute + 30*time.Second)
		kafka.TakeUsage()

		group := kafka.Group(7)
		for range 2 {
			group.Join()
			time.Sleep(10 * time.Second)
			group.Leave(1)
			time.Sleep(10 * time.Second)
		}

		time.Sleep(time.Minute)
		forDeploy := kafka.TakeUsage()[kmsg.Fetch].Bytes

		group.Hang(1)
		time.Sleep(scriptedkafka.SessionTimeout)
		group.Leave(1)
		time.Sleep(90 * time.Second)
		forEviction := kafka.TakeUsage()[kmsg.Fetch].Bytes

		t.Logf("fetched %d kB for the deploy, and %d kB more for the eviction", forDeploy/1000, forEviction/1000)
		if forDeploy > forEviction/2 {
			t.Error("want the deploy to cost at most half")
		}

		ch.wantThread(t, 1, group.ID, "session timeout")
	})
}
