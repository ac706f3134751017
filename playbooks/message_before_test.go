package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
)

func TestChangesOnTheCardAndInTheThread(t *testing.T) {
	set, stuck := defaultSet(t), diagnosisOf(t, "stuck-partition/live-poison")
	group, onset := subjects.Parse(stuck.Primary().Subject).Name, journal.FindOnset(stuck)
	quota := func(after time.Duration) []diagnose.Change {
		return []diagnose.Change{{
			Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "*"}, Kind: diagnose.ChangeSetting,
			Key: "consumer_byte_rate", After: "2048", From: onset.Add(after - time.Minute), To: onset.Add(after),
		}}
	}
	compared := func(since time.Duration) []diagnose.Comparison {
		return []diagnose.Comparison{
			{Aspect: diagnose.AspectQuotas, Reading: diagnose.Reading{Status: diagnose.StatusOK, Source: journal.Source, AsOf: stuck.At}, Since: onset.Add(since)},
			{Aspect: diagnose.AspectACLs, Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Source: journal.Source}},
		}
	}
	const words = "the default client id got consumer_byte_rate=2048; it had no such quota."
	for name, c := range map[string]struct {
		changes      *diagnose.Changes
		card, answer string
	}{
		"before it":          {&diagnose.Changes{List: quota(-time.Minute), Compared: compared(-time.Hour)}, words, words},
		"a remedy":           {&diagnose.Changes{List: quota(2 * time.Minute), Compared: compared(-time.Hour)}, "", "I can't tie it to a change in the 15 minutes"},
		"none":               {&diagnose.Changes{Compared: compared(-time.Hour)}, "", "I saw no change in what I compared, in the 15 minutes"},
		"a young journal":    {&diagnose.Changes{Compared: compared(-5 * time.Minute)}, "", "in the 5 minutes before"},
		"a journal too late": {&diagnose.Changes{Compared: compared(time.Minute)}, "", "I don't know what changed before it began"},
		"nothing readable":   {&diagnose.Changes{Compared: compared(0)[1:]}, "", "I don't know what changed"},
		"an older diagnosis": {nil, "", "I don't know what changed"},
	} {
		d := stuck
		d.Changes = journal.Report(&diagnose.Evidence{At: d.At, Target: diagnose.Target{Group: group}, Changes: c.changes}, d)
		v := viewIn(set, d, "ailing")
		for _, line := range []Rich{Root(v).Before, Answer(v).Before} {
			if got := line.String(); (got == "") != (c.card == "") || !strings.HasSuffix(got, c.card) {
				t.Errorf("%s: the card has %q, want %q", name, got, c.card)
			}
		}
		if got := show(askAbout(v, "what changed?")); !strings.Contains(got, c.answer) || c.changes != nil && !strings.Contains(got, "ACLs (access denied)") {
			t.Errorf("%s: the answer is\n%s\nwant %q, and that ACLs weren't read", name, got, c.answer)
		}
	}
}

func TestWordsOfChanges(t *testing.T) {
	at := time.Date(2026, 3, 4, 14, 2, 0, 0, time.UTC)
	topic, group := journal.Topic("t"), journal.Group("g")
	for want, c := range map[string]diagnose.Change{
		"topic t appeared, with 1 partition":                                 {Of: topic, Kind: diagnose.ChangeAppeared, After: "1"},
		"topic t went from 3 to 6 partitions":                                {Of: topic, Kind: diagnose.ChangePartitions, Before: "3", After: "6"},
		"topic t lost retention.ms=1, and is back at the default":            {Of: topic, Kind: diagnose.ChangeSetting, Key: "retention.ms", Before: "1"},
		"topic t lost the ACL that allows Read to User:%s":                   {Of: topic, Kind: diagnose.ChangeAllow, Key: "Read", Item: "User:%s", Host: "*", Before: "yes"},
		"broker 2 left the cluster":                                          {Of: journal.Broker(2), Kind: diagnose.ChangeGone},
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

func TestAHealthyAnswerMentionsTheLastHour(t *testing.T) {
	at := time.Date(2026, 3, 4, 14, 2, 0, 0, time.UTC)
	grown := func(ago time.Duration, to string) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectTopics, Of: journal.Topic("t"), Kind: diagnose.ChangePartitions, Before: "1", After: to, From: at.Add(-ago), To: at.Add(-ago)}
	}
	d := diagnose.Diagnosis{At: at, Findings: []diagnose.Finding{{Class: diagnose.Quiet, Subject: "topic t"}}}
	d.Changes = journal.Report(&diagnose.Evidence{At: at, Target: diagnose.Target{Topic: "t"}, Changes: &diagnose.Changes{List: []diagnose.Change{grown(2*time.Hour, "2"), grown(time.Minute, "3")}}}, d)
	if got := Answer(View{Diagnosis: &d}).Before.String(); got != "In the last hour: at 14:01 UTC topic t went from 1 to 3 partitions." {
		t.Error(got)
	}
}
