package logs_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// event is a line before anything has written it down.
type event struct {
	at           time.Time
	pod, message string
}

// incidentStart is shortly before midnight, which most incidents below cross.
var incidentStart = time.Date(2031, 3, 14, 23, 55, 0, 0, time.UTC)

const (
	brokerStarted = "INFO [KafkaRaftServer nodeId=4] Kafka Server started"

	payClient   = "[Consumer clientId=consumer-pay-1, groupId=pay] "
	fetchFailed = "INFO " + payClient + "Node 4 was unable to process the fetch request with (sessionId=7, epoch=900): "
	sessionLost = fetchFailed + "FETCH_SESSION_ID_NOT_FOUND."
	epochWrong  = fetchFailed + "INVALID_FETCH_SESSION_EPOCH."
	pollExpired = "WARN " + payClient + "consumer poll timeout has expired."
	toldToJoin  = "INFO " + payClient + "Request joining group due to: group is already rebalancing"
	hasJoined   = "INFO " + payClient + "Successfully joined group with generation 3"
	coordinator = "INFO [GroupCoordinator 1]: "
	rebalancing = coordinator + "Preparing to rebalance group pay in state PreparingRebalance with old generation 3 "
)

var pods = []string{
	"pay-7c9d5f6b4-bq2wz", "pay-7c9d5f6b4-dd8kt", "pay-7c9d5f6b4-m4xvn", "pay-7c9d5f6b4-r7gjp", "pay-7c9d5f6b4-zt5ls",
}

// series is a message that one pod writes n times. {i} counts.
func series(message string, from time.Duration, n int, every time.Duration) []event {
	var out []event
	for i := range n {
		at := incidentStart.Add(from + time.Duration(i)*every)
		out = append(out, event{at, pods[0], strings.ReplaceAll(message, "{i}", strconv.Itoa(i))})
	}
	return out
}

// onEachPod repeats events on all pods, half a second apart.
func onEachPod(events []event) []event {
	var out []event
	for _, e := range events {
		for i, pod := range pods {
			out = append(out, event{e.at.Add(time.Duration(i) * time.Second / 2), pod, e.message})
		}
	}
	return out
}

func inOrder(parts ...[]event) []event {
	all := slices.Concat(parts...)
	slices.SortStableFunc(all, func(a, b event) int { return a.at.Compare(b.at) })
	return all
}

func (e event) line() string { return e.at.Format("[2006-01-02 15:04:05,000] ") + e.message }

func writeEach(events []event, write func(event) string) string {
	var b strings.Builder
	for _, e := range events {
		b.WriteString(write(e) + "\n")
	}
	return b.String()
}

func writePrefixed(events []event) string {
	return writeEach(events, func(e event) string { return "[pod/" + e.pod + "/app] " + e.line() })
}

type incident struct {
	events  []event
	class   diagnose.Class
	urgency diagnose.Urgency
}

var incidents = map[string]incident{
	"replicas after a restart": {
		inOrder(series(brokerStarted, 0, 1, 0), onEachPod(series(sessionLost, 9*time.Second, 1, 0))),
		diagnose.RestartBurst, diagnose.NothingToDo,
	},
	"replicas after two restarts": {
		inOrder(series(brokerStarted, 0, 2, 8*time.Minute), onEachPod(series(sessionLost, 9*time.Second, 2, 8*time.Minute))),
		diagnose.RestartBurst, diagnose.NothingToDo,
	},
	"replicas that go on after a restart": {
		inOrder(series(brokerStarted, 0, 1, 0), onEachPod(series(sessionLost, 9*time.Second, 2, 8*time.Minute))),
		diagnose.CacheThrash, diagnose.CanWait,
	},
	"replicas that keep losing sessions": {onEachPod(series(sessionLost, 0, 4, 150*time.Second)), diagnose.CacheThrash, diagnose.CanWait},
	"one client, every few minutes":      {series(sessionLost, 0, 6, 9*time.Minute), diagnose.CacheThrash, diagnose.CanWait},
	"one client, every few hours":        {series(sessionLost, 0, 9, 5*time.Hour), diagnose.Undecided, diagnose.CanWait},
	"a broker's errors, hours apart": {
		series("DEBUG Session error for 7: no such session ID found.", 0, 9, 2*time.Hour), diagnose.Undecided, diagnose.CanWait,
	},
	"a burst after an old error": {
		inOrder(series(sessionLost, -3*time.Hour, 1, 0), onEachPod(series(sessionLost, 0, 1, 0))), diagnose.RestartBurst, diagnose.CanWait,
	},
	"wrong epochs after old errors": {
		inOrder(series(epochWrong, -5*time.Hour, 1, 0), series(sessionLost, -4*time.Hour, 1, 0), series(epochWrong, 0, 12, time.Second)),
		diagnose.EpochMismatch, diagnose.CanWait,
	},
	"a poll loop after an old timeout": {
		inOrder(series(pollExpired, -5*time.Hour, 1, 0), series(pollExpired, 0, 4, 310*time.Second)), diagnose.PollInterval, diagnose.ActNow,
	},
	"a rebalance every few hours": {
		inOrder(series(toldToJoin, 0, 7, 5*time.Hour), series(hasJoined, 2*time.Second, 7, 5*time.Hour)),
		diagnose.RollingDeploy, diagnose.CanWait,
	},
	"a storm in a client's log": {
		inOrder(series(toldToJoin, 0, 7, time.Minute), series(hasJoined, 2*time.Second, 7, time.Minute)),
		diagnose.RebalanceStorm, diagnose.Today,
	},
	"a storm in a broker's log": {
		series(rebalancing+"(reason: Updating metadata for member pay-{i}-aa)", 0, 7, time.Minute), diagnose.RebalanceStorm, diagnose.Today,
	},
	"evictions in a broker's log": {
		series(coordinator+"Member pay-{i}-aa11bb22-3333-4444-5555-666677778888 in group pay has failed, removing it from the group", 0, 6, 2*time.Minute),
		diagnose.SessionTimeout, diagnose.Today,
	},
}

// verdict is what must not depend on how a log was written down.
type verdict struct {
	class             diagnose.Class
	urgency           diagnose.Urgency
	headline, summary string
	at                time.Time
}

func toVerdict(d diagnose.Diagnosis) verdict {
	f := d.Primary()
	return verdict{f.Class, f.Urgency, f.Headline, f.Summary, d.At}
}

func judgeText(t *testing.T, text string) verdict {
	t.Helper()
	d, _ := classify(t, text)
	return toVerdict(d)
}

// holdVerdicts checks that each incident gets the same verdict when write writes it down.
func holdVerdicts(t *testing.T, form string, write func([]event) string) {
	t.Helper()
	for name, c := range incidents {
		want := judgeText(t, writePrefixed(c.events))
		if got := judgeText(t, write(slices.Clone(c.events))); got != want {
			t.Errorf("%s, %s:\n got %v\nwant %v", name, form, got, want)
		}
	}
}

func TestSourcesAndEpisodesDecide(t *testing.T) {
	for name, c := range incidents {
		d, e := classify(t, writePrefixed(c.events))
		if f := d.Primary(); f.Class != c.class || f.Urgency != c.urgency {
			t.Errorf("%s: %s (%s), want %s (%s): %s", name, f.Class, f.Urgency, c.class, c.urgency, f.Summary)
		}
		holdsPromises(t, d, e)
	}
}

func TestEarlierErrorsAreNamed(t *testing.T) {
	got := judgeText(t, writePrefixed(series(sessionLost, 0, 3, 5*time.Hour)))
	if !strings.HasSuffix(got.summary, "Not counted: 2 earlier errors, before a pause of 5 h.") {
		t.Error(got.summary)
	}
}

func TestOrderOfLinesChangesNothing(t *testing.T) {
	holdVerdicts(t, "reversed", func(events []event) string {
		slices.Reverse(events)
		return writePrefixed(events)
	})

	for seed := range uint64(4) {
		random := rand.New(rand.NewPCG(seed, 0))
		holdVerdicts(t, fmt.Sprint("rotated ", seed), func(events []event) string {
			cut := random.IntN(len(events))
			return writePrefixed(slices.Concat(events[cut:], events[:cut]))
		})
		holdVerdicts(t, fmt.Sprint("shuffled ", seed), func(events []event) string {
			random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
			return writePrefixed(events)
		})
	}
}

func TestFormOfOriginAndTimeChangesNothing(t *testing.T) {
	iso := func(e event) string { return e.at.Format(time.RFC3339Nano) }
	local := func(e event) string { return e.at.Add(-210*time.Minute).Format("2006-01-02 15:04:05.000 ") + e.message }
	dayless := func(e event) string { return e.at.Add(2*time.Hour).Format("15:04:05.000 ") + e.message }

	for form, write := range map[string]func(event) string{
		"stern":               func(e event) string { return e.pod + " app " + e.line() },
		"Compose":             func(e event) string { return e.pod + "  | " + e.line() },
		"syslog":              func(e event) string { return e.at.Format(time.Stamp) + " " + e.pod + " java[7]: " + e.line() },
		"grep":                func(e event) string { return "logs/" + e.pod + ".log:17:" + e.line() },
		"no origin":           event.line,
		"kubectl, local time": func(e event) string { return "[pod/" + e.pod + "/app] " + iso(e) + " " + local(e) },
		"kubectl, no date":    func(e event) string { return "[pod/" + e.pod + "/app] " + iso(e) + " " + dayless(e) },
		"JSON, local time": func(e event) string {
			return fmt.Sprintf(`{"time":%q,"kubernetes":{"host":"node-1","pod_name":%q},"log":%q}`, iso(e), e.pod, local(e))
		},
		"JSON with more fields": func(e event) string {
			return fmt.Sprintf(`{"time":%q,"message":%q,"pod":%q,"region":"north"}`, iso(e), e.message, e.pod)
		},
		"JSON, no date": func(e event) string {
			return fmt.Sprintf(`{"@timestamp":%q,"host":{"name":%q},"message":%q}`, iso(e), e.pod, dayless(e))
		},
		"CSV without a header, labels first": func(e event) string {
			return fmt.Sprintf(`"{""pod"":""%s""}",%s,"%s",17`, e.pod, iso(e), local(e))
		},
		"CSV without a header, Unix time": func(e event) string {
			return fmt.Sprintf(`%d,%s,"%s"`, e.at.UnixMilli(), e.pod, dayless(e))
		},
	} {
		holdVerdicts(t, form, func(events []event) string { return writeEach(events, write) })
	}
}

func TestColumnsChangeNothing(t *testing.T) {
	type column struct {
		name string
		cell func(event) string
	}
	fixed := func(cell string) func(event) string { return func(event) string { return cell } }

	needed := []column{
		{"Timestamp", func(e event) string { return strconv.FormatInt(e.at.UnixMilli(), 10) }},
		{"Host", func(e event) string { return "vm" + e.pod[len(e.pod)-3:] }},
		{"Message", func(e event) string { return e.at.Add(9*time.Hour).Format("15:04:05 ") + e.message }},
	}
	optional := []column{
		{"labels", fixed(`{"app":"pay","tier":"error, or worse"}`)},
		{"status", fixed("error")},
		{"note", fixed("Node 9 is \"slow\";\nask group billing")},
		{"Date", func(e event) string { return e.at.Add(time.Hour).Format("Jan 2, 2006 @ 15:04:05.000") }},
		{"id", func(e event) string { return fmt.Sprint(e.at.UnixNano(), "_ab") }},
		{"trace", fixed("")},
	}

	for seed := range uint64(9) {
		random := rand.New(rand.NewPCG(seed, 0))
		columns := slices.Concat(needed, slices.DeleteFunc(slices.Clone(optional), func(column) bool { return random.IntN(3) == 0 }))
		random.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })

		holdVerdicts(t, fmt.Sprint("columns ", seed), func(events []event) string {
			rows := make([][]string, 1+len(events))
			for _, c := range columns {
				rows[0] = append(rows[0], c.name)
				for i, e := range events {
					rows[i+1] = append(rows[i+1], c.cell(e))
				}
			}

			var b strings.Builder
			out := csv.NewWriter(&b)
			out.Comma = rune(",;\t"[seed%3])
			out.WriteAll(rows)
			return b.String()
		})
	}
}

func TestStackTraceInACellBelongsToItsRow(t *testing.T) {
	d, e := classify(t, "message,level,time\n"+
		"\"Send failed\njava.lang.RuntimeException: no luck\n\tat a.B.c(B.java:1)\n"+
		"Caused by: java.io.IOException: No space left on device\",error,2031-03-01T10:00:00Z\n")

	if d.Primary().Class != diagnose.DiskFull || !d.At.Equal(time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)) {
		t.Errorf("%s at %s: %+v", d.Primary().Class, d.At, e.LogText.Findings)
	}
}

// routineDay is what deploys write in the day before an incident: those of its group, and of as many others.
func routineDay(others int) []event {
	const start = -30 * time.Hour
	deploy := func(group string, from time.Duration) []event {
		began := strings.Replace(rebalancing, "pay", group, 1)
		left := began + "(reason: Removing member " + group + "-{i}-aa on LeaveGroup; client reason: the consumer is being closed)"
		came := began + "(reason: Adding new member " + group + "-{i}-bb with group instance id None)"

		return slices.Concat(
			series(left, from, 11, 2*time.Hour),
			series(came, from+5*time.Second, 11, 2*time.Hour),
			series(coordinator+"Stabilized group "+group+" generation 4", from+8*time.Second, 11, 2*time.Hour),
		)
	}

	all := slices.Concat(
		deploy("pay", start),
		series("INFO SIGTERM received", start-time.Second, 11, 2*time.Hour),
		series(hasJoined, start+8*time.Second, 11, 2*time.Hour),
	)
	for i := range others {
		all = append(all, deploy(fmt.Sprint("shop", i), start+time.Duration(i)*time.Minute)...)
	}
	return all
}

func TestADayOfRoutineChangesNothing(t *testing.T) {
	holdVerdicts(t, "after a day", func(events []event) string { return writePrefixed(inOrder(routineDay(0), events)) })
}

func TestMoreRoutineThanFitsHidesNoIncident(t *testing.T) {
	routine := routineDay(3)
	few := logs.Options{Now: testNow, MaxFindings: 50}

	for name, c := range incidents {
		if c.class == diagnose.RollingDeploy {
			continue // it is no worse than the routine
		}
		want := judgeText(t, writePrefixed(c.events))
		events := inOrder(routine, c.events)

		for range 2 {
			text, err := logs.Read(strings.NewReader(writePrefixed(events)), few)
			if err != nil {
				t.Fatal(err)
			}

			d := rules.Classify(logs.Evidence(text, testNow), diagnose.DefaultLimits())
			if got := toVerdict(d); got != want {
				t.Errorf("%s:\n got %v\nwant %v", name, got, want)
			}
			if text.Dropped == 0 || !strings.Contains(d.Primary().Missing[0], "did not fit") {
				t.Errorf("%s: %d lines dropped, and it says %q", name, text.Dropped, d.Primary().Missing)
			}
			slices.Reverse(events)
		}
	}
}

func TestEachFileIsASource(t *testing.T) {
	for names, want := range map[string]diagnose.Class{
		"pay-0.log pay-1.log pay-2.log pay-3.log":                                   diagnose.RestartBurst,
		"a/app.log b/app.log c/app.log d/app.log":                                   diagnose.RestartBurst,
		"10.0.0.1.log 10.0.0.2.log 10.0.0.3.log 10.0.0.4.log":                       diagnose.RestartBurst,
		"app.log app.log.1 app.log.2.gz app.3.log":                                  diagnose.CacheThrash,
		"app.log app.log.2031-03-14-23 app-2031-03-14.0.log.gz app.log-20310314.gz": diagnose.CacheThrash,
	} {
		reader := logs.NewReader(logs.Options{Now: testNow})
		events := series(sessionLost, 0, 4, time.Second)
		for i, name := range strings.Fields(names) {
			if err := reader.AddFrom(name, strings.NewReader(events[i].line())); err != nil {
				t.Fatal(err)
			}
		}

		d := rules.Classify(logs.Evidence(reader.Text(), testNow), diagnose.DefaultLimits())
		if got := d.Primary().Class; got != want {
			t.Errorf("%s: %s, want %s", names, got, want)
		}
	}
}

func TestYoungSessionsShowNoReplicas(t *testing.T) {
	young := strings.Replace(sessionLost, "epoch=900", "epoch=2", 1)

	got := judgeText(t, writeEach(series(young, 0, 5, time.Second), event.line))
	if got.class != diagnose.CacheThrash {
		t.Error(got)
	}
}

func TestOriginsOfLines(t *testing.T) {
	const task = "5e1b7a90c3d24f68a1b0c9d8e7f60123"
	const stream = `{"data":{"result":[{"stream":{"app":"pay","pod":"pay-0"},"values":[["1931277909000000000",%q]]}]}}`

	for form, want := range map[string]string{
		stream:                                                "pay-0",
		`{"hostname":"vm1","msg":%q}`:                         "vm1",
		`level=info pod=pay-1 msg=%q`:                         "pay-1",
		`{"host":"kafka-1","port":9092,"msg":%q}`:             "",
		`[pay-2 app] %q`:                                      "pay-2",
		`prod/pay-3[app]: %q`:                                 "pay-3",
		"==> logs/pay-4.log <==\n%q":                          "pay-4.log",
		`2031-03-01T10:00:00+00:00 app[worker.2]: %q`:         "worker.2",
		`2031-03-01T10:00:00.00+0000 [APP/PROC/WEB/3] OUT %q`: "APP/PROC/WEB/3",
		`2031-03-01T10:00:00Z {app="pay", host="vm2"} %q`:     "vm2",
		`2031-03-01T10:00:00+00:00 ecs/pay/` + task + ` %q`:   "ecs/pay/" + task,
		"agent.hostname,message\nvm3,%q":                      "vm3",
		`{"requestId":"ab-12345","msg":%q}`:                   "",
		`[http-nio-8080-exec-17] %q`:                          "",
	} {
		found, ok := findKind(read(t, fmt.Sprintf(form, sessionLost)), diagnose.LogFetchUnknown)
		if !ok || found.Origin != want {
			t.Errorf("%s: origin %q, want %q", form, found.Origin, want)
		}
	}
}

func TestMidnightWithoutDates(t *testing.T) {
	write := func(e event) string { return e.at.Format("15:04:05.000 ") + e.message }
	loop := series(pollExpired, 0, 4, 310*time.Second)
	reversed := slices.Clone(loop)
	slices.Reverse(reversed)

	for name, events := range map[string][]event{
		"oldest first":      loop,
		"newest first":      reversed,
		"after a quiet day": inOrder(series(pollExpired, -23*time.Hour, 1, 0), series("INFO fine", -22*time.Hour, 22, time.Hour), loop),
	} {
		got := judgeText(t, writeEach(events, write))
		if want := time.Date(2031, 5, 6, 0, 10, 30, 0, time.UTC); got.urgency != diagnose.ActNow || !got.at.Equal(want) {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestLateCollectorShowsNoZone(t *testing.T) {
	got := read(t, "2031-03-01T10:22:00Z 2031-03-01 10:00:00 "+pollExpired)
	if want := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC); !got.To.Equal(want) {
		t.Error(got.To)
	}
}

func TestEpisodesAreBounded(t *testing.T) {
	found := read(t, writePrefixed(series(sessionLost, 0, 100, time.Hour))).Findings[0]

	episodes := found.ListEpisodes()
	if found.Count != 100 || len(episodes) != 24 || !episodes[23].Last.Equal(found.Last) {
		t.Errorf("%d lines in %d episodes", found.Count, len(episodes))
	}
}

func TestRejectedCommitOfLibrdkafka(t *testing.T) {
	const failed = "%4|1931277909.100|COMMITFAIL|pay#consumer-1| [thrd:main]: Offset commit (manual) failed for 1/1 partition(s) in join-state "
	const oldGeneration = ": Broker: Specified group generation id is not valid"

	for end, want := range map[string]diagnose.LogKind{
		"wait-unassign-to-complete" + oldGeneration:         diagnose.LogCommitEarly,
		"steady" + oldGeneration:                            diagnose.LogCommitEarly,
		"wait-sync: Broker: Group rebalance in progress":    diagnose.LogCommitEarly,
		"init" + oldGeneration:                              diagnose.LogMemberUnknown,
		"wait-unassign-to-complete: Broker: Unknown member": diagnose.LogMemberUnknown,
	} {
		if got := read(t, failed+end).Findings; len(got) != 1 || got[0].Kind != want {
			t.Errorf("%s: %+v, want %s", end, got, want)
		}
	}
}
