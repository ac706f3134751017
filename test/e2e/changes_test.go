//go:build e2e && lab

package e2e

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

var (
	changesSeed   = flag.Uint64("changes-seed", 1, "draws the faults and harmless changes of TestChanges")
	changesFaults = flag.Int("changes-faults", 30, "how many faults TestChanges draws; groups and harmless changes follow")
)

// application is a group with its own topic and client id.
type application struct {
	t     *testing.T
	s     *liveStage
	name  string
	mu    sync.Mutex
	stops []func()
	// partitions is how many the producer writes to.
	partitions atomic.Int32
}

// version is how an application's consumers behave.
type version struct {
	options []kgo.Opt
	// hangsAfter and endsAfter are 0 for never.
	hangsAfter, endsAfter time.Duration
}

func (a *application) startMember(v version) (stop func()) {
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(a.s.Info().Bootstrap), kgo.ClientID(a.name), kgo.ConsumerGroup(a.name), kgo.ConsumeTopics(a.name + ".in"),
		kgo.MetadataMaxAge(time.Hour), kgo.FetchMinBytes(1 << 20), kgo.FetchMaxWait(2 * time.Second),
	}, v.options...)...)
	if err != nil {
		a.t.Error(err)
		return func() {}
	}
	ctx, cancel := context.WithCancel(a.t.Context())
	done, began := make(chan struct{}), time.Now()
	go func() {
		defer close(done)
		defer client.Close()
		for ctx.Err() == nil && (v.endsAfter == 0 || time.Since(began) < v.endsAfter) {
			if client.PollFetches(ctx).Err() != nil || v.hangsAfter > 0 && time.Since(began) > v.hangsAfter {
				time.Sleep(time.Second)
			}
			if v.hangsAfter > 0 && time.Since(began) > v.hangsAfter {
				<-ctx.Done()
			}
		}
	}()
	return func() { cancel(); <-done }
}

// deploy replaces the members one by one.
func (a *application) deploy(v version) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for i, stop := range a.stops {
		stop()
		a.stops[i] = a.startMember(v)
		time.Sleep(8 * time.Second)
	}
}

func (a *application) report(err error) {
	if err != nil && a.t.Context().Err() == nil {
		a.t.Errorf("%s: %v", a.name, err)
	}
}

func (a *application) setQuota(key string, value float64) {
	_, err := a.s.admin.AlterClientQuotas(a.t.Context(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &a.name}}, Ops: []kadm.AlterClientQuotaOp{{Key: key, Value: value}},
	}})
	a.report(err)
}

func (a *application) setTopic(key string, value int) {
	_, err := a.s.admin.AlterTopicConfigs(a.t.Context(), []kadm.AlterConfig{{Name: key, Value: new(strconv.Itoa(value))}}, a.name+".in")
	a.report(err)
}

func (a *application) addACL(acl *kadm.ACLBuilder, op kadm.ACLOperation) {
	_, err := a.s.admin.CreateACLs(a.t.Context(), acl.Topics(a.name+".in").Operations(op).ResourcePatternType(kadm.ACLPatternLiteral))
	a.report(err)
}

// changeFaults begin with a change. named finds it in a card's line.
var changeFaults = []struct {
	kind, named string
	begin       func(a *application, r int)
}{
	{"quota", "consumer_byte_rate=\\d{1,3}\\b", func(a *application, r int) { a.setQuota("consumer_byte_rate", float64(20+r%200)) }},
	{"ACL", "ACL that denies", func(a *application, _ int) { a.addACL(kadm.NewACLs().Deny("User:*").DenyHosts("*"), kadm.OpRead) }},
	{"deploy that hangs", "redeployed|restart or rejoin", func(a *application, r int) { a.deploy(version{hangsAfter: time.Duration(20+r%100) * time.Second}) }},
	{"deploy that ends", "redeployed|restart or rejoin", func(a *application, r int) { a.deploy(version{endsAfter: time.Duration(40+r%200) * time.Second}) }},
	{"session timeout", `session\.timeout\.ms|redeployed|restart or rejoin`, func(a *application, _ int) {
		// A commit renews the session too.
		a.deploy(version{options: []kgo.Opt{kgo.SessionTimeout(6 * time.Second), kgo.HeartbeatInterval(6 * time.Second), kgo.AutoCommitInterval(15 * time.Second)}})
	}},
	{"partitions", "to 4 partitions", func(a *application, _ int) {
		_, err := a.s.admin.UpdatePartitions(a.t.Context(), 4, a.name+".in")
		a.report(err)
		a.s.client.ForceMetadataRefresh()
		time.Sleep(10 * time.Second)
		a.partitions.Store(4)
	}},
}

// harmlessChanges also come to the applications that have a fault, except for the last.
var harmlessChanges = []func(a *application, r int){
	func(a *application, r int) { a.setTopic("retention.ms", (2+r%9)*86_400_000) },
	func(a *application, r int) { a.setTopic("segment.bytes", (100+r%400)<<20) },
	func(a *application, r int) { a.setTopic("max.message.bytes", (2+r%8)<<20) },
	func(a *application, r int) { a.setQuota("producer_byte_rate", float64((10+r%90)<<20)) },
	func(a *application, r int) { a.setQuota("request_percentage", float64(200+r%200)) },
	func(a *application, r int) {
		a.addACL(kadm.NewACLs().Allow(fmt.Sprint("User:analyst-", r%1000)).AllowHosts("*"), kadm.OpRead)
	},
	func(a *application, r int) {
		_, err := a.s.admin.CreateTopic(a.t.Context(), 1, 1, nil, fmt.Sprint("scratch-", r))
		a.report(err)
	},
	func(a *application, r int) {
		_, err := a.s.admin.AlterBrokerConfigs(a.t.Context(), []kadm.AlterConfig{{Name: "log.cleaner.backoff.ms", Value: new(strconv.Itoa(15000 + r%5000))}})
		a.report(err)
	},
	func(a *application, _ int) { a.deploy(version{}) },
}

func startApplications(t *testing.T, count int) (*liveStage, []*application) {
	t.Helper()
	s := &liveStage{Cluster: up(t.Context(), t, lab.Options{
		Version: "4.4.0", Brokers: 1, Name: "changes", Dir: t.ArtifactDir(), ScrapeInterval: 5 * time.Minute, NoOwnScrapes: true,
		Set: []lab.Setting{
			{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
			{Key: "allow.everyone.if.no.acl.found", Value: "true"},
		},
	})}
	var err error
	s.client, err = kgo.NewClient(kgo.SeedBrokers(s.Info().Bootstrap), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	must(t, err)
	t.Cleanup(s.client.Close)
	s.admin = kadm.NewClient(s.client)
	apps := make([]*application, count)
	for i := range apps {
		a := &application{t: t, s: s, name: fmt.Sprintf("app-%03d", i)}
		_, err := s.admin.CreateTopic(t.Context(), 2, 1, nil, a.name+".in")
		must(t, err)
		a.addACL(kadm.NewACLs().Allow("User:*").AllowHosts("*"), kadm.OpAll)
		a.partitions.Store(2)
		a.stops, apps[i] = []func(){a.startMember(version{}), a.startMember(version{})}, a
	}
	go func() {
		for value := make([]byte, 500); t.Context().Err() == nil; time.Sleep(time.Second) {
			for _, a := range apps {
				for p := range a.partitions.Load() {
					s.client.Produce(t.Context(), &kgo.Record{Topic: a.name + ".in", Partition: p, Value: value}, nil)
				}
			}
		}
	}()
	return s, apps
}

// TestChanges draws 30 faults that begin with a change, among 200 harmless changes on 100 groups. It takes 33 minutes.
func TestChanges(t *testing.T) {
	const apart = 40 * time.Second
	faults := *changesFaults
	harmless := faults * 200 / 30
	r := rand.New(rand.NewPCG(*changesSeed, 0))
	s, apps := startApplications(t, faults*100/30)
	r.Shuffle(len(apps), func(i, j int) { apps[i], apps[j] = apps[j], apps[i] })
	time.Sleep(30 * time.Second)
	w := s.newWatcher(t, "changes", nil)
	w.start(t.Context())
	time.Sleep(5 * time.Minute)

	var playing sync.WaitGroup
	play := func(after time.Duration, change func(*application, int), a *application) {
		n := r.IntN(1 << 30)
		playing.Go(func() { time.Sleep(after); change(a, n) })
	}
	order := r.Perm(faults)
	for i, a := range apps[:faults] {
		play(time.Duration(i)*apart, changeFaults[order[i]%len(changeFaults)].begin, a)
	}
	for range harmless {
		i, kinds := r.IntN(len(apps)), harmlessChanges
		if i < faults {
			kinds = kinds[:len(kinds)-1]
		}
		play(time.Duration(r.Int64N(int64(faults)*int64(apart))), kinds[r.IntN(len(kinds))], apps[i])
	}
	playing.Wait()
	time.Sleep(7 * time.Minute)
	scoreChanges(t, w, apps[:faults], order)
}

var (
	appName    = regexp.MustCompile(`app-\d{3}`)
	justBefore = regexp.MustCompile(`(?s)Just before(.*?)(?:Next:|Also:|playbook:|$)`)
)

// scoreChanges reads the first card that names each group.
func scoreChanges(t *testing.T, w *watcher, sick []*application, order []int) {
	t.Helper()
	cards, _ := w.read()
	named := 0
	for i, a := range sick {
		fault, line := changeFaults[order[i]%len(changeFaults)], "no card"
		if k := slices.IndexFunc(cards, func(c card) bool { return c.says(a.name) }); k >= 0 {
			line = strings.Join(strings.Fields(justBefore.FindString(cards[k].whole)), " ")
		}
		isNamed := strings.Contains(line, a.name) && regexp.MustCompile(fault.named).MatchString(line)
		if isNamed {
			named++
		}
		t.Logf("%s, %s, named %t: %s", a.name, fault.kind, isNamed, line)
	}
	if t.Logf("the first card names the true change of %d of %d faults", named, len(sick)); named*10 < len(sick)*9 {
		t.Error("want 90 %")
	}
	for _, c := range cards {
		rest := justBefore.ReplaceAllString(c.whole, "")
		if slices.ContainsFunc(appName.FindAllString(justBefore.FindString(c.whole), -1), func(name string) bool { return !strings.Contains(rest, name) }) {
			t.Errorf("a neighbour's change: %s", c.whole)
		}
		for _, name := range appName.FindAllString(c.whole, -1) {
			if !slices.ContainsFunc(sick, func(a *application) bool { return a.name == name }) {
				t.Errorf("%s had only harmless changes: %s", name, c.whole)
			}
		}
	}
}
