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
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// A snapshot is what the change log compares of one entity. This file makes snapshots of Kafka's answers.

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

func describeBrokers(topo *cluster.Topology) map[diagnose.Entity]changelog.Snapshot {
	snapshots := map[diagnose.Entity]changelog.Snapshot{}
	for _, id := range topo.BrokerIDs() {
		snapshots[changelog.Broker(id)] = changelog.Snapshot{}
	}

	return snapshots
}

func describeTopics(topo *cluster.Topology) map[diagnose.Entity]changelog.Snapshot {
	snapshots := make(map[diagnose.Entity]changelog.Snapshot, len(topo.Topics))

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

		values := make([]changelog.Value, 0, 3)
		values = append(values,
			changelog.Value{Kind: diagnose.ChangePartitions, Text: strconv.Itoa(len(topic.Partitions))},
			changelog.Value{Kind: diagnose.ChangeReplicas, Text: joinDistinct(brokers), Digest: changelog.Digest(assignment)},
		)

		if topic.ID != [16]byte{} {
			values = append(values, changelog.Value{Kind: diagnose.ChangeRecreated, Digest: changelog.Digest(topic.ID[:])})
		}

		snapshots[changelog.Topic(name)] = changelog.Snapshot{Values: values}
	}

	return snapshots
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

func describeGroup(group *sweep.Group) (snapshot changelog.Snapshot) {
	for _, member := range group.Snapshot.Members {
		snapshot.AddMember(member.ID, member.Host)
		snapshot.Clients = append(snapshot.Clients, boundText(member.ClientID))
	}

	// During a rebalance, Kafka shows the assignor and subscriptions of only some members, or of none.
	if diagnose.GroupStateOf(group.Snapshot) != diagnose.GroupStable {
		return snapshot
	}

	add := func(kind diagnose.ChangeKind, item, text string) {
		if text != "" {
			snapshot.Values = append(snapshot.Values, changelog.Value{Kind: kind, Item: boundText(item), Text: boundText(text)})
		}
	}

	add(diagnose.ChangeProtocol, "", group.Protocol)
	add(diagnose.ChangeAssignor, "", group.Snapshot.Assignor)

	if !group.ByPattern && len(group.Subscribers) <= sweep.MaxUnseen {
		for topic := range group.Subscribers {
			add(diagnose.ChangeSubscription, topic, changelog.Present)
		}
	}

	return snapshot
}

// boundText cuts a client's bytes and makes them valid UTF-8, so that the text is the same after it was stored.
func boundText(text string) string {
	cut := text[:min(len(text), maxValue)]
	return strings.ToValidUTF8(cut, "?")
}

// describeSettings keeps what was set for the resource itself. What a topic or group inherits is a setting of the brokers.
func describeSettings(resource kmsg.DescribeConfigsResponseResource) (snapshot changelog.Snapshot) {
	for _, setting := range resource.Configs {
		if !isOwnSetting(resource.ResourceType, setting) {
			continue
		}

		text := maskSetting(setting)
		value := changelog.Value{Kind: diagnose.ChangeSetting, Key: boundText(setting.Name), Text: boundText(text)}

		if len(text) > maxValue {
			value.Text += "…"
			value.Digest = changelog.Digest([]byte(text))
		}

		snapshot.Values = append(snapshot.Values, value)
	}

	return snapshot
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

	value := secret.MaskSetting(logs.CleanLine(*setting.Value, maxCompared))

	return cmp.Or(value, `""`)
}

func describeQuotas(quotas kadm.DescribedClientQuotas) map[diagnose.Entity]changelog.Snapshot {
	snapshots := map[diagnose.Entity]changelog.Snapshot{}

	for _, quota := range quotas {
		entity := nameQuotaEntity(quota)

		snapshot := snapshots[entity]
		for _, limit := range quota.Values {
			text := strconv.FormatFloat(limit.Value, 'f', -1, 64)
			snapshot.Values = append(snapshot.Values, changelog.Value{Kind: diagnose.ChangeSetting, Key: limit.Key, Text: text})
		}

		snapshots[entity] = snapshot
	}

	return snapshots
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

func describeACLs(acls []diagnose.ACL) map[diagnose.Entity]changelog.Snapshot {
	snapshots := map[diagnose.Entity]changelog.Snapshot{}

	for _, acl := range acls {
		kind := diagnose.ChangeAllow
		if acl.Deny {
			kind = diagnose.ChangeDeny
		}

		entity := diagnose.Entity{Kind: diagnose.EntityKind(acl.Resource), Name: acl.Name, Prefixed: acl.Prefixed}
		value := changelog.Value{Kind: kind, Key: acl.Operation, Item: acl.Principal, Host: acl.Host, Text: changelog.Present}

		snapshots[entity] = changelog.Snapshot{Values: append(snapshots[entity].Values, value)}
	}

	return snapshots
}
