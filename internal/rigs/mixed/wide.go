package mixed

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// wideForms are faults of a group with two topics and two consumers, where a card can mix up
// partitions. They are played only when --forms names them.
func wideForms() []form {
	var out []form
	for _, f := range slices.Concat(outages(), lesserFaults()) {
		libraries := []stage.Library{stage.Franz}
		switch f.name {
		case "stuck", "hang", "crash-loop", "hot", "quota", "reset":
		case "retention":
			f.prepare = keepOtherTopicLonger
		case "offset-gone":
			libraries, f.prepare = f.libraries, startBothAtZero
		case "open-transaction":
			libraries, f.play = f.libraries, func(a *app) { a.writeTransaction(false, 0, 2) }
		default:
			continue
		}
		f.name, f.wide, f.libraries = "wide-"+f.name, true, libraries
		out = append(out, f)
	}
	return append(out, form{name: "wide-markers", wide: true, libraries: []stage.Library{stage.Franz, stage.Librdkafka}, play: endWithThreeMarkers})
}

// keepOtherTopicLonger makes one topic lose records while the other is about to.
func keepOtherTopicLonger(a *app) {
	_, err := a.stage.Admin.AlterTopicConfigs(a.ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: new("480000")}}, a.otherTopic())
	a.check("setting a retention", err)
	a.startMembers()
}

func startBothAtZero(a *app) {
	a.commitOffsets(a.otherTopic(), 0)
	startAtZero(a)
}

// endWithThreeMarkers overlaps three transactions, as the threads of a Streams application do.
func endWithThreeMarkers(a *app) {
	a.setRate(0, a.allPartitions()...)
	a.sleep(8)
	var commits []func()
	for _, id := range []string{"1", "2", "3"} {
		commits = append(commits, a.beginTransaction(id, a.allPartitions()...))
	}
	for _, commit := range commits {
		commit()
	}
}
