package probe

import (
	"context"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// answering is a server that says something to whoever connects, "" for nothing, and
// hangs up if told so.
func answering(text string, hangUp bool) func() (net.Conn, error) {
	return func() (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			if hangUp {
				_, _ = theirs.Read(make([]byte, 1024))
				_, _ = io.WriteString(theirs, text)
				_ = theirs.Close()
				return
			}
			_, _ = io.Copy(io.Discard, theirs)
		}()
		return ours, nil
	}
}

// answeringLine is a server that answers once it has read the first line of a request for a page.
func answeringLine(text string) func() (net.Conn, error) {
	return func() (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			request := make([]byte, 1024)
			if n, _ := theirs.Read(request); strings.HasPrefix(string(request[:n]), "GET ") {
				_, _ = io.WriteString(theirs, text)
			}
			_, _ = io.Copy(io.Discard, theirs)
		}()
		return ours, nil
	}
}

// Each address tells what its connection said and what to check, without a secret and
// in good time.
func TestAddressesSayWhatTheConnectionSaid(t *testing.T) {
	for _, tc := range []struct {
		name       string
		dial       func() (net.Conn, error)
		said, hint string
		within     time.Duration
	}{
		{"nobody listens", kafkatest.Refuse, "connection refused", "port", 500 * time.Millisecond},
		{"wrong name", func() (net.Conn, error) { return nil, &net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}} }, "no such host", "DNS", 500 * time.Millisecond},
		{"a web server", answering("HTTP/1.1 400 Bad Request\r\n\r\n", true), "a web server answers there", "port", 500 * time.Millisecond},
		{"a TLS listener", answering("\x15\x03\x03\x00\x02\x02\x46", true), "it wants TLS", readkafka.HintTLSOn, 500 * time.Millisecond},
		{"hangs up", answering("", true), "closed the connection at once", "tls and sasl", 500 * time.Millisecond},
		{"silent", answering("", false), "no answer in 2 s", "firewall", 2*time.Second + explainWithin},
		{"a web server that waits for a line", answeringLine("HTTP/1.1 200 OK\r\n\r\n"), "a web server answers there", "port", 2 * time.Second},
		{"packets are dropped", func() (net.Conn, error) { return nil, &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded} }, "no answer", "firewall", 3 * time.Second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, err := cluster.Connect(readkafka.Config{BootstrapServers: []string{"kafka-1:9092"}}, kafkatest.Quiet(), readkafka.Options{
					Dialer: func(context.Context, string, string) (net.Conn, error) { return tc.dial() },
				})
				if err != nil {
					t.Fatal(err)
				}
				defer k.Close()
				start := time.Now()
				got := NewProber(k).ExplainBootstrap(t.Context())
				if took := time.Since(start); took > tc.within {
					t.Errorf("took %s, want at most %s", took, tc.within)
				}
				if open := tc.hint == readkafka.HintTLSOn || strings.HasPrefix(tc.name, "a web server") || tc.name == "hangs up"; len(got) == 1 && got[0].Open != open {
					t.Errorf("open: %v, want %v", got[0].Open, open)
				}
				faults := map[string]diagnose.ConnectionFault{"nobody listens": diagnose.ConnectionRefused, "silent": diagnose.ConnectionHung, "packets are dropped": diagnose.ConnectionDropped}
				if len(got) == 1 && got[0].Fault != faults[tc.name] {
					t.Errorf("fault %q, want %q", got[0].Fault, faults[tc.name])
				}
				if len(got) != 1 || got[0].Address != "kafka-1:9092" || !strings.Contains(got[0].Said, tc.said) || !strings.Contains(got[0].Hint, tc.hint) {
					t.Errorf("%+v, want %q and %q", got, tc.said, tc.hint)
				}
			})
		})
	}
}

// One server that answers is enough.
func TestKafkaIsThereWhenOneAddressAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		k, err := cluster.Connect(readkafka.Config{BootstrapServers: []string{"gone:9092", "localhost:9092"}}, kafkatest.Quiet(), readkafka.Options{
			Dialer: func(ctx context.Context, network, host string) (net.Conn, error) {
				if strings.HasPrefix(host, "gone") {
					return kafkatest.Refuse()
				}
				return f.Net.DialContext(ctx, network, host)
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		if got := NewProber(k).ExplainBootstrap(t.Context()); got != nil {
			t.Errorf("%+v, want none", got)
		}
	})
}
