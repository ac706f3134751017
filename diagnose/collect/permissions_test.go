package collect

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// Each right that is missing costs its own section and is named.
func TestRights(t *testing.T) {
	for _, tc := range []struct {
		name   string
		rights []kafkatest.Right
		group, history, slots,
		cluster diagnose.Status
		hint string
	}{
		{"all", kafkatest.ReaderRights, "ok", "ok", "ok", "ok", ""},
		{"no Read on the offsets topic", kafkatest.RightsWithout(kafkatest.ReaderRights[2]), "ok", "forbidden", "ok", "ok", readkafka.AdviseACL("Describe and Read on Topic __consumer_offsets")},
		{"no Describe on topics", kafkatest.RightsWithout(kafkatest.ReaderRights[1]), "partial", "ok", "ok", "ok", readkafka.AdviseACL("Describe on Topic t")},
		{"no DescribeConfigs", kafkatest.RightsWithout(kafkatest.ReaderRights[4]), "ok", "ok", "forbidden", "ok", readkafka.AdviseACL("DescribeConfigs on the Cluster")},
		{"no Describe on groups", kafkatest.RightsWithout(kafkatest.ReaderRights[0]), "forbidden", "ok", "ok", "ok", readkafka.AdviseACL("Describe on Group orders")},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := guarded(t, tc.rights)
				e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
				g := e.Groups[0]
				if g.Status != tc.group || g.History.Status != tc.history || e.Brokers[0].Slots.Status != tc.slots || e.Cluster.Status != tc.cluster {
					t.Errorf("group %+v\nhistory %+v\nslots %+v\ncluster %+v", g.Reading, g.History.Reading, e.Brokers[0].Slots.Reading, e.Cluster.Reading)
				}
				hints := strings.Join([]string{g.Hint, g.History.Hint, e.Brokers[0].Slots.Hint, e.Cluster.Hint}, " ")
				if !strings.Contains(hints, tc.hint) || tc.hint == "" && strings.TrimSpace(hints) != "" {
					t.Errorf("hints %q, want %q", hints, tc.hint)
				}
			})
		})
	}
}

// A broker counts every denied fetch, and its counter doesn't say that the client was the bot.
func TestTheBotSendsNoFetchThatWouldBeDenied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.RightsWithout(kafkatest.ReaderRights[2]))

		var fetches atomic.Int32
		f.Server.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			if req.(*kmsg.FetchRequest).MaxWaitMillis == 0 { // the group's own consumer waits for records
				fetches.Add(1)
			}
			return nil, nil, false
		})

		e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if status := e.Groups[0].History.Status; status != diagnose.StatusForbidden || fetches.Load() > 0 {
			t.Errorf("the history is %s, after %d fetches", status, fetches.Load())
		}
	})
}

// What leaves the client in all kinds of questions with a watcher beside them,
// seen at the wire. A question about a topic must not create it either.
func TestOnlyReadsReachTheBrokers(t *testing.T) {
	reads := map[int16]bool{}
	for _, k := range []kmsg.Key{
		kmsg.ApiVersions, kmsg.Metadata, kmsg.ListGroups, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.OffsetFetch,
		kmsg.ListOffsets, kmsg.Fetch, kmsg.DescribeConfigs, kmsg.DescribeQuorum, kmsg.DescribeLogDirs, kmsg.ListPartitionReassignments,
		kmsg.DescribeClientQuotas, kmsg.DescribeProducers, kmsg.ListTransactions, kmsg.DescribeTransactions,
		kmsg.StreamsGroupDescribe, kmsg.ShareGroupDescribe, kmsg.DescribeShareGroupOffsets, kmsg.FindCoordinator,
	} {
		reads[k.Int16()] = true
	}
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"), kfake.AllowAutoTopicCreation())
		log := f.CreateOffsetsLog(4)
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		log.Record("orders", time.Now().Add(-time.Minute), 3, "a", "b")
		w := f.watch(watch.Config{})
		time.Sleep(3 * time.Minute)
		r, broker := f.runner(nil, w), int32(1)
		for _, target := range []diagnose.Target{{Group: "orders"}, {Topic: "no-such-topic"}, {Broker: &broker}, {}} {
			f.collect(r, diagnose.Request{Target: target, Scan: target == diagnose.Target{}})
		}
		for _, key := range f.Calls.Keys() {
			if !reads[key] {
				t.Errorf("%s was sent", kmsg.NameForKey(key))
			}
		}
		if topics := f.Topology().Topics; topics["t"] == nil || topics["no-such-topic"] != nil {
			t.Error("a question created a topic")
		}
	})
}

func TestWrongPassword(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ReaderRights)
		f.k = newKafka(f.Connect(readkafka.Config{SASL: readkafka.SASLConfig{Mechanism: "SCRAM-SHA-512", Username: "bot", Password: "guess-4711"}}))
		e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if e.Cluster.OK() || e.Cluster.Error == "" || strings.Contains(e.Cluster.Error+e.Cluster.Hint, "4711") {
			t.Errorf("cluster %+v", e.Cluster.Reading)
		}
	})
}

// Mutual TLS on real sockets.
func TestTLS(t *testing.T) {
	dir := t.TempDir()
	cert, pool := selfSigned(t, dir)
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.TLS(&tls.Config{
		Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: pool,
	}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	files := readkafka.TLSConfig{Enabled: true, CAFile: filepath.Join(dir, "cert.pem"), CertFile: filepath.Join(dir, "cert.pem"), KeyFile: filepath.Join(dir, "key.pem")}
	noClient, noCA := files, files
	noClient.CertFile, noClient.KeyFile = "", ""
	noCA.CAFile = ""
	_, _ = x509.SystemCertPool() // loading them may take longer than a request may
	for _, tc := range []struct {
		name   string
		cfg    readkafka.TLSConfig
		status diagnose.Status
		hint   string
	}{
		{"both certificates", files, diagnose.StatusOK, ""},
		{"unknown authority", noCA, diagnose.StatusFailed, "ca_file"},
		{"no client certificate", noClient, "", ""},
		{"plain text", readkafka.TLSConfig{}, "", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			timeout := 500 * time.Millisecond
			if tc.status != "" { // a busy machine must not turn the answer into a timeout
				timeout = 30 * time.Second
			}
			k, err := NewKafka(readkafka.Config{BootstrapServers: c.ListenAddrs(), TLS: tc.cfg, RequestTimeout: timeout}, kafkatest.Quiet())
			if err != nil {
				t.Fatal(err)
			}
			defer k.Close()
			e := NewRunner(RunnerConfig{Cluster: "c1", Kafka: k}, kafkatest.Quiet()).Collect(t.Context(), diagnose.Request{})
			checkReadings(t, e)
			r := e.Cluster.Reading
			if tc.status == "" && r.OK() || tc.status != "" && r.Status != tc.status || !strings.Contains(r.Hint, tc.hint) {
				t.Errorf("%+v, want %q", r, tc.status)
			}
		})
	}
}

// selfSigned writes a certificate for the loopback that serves as its own
// authority.
func selfSigned(t *testing.T, dir string) (tls.Certificate, *x509.CertPool) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	tmpl := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "test"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, DNSNames: []string{"localhost"},
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER})
	for name, b := range map[string][]byte{"cert.pem": certPEM, "key.pem": keyPEM} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(certPEM)
	return pair, pool
}

func TestRefusedLoginAtAllBrokersIsCalledThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, file := guarded(t, kafkatest.ReaderRights), filepath.Join(t.TempDir(), "password")
		f.k = newKafka(f.Connect(readkafka.Config{SASL: readkafka.SASLConfig{Mechanism: "SCRAM-SHA-512", Username: "bot", PasswordFile: file}}))
		if _, err := f.k.client.ReadTopology(f.Ctx(), time.Now()); readkafka.FindLoginGap(err) != diagnose.GapCredentials {
			t.Errorf("without the file: %v", err)
		}
		if err := os.WriteFile(file, []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
		f.RefuseLogins(func(int32) bool { return true })
		found := rules.Classify(f.collect(f.runner(nil, nil), diagnose.Request{}), diagnose.DefaultLimits()).Primary()
		if found.Class != diagnose.KafkaUnreachable || !strings.HasSuffix(found.Headline, "refuses my login") {
			t.Errorf("%s: %s", found.Class, found.Headline)
		}
	})
}
