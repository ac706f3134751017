package diagnose

import (
	"cmp"
	"slices"
	"time"
)

// Aspect is a part of a cluster that is read, and compared with its last reading, by itself.
type Aspect string

// The aspects.
const (
	// AspectTopics is which topics exist, their partitions and their replica assignment.
	AspectTopics        Aspect = "topics"
	AspectTopicSettings Aspect = "topic_settings"
	// AspectGroups is which groups exist, their members, subscription, assignor and protocol.
	AspectGroups        Aspect = "groups"
	AspectGroupSettings Aspect = "group_settings"
	// AspectTimeouts and AspectOffsets come from __consumer_offsets.
	AspectTimeouts Aspect = "timeouts"
	AspectOffsets  Aspect = "offsets"
	// AspectBrokers is which brokers the metadata list. AspectStarts comes from their metrics.
	AspectBrokers        Aspect = "brokers"
	AspectBrokerSettings Aspect = "broker_settings"
	AspectStarts         Aspect = "broker_starts"
	AspectQuotas         Aspect = "quotas"
	AspectACLs           Aspect = "acls"
	// AspectRates is how fast topics are written to, and groups commit. AspectRecordSizes is how large a topic's new records are.
	AspectRates       Aspect = "rates"
	AspectRecordSizes Aspect = "record_sizes"
)

// EntityKind says what an [Entity] is.
type EntityKind string

// The kinds of entities. Clients and addresses have quotas.
const (
	EntityCluster EntityKind = "cluster"
	EntityBroker  EntityKind = "broker"
	EntityTopic   EntityKind = "topic"
	EntityGroup   EntityKind = "group"
	EntityClient  EntityKind = "client"
	EntityAddress EntityKind = "ip"
)

// Entity is what can change.
type Entity struct {
	Kind EntityKind `json:"kind"`
	// Name is a topic, group, broker id, client id or address. * is an ACL's wildcard, or a quota's default.
	Name string `json:"name,omitempty"`
	// Prefixed makes the Name of an ACL's resource stand for every name that starts with it.
	Prefixed bool `json:"prefixed,omitempty"`
	// User is whose quota it is, * for the default.
	User string `json:"user,omitempty"`
}

// Compare orders entities.
func (e Entity) Compare(other Entity) int {
	if e.Prefixed != other.Prefixed {
		if e.Prefixed {
			return 1
		}
		return -1
	}
	return cmp.Or(cmp.Compare(e.Kind, other.Kind), cmp.Compare(e.Name, other.Name), cmp.Compare(e.User, other.User))
}

// ChangeKind says what differs, and so what the fields of a [Change] hold.
type ChangeKind string

// The kinds of changes.
const (
	// ChangeAppeared has a topic's partitions in After, and a group's topics in Names. It may have been hidden by an ACL before.
	ChangeAppeared ChangeKind = "appeared"
	// ChangeGone is a topic that was deleted, or a broker that left the metadata.
	ChangeGone ChangeKind = "gone"
	// ChangeRecreated is a topic with another topic id.
	ChangeRecreated  ChangeKind = "recreated"
	ChangeStarted    ChangeKind = "started"
	ChangePartitions ChangeKind = "partitions"
	// ChangeReplicas has the brokers that hold replicas. They may be the same before and after.
	ChangeReplicas ChangeKind = "replicas"
	// ChangeSetting has the setting or quota in Key. An empty value is the default, or no quota.
	ChangeSetting ChangeKind = "setting"
	// ChangeMembers has their number, Joined and Left, and new hosts in Names.
	ChangeMembers ChangeKind = "members"
	// ChangeNewHosts and ChangeNewClientIDs have in Names what a group's new consumers brought. Only a [ChangeReport] has them.
	ChangeNewHosts     ChangeKind = "new_hosts"
	ChangeNewClientIDs ChangeKind = "new_client_ids"
	// ChangeSubscription has the topic in Item; After is empty if it was dropped. A [ChangeReport] adds the members that Joined about then.
	ChangeSubscription ChangeKind = "subscription"
	ChangeAssignor     ChangeKind = "assignor"
	ChangeProtocol     ChangeKind = "protocol"
	// ChangeOffsets has the offsets of the partition in Item that jumped farthest.
	ChangeOffsets ChangeKind = "offsets"
	// ChangeAllow and ChangeDeny have the operation in Key, the principal in Item, and Host. After is empty if the ACL was removed.
	ChangeAllow ChangeKind = "allow"
	ChangeDeny  ChangeKind = "deny"
	// ChangeRate has a topic's writes, or a group's reads, in records a second; or the bytes of a record.
	ChangeRate ChangeKind = "rate"
)

// Change is one difference between two readings.
type Change struct {
	Aspect Aspect     `json:"aspect"`
	Of     Entity     `json:"of"`
	Kind   ChangeKind `json:"kind"`
	Key    string     `json:"key,omitempty"`
	Item   string     `json:"item,omitempty"`
	Host   string     `json:"host,omitempty"`
	Before string     `json:"before,omitempty"`
	After  string     `json:"after,omitempty"`
	Names  []string   `json:"names,omitempty"`
	Joined int        `json:"joined,omitempty"`
	Left   int        `json:"left,omitempty"`
	// Stayed counts the members that were there through all its steps; 0 for a single step, or if unknown.
	// One consumer that restarts again and again adds to Left each time.
	Stayed int `json:"stayed,omitempty"`
	// First says that an ACL is its resource's first. With allow.everyone.if.no.acl.found, that locks everybody else out.
	First bool `json:"first,omitempty"`
	// It happened between From and To. One that came in steps, as a rolling deploy does, went on until Until.
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Until time.Time `json:"until,omitzero"`
}

// End is when it was over, at the latest.
func (c Change) End() time.Time { return cmp.Or(c.Until, c.To) }

// Compare orders changes, oldest first. The steps of one change compare as equal.
func (c Change) Compare(other Change) int {
	return cmp.Or(c.To.Compare(other.To), c.From.Compare(other.From), cmp.Compare(c.Aspect, other.Aspect), c.Of.Compare(other.Of),
		cmp.Compare(c.Kind, other.Kind), cmp.Compare(c.Key, other.Key), cmp.Compare(c.Item, other.Item), cmp.Compare(c.Host, other.Host))
}

// Comparison says how well an aspect was compared: from Since until the reading's AsOf.
type Comparison struct {
	Aspect Aspect `json:"aspect"`
	Reading
	Since time.Time `json:"since,omitzero"`
}

// Changes is what changed about a subject, and what was looked at. An empty List says nothing beyond Compared.
type Changes struct {
	// From is where the list begins.
	From time.Time `json:"from"`
	// List is oldest first. Omitted counts the changes beyond its bound.
	List     []Change     `json:"list,omitempty"`
	Omitted  int          `json:"omitted,omitempty"`
	Compared []Comparison `json:"compared,omitempty"`
}

func sortedChanges(c *Changes) *Changes {
	if c == nil {
		return nil
	}
	out := *c
	out.List = Ordered(c.List, Change.Compare)
	out.Compared = Ordered(c.Compared, func(a, b Comparison) int { return cmp.Compare(a.Aspect, b.Aspect) })
	return &out
}

// Surroundings are a subject and what it depends on. A change of any of them touches it.
type Surroundings struct {
	Subject Entity `json:"subject"`
	// Topics, Brokers (by id) and Clients (by client id) are sorted. MoreTopics counts those beyond the bound.
	Topics     []string `json:"topics,omitempty"`
	MoreTopics int      `json:"more_topics,omitempty"`
	Brokers    []string `json:"brokers,omitempty"`
	Clients    []string `json:"clients,omitempty"`
	// OwnQuotas are the quotas that all its client ids have, so that the default client id's don't hold.
	OwnQuotas []string `json:"own_quotas,omitempty"`
}

// Names lists the entities of a kind among them, the subject included.
func (s Surroundings) Names(kind EntityKind) []string {
	names := map[EntityKind][]string{EntityTopic: s.Topics, EntityBroker: s.Brokers, EntityClient: s.Clients}[kind]
	if s.Subject.Kind == kind && !slices.Contains(names, s.Subject.Name) {
		return append(slices.Clone(names), s.Subject.Name)
	}
	return names
}

// ChangeReport is what changed around the subject of a diagnosis, until To.
type ChangeReport struct {
	Changes
	To     time.Time    `json:"to"`
	Around Surroundings `json:"around"`
	// Onset is when the trouble began, zero without any. JustBefore are the changes that belong to it, best fit first.
	// They came before it; that they caused it is not known.
	Onset      time.Time `json:"onset,omitzero"`
	JustBefore []Change  `json:"just_before,omitempty"`
	// Releases are the changes that brought the only consumers that fail: new hosts, client ids or timeouts.
	Releases []Change `json:"releases,omitempty"`
	// IsJob says that the subject is a group whose members come and go with each of its runs.
	IsJob bool `json:"is_job,omitempty"`
	// Recovered is when the subject's trouble before this one was over, where an incident knows of one.
	Recovered time.Time `json:"recovered,omitzero"`
}
