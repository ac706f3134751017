package fetchcache

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// cacheCounters are a broker's own figures. They start at zero with its process.
type cacheCounters struct{ sessions, evictions, errors int }

// brokerTruth is one broker's cache at a moment.
type brokerTruth struct {
	cacheCounters
	answers bool
	slots   int
	// demand counts the consumers of the topics that the broker leads, and its followers.
	demand int
	// logged counts the consumers' log lines with the error that name the broker, over the whole run.
	logged int
}

// cacheSample is the truth at a moment.
type cacheSample struct {
	at      stage.Seconds
	brokers map[int]brokerTruth
}

func (s cacheSample) exceedsCapacity() bool {
	for _, broker := range s.brokers {
		if broker.demand > broker.slots {
			return true
		}
	}
	return false
}

func (p *cachePlay) sampleTruth(ctx context.Context) (cacheSample, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	info := p.Cluster.Info()
	sample := cacheSample{at: p.Now(), brokers: map[int]brokerTruth{}}

	topics, err := p.Admin.ListTopics(ctx, ordersCrowd.topic, feedCrowd.topic)
	if err != nil {
		return sample, fmt.Errorf("reading the leaders: %w", err)
	}

	logged, err := countLoggedErrors(info.Dir)
	if err != nil {
		return sample, err
	}

	for _, broker := range info.Brokers {
		counters, err := scrapeCache(ctx, broker.Metrics)

		p.mu.Lock()
		sample.brokers[broker.ID] = brokerTruth{
			cacheCounters: counters,
			answers:       err == nil,
			slots:         p.slots[broker.ID],
			demand:        p.countDemand(topics, int32(broker.ID)),
			logged:        logged[broker.ID],
		}
		p.mu.Unlock()
	}
	return sample, nil
}

// countDemand needs p.mu.
func (p *cachePlay) countDemand(topics kadm.TopicDetails, broker int32) int {
	consumers := 0
	followers := map[int32]bool{}

	for c, running := range p.crowds {
		leads := false
		for _, partition := range topics[c.topic].Partitions {
			if partition.Leader != broker {
				continue
			}
			leads = true
			for _, replica := range partition.ISR {
				followers[replica] = true
			}
		}

		if leads && running.proc.Alive() {
			consumers += c.size()
		}
	}

	delete(followers, broker)
	return consumers + len(followers)
}

func scrapeCache(ctx context.Context, addr string) (cacheCounters, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/metrics", nil)
	if err != nil {
		return cacheCounters{}, err
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return cacheCounters{}, err
	}
	defer response.Body.Close()

	return parseCacheCounters(response.Body)
}

// parseCacheCounters goes by Kafka's own words, so that it doesn't depend on how the exporter's rules arrange them.
func parseCacheCounters(metrics io.Reader) (cacheCounters, error) {
	var counters cacheCounters

	lines := bufio.NewScanner(metrics)
	for lines.Scan() {
		line := strings.ToLower(lines.Text())
		has := func(word string) bool { return strings.Contains(line, word) }
		if slices.ContainsFunc([]string{"#", "rate", "_created"}, has) {
			continue
		}

		value, err := strconv.ParseFloat(line[strings.LastIndexByte(line, ' ')+1:], 64)
		if err != nil {
			continue
		}

		switch {
		case has("numincrementalfetchsessions"):
			counters.sessions = int(value)
		case has("incrementalfetchsessionevictions"):
			counters.evictions = int(value)
		case has(strings.ToLower(sessionError)):
			counters.errors = int(value)
		}
	}
	return counters, lines.Err()
}
