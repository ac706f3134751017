package lab

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// offsetsBetween gives the first offset at or after a time and the end.
func (c *Cluster) offsetsBetween(ctx context.Context, topic string, p int32, from time.Time) (begin, end int64, err error) {
	adm := kadm.NewClient(c.client)
	starts, err := adm.ListOffsetsAfterMilli(ctx, from.UnixMilli(), topic)
	if err != nil {
		return 0, 0, fmt.Errorf("asking for the offsets of %s: %w", topic, err)
	}
	ends, err := adm.ListEndOffsets(ctx, topic)
	if err != nil {
		return 0, 0, fmt.Errorf("asking for the end of %s: %w", topic, err)
	}
	s, known := starts.Lookup(topic, p)
	e, ok := ends.Lookup(topic, p)
	if !known || !ok {
		return 0, 0, fmt.Errorf("asking for the offsets of %s/%d: no such partition", topic, p)
	}
	return s.Offset, e.Offset, errors.Join(s.Err, e.Err)
}

// topology is what the admin API says about the cluster at the end of a run.
type topology struct {
	At      time.Time           `json:"at"`
	Brokers []Broker            `json:"brokers"`
	Configs map[int32]configSet `json:"configs"`
	Topics  []topicView         `json:"topics"`
}

// configSet is a broker's settings that a diagnosis reads, as DescribeConfigs gives them.
type configSet map[string]configValue

type configValue struct {
	Value  string `json:"value"`
	Source string `json:"source"`
}

var describedConfigs = map[string]bool{
	"max.incremental.fetch.session.cache.slots": true, "num.replica.fetchers": true, "leader.imbalance.check.interval.seconds": true,
	"auto.leader.rebalance.enable": true, "group.min.session.timeout.ms": true, "group.max.session.timeout.ms": true,
	"group.initial.rebalance.delay.ms": true, "offsets.topic.num.partitions": true, "group.consumer.session.timeout.ms": true,
	"group.consumer.heartbeat.interval.ms": true,
}

func (r *run) recordTopology(ctx context.Context, w io.Writer) error {
	t := topology{At: now(), Brokers: r.c.Info().Brokers, Configs: map[int32]configSet{}}
	var err error
	if t.Topics, err = r.c.allTopics(ctx); err != nil {
		return err
	}
	var ids []int32
	for _, b := range t.Brokers {
		ids = append(ids, int32(b.ID))
	}
	all, err := kadm.NewClient(r.c.client).DescribeBrokerConfigs(ctx, ids...)
	if err != nil {
		return fmt.Errorf("describing broker settings: %w", err)
	}
	for i, id := range ids {
		set := configSet{}
		for _, rc := range all {
			if rc.Name != fmt.Sprint(ids[i]) {
				continue
			}
			for _, c := range rc.Configs {
				if describedConfigs[c.Key] {
					set[c.Key] = configValue{Value: c.MaybeValue(), Source: c.Source.String()}
				}
			}
		}
		t.Configs[id] = set
	}
	return json.NewEncoder(w).Encode(t)
}

// coordinatorLine matches the broker log lines about groups (Scala and Java coordinator).
var coordinatorLine = regexp.MustCompile(`GroupCoordinator|GroupMetadataManager|coordinator\.group`)

// recordLog keeps the coordinators' lines since the run began.
func (r *run) recordLog(w io.Writer) error {
	var err error
	since := "[" + r.t.Started.Local().Format("2006-01-02 15:04:05,000")
	for _, b := range r.c.Info().Brokers {
		err = errors.Join(err, copyLines(w, filepath.Join(r.c.state.brokerDir(b.ID), "out.log"), fmt.Sprintf("broker-%d ", b.ID), since))
	}
	return err
}

func copyLines(w io.Writer, path, prefix, since string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("reading the broker log: %w", err)
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		if l := lines.Text(); l >= since && coordinatorLine.MatchString(l) {
			_, _ = io.WriteString(w, prefix+l+"\n")
		}
	}
	return lines.Err()
}
