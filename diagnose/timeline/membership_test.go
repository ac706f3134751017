package timeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// newRecord has the members of a text such as "a b1/b", in which b1 has the instance id b.
func newRecord(secondsAgo int, generation int32, members string) diagnose.GroupRecord {
	record := diagnose.GroupRecord{At: ago(secondsAgo), Generation: generation}
	for member := range strings.FieldsSeq(members) {
		id, instance, _ := strings.Cut(member, "/")
		record.Members = append(record.Members, diagnose.RecordMember{ID: id, InstanceID: instance})
	}
	return record
}

func newSnapshot(secondsAgo int, state diagnose.GroupState, members string) diagnose.GroupSnapshot {
	snapshot := diagnose.GroupSnapshot{At: ago(secondsAgo), State: string(state), Epoch: -1}
	for id := range strings.FieldsSeq(members) {
		snapshot.Members = append(snapshot.Members, diagnose.Member{ID: id})
	}
	return snapshot
}

func newRecordedGroup(records ...diagnose.GroupRecord) *diagnose.Group {
	g := &diagnose.Group{ID: "g"}
	g.History.Status = diagnose.StatusOK
	g.History.Records = records
	return g
}

func joinIDs(members []diagnose.RecordMember) string {
	var ids []string
	for _, member := range members {
		ids = append(ids, member.ID)
	}
	return strings.Join(ids, " ")
}

func TestListingsAreInTheOrderOfTimeAndCiteTheirSource(t *testing.T) {
	g := newRecordedGroup(newRecord(100, 1, "a"), newRecord(40, 2, "a b"))
	g.History.Records[1].StateAt = ago(60) // its leader took 20 s to sync
	g.Snapshots = []diagnose.GroupSnapshot{
		newSnapshot(90, diagnose.GroupStable, "a"),
		newSnapshot(50, diagnose.GroupCompletingRebalance, "a b"),
	}
	g.Reading = diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: askedAt}

	var got []string
	for _, listing := range Build(g, askedAt).Membership.Listings {
		got = append(got, strings.TrimPrefix(listing.Path, "groups[g]."))
	}

	want := []string{"history.records[0]", "snapshots[0]", "history.records[1]", "snapshots[1]", "status"}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAReplacedStaticMemberIsGoneButNotLost(t *testing.T) {
	// The members are out of order, as a collector may have them.
	records := []diagnose.GroupRecord{newRecord(20, 1, "stays s1/s left t1/t"), newRecord(10, 2, "s2/s stays new")}
	step := slices.Collect(WalkRecords(records))[0]

	for name, c := range map[string]struct {
		got  []diagnose.RecordMember
		want string
	}{
		"gone":   {step.ListGone(), "left s1 t1"},
		"lost":   {step.ListLost(), "left t1"},
		"joined": {step.ListJoined(), "new s2"},
		"stayed": {step.ListStayed(), "stays"},
	} {
		if got := joinIDs(c.got); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDeparturesComeFromRecordsAndSnapshots(t *testing.T) {
	g := newRecordedGroup(newRecord(100, 1, "a b"), newRecord(80, 2, "a"), newRecord(60, 3, "a b"))
	g.Snapshots = []diagnose.GroupSnapshot{newSnapshot(10, diagnose.GroupPreparingRebalance, "a")}
	membership := Build(g, askedAt).Membership

	describe := func(m Membership) (departures []string) {
		for _, d := range m.ListDepartures() {
			departures = append(departures, fmt.Sprintf("%s after %d, back in %d", d.Member.ID, d.Last, d.Relisted))
		}
		return departures
	}

	want := []string{"b after 0, back in 2", "b after 2, back in -1"}
	if got := describe(membership); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := describe(membership.OnlyRecorded()); !slices.Equal(got, want[:1]) {
		t.Errorf("by the records: got %q, want %q", got, want[:1])
	}
}

func TestAGroupThatIsNoLongerListedHasEndedItsRun(t *testing.T) {
	g := &diagnose.Group{Reading: diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: askedAt}}
	g.Snapshots = []diagnose.GroupSnapshot{newSnapshot(600, diagnose.GroupStable, "a")}

	runs := Build(g, askedAt).Runs
	if len(runs) != 1 || !runs[0].To.Equal(askedAt) {
		t.Errorf("its runs are %+v, want one that ends now", runs)
	}
}

func TestACommitBelongsToWhoeverHeldItsPartition(t *testing.T) {
	partition := diagnose.TopicPartition{Topic: "orders"}
	g := newRecordedGroup(newRecord(100, 1, "a"), newRecord(40, 2, "b"))
	g.History.Records[1].StateAt = ago(50)
	for _, record := range g.History.Records {
		record.Members[0].Partitions = []diagnose.TopicPartition{partition}
	}
	g.History.Commits = []diagnose.Commit{
		{At: ago(90), TopicPartition: partition, Offset: 10},
		{At: ago(80), TopicPartition: partition, Offset: 25},
		{At: ago(70), TopicPartition: partition, Offset: 25},
		{At: ago(45), TopicPartition: partition, Offset: 25},
	}

	commits := Build(g, askedAt).Commits()

	if got := commits.listRequests("a", ago(100), askedAt); !slices.Equal(got, []int{0, 1, 2}) {
		t.Errorf("the first owner's commits are %v", got)
	}
	if got := commits.listRequests("b", ago(100), askedAt); !slices.Equal(got, []int{3}) {
		t.Errorf("the next owner's commits are %v", got)
	}
	if got := commits.FindLastMove("a", askedAt); !got.Equal(ago(80)) {
		t.Errorf("the first owner's last new offset is of %s", got)
	}
	if got := commits.countRecords("a", ago(90), askedAt); got != 15 {
		t.Errorf("the first owner committed %d records, want 15", got)
	}
	if !commits.NextOwnersReadNothing("a", ago(60)) {
		t.Error("the next owner committed the same offset, and is said to have read something")
	}
}

func TestOnlyAMemberThatWasAddedToASettledGroupIsNotMissed(t *testing.T) {
	for name, c := range map[string]struct {
		records []diagnose.GroupRecord
		want    bool
	}{
		"added later":           {[]diagnose.GroupRecord{newRecord(900, 1, "a"), newRecord(400, 2, "a b"), newRecord(30, 3, "a")}, true},
		"the last pod to start": {[]diagnose.GroupRecord{newRecord(402, 1, "a"), newRecord(400, 2, "a b"), newRecord(30, 3, "a")}, false},
		"a successor":           {[]diagnose.GroupRecord{newRecord(900, 1, "a x"), newRecord(400, 2, "a b"), newRecord(30, 3, "a")}, false},
		"the older one":         {[]diagnose.GroupRecord{newRecord(900, 1, "a"), newRecord(400, 2, "a b"), newRecord(30, 3, "b")}, false},
	} {
		if got := Build(newRecordedGroup(c.records...), askedAt).Membership.HasLostAddedMember(); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
