package playbooks

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// readRecording loads evidence of real software on one broker.
func readRecording(t *testing.T, name string) diagnose.Evidence {
	t.Helper()
	return readEvidenceFile(t, "testdata/readers/"+name+".json.gz")
}

func readEvidenceFile(t *testing.T, path string) diagnose.Evidence {
	t.Helper()
	data, err := os.ReadFile(path)
	if err == nil {
		data, err = evidencefile.Unzip(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	e, err := evidencefile.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func renameClients(client string) func(*diagnose.Evidence) {
	return func(e *diagnose.Evidence) {
		for _, s := range e.Groups[0].Snapshots {
			for i := range s.Members {
				s.Members[i].ClientID = client
			}
		}
		for _, r := range e.Groups[0].History.Records {
			for i := range r.Members {
				r.Members[i].ClientID = client
			}
		}
	}
}

func TestRealSoftwareGetsItsOwnAnswer(t *testing.T) {
	type edits = []func(*diagnose.Evidence)
	later := func(d time.Duration) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) { e.At = e.At.Add(d) }
	}
	stated := func(k diagnose.ReaderKind) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) { e.Groups[0].Kind = k }
	}
	diverted := func(records int64, own bool) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) {
			e.Groups[0].Diversions = []diagnose.Diversion{{Topic: "payments-retry-15000", Source: "payments", Records: records, SourceRecords: 240, Seconds: 120, Own: own}}
		}
	}
	mirrored := func(e *diagnose.Evidence) { e.Groups[0].Progress.Topics[0].Mirrored = true }
	// The recordings are older than this field.
	besideMirror := func(e *diagnose.Evidence) {
		for i := range e.Groups {
			e.Groups[i].Progress.BesideMirror = true
		}
	}
	ofGroup := func(e *diagnose.Evidence) {
		e.Target.Topic, e.Target.Group, e.Survey = "", e.Groups[0].ID, diagnose.Survey{}
	}
	outrun := func(e *diagnose.Evidence) {
		p := &e.Groups[0].Progress.Partitions[0]
		p.Start = p.Committed + 100
	}
	visited := func(e *diagnose.Evidence) {
		g, at := &e.Groups[0], e.At.Add(-time.Hour)
		g.ProtocolType, g.History.Status, e.Basics.Unread = "consumer", diagnose.StatusOK, nil
		g.History.Records = []diagnose.GroupRecord{
			{At: at, Generation: 1, Members: []diagnose.RecordMember{{ID: "m", ClientID: "console-consumer"}}}, {At: at.Add(time.Minute), Generation: 2},
		}
	}
	uncompacted := func(e *diagnose.Evidence) { e.Groups[0].Progress.Topics[0].Compacted = false }
	paused := func(e *diagnose.Evidence) {
		e.Connect = diagnose.Connect{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Connectors: 1, Paused: []diagnose.PausedConnector{{Name: "s3", Group: e.Groups[0].ID}}}
	}
	// The retry topic's consumer, taken for a plain one, is a reader that holds records and commits nothing.
	sink := func(e *diagnose.Evidence) {
		renameClients("connector-consumer-s3-0")(e)
		e.At = e.At.Add(4 * time.Minute)
	}
	for _, tc := range []struct {
		name, recording string
		edits           edits
		urgency         diagnose.Urgency
		kind            diagnose.ReaderKind
		says, step      string
	}{
		{"Flink restarts for ever", "flink-restart-loop", nil, diagnose.ActNow, diagnose.ReaderJob, "such as Flink", "checkpoints"},
		{"stated to be a job", "flink-restart-loop", edits{stated(diagnose.ReaderJob), mirrored}, diagnose.ActNow, diagnose.ReaderJob, "Job fraud-scoring has stopped", "checkpoints"},
		{"the same commits by MirrorMaker", "flink-restart-loop", edits{mirrored}, diagnose.Today, diagnose.ReaderMirror, "MirrorMaker", "MirrorMaker"},
		{"a job beside a mirror", "flink-restart-loop", edits{besideMirror}, diagnose.ActNow, diagnose.ReaderJob, "may also be a standby", "checkpoints"},
		{"retention outruns a job", "flink-restart-loop", edits{outrun}, diagnose.ActNow, diagnose.ReaderJob, "", ""},
		{"retention outruns a standby", "flink-restart-loop", edits{outrun, mirrored}, diagnose.Today, diagnose.ReaderMirror, "", ""},
		{"a job after a console consumer", "flink-restart-loop", edits{visited}, diagnose.ActNow, diagnose.ReaderJob, "stopped committing", "checkpoints"},
		{"Flink stops after four commits", "flink-green", nil, diagnose.Today, diagnose.ReaderJob, "stopped committing", "checkpoints"},
		{"a mirrored topic", "mirror-source-away", edits{besideMirror}, diagnose.Today, diagnose.ReaderMirror, "the mirror may have stopped", "MirrorMaker"},
		{"a mirrored group", "mirror-source-away", edits{ofGroup, besideMirror}, diagnose.Today, diagnose.ReaderMirror, "gets no new offsets", "MirrorMaker"},
		{"Streams dies on a record", "streams-bad-record", nil, diagnose.ActNow, diagnose.ReaderStreams, "Streams application order-stats", "last exception"},
		{"a changelog without commits", "quix-changelog", nil, diagnose.NothingToDo, "", "", ""},
		{"an input without commits", "quix-changelog", edits{uncompacted}, diagnose.ActNow, "", "stuck", "log"},
		{"a crash loop is no job", "quix-crash-loop", nil, diagnose.UrgencyUnknown, "", "no consumers", "crashing"},
		{"a crash loop past its patience", "quix-crash-loop", edits{later(20 * time.Second)}, diagnose.ActNow, "", "", ""},
		{"a topic without a group", "spark-dead", nil, diagnose.UrgencyUnknown, "", "can't be seen", "its own status"},
		{"a retry topic holds records", "spring-retry-topic", nil, diagnose.UrgencyUnknown, diagnose.ReaderRetry, "retry topic", "Ask again"},
		{"it holds them past its delay", "spring-retry-topic", edits{later(4 * time.Minute)}, diagnose.ActNow, diagnose.ReaderRetry, "", "log"},
		{"it is stated to have no delay", "spring-retry-topic", edits{stated(diagnose.ReaderConsumer)}, diagnose.ActNow, "", "", "log"},
		{"a sink stands", "spring-retry-topic", edits{sink}, diagnose.ActNow, diagnose.ReaderSink, "Connector s3", "Ask Kafka Connect"},
		{"a sink is paused", "spring-retry-topic", edits{sink, paused}, diagnose.Today, diagnose.ReaderSink, "Connector s3 is paused", "resume it"},
		{"every record fails", "spring-all-records-fail", edits{diverted(238, true)}, diagnose.Today, "", "payments-retry-15000 got 238", "exception"},
		{"maybe another reader's fail", "spring-all-records-fail", edits{diverted(238, false)}, diagnose.UrgencyUnknown, "", "seem to fail", "exception"},
		{"a few records fail", "spring-all-records-fail", edits{diverted(9, true)}, diagnose.NothingToDo, "", "keeps up", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			e := readRecording(t, tc.recording)
			for _, edit := range tc.edits {
				edit(&e)
			}
			d := rules.Classify(e, diagnose.DefaultLimits())
			f, steps := d.Primary(), defaultSet(t).Steps(d)
			if words := f.Headline + ". " + f.Summary; f.Urgency != tc.urgency || f.Reader.Kind != tc.kind || !strings.Contains(words, tc.says) {
				t.Errorf("%s, %s, kind %q: %s", f.Class, f.Urgency, f.Reader.Kind, words)
			}
			if tc.step != "" && (len(steps) == 0 || !strings.Contains(steps[0].Title, tc.step)) {
				t.Errorf("the first step lacks %q: %+v", tc.step, steps)
			}
		})
	}
}

func TestCardsOfRealSoftwareSayNothingFalse(t *testing.T) {
	for name, tc := range map[string]struct{ says, never string }{
		"undecided/reader-flink-bad-record":   {"no members, which is normal for a job", "unassigned"},
		"undecided/reader-mirror-source-away": {"normal for a standby", "__consumer_offsets"},
		"undecided/reader-mirror-copy-failed": {"gets no new offsets", "Nothing to do"},
		"quiet/reader-mirror-healthy":         {"It looks like a standby", "consumers that commit"},
		"crash-loop/reader-quix-crash-loop":   {"+120/min", "no members, which"},
	} {
		d := rules.Classify(readEvidenceFile(t, "../diagnose/testdata/corpus/"+name+"/evidence.json.gz"), diagnose.DefaultLimits())
		text := show(wording.Answer(wording.View{Diagnosis: &d}))
		if !strings.Contains(text, tc.says) || strings.Contains(text, tc.never) {
			t.Errorf("%s: want %q and no %q:\n%s", name, tc.says, tc.never, text)
		}
		if table := wording.PartitionTable(d.Partitions); slices.Contains(table.Columns, "Consumer") == d.Partitions[0].Memberless || len(table.Rows[0]) != len(table.Columns) {
			t.Errorf("%s: %+v", name, table)
		}
	}
}

// moveToHost puts a member on another host, in all records and snapshots of its group.
func moveToHost(g *diagnose.Group, id, host string) {
	for _, record := range g.History.Records {
		for i := range record.Members {
			if record.Members[i].ID == id {
				record.Members[i].Host = host
			}
		}
	}

	for _, snapshot := range g.Snapshots {
		for i := range snapshot.Members {
			if snapshot.Members[i].ID == id {
				snapshot.Members[i].Host = host
			}
		}
	}
}

func TestAReadersOwnErrorComesBeforeItsDeploy(t *testing.T) {
	e := readEvidenceFile(t, corpusDir+"/group-without-members/reader-streams-after-deploy/evidence.json.gz")
	if ids := listStepIDs(t, rules.Classify(e, diagnose.DefaultLimits())); slices.Contains(ids, wording.ReleaseStepID) {
		t.Errorf("only its member id is new, and the steps are %v", ids)
	}

	group := &e.Groups[slices.IndexFunc(e.Groups, func(g diagnose.Group) bool { return g.ID == "order-totals" })]
	moveToHost(group, group.History.Records[2].Leader, "/10.0.0.9")
	e.Changes.List[0].Names = []string{"10.0.0.9"}

	steps := defaultSet(t).Steps(rules.Classify(e, diagnose.DefaultLimits()))
	if len(steps) < 2 || !strings.Contains(steps[0].Title, "last exception") || steps[1].ID != wording.ReleaseStepID {
		t.Errorf("%+v", steps)
	}
}

func TestAStandbyWithAStrayMemberIsToldToStartNothing(t *testing.T) {
	e := readEvidenceFile(t, corpusDir+"/unowned-partition/reader-mirror-sync-blocked/evidence.json.gz")
	for kind, want := range map[diagnose.ReaderKind]struct {
		urgency diagnose.Urgency
		step    string
	}{"": {diagnose.Today, "find-the-early-member"}, diagnose.ReaderConsumer: {diagnose.ActNow, "find-the-service"}} {
		e.Groups[0].Kind = kind
		d := rules.Classify(e, diagnose.DefaultLimits())
		steps := defaultSet(t).Steps(d)
		if d.Primary().Urgency != want.urgency || steps[0].ID != want.step || slices.ContainsFunc(steps, func(s richtext.Step) bool { return s.Safety == richtext.Restart }) {
			t.Errorf("kind %q: %s, %+v", kind, d.Primary().Urgency, steps)
		}
	}
}

func TestARestartWithoutLeaveGroupIsNormalOnlyForItsKind(t *testing.T) {
	type edits = []func(*diagnose.Evidence)
	streams := func(e *diagnose.Evidence) { e.Groups[0].Kind = diagnose.ReaderStreams }
	unmetered := func(e *diagnose.Evidence) {
		for i := range e.Brokers {
			e.Brokers[i].Signals = nil
		}
	}
	oneMissing := func(e *diagnose.Evidence) {
		last := &e.Groups[0].Snapshots[len(e.Groups[0].Snapshots)-1]
		last.Members = last.Members[1:]
	}
	for name, tc := range map[string]struct {
		edits  edits
		normal bool
	}{
		"a plain consumer":       {nil, false},
		"Streams":                {edits{streams}, true},
		"without broker metrics": {edits{streams, unmetered}, true},
		"one has not come back":  {edits{streams, oneMissing}, false},
	} {
		e := readEvidenceFile(t, "../diagnose/testdata/corpus/process-replaced/lab-streams-4.4.0-java-1/evidence.json.gz")
		for _, edit := range tc.edits {
			edit(&e)
		}
		d := rules.Classify(e, diagnose.DefaultLimits())
		step, _ := defaultSet(t).Next(d, nil)
		card := wording.Card(wording.View{Diagnosis: &d, Step: step})
		isNormal := d.Primary().Urgency == diagnose.NothingToDo && strings.Contains(card.Text, "restarted; all 3 consumers are back") && len(card.Next)+len(card.Avoid) == 0
		if isNormal != tc.normal || !tc.normal && !d.Primary().Urgency.Exceeds(diagnose.CanWait) {
			t.Errorf("%s:\n%s", name, show(card))
		}
	}
}

func TestStepsAreFittedToTheReader(t *testing.T) {
	stepsFor := func(r diagnose.Reader, class diagnose.Class, facts ...diagnose.Fact) []richtext.Step {
		d := diag(class, diagnose.Confirmed, "group orders", facts...)
		d.Findings[0].Reader = r
		return defaultSet(t).Steps(d)
	}
	deleted := []diagnose.Fact{
		diagnose.FactText("topic", "t"), diagnose.FactText("partition", "t-0"), diagnose.FactText("numbers", "0"), diagnose.FactCount("log_start", 7), diagnose.FactCount("to_read", 9),
	}
	for _, tc := range []struct {
		reader        diagnose.Reader
		command, text string
	}{
		{diagnose.Reader{}, "kafka-consumer-groups.sh", "dry run"},
		{diagnose.Reader{Kind: diagnose.ReaderStreams}, "kafka-consumer-groups.sh", "dry run"},
		{diagnose.Reader{Kind: diagnose.ReaderStreams, OwnProtocol: true}, `kafka-streams-groups.sh --bootstrap-server "$BOOTSTRAP" --group orders --input-topic t:0`, "dry run"},
		{diagnose.Reader{Kind: diagnose.ReaderSink}, "", "Connect's API"},
		{diagnose.Reader{Kind: diagnose.ReaderJob}, "", "checkpoint"},
	} {
		st := stepsFor(tc.reader, diagnose.OffsetOutOfRange, deleted...)[0]
		if command := st.View.Command; !strings.HasPrefix(command, tc.command) || tc.command == "" && command != "" || !strings.Contains(st.Text, tc.text) {
			t.Errorf("%+v: %q, %s", tc.reader, command, st.Text)
		}
	}
	standby := stepsFor(diagnose.Reader{Kind: diagnose.ReaderMirror}, diagnose.GroupWithoutMembers)
	if slices.ContainsFunc(standby, richtext.Step.MayFix) || len(standby) != 1 {
		t.Errorf("a standby is told to start consumers: %+v", standby)
	}
	sink := stepsFor(diagnose.Reader{Kind: diagnose.ReaderSink, Name: "a->b"}, diagnose.GroupWithoutMembers)
	if got := sink[0].View.Command; !strings.Contains(got, "a-%3Eb") {
		t.Errorf("the connector's status is asked with %q", got)
	}
	const released = "check-the-connector"
	if _, err := defaultSet(t).Worked(diagnose.GroupWithoutMembers, released, diagnose.Diagnosis{}); err != nil || sink[0].ID != released {
		t.Errorf("the step's id is %q, and judging %q gives %v", sink[0].ID, released, err)
	}
}

func TestAConnectorsSettingsHaveTheirPrefix(t *testing.T) {
	title, err := parseTemplate("Lower `max.poll.records`")
	if err != nil {
		t.Fatal(err)
	}
	st, _ := (&playbook{}).fitToReader(step{safety: richtext.ChangeClient, title: title}, diagnose.Reader{Kind: diagnose.ReaderSink, Sure: true})
	if got := st.title.skeleton(); got != "Lower consumer.override.max.poll.records" {
		t.Errorf("title %q", got)
	}
}

func TestCardsKnowEachReadersFirstStep(t *testing.T) {
	inFile := map[diagnose.ReaderKind]string{}
	for kind, first := range loadInsertedSteps().byReader {
		inFile[kind] = first.def.ID
	}

	if !maps.Equal(inFile, wording.ReaderStepIDs) {
		t.Errorf("shared/steps.yaml has %v, but wording.ReaderStepIDs has %v", inFile, wording.ReaderStepIDs)
	}
}
