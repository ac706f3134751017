package rules

import (
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Without the LeaveGroup counter a healthy member that was closed and one that could
// not be reached look alike.
func TestUnreachableNeedsTheLeaveCounter(t *testing.T) {
	e := evidencetest.CaseNamed(t, "client-unreachable/near-closed")
	synthetic.NoBrokerMetrics(&e)
	p := Classify(e, diagnose.DefaultLimits()).Primary()
	if p.Class == diagnose.ClientUnreachable || p.Confidence == diagnose.Confirmed {
		t.Errorf("%s (%s): %s, alternatives %v", p.Class, p.Confidence, p.Summary, p.Alternatives)
	}
}

// With a source taken away the truth stays the finding, becomes one of its
// alternatives, or the answer is open: never another cause alone.
func TestLessEvidenceNeverNamesAnotherCauseAlone(t *testing.T) {
	less := []evidencetest.Removal{
		{What: "watcher", From: synthetic.NoWatcher},
		{What: "offsets topic", From: func(e *diagnose.Evidence) {
			if len(e.Groups) > 0 {
				synthetic.NoOffsets(e)
			}
		}},
		{What: "Prometheus", From: func(e *diagnose.Evidence) {
			e.Metrics, e.Brokers = diagnose.MetricsSource{Reading: evidencetest.Skipped}, nil
			e.Clients, e.ClientsReading = nil, evidencetest.Skipped
		}},
		{What: "Kafka", From: func(e *diagnose.Evidence) {
			e.Groups, e.GroupsReading, e.Cluster = nil, evidencetest.Skipped, diagnose.Cluster{Reading: evidencetest.Skipped}
		}},
		{What: "earlier looks", From: func(e *diagnose.Evidence) {
			synthetic.NoWatcher(e)
			for i := range e.Groups {
				g := &e.Groups[i]
				if n := len(g.Snapshots); n > 0 {
					g.Snapshots = g.Snapshots[n-1:]
					g.Snapshots[0].At = g.Snapshots[0].Until
				}
			}
		}},
	}
	// Without looks and without Heartbeat 27 a stuck leader leaves no trace but
	// its drop; a KIP-848 member that was removed is one that was fenced.
	traceless := []string{"sick-leader/no-heartbeat-27 without earlier looks", "removed-by-admin/*-848-* without Prometheus"}
	for _, c := range evidencetest.Corpus(t) {
		lossClass := slices.ContainsFunc(groups.Rules(nil), func(r facts.Rule) bool { return r.Class == c.Class })
		if c.Near || !lossClass {
			continue
		}
		for _, r := range less {
			e := evidencetest.Clone(c.Ev)
			r.From(&e)
			p := Classify(e, diagnose.DefaultLimits()).Primary()
			// That nobody reads the group is true, and says nothing of the cause.
			named := p.Class == c.Class || p.Class == diagnose.GroupWithoutMembers || slices.ContainsFunc(p.Alternatives, func(a diagnose.Alternative) bool { return a.Class == c.Class })
			if name := c.Name + " without " + r.What; !named && p.Confidence != diagnose.Open && !slices.ContainsFunc(traceless, func(p string) bool { ok, err := path.Match(p, name); return err == nil && ok }) {
				t.Errorf("%s: %s (%s), and %s is not even an alternative", name, p.Class, p.Confidence, c.Class)
			}
		}
	}
}

// A group that began in the window and that nobody knew before is new, or its state
// was lost: everything else may be normal, but it is not confirmed.
func TestGroupThatNobodyKnewIsNotConfirmedQuiet(t *testing.T) {
	commitsAt := func(offset int64) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) {
			h := &e.Groups[0].History
			first := map[diagnose.TopicPartition]bool{}
			for j, c := range h.Commits {
				if !first[c.TopicPartition] {
					h.Commits[j].Offset = offset
				}
				first[c.TopicPartition] = true
			}
		}
	}
	for _, tc := range []struct {
		name   string
		change func(*diagnose.Evidence)
		want   diagnose.Confidence
	}{
		{"watched before it began", func(*diagnose.Evidence) {}, diagnose.Confirmed},
		{"nobody had looked", synthetic.NoWatcher, diagnose.Likely},
		{"the record without members that 4.x writes first", func(e *diagnose.Evidence) {
			synthetic.NoWatcher(e)
			h := &e.Groups[0].History
			h.Records = slices.Insert(h.Records, 0, diagnose.GroupRecord{At: h.Records[0].At.Add(-time.Second)})
		}, diagnose.Likely},
		{"its first commits are at 0", func(e *diagnose.Evidence) { synthetic.NoWatcher(e); commitsAt(0)(e) }, diagnose.Confirmed},
		{"one of its first commits is not", func(e *diagnose.Evidence) {
			synthetic.NoWatcher(e)
			commitsAt(0)(e)
			e.Groups[0].History.Commits[0].Offset = 55
		}, diagnose.Likely},
	} {
		e := evidencetest.CaseNamed(t, "group-metadata-lost/near-new-group")
		tc.change(&e)
		p := Classify(e, diagnose.DefaultLimits()).Primary()
		named := slices.ContainsFunc(p.Alternatives, func(a diagnose.Alternative) bool { return a.Class == diagnose.GroupMetadataLost })
		said := strings.Contains(strings.Join(p.Missing, "; "), "whether it had members before")
		if p.Class != diagnose.Quiet || p.Confidence != tc.want || named != (tc.want == diagnose.Likely) || said != named || named != (p.Decides != "") {
			t.Errorf("%s: %s (%s), alternatives %v, missing %v, decides %q", tc.name, p.Class, p.Confidence, p.Alternatives, p.Missing, p.Decides)
		}
		if allClear := p.Urgency == diagnose.NothingToDo; allClear == named || strings.Contains(p.Headline, "if it is new") != named {
			t.Errorf("%s: the card says %q (%s)", tc.name, p.Headline, p.Urgency)
		}
	}
}

// Members that call a broker which does not hold their group are told so from 4.0 on. Right
// before a group's first record that means that its state was lost.
func TestGroupThatItsMembersMissed(t *testing.T) {
	e := evidencetest.CaseNamed(t, "group-metadata-lost/near-new-group")
	synthetic.NoWatcher(&e)
	i := slices.IndexFunc(e.Brokers, func(b diagnose.Broker) bool { return b.ID == e.Groups[0].Coordinator })
	first := e.Groups[0].History.Records[0].At
	refused := func(n float64) diagnose.Metric {
		s := diagnose.Series{Labels: map[string]string{"instance": "b"}}
		for at := e.At.Add(-15 * time.Minute); !at.After(e.At); at = at.Add(15 * time.Second) {
			x := diagnose.Sample{T: at}
			if at.After(first.Add(-20 * time.Second)) {
				x.V = n
			}
			s.Samples = append(s.Samples, x)
		}
		return diagnose.Metric{Reading: synthetic.Ok("prometheus"), Series: []diagnose.Series{s}}
	}
	for n, want := range map[float64]diagnose.Class{0: diagnose.Quiet, 3: diagnose.GroupMetadataLost} {
		e.Brokers[i].Signals[diagnose.SignalCommit69] = refused(n)
		if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Class != want || p.Confidence == diagnose.Confirmed {
			t.Errorf("%v calls refused: %s (%s), want %s: %s", n, p.Class, p.Confidence, want, p.Summary)
		}
	}
}

// The coordinator may list a KIP-848 group that it has forgotten as an empty classic one.
func TestLostGroupKeepsItsProtocol(t *testing.T) {
	e := evidencetest.CaseNamed(t, "group-metadata-lost/kip848-gone")
	g := &e.Groups[0]
	g.Protocol = "classic"
	last := &g.Snapshots[len(g.Snapshots)-1]
	last.State, last.Epoch, last.Members = "Empty", -1, nil
	p := Classify(e, diagnose.DefaultLimits()).Primary()
	if protocol, _ := p.Fact("protocol"); p.Class != diagnose.GroupMetadataLost || protocol.Text != "consumer" || !strings.Contains(p.Summary, "stopped for good") {
		t.Errorf("%s, protocol %q: %s", p.Class, protocol.Text, p.Summary)
	}
}

// A group of a thousand members that is restarted whole is no quiet group.
func TestALargeGroupIsJudged(t *testing.T) {
	sample.SkipLong(t)
	if Classify(synthetic.LargeGroup(), diagnose.DefaultLimits()).Primary().Class == diagnose.Quiet {
		t.Error("a thousand members were replaced, and the answer is quiet")
	}
}

func BenchmarkClassifyLargeGroup(b *testing.B) {
	e := synthetic.LargeGroup()
	for b.Loop() {
		Classify(e, diagnose.DefaultLimits())
	}
}

// A group that is shut down whole is no trouble of its coordinator, and does not
// hide what happened to it before. The errors 25 are another group's, later.
func TestShutDownAfterALoss(t *testing.T) {
	x := synthetic.Stalled()
	x.Turns = append(x.Turns, synthetic.Turn{Start: synthetic.Ago(synthetic.Lasting(60)), At: synthetic.Ago(synthetic.Lasting(60))})
	x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalOffsetCommit25: {{At: synthetic.Ago(synthetic.Lasting(110)), N: 3}}, diagnose.SignalLeaveRequests: {{At: synthetic.Ago(synthetic.Lasting(60)), N: 2}}, diagnose.SignalHeartbeat25: {{At: synthetic.Ago(synthetic.Lasting(2)), N: 4}}}
	x.Change = synthetic.NoWatcher
	d := Classify(x.Evidence(), diagnose.DefaultLimits())
	var got []string
	for _, f := range d.Findings {
		got = append(got, string(f.Class))
	}
	if s := strings.Join(got, " "); s != "session-timeout rolling-deploy" {
		t.Errorf("found %s: %s", s, d.Primary().Summary)
	}
}

// Who keeps up shows the producers' pace. The lab's clients take a few milliseconds
// for a record (the one that took over in run bg2i moved three partitions from 25 to
// 62 within a commit interval of 0.5 s), and its producers bring one every 83 ms: no
// run of them may say that a record takes long, nor bound a batch by that.
func TestTheLabsPaceIsNotItsProducers(t *testing.T) {
	sample.SkipLong(t)
	const took = 4500 * time.Microsecond
	for _, class := range []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.RebalanceTimeout, diagnose.SessionTimeout, diagnose.ProcessReplaced, diagnose.RollingDeploy} {
		for _, c := range evidencetest.RecordedRuns(t, class) {
			for _, f := range Classify(c.Ev, diagnose.DefaultLimits()).Findings {
				for _, x := range f.Facts {
					if x.Name == "per_record_seconds" && x.Number > 3*took.Seconds() {
						t.Errorf("%s: a record takes %.3f s, want at most %v: %s", c.Name, x.Number, 3*took, f.Summary)
					}
				}
			}
		}
	}
}

// Each storm of the lab is named for what the lab did, by what changed in most of
// its rebalances.
func TestStormsOfTheLabNameTheirCause(t *testing.T) {
	for _, c := range evidencetest.RecordedRuns(t, diagnose.RebalanceStorm) {
		p := Classify(c.Ev, diagnose.DefaultLimits()).Primary()
		how := c.Parameters["how"]
		if p.Class != diagnose.RebalanceStorm {
			t.Errorf("%s: %s", c.Name, p.Class)
			continue
		}
		for _, f := range p.Facts {
			if f.Name == "changed" && f.Text != how {
				t.Errorf("%s: changed is %s, the lab did %s: %s", c.Name, f.Text, how, p.Summary)
			}
		}
	}
}

// No verdict of the corpus states one of several candidates as what happened.
func TestNoCardDecidesWhatIsOpen(t *testing.T) {
	n := 0
	for _, c := range evidencetest.Corpus(t) {
		for _, f := range Classify(c.Ev, diagnose.DefaultLimits()).Findings {
			if !f.Class.Decides() || !slices.ContainsFunc(f.Alternatives, func(a diagnose.Alternative) bool { return a.Class.Decides() }) {
				continue
			}
			n++
			open := []string{"Either ", "froze or died", "It restarted, or it was evicted", "It may be ", "may be waiting for", "slow, hung or retrying", "looks the same", "could also have been", "I can't see whether ", "I can't tell whether "}
			if f.Rivals == "" && !strings.Contains(f.Headline, "I can't tell wh") && !slices.ContainsFunc(open, func(s string) bool { return strings.Contains(f.Summary, s) }) {
				t.Errorf("%s (%s): %s. %s", c.Name, f.Class, f.Headline, f.Summary)
			}
		}
	}
	if n < sample.Size(50, 1) {
		t.Errorf("only %d verdicts with something open", n)
	}
}

// What is said aloud about a lost consumer is short: a headline of fourteen words, and two
// sentences of twenty.
func TestCardsOfGroupsAreShort(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		for _, f := range Classify(c.Ev, diagnose.DefaultLimits()).Findings {
			if e, _ := diagnose.Lookup(f.Class); f.Headline == e.Headline || !strings.HasPrefix(f.Subject, "group ") || !f.Class.Decides() {
				continue
			}
			if len(strings.Fields(f.Headline)) > 14 {
				t.Errorf("%s: the headline is long: %s", c.Name, f.Headline)
			}
			for _, s := range strings.Split(f.Summary, ". ") {
				if len(strings.Fields(s)) > 20 {
					t.Errorf("%s: a long sentence: %s", c.Name, s)
				}
			}
		}
	}
}

// A deploy is over when the new version commits, and not when its consumers are there.
func TestADeployThatCommitsNothingIsNotOver(t *testing.T) {
	e := evidencetest.Clone(evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, evidencetest.Path("corpus", "rolling-deploy", "busy"))).Ev)
	g := &e.Groups[0]
	deployed := e.At.Add(-90 * time.Second)
	g.History.Commits = slices.DeleteFunc(g.History.Commits, func(c diagnose.Commit) bool { return c.At.After(deployed) })
	for i := range g.Progress.Partitions {
		p := &g.Progress.Partitions[i]
		p.Still, p.CommitAt, p.Oldest, p.Committed, p.Commits = deployed, deployed, deployed, p.Committed/2, nil
	}
	if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Urgency == diagnose.NothingToDo {
		t.Errorf("%s: %s", p.Urgency, p.Headline)
	}
}
