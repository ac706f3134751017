package bench

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// patience is that of a group that commits every 30 s.
const patience = 2 * time.Minute

// BenchmarkCommonOutage stops 500 of 20,000 groups at once before a server that opens threads
// itself. The smallest size ends before their patience does.
func BenchmarkCommonOutage(b *testing.B) {
	groups, stopping := pickSize(20_000, 100), pickSize(500, 5)
	bootstrap, busy := startScripted(b, groups, stopping)
	p := serveWatching(b, build(b), "c", []string{bootstrap}, "", "watch: {open_threads: true}")
	await(b, "a look at all groups", func() bool { return p.metric(b, `kafka_oncall_watcher_groups\{[^}]*\}`) == float64(groups) })
	// Just after the second sample of the lag, which makes the next one come latest.
	time.Sleep(pickSize(65*time.Second, 0))
	before, stopped := p.mostMB(b), time.Now()
	for _, g := range busy {
		g.Hang(1)
	}
	time.Sleep(pickSize(patience+150*time.Second, time.Second)) // a minute beyond the target, for threads that come late

	var roots []slackdouble.Entry
	messages, card := 0, ""
	for _, e := range p.slack.Journal(0) {
		if e.Kind == slackdouble.Posted {
			if messages++; e.Message.ThreadTS == "" {
				roots = append(roots, e)
			}
		}
		if len(roots) > 0 && e.Message != nil && e.Message.TS == roots[0].Message.TS {
			card = e.Message.Terminal()
		}
	}
	first := "none"
	if len(roots) > 0 {
		first = fmt.Sprintf("%.0f s", (roots[0].At.Sub(stopped) - patience).Seconds())
	}
	var t table
	t.add(fmt.Sprintf("threads after %d of %d groups stopped", stopping, groups), fmt.Sprintf("%d, with %d messages", len(roots), messages), "–", "–", "1")
	t.add("  from the end of their patience to the card", first, "–", "–", "≤ 90 s")
	t.add("  memory of the whole bot at most", fmt.Sprintf("%.0f MB", p.mostMB(b)), fmt.Sprintf("before they stopped %.0f MB", before), "–", "≤ 256 MB")
	t.print(os.Stdout)
	fmt.Println(card)
}

// startScripted serves groups like those of measureWatching. The busy ones read topics that get records; the others have no lag.
func startScripted(b *testing.B, groups, busyGroups int) (bootstrap string, busy []*scriptedkafka.Group) {
	ln, port := listen(b)
	kafka := scriptedkafka.New("127.0.0.1", port, 50)
	for n := range topics {
		kafka.CreateTopic(topic(n), partitions, 0)
		kafka.CreateTopic(topic(topics+n), partitions, 10)
	}
	for n := range groups - busyGroups {
		kafka.AddGroup(fmt.Sprintf("crowd-%05d", n), topic(n%topics), 1, 1, time.Now().Add(-time.Hour))
	}
	for n := range busyGroups {
		busy = append(busy, kafka.AddGroup(fmt.Sprintf("busy-%03d", n), topic(topics+n%topics), 1, 20, time.Now()))
	}
	go kafka.Serve(ln)
	go kafka.Run(b.Context())
	return ln.Addr().String(), busy
}

// BenchmarkWeek plays TestWeek of cmd/kafka-oncall/service at its full size, in a process of its own:
// testing/synctest runs only in tests.
func BenchmarkWeek(b *testing.B) {
	if os.Getenv("KAFKA_ONCALL_BENCH_WEEK") == "" {
		b.Skip("it takes half an hour: set KAFKA_ONCALL_BENCH_WEEK=1")
	}
	cmd := exec.CommandContext(b.Context(), "go", strings.Fields("test -tags long -count 1 -timeout 0 -v -run ^TestWeek$ ../../cmd/kafka-oncall/service -full-week -day 24h")...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		b.Fatal(err)
	}
}
