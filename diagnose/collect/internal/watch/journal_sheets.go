package watch

import (
	"cmp"
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/groupstate"
)

// A sheet is what the journal compares of one entity. This file makes sheets of Kafka's answers.

const (
	// maxValue bounds a value that is kept, in bytes.
	maxValue = 250
	// maxCompared bounds a value that is compared, in bytes.
	maxCompared = 64 << 10
	masked      = "***"
)

var (
	// secretKey finds the settings of plugins, which brokers don't know to be sensitive.
	secretKey = regexp.MustCompile(`(?i)passw|secret|credential|jaas|token|(api|access|private|license)[._-]?key|user[._-]?info`)
	// plainValue is a value that is no secret under any name.
	plainValue = regexp.MustCompile(`^(true|false)$`)
	// measureKey ends the name of a setting that is a number, such as delegation.token.expiry.time.ms.
	measureKey = regexp.MustCompile(`\.(ms|seconds|bytes|length|iterations)$`)
)

func describeBrokers(topo *cluster.Topology) map[diagnose.Entity]journal.Sheet {
	sheets := map[diagnose.Entity]journal.Sheet{}
	for _, id := range topo.BrokerIDs() {
		sheets[journal.Broker(id)] = journal.Sheet{}
	}

	return sheets
}

func describeTopics(topo *cluster.Topology) map[diagnose.Entity]journal.Sheet {
	sheets := make(map[diagnose.Entity]journal.Sheet, len(topo.Topics))

	// All topics share these two buffers.
	var assignment []byte
	var brokers []int32

	for name, topic := range topo.Topics {
		assignment = assignment[:0]
		brokers = brokers[:0]

		for _, partition := range topic.Partitions {
			brokers = append(brokers, partition.Replicas...)

			assignment = append(assignment, byte(len(partition.Replicas)))
			for _, id := range partition.Replicas {
				assignment = binary.AppendVarint(assignment, int64(id))
			}
		}

		values := make([]journal.Value, 0, 3)
		values = append(values,
			journal.Value{Kind: diagnose.ChangePartitions, Text: strconv.Itoa(len(topic.Partitions))},
			journal.Value{Kind: diagnose.ChangeReplicas, Text: joinDistinct(brokers), Digest: journal.Digest(assignment)},
		)

		if topic.ID != [16]byte{} {
			values = append(values, journal.Value{Kind: diagnose.ChangeRecreated, Digest: journal.Digest(topic.ID[:])})
		}

		sheets[journal.Topic(name)] = journal.Sheet{Values: values}
	}

	return sheets
}

// joinDistinct lists brokers once each and in order, as in "1,2,3". It reorders its argument.
func joinDistinct(brokers []int32) string {
	slices.Sort(brokers)

	var ids []string
	for _, id := range slices.Compact(brokers) {
		ids = append(ids, strconv.Itoa(int(id)))
	}

	return strings.Join(ids, ",")
}

func describeGroup(group *sweep.Group) (sheet journal.Sheet) {
	for _, member := range group.Snapshot.Members {
		sheet.AddMember(member.ID, member.Host)
		sheet.Clients = append(sheet.Clients, boundText(member.ClientID))
	}

	// During a rebalance, Kafka shows the assignor and subscriptions of only some members, or of none.
	if groupstate.Of(group.Snapshot) != groupstate.Stable {
		return sheet
	}

	add := func(kind diagnose.ChangeKind, item, text string) {
		if text != "" {
			sheet.Values = append(sheet.Values, journal.Value{Kind: kind, Item: boundText(item), Text: boundText(text)})
		}
	}

	add(diagnose.ChangeProtocol, "", group.Protocol)
	add(diagnose.ChangeAssignor, "", group.Snapshot.Assignor)

	if !group.ByPattern && len(group.Subscribers) <= sweep.MaxUnseen {
		for topic := range group.Subscribers {
			add(diagnose.ChangeSubscription, topic, journal.Present)
		}
	}

	return sheet
}

// boundText cuts a client's bytes and makes them valid UTF-8, so that the text is the same after it was stored.
func boundText(text string) string {
	cut := text[:min(len(text), maxValue)]
	return strings.ToValidUTF8(cut, "?")
}

// describeSettings keeps what was set for the resource itself. What a topic or group inherits is a setting of the brokers.
func describeSettings(resource kmsg.DescribeConfigsResponseResource) (sheet journal.Sheet) {
	for _, setting := range resource.Configs {
		if !isOwnSetting(resource.ResourceType, setting) {
			continue
		}

		text := maskSetting(setting)
		value := journal.Value{Kind: diagnose.ChangeSetting, Key: boundText(setting.Name), Text: boundText(text)}

		if len(text) > maxValue {
			value.Text += "…"
			value.Digest = journal.Digest([]byte(text))
		}

		sheet.Values = append(sheet.Values, value)
	}

	return sheet
}

func isOwnSetting(of kmsg.ConfigResourceType, setting kmsg.DescribeConfigsResponseResourceConfig) bool {
	if of == kmsg.ConfigResourceTypeBroker {
		return setting.Source != kmsg.ConfigSourceDefaultConfig && !setting.IsDefault
	}

	return setting.Source == kmsg.ConfigSourceDynamicTopicConfig || setting.Source == kmsg.ConfigSourceGroupConfig
}

// maskSetting returns a setting's value without secrets. It comes before any comparison, so that not even a digest of
// a secret is kept.
func maskSetting(setting kmsg.DescribeConfigsResponseResourceConfig) string {
	if setting.IsSensitive || setting.Value == nil {
		return masked
	}

	isNamedLikeSecret := secretKey.MatchString(setting.Name) && !measureKey.MatchString(setting.Name)
	if isNamedLikeSecret && !plainValue.MatchString(*setting.Value) {
		return masked
	}

	return cmp.Or(logs.Excerpt(*setting.Value, maxCompared), `""`)
}

func describeQuotas(quotas kadm.DescribedClientQuotas) map[diagnose.Entity]journal.Sheet {
	sheets := map[diagnose.Entity]journal.Sheet{}

	for _, quota := range quotas {
		entity := nameQuotaEntity(quota)

		sheet := sheets[entity]
		for _, limit := range quota.Values {
			text := strconv.FormatFloat(limit.Value, 'f', -1, 64)
			sheet.Values = append(sheet.Values, journal.Value{Kind: diagnose.ChangeSetting, Key: limit.Key, Text: text})
		}

		sheets[entity] = sheet
	}

	return sheets
}

// nameQuotaEntity returns the user, client or address that a quota applies to. A default quota is named "*".
func nameQuotaEntity(quota kadm.DescribedClientQuota) diagnose.Entity {
	entity := diagnose.Entity{Kind: diagnose.EntityClient}

	for _, component := range quota.Entity {
		name := "*"
		if component.Name != nil {
			name = *component.Name
		}

		switch component.Type {
		case "user":
			entity.User = name
		case "ip":
			entity.Kind = diagnose.EntityAddress
			entity.Name = name
		default:
			entity.Name = name
		}
	}

	return entity
}

func describeACLs(acls []diagnose.ACL) map[diagnose.Entity]journal.Sheet {
	sheets := map[diagnose.Entity]journal.Sheet{}

	for _, acl := range acls {
		kind := diagnose.ChangeAllow
		if acl.Deny {
			kind = diagnose.ChangeDeny
		}

		entity := diagnose.Entity{Kind: diagnose.EntityKind(acl.Resource), Name: acl.Name, Prefixed: acl.Prefixed}
		value := journal.Value{Kind: kind, Key: acl.Operation, Item: acl.Principal, Host: acl.Host, Text: journal.Present}

		sheets[entity] = journal.Sheet{Values: append(sheets[entity].Values, value)}
	}

	return sheets
}
