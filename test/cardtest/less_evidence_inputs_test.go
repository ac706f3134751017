package cardtest_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// realRecording is evidence from real brokers and clients.
type realRecording struct {
	name string
	// truth is the injected fault, where the recording has a label.
	truth cause
	read  func(*testing.T) diagnose.Evidence
}

// listRealRecordings returns a sample, and with the build tag long all of them. Held-out cases stay out, since this
// test's failures are mended one by one.
func listRealRecordings(t *testing.T) []realRecording {
	all := slices.Concat(listCorpusRecordings(t), listRulesRecordings(t), listMatrixRecordings(t))

	return slices.DeleteFunc(all, func(recorded realRecording) bool { return !sample.Has(recorded.name, 24) })
}

func listCorpusRecordings(t *testing.T) (recordings []realRecording) {
	for _, file := range findFiles(t, "diagnose/testdata/corpus/*/*/case.json") {
		labelled := evidencetest.LoadMeta(t, filepath.Dir(file))
		if labelled.Provenance != "recorded" || labelled.Set == "held-out" {
			continue
		}

		truth := labelled.Class
		if labelled.Near {
			truth = labelled.Primary
		}

		recordings = append(recordings, realRecording{
			name:  labelled.Name,
			truth: causeOfClass[truth],
			read:  func(t *testing.T) diagnose.Evidence { return evidencetest.WithEvidence(t, labelled).Ev },
		})
	}

	return recordings
}

func listRulesRecordings(t *testing.T) (recordings []realRecording) {
	for _, file := range findFiles(t, "diagnose/rules/testdata/*.json.gz") {
		stem := strings.TrimSuffix(file, ".json.gz")
		recordings = append(recordings, listWithAndWithoutLog(filepath.Base(stem), noCause, file, stem+".log")...)
	}

	return recordings
}

func listMatrixRecordings(t *testing.T) (recordings []realRecording) {
	for _, file := range findFiles(t, "test/matrix/testdata/*/*/*.json.gz") {
		pair := filepath.Dir(file)
		play := filepath.Dir(pair)
		name := filepath.Base(play) + "/" + filepath.Base(pair) + "/" + strings.TrimSuffix(filepath.Base(file), ".json.gz")
		truth := readInjectedTrigger(t, play, filepath.Base(pair))

		recordings = append(recordings, listWithAndWithoutLog(name, truth, file, filepath.Join(pair, "client.log.gz"))...)
	}

	return recordings
}

// readInjectedTrigger finds a pair in its play's plan. A folder's name begins with the library, membership and behaviour.
func readInjectedTrigger(t *testing.T, play, folder string) cause {
	var plan struct {
		Pairs []struct {
			Library    string `json:"library"`
			Membership string `json:"membership"`
			Behaviour  string `json:"behaviour"`
			Style      string `json:"style"`
			Trigger    cause  `json:"trigger"`
		} `json:"pairs"`
	}

	if err := json.Unmarshal(evidencetest.ReadFile(t, filepath.Join(play, "matrix.json")), &plan); err != nil {
		t.Fatal(err)
	}

	trigger := noCause

	for _, pair := range plan.Pairs {
		name := strings.Replace(pair.Library+"-"+pair.Membership+"-"+pair.Behaviour, "--", "-", 1)
		if folder == name+"-"+pair.Style {
			return pair.Trigger
		}
		if folder == name && trigger == noCause {
			trigger = pair.Trigger
		}
	}

	if trigger == noCause {
		t.Fatalf("%s has no pair %s", play, folder)
	}

	return trigger
}

func listWithAndWithoutLog(name string, truth cause, file, log string) []realRecording {
	read := func(t *testing.T) diagnose.Evidence { return evidencetest.ReadPacked(t, file) }
	readWithLog := func(t *testing.T) diagnose.Evidence { return givenlogtest.Attach(t, read(t), log) }

	if _, err := os.Stat(log); err != nil {
		return []realRecording{{name, truth, read}}
	}

	return []realRecording{{name, truth, read}, {name + "+log", truth, readWithLog}}
}

func findFiles(t *testing.T, fromRoot string) []string {
	files, err := filepath.Glob(evidencetest.RepoPath(fromRoot))
	if err != nil || len(files) == 0 {
		t.Fatalf("nothing matches %s: %v", fromRoot, err)
	}

	return files
}

// weakening makes evidence say less. apply reports whether it had anything to change, and gets the finding that led
// before.
type weakening struct {
	name  string
	apply func(e *diagnose.Evidence, lead diagnose.Finding) bool
}

var weakenings = []weakening{
	{"without the watcher", removeWatcher},
	{"without earlier snapshots", removeEarlierSnapshots},
	{"without the offsets topic", removeOffsetsTopic},
	{"without Prometheus", removePrometheus},
	{"without Kafka", removeKafka},
	{"without the log", removeLog},
	{"without client ids", removeClientIDs},
	{"without names in the log", removeLoggedNames},
	{"after a neighbour's deploy", deployNeighbourBefore},
	{"during a neighbour's deploy", deployNeighbourMeanwhile},
}

func removeWatcher(e *diagnose.Evidence, _ diagnose.Finding) bool {
	hadIt := e.Watcher.Usable()
	e.Watcher = diagnose.Watcher{}

	return hadIt
}

func removeEarlierSnapshots(e *diagnose.Evidence, lead diagnose.Finding) bool {
	hadThem := removeWatcher(e, lead)

	for i := range e.Groups {
		if snapshots := e.Groups[i].Snapshots; len(snapshots) > 0 {
			last := snapshots[len(snapshots)-1]
			last.At = last.Until
			e.Groups[i].Snapshots = []diagnose.GroupSnapshot{last}
			hadThem = hadThem || len(snapshots) > 1
		}
	}

	return hadThem
}

func removeOffsetsTopic(e *diagnose.Evidence, _ diagnose.Finding) (hadIt bool) {
	refused := diagnose.Reading{Status: diagnose.StatusForbidden}
	e.Departures = diagnose.Departures{Reading: refused}

	for i := range e.Groups {
		hadIt = hadIt || e.Groups[i].History.Usable()
		e.Groups[i].History = diagnose.GroupHistory{Reading: refused, OffsetsPartition: -1}
	}

	return hadIt
}

func removePrometheus(e *diagnose.Evidence, _ diagnose.Finding) bool {
	hadIt := e.Metrics.Usable()

	e.Metrics = diagnose.MetricsSource{Reading: evidencetest.Skipped}
	e.Brokers = nil
	e.Clients, e.ClientsReading = nil, evidencetest.Skipped
	e.PodList, e.Pods = nil, evidencetest.Skipped

	return hadIt
}

func removeKafka(e *diagnose.Evidence, lead diagnose.Finding) bool {
	hadIt := e.GroupsReading.Usable()

	removeWatcher(e, lead)
	e.Departures = diagnose.Departures{}
	e.Cluster = diagnose.Cluster{Reading: evidencetest.Skipped}
	e.Groups, e.GroupsReading = nil, evidencetest.Skipped

	return hadIt
}

// removeLog is for a log that was recorded with the evidence, or given for it.
func removeLog(e *diagnose.Evidence, _ diagnose.Finding) bool {
	hadIt := len(e.LogText.Findings) > 0
	e.LogText, e.Logs = diagnose.LogText{}, evidencetest.Skipped

	return hadIt
}

// removeClientIDs gives all members an empty client id, as some libraries do. It names no library either.
func removeClientIDs(e *diagnose.Evidence, _ diagnose.Finding) bool {
	for _, group := range e.Groups {
		for _, snapshot := range group.Snapshots {
			for i := range snapshot.Members {
				snapshot.Members[i].ClientID = ""
			}
		}

		for _, record := range group.History.Records {
			members := record.Members
			if record.Changes != nil {
				members = record.Changes.Added
			}

			for i := range members {
				members[i].ClientID = ""
			}
		}
	}

	for _, losses := range [][]diagnose.Loss{e.Watcher.Losses, e.Departures.Losses} {
		for i := range losses {
			losses[i].ClientID = ""
		}
	}

	for i := range e.LogText.Findings {
		e.LogText.Findings[i].Client = ""
	}

	return len(e.Groups) > 0
}

func removeLoggedNames(e *diagnose.Evidence, _ diagnose.Finding) (hadThem bool) {
	for i := range e.LogText.Findings {
		line := &e.LogText.Findings[i]
		hadThem = hadThem || line.Client != "" || line.Member != ""
		line.Client, line.Member = "", ""
	}

	return hadThem
}

func deployNeighbourBefore(e *diagnose.Evidence, _ diagnose.Finding) bool {
	windowStart := e.At.Add(-time.Duration(e.WindowSeconds) * time.Second)

	return deployNeighbour(e, windowStart.Add(30*time.Second))
}

func deployNeighbourMeanwhile(e *diagnose.Evidence, lead diagnose.Finding) bool {
	dropped := lead.Dropout().At

	return !dropped.IsZero() && deployNeighbour(e, dropped.Add(-5*time.Second))
}

// deployNeighbour closes two consumers of another group of the same coordinator, 4 s apart.
func deployNeighbour(e *diagnose.Evidence, begins time.Time) bool {
	if len(e.Groups) == 0 {
		return false
	}

	coordinator := e.Groups[0].Coordinator

	for _, closed := range []time.Time{begins, begins.Add(4 * time.Second)} {
		left := diagnose.Loss{
			Group:       "neighbour",
			Coordinator: coordinator,
			MemberID:    "neighbour-" + closed.Format(time.TimeOnly),
			After:       closed.Add(-3 * time.Second),
			By:          closed.Add(time.Second),
		}

		if e.Watcher.Usable() && e.Watcher.Since.Before(closed) {
			e.Watcher.Losses = append(e.Watcher.Losses, left)
		}
		if e.Departures.Usable() {
			e.Departures.Losses = append(e.Departures.Losses, left)
		}

		countLeaveRequest(e, coordinator, closed)
	}

	return true
}

func countLeaveRequest(e *diagnose.Evidence, coordinator int32, at time.Time) {
	for _, broker := range e.Brokers {
		series := broker.Signals[diagnose.SignalLeaveRequests].Series
		if broker.ID != coordinator || len(series) == 0 {
			continue
		}

		for i, scraped := range series[0].Samples {
			if scraped.T.After(at) {
				series[0].Samples[i].V++
			}
		}
	}
}
