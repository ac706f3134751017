package lost

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Explain judges the evidence as rules.Classify does, and returns the losses of the groups that were asked about.
func Explain(evidence diagnose.Evidence, limits diagnose.Limits) (losses Losses) {
	evidence = evidence.Sorted()

	if text.LogsOnly(&evidence) {
		log := text.Read(&evidence)
		for _, id := range log.Asked() {
			losses = append(losses, JudgeLog(log, id)...)
		}

		return losses
	}

	cluster := Judge(facts.New(&evidence, limits))
	for _, group := range cluster.GroupsAsked() {
		losses = append(losses, cluster.History(group).Losses...)
	}

	return losses
}

// ListMeasured returns each feature that was seen, as "name: value". It goes by reflection, so that it can lack none.
func (f *Features) ListMeasured(zone *time.Location) []string {
	return listFields("", reflect.ValueOf(*f), zone)
}

func listFields(prefix string, fields reflect.Value, zone *time.Location) (lines []string) {
	for field, value := range fields.Fields() {
		if !field.IsExported() || value.IsZero() {
			continue
		}

		name := prefix + field.Name
		switch feature := value.Interface().(type) {
		case diagnose.RecordMember, diagnose.Citation, []diagnose.Citation, diagnose.PartitionProgress, Row:
		case time.Time:
			lines = append(lines, name+": "+feature.In(zone).Format(time.TimeOnly))
		case Timer:
			lines = append(lines, name+": "+say.Seconds(feature.Duration)+when(!feature.Known, ", assumed"))
		case time.Duration:
			lines = append(lines, name+": "+say.Seconds(feature))
		case diagnose.Answer:
			lines = append(lines, name+": "+cmp.Or(when(feature == yes, "yes"), "no"))
		case clients.PollTimer:
			lines = append(lines, name+": "+latePollWords[feature])
		case float64:
			lines = append(lines, name+": "+strconv.FormatFloat(feature, 'g', 4, 64))
		case Bounds:
			lines = append(lines, name+": "+feature.String())
		default:
			if value.Kind() != reflect.Struct {
				lines = append(lines, fmt.Sprint(name, ": ", feature))
			} else {
				lines = append(lines, listFields(when(!field.Anonymous, name+"."), value, zone)...)
			}
		}
	}

	return lines
}

var latePollWords = map[clients.PollTimer]string{
	clients.PollTimerNone: "has no poll timer", clients.PollTimerLeaves: "leaves the group", clients.PollTimerSilent: "stops its heartbeats",
}

// statementNames are in the order of the bits.
var statementNames = []string{
	"polled late", "rejoined late", "synced late", "expired", "no answer", "rejected", "left", "closed", "removed", "crashed",
	"saw its eviction", "ran on", "woke late", "lost its connection", "behind commits", "no poll timeout", "committed late",
}

func (s Statements) String() string {
	var names []string
	for bit, name := range statementNames {
		if s&(1<<bit) != 0 {
			names = append(names, name)
		}
	}

	return strings.Join(names, ", ")
}
