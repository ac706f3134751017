package mixed

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

const (
	thrashSlots = 32
	// rollPause follows the return of each broker.
	rollPause stage.Seconds = 20
)

func (s Scenario) restarts() bool { return s == Restart || s == Thrash }

// Thread is what the server posted about one incident.
type Thread struct {
	// Messages begin with the root, as it was last edited.
	Messages []string `json:"messages"`
	Mentions bool     `json:"mentions"`
}

// forRestart asks for a cluster that outlives any one broker, with the alert rules in one file.
func (o *Options) forRestart(s Scenario) error {
	rules := "groups:\n"
	for _, path := range o.Rules {
		text, err := os.ReadFile(path)
		if err != nil {
			return fmt.Errorf("reading alert rules (see --rules): %w", err)
		}
		_, groups, found := strings.Cut("\n"+string(text), "\ngroups:\n")
		if !found {
			return fmt.Errorf("%s is no Prometheus rule file: it has no line \"groups:\"", path)
		}
		rules += groups
	}
	o.Lab = withThreeBrokers(o.Lab, s == Thrash)
	o.Lab.RulesFile = filepath.Join(o.Record, "rules.yaml")
	return os.WriteFile(o.Lab.RulesFile, []byte(rules), 0o644)
}

func withThreeBrokers(o lab.Options, smallCache bool) lab.Options {
	o.Brokers, o.Controllers, o.OffsetsPartitions = stage.RolledBrokers, 3, 6
	if smallCache {
		o.Set = append(o.Set, cacheSlots(thrashSlots))
	}
	return o
}

func cacheSlots(n int) lab.Setting {
	return lab.Setting{Broker: 1, Key: stage.SlotsSetting, Value: strconv.Itoa(n)}
}

// rollBrokers restarts each broker once the one before leads its partitions again.
func (s *drawStage) rollBrokers(ctx context.Context) error {
	s.WaitUntil(ctx, s.plan.WarmUp+15)
	for id := stage.RolledBrokers; id > 0; id-- {
		s.Progress(fmt.Sprintf("%s: restarting broker %d", s.Now().Duration(), id))
		if err := s.Cluster.StopBroker(ctx, id, syscall.SIGTERM); err != nil {
			return err
		}
		stage.Sleep(ctx, 10*time.Second)
		if err := s.Cluster.StartBroker(ctx, id); err != nil {
			return err
		}
		if err := s.Cluster.PreferredElection(ctx); err != nil {
			return err
		}
		stage.Sleep(ctx, rollPause.Duration())
	}
	return nil
}

func listThreads(s *stage.Server) (threads []Thread) {
	for _, root := range s.Slack.Messages(slackdouble.DefaultChannel) {
		if root.ThreadTS != "" {
			continue
		}
		var t Thread
		for _, m := range s.Slack.Thread(root.Channel, root.TS) {
			t.Messages = append(t.Messages, m.Text)
			t.Mentions = t.Mentions || strings.Contains(fmt.Sprint(m.Text, m.Blocks), stage.OnCall)
		}
		threads = append(threads, t)
	}
	return threads
}

// describeRestart lists the threads, and what each answer about the cluster says of it and of its brokers.
func (d Draw) describeRestart() (lines []string) {
	for _, l := range d.Looks {
		if l.Group != "" {
			continue
		}
		line := fmt.Sprintf("%4d s %-8s %s", l.At, l.Via, l.Error)
		for _, f := range l.Findings {
			if !strings.HasPrefix(f.Subject, groupSubject) {
				line += fmt.Sprintf("%s of %s (%s); ", f.Class, f.Subject, f.Urgency)
			}
		}
		lines = append(lines, line)
	}
	for _, t := range d.Threads {
		lines = append(lines, fmt.Sprintf("thread of %d messages, mentions on-call: %t, %q", len(t.Messages), t.Mentions, t.Messages[0]))
	}
	return lines
}
