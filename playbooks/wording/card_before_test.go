package wording

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

func TestWordsOfChanges(t *testing.T) {
	at := time.Date(2026, 3, 4, 14, 2, 0, 0, time.UTC)
	topic, group := changelog.Topic("t"), changelog.Group("g")
	for want, c := range map[string]diagnose.Change{
		"topic t appeared, with 1 partition":                                 {Of: topic, Kind: diagnose.ChangeAppeared, After: "1"},
		"topic t went from 3 to 6 partitions":                                {Of: topic, Kind: diagnose.ChangePartitions, Before: "3", After: "6"},
		"topic t lost retention.ms=1, and is back at the default":            {Of: topic, Kind: diagnose.ChangeSetting, Key: "retention.ms", Before: "1"},
		"topic t lost the ACL that allows Read to User:%s":                   {Of: topic, Kind: diagnose.ChangeAllow, Key: "Read", Item: "User:%s", Host: "*", Before: "yes"},
		"broker 2 left the cluster":                                          {Of: changelog.Broker(2), Kind: diagnose.ChangeGone},
		"group g appeared on topics a, b and others":                         {Of: group, Kind: diagnose.ChangeAppeared, Names: []string{"a", "b", "c"}},
		"group g was probably redeployed (new host h)":                       {Of: group, Kind: diagnose.ChangeMembers, Before: "2", After: "2", Joined: 2, Left: 2, Names: []string{"h"}},
		"group g had 2 of its 3 consumers restart or rejoin (new host h)":    {Of: group, Kind: diagnose.ChangeMembers, Before: "3", After: "3", Joined: 2, Left: 2, Names: []string{"h"}},
		"group g went from 3 to 1 member":                                    {Of: group, Kind: diagnose.ChangeMembers, Before: "3", After: "1", Left: 2},
		"group g changed its assignor from range to sticky":                  {Of: group, Kind: diagnose.ChangeAssignor, Before: "range", After: "sticky"},
		"the default client id of user u got request_percentage=1; it had 2": {Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "*", User: "u"}, Kind: diagnose.ChangeSetting, Key: "request_percentage", Before: "2", After: "1"},
	} {
		c.From, c.To = at.Add(-time.Hour), at
		if got := TellChange(c).String(); got != "between 2026-03-04T13:02:00Z and 2026-03-04T14:02:00Z "+want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestJustBeforeLeavesOutTheComingAndGoingOfNewcomers(t *testing.T) {
	at := time.Date(2026, 3, 4, 14, 2, 0, 0, time.UTC)
	loop := diagnose.Change{
		Of: changelog.Group("g"), Kind: diagnose.ChangeMembers, Names: []string{"h"},
		Before: "1", After: "2", Joined: 3, Left: 2,
		From: at.Add(-10 * time.Second), To: at, Until: at.Add(2 * time.Minute),
	}
	deploy := loop
	deploy.After, deploy.Joined, deploy.Left, deploy.Until = "1", 1, 1, time.Time{}

	for want, change := range map[string]diagnose.Change{
		"Just before: at about 14:02 UTC group g got consumers on the new host h.":      loop,
		"Just before: at about 14:02 UTC group g was probably redeployed (new host h).": deploy,
	} {
		d := diagnose.Diagnosis{At: at, Findings: []diagnose.Finding{{Class: diagnose.JoinSyncRace, Subject: "group g"}}}
		d.Changes = &diagnose.ChangeReport{Onset: at, JustBefore: []diagnose.Change{change}}
		d.Changes.Around.Subject = changelog.Group("g")

		if got := Answer(View{Diagnosis: &d}).Before.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAHealthyAnswerMentionsTheLastHour(t *testing.T) {
	at := time.Date(2026, 3, 4, 14, 2, 0, 0, time.UTC)
	grown := func(ago time.Duration, to string) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectTopics, Of: changelog.Topic("t"), Kind: diagnose.ChangePartitions, Before: "1", After: to, From: at.Add(-ago), To: at.Add(-ago)}
	}
	d := diagnose.Diagnosis{At: at, Findings: []diagnose.Finding{{Class: diagnose.Quiet, Subject: "topic t"}}}
	d.Changes = changelog.Report(&diagnose.Evidence{At: at, Target: diagnose.Target{Topic: "t"}, Changes: &diagnose.Changes{List: []diagnose.Change{grown(2*time.Hour, "2"), grown(time.Minute, "3")}}}, d)
	if got := Answer(View{Diagnosis: &d}).Before.String(); got != "In the last hour: at 14:01 UTC topic t went from 1 to 3 partitions." {
		t.Error(got)
	}
}
