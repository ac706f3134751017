package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestAlertIsAnsweredOnItsSubject(t *testing.T) {
	const disk = "kubelet_volume_stats_available_bytes < 1e9"
	down := synthetic.Whole(func(b *diagnose.Basics) { synthetic.BrokerAway(b, 5*time.Minute) })
	low := synthetic.Whole(func(b *diagnose.Basics) { b.Disks[2].Usable = b.Disks[2].Total * 12 / 100 })
	for _, c := range []struct {
		evidence   diagnose.Evidence
		broker     int32
		expression string
		want       diagnose.Class
	}{
		{down, 3, "up == 0", diagnose.BrokerDown},
		{down, 1, "up == 0", diagnose.UnexplainedAlert},
		{down, 1, "kafka_controller_kafkacontroller_fencedbrokercount > 0", diagnose.BrokerDown},
		{down, 3, `kube_pod_container_status_last_terminated_reason{reason="OOMKilled"} == 1`, diagnose.BrokerDown},
		{down, 3, "site:unheard_of > 0", diagnose.BrokerDown},
		{down, 1, "kafka_connect_worker_connector_failed_task_count > 0", diagnose.UnexplainedAlert},
		{low, 3, disk, diagnose.DiskFull},
		{low, 3, "sum by (instance) (kafka_log_log_size) > 2e8", diagnose.DiskFull},
		{low, 3, "rate(node_disk_write_time_seconds_total[5m]) > 1", diagnose.UnexplainedAlert},
		{down, 3, "node_timex_offset_seconds > 1", diagnose.UnexplainedAlert},
		{low, 1, disk, diagnose.UnexplainedAlert},
		{evidencetest.CaseNamed(t, "isr-flapping/follower"), 1, "kafka_network_requestmetrics_totaltimems > 500", diagnose.ISRFlapping},
		{low, 3, "jvm_threads_deadlocked > 0", diagnose.UnexplainedAlert},
	} {
		e := fireAlert(c.evidence, "Alert", c.expression)
		e.Target.Broker = &c.broker
		if got := Classify(e, diagnose.DefaultLimits()).Primary(); got.Class != c.want {
			t.Errorf("%s on broker %d: %s, want %s", c.expression, c.broker, got.Headline, c.want)
		}
	}
}

func TestAlertWithoutCauseShowsValueAndPeers(t *testing.T) {
	e := fireAlert(synthetic.Whole(func(*diagnose.Basics) {}), "TopicTooBig", "")
	e.Alert = diagnose.Alert{Expression: "kafka_log_log_size > 50", Comparison: ">", Threshold: new(50.0), Value: new(90.0), ActiveAt: synthetic.Ago(2 * time.Minute), PeerKind: "topic"}
	for i, v := range []float64{10, 10, 49, 70, 80} {
		e.Alert.History = append(e.Alert.History, diagnose.Sample{T: synthetic.Ago(time.Duration(5-i) * time.Minute), V: v})
	}
	for want, peers := range map[string][]diagnose.AlertPeer{
		"Topic c stands out: 90, against 8 to 9 elsewhere.": {{Name: "a", Value: 8}, {Name: "b", Value: 9}, {Name: "c", Value: 90, Alerted: true}},
		"Topic c is like the other topics (95).":            {{Name: "a", Value: 95}, {Name: "c", Value: 90, Alerted: true}},
		"No topic stands out (44 to 46 each).":              {{Name: "a", Value: 44}, {Name: "b", Value: 46}},
	} {
		e.Alert.Peers = peers
		d := Classify(e, diagnose.DefaultLimits())
		if got := d.Primary().Summary; !strings.HasPrefix(got, "The alert's value is 90, and was 10 before ") || !strings.Contains(got, want) {
			t.Errorf("%s\nwant %s", got, want)
		}
		if c := Chart(e, d, diagnose.DefaultLimits()); c == nil || !slices.Equal(c.Values, []float64{10, 10, 49, 70, 80, 90}) || *c.Limit != 50 {
			t.Errorf("chart %+v", c)
		}
	}
}

// A rule that predicts days ahead fires while the disk has room.
func TestEarlyDiskAlertNamesTheLargestTopic(t *testing.T) {
	e := fireAlert(evidencetest.CaseNamed(t, "disk-full/one-topic"), "Alert", "predict_linear(node_filesystem_avail_bytes[6h], 4 * 86400) < 0")
	e.Target.Broker, e.Basics.Disks = new(int32(3)), slices.Clone(e.Basics.Disks)
	for i, d := range e.Basics.Disks {
		e.Basics.Disks[i].Usable, e.Basics.Disks[i].Total = 100*d.Total, 200*d.Total
	}
	got := Classify(e, diagnose.DefaultLimits()).Primary()
	if got.Class != diagnose.UnexplainedAlert || !strings.Contains(got.Summary, "topic orders-lmmq takes 249 MB (retention 7 days)") {
		t.Errorf("%s: %s", got.Class, got.Summary)
	}
}

func TestAlertWithoutCauseShowsWhatChanged(t *testing.T) {
	lead := func(before, after [2]float64) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) {
			e.Brokers = nil
			for i := range before {
				led := []diagnose.Sample{{T: synthetic.Ago(130 * time.Second), V: before[i]}, {T: synthetic.Ago(2 * time.Minute), V: after[i]}, {T: e.At, V: after[i]}}
				e.Brokers = append(e.Brokers, diagnose.Broker{ID: int32(i + 1), Signals: map[diagnose.Signal]diagnose.Metric{
					diagnose.SignalLeaders: {Reading: synthetic.Ok("prometheus"), Series: []diagnose.Series{{Samples: led}}},
				}})
			}
		}
	}
	write := func(total float64) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) {
			e.Alert.Traffic = diagnose.TrafficChange{Topic: "clicks", Before: 1e6, After: 9e6, Total: total}
		}
	}
	// beganAfter delays the alert, which otherwise begins soon after the restart.
	restart := func(beganAfter time.Duration, isDated bool) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) {
			recorded := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, evidencetest.Path("corpus", "restart-burst", "recorded-after")))
			*e = fireAlert(recorded.Ev, "TooManyPartitions", "")
			if isDated {
				e.Alert.ActiveAt = e.Trigger.StartsAt.Add(beganAfter)
			}
		}
	}
	for i, c := range []struct {
		change func(*diagnose.Evidence)
		want   string
	}{
		{lead([2]float64{10, 10}, [2]float64{3, 17}), "7 leaders moved to broker 2"},
		{lead([2]float64{10, 10}, [2]float64{17, 17}), ""}, // a new topic
		{write(2e6), "writes to topic clicks went from"},
		{write(2e9), ""},
		{func(e *diagnose.Evidence) {
			e.Basics.Partitions.Faulty = []diagnose.FaultyPartition{{TopicPartition: diagnose.TopicPartition{Topic: "orders"}, Leader: 1, Replicas: []int32{1, 2}, InSync: []int32{1}, Moving: true}}
		}, "a reassignment of topic orders"},
		{restart(0, true), "broker 3 started at"},
		{restart(8*time.Minute, true), ""},
		{restart(0, false), ""},
	} {
		e := fireAlert(synthetic.Whole(func(*diagnose.Basics) {}), "TooManyPartitions", "")
		e.Alert.ActiveAt = e.Trigger.StartsAt
		c.change(&e)
		summary := Classify(e, diagnose.DefaultLimits()).Primary().Summary
		if _, got, found := strings.Cut(summary, "Just before: "); found != (c.want != "") || !strings.HasPrefix(got, c.want) {
			t.Errorf("%d: %s\nwant %q", i, summary, c.want)
		}
	}
}

func TestGrafanaCouldNotEvaluate(t *testing.T) {
	for name, says := range map[string]string{"DatasourceError": "query failed", "DatasourceNoData": "no data"} {
		e := evidencetest.Clone(evidencetest.CaseNamed(t, "unexplained-alert/host-disk"))
		e.Alert = diagnose.Alert{}
		e.Trigger = &diagnose.Trigger{AlertName: name, StartsAt: e.At, Labels: map[string]string{"alertname": name, "rulename": "Kafka consumer lag"}}
		f := Classify(e, diagnose.DefaultLimits()).Primary()
		if f.Headline != "Grafana couldn't evaluate rule Kafka consumer lag" || !strings.Contains(f.Summary, says) {
			t.Errorf("%s: %s. %s", name, f.Headline, f.Summary)
		}
	}
}
