package bench

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

var (
	largeSize    = scriptedkafka.Size{Brokers: 30, Topics: 5000, Groups: 3000, Mirrors: 10, Uncompacted: 30 * time.Minute}
	tenthSize    = scriptedkafka.Size{Brokers: 3, Topics: 500, Groups: 300, Mirrors: 1, Uncompacted: 30 * time.Minute}
	smallestSize = scriptedkafka.Size{Brokers: 3, Topics: 100, Groups: 100, Uncompacted: time.Minute}
)

// BenchmarkLargeCluster measures what the server costs a cluster and its own machine: at rest, for one
// question, during deploys, and during 40 faults. The tenth of the size runs beside it.
func BenchmarkLargeCluster(b *testing.B) {
	bin := build(b)
	for _, run := range pickSize([]largeRun{{"2ms", 2 * time.Millisecond, 1}, {"50ms", 50 * time.Millisecond, 1}, {"quarter-core", 2 * time.Millisecond, 0.25}}, []largeRun{{"2ms", 2 * time.Millisecond, 1}}) {
		b.Run(run.name, func(b *testing.B) {
			sites := []*site{run.start(b, bin, pickSize(largeSize, smallestSize)), run.start(b, bin, pickSize(tenthSize, smallestSize))}
			var wg sync.WaitGroup
			for _, s := range sites {
				wg.Go(func() { s.play(b) })
			}
			wg.Wait()
			tabulate(sites[0], sites[1]).print(os.Stdout)
			if os.Getenv("KAFKA_ONCALL_BENCH_LOG") != "" {
				sites[0].printChannel()
			}
		})
	}
}

type largeRun struct {
	name      string
	roundTrip time.Duration
	cores     float64
}

// site is a server with its cluster, and what was measured of them.
type site struct {
	*process
	kafka *scriptedkafka.Large
	size  scriptedkafka.Size
	// queries counts those to its Prometheus, if it has one.
	queries atomic.Int64

	sweep, question       scriptedkafka.Usage
	rest, deploys, outage load
	faults                []fault
	reloads               reloadCost
	// level is how long after the faults' end it still reported trouble or unseen groups.
	level time.Duration
}

// load is what a phase cost in a minute, and the most memory until its end.
type load struct {
	requests, queries, mb, fetchedMB, cores, mostMB float64
}

// serveLarge returns a cluster that runs until the benchmark ends, and the address of its first broker.
func serveLarge(b *testing.B, size scriptedkafka.Size, roundTrip time.Duration) (*scriptedkafka.Large, string) {
	listeners := make([]net.Listener, size.Brokers)
	ports := make([]int, size.Brokers)
	for i := range listeners {
		listeners[i], ports[i] = listen(b)
	}

	kafka := scriptedkafka.NewLarge(size, ports, roundTrip)
	for i, ln := range listeners {
		go kafka.Serve(ln, int32(i+1))
	}
	go kafka.Run(b.Context())

	return kafka, listeners[0].Addr().String()
}

func (r largeRun) start(b *testing.B, bin string, size scriptedkafka.Size) *site {
	kafka, bootstrap := serveLarge(b, size, r.roundTrip)
	s := &site{kafka: kafka, size: size}
	s.sweep = sweepBare(b, s.kafka, bootstrap)
	b.Setenv("GOMAXPROCS", "1")
	s.process = serveWatching(b, bin, "c", []string{bootstrap}, "", "watch: {open_threads: true}")
	fmt.Printf("%d brokers: go tool pprof http://%s/debug/pprof/profile\n", size.Brokers, s.profiles)
	if r.cores < 1 {
		go s.throttle(b, r.cores)
	}
	await(b, "a look at all groups", func() bool { return s.metric(b, `kafka_oncall_watcher_groups\{[^}]*\}`) == float64(size.Groups) })
	return s
}

// throttle lets the process run for a share of each 100 ms, as a container's CPU limit does.
func (p *process) throttle(b *testing.B, share float64) {
	const period = 100 * time.Millisecond
	for running := time.Duration(share * float64(period)); b.Context().Err() == nil; time.Sleep(running) {
		_ = p.cmd.Process.Signal(syscall.SIGSTOP)
		time.Sleep(period - running)
		_ = p.cmd.Process.Signal(syscall.SIGCONT)
	}
}

func (s *site) play(b *testing.B) {
	minute := pickSize(time.Minute, 100*time.Millisecond)
	time.Sleep(minute / 2)
	s.rest = s.measure(b, 2*minute, func() {})
	for n := range pickSize(5, 1) { // the cheapest had none of the watcher's rounds in it
		s.kafka.TakeUsage()
		s.ask(b, s.kafka.Group(s.size.Groups-1-n).ID)
		if u := s.kafka.TakeUsage(); s.question == nil || u.Sum().Bytes < s.question.Sum().Bytes {
			s.question = u
		}
	}
	s.deploys = s.measure(b, 2*minute, func() { s.deployTwenty(minute) })
	time.Sleep(minute / 2)
	s.outage = s.measure(b, 7*minute, func() { s.faults = breakGroups(s.kafka, s.size.Mirrors+20) })
	s.reloads = s.measureReloads(b, minute)
	for _, f := range s.faults {
		f.mend()
	}
	for ended := time.Now(); !s.isLevel(b) && s.level < 5*minute; s.level = time.Since(ended) {
		time.Sleep(minute / 20)
	}
}

// isLevel reports whether every group is judged, and none is in trouble.
func (s *site) isLevel(b *testing.B) bool {
	return s.metric(b, `kafka_oncall_group_trouble\{[^}]*\}`) == 0 && s.metric(b, `kafka_oncall_coverage_groups\{[^}]*state="judged"\}`) == float64(s.size.Groups)
}

// deployTwenty starts ten deploys in each of two minutes.
func (s *site) deployTwenty(minute time.Duration) {
	for n := range 20 {
		go deploy(s.kafka.Group(s.size.Mirrors+n), minute/6)
		time.Sleep(minute / 10)
	}
}

// deploy replaces a group's two members, one after the other.
func deploy(g *scriptedkafka.LargeGroup, pause time.Duration) {
	for range 2 {
		g.Join()
		time.Sleep(pause)
		g.Leave(1)
		time.Sleep(pause)
	}
}

func (s *site) measure(b *testing.B, span time.Duration, do func()) load {
	s.kafka.TakeUsage()
	s.queries.Store(0)
	start, cpu := time.Now(), s.cpu(b)
	do()
	time.Sleep(time.Until(start.Add(span)))
	u, minutes := s.kafka.TakeUsage(), time.Since(start).Minutes()
	return load{
		requests: float64(u.Sum().Requests) / minutes, mb: float64(u.Sum().Bytes) / 1e6 / minutes, fetchedMB: float64(u[kmsg.Fetch].Bytes) / 1e6 / minutes,
		cores: (s.cpu(b) - cpu).Minutes() / minutes, mostMB: s.mostMB(b), queries: float64(s.queries.Load()) / minutes,
	}
}

func (l load) String() string {
	return fmt.Sprintf("%.0f requests, %.1f MB + %.1f fetched, %.2f cores, %.0f MiB", l.requests, l.mb, l.fetchedMB, l.cores, l.mostMB)
}

func describeUsage(u scriptedkafka.Usage) string {
	return fmt.Sprintf("%d requests, %.1f kB + %.1f MB fetched", u.Sum().Requests, float64(u.Sum().Bytes)/1e3, float64(u[kmsg.Fetch].Bytes)/1e6)
}

func tabulate(large, tenth *site) (t *table) {
	t = &table{}
	times := func(a, b float64) string { return fmt.Sprintf("%.2f×", a/b) }
	add := func(what string, of func(*site) string, ratio, target string) {
		t.add(what, of(large), "a tenth: "+of(tenth), ratio, target)
	}
	add("the bare requests of one sweep", func(s *site) string { return describeUsage(s.sweep) }, "–", "–")
	add("a minute at rest", func(s *site) string { return s.rest.String() }, times(large.rest.mb, float64(large.sweep.Sum().Bytes)/1e6)+" a sweep", "–")
	add("one group's diagnosis", func(s *site) string { return describeUsage(s.question) },
		times(float64(large.question.Sum().Bytes), float64(tenth.question.Sum().Bytes))+" the tenth", "≤ 1.5× without fetches")
	add("a minute of ten deploys", func(s *site) string { return s.deploys.String() }, times(large.deploys.mb, large.rest.mb)+" at rest", "≤ 1.5× without fetches")
	add("a minute of 40 faults", func(s *site) string { return s.outage.String() },
		times(large.outage.mb+large.outage.fetchedMB, large.rest.mb+large.rest.fetchedMB)+" at rest", "≤ 5×, ≤ 384 MiB")
	add("  named after their patience", func(s *site) string { return s.describeDelays(fault.findNaming, 90*time.Second, s.faults) }, "–", "all in 90 s")
	add("  evictions with their trigger", func(s *site) string {
		return s.describeDelays(fault.findTrigger, 5*time.Minute, slices.DeleteFunc(slices.Clone(s.faults), func(f fault) bool { return f.trigger == nil }))
	}, "–", "all in 5 minutes")
	add("  a card on unseen groups", (*site).describeUnseenCard, "–", "in 3 minutes, if it is late")
	add("  a minute of six reloads", func(s *site) string { return s.reloads.String() }, "–", "6 sweeps, all groups, no thread")
	add("  level after their end", func(s *site) string { return fmt.Sprintf("%.0f s", s.level.Seconds()) }, "–", "≤ 2 minutes")
	return t
}

// fault is a broken group. due is the end of its patience, or its eviction.
type fault struct {
	group string
	due   time.Time
	// trigger has the words of which a card needs one.
	trigger []string
	mend    func()
}

// breakGroups has ten groups each hang, hang in part, stop, and lose a member to a timeout.
func breakGroups(kafka *scriptedkafka.Large, first int) (faults []fault) {
	now := time.Now()
	for n := range 40 {
		g := kafka.Group(first + n)
		f := fault{group: g.ID, due: now.Add(patience), mend: func() { g.Hang(0) }}
		evict := func(after time.Duration, trigger ...string) {
			g.Hang(1)
			f.due, f.trigger = now.Add(after), trigger
			time.AfterFunc(after, func() { g.Leave(1) })
		}
		switch {
		case n < 10:
			g.Hang(2)
		case n < 20:
			g.Hang(1)
		case n < 30:
			g.Leave(2)
			f.mend = g.Join
		case n < 35:
			evict(scriptedkafka.SessionTimeout, "playbook: process gone", "playbook: session timeout", "ran into the session timeout")
		default:
			evict(scriptedkafka.LargePollLimit, "playbook: poll interval", "exceeded max.poll.interval.ms")
		}
		faults = append(faults, f)
	}
	return faults
}

func (f fault) findNaming(card string) bool { return strings.Contains(card, f.group) }

func (f fault) findTrigger(card string) bool {
	return f.findNaming(card) && slices.ContainsFunc(f.trigger, func(words string) bool { return strings.Contains(card, words) })
}

// describeDelays says how many faults a card showed in time, and how late the last was.
func (s *site) describeDelays(shows func(fault, string) bool, limit time.Duration, faults []fault) string {
	delays := map[string]time.Duration{}
	for _, e := range s.slack.Journal(0) {
		if e.Message == nil || e.Message.ThreadTS != "" {
			continue
		}
		card := strings.Join(strings.Fields(e.Message.Terminal()), " ")
		for _, f := range faults {
			if _, seen := delays[f.group]; !seen && shows(f, card) {
				delays[f.group] = e.At.Sub(f.due)
			}
		}
	}
	inTime, last := 0, time.Duration(0)
	for _, d := range delays {
		if last = max(last, d); d <= limit {
			inTime++
		}
	}
	return fmt.Sprintf("%d of %d in time, %d at all, the last after %.0f s", inTime, len(faults), len(delays), last.Seconds())
}

// printChannel prints every message and edit, with its time since the faults' patience ended.
func (s *site) printChannel() {
	for _, e := range s.slack.Journal(0) {
		if e.Message != nil {
			fmt.Printf("\n-- %+.0f s, %s in %q\n%s\n", e.At.Sub(s.faults[0].due).Seconds(), e.Message.TS, e.Message.ThreadTS, e.Message.Terminal())
		}
	}
}

// describeUnseenCard says how long after the first fault's patience the bot said that it can't see groups.
func (s *site) describeUnseenCard() string {
	for _, e := range s.slack.Journal(0) {
		if e.Message != nil && strings.Contains(e.Message.Terminal(), "I can't see") && e.Message.ThreadTS == "" && strings.Contains(e.Message.Text, " groups in ") {
			return fmt.Sprintf("after %.0f s", e.At.Sub(s.faults[0].due).Seconds())
		}
	}
	return "none"
}

// sweepBare asks once for all that a sweep needs: topics, groups, members, commits and log ends.
func sweepBare(b *testing.B, kafka *scriptedkafka.Large, bootstrap string) scriptedkafka.Usage {
	cl, err := kgo.NewClient(kgo.SeedBrokers(bootstrap))
	if err != nil {
		b.Fatal(err)
	}
	defer cl.Close()
	meta, err := kmsg.NewPtrMetadataRequest().RequestWith(b.Context(), cl)
	if err != nil {
		b.Fatal(err)
	}
	for _, broker := range meta.Brokers {
		to := cl.Broker(int(broker.NodeID))
		listed, err := kmsg.NewPtrListGroupsRequest().RequestWith(b.Context(), to)
		if err != nil {
			b.Fatal(err)
		}
		describe, fetch := kmsg.NewPtrDescribeGroupsRequest(), kmsg.NewPtrOffsetFetchRequest()
		for _, g := range listed.Groups {
			describe.Groups, fetch.Groups = append(describe.Groups, g.Group), append(fetch.Groups, kmsg.OffsetFetchRequestGroup{Group: g.Group, MemberEpoch: -1})
		}
		for _, req := range []kmsg.Request{describe, fetch, askEnds(meta, broker.NodeID)} {
			if _, err := to.Request(b.Context(), req); err != nil {
				b.Fatal(err)
			}
		}
	}
	u := kafka.TakeUsage()
	delete(u, kmsg.ApiVersions)
	return u
}

func askEnds(meta *kmsg.MetadataResponse, leader int32) kmsg.Request {
	req := kmsg.NewPtrListOffsetsRequest()
	for _, t := range meta.Topics {
		of := kmsg.ListOffsetsRequestTopic{Topic: *t.Topic}
		for _, p := range t.Partitions {
			if p.Leader == leader {
				of.Partitions = append(of.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p.Partition, CurrentLeaderEpoch: -1, Timestamp: -1})
			}
		}
		if len(of.Partitions) > 0 {
			req.Topics = append(req.Topics, of)
		}
	}
	return req
}
