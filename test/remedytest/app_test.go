//go:build lab

package remedytest

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const partitions = 4

// settings are a consumer's: Kafka's, and those of testdata/Consumers.java.
type settings map[string]string

// app is a consumer group with a topic of its own.
type app struct {
	*stage
	t           *testing.T
	name, topic string
	// jvms are by the seconds for which they pause in every round, app.pauses; "" never does.
	jvms  map[string]*jvm
	proxy *lab.Proxy
	// config is for all members, own for one of them.
	config  settings
	own     map[int]settings
	static  bool
	members map[int]member
	started int
	// mended says that the step was carried out, for faults that lie in how the app is run.
	mended bool
}

type member struct {
	id string
	in *jvm
}

func newApp(t *testing.T, s *stage, name string, jvms map[string]*jvm) *app {
	return &app{
		stage: s, t: t, name: name, topic: name, jvms: jvms, own: map[int]settings{}, members: map[int]member{},
		config: settings{
			"bootstrap.servers": s.Info().Bootstrap, "group.id": name, "app.name": name, "app.topic": name, "auto.offset.reset": "earliest",
			"session.timeout.ms": "10000", "heartbeat.interval.ms": "2000", "max.poll.interval.ms": "20000", "auto.commit.interval.ms": "2000",
			"fetch.max.wait.ms": "2000", "enable.metrics.push": "false",
		},
	}
}

func (a *app) sleep(seconds time.Duration) { sleep(a.t, seconds*time.Second) }

// start starts the members with these numbers.
func (a *app) start(numbers ...int) {
	for _, n := range numbers {
		config := maps.Clone(a.config)
		config["client.id"] = fmt.Sprintf("consumer-%s-%d", a.name, n)
		if a.static {
			config["group.instance.id"] = fmt.Sprintf("%s-%d", a.name, n)
		}
		maps.Copy(config, a.own[n])
		a.started++
		m := member{id: fmt.Sprintf("%s.%d", a.name, a.started), in: a.jvms[config["app.pauses"]]}
		var words []string
		for key, value := range config {
			words = append(words, key+"="+value)
		}
		a.members[n] = m
		a.tell(n, "start", words...)
	}
}

func (a *app) tell(n int, verb string, words ...string) {
	m := a.members[n]
	_, err := fmt.Fprintln(m.in.stdin, strings.Join(append([]string{verb, m.id}, words...), " "))
	check(a.t, err)
}

// end takes "close" or "kill".
func (a *app) end(verb string, numbers ...int) {
	for _, n := range numbers {
		a.tell(n, verb)
		delete(a.members, n)
	}
}

func (a *app) running() []int { return slices.Sorted(maps.Keys(a.members)) }

// join starts members, and waits until they have an assignment.
func (a *app) join(numbers ...int) {
	want := joined.read(a) + float64(len(numbers))
	a.start(numbers...)
	for joined.read(a) < want {
		a.sleep(1)
	}
}

// redeploy restarts all members with changed settings.
func (a *app) redeploy(change settings) {
	maps.Copy(a.config, change)
	numbers := a.running()
	a.end("close", numbers...)
	a.sleep(4)
	a.start(numbers...)
}

// write sends n records to each of the partitions, in one batch.
func (a *app) write(topic, value string, n int, to ...int32) error {
	var records []*kgo.Record
	for _, p := range to {
		for range n {
			records = append(records, &kgo.Record{Topic: topic, Partition: p, Value: []byte(value)})
		}
	}
	return a.client.ProduceSync(a.t.Context(), records...).FirstErr()
}

// feed writes n records to each of the partitions every 2 s, until the test ends.
func (a *app) feed(topic string, n int, to ...int32) {
	var feeding sync.WaitGroup
	a.t.Cleanup(feeding.Wait)
	feeding.Go(func() {
		for tick := time.Tick(2 * time.Second); a.t.Context().Err() == nil; <-tick {
			_ = a.write(topic, "{}", n, to...) // it fails while the broker is down
		}
	})
}

// figure is a measure of harm that adds up over time. None comes from kafka-oncall.
type figure struct {
	name string
	read func(*app) float64
}

var (
	joined     = reported("joined", "consumers that joined")
	evictions  = reported("evicted", "evictions")
	fencings   = reported("fenced", "consumers fenced")
	crashes    = reported("crashed", "crashes")
	rejections = reported("rejected", "commits rejected")
	revoked    = reported("revoked", "partitions revoked")
	late       = reported("late", "records over 5 s late")
	rebalances = figure{"rebalances", func(a *app) float64 {
		log, err := os.ReadFile(filepath.Join(a.Info().Dir, "broker-1", "out.log"))
		check(a.t, err)
		return float64(bytes.Count(log, []byte("Stabilized group "+a.name+" ")))
	}}
	lagGrowth = figure{"lag growth", func(a *app) (lag float64) {
		committed, err := a.admin.FetchOffsets(a.t.Context(), a.name)
		check(a.t, err)
		ends, err := a.admin.ListEndOffsets(a.t.Context(), a.topic)
		check(a.t, err)
		for p, end := range ends[a.topic] {
			lag += float64(end.Offset - max(0, committed[a.topic][p].At))
		}
		return lag
	}}
)

// reported sums an event of the app's consumers.
func reported(event, name string) figure {
	return figure{name, func(a *app) (sum float64) {
		line := regexp.MustCompile(`event ` + a.name + ` ` + event + ` (\d+)`)
		for _, j := range a.jvms {
			log, err := os.ReadFile(j.log)
			check(a.t, err)
			for _, m := range line.FindAllSubmatch(log, -1) {
				n, err := strconv.Atoi(string(m[1]))
				check(a.t, err)
				sum += float64(n)
			}
		}
		return sum
	}}
}
