package changelog

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// groupOn returns a group with one consumer on a host, and no evidence of its past.
func groupOn(host string) *diagnose.Group {
	now := diagnose.GroupSnapshot{At: minutes(15), Members: []diagnose.Member{{ID: "m", Host: "/" + host}}}
	return &diagnose.Group{ID: "g", Snapshots: []diagnose.GroupSnapshot{now}}
}

// groupWithMembers returns a group that had one membership long ago, and the others a minute apart from minute 10 on.
// A member is written as id/client id/host.
func groupWithMembers(memberships ...string) *diagnose.Group {
	group := &diagnose.Group{Reading: diagnose.Reading{Status: diagnose.StatusOK}, ID: "g"}

	for i, membership := range memberships {
		record := diagnose.GroupRecord{At: minutes(9 + i)}
		if i == 0 {
			record.At = minutes(0)
		}

		present := diagnose.GroupSnapshot{At: record.At}
		for _, member := range strings.Fields(membership) {
			parts := strings.Split(member, "/")
			record.Members = append(record.Members, diagnose.RecordMember{ID: parts[0], ClientID: parts[1], Host: parts[2]})
			present.Members = append(present.Members, diagnose.Member{ID: parts[0], ClientID: parts[1], Host: parts[2]})
		}

		group.History.Records = append(group.History.Records, record)
		group.Snapshots = []diagnose.GroupSnapshot{present}
	}
	return group
}

func TestAReleaseIsSuspectedIfOnlyItsConsumersFail(t *testing.T) {
	for name, c := range map[string]struct {
		memberships []string
		lost        string
		want        []string
	}{
		"one new pod of three keeps crashing": {
			[]string{"a/app/A b/app/B", "a/app/A b/app/B c/app/C", "a/app/A b/app/B d/app/C", "a/app/A b/app/B"},
			"c d", []string{"C"},
		},
		"new client ids on the same host": {
			[]string{"a/app-old/A", "b/app-new/A", "c/app-new/A", "d/app-new/A"},
			"a b c", []string{"app-new"},
		},
		"only new member ids": {
			[]string{"a/app/A b/app/B", "c/app/A d/app/B", "e/app/A f/app/B"},
			"a b c d", nil,
		},
		"an older consumer fails too": {
			[]string{"a/app/A b/app/B", "c/app/C", "d/app/A", "e/app/C"},
			"a b c d", nil,
		},
		"the new pod is healthy": {
			[]string{"a/app/A b/app/B", "a/app/A c/app/C"},
			"b", nil,
		},
		"each start makes up a client id": {
			[]string{"a/app-1/A", "b/app-2/A", "c/app-3/A", "d/app-4/A"},
			"a b c", nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			group := groupWithMembers(c.memberships...)
			finding := diagnose.Finding{
				Class: diagnose.CrashLoop, Subject: "group g", Urgency: diagnose.ActNow, At: minutes(12),
				Facts: []diagnose.Fact{diagnose.FactTime("first_at", minutes(10))},
			}
			for _, id := range strings.Fields(c.lost) {
				finding.Scope.Members = append(finding.Scope.Members, diagnose.ScopeMember{ID: id})
			}

			evidence := diagnose.Evidence{At: minutes(13), Target: diagnose.Target{Group: "g"}, Groups: []diagnose.Group{*group}}
			changes, _ := FindMembers(&evidence, Group("g"))
			evidence.Changes = &diagnose.Changes{List: changes}

			diagnosis := diagnose.Diagnosis{Findings: []diagnose.Finding{finding}}
			diagnosis.Changes = Report(&evidence, diagnosis)

			suspect, found := FindSuspect(diagnosis)
			if found != (c.want != nil) || !slices.Equal(suspect.Names, c.want) {
				t.Errorf("suspect: %+v (found: %t), want %v", suspect, found, c.want)
			}
		})
	}
}

func TestANewPodIsNoSuspectForAFaultThatIsNotItsOwn(t *testing.T) {
	group := groupWithMembers("old/app/A", "old/app/A new/app/B", "new/app/B", "again/app/B")
	change := diagnose.Change{
		Of: Group("g"), Kind: diagnose.ChangeMembers, Joined: 1, Names: []string{"B"}, From: minutes(10), To: minutes(10),
	}

	for name, c := range map[string]struct {
		class    diagnose.Class
		evicted  string
		releases int
	}{
		"only the new pod was evicted":  {diagnose.PollInterval, "new", 1},
		"the older pod was evicted too": {diagnose.PollInterval, "old new", 0},
		"both lost their session":       {diagnose.SessionTimeout, "old new", 0},
		"the older pod was stopped":     {diagnose.ProcessGone, "old new", 1},
		"the new pod stalls at startup": {diagnose.JoinSyncRace, "new", 0},
	} {
		finding := diagnose.Finding{Class: c.class}
		for id := range strings.FieldsSeq(c.evicted) {
			finding.Scope.Members = append(finding.Scope.Members, diagnose.ScopeMember{ID: id})
		}

		if got := findReleases([]diagnose.Change{change}, group, finding); len(got) != c.releases {
			t.Errorf("%s: got %d releases, want %d", name, len(got), c.releases)
		}
	}
}

func TestANewPodsStallIsNoReleasesIfAnOlderPodWasEvictedForOne(t *testing.T) {
	group := groupWithMembers("old/app/A", "old/app/A new/app/B", "new/app/B")
	change := diagnose.Change{
		Of: Group("g"), Kind: diagnose.ChangeMembers, Joined: 1, Names: []string{"B"}, From: minutes(10), To: minutes(10),
	}

	findingOn := func(class diagnose.Class, member string) diagnose.Finding {
		return diagnose.Finding{Class: class, Scope: diagnose.Scope{Members: []diagnose.ScopeMember{{ID: member}}}}
	}

	for lostTo, want := range map[diagnose.Class]int{diagnose.RebalanceTimeout: 0, diagnose.PollInterval: 0, diagnose.SessionTimeout: 1} {
		got := findReleases([]diagnose.Change{change}, group, findingOn(diagnose.SlowBatch, "new"), findingOn(lostTo, "old"))
		if len(got) != want {
			t.Errorf("the older pod was lost to %s: got %d releases, want %d", lostTo, len(got), want)
		}
	}
}
