package bench

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

// serveWithSlowPrometheus starts no JVM: one would compete with the bot for the CPU.
func serveWithSlowPrometheus(b *testing.B, bin string, brokers int, delay time.Duration) (*process, *slowProm) {
	c, err := kfake.NewCluster(kfake.NumBrokers(brokers), kfake.SeedTopics(3, "t"))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(c.Close)
	prom := httptest.NewServer(promstore.NewServer(promstore.New(), time.Now))
	b.Cleanup(prom.Close)
	delayed := slow(b, prom.URL, delay)
	return serve(b, bin, "c", c.ListenAddrs(), delayed.url), delayed
}

// commandAck is the time until Slack has the acknowledgement of
// /kafka-diagnose while Prometheus takes 2 s for each query. The peer
// acknowledges on a bare websocket and does nothing else.
func commandAck(b *testing.B, bin string, t *table) {
	p, _ := serveWithSlowPrometheus(b, bin, 1, 2*time.Second)
	peer, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(peer.Close)
	echo(b, peer)
	b.ResetTimer()
	var ours, bare []time.Duration
	for n := range pickSize(200, 1) {
		ours = append(ours, ack(b, p.slack, fmt.Sprintf("/kafka-diagnose group g%d", n%50)))
		bare = append(bare, ack(b, peer, "/kafka-diagnose help"))
	}
	b.ReportMetric(ms(quantile(ours, 99)), "p99-ms")
	t.add("slash command acknowledged, Prometheus takes 2 s", spread(ours), "bare websocket echo "+spread(bare), ratio(quantile(ours, 99), quantile(bare, 99)), "p99 ≤ 300 ms")
	groups := pickSize(200, 1)
	ours = stormAck(b, p, groups)
	t.add(fmt.Sprintf("commands and clicks acknowledged while %d alerts come in", 10*groups), spread(ours), "–", "–", "p99 ≤ 300 ms")
}

// stormAck sends ten alerts about each group, and types and clicks meanwhile.
func stormAck(b *testing.B, p *process, groups int) (took []time.Duration) {
	var storm sync.WaitGroup
	storm.Go(func() {
		for g := range groups {
			var alerts []string
			for part := range 10 {
				alerts = append(alerts, fmt.Sprintf(`{"status":"firing","startsAt":%q,"labels":{"alertname":"ConsumerLag","cluster":"c","consumergroup":"g%d","partition":"%d","severity":"warning"}}`,
					time.Now().UTC().Format(time.RFC3339Nano), g, part))
			}
			body := fmt.Sprintf(`{"version":"4","groupKey":"g%d","status":"firing","alerts":[%s]}`, g, strings.Join(alerts, ","))
			if err := send(http.DefaultClient, "http://"+p.addr+"/webhook/alertmanager", []byte(body)); err != nil {
				b.Error(err)
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	const button = "More"
	var root *slackdouble.Message
	await(b, "a card with a button", func() bool {
		for _, m := range p.slack.Messages(slackdouble.DefaultChannel) {
			if slices.ContainsFunc(m.Buttons(), func(b slackdouble.Button) bool { return b.Label == button }) {
				root = m
			}
		}
		return root != nil
	})
	for n := range pickSize(100, 1) {
		took = append(took, ack(b, p.slack, fmt.Sprintf("/kafka-diagnose group g%d", n)))
		v, err := p.slack.Click(slackdouble.DefaultUser, root.Channel, root.TS, button)
		if err != nil {
			b.Fatal(err)
		}
		took = append(took, acked(b, v))
		time.Sleep(50 * time.Millisecond)
	}
	storm.Wait()
	return took
}

func ack(b *testing.B, s *slackdouble.Server, line string) time.Duration {
	v, err := s.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, line)
	if err != nil {
		b.Fatal(err)
	}
	return acked(b, v)
}

func acked(b *testing.B, v *slackdouble.Delivery) time.Duration {
	<-v.Done()
	what, took := v.Outcome()
	if what != "acknowledged" {
		b.Fatalf("%s ended as %q", v, what)
	}
	return took
}

// echo connects to a double and acknowledges everything at once.
func echo(b *testing.B, s *slackdouble.Server) {
	req, err := http.NewRequestWithContext(b.Context(), http.MethodPost, s.APIURL()+"apps.connections.open", nil)
	if err != nil {
		b.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+slackdouble.DefaultAppToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		b.Fatal(err)
	}
	defer resp.Body.Close()
	var open struct{ URL string }
	if err := json.NewDecoder(resp.Body).Decode(&open); err != nil {
		b.Fatal(err)
	}
	ws, hello, err := websocket.DefaultDialer.DialContext(b.Context(), open.URL, nil)
	if err != nil {
		b.Fatal(err)
	}
	_ = hello.Body.Close()
	b.Cleanup(func() { _ = ws.Close() })
	go func() {
		for {
			var e struct {
				ID string `json:"envelope_id"`
			}
			if ws.ReadJSON(&e) != nil {
				return
			}
			if e.ID != "" && ws.WriteJSON(map[string]string{"envelope_id": e.ID}) != nil {
				return
			}
		}
	}()
	await(b, "the peer's connection", func() bool { return s.Connections() > 0 })
}
