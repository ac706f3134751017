package playbooks

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestDestructiveStepsNeedEvidence(t *testing.T) {
	const stuck, crash = "stuck-partition/live-poison", "crash-loop/live-one-record"
	const open, hanging = "open-transaction/live-forgotten", "open-transaction/stray-write-hangs"
	const skip = "skip-the-record"
	type progress = diagnose.Progress
	asRecorded := func(*progress) {}
	deleteOffset := func(p *progress) { p.Partitions[0].Start = p.Partitions[0].Committed + 59 }
	for _, c := range []struct {
		name, recording string
		change          func(*progress)
		step            string
		// says is a part of the step's text; empty if the step must not be offered.
		says string
	}{
		{"a poison record without a log", stuck, asRecorded, skip, ""},
		{"stuck out of range, the fix", stuck, deleteOffset, "resume-at-log-start", "below 8,372"},
		{"crashes without a log", crash, asRecorded, skip, ""},
		{"internal topics", "streams-not-ready/lab-4.4.0-partitions-added", asRecorded, "reset-the-internal-topics", "deletes its internal topics for good"},
		{"transaction past its timeout", open, func(p *progress) { p.Transactions[0].Started = p.AsOf.Add(-time.Hour) }, "abort-it", "can't be undone"},
		{"transaction that its coordinator doesn't list", open, func(p *progress) { p.Transactions[0].Listed = new(false) }, "abort-it", "can't be undone"},
		{"late, but listed", open, func(p *progress) {
			p.Transactions[0].Listed, p.Transactions[0].Started = new(true), p.AsOf.Add(-time.Hour)
		}, "abort-it", ""},
		{"its producer has begun another", hanging, asRecorded, "abort-it", "can't be undone"},
		{"the other one takes the partition in", hanging, func(p *progress) { p.Transactions[0].Listed = new(true) }, "abort-it", ""},
		{"a timeout loses Flink's output", open, asRecorded, "wait-for-its-end", "restore its job before"},
		{"transaction that may be alive", open, func(p *progress) { p.Transactions = nil }, "abort-it", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			e, err := readEvidence(path.Join(corpusDir, c.recording, "evidence.json.gz"))
			if err != nil {
				t.Fatal(err)
			}
			c.change(&e.Groups[0].Progress)
			d := rules.Classify(e, diagnose.DefaultLimits())
			want := diagnose.Class(path.Dir(c.recording))
			if strings.Contains(c.name, "out of range") {
				want = diagnose.OffsetOutOfRange
			}
			if got := d.Primary().Class; got != want {
				t.Fatalf("the class is %s", got)
			}

			// A step without a command has no guard but its own condition.
			if c.step == "abort-it" {
				expectStepIn(t, "built-in", defaultSet(t), d, c.step, c.says)
			} else {
				expectStep(t, d, c.step, c.says)
			}
		})
	}
}

func TestNoPlaybookPrintsACommandThatDropsRecords(t *testing.T) {
	const groups = "kafka-consumer-groups.sh --group {group} "

	for command, isWithheld := range map[string]bool{
		groups + "--topic t --delete-offsets":                                      true,
		groups + "--delete":                                                        true,
		groups + "--reset-offsets --to-latest --dry-run":                           true,
		groups + "--to-latest --reset-offsets --dry-run":                           true,
		groups + "--reset-offsets --to-offset 7 --dry-run":                         true,
		groups + "--reset-offsets --shift-by 5 --dry-run":                          true,
		groups + "--reset-offsets --by-duration PT1H --dry-run":                    true,
		groups + "--reset-offsets --to-datetime 2031-03-01T10:00:00.000 --dry-run": true,
		"kafka-streams-groups.sh --delete-all-internal-topics":                     true,
		"kafka-streams-application-reset.sh --application-id {group}":              true,
		"kafka-topics.sh --delete --topic t":                                       true,
		"kafka-delete-records.sh --offset-json-file f":                             true,
		"kafka-transactions.sh abort --topic t":                                    true,
		"kafka-leader-election.sh --election-type UNCLEAN":                         true,

		groups + "--describe":                              false,
		groups + "--reset-offsets --to-earliest --dry-run": false,
		groups + "--reset-offsets --shift-by -5 --dry-run": false,
		"kafka-configs.sh --alter --delete-config a":       false,
	} {
		set := loadFolder(t, folderOf("extends: quiet\nsteps: [{id: own, title: Do it, text: Now., safety: restart, command: '"+command+"'}]"))
		steps := set.Steps(diag(diagnose.Quiet, diagnose.Likely, "group g"))
		step := steps[slices.IndexFunc(steps, func(s richtext.Step) bool { return s.ID == "own" })]

		if (step.View.Command == "") != isWithheld || strings.Contains(step.Text, withheldDrop) != isWithheld {
			t.Errorf("%s: the step has the command %q, and says %q", command, step.View.Command, step.Text)
		}
	}
}

func TestChangingStepsShowTheirFigures(t *testing.T) {
	count := diagnose.FactCount
	partition := []diagnose.Fact{txt("topic", "t"), txt("partition", "t-0"), count("number", 0)}
	for _, c := range []struct {
		class      diagnose.Class
		facts      []diagnose.Fact
		step, says string
	}{
		{diagnose.OpenTransaction, []diagnose.Fact{txt("hangs", "yes"), count("first", 10), count("held", 300)}, "abort-it", "releases up to 300 records"},
		{diagnose.StreamsNotReady, []diagnose.Fact{txt("absent", "t")}, "create-the-topic", "To go back, delete the topic"},
		{diagnose.ShareLockShort, []diagnose.Fact{count("records", 10), count("late_records", 20)}, "smaller-batches", ""},
	} {
		expectStep(t, diag(c.class, diagnose.Likely, "group g", slices.Concat(partition, c.facts)...), c.step, c.says)
	}
}

func TestOnlyABrokerThatHangsIsRestarted(t *testing.T) {
	for recording, says := range map[string]string{"frozen": "It leads 14 partitions", "starved-coordinator": ""} {
		e, err := readEvidence(path.Join(corpusDir, "broker-unresponsive", recording, "evidence.json.gz"))
		if err != nil {
			t.Fatal(err)
		}
		expectStep(t, rules.Classify(e, diagnose.DefaultLimits()), "restart-it", says)
	}
}

// expectStep checks the built-in playbook, and an overlay of it that has no conditions.
func expectStep(t *testing.T, d diagnose.Diagnosis, id, says string) {
	t.Helper()
	builtIn := defaultSet(t)
	unguarded := regexp.MustCompile(`(?m)^ +when: .*\n`).ReplaceAll(builtIn.Source(d.Primary().Class), nil)
	overlay, err := Load(fstest.MapFS{"own.yaml": {Data: unguarded}})
	if err != nil {
		t.Fatal(err)
	}

	expectStepIn(t, "built-in", builtIn, d, id, says)
	expectStepIn(t, "overlay", overlay, d, id, says)
}

func expectStepIn(t *testing.T, name string, set *Set, d diagnose.Diagnosis, id, says string) {
	t.Helper()
	steps := set.Steps(d)
	i := slices.IndexFunc(steps, func(s richtext.Step) bool { return s.ID == id })
	if offered := i >= 0; offered != (says != "") {
		t.Errorf("%s: %s offered = %t", name, id, offered)
	} else if offered {
		card, _ := wording.DescribeStep(steps[i].View)
		if !strings.Contains(steps[i].Text, says) || !strings.Contains(card.String(), steps[i].View.Note.String()) {
			t.Errorf("%s: want %q; the step says %q, the card %q", name, says, steps[i].Text, card)
		}
	}
}

func TestResetNamesOnlyPartitionsOutOfRange(t *testing.T) {
	e, err := readEvidence(path.Join(corpusDir, "offset-out-of-range/live-below-start/evidence.json.gz"))
	if err != nil {
		t.Fatal(err)
	}
	p := &e.Groups[0].Progress
	healthy, below := p.Partitions[0], p.Partitions[0]
	healthy.Partition, healthy.Committed, below.Partition = 1, healthy.End, 2
	p.Partitions = append(p.Partitions, healthy, below)
	step, _ := defaultSet(t).Next(rules.Classify(e, diagnose.DefaultLimits()), nil)
	if !strings.Contains(step.View.Command, "--topic ingest:'0,2' ") {
		t.Errorf("command: %s", step.View.Command)
	}
	if h := findHazard(diagnose.OffsetOutOfRange, "--topic t --reset-offsets --to-earliest"); !strings.Contains(h.undo, "every partition") {
		t.Errorf("an overlay's reset of a whole topic says %q", h.undo)
	}
}

func TestRaiseNeverLowers(t *testing.T) {
	const book = `class: poll-interval
steps:
  - {id: set, title: %s it, safety: change-broker, command: kafka-configs.sh --alter --add-config consumer.session.timeout.ms=45000}
`
	for _, c := range []struct {
		verb    string
		overlay bool
		// present is in seconds, 0 for unknown.
		present float64
		printed bool
		says    string
	}{
		{"Set", false, 10, true, "To go back, set consumer.session.timeout.ms=10000."},
		{"Set", false, 60, false, "consumer.session.timeout.ms=60000 is high enough"},
		{"Set", false, 0, false, "the present value is unknown"},
		{"Raise", true, 60, false, "is high enough"},
		{"Set", true, 60, true, "To go back, set consumer.session.timeout.ms=60000."},
		{"Raise", true, 0, true, "--describe"},
	} {
		set, err := Load(fstest.MapFS{"own.yaml": {Data: fmt.Appendf(nil, book, c.verb)}})
		if err != nil {
			t.Fatal(err)
		}
		set.byClass.get(diagnose.PollInterval).steps[0].isOwn = c.overlay
		var facts []diagnose.Fact
		if c.present > 0 {
			facts = append(facts, diagnose.Fact{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Number: c.present})
		}
		step, _ := set.Next(diag(diagnose.PollInterval, diagnose.Likely, "group g", facts...), nil)
		if (step.View.Command != "") != c.printed || !strings.Contains(step.Text, c.says) {
			t.Errorf("%+v: command %q, text %q", c, step.View.Command, step.Text)
		}
	}
}

func TestQuotaIsRaisedOnlyWhereItIsSet(t *testing.T) {
	const app = "billing-app" // reads 151 kB a second
	quota := func(user, client string, kB float64) diagnose.ClientQuota {
		return diagnose.ClientQuota{User: user, ClientID: client, Key: "consumer_byte_rate", Value: kB * 1000}
	}
	type quotas = []diagnose.ClientQuota
	for name, c := range map[string]struct {
		quotas quotas
		// holder is empty where no quota holds it back, undo where no command is printed.
		holder, undo string
	}{
		"its own":                      {quotas{quota("", "*", 30), quota("", app, 200)}, "client " + app, "To go back, set consumer_byte_rate=200000."},
		"its own, and a user's is low": {quotas{quota("", app, 200), quota("etl", "", 20)}, "client " + app, "consumer_byte_rate=200000"},
		"its own, or a user's":         {quotas{quota("", app, 200), quota("etl", "", 180)}, "client " + app, ""},
		"the default":                  {quotas{quota("", "*", 200)}, "the default client", ""},
		"a user's":                     {quotas{quota("etl", "", 200)}, "user etl", ""},
		"the default user's overrides": {quotas{quota("", app, 9000), quota("*", "", 200)}, "the default user", ""},
		"its own overrides":            {quotas{quota("", "*", 200), quota("", app, 9000)}, "", ""},
		"its own is overridden":        {quotas{quota("", app, 200), quota("*", "*", 9000)}, "", ""},
		"a pair overrides the user's":  {quotas{quota("etl", "", 200), quota("etl", app, 9000)}, "", ""},
		"it reads far more":            {quotas{quota("", app, 30)}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			e, err := readEvidence(path.Join(corpusDir, "throttled-client/near-quota-of-another-user/evidence.json.gz"))
			if err != nil {
				t.Fatal(err)
			}
			e.Groups[0].Progress.Quotas = c.quotas
			d := rules.Classify(e, diagnose.DefaultLimits())
			if holder, _ := d.Primary().Fact("holder"); holder.Text != c.holder {
				t.Fatalf("%s: %s", d.Primary().Class, d.Primary().Summary)
			}
			expectStep(t, d, "raise-the-quota", c.undo)
		})
	}
}

func TestOffsetPastTheEndIsRewoundOnlyOnANewTopic(t *testing.T) {
	const findsTheCut = "Kafka doesn't show where the log was cut"
	type partition = diagnose.PartitionProgress
	for name, c := range map[string]struct {
		change func(*partition)
		// These are parts of the steps' texts; empty if the step must not be offered.
		earliest, datetime string
	}{
		"first record unknown": {func(*partition) {}, "", findsTheCut},
		"truncated":            {func(p *partition) { p.FirstAt, p.Ends[0].V = p.Still.Add(-time.Hour), 99_000 }, "", findsTheCut},
		"recreated":            {func(p *partition) { p.FirstAt = p.Still.Add(time.Second) }, "reads 100,000 records", ""},
		"timestamps are wrong": {func(p *partition) { p.FirstAt, p.Misdated = p.Still.Add(time.Hour), true }, "", findsTheCut},
	} {
		t.Run(name, func(t *testing.T) {
			e, err := readEvidence(path.Join(corpusDir, "offset-out-of-range/past-end/evidence.json.gz"))
			if err != nil {
				t.Fatal(err)
			}
			c.change(&e.Groups[0].Progress.Partitions[0])
			d := rules.Classify(e, diagnose.DefaultLimits())
			expectStep(t, d, "start-at-the-beginning", c.earliest)
			expectStep(t, d, "resume-where-it-stopped", c.datetime)
			step, _ := defaultSet(t).Next(d, []string{"see-whether-it-reads"})
			if c.datetime != "" && step.View.Command != "" {
				t.Errorf("command: %s", step.View.Command)
			}
		})
	}
}
