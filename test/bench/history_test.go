package bench

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
)

const (
	busyGroup = "busy"
	// perCommit is the number of records that one commit of the busy group writes.
	perCommit = topics * partitions
)

// history measures what a group that commits all the time costs. It deletes the group afterwards.
func history(b *testing.B, bin, bootstrap, prometheus string, t *table) {
	commitAll(b, bootstrap, 1, time.Microsecond)
	span := pickSize(15*time.Second, time.Second)
	modes := []string{"follow_kb_per_second: 2000", "on_demand: true"}
	var servers []*process
	var before []time.Duration
	for _, mode := range modes {
		p := serve(b, bin, "c", []string{bootstrap}, prometheus, "history: {"+mode+"}")
		p.ask(b, busyGroup)
		servers, before = append(servers, p), append(before, p.cpu(b))
	}
	const every = time.Second * perCommit / 10_000
	start := time.Now()
	commitAll(b, bootstrap, int(span/every), every)
	took := time.Since(start)
	for i, p := range servers {
		cpu, asked := p.cpu(b)-before[i], p.ask(b, busyGroup)
		fetched := func(reason string) float64 {
			return p.metric(b, `kafka_oncall_history_fetched_bytes_total\{[^}]*"`+reason+`"\}`) / 1e6
		}
		t.add(fmt.Sprintf("server at %.0f commit records/s, %s", 10_000*span.Seconds()/took.Seconds(), modes[i]),
			fmt.Sprintf("%.1f %% of a core, %.1f MB followed; a question %.0f ms, %.1f MB", 100*cpu.Seconds()/took.Seconds(), fetched("follow"), ms(asked), fetched("diagnosis")),
			"–", "–", "≤ 10 % of a core")
		stop(p.cmd)
	}
	// Together 16 minutes at 1,000 a second, which is less than a segment: nothing is compacted.
	commitAll(b, bootstrap, pickSize(810_000, 1000)/perCommit, time.Microsecond)
	readHistory(b, bootstrap, t)
	p := &process{cmd: exec.Command(bin, "diagnose", "--bootstrap", bootstrap, "--group", busyGroup, "--watch", "1m")}
	out, _ := p.cmd.StdoutPipe()
	if err := p.cmd.Start(); err != nil {
		b.Fatal(err)
	}
	defer stop(p.cmd)
	if _, err := out.Read(make([]byte, 1)); err != nil {
		b.Fatal("diagnose gave no answer: ", err)
	}
	t.add("  memory of diagnose for it", fmt.Sprintf("%.0f MB", p.mostMB(b)), "–", "–", "≤ 100 MB")
	if _, err := kadm.NewClient(connect(b, bootstrap)).DeleteGroup(b.Context(), busyGroup); err != nil {
		b.Fatal(err)
	}
}

func connect(b *testing.B, bootstrap string, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(bootstrap))...)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(cl.Close)
	return cl
}

// commitAll commits on every partition n times, at a pace.
func commitAll(b *testing.B, bootstrap string, n int, every time.Duration) {
	const clients = 8
	var all kadm.Offsets
	for i := range perCommit {
		all.AddOffset(topic(i%topics), int32(i/topics), 0, -1)
	}
	var g errgroup.Group
	start := time.Now()
	for c := range clients {
		adm := kadm.NewClient(connect(b, bootstrap))
		g.Go(func() (err error) {
			for i := c; i < n && err == nil; i += clients {
				time.Sleep(time.Until(start.Add(time.Duration(i) * every)))
				err = adm.CommitAllOffsets(b.Context(), busyGroup, all)
			}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		b.Fatal(err)
	}
}

// readHistory is the worst case: nearly every record is the group's own, and is decoded.
func readHistory(b *testing.B, bootstrap string, t *table) {
	r := collect.NewRunner(collect.RunnerConfig{Kafka: client(b, bootstrap, &calls{}), Budget: time.Minute}, slog.New(slog.DiscardHandler))
	var ours, bare []time.Duration
	var records int
	for range pickSize(5, 1) {
		h := r.Collect(b.Context(), diagnose.Request{Target: diagnose.Target{Group: busyGroup}}).Groups[0].History
		if time.Since(h.CompleteFrom) < 15*time.Minute || len(h.Commits) == 0 {
			b.Fatalf("the history is not whole: %+v", h.Reading)
		}
		start := time.Now()
		records = fetchBare(b, bootstrap, h.OffsetsPartition)
		ours, bare = append(ours, time.Duration(h.DurationMS)*time.Millisecond), append(bare, time.Since(start))
	}
	t.add(fmt.Sprintf("history read, %d records", records), middle(ours), "bare franz-go fetch "+middle(bare), ratio(quantile(ours, 50), quantile(bare, 50)), "≤ 1.5×")
}

func fetchBare(b *testing.B, bootstrap string, partition int32) (records int) {
	cl := connect(b, bootstrap, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"__consumer_offsets": {partition: kgo.NewOffset().AtStart()}}))
	ctx, cancel := context.WithTimeout(b.Context(), time.Minute)
	defer cancel()
	for done := false; !done; {
		cl.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
			if p.Err != nil {
				b.Fatal(p.Err)
			}
			if n := len(p.Records); n > 0 {
				records, done = records+n, p.Records[n-1].Offset+1 >= p.HighWatermark
			}
		})
	}
	return records
}

// ask times a question to the API, about a group or else the whole cluster.
func (p *process) ask(b *testing.B, group string) time.Duration {
	req, err := http.NewRequestWithContext(b.Context(), http.MethodPost, "http://"+p.addr+"/api/v1/diagnose", strings.NewReader(fmt.Sprintf(`{"group":%q}`, group)))
	if err != nil {
		b.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+p.token)
	start := time.Now()
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		b.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK {
		b.Fatalf("%s: %s %v", resp.Status, body, err)
	}
	return time.Since(start)
}

// cpu is its user and system time so far: fields 14 and 15 of proc_pid_stat(5), in ticks of 10 ms.
func (p *process) cpu(b *testing.B) (sum time.Duration) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.cmd.Process.Pid))
	if err != nil {
		b.Fatal(err)
	}
	for _, field := range strings.Fields(string(stat))[13:15] {
		ticks, _ := strconv.Atoi(field)
		sum += time.Duration(ticks) * 10 * time.Millisecond
	}
	return sum
}
