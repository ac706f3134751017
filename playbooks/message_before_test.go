package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestChangesOnTheCardAndInTheThread(t *testing.T) {
	set, stuck := defaultSet(t), diagnosisOf(t, "stuck-partition/live-poison")
	group, onset := diagnose.ParseSubject(stuck.Primary().Subject).Name, changelog.FindOnset(stuck)
	quota := func(after time.Duration) []diagnose.Change {
		return []diagnose.Change{{
			Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "*"}, Kind: diagnose.ChangeSetting,
			Key: "consumer_byte_rate", After: "2048", From: onset.Add(after - time.Minute), To: onset.Add(after),
		}}
	}
	compared := func(since time.Duration) []diagnose.Comparison {
		return []diagnose.Comparison{
			{Aspect: diagnose.AspectQuotas, Reading: diagnose.Reading{Status: diagnose.StatusOK, Source: changelog.Source, AsOf: stuck.At}, Since: onset.Add(since)},
			{Aspect: diagnose.AspectACLs, Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Source: changelog.Source}},
		}
	}
	const words = "the default client id got consumer_byte_rate=2048; it had no such quota."
	for name, c := range map[string]struct {
		changes      *diagnose.Changes
		card, answer string
	}{
		"before it":             {&diagnose.Changes{List: quota(-time.Minute), Compared: compared(-time.Hour)}, words, words},
		"a remedy":              {&diagnose.Changes{List: quota(2 * time.Minute), Compared: compared(-time.Hour)}, "", "I can't tie it to a change in the 15 minutes"},
		"none":                  {&diagnose.Changes{Compared: compared(-time.Hour)}, "", "I saw no change in what I compared, in the 15 minutes"},
		"a young change log":    {&diagnose.Changes{Compared: compared(-5 * time.Minute)}, "", "in the 5 minutes before"},
		"a change log too late": {&diagnose.Changes{Compared: compared(time.Minute)}, "", "I don't know what changed before it began"},
		"nothing readable":      {&diagnose.Changes{Compared: compared(0)[1:]}, "", "I don't know what changed"},
		"an older diagnosis":    {nil, "", "I don't know what changed"},
	} {
		d := stuck
		d.Changes = changelog.Report(&diagnose.Evidence{At: d.At, Target: diagnose.Target{Group: group}, Changes: c.changes}, d)
		v := viewIn(set, d, "ailing")
		for _, line := range []richtext.Rich{wording.Card(v).Before, wording.Answer(v).Before} {
			if got := line.String(); (got == "") != (c.card == "") || !strings.HasSuffix(got, c.card) {
				t.Errorf("%s: the card has %q, want %q", name, got, c.card)
			}
		}
		if got := show(askAbout(v, "what changed?")); !strings.Contains(got, c.answer) || c.changes != nil && !strings.Contains(got, "ACLs (access denied)") {
			t.Errorf("%s: the answer is\n%s\nwant %q, and that ACLs weren't read", name, got, c.answer)
		}
	}
}
