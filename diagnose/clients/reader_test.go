package clients

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestRecognise(t *testing.T) {
	joined := func(id string, clients ...string) diagnose.Group {
		g := diagnose.Group{ID: id, ProtocolType: "consumer", Snapshots: make([]diagnose.GroupSnapshot, 1)}
		for _, c := range clients {
			g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ClientID: c})
		}
		return g
	}
	commits := func(pause int) diagnose.Group {
		return diagnose.Group{Progress: diagnose.Progress{Partitions: []diagnose.PartitionProgress{{PauseSeconds: pause}}}}
	}
	stated := func(g diagnose.Group, k diagnose.ReaderKind) diagnose.Group { g.Kind = k; return g }
	left := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	afterVisit := func(times int) diagnose.Group {
		g := commits(30)
		g.ProtocolType, g.History.Status = "consumer", diagnose.StatusOK
		g.History.Records = []diagnose.GroupRecord{{Members: []diagnose.RecordMember{{ClientID: "console-consumer"}}}, {At: left}}
		for i := -9; i <= times; i++ {
			g.History.Commits = append(g.History.Commits, diagnose.Commit{At: left.Add(time.Duration(i) * 30 * time.Second)})
		}
		return g
	}
	afterEviction := func(times int) diagnose.Group {
		g := afterVisit(times)
		g.History.Records[0].Members[0].ClientID = "rdkafka"
		return g
	}
	fellSilent := func(lag int64, besideMirror bool) diagnose.Group {
		g := commits(30)
		g.Progress.BesideMirror = besideMirror
		p := &g.Progress.Partitions[0]
		p.Topic, p.End, p.Committed, p.Still = "db.orders", 90, 90-lag, left
		p.Ends = []diagnose.Sample{{T: left, V: 90}, {T: left.Add(time.Minute), V: 90}}
		return g
	}
	for name, tc := range map[string]struct {
		group diagnose.Group
		want  diagnose.Reader
	}{
		"plain":                     {joined("orders", "rdkafka"), diagnose.Reader{}},
		"a sink by its clients":     {joined("any", "connector-consumer-s3-1-0"), diagnose.Reader{Kind: diagnose.ReaderSink, Name: "s3-1", Sure: true}},
		"a sink beside a visitor":   {joined("any", "rdkafka", "connector-consumer-s3-0", "console-consumer"), diagnose.Reader{Kind: diagnose.ReaderSink, Name: "s3", Sure: true}},
		"a sink by its name":        {joined("connect-s3"), diagnose.Reader{Kind: diagnose.ReaderSink, Name: "s3"}},
		"a sure sign beats a name":  {joined("connect-s3", "a-StreamThread-1-consumer"), diagnose.Reader{Kind: diagnose.ReaderStreams, Sure: true}},
		"Connect's workers":         {diagnose.Group{ID: "connect-cluster", ProtocolType: "connect"}, diagnose.Reader{}},
		"a streams group":           {diagnose.Group{Protocol: "streams"}, diagnose.Reader{Kind: diagnose.ReaderStreams, Sure: true, OwnProtocol: true}},
		"a visitor in a service":    {joined("orders", "rdkafka", "console-consumer"), diagnose.Reader{}},
		"commits without members":   {commits(30), diagnose.Reader{Kind: diagnose.ReaderJob}},
		"offsets set by a tool":     {commits(0), diagnose.Reader{}},
		"stated against its signs":  {stated(commits(30), diagnose.ReaderMirror), diagnose.Reader{Kind: diagnose.ReaderMirror, Sure: true}},
		"commits outlive a member":  {afterVisit(5), diagnose.Reader{Kind: diagnose.ReaderJob}},
		"the rest of a batch":       {afterEviction(15), diagnose.Reader{}},
		"a job after a service":     {afterEviction(21), diagnose.Reader{Kind: diagnose.ReaderJob}},
		"resets after a member":     {afterVisit(2), diagnose.Reader{Kind: diagnose.ReaderConsole, Sure: true}},
		"records stop with commits": {fellSilent(20, true), diagnose.Reader{Kind: diagnose.ReaderMirror}},
		"only a marker is left":     {fellSilent(1, true), diagnose.Reader{Kind: diagnose.ReaderJob}},
		"a dot, and no mirror":      {fellSilent(20, false), diagnose.Reader{Kind: diagnose.ReaderJob}},
		"a standby failed over to":  {stated(joined("billing", "rdkafka"), diagnose.ReaderMirror), diagnose.Reader{}},
		"stated to be plain":        {stated(joined("connect-four"), diagnose.ReaderConsumer), diagnose.Reader{}},
	} {
		if got := RecognizeReader(&tc.group); got != tc.want {
			t.Errorf("%s: %+v, want %+v", name, got, tc.want)
		}
	}
}

func TestOnlyADelayIsADelay(t *testing.T) {
	for topic, want := range map[string]time.Duration{
		"t-retry-240000": 4 * time.Minute, "t-retry-2": 0, "t-retry": 0, "t-retry-99999999999": 0, "t-retry-5000-x": 0,
		"t-retry-16000-0": 16 * time.Second, "t-retry-16000-224": 16 * time.Second, "t-retry-500-1": 500 * time.Millisecond, "t-retry-5000-1-2": 0,
	} {
		if got := RetryDelay(topic); got != want {
			t.Errorf("%s: %s, want %s", topic, got, want)
		}
	}
}

func TestFindFailureSource(t *testing.T) {
	for topic, want := range map[string]string{
		"t-retry": "t", "t-retry-5000": "t", "t-retry-5000-1": "t", "t-dlt": "t", "t.DLT": "t", "t_dlq": "t", "t-retry-x-dlq": "t-retry-x", "t-retrying": "", "-dlt": "", "t": "",
	} {
		if got, found := FindFailureSource(topic); got != want || found != (want != "") {
			t.Errorf("%s: %q, want %q", topic, got, want)
		}
	}
}
