//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// scenario is one way to break a cluster and what the thread must say.
type scenario struct {
	name string
	// stable is how long the group was stable before; longer than the window of
	// 60 s, its last record is outside of it.
	stable time.Duration
	// class is what must be named; steps are the ids of the step that may be next.
	class diagnose.Class
	steps []string
	// alternatives are classes that must be named beside it.
	alternatives []diagnose.Class
	// cut kills the bot with SIGKILL when the incident is young.
	cut bool
	// unposted says that no shipped rule fires for it: only the command line names it.
	unposted bool
}

func (s scenario) title() string {
	if s.stable > 0 {
		return s.name + "-stable"
	}
	return s.name
}

const (
	// long is longer than the group cluster's window of 60 s.
	long = 75 * time.Second
	// apart is the time from one fault to the next where groups wait side by side.
	apart = 40 * time.Second
)

// groupScenarios are in this order because a coordinator's errors name no group:
// those that raise them stand apart by more than the window of 60 s.
func groupScenarios() []scenario {
	return []scenario{
		{name: "session-timeout", class: diagnose.SessionTimeout, steps: []string{"find-the-pause", "ask-about-the-log", "ask-about-a-restart"}},
		{name: "poll-interval", class: diagnose.PollInterval, steps: []string{"more-time", "one-slow-record", "find-the-blocked-call"}, cut: true},
		{name: "process-gone", class: diagnose.ProcessGone, steps: []string{"find-why-it-died"}},
		{name: "rolling-deploy", class: diagnose.RollingDeploy, steps: []string{"nothing-to-do"}, unposted: true},
		{name: "join-sync-race", class: diagnose.JoinSyncRace, steps: []string{"look-at-the-newcomer", "warm-up-first"}},
	}
}

func fetchScenarios() []scenario {
	return []scenario{
		{name: "restart-burst", class: diagnose.RestartBurst, steps: []string{"wait", "nothing-to-do"}},
		{name: "cache-thrash", class: diagnose.CacheThrash, steps: []string{"raise-slots"}},
	}
}

// versions are the brokers to run on; soak adds 3.9.2 and repeats.
func versions() []string {
	if rounds() > 1 {
		return []string{"4.4.0", "3.9.2"}
	}
	return []string{"4.4.0"}
}

func rounds() int {
	n, err := strconv.Atoi(os.Getenv("KAFKA_ONCALL_SOAK"))
	if err != nil || n < 1 {
		return 1
	}
	return n
}

// TestRealBrokers runs a fetch-session cluster and a group cluster side by side,
// each with its own Prometheus and Alertmanager, and one bot for both. With -short it plays each
// cause once, and doesn't wait the ten minutes after which thrashing counts as over.
func TestRealBrokers(t *testing.T) {
	for _, version := range versions() {
		for round := range rounds() {
			t.Run(fmt.Sprintf("%s/round-%d", version, round+1), func(t *testing.T) { both(t, version) })
		}
	}
}

func both(t *testing.T, version string) {
	ctx, cancel := context.WithTimeout(context.Background(), 24*time.Minute)
	defer cancel()
	w := newWorld(ctx, t, version)
	var wg sync.WaitGroup
	wg.Go(func() {
		w.play(ctx, w.fetch, fetchScenarios())
		// The clients go, so the thrashing ends and its alert with it.
		close(w.fetchDone)
	})
	wg.Go(func() {
		w.play(ctx, w.group, groupScenarios())
		if !testing.Short() {
			w.playStable(ctx, w.group, groupScenarios())
		}
	})
	wg.Wait()
	w.endings.Wait()
	w.sane()
	close(w.groupDone)
	w.running.Wait()
}

// world is everything that runs.
type world struct {
	t   *testing.T
	dir string
	// fetchDone and groupDone end a cluster's scenarios: until then their
	// clients stay, so that the end of one is no event for the next.
	fetchDone, groupDone chan struct{}
	endings              sync.WaitGroup
	slack                *slackdouble.Server
	fetch                *lab.Cluster
	group                *lab.Cluster
	bot                  *bot
	// running are the scenarios that still hold their clients.
	running sync.WaitGroup

	mu sync.Mutex
	// unposted are what must have no message at the end.
	unposted []lab.Truth
}

func newWorld(ctx context.Context, t *testing.T, version string) *world {
	w := &world{t: t, dir: t.TempDir(), fetchDone: make(chan struct{}), groupDone: make(chan struct{})}
	if err := os.MkdirAll(recordings(), 0o755); err != nil {
		t.Fatal(err)
	}
	rules, err := shortRules(w.dir, false)
	if err != nil {
		t.Fatal(err)
	}
	start := func(name string, brokers int) *lab.Cluster {
		return up(ctx, t, lab.Options{
			Version: version, Brokers: brokers, Name: name, Dir: w.dir, Slots: 64, RulesFile: rules, HeapMB: 400,
			// Scraping four brokers every second takes most of a core, and the tests have two.
			ScrapeInterval: 3 * time.Second, NoOwnScrapes: true,
		})
	}
	w.fetch = start("fetch", 3)
	w.group = start("group", 1)
	w.slack, err = slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.slack.Close)
	w.bot = newBot(t, w.dir, w.slack, site{w.fetch, 6 * time.Minute}, site{w.group, time.Minute})
	t.Cleanup(w.keep)
	w.bot.start(ctx)
	for _, c := range []*lab.Cluster{w.fetch, w.group} {
		if err := c.ScrapeBot(w.bot.addr); err != nil {
			t.Fatal(err)
		}
		if err := c.SetWebhook(ctx, "http://"+w.bot.addr+"/webhook/alertmanager", webhookToken); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

// play runs scenarios on one cluster, one after another; their incidents end in
// the background.
func (w *world) play(ctx context.Context, c *lab.Cluster, all []scenario) {
	for _, s := range all {
		w.one(ctx, c, s)
	}
}

// playStable runs the same scenarios with groups that were stable for longer
// than the window. They wait side by side and break one after another.
func (w *world) playStable(ctx context.Context, c *lab.Cluster, all []scenario) {
	var wg sync.WaitGroup
	for i, s := range all {
		late := time.Duration(i) * 10 * time.Second // a dozen JVMs that start at once starve Prometheus
		s.stable, s.cut = long+time.Duration(i)*apart-late, false
		wg.Go(func() {
			time.Sleep(late)
			w.one(ctx, c, s)
		})
	}
	wg.Wait()
}

func (w *world) one(ctx context.Context, c *lab.Cluster, s scenario) {
	truth, ok := w.run(ctx, c, s)
	switch {
	case ok && s.unposted:
		w.mu.Lock()
		defer w.mu.Unlock()
		w.unposted = append(w.unposted, truth)
	case ok && (s.class != diagnose.CacheThrash || !testing.Short()):
		w.endings.Go(func() { w.ends(ctx, s, truth) })
	}
}

// run breaks the cluster, waits for the thread, and compares.
func (w *world) run(ctx context.Context, c *lab.Cluster, s scenario) (lab.Truth, bool) {
	moments := make(chan string, 16)
	var truth lab.Truth
	var mu sync.Mutex
	p := lab.Params{
		StableFor: s.stable, Hold: 23 * time.Minute, Release: w.releases(c), Record: filepath.Join(recordings(), s.title()+"-"+c.Info().Version),
		OnEvent: func(event string, tr lab.Truth) {
			mu.Lock()
			truth = tr
			mu.Unlock()
			moments <- event
		},
	}
	if s.stable > 0 {
		// Made-up names are unique by the moment, and these start at one moment.
		p.Group, p.Topic = "stable-"+s.name, "stable-"+s.name
	}
	began := time.Now()
	w.running.Go(func() {
		if _, err := c.Run(ctx, s.name, p); err != nil {
			w.t.Errorf("%s: %v", s.title(), err)
		}
		close(moments)
	})
	last := ""
	for m := range moments {
		if last = m; m == lab.EventReturn || m == lab.EventEffect && !s.returns() {
			break
		}
	}
	mu.Lock()
	now := truth
	mu.Unlock()
	ok := last != "" && w.verdict(ctx, s, now)
	w.t.Logf("%s: %s after %s", s.title(), map[bool]string{true: "right", false: "WRONG"}[ok], time.Since(began).Round(time.Second))
	return now, ok
}

func (w *world) releases(c *lab.Cluster) <-chan struct{} {
	if c == w.fetch {
		return w.fetchDone
	}
	return w.groupDone
}

// returns says whether the scenario reports a victim's return.
func (s scenario) returns() bool {
	return !slices.Contains([]string{"process-gone", "cache-thrash", "join-sync-race"}, s.name)
}

func recordings() string {
	if dir := os.Getenv("KAFKA_ONCALL_RECORD"); dir != "" {
		return dir
	}
	return os.TempDir() + "/kafka-oncall-e2e"
}

// verdict waits until the thread and the command line agree with the truth.
func (w *world) verdict(ctx context.Context, s scenario, truth lab.Truth) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	if s.unposted {
		return w.commandAgrees(ctx, s, truth)
	}
	if s.cut {
		w.cut(ctx, truth)
	}
	var card *slackdouble.Message
	err := w.slack.Wait(ctx, "the verdict of "+s.title(), func() bool {
		cards := w.cards(truth)
		if len(cards) != 1 {
			return false
		}
		card = cards[0]
		return len(w.slack.Thread(card.Channel, card.TS)) > 1 && names(card, s.class)
	})
	if err != nil {
		w.t.Errorf("%s: %v\nroots: %s\nlog: %s", s.title(), err, texts(w.cards(truth)), w.bot.tail())
		return false
	}
	return w.commandAgrees(ctx, s, truth)
}

// names reports whether a card has the class in its last line.
func names(card *slackdouble.Message, c diagnose.Class) bool {
	footer := regexp.MustCompile(`(?m)playbook: ` + regexp.QuoteMeta(say.Cause(c)) + `( · |$)`)

	return footer.MatchString(card.Terminal())
}

// cut kills the bot without warning as soon as the incident has a card, and
// starts it again.
func (w *world) cut(ctx context.Context, truth lab.Truth) {
	err := w.slack.Wait(ctx, "a root to cut under", func() bool {
		return len(w.cards(truth)) > 0
	})
	if err != nil {
		w.t.Errorf("cut: %v\n%s", err, w.bot.tail())
		return
	}
	w.bot.stop(syscall.SIGKILL)
	w.bot.start(ctx)
}

// patience is how long the step may need: the second wave of evictions comes
// 120 s after the first.
func (s scenario) patience() time.Duration {
	if s.class == diagnose.CacheThrash {
		return 260 * time.Second
	}
	return 30 * time.Second
}

// commandAgrees asks with `diagnose -o json` and compares class, alternatives
// and next step.
func (w *world) commandAgrees(ctx context.Context, s scenario, truth lab.Truth) bool {
	args := []string{"--cluster", truth.Cluster}
	if truth.Subject.Group != "" {
		args = append(args, "--group", truth.Subject.Group)
	} else {
		args = append(args, "--broker", fmt.Sprint(truth.Subject.Broker))
	}
	var r report
	var code int
	deadline := time.Now().Add(s.patience())
	for {
		var err error
		r, code, err = w.bot.diagnose(ctx, filepath.Join(recordings(), s.title()+"-"+truth.Version+".evidence.json"), args...)
		if err != nil {
			w.t.Errorf("%s: %v", s.title(), err)
			return false
		}
		right := r.Findings[0].Class == string(s.class) && r.NextStep != nil && slices.Contains(s.steps, r.NextStep.Step)
		if right || time.Now().After(deadline) {
			break
		}
		time.Sleep(5 * time.Second)
	}
	if got := r.Findings[0].Class; got != string(s.class) {
		w.t.Errorf("%s: diagnose says %s (%s), want %s", s.title(), got, r.Findings[0].Confidence, s.class)
		return false
	}
	if code != 10 {
		w.t.Errorf("%s: exit code %d, want 10", s.title(), code)
	}
	if r.NextStep == nil || r.NextStep.Playbook != string(s.class) {
		w.t.Errorf("%s: next step %+v, want one of %s", s.title(), r.NextStep, s.class)
	} else if !slices.Contains(s.steps, r.NextStep.Step) {
		w.t.Errorf("%s: next step %q, want one of %v", s.title(), r.NextStep.Step, s.steps)
	}
	for _, want := range s.alternatives {
		if !slices.ContainsFunc(r.Findings[0].Alternatives, func(a struct {
			Class string `json:"class"`
		}) bool {
			return a.Class == string(want)
		}) {
			w.t.Errorf("%s: alternative %s is not named", s.title(), want)
		}
	}
	return true
}

// ends waits until the card says that it is over. Nobody was mentioned or has acted, so no
// reply does.
func (w *world) ends(ctx context.Context, s scenario, truth lab.Truth) {
	// KafkaGroupMemberLost fires for 3 minutes. Evictions from the cache have to leave the
	// window of 6 minutes, and then stay away for two waves.
	within := 6 * time.Minute
	if s.class == diagnose.CacheThrash {
		within = 13 * time.Minute
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	var cards []*slackdouble.Message
	err := w.slack.Wait(ctx, "the end of "+s.title(), func() bool {
		cards = w.cards(truth)
		return len(cards) == 1 && hasEnded(cards[0])
	})
	if err != nil {
		w.t.Errorf("%s: %v\nroots: %s", s.title(), err, texts(cards))
	} else if n := countEndReplies(w.slack, cards[0]); n > 0 {
		w.t.Errorf("%s: %d replies about its end", s.title(), n)
	}
}

// cards are the channel's messages about the truth's subject.
func (w *world) cards(truth lab.Truth) []*slackdouble.Message {
	// The headline names the broker, or the line under it does.
	subject := regexp.MustCompile(fmt.Sprintf(`(?i)^[^.]*\bbroker %d\b|%s, broker %d[.,]`, truth.Subject.Broker, regexp.QuoteMeta(truth.Cluster), truth.Subject.Broker))
	if g := truth.Subject.Group; g != "" {
		subject = regexp.MustCompile(regexp.QuoteMeta(g))
	}
	var out []*slackdouble.Message
	for _, m := range w.slack.Messages(slackdouble.DefaultChannel) {
		if m.ThreadTS == "" && subject.MatchString(m.Text) {
			out = append(out, m)
		}
	}
	return out
}

func texts(ms []*slackdouble.Message) string {
	var out []string
	for _, m := range ms {
		out = append(out, m.Text)
	}
	return "\n  " + strings.Join(out, "\n  ")
}

// sane looks at the whole run: nothing impolite to Slack, no stray cards, no
// secret in the log.
func (w *world) sane() {
	for _, truth := range w.unposted {
		if cards := w.cards(truth); len(cards) > 0 {
			w.t.Errorf("healthy group %s has messages: %s", truth.Subject.Group, texts(cards))
		}
	}
	for _, wrong := range w.slack.Audit() {
		// A killed bot leaves an envelope behind; Slack delivers it again.
		w.t.Errorf("audit: %s", wrong)
	}
	log, err := os.ReadFile(w.bot.log)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, secret := range []string{webhookToken, slackdouble.DefaultBotToken, slackdouble.DefaultAppToken} {
		if strings.Contains(string(log), secret) {
			w.t.Errorf("a secret stands in the log")
		}
	}
}

// keep saves the bot's log and what the channel looked like, for whoever reads
// a failure.
func (w *world) keep() {
	if b, err := os.ReadFile(w.bot.log); err == nil {
		_ = os.WriteFile(filepath.Join(recordings(), "bot.log"), b, 0o600)
	}
	var out strings.Builder
	teller := w.slack.Teller(110)
	for _, e := range w.slack.Journal(0) {
		if text := teller.Tell(e); text != "" {
			out.WriteString(text + "\n")
		}
	}
	_ = os.WriteFile(filepath.Join(recordings(), "thread.txt"), []byte(out.String()), 0o600)
}
