package changelog

import (
	"cmp"
	"hash/fnv"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Present is the text of a value that is either there or not, such as an ACL.
const Present = "yes"

// maxNames bounds the names in one change.
const maxNames = 10

// Snapshot is one aspect of one entity, as one reading found it.
type Snapshot struct {
	Values []Value `json:"values,omitempty"`
	// Members are the digests of a group's member ids, Hosts where they run.
	Members []uint32 `json:"members,omitempty"`
	Hosts   []string `json:"hosts,omitempty"`
	// Clients are their client ids. They aren't compared; they tell which quotas touch the group.
	Clients []string `json:"clients,omitempty"`
}

// Value is one thing that can differ. Kind, Key, Item and Host say which, as in a [diagnose.Change].
type Value struct {
	Kind diagnose.ChangeKind `json:"kind"`
	Key  string              `json:"key,omitempty"`
	Item string              `json:"item,omitempty"`
	Host string              `json:"host,omitempty"`
	Text string              `json:"text,omitempty"`
	// Digest stands for what is compared and not shown.
	Digest uint32 `json:"digest,omitempty"`
}

// Digest is stored, so it must never change.
func Digest(b []byte) uint32 {
	h := fnv.New32a()
	_, _ = h.Write(b) // a hash never fails
	return h.Sum32()
}

// AddMember adds a member to a group's snapshot.
func (s *Snapshot) AddMember(id, host string) {
	s.Members, s.Hosts = append(s.Members, Digest([]byte(id))), append(s.Hosts, diagnose.MemberAddress(host))
}

func compareValues(a, b Value) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Item, b.Item), cmp.Compare(a.Host, b.Host))
}

// sorted reuses the snapshot's lists.
func (s Snapshot) sorted() Snapshot {
	slices.SortFunc(s.Values, compareValues)
	slices.Sort(s.Members)
	slices.Sort(s.Hosts)
	slices.Sort(s.Clients)
	s.Clients = slices.Compact(s.Clients)
	s.Clients = slices.Clone(s.Clients[:min(len(s.Clients), maxNames)]) // ids that differ for each member seldom get a quota
	s.Values, s.Hosts = slices.CompactFunc(s.Values, func(a, b Value) bool { return compareValues(a, b) == 0 }), slices.Clone(slices.Compact(s.Hosts))

	return s
}

// weight is its memory, in units of about 100 B.
func (s Snapshot) weight() int {
	return 3 + len(s.Values) + len(s.Members)/25 + (len(s.Hosts)+len(s.Clients))/3
}

func (s Snapshot) has(kind diagnose.ChangeKind) bool {
	return slices.ContainsFunc(s.Values, func(v Value) bool { return v.Kind == kind })
}

// isOptional reports whether a snapshot without values of a kind doesn't know them: an empty or rebalancing
// group tells no subscription, and old brokers tell no topic id.
func isOptional(kind diagnose.ChangeKind) bool {
	return slices.Contains([]diagnose.ChangeKind{diagnose.ChangeSubscription, diagnose.ChangeAssignor, diagnose.ChangeProtocol, diagnose.ChangeRecreated}, kind)
}

// inherit keeps the values that the reading before knew, and this one doesn't.
func (s Snapshot) inherit(before Snapshot) Snapshot {
	read := s
	if len(s.Clients) == 0 {
		s.Clients = before.Clients
	}

	if len(subtract(s.Hosts, before.Hosts)) == 0 { // or the host on which a member comes back would be new
		s.Hosts = before.Hosts
	}

	for _, v := range before.Values {
		if isOptional(v.Kind) && !read.has(v.Kind) {
			s.Values = append(s.Values, v)
		}
	}

	slices.SortFunc(s.Values, compareValues)
	return s
}

// compare lists the differences of two sorted snapshots, without entity and times.
func compare(before, after Snapshot) []diagnose.Change {
	var out []diagnose.Change
	differs := func(v Value, was, is string) {
		if !isOptional(v.Kind) || (before.has(v.Kind) && after.has(v.Kind)) {
			isFirst := v.Kind == diagnose.ChangeAllow && len(before.Values) == 0
			out = append(out, diagnose.Change{Kind: v.Kind, Key: v.Key, Item: v.Item, Host: v.Host, Before: was, After: is, First: isFirst})
		}
	}

	for _, v := range after.Values {
		if i, found := slices.BinarySearchFunc(before.Values, v, compareValues); !found {
			differs(v, "", v.Text)
		} else if before.Values[i] != v {
			differs(v, before.Values[i].Text, v.Text)
		}
	}

	for _, v := range before.Values {
		if _, found := slices.BinarySearchFunc(after.Values, v, compareValues); !found {
			differs(v, v.Text, "")
		}
	}

	if slices.ContainsFunc(out, func(c diagnose.Change) bool {
		return c.Kind == diagnose.ChangePartitions || c.Kind == diagnose.ChangeRecreated
	}) { // new partitions always bring new replicas
		out = slices.DeleteFunc(out, func(c diagnose.Change) bool { return c.Kind == diagnose.ChangeReplicas })
	}

	if !slices.Equal(before.Members, after.Members) {
		hosts := subtract(after.Hosts, before.Hosts)
		out = append(out, diagnose.Change{
			Kind: diagnose.ChangeMembers, Before: strconv.Itoa(len(before.Members)), After: strconv.Itoa(len(after.Members)),
			Joined: len(subtract(after.Members, before.Members)), Left: len(subtract(before.Members, after.Members)), Names: hosts[:min(len(hosts), maxNames)],
		})
	}

	return out
}

// describeAppearance is the change for an entity that wasn't there.
func describeAppearance(s Snapshot) diagnose.Change {
	c := diagnose.Change{Kind: diagnose.ChangeAppeared}
	for _, v := range s.Values {
		if v.Kind == diagnose.ChangePartitions {
			c.After = v.Text
		} else if v.Kind == diagnose.ChangeSubscription && len(c.Names) < maxNames {
			c.Names = append(c.Names, v.Item)
		}
	}

	return c
}

// intersect returns what both of two sorted lists have.
func intersect(a, b []uint32) []uint32 { return subtract(a, subtract(a, b)) }

// subtract returns what only the first of two sorted lists has.
func subtract[T cmp.Ordered](a, b []T) (out []T) {
	for _, x := range a {
		if _, found := slices.BinarySearch(b, x); !found {
			out = append(out, x)
		}
	}
	return out
}
