package mixed

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// form is one way for a group to behave, with the answers that are right for it.
type form struct {
	name      string
	libraries []stage.Library
	// members and rate are drawn where they are zero.
	members int
	rate    float64
	// period is the longest that is drawn. commits is the library's own interval, if it is long.
	period, commits stage.Seconds
	timestamps      stage.Timestamps
	needsTimestamps bool // the fault can't be played with odd timestamps
	otherTopic      bool
	wide            bool // two consumers read both topics, of three partitions each
	askTopic        bool // questions name the topic, not the group
	startsAtFault   bool // it has no consumer before
	topicConfig     map[string]*string
	settings        settings

	// lasts is the least time until a channel's fault is mended; 0: it never is.
	lasts stage.Seconds

	trigger    stage.Trigger
	heartbeats bool // go on while SyncGroup is held back

	// prepare runs before the draw's clock and the server start; nil starts the members.
	prepare func(*app)
	// leadIn runs from the start of the draw, where the script of a fault needs a past.
	leadIn func(*app)
	// play runs from the start of the draw, or from the moment of the fault.
	play func(*app)

	// deadline is the time from the fault to the first answer that counts; 0 is a healthy form.
	// In a channel it ends with the eviction or the group's patience, whichever is first.
	deadline stage.Seconds
	outage   bool
	// accepted are the right causes. Of a healthy group they are true, and no reason for an alarm.
	accepted []diagnose.Class
	// proofs must hold. Trouble in the logs beyond logged and tolerated casts doubt on the group.
	proofs            []proof
	logged, tolerated []event
}

// settings are the departures from a library's defaults that make a form.
type settings struct {
	ownProcess  bool          // for the first member and its successors, which crash or get signals
	pods        bool          // every member has a process of its own
	proxied     bool          // the first member connects through a proxy; not kafkajs
	bootstrap   string        // of that proxy
	properties  string        // further KEY=VALUE, separated by spaces; Java, Spring and librdkafka
	offsetReset string        // librdkafka only
	session     stage.Seconds // not franz-go or kafkajs
	pollRecords int           // Java, Spring, kafka-python and aiokafka
	syncDelay   time.Duration // of that proxy
	rareCommits bool          // franz-go only: once a period
	clientID    bool          // franz-go only: the group's name, for a quota
}

// warmUp is long enough for a schedule to have shown twice.
func (f form) warmUp(least, period stage.Seconds) stage.Seconds {
	return max(least, 2*max(period, f.commits)+30)
}

func allForms() []form { return slices.Concat(healthyForms(), faults(), wideForms()) }

// FormNames lists the healthy forms, then the faults.
func FormNames() []string {
	var names []string
	for _, f := range allForms() {
		names = append(names, f.name)
	}
	return names
}

func findForm(name string) form {
	all := slices.Concat(allForms(), triggerForms(), loopForms(), reportForms(), secondReportForms(), channelHealthyForms(), channelFaults(), []form{databaseHang()}, listAnsweredForms())
	return all[slices.IndexFunc(all, func(f form) bool { return f.name == name })]
}

// anyConsumer draws franz-go most often, since it needs the least CPU.
var anyConsumer = []stage.Library{stage.Franz, stage.Franz, stage.Franz, stage.Spring, stage.Librdkafka, stage.KafkaJS}

// Default commit intervals: commit.interval.ms and offset.flush.interval.ms.
const streamsCommits, connectCommits stage.Seconds = 30, 60
