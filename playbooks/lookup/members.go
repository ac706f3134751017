package lookup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers about one group's members.

const migrationHint = "kafka-oncall lint --to-consumer-protocol FILE says what keeps a consumer's settings from the new protocol."

// describeMembers tells all that is known of a group's setup, and begins with the part that was asked for.
func (r reader) describeMembers(group *diagnose.Group) reply {
	now, _ := diagnose.LastSnapshot(group)
	history := lost.Judge(r.facts).History(group)

	var members []lost.Features
	var lines []string
	for _, member := range now.Members {
		members = append(members, history.DescribeMember(diagnose.RecordMember{
			ID: member.ID, InstanceID: member.InstanceID, ClientID: member.ClientID, Host: member.Host,
		}))
		lines = append(lines, dotted(r.nameMember(member), describeAssignment(member)))
	}

	parts := []struct {
		kind question.Kind
		says string
	}{
		{question.Members, "has " + countMembers(now.Members)},
		{question.State, r.describeState(history, now)},
		{question.Protocol, describeProtocol(group, now)},
		{question.Library, describeLibraries(members)},
		{question.Timeouts, describeTimeouts(members)},
		{question.Coordinator, describeCoordinator(group)},
	}

	var answer reply
	var unasked []string

	for _, part := range parts {
		if part.kind == r.Kind {
			answer.title = say.Upper(r.subject()) + " " + part.says
		} else if len(members) > 0 && !slices.Contains(r.asked, part.kind) {
			unasked = append(unasked, part.says)
		}
	}

	answer.lists = []list{{"Members", lines}, {"The group also", unasked}}

	lacksTimeouts := slices.ContainsFunc(members, func(m lost.Features) bool { return !m.Session.Known })
	if lacksTimeouts && r.Kind == question.Timeouts {
		answer.sentences = append(answer.sentences, "Timeouts are in __consumer_offsets.", explainReading(group.History.Reading))
		answer.outcome = Unseen
	}
	if meaning := kafkaconfig.Meaning(r.Remedy.Setting); meaning != "" {
		answer.sentences = append(answer.sentences, r.Remedy.Setting+": "+meaning)
	}
	if r.Kind == question.Library {
		answer.sentences = append(answer.sentences, "Kafka doesn't show a member's version.")
	}
	if r.Kind == question.Protocol && history.IsClassic() && group.ProtocolType == "consumer" {
		answer.sentences = append(answer.sentences, migrationHint)
	}

	return answer
}

func countMembers(members []diagnose.Member) string {
	static := 0
	for _, member := range members {
		if member.InstanceID != "" {
			static++
		}
	}

	count := say.Plural(len(members), "member", "members")
	switch {
	case len(members) == 0:
		return "no members"
	case static == 0:
		return count + ", none static"
	}

	return count + ", " + say.Count(static) + " static"
}

// nameMember says who and where a member is, as in "orders-1 on 10.0.0.3, pod orders-7f8b9c6d5-x2x9z".
func (r reader) nameMember(member diagnose.Member) string {
	name := clean(cmp.Or(member.ClientID, member.ID))
	if member.Host != "" {
		name += " on " + clean(diagnose.MemberAddress(member.Host))
	}

	recorded := diagnose.RecordMember{InstanceID: member.InstanceID, ClientID: member.ClientID, Host: member.Host}
	if i, _ := facts.FindPod(r.PodList, recorded, r.At); i >= 0 {
		name += ", pod " + clean(r.PodList[i].Name)
	}
	if member.InstanceID != "" {
		name += ", group.instance.id " + clean(member.InstanceID)
	}

	return name
}

// describeAssignment lists a member's partitions by topic, as in "orders 0, 3 · refunds 1".
func describeAssignment(member diagnose.Member) string {
	numbers := map[string][]string{}
	for _, partition := range member.Partitions {
		numbers[partition.Topic] = append(numbers[partition.Topic], fmt.Sprint(partition.Partition))
	}

	var topics []string
	for _, topic := range slices.Sorted(maps.Keys(numbers)) {
		topics = append(topics, clean(topic)+" "+strings.Join(numbers[topic], ", "))
	}

	return cmp.Or(dotted(topics...), "no partitions")
}

func (r reader) describeState(group *lost.Group, now diagnose.GroupSnapshot) string {
	state := diagnose.GroupStateOf(now)
	words := "isn't rebalancing now (" + string(state) + ")"
	if state.IsRebalancing() {
		words = "is rebalancing now (" + string(state) + ")"
	}

	if !group.History.OK() || !group.HasRecords() {
		return words
	}

	window := time.Duration(r.WindowSeconds) * time.Second
	recent := richtext.Without(group.Membership.ListRecordedRebalances(), func(step timeline.Step) bool {
		return r.At.Sub(step.After.At()) > window
	})

	words += ", and finished " + say.Plural(len(recent), "rebalance", "rebalances") + " in the last " + say.Span(window)
	if len(recent) > 0 {
		words += ", the last at " + say.Clock(recent[len(recent)-1].After.At())
	}

	return words
}

// protocolNames are by the type that brokers list. Those before Kafka 3.8 list none, and know only the first.
var protocolNames = map[string]string{
	"": "classic", "classic": "classic", "consumer": "consumer (KIP-848)", "share": "share (KIP-932)", "streams": "streams (KIP-1071)",
}

func describeProtocol(group *diagnose.Group, now diagnose.GroupSnapshot) string {
	words := "uses the " + cmp.Or(protocolNames[group.Protocol], clean(group.Protocol)) + " protocol"
	if now.Assignor != "" {
		words += " with the " + clean(now.Assignor) + " assignor"
	}

	if slices.ContainsFunc(now.Members, func(m diagnose.Member) bool { return m.OldProtocol }) {
		words += ", and still has classic members"
	}

	return words
}

func describeCoordinator(group *diagnose.Group) string {
	if group.Coordinator < 0 {
		return "has no coordinator that I can see"
	}
	return fmt.Sprint("is coordinated by broker ", group.Coordinator)
}

func describeLibraries(members []lost.Features) string {
	names := listDistinct(members, func(member lost.Features) string {
		name := clients.ProfileOf(member.Library.Name).Name

		switch {
		case member.Library.Name == "":
			return "a client library that I can't identify"
		case member.Library.IsGuessed:
			return "what is probably " + name
		}

		return name
	})

	if len(names) == 0 {
		return "has no member whose library I could see"
	}
	return "runs " + say.List(names)
}

func describeTimeouts(members []lost.Features) string {
	describe := func(setting string, timerOf func(lost.Features) lost.Timer) string {
		values := listDistinct(members, func(member lost.Features) string {
			if timer := timerOf(member); timer.Known {
				return fmt.Sprint(timer.Milliseconds())
			}
			return ""
		})

		if !slices.Contains(values, "") {
			return setting + "=" + strings.Join(values, " or ")
		}
		return "a " + setting + " that I can't see"
	}

	if len(members) == 0 {
		return "has no member whose timeouts I could see"
	}

	session := describe("session.timeout.ms", func(m lost.Features) lost.Timer { return m.Session })
	if members[0].KIP848 {
		session = describe("consumer.session.timeout.ms", func(m lost.Features) lost.Timer { return m.Session })
	}

	return "has " + session + " and " + describe("max.poll.interval.ms", func(m lost.Features) lost.Timer { return m.Poll })
}

func listDistinct(members []lost.Features, describe func(lost.Features) string) []string {
	seen := map[string]bool{}
	for _, member := range members {
		seen[describe(member)] = true
	}
	return slices.Sorted(maps.Keys(seen))
}
