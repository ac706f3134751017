package fetchcache

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

//go:embed apps/Crowd.java
var crowdSource []byte

const (
	// Java clients before 4.0 leave partitions with buffered records out of a fetch. That shrinks their session,
	// and a client without a slot may evict a smaller session. Later clients keep their size, and evict nobody.
	oldClients = "3.7.2"
	newClients = "4.4.0" // as in stage.PlainPom

	sessionError = "FETCH_SESSION_ID_NOT_FOUND"

	// Every consumer has this many partitions on each broker that it fetches from.
	partitionsEach = 2
	// recordRate is in records a second, for each partition.
	recordRate = 1.0 / 30
)

// crowd is the groups that read one topic, all in one JVM.
type crowd struct {
	topic           string
	groups, members int
	maxPollRecords  int
}

var (
	// ordersCrowd fetches from all brokers, and fits their caches.
	ordersCrowd = crowd{topic: "orders", groups: 6, members: 5, maxPollRecords: 500}
	// feedCrowd fetches from the hot broker only. Its small polls leave records in the buffer.
	feedCrowd = crowd{topic: "feed", groups: 12, members: 10, maxPollRecords: 1}
)

func (c crowd) size() int { return c.groups * c.members }

// runningCrowd is a crowd's process.
type runningCrowd struct {
	proc  lab.Proc
	stdin io.Closer
}

func (p *cachePlay) createTopics(ctx context.Context) error {
	orders := ordersCrowd.members * partitionsEach * stage.RolledBrokers
	if err := p.Cluster.CreateTopic(ctx, ordersCrowd.topic, orders, stage.RolledBrokers); err != nil {
		return err
	}
	p.writeTo(ordersCrowd.topic, orders)

	feed := feedCrowd.members * partitionsEach
	if err := p.Cluster.CreateTopicOn(ctx, feedCrowd.topic, feed, hotBroker, neighbourBroker); err != nil {
		return err
	}
	p.writeTo(feedCrowd.topic, feed)

	return nil
}

func (p *cachePlay) writeTo(topic string, partitions int) {
	for partition := range int32(partitions) {
		p.Producer.SetRate(topic, []int32{partition}, recordRate, "")
	}
}

func (p *cachePlay) buildCrowd(ctx context.Context, clients string) (lab.Program, error) {
	pom := bytes.Replace(stage.PlainPom, []byte(newClients), []byte(clients), 1)
	return p.Cluster.BuildJava(ctx, pom, crowdSource)
}

// startCrowd first closes the consumers that the crowd's groups have.
func (p *cachePlay) startCrowd(ctx context.Context, c crowd, clients string) error {
	program, err := p.buildCrowd(ctx, clients)
	if err != nil {
		return err
	}

	if previous, runs := p.crowds[c]; runs {
		if err := previous.close(ctx); err != nil {
			return fmt.Errorf("closing the consumers of %s: %w", c.topic, err)
		}
	}

	program = program.With("Crowd", p.Cluster.Info().Bootstrap, c.topic,
		strconv.Itoa(c.groups), strconv.Itoa(c.members), strconv.Itoa(c.maxPollRecords))
	proc, stdin, err := p.Cluster.StartProgram("client-"+c.topic+"-"+clients, program)
	if err != nil {
		return err
	}

	p.mu.Lock()
	p.crowds[c] = runningCrowd{proc: proc, stdin: stdin}
	p.mu.Unlock()

	p.note("%d Java %s consumers start, in the groups %s-01 to %[3]s-%02d", c.size(), clients, c.topic, c.groups)
	return nil
}

func (r runningCrowd) close(ctx context.Context) error {
	if err := r.stdin.Close(); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	for r.proc.Alive() {
		if !stage.Sleep(ctx, 200*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}

var nodeInLog = regexp.MustCompile(`Node (\d+) `)

// countLoggedErrors counts the consumers' log lines with the error, by the broker that they name.
func countLoggedErrors(dir string) (map[int]int, error) {
	files, err := filepath.Glob(filepath.Join(dir, "client-*.log"))
	if err != nil {
		return nil, err
	}

	counts := map[int]int{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("reading the consumers' log: %w", err)
		}

		for line := range bytes.Lines(text) {
			if !bytes.Contains(line, []byte(sessionError)) {
				continue
			}
			if node := nodeInLog.FindSubmatch(line); node != nil {
				broker, _ := strconv.Atoi(string(node[1])) // the pattern takes only digits
				counts[broker]++
			}
		}
	}
	return counts, nil
}
