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
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// What the journal compares of Kafka's answers.

const (
	// maxValue bounds a value that is kept, maxCompared one that is compared, in bytes.
	maxValue    = 250
	maxCompared = 64 << 10
	masked      = "***"
)

var (
	// secretKey finds the settings of plugins, which brokers don't know to be sensitive.
	secretKey  = regexp.MustCompile(`(?i)passw|secret|credential|jaas|token|(api|access|private|license)[._-]?key|user[._-]?info`)
	plainValue = regexp.MustCompile(`^(true|false)$`)
	// measureKey ends the name of a setting that is a number, such as delegation.token.expiry.time.ms.
	measureKey = regexp.MustCompile(`\.(ms|seconds|bytes|length|iterations)$`)
)

func describeBrokers(t *cluster.Topology) map[diagnose.Entity]journal.Sheet {
	sheets := map[diagnose.Entity]journal.Sheet{}
	for _, id := range t.BrokerIDs() {
		sheets[journal.Broker(id)] = journal.Sheet{}
	}
	return sheets
}

func describeTopics(t *cluster.Topology) map[diagnose.Entity]journal.Sheet {
	sheets := make(map[diagnose.Entity]journal.Sheet, len(t.Topics))
	var assignment []byte
	var brokers []int32

	for name, info := range t.Topics {
		assignment = assignment[:0]
		brokers = brokers[:0]
		for _, p := range info.Partitions {
			assignment = append(assignment, byte(len(p.Replicas)))
			brokers = append(brokers, p.Replicas...)
			for _, id := range p.Replicas {
				assignment = binary.AppendVarint(assignment, int64(id))
			}
		}

		slices.Sort(brokers)
		var ids []string
		for _, id := range slices.Compact(brokers) {
			ids = append(ids, strconv.Itoa(int(id)))
		}

		values := append(make([]journal.Value, 0, 3),
			journal.Value{Kind: diagnose.ChangePartitions, Text: strconv.Itoa(len(info.Partitions))},
			journal.Value{Kind: diagnose.ChangeReplicas, Text: strings.Join(ids, ","), Digest: journal.Digest(assignment)})

		if info.ID != [16]byte{} {
			values = append(values, journal.Value{Kind: diagnose.ChangeRecreated, Digest: journal.Digest(info.ID[:])})
		}

		sheets[journal.Topic(name)] = journal.Sheet{Values: values}
	}

	return sheets
}

func describeGroup(g *sweep.Group) (s journal.Sheet) {
	for _, m := range g.Snapshot.Members {
		s.AddMember(m.ID, m.Host)
		s.Clients = append(s.Clients, boundText(m.ClientID))
	}

	if groupstate.Of(g.Snapshot) != groupstate.Stable { // a rebalance shows some members' word, or nobody's
		return s
	}

	add := func(kind diagnose.ChangeKind, item, text string) {
		if text != "" {
			s.Values = append(s.Values, journal.Value{Kind: kind, Item: boundText(item), Text: boundText(text)})
		}
	}

	add(diagnose.ChangeProtocol, "", g.Protocol)
	add(diagnose.ChangeAssignor, "", g.Snapshot.Assignor)
	if !g.ByPattern && len(g.Subscribers) <= sweep.MaxUnseen {
		for topic := range g.Subscribers {
			add(diagnose.ChangeSubscription, topic, journal.Present)
		}
	}

	return s
}

// boundText makes a client's bytes a text that is the same after it was stored.
func boundText(s string) string { return strings.ToValidUTF8(s[:min(len(s), maxValue)], "?") }

// describeSettings keeps what was set for the resource itself. What a topic or group inherits is a setting of the brokers.
func describeSettings(res kmsg.DescribeConfigsResponseResource) (s journal.Sheet) {
	for _, c := range res.Configs {
		isOwn := c.Source == kmsg.ConfigSourceDynamicTopicConfig || c.Source == kmsg.ConfigSourceGroupConfig
		if res.ResourceType == kmsg.ConfigResourceTypeBroker {
			isOwn = c.Source != kmsg.ConfigSourceDefaultConfig && !c.IsDefault
		}

		if isOwn {
			text := maskSetting(c)
			v := journal.Value{Kind: diagnose.ChangeSetting, Key: boundText(c.Name), Text: boundText(text)}
			if len(text) > maxValue {
				v.Text, v.Digest = v.Text+"…", journal.Digest([]byte(text))
			}

			s.Values = append(s.Values, v)
		}
	}

	return s
}

// maskSetting comes before any comparison, so that not even a digest of a secret is kept.
func maskSetting(c kmsg.DescribeConfigsResponseResourceConfig) string {
	switch {
	case c.IsSensitive || c.Value == nil:
		return masked
	case secretKey.MatchString(c.Name) && !measureKey.MatchString(c.Name) && !plainValue.MatchString(*c.Value):
		return masked
	}
	return cmp.Or(logs.Excerpt(*c.Value, maxCompared), `""`)
}

func describeQuotas(quotas kadm.DescribedClientQuotas) map[diagnose.Entity]journal.Sheet {
	sheets := map[diagnose.Entity]journal.Sheet{}
	for _, entry := range quotas {
		of := diagnose.Entity{Kind: diagnose.EntityClient}
		for _, e := range entry.Entity {
			name := "*"
			if e.Name != nil {
				name = *e.Name
			}

			switch e.Type {
			case "user":
				of.User = name
			case "ip":
				of.Kind = diagnose.EntityAddress
				of.Name = name
			default:
				of.Name = name
			}
		}

		s := sheets[of]
		for _, v := range entry.Values {
			s.Values = append(s.Values, journal.Value{Kind: diagnose.ChangeSetting, Key: v.Key, Text: strconv.FormatFloat(v.Value, 'f', -1, 64)})
		}

		sheets[of] = s
	}

	return sheets
}

func describeACLs(acls []diagnose.ACL) map[diagnose.Entity]journal.Sheet {
	sheets := map[diagnose.Entity]journal.Sheet{}
	for _, a := range acls {
		of := diagnose.Entity{Kind: diagnose.EntityKind(a.Resource), Name: a.Name, Prefixed: a.Prefixed}
		v := journal.Value{Kind: diagnose.ChangeAllow, Key: a.Operation, Item: a.Principal, Host: a.Host, Text: journal.Present}
		if a.Deny {
			v.Kind = diagnose.ChangeDeny
		}

		sheets[of] = journal.Sheet{Values: append(sheets[of].Values, v)}
	}

	return sheets
}
