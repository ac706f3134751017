package intent

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var (
	night = time.Date(2026, 3, 4, 3, 10, 0, 0, time.UTC)
	prod  = Cluster{"kafka-prod", diagnose.Names{
		Groups: []string{
			"orders", "billing", "payments-processor", "payments-reconciler", "FraudDetector", "search.indexer.v2", "email sender", "status", "lag", "inventory-sync-eu",
			"inventory-sync-us", "connect-s3-sink", "shipping_tracker", "kafka-lag-exporter", "data-pipeline", "customer-notifications", "console-consumer-4711", "reporting-etl",
			"refunds-service", "refunds-audit",
		},
		Topics:  map[string]int{"orders": 6, "payments": 12, "orders.dlq": 1, "user-events": 3, "logs": 3, "clicks-5m": 1, "audit-2024": 1, "__consumer_offsets": 50},
		Brokers: map[int32][]string{1: {"kafka-0.kafka.svc:9092", "10.0.3.11:9404"}, 2: {"kafka-1.kafka.svc:9092", "10.0.3.12:9404"}, 3: {"ip-10-0-3-13.ec2.internal:9092"}},
	}}
	staging = Cluster{"kafka-staging", diagnose.Names{Groups: []string{"orders", "loadgen"}, Topics: map[string]int{"scratch": 1}, Brokers: map[int32][]string{1: nil}}}

	// sites are what the sections of testdata/typed.txt are read against.
	sites = map[string]Known{
		"one cluster":   {Clusters: []Cluster{prod}, Closed: []string{"kafka-hr"}, Terms: []string{"KafkaGroupMemberLost"}},
		"two clusters":  {Clusters: []Cluster{prod, staging}},
		"a channel's":   {Clusters: []Cluster{prod, staging}, Home: "kafka-staging"},
		"no names read": {Clusters: []Cluster{{Name: "kafka-prod"}}},
	}
)

// summarize writes an intent as testdata/typed.txt does.
func summarize(in Intent, withCluster bool) string {
	var out, fits []string
	add := func(when bool, s string) {
		if when {
			out = append(out, s)
		}
	}
	for _, t := range in.Fits {
		if fits = append(fits, Label(t)); t.IsCluster() && !withCluster {
			fits[len(fits)-1] = "cluster"
		} else if withCluster && !t.IsCluster() {
			fits[len(fits)-1] += "@" + t.Cluster
		}
	}
	if in.Refused != "" {
		return "refused " + in.Refused
	}
	add(in.Verb != Diagnose, strings.TrimSpace(string(in.Verb)+" "+string(in.Class)))
	add(in.Pasted, "log")
	add(in.Unknown != "", "unknown "+in.Unknown)
	add(len(fits) > 0 && (in.Verb == Diagnose || in.Verb == History), strings.Join(fits, " | "))
	add(in.Term != "", in.Term)
	add(in.Since > 0, fmt.Sprint(in.Since.Minutes(), "m"))
	return strings.Join(out, ", ")
}

func TestWhatPeopleType(t *testing.T) {
	table, err := os.ReadFile("testdata/typed.txt")
	if err != nil {
		t.Fatal(err)
	}
	var known Known
	want := ""
	for line := range strings.Lines(string(table)) {
		switch line = strings.TrimRight(line, "\n"); {
		case strings.HasPrefix(line, "# "):
			known = sites[line[2:]]
			known.Now = night
		case strings.HasPrefix(line, "\t"):
			if got := summarize(Read(line[1:], known), len(known.Clusters) > 1); got != want {
				t.Errorf("%q: %s, want %s", line[1:], got, want)
			}
		default:
			want = line
		}
	}
}

func TestUnderstood(t *testing.T) {
	for typed, want := range map[string]string{
		"billing":                   "Understood as group billing.",
		"bilingg last half hour":    "Understood as group billing (you typed “bilingg”), last 30 min.",
		"kafka-1":                   "Understood as broker 2 (you typed “kafka-1”).",
		"orders-3":                  "Understood as topic orders (you typed “orders-3”). Partition 3 is judged with the whole topic.",
		"anything wrong since 2am?": "Understood as the whole cluster kafka-prod, last 70 min. I read the time as 02:00 UTC.",
		"billing last week":         "Understood as group billing, last 24 h (I can't look further back).",
		"billing since the deploy":  "Understood as group billing. I can't tell since when; say “since 2h” or “since 02:15”.",
	} {
		if got := Read(typed, Known{Clusters: []Cluster{prod}, Now: night}).Understood(); got != want {
			t.Errorf("%q: %s", typed, got)
		}
	}
}

// Whatever is typed, it is about the given clusters, and can be told back.
func FuzzRead(f *testing.F) {
	for _, seed := range []string{"", "?", "group", "`", `""`, "broker 99999999999", "since 99:99", "9999999999h", "orders-9999999", "é-1", "playbook", "the the the", "\x00\xff"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		in := Read(text, Known{Clusters: []Cluster{prod}, Closed: []string{"kafka-hr"}, Now: night})
		for _, fit := range append(in.Fits, in.Others...) {
			if fit.Cluster != prod.Name {
				t.Errorf("%q is about %+v", text, fit)
			}
		}
		if w := in.Window(); w < 0 || w > diagnose.MaxWindow || in.Understood() == "" {
			t.Errorf("%q: %+v", text, in)
		}
	})
}
