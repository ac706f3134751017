package lookup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers about brokers, their disks, and settings.

// listLiveBrokers returns those that the cluster lists. Metrics may know more.
func (r reader) listLiveBrokers() []diagnose.Broker {
	return richtext.Without(r.Brokers, func(b diagnose.Broker) bool { return b.Leading == nil })
}

// listMissingBrokers returns those that the cluster doesn't list, and those that don't answer the bot.
func (r reader) listMissingBrokers() (down, silent []int32) {
	for _, broker := range r.Basics.Absent {
		down = append(down, broker.ID)
	}
	for _, broker := range r.Basics.Silent {
		silent = append(silent, broker.ID)
	}

	return down, silent
}

// describeMissingBrokers is empty where none is.
func (r reader) describeMissingBrokers() string {
	down, silent := r.listMissingBrokers()

	return say.Join(
		when(len(down) > 0, say.Upper(nameIDs("broker", down))+say.Fitting(len(down), " is down.", " are down.")),
		when(len(silent) > 0, say.Upper(nameIDs("broker", silent))+say.Fitting(len(silent), " doesn't", " don't")+" answer me."),
	)
}

// listBrokers tells of the brokers, the controller and the version, and begins with the part that was asked for.
func (r reader) listBrokers() reply {
	var lines, leading []string
	for _, broker := range r.listLiveBrokers() {
		leading = append(leading, say.Count(*broker.Leading))
		lines = append(lines, fmt.Sprint("broker ", broker.ID, ": ")+dotted(
			clean(broker.Host),
			when(broker.Rack != "", "rack "+clean(broker.Rack)),
			"leads "+say.Plural(*broker.Leading, "partition", "partitions"),
		))
	}

	brokers := say.Join(
		"The cluster lists "+say.Plural(len(lines), "broker", "brokers")+".",
		cmp.Or(r.describeMissingBrokers(), "None is down."),
	)
	controller := r.describeController()
	version := "The brokers' API points to Kafka " + cmp.Or(r.Cluster.Version, "of a version that I can't tell") + "."

	sentences := []string{brokers, controller, version}
	switch r.Kind {
	case question.Controller:
		sentences = []string{controller, brokers, version}
	case question.Version:
		sentences = []string{version, brokers, controller}
	case question.Leaders:
		sentences = []string{"The brokers lead " + say.List(leading) + " partitions", brokers}
	default:
	}

	return reply{title: sentences[0], sentences: sentences[1:], lists: []list{{"Brokers", lines}}}
}

func (r reader) describeController() string {
	controllers := r.Basics.Controllers

	switch {
	case !controllers.OK():
		return say.Join("I can't see the active controller.", explainReading(controllers.Reading))
	case controllers.Leader < 0:
		return "There is no active controller."
	case !controllers.Quorum:
		return fmt.Sprintf("Broker %d is the controller, with ZooKeeper.", controllers.Leader)
	}

	return fmt.Sprintf("Node %d is the active controller, with KRaft. %d of %s up with it.",
		controllers.Leader, len(r.listCurrentVoters()), say.Plural(len(controllers.Voters), "voter keeps", "voters keep"))
}

// describeStarts says when brokers last started, and whether that was in the time that is asked about.
func (r reader) describeStarts() reply {
	const staleAfter = 5 * time.Minute

	var lines []string
	var latest *facts.Broker

	for _, listed := range r.Brokers {
		if r.Target.Broker != nil && listed.ID != *r.Target.Broker {
			continue
		}

		broker := r.facts.Broker(listed.ID)
		if broker == nil || broker.Start.IsZero() || broker.Estimated || r.At.Sub(broker.Scrapes.Last()) > staleAfter {
			return reply{
				title:     fmt.Sprintf("I can't tell whether broker %d restarted: I have no current metric of its start time", listed.ID),
				sentences: []string{r.describeMissingBrokers()},
				outcome:   Unseen,
			}
		}

		lines = append(lines, fmt.Sprintf("broker %d: %s ago", broker.ID, say.Ago(r.At.Sub(broker.Start))))
		if latest == nil || broker.Start.After(latest.Start) {
			latest = broker
		}
	}

	if latest == nil {
		return cantRead("the start time of "+r.subject(), r.TargetReading)
	}

	started := "last started " + say.Ago(r.At.Sub(latest.Start)) + " ago"
	answer := reply{title: fmt.Sprintf("Broker %d %s", latest.ID, started), sentences: []string{r.describeMissingBrokers()}}

	switch {
	case r.From.IsZero():
	case latest.Start.After(r.From):
		answer.title = fmt.Sprintf("Broker %d restarted in that span: it %s", latest.ID, started)
	default:
		answer.title = fmt.Sprintf("Broker %d didn't restart in that span: it %s", latest.ID, started)
	}

	if len(lines) > 1 {
		answer.sentences = append(answer.sentences, "No other broker started later.")
		answer.lists = []list{{"Last started", lines}}
	}

	return answer
}

func (r reader) listDisks() reply {
	disks := richtext.Without(r.Basics.Disks, func(d diagnose.Disk) bool { return r.Target.Broker != nil && d.Broker != *r.Target.Broker })
	whose := cmp.Or(when(r.Target.Broker != nil, "the disks of "+r.subject()), "the disks")

	if len(disks) == 0 {
		answer := cantRead(whose, r.Basics.DisksReading)
		answer.sentences = append(answer.sentences, r.describeMissingBrokers())
		return answer
	}

	slices.SortStableFunc(disks, func(a, b diagnose.Disk) int { return cmp.Compare(usedShare(b), usedShare(a)) })

	var lines []string
	for _, disk := range disks {
		lines = append(lines, fmt.Sprintf("broker %d, %s: %s", disk.Broker, richtext.Clean(disk.Dir, maxLine/2), describeDisk(disk)))
	}

	answer := reply{
		title:     fmt.Sprintf("The fullest disk, of broker %d, is %s", disks[0].Broker, describeDisk(disks[0])),
		sentences: []string{explainReading(r.Basics.DisksReading)},
		lists:     []list{{"Disks", lines}},
	}

	if r.Target.Broker == nil {
		answer.sentences = append(answer.sentences, r.describeMissingBrokers())
	}

	switch worst := disks[0]; {
	case worst.Failed:
		answer.title = fmt.Sprintf("A disk of broker %d has failed", worst.Broker)
	case worst.Total <= 0:
		answer.title = "I can't tell how full " + whose + " are: brokers say that from Kafka 3.3 on"
		answer.outcome = Unseen
	}

	return answer
}

// usedShare puts a failed disk before a full one, and one of unknown size last.
func usedShare(disk diagnose.Disk) float64 {
	switch {
	case disk.Failed:
		return 2
	case disk.Total <= 0 || disk.Usable < 0:
		return -1
	}

	return 1 - float64(disk.Usable)/float64(disk.Total)
}

func describeDisk(disk diagnose.Disk) string {
	switch share := usedShare(disk); {
	case disk.Failed:
		return "failed"
	case share < 0:
		return "of unknown size"
	default:
		return fmt.Sprintf("%s full, with %s of %s free", say.Percent(share), say.Bytes(float64(disk.Usable)), say.Bytes(float64(disk.Total)))
	}
}

// groupSettings are those that Kafka shows of a group's consumers, with the question that tells them.
var groupSettings = map[string]question.Kind{
	"session.timeout.ms": question.Timeouts, "max.poll.interval.ms": question.Timeouts, diagnose.AnyTimeout: question.Timeouts,
	"group.protocol": question.Protocol, "partition.assignment.strategy": question.Protocol, "group.instance.id": question.Members,
}

// describeSetting gives a setting's value for the target, and what it does.
func (r reader) describeSetting() reply {
	name := r.Remedy.Setting
	values := r.findBrokerValues(name)
	if setting, isKnown := r.Overview.Settings[name]; isKnown {
		values = []string{describeValue(name, setting.Value) + " for " + r.subject()}
	}

	if len(values) > 0 {
		return reply{title: clean(name) + " is " + say.List(values), sentences: []string{kafkaconfig.Meaning(name)}}
	}

	why := "Clients don't tell Kafka most of their settings, and of the brokers' I read only a few. For a topic's setting, name the topic."
	if r.Target.Topic != "" && !r.Overview.SettingsReading.OK() {
		why = explainReading(r.Overview.SettingsReading)
	}

	return reply{title: "I can't see " + clean(name) + " of " + r.subject(), sentences: []string{why, kafkaconfig.Meaning(name)}, outcome: Unseen}
}

// describeValue adds to many milliseconds how long that is.
func describeValue(name, value string) string {
	if span, err := time.ParseDuration(value + "ms"); err == nil && strings.HasSuffix(name, ".ms") && span >= time.Minute {
		return value + " (" + say.WholeSpan(span) + ")"
	}
	return clean(value)
}

// findBrokerValues lists a setting's values, each with the brokers that have it.
func (r reader) findBrokerValues(name string) (values []string) {
	brokers := map[string][]int32{}
	for _, broker := range r.listLiveBrokers() {
		setting := broker.Settings[name]
		if name == "max.incremental.fetch.session.cache.slots" {
			setting = broker.Slots
		}

		if setting.OK() && (r.Target.Broker == nil || *r.Target.Broker == broker.ID) {
			brokers[setting.Value] = append(brokers[setting.Value], broker.ID)
		}
	}

	for _, value := range slices.Sorted(maps.Keys(brokers)) {
		values = append(values, clean(value)+" on "+nameIDs("broker", brokers[value]))
	}

	return values
}
