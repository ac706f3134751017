package changelog

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWhichChangesBelongToATrouble(t *testing.T) {
	setting := func(a diagnose.Aspect, of diagnose.Entity, key string) diagnose.Change {
		return diagnose.Change{Aspect: a, Of: of, Kind: diagnose.ChangeSetting, Key: key}
	}
	quota := func(user, client, key string) diagnose.Change {
		return setting(diagnose.AspectQuotas, diagnose.Entity{Kind: diagnose.EntityClient, Name: client, User: user}, key)
	}
	acl := func(name string, prefixed bool) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectACLs, Of: diagnose.Entity{Kind: diagnose.EntityTopic, Name: name, Prefixed: prefixed}, Kind: diagnose.ChangeAllow}
	}
	members := func(group, after string, joined int) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectGroups, Of: Group(group), Kind: diagnose.ChangeMembers, After: after, Joined: joined}
	}
	const reads, listed, belongs = "consumer_byte_rate", "listed", "belongs"
	own := setting(diagnose.AspectTopicSettings, Topic("orders"), "retention.ms")
	for name, c := range map[string]struct {
		diagnose.Change
		// from and to are minutes from the onset.
		from, to int
		want     string
	}{
		"its topic":                   {own, -3, -2, belongs},
		"too long before":             {own, -17, -16, listed},
		"a remedy":                    {own, 2, 3, listed},
		"while the bot was down":      {own, -300, 4, belongs},
		"another topic":               {setting(diagnose.AspectTopicSettings, Topic("other"), "retention.ms"), -3, -2, ""},
		"its leader":                  {setting(diagnose.AspectBrokerSettings, Broker(2), "num.io.threads"), -3, -2, belongs},
		"its coordinator":             {setting(diagnose.AspectBrokerSettings, Broker(1), "num.io.threads"), -3, -2, belongs},
		"another broker":              {setting(diagnose.AspectBrokerSettings, Broker(3), "num.io.threads"), -3, -2, ""},
		"its client's quota":          {quota("", "app", reads), -3, -2, belongs},
		"the default quota":           {quota("*", "", reads), -3, -2, belongs},
		"a quota on writes":           {quota("", "app", "producer_byte_rate"), -3, -2, ""},
		"a neighbour's quota":         {quota("", "other", reads), -3, -2, ""},
		"a user's quota":              {quota("alice", "", reads), -3, -2, listed},
		"its client id of a user":     {quota("bob", "app", reads), -3, -2, listed},
		"a default that it overrides": {quota("", "*", "request_percentage"), -3, -2, ""},
		"an ACL on a prefix":          {acl("ord", true), -3, -2, belongs},
		"an ACL on all":               {acl("*", false), -3, -2, belongs},
		"an ACL on another topic":     {acl("ord", false), -3, -2, ""},
		"its deploy":                  {members("g", "2", 2), -3, -2, belongs},
		"members that it cost":        {members("g", "2", 1), -1, 1, listed},
		"the loss of all members":     {members("g", "0", 0), -1, 0, listed},
		"the deploy of another group": {members("other", "2", 2), -3, -2, ""},
	} {
		c.From, c.To = minutes(c.from), minutes(c.to)
		e := diagnose.Evidence{At: minutes(5), Target: diagnose.Target{Group: "g"}, Changes: &diagnose.Changes{List: []diagnose.Change{c.Change}}, Groups: []diagnose.Group{{
			ID: "g", Coordinator: 1, Snapshots: []diagnose.GroupSnapshot{{Members: []diagnose.Member{{ClientID: "app"}}}},
			Progress: diagnose.Progress{
				Partitions: []diagnose.PartitionProgress{{TopicPartition: diagnose.TopicPartition{Topic: "orders"}, Leader: 2}},
				Quotas:     []diagnose.ClientQuota{{ClientID: "app", Key: "request_percentage"}},
			},
		}}}
		r := Report(&e, diagnose.Diagnosis{Findings: []diagnose.Finding{{Subject: "group g", Facts: []diagnose.Fact{diagnose.FactTime("since", t0)}}}})
		if got := []string{"", listed, belongs}[len(r.List)+len(r.JustBefore)]; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOfChangesAsNearTheMostSpecificLeads(t *testing.T) {
	change := func(a diagnose.Aspect, of diagnose.Entity, minute int) diagnose.Change {
		return diagnose.Change{Aspect: a, Of: of, Key: "consumer_byte_rate", From: minutes(minute - 1), To: minutes(minute)}
	}
	r := diagnose.ChangeReport{Onset: t0, Around: diagnose.Surroundings{Subject: Group("g"), Topics: []string{"t"}, Brokers: []string{"1"}, Clients: []string{"app"}}}
	r.List = []diagnose.Change{
		change(diagnose.AspectGroups, Group("g"), -3), change(diagnose.AspectBrokerSettings, Broker(1), 0),
		change(diagnose.AspectTopicSettings, Topic("t"), 0), change(diagnose.AspectQuotas, diagnose.Entity{Kind: diagnose.EntityClient, Name: "app"}, -1),
	}
	got := ""
	for _, c := range PickJustBefore(r, diagnose.Finding{}) {
		got += c.Of.Name + " "
	}
	if got != "app t 1 g " {
		t.Errorf("the order is %q", got)
	}
}

// Whatever harmless changes surround it, the one that fits leads, stands alone on the card, and survives the report's bound.
func TestHarmlessChangesNeverDisplaceOneThatFits(t *testing.T) {
	client := diagnose.Entity{Kind: diagnose.EntityClient, Name: "app"}
	setting := func(a diagnose.Aspect, of diagnose.Entity, key, before, after string) diagnose.Change {
		return diagnose.Change{Aspect: a, Of: of, Kind: diagnose.ChangeSetting, Key: key, Before: before, After: after}
	}
	acl := diagnose.Change{Aspect: diagnose.AspectACLs, Of: Topic("t"), Kind: diagnose.ChangeAllow, After: Present}
	first, deny := acl, acl
	first.First, first.Item, deny.Kind = true, "User:first", diagnose.ChangeDeny
	fitting := []diagnose.Change{
		first, deny, setting(diagnose.AspectQuotas, client, "consumer_byte_rate", "", "100"),
		{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: 2, Joined: 2, Names: []string{"10.0.0.7"}},
		{Aspect: diagnose.AspectRecordSizes, Of: Topic("t"), Kind: diagnose.ChangeRate, Before: "6", After: "90"},
	}
	noise := []diagnose.Change{
		acl, setting(diagnose.AspectQuotas, client, "request_percentage", "", "200"),
		setting(diagnose.AspectTopicSettings, Topic("t"), "retention.ms", "1", "2"), setting(diagnose.AspectBrokerSettings, Broker(1), "num.io.threads", "8", "9"),
		{Aspect: diagnose.AspectRates, Of: Group("g"), Kind: diagnose.ChangeRate, Before: "6", After: "0"},
		{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeAppeared},
	}
	f := diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group g"}
	for seed := range uint64(*histories) {
		random := rand.New(rand.NewPCG(seed, 0))
		draw := func(from []diagnose.Change, earliest, span int) diagnose.Change {
			c, at := from[random.IntN(len(from))], earliest+random.IntN(span)
			c.From, c.To = minutes(at-1), minutes(at)
			return c
		}
		want := draw(fitting, -3, 3)
		r := diagnose.ChangeReport{Onset: minutes(10), To: minutes(10), Around: diagnose.Surroundings{Subject: Group("g"), Topics: []string{"t"}, Brokers: []string{"1"}, Clients: []string{"app"}}}
		for r.List = append(r.List, want); random.IntN(30) > 0; {
			r.List = append(r.List, draw(noise, -20, 30))
		}
		slices.SortFunc(r.List, diagnose.Change.Compare)
		r.Releases = findReleases(r.List, groupOn("10.0.0.7"), f)
		d := Backdate(diagnose.Diagnosis{Findings: []diagnose.Finding{f}, Changes: finish(r, f)}, t0)
		if suspect, found := FindSuspect(d); !found || !suspect.To.Equal(want.To) || suspect.Aspect != want.Aspect || CountTelling(d.Changes.JustBefore, f) != 1 {
			t.Fatalf("seed %d: want %+v, got %+v", seed, want, d.Changes.JustBefore)
		}
	}
}

func TestADeployStaysApartFromWhatBecameOfItsMembers(t *testing.T) {
	j := New()
	for i, ids := range []string{"a b", "b c", "c d", "d", "e", "f g", "h i", ""} {
		var s Snapshot
		for id := range strings.FieldsSeq(ids) {
			s.AddMember(id, "/h")
		}
		j.Observe(Reading{Aspect: diagnose.AspectGroups, Began: minutes(i), Ended: minutes(i), Snapshots: map[diagnose.Entity]Snapshot{Group("g"): s}})
	}
	all := j.List(t0, minutes(9), everything)
	if len(all) != 2 || !IsDeploy(all[0]) || all[0].After != "2" || all[0].Left != 2 || all[1].After != "0" {
		t.Errorf("%+v", all)
	}
}

func TestGroupsAfterDifferentChangesAreToldApart(t *testing.T) {
	digest := func(c diagnose.Change, minute int) uint32 {
		c.From, c.To = minutes(minute), minutes(minute)
		return DigestLastChange(diagnose.Diagnosis{
			Findings: []diagnose.Finding{{Class: diagnose.SlowBatch, Subject: "group g"}},
			Changes:  &diagnose.ChangeReport{Onset: t0, Around: diagnose.Surroundings{Subject: Group("g")}, JustBefore: []diagnose.Change{c}},
		})
	}
	deny := func(topic string) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectACLs, Of: Topic(topic), Kind: diagnose.ChangeDeny, Key: "Read", After: Present}
	}
	deploy := diagnose.Change{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeAssignor}
	setting := diagnose.Change{Aspect: diagnose.AspectTopicSettings, Of: Topic("a"), Kind: diagnose.ChangeSetting, Key: "max.message.bytes"}
	if a := digest(deny("a"), -1); a == 0 || a != digest(deny("b"), -2) || a == digest(deploy, -1) {
		t.Error("like changes differ, or unlike ones don't")
	}
	if digest(deploy, -10) != 0 || digest(setting, -1) != 0 {
		t.Error("a far or unlikely change parts groups")
	}
}

func TestBrokersThatAreDownDidNotLeaveJustBefore(t *testing.T) {
	left := diagnose.Change{Aspect: diagnose.AspectBrokers, Of: Broker(2), Kind: diagnose.ChangeGone, From: minutes(-1), To: t0}
	r := diagnose.ChangeReport{Changes: diagnose.Changes{List: []diagnose.Change{left}}, Onset: t0, Around: cluster}
	for class, want := range map[diagnose.Class]int{diagnose.BrokerDown: 0, diagnose.UnderReplicated: 1} {
		if got := PickJustBefore(r, diagnose.Finding{Class: class}); len(got) != want {
			t.Errorf("%s: %+v", class, got)
		}
	}
}

func TestAHostOnWhichAMemberComesBackIsNotNew(t *testing.T) {
	for host, want := range map[string]int{"/a": 0, "/b": 1} {
		j, snapshots := New(), make([]Snapshot, 3)
		snapshots[0].AddMember("old", "/a")
		snapshots[2].AddMember("new", host)
		for i, s := range snapshots {
			j.Observe(Reading{Aspect: diagnose.AspectGroups, Began: minutes(i), Ended: minutes(i), Snapshots: map[diagnose.Entity]Snapshot{Group("g"): s}})
		}
		if all := j.List(t0, minutes(9), everything); len(all) != 1 || len(all[0].Names) != want {
			t.Errorf("%s: %+v", host, all)
		}
	}
}

func TestEvictedMembersThatCameBackAreNoChangeJustBefore(t *testing.T) {
	f := diagnose.Finding{
		Class: diagnose.SessionTimeout, Family: diagnose.FamilyEvictionTrigger, Subject: "group g",
		At: minutes(14), Facts: []diagnose.Fact{diagnose.FactTime("first_at", minutes(10))},
	}
	for name, c := range map[string]struct {
		to    int
		hosts []string
		want  int
	}{
		"their first return":      {10, nil, 0},
		"their last return":       {14, nil, 0},
		"members on new hosts":    {10, []string{"10.0.0.7"}, 1},
		"a deploy shortly before": {9, nil, 1},
	} {
		r := diagnose.ChangeReport{Onset: minutes(10), Around: diagnose.Surroundings{Subject: Group("g")}}
		r.List = []diagnose.Change{{
			Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: 2, Joined: 2,
			Names: c.hosts, From: minutes(c.to - 1), To: minutes(c.to),
		}}
		if got := PickJustBefore(r, f); len(got) != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAChangeIsAskedAboutOnlyIfItMayTellWhatIsOpen(t *testing.T) {
	replaced := func(at int, hosts ...string) diagnose.Change {
		return diagnose.Change{
			Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: 2, Joined: 2,
			Names: hosts, From: minutes(at - 1), To: minutes(at),
		}
	}
	setting := func(a diagnose.Aspect, of diagnose.Entity, key, after string) diagnose.Change {
		return diagnose.Change{Aspect: a, Of: of, Kind: diagnose.ChangeSetting, Key: key, After: after, From: minutes(9), To: minutes(10)}
	}
	quota := setting(diagnose.AspectQuotas, diagnose.Entity{Kind: diagnose.EntityClient, Name: "app"}, "consumer_byte_rate", "100")
	timeout := setting(diagnose.AspectTimeouts, Group("g"), "session.timeout.ms", "6000")
	for name, c := range map[string]struct {
		class      diagnose.Class
		confidence diagnose.Confidence
		change     diagnose.Change
		want       bool
	}{
		"the quota that throttles":            {diagnose.ThrottledClient, diagnose.Confirmed, quota, true},
		"a deploy before throttling":          {diagnose.ThrottledClient, diagnose.Confirmed, replaced(9), false},
		"a deploy before crashes":             {diagnose.CrashLoop, diagnose.Confirmed, replaced(9, "10.0.0.7"), true},
		"only new member ids before crashes":  {diagnose.CrashLoop, diagnose.Confirmed, replaced(9), false},
		"restarts after crashes":              {diagnose.CrashLoop, diagnose.Confirmed, replaced(10), false},
		"new hosts as the crashes began":      {diagnose.CrashLoop, diagnose.Confirmed, replaced(10, "10.0.0.7"), true},
		"a quota before crashes":              {diagnose.CrashLoop, diagnose.Likely, quota, false},
		"a new timeout before evictions":      {diagnose.JoinSyncRace, diagnose.Likely, timeout, true},
		"restarts before evictions":           {diagnose.SessionTimeout, diagnose.Likely, replaced(9), false},
		"evictions whose cause is confirmed":  {diagnose.PollInterval, diagnose.Confirmed, replaced(9, "10.0.0.7"), true},
		"a cause that is none of the clients": {diagnose.StuckPartition, diagnose.Likely, replaced(9, "10.0.0.7"), false},
	} {
		entry, _ := diagnose.Lookup(c.class)
		f := diagnose.Finding{
			Class: c.class, Family: entry.Family, Confidence: c.confidence, Subject: "group g",
			At: minutes(14), Facts: []diagnose.Fact{diagnose.FactTime("first_at", minutes(10))},
		}
		r := diagnose.ChangeReport{Onset: minutes(10), To: minutes(15), Around: diagnose.Surroundings{Subject: Group("g"), Clients: []string{"app"}}}
		r.List = []diagnose.Change{c.change}
		r.Releases = findReleases(r.List, groupOn("10.0.0.7"), f)
		d := diagnose.Diagnosis{Findings: []diagnose.Finding{f}, Changes: finish(r, f)}
		if _, found := FindSuspect(d); found != c.want || len(d.Changes.JustBefore) != 1 {
			t.Errorf("%s: asked about: %t, just before: %+v", name, found, d.Changes.JustBefore)
		}
	}
}

func TestALoopsEarlierEvictionsAreNoChangeJustBefore(t *testing.T) {
	f := diagnose.Finding{
		Class: diagnose.SessionTimeout, Family: diagnose.FamilyEvictionTrigger, Subject: "group g", At: minutes(15),
		Facts: []diagnose.Fact{diagnose.FactTime("first_at", minutes(10))},
	}
	for began, want := range map[int]int{10: 0, 9: 1} { // a deploy before the first eviction still counts
		r := diagnose.ChangeReport{Onset: minutes(10), Around: diagnose.Surroundings{Subject: Group("g")}}
		r.List = []diagnose.Change{{
			Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: 2, Joined: 2,
			From: minutes(began - 1), To: minutes(began), Until: minutes(12),
		}}
		if got := PickJustBefore(r, f); len(got) != want {
			t.Errorf("members changed from minute %d: %v, want %d", began, got, want)
		}
	}
}
