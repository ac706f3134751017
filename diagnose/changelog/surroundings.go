package changelog

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// maxSurrounding bounds the topics and client ids of a subject, which are stored with each diagnosis.
const maxSurrounding = 200

// Broker is a broker as an entity.
func Broker(id int32) diagnose.Entity {
	return diagnose.Entity{Kind: diagnose.EntityBroker, Name: strconv.Itoa(int(id))}
}

// Topic is a topic as an entity.
func Topic(name string) diagnose.Entity {
	return diagnose.Entity{Kind: diagnose.EntityTopic, Name: name}
}

// Group is a group as an entity.
func Group(id string) diagnose.Entity { return diagnose.Entity{Kind: diagnose.EntityGroup, Name: id} }

// SubjectOf is the narrowest thing that a target names.
func SubjectOf(t diagnose.Target) diagnose.Entity {
	switch {
	case t.Group != "":
		return Group(t.Group)
	case t.Topic != "":
		return Topic(t.Topic)
	case t.Broker != nil:
		return Broker(*t.Broker)
	}

	return diagnose.Entity{Kind: diagnose.EntityCluster}
}

// Surround finds what a subject depends on: a group's topics, clients and coordinator, and the leaders of its partitions.
func Surround(e *diagnose.Evidence, subject diagnose.Entity) diagnose.Surroundings {
	topics := map[string]bool{}
	brokers := map[string]bool{}
	clients := map[string]bool{}
	addBroker := func(id int32) {
		if id >= 0 {
			brokers[Broker(id).Name] = true
		}
	}

	addMember := func(client string, partitions []diagnose.TopicPartition) {
		clients[client] = true
		for _, p := range partitions {
			topics[p.Topic] = true
		}
	}

	for _, g := range e.Groups {
		isSubject := subject == Group(g.ID)
		for _, p := range g.Progress.Partitions {
			if isSubject || subject == Topic(p.Topic) {
				topics[p.Topic] = true
				addBroker(p.Leader)
			}
		}

		if !isSubject {
			continue
		}

		addBroker(g.Coordinator)
		for _, t := range g.Progress.Topics {
			topics[t.Topic] = true
		}

		for m := range diagnose.AllMembers(&g) {
			addMember(m.ClientID, m.Partitions)
		}
	}

	list := func(set map[string]bool) []string {
		delete(set, "")
		return slices.Sorted(maps.Keys(set))[:min(len(set), maxSurrounding)]
	}

	s := diagnose.Surroundings{Subject: subject, Topics: list(topics), Brokers: list(brokers), Clients: list(clients)}
	s.MoreTopics = len(topics) - len(s.Topics)
	if i := slices.IndexFunc(e.Groups, func(g diagnose.Group) bool { return subject == Group(g.ID) }); i >= 0 {
		s.OwnQuotas = listOwnQuotas(e.Groups[i].Progress.Quotas, s.Clients)
	}

	return s
}

// listOwnQuotas returns the keys of the quotas that are set for each of the client ids.
func listOwnQuotas(quotas []diagnose.ClientQuota, clients []string) (keys []string) {
	holders := map[string]int{}
	for _, q := range quotas {
		if q.User == "" && slices.Contains(clients, q.ClientID) {
			if holders[q.Key]++; holders[q.Key] == len(clients) {
				keys = append(keys, q.Key)
			}
		}
	}

	return keys
}

// concerns reports whether changes of an aspect can touch a kind of subject.
func concerns(a diagnose.Aspect, subject diagnose.EntityKind) bool {
	switch a {
	case diagnose.AspectBrokers, diagnose.AspectBrokerSettings, diagnose.AspectStarts:
		return true
	case diagnose.AspectTopics, diagnose.AspectTopicSettings, diagnose.AspectGroups, diagnose.AspectQuotas, diagnose.AspectRates, diagnose.AspectRecordSizes:
		return subject != diagnose.EntityBroker
	case diagnose.AspectGroupSettings:
		return subject == diagnose.EntityGroup || subject == diagnose.EntityCluster
	case diagnose.AspectACLs: // they name principals, so nobody gets those of the whole cluster
		return subject == diagnose.EntityGroup || subject == diagnose.EntityTopic
	default:
		return subject == diagnose.EntityGroup
	}
}

// Touches says whether a change touches a subject. That is unknown of a user's quota, as brokers don't say as
// whom a client logs in, and of a topic's producers.
func Touches(c diagnose.Change, s diagnose.Surroundings) diagnose.Answer {
	var touches bool
	switch {
	case !concerns(c.Aspect, s.Subject.Kind):
	case s.Subject.Kind == diagnose.EntityCluster:
		touches = true
	case c.Aspect == diagnose.AspectQuotas:
		return quotaTouches(c, s)
	case c.Aspect == diagnose.AspectACLs:
		touches = slices.ContainsFunc(s.Names(c.Of.Kind), func(name string) bool {
			return c.Of.Name == name || (c.Of.Prefixed && strings.HasPrefix(name, c.Of.Name)) || (!c.Of.Prefixed && c.Of.Name == "*")
		})
	case c.Of.Kind == diagnose.EntityGroup && s.Subject.Kind == diagnose.EntityTopic:
		touches = (c.Kind == diagnose.ChangeSubscription && c.Item == s.Subject.Name) || (c.Kind == diagnose.ChangeAppeared && slices.Contains(c.Names, s.Subject.Name))
	default:
		touches = slices.Contains(s.Names(c.Of.Kind), c.Of.Name)
	}

	if touches {
		return diagnose.Yes
	}

	return diagnose.No
}

func quotaTouches(c diagnose.Change, s diagnose.Surroundings) diagnose.Answer {
	limitsReads := c.Key == "consumer_byte_rate" || c.Key == "request_percentage"
	limitsWrites := c.Key == "producer_byte_rate" || c.Key == "request_percentage"
	isAny := func(name string) bool { return name == "" || name == "*" }

	switch {
	case s.Subject.Kind == diagnose.EntityTopic && limitsWrites:
		return diagnose.Unknown
	case s.Subject.Kind != diagnose.EntityGroup || !limitsReads:
		return diagnose.No
	case !isAny(c.Of.Name) && !slices.Contains(s.Clients, c.Of.Name), isAny(c.Of.Name) && c.Of.User == "" && slices.Contains(s.OwnQuotas, c.Key):
		return diagnose.No
	case !isAny(c.Of.User):
		return diagnose.Unknown
	}

	return diagnose.Yes
}
