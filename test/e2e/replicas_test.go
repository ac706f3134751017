//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

// takeover is how soon a replica has to work after the other has failed.
const takeover = 15 * time.Second

// faults are what happens to a replica while a message is under way.
var faults = []string{"killed", "paused", "cut off from the database", "cut off from Slack"}

// Two replicas over one PostgreSQL: either one may fail at any time, in any way. Nothing is
// lost, and nothing is there twice.
func TestReplicas(t *testing.T) {
	pairs, each := 4, 3
	if rounds() > 1 {
		pairs, each = 4, 30
	}
	server, err := realpostgres.Start(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Stop() })
	for n := range pairs {
		database, err := server.Database(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		t.Run(fmt.Sprint("pair ", n+1), func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute+time.Duration(each)*40*time.Second)
			defer cancel()
			p := newPair(ctx, t, database)
			for i := range each {
				p.round(ctx, i, n*each+i)
			}
			p.ask(ctx)
			p.check(ctx, each)
		})
	}
}

// pair are two replicas behind wires that can be cut.
type pair struct {
	t        *testing.T
	slack    *slackdouble.Server
	replicas [2]*replica
	slowest  time.Duration
}

type replica struct {
	*bot
	name            string
	database, slack *wire
}

func newPair(ctx context.Context, t *testing.T, database string) *pair {
	slack, first := lonely(t, "", nil)
	p := &pair{t: t, slack: slack}
	text, err := os.ReadFile(first.config)
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(first.config)
	write(t, filepath.Join(dir, "database.password"), realpostgres.Password)
	at, err := url.Parse(database)
	if err != nil {
		t.Fatal(err)
	}
	for i := range p.replicas {
		name := string(rune('a' + i))
		r := &replica{name: name, database: newWire(t, at.Host), slack: newWire(t, strings.TrimPrefix(slack.URL, "http://")), bot: &bot{
			t: t, binary: first.binary, addr: freeAddr(t), config: filepath.Join(dir, name+".yaml"), log: filepath.Join(dir, name+".log"),
		}}
		t.Cleanup(func() { r.stop(syscall.SIGKILL) })
		mine := *at
		mine.Host = r.database.addr
		write(t, r.config, strings.NewReplacer(
			first.addr, r.addr, slack.URL, "http://"+r.slack.addr, dir+"/bot.db", mine.String()+"\nstore_password_file: database.password",
		).Replace(string(text))+"max_new_threads: 1000\n")
		r.start(ctx)
		p.replicas[i] = r
	}
	return p
}

// round lets one replica fail while a message is under way, and waits until the other
// works if it has to.
func (p *pair) round(ctx context.Context, i, kind int) {
	fault := faults[kind%len(faults)]
	bad, good := p.leader(ctx)
	standby := kind%5 == 4
	if standby {
		bad, good = good, bad
	}
	p.alert(ctx, i, true, bad, good)
	time.Sleep(rand.N(1500 * time.Millisecond)) // until the first verdict, the card, its edits
	began := time.Now()
	heal := bad.fail(ctx, fault)
	p.alert(ctx, 1000+i, true, good)
	for !good.leads(ctx) && ctx.Err() == nil {
		time.Sleep(50 * time.Millisecond)
	}
	took := time.Since(began)
	if !standby {
		p.slowest = max(p.slowest, took)
	}
	if took > takeover || ctx.Err() != nil {
		p.t.Errorf("round %d: %s was %s, and %s worked after %s", i, bad.name, fault, good.name, took)
	}
	p.t.Logf("round %d: %s (standby: %v) was %s, %s worked after %s", i, bad.name, standby, fault, good.name, took.Round(10*time.Millisecond))
	heal()
	if err := bad.waitReady(ctx); err != nil {
		p.t.Fatalf("%s did not recover: %v\n%s", bad.name, err, bad.tail())
	}
}

// leader returns the replica that works, and the other one.
func (p *pair) leader(ctx context.Context) (leads, stands *replica) {
	for ctx.Err() == nil {
		a, b := p.replicas[0], p.replicas[1]
		switch la, lb := a.leads(ctx), b.leads(ctx); {
		case la && !lb:
			return a, b
		case lb && !la:
			return b, a
		}
		time.Sleep(50 * time.Millisecond)
	}
	p.t.Fatalf("nobody works\n%s\n%s", p.replicas[0].tail(), p.replicas[1].tail())
	return nil, nil
}

// alert goes to the first replica that takes it, as Alertmanager tries again.
func (p *pair) alert(ctx context.Context, i int, firing bool, to ...*replica) {
	for ctx.Err() == nil {
		for _, r := range to {
			call, cancel := context.WithTimeout(ctx, 3*time.Second)
			code, err := r.post(call, i, firing)
			cancel()
			if err == nil && code == http.StatusOK {
				return
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	p.t.Fatalf("nobody took alert %d", i)
}

// ask mentions the bot, which Slack tells to whichever replica it likes, and wants an answer
// each time.
func (p *pair) ask(ctx context.Context) {
	const questions = 6
	for range questions {
		d, err := p.slack.Mention(slackdouble.DefaultUser, slackdouble.DefaultChannel, "", "status")
		if err != nil {
			p.t.Fatal(err)
		}
		<-d.Done()
		if outcome, _ := d.Outcome(); outcome != "acknowledged" {
			p.t.Errorf("a mention was %s", outcome)
		}
	}
	answers := func() (n int) {
		for _, e := range p.slack.Journal(0) {
			if e.Kind == slackdouble.Posted && e.Message.Bot && strings.HasPrefix(e.Message.Text, "I am up") {
				n++
			}
		}
		return n
	}
	if err := p.slack.Wait(ctx, "the answers", func() bool { return answers() >= questions }); err != nil || answers() != questions {
		p.t.Errorf("%d answers to %d questions: %v", answers(), questions, err)
	}
}

// acknowledge takes an incident on, with a click that Slack tells to whichever replica it likes.
func (p *pair) acknowledge(ctx context.Context, i int) {
	shows := func(label string) func() bool {
		return func() bool {
			cards := p.threads(i)
			return len(cards) == 1 && slices.ContainsFunc(cards[0].Buttons(), func(b slackdouble.Button) bool { return b.Label == label })
		}
	}
	err := p.slack.Wait(ctx, "the card of "+groupName(i), shows("Acknowledge"))
	if err == nil {
		card := p.threads(i)[0]
		_, err = p.slack.Click(slackdouble.DefaultUser, card.Channel, card.TS, "Acknowledge")
	}
	if err == nil {
		err = p.slack.Wait(ctx, "the acknowledgement of "+groupName(i), shows("Unacknowledge"))
	}
	if err != nil {
		p.t.Errorf("%v, %d threads", err, len(p.threads(i)))
	}
}

// check resolves all alerts, and looks at what stands in the channel. Every card ends; those
// that were acknowledged also get one reply about it.
func (p *pair) check(ctx context.Context, each int) {
	var all []int
	for i := range each {
		all = append(all, i, 1000+i)
		p.acknowledge(ctx, i)
	}
	for _, i := range all {
		p.alert(ctx, i, false, p.replicas[i%2], p.replicas[(i+1)%2])
	}
	twice := 0
	posted := map[string]bool{}
	for _, i := range all {
		replies := 0
		if i < each {
			replies = 1
		}
		err := p.slack.Wait(ctx, "the end of "+groupName(i), func() bool {
			cards := p.threads(i)
			return len(cards) == 1 && hasEnded(cards[0]) && countEndReplies(p.slack, cards[0]) == replies
		})
		if err != nil {
			p.t.Errorf("lost, or there twice: %v, %d threads", err, len(p.threads(i)))
		}
	}
	for _, e := range p.slack.Journal(0) {
		if e.Kind != slackdouble.Posted || !e.Message.Bot {
			continue
		}
		id := fmt.Sprint(e.Message.Metadata["event_payload"])
		if posted[id] {
			twice++
			p.t.Logf("posted twice, for a while: %s", e.Message.Text)
		}
		posted[id] = true
	}
	list := exec.CommandContext(ctx, p.replicas[0].binary, "incident", "list", "--config", p.replicas[0].config, "-o", "json")
	var kept []struct{ ID string }
	if out, err := list.CombinedOutput(); err != nil || json.Unmarshal(out, &kept) != nil || len(kept) != len(all) {
		p.t.Errorf("%d incidents are kept of %d: %v %s", len(kept), len(all), err, out)
	}
	p.t.Logf("%d alerts, %d messages; the slowest takeover took %s; %d messages were there twice for a while", len(all), len(posted), p.slowest.Round(10*time.Millisecond), twice)
	if p.t.Failed() {
		for _, r := range p.replicas {
			p.t.Logf("log of %s: %s", r.name, r.tail())
		}
	}
}

func (p *pair) threads(i int) (out []*slackdouble.Message) {
	for _, m := range p.slack.Messages(slackdouble.DefaultChannel) {
		if strings.Contains(m.Text, groupName(i)) && !strings.Contains(m.Text, " over. First: ") {
			out = append(out, m)
		}
	}
	return out
}

// fail breaks a replica; heal ends that.
func (r *replica) fail(ctx context.Context, how string) (heal func()) {
	switch how {
	case "killed":
		r.stop(syscall.SIGKILL)
		return func() { r.start(ctx) }
	case "paused":
		_ = r.cmd.Process.Signal(syscall.SIGSTOP)
		return func() { _ = r.cmd.Process.Signal(syscall.SIGCONT) }
	case "cut off from the database":
		return r.database.cut()
	}
	return r.slack.cut()
}

// leads asks the replica's own metrics.
func (r *replica) leads(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.addr+"/metrics", nil)
	if err != nil {
		return false
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return err == nil && bytes.Contains(text, []byte("\nkafka_oncall_leads 1\n"))
}

// wire forwards connections. While it is cut nothing gets through, and nobody is told; what
// was sent meanwhile arrives when it is fixed, as in a network.
type wire struct {
	addr string
	mu   sync.Mutex
	open chan struct{} // closed while bytes may pass
}

func newWire(t *testing.T, to string) *wire {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &wire{addr: ln.Addr().String(), open: make(chan struct{})}
	close(w.open)
	t.Cleanup(func() { ln.Close() })
	go func() {
		for {
			from, err := ln.Accept()
			if err != nil {
				return
			}
			go w.join(from, to)
		}
	}()
	return w
}

func (w *wire) join(from net.Conn, to string) {
	defer from.Close()
	w.wait()
	onto, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	defer onto.Close()
	ended := make(chan struct{}, 2)
	for _, way := range [][2]net.Conn{{from, onto}, {onto, from}} {
		go func() { w.carry(way[1], way[0]); ended <- struct{}{} }()
	}
	<-ended
}

func (w *wire) carry(to, from net.Conn) {
	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		w.wait()
		if _, wrong := to.Write(buffer[:n]); err != nil || wrong != nil {
			return
		}
	}
}

func (w *wire) wait() {
	w.mu.Lock()
	open := w.open
	w.mu.Unlock()
	<-open
}

func (w *wire) cut() (heal func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open = make(chan struct{})
	return func() { close(w.open) }
}
