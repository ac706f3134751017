package lab

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

const (
	// readerWindow holds three commits of the reader that commits least often.
	readerWindow   = 30 * time.Second
	readerPatience = 4 * time.Minute
)

// ReaderSample is what Kafka and Connect say of a reader. Offsets are by partition.
type ReaderSample struct {
	At        time.Time `json:"at"`
	State     string    `json:"state"`
	Members   int       `json:"members"`
	End       []int64   `json:"end"`
	Committed []int64   `json:"committed"`
	// Retried counts the records of the first retry topic.
	Retried int64 `json:"retried,omitempty"`
	// Tasks has the state of each connector's only task.
	Tasks map[string]string `json:"tasks,omitempty"`
}

// ReaderChange is two samples of a reader.
type ReaderChange struct {
	Before ReaderSample `json:"before"`
	After  ReaderSample `json:"after"`
}

func sumOffsets(offsets []int64) (sum int64) {
	for _, o := range offsets {
		sum += o
	}
	return sum
}

func (c ReaderChange) written() int64 { return sumOffsets(c.After.End) - sumOffsets(c.Before.End) }
func (c ReaderChange) retried() int64 { return c.After.Retried - c.Before.Retried }

// standing counts the partitions without a new commit.
func (c ReaderChange) standing() (n int) {
	for p, offset := range c.After.Committed {
		if offset <= c.Before.Committed[p] {
			n++
		}
	}
	return n
}

// stopped says that records arrive and none is committed.
func (c ReaderChange) stopped() bool { return c.written() > 0 && c.standing() == len(c.After.End) }

// starved says that nothing arrives and nothing is committed.
func (c ReaderChange) starved() bool { return c.written() == 0 && c.standing() == len(c.After.End) }

// healthy says that every partition is committed up to where it ended before, that few records are retried, and that all tasks run.
func (c ReaderChange) healthy() bool {
	for p, end := range c.Before.End {
		if c.After.Committed[p] < end {
			return false
		}
	}
	failing := slices.ContainsFunc(slices.Collect(maps.Values(c.After.Tasks)), func(state string) bool { return state != "RUNNING" })
	return c.written() > 0 && c.standing() == 0 && 10*c.retried() < c.written() && !failing
}

// WaitHealthy waits until Kafka shows that the reader keeps up.
func (r *RunningReader) WaitHealthy(ctx context.Context) (ReaderChange, error) {
	return r.waitChange(ctx, "keep up", ReaderChange.healthy)
}

// WaitBroken waits until Kafka and Connect show the fault.
func (r *RunningReader) WaitBroken(ctx context.Context, f ReaderFault) (ReaderChange, error) {
	return r.waitChange(ctx, "show "+f.Name, f.shows)
}

// waitChange slides a window over the samples until it holds.
func (r *RunningReader) waitChange(ctx context.Context, what string, holds func(ReaderChange) bool) (ReaderChange, error) {
	const steps = 6
	var samples []ReaderSample
	var change ReaderChange
	var unread error
	err := pollWithin(ctx, readerPatience, readerWindow/steps, r.Name+" to "+what, func(ctx context.Context) (bool, error) {
		var s ReaderSample
		// Topics and workers are missing while a reader starts.
		if s, unread = r.sample(ctx); unread != nil {
			return false, nil //nolint:nilerr // told if it lasts
		}
		if samples = append(samples, s); len(samples) <= steps {
			return false, nil
		}
		change = ReaderChange{samples[len(samples)-1-steps], s}
		return holds(change), nil
	})
	if err != nil {
		return change, errors.Join(fmt.Errorf("%w; last seen: %+v", err, change), unread)
	}
	return change, nil
}

func (r *RunningReader) sample(ctx context.Context) (ReaderSample, error) {
	s, admin := ReaderSample{At: time.Now().UTC(), Tasks: map[string]string{}}, kadm.NewClient(r.c.client)
	groups, groupErr := admin.DescribeGroups(ctx, r.Group)
	committed, commitErr := admin.FetchOffsets(ctx, r.Group)
	ends, endErr := r.c.endOffsets(ctx, r.Topic)
	errs := []error{groupErr, commitErr, committed.Error(), endErr}
	s.State, s.Members, s.End = groups[r.Group].State, len(groups[r.Group].Members), ends
	for p := range ends {
		s.Committed = append(s.Committed, committed[r.Topic][int32(p)].At)
	}
	if r.retryTopic != "" {
		retried, err := r.c.endOffsets(ctx, r.retryTopic)
		s.Retried, errs = sumOffsets(retried), append(errs, err)
	}
	for _, connector := range r.connectors {
		state, err := worker(r.Connect).taskState(ctx, connector)
		s.Tasks[connector], errs = state, append(errs, err)
	}
	return s, errors.Join(errs...)
}

func (c *Cluster) endOffsets(ctx context.Context, topic string) ([]int64, error) {
	listed, err := kadm.NewClient(c.client).ListEndOffsets(ctx, topic)
	if err = errors.Join(err, listed.Error()); err != nil {
		return nil, fmt.Errorf("listing the offsets of %s: %w", topic, err)
	}
	ends := make([]int64, len(listed[topic]))
	for p := range ends {
		ends[p] = listed[topic][int32(p)].Offset
	}
	return ends, nil
}
