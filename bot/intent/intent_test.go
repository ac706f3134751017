package intent

import (
	"fmt"
	"os"
	"slices"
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
	isOfSubject := slices.Contains([]Verb{Diagnose, Lookup, Explanation}, in.Verb)
	add(!isOfSubject, strings.TrimSpace(string(in.Verb)+" "+string(in.Class)))
	add(in.Pasted, "log")
	add(in.Unknown != "", "unknown "+in.Unknown)
	add(len(fits) > 0 && (isOfSubject || in.Verb == History), strings.Join(fits, " | "))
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
	var all int
	var doubted, past []string
	want := ""
	for line := range strings.Lines(string(table)) {
		switch line = strings.TrimRight(line, "\n"); {
		case strings.HasPrefix(line, "# "):
			known = sites[line[2:]]
			known.Now = night
		case strings.HasPrefix(line, "\t"):
			in := Read(line[1:], known)
			if got := summarize(in, len(known.Clusters) > 1); got != want {
				t.Errorf("%q: %s, want %s", line[1:], got, want)
			}
			if all++; in.Doubted {
				doubted = append(doubted, line[1:])
			} else if in.Past != nil && in.Verb == Diagnose {
				past = append(past, line[1:])
			}
		default:
			want = line
		}
	}
	t.Logf("of %d, %d get their reading as a button: %q\n%d get incidents, and the diagnosis as a button: %q", all, len(doubted), doubted, len(past), past)
	if len(doubted)+len(past) > all/10 {
		t.Error("that is over a tenth")
	}
}

func TestSummaryIsNoName(t *testing.T) {
	names := diagnose.Names{Groups: []string{"orders", "summary", "orders-summary", "summarizer"}, Topics: map[string]int{}}
	known := Known{Clusters: []Cluster{{"prod", names}}, Now: night}

	for typed, want := range map[string]string{
		"summary":                 "history, cluster",
		"Summarize":               "history, cluster",
		"summarise please":        "history, cluster",
		"give me a summary":       "history, cluster",
		"cluster summary":         "history, cluster",
		"summarize the incidents": "history, cluster",
		"summary of the last 2h":  "history, cluster, 120m",
		"lag summary":             "cluster",
		"summarize orders":        "group orders",
		"orders summary":          "group orders",
		"summarize group orders":  "group orders",
		"summarize checkout":      "unknown checkout, cluster",
		"orders-summary":          "group orders-summary",
		"group summary":           "group summary",
		"is `summary` stuck?":     "group summary",
	} {
		if in := Read(typed, known); summarize(in, false) != want || in.Doubted {
			t.Errorf("%q: %s, doubted: %t, want %s", typed, summarize(in, false), in.Doubted, want)
		}
	}

	// Where no names were read, any other word would be taken for a group.
	if got := summarize(Read("summarize", sites["no names read"]), false); got != "history, cluster" {
		t.Errorf("without names: %s", got)
	}
}

func TestAPastSpan(t *testing.T) {
	wednesday := time.Date(2026, 3, 4, 14, 30, 20, 0, time.FixedZone("CET", 3600))
	for typed, want := range map[string]string{
		"what happened last night?":                      "from Tue 3 Mar 18:00 to Wed 4 Mar 09:00 CET",
		"can you tell me what happened overnight":        "from Tue 3 Mar 18:00 to Wed 4 Mar 09:00 CET",
		"why was billing lagging last night":             "from Tue 3 Mar 18:00 to Wed 4 Mar 09:00 CET",
		"yesterday":                                      "from Tue 3 Mar 00:00 to Wed 4 Mar 00:00 CET",
		"billing yesterday evening":                      "from Tue 3 Mar 18:00 to Wed 4 Mar 00:00 CET",
		"anything over the weekend?":                     "from Fri 27 Feb 18:00 to Mon 2 Mar 09:00 CET",
		"this morning":                                   "from Wed 4 Mar 00:00 to Wed 4 Mar 12:00 CET",
		"billing since Friday":                           "from Fri 27 Feb 00:00 CET until now",
		"what happened last Wednesday":                   "from Wed 25 Feb 00:00 to Thu 26 Feb 00:00 CET",
		"what happened on 2026-02-20":                    "from Fri 20 Feb 00:00 to Sat 21 Feb 00:00 CET",
		"summary of tonight":                             "from Tue 3 Mar 18:00 CET until now",
		"incidents this week":                            "from Mon 2 Mar 00:00 CET until now",
		"between 2 and 4am":                              "from Wed 4 Mar 02:00 to Wed 4 Mar 04:00 CET",
		"billing between 11pm and 1:30am UTC":            "from Wed 4 Mar 00:00 to Wed 4 Mar 02:30 CET",
		"what happened on Monday between 2 and 4am":      "from Mon 2 Mar 02:00 to Mon 2 Mar 04:00 CET",
		"what happened since 2am":                        "from Wed 4 Mar 02:00 CET until now",
		"what changed between 2 and 4 days ago":          "from Sat 28 Feb 14:31 to Mon 2 Mar 14:31 CET",
		"what changed 2-4 days ago":                      "from Sat 28 Feb 14:31 to Mon 2 Mar 14:31 CET",
		"what changed between two and four days ago":     "from Sat 28 Feb 14:31 to Mon 2 Mar 14:31 CET",
		"billing between 3 and 2 hours back":             "from Wed 4 Mar 11:31 to Wed 4 Mar 12:31 CET",
		"billing from 2 hours ago to 30 min ago":         "from Wed 4 Mar 12:31 to Wed 4 Mar 14:01 CET",
		"what changed between an hour ago and a day ago": "from Tue 3 Mar 14:31 to Wed 4 Mar 13:31 CET",
		"what changed between Friday and Monday":         "from Fri 27 Feb 00:00 to Tue 3 Mar 00:00 CET",
		"what changed from Monday to yesterday":          "from Mon 2 Mar 00:00 to Wed 4 Mar 00:00 CET",
		"what changed from 2026-02-20 to 2026-02-22":     "from Fri 20 Feb 00:00 to Mon 23 Feb 00:00 CET",
		"what changed between 8am and noon":              "from Wed 4 Mar 08:00 to Wed 4 Mar 12:00 CET",
		"what changed yesterday between 8am and noon":    "from Tue 3 Mar 08:00 to Tue 3 Mar 12:00 CET",
		"what changed from yesterday 5pm to 2am":         "from Tue 3 Mar 17:00 to Wed 4 Mar 02:00 CET",
		"what changed before 2am":                        "from Wed 4 Mar 01:00 to Wed 4 Mar 02:00 CET",
		"what changed between noon and 6pm":              "from Wed 4 Mar 12:00 CET until now",
		"what changed from Monday until today":           "from Mon 2 Mar 00:00 CET until now",
		"what changed in the last 2-3 hours":             "from Wed 4 Mar 11:31 CET until now",
		"what changed since 2 or 3 hours ago":            "from Wed 4 Mar 11:31 CET until now",
		"billing stopped 10-15 minutes ago":              "",
		"why is orders lagging since 2am":                "",
		"billing is stuck since Friday":                  "",
		"billing lagging today":                          "",
		"billing was fine this morning, now it hangs":    "",
		"why did billing stop 10 minutes ago":            "",
		"can it wait over the weekend":                   "",
		"did broker 2 restart overnight?":                "",
	} {
		in, got := Read(typed, Known{Clusters: []Cluster{prod}, Now: wednesday}), ""
		if in.Past != nil {
			got = in.Past.Words
		}
		if got != want || in.Unknown != "" {
			t.Errorf("%q: %q, want %q; unknown: %q", typed, got, want, in.Unknown)
		}
	}
}

func TestUnderstood(t *testing.T) {
	for typed, want := range map[string]string{
		"billing":                   "Understood as group billing.",
		"bilingg last half hour":    "Understood as group billing (you typed “bilingg”), last 30 min.",
		"kafka-1":                   "Understood as broker 2 (you typed “kafka-1”).",
		"orders-3":                  "Understood as topic orders (you typed “orders-3”). Partition 3 is checked with the whole topic.",
		"anything wrong since 2am?": "Understood as the whole cluster kafka-prod, last 70 min. I read the time as 02:00 UTC.",
		"p4 of user-events":         "Understood as topic user-events. The topic has 3 partitions.",
		"p4 of payments":            "Understood as topic payments. Partition 4 is checked with the whole topic.",
		"billing since 00:45":       "Understood as group billing, last 2 h 25 min. I read the time as 00:45 UTC.",
		"billing before 2am":        "Understood as group billing, last 2 h 10 min. I read the time as 02:00 UTC. I begin an hour before that.",
		"billing last week":         "Understood as group billing, last 24 h (I can't look further back).",
		"billing since the deploy":  "Understood as group billing. I can't tell since when; say “since 2h” or “since 02:15”.",
	} {
		if got := Read(typed, Known{Clusters: []Cluster{prod}, Now: night}).Understood(); got != want {
			t.Errorf("%q: %s", typed, got)
		}
	}
}

func TestASpanCoversItsStart(t *testing.T) {
	evening := time.Date(2026, 3, 4, 19, 0, 0, 0, time.UTC)
	for typed, hours := range map[string]float64{
		"between 8 and 9am": 11, "from 2 to 3": 5, "8-9am": 11, "8–9 am": 11, "08:00-09:30": 11, "from 2:30 to 3pm": 4.5, "between 11 and 1pm": 8,
		"between 11 and 1am": 20, "between 8 and 9 am CET": 12, "yesterday from 5 to 6pm": 26, "from 8am until now": 11, "between 8am and noon": 11,
		"between 3 and 2 hours ago": 3, "from 2 hours ago to 30 min ago": 2, "last 2-3 hours": 3, "last 1h 30m": 1.5, "last night": 25, "overnight": 25,
		"yesterday": 43, "went from 3 to 2": 0,
	} {
		in := Read("billing "+typed, Known{Clusters: []Cluster{prod}, Now: evening})
		if in.Since.Hours() != hours || in.Unknown != "" || in.Fits[0].Group != "billing" {
			t.Errorf("%q: %+v, want %v h", typed, in, hours)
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
