package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestTheFirstStepIsAboutTheOneChangeThatFits(t *testing.T) {
	set := defaultSet(t)
	names, err := listCases("slow-batch/*")
	if err != nil {
		t.Fatal(err)
	}
	var hang diagnose.Diagnosis
	for _, name := range names {
		d := diagnosisOf(t, name)
		if d.Primary().Class == diagnose.SlowBatch && (hang.At.IsZero() || d.At.Before(hang.At)) {
			hang = d
		}
	}
	quota := func(client, before, after string) diagnose.Change {
		return diagnose.Change{
			Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: client}, Kind: diagnose.ChangeSetting,
			Key: "consumer_byte_rate", Before: before, After: after,
		}
	}
	setting := func(key, before, after string) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectTopicSettings, Of: changelog.Topic("t"), Kind: diagnose.ChangeSetting, Key: key, Before: before, After: after}
	}
	members := func(before, after string, left int) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectGroups, Kind: diagnose.ChangeMembers, Before: before, After: after, Left: left, Joined: left}
	}
	deploy := func(size string, left int) diagnose.Change {
		change := members(size, size, left)
		change.Names = []string{"10.0.0.7"}
		return change
	}
	acl := diagnose.Change{Aspect: diagnose.AspectACLs, Of: changelog.Topic("t"), Kind: diagnose.ChangeAllow, Key: "Read", Item: "User:a", Before: "yes"}
	timeout := diagnose.Change{Aspect: diagnose.AspectTimeouts, Kind: diagnose.ChangeSetting, Key: "session.timeout.ms", Before: "45000", After: "6000"}
	subscribed := diagnose.Change{Aspect: diagnose.AspectGroups, Kind: diagnose.ChangeSubscription, Item: "refunds", After: changelog.Present}
	const alter = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type `
	for name, c := range map[string]struct {
		changes       []diagnose.Change
		says, command string
	}{
		"a new quota":               {[]diagnose.Change{quota("app; $(id)", "", "2048")}, "To undo that, set consumer_byte_rate=2048 again.", alter + `clients --entity-name 'app; $(id)' --delete-config consumer_byte_rate`},
		"a lower default":           {[]diagnose.Change{quota("*", "9000", "2048")}, "set it back to 9000", alter + "clients --entity-default --add-config consumer_byte_rate=9000"},
		"a topic's setting":         {[]diagnose.Change{setting("compression.type", "lz4", "zstd")}, "compression.type", alter + "topics --entity-name t --add-config compression.type=lz4"},
		"a managed topic":           {[]diagnose.Change{setting("compression.type", "lz4", "zstd")}, "If an operator manages it, change it there.", alter + "topics --entity-name t --add-config compression.type=lz4"},
		"beside a harmless one":     {[]diagnose.Change{quota("*", "9000", "2048"), setting("retention.ms", "1", "2")}, "consumer_byte_rate", alter + "clients --entity-default --add-config consumer_byte_rate=9000"},
		"the way back would drop":   {[]diagnose.Change{setting("cleanup.policy", "delete", "compact")}, "have it set back to delete", ""},
		"a raised maximum":          {[]diagnose.Change{setting("max.message.bytes", "", "9000000")}, "max.message.bytes", ""},
		"a lowered minimum":         {[]diagnose.Change{setting("min.insync.replicas", "3", "2")}, "min.insync.replicas", ""},
		"a lowered maximum":         {[]diagnose.Change{setting("max.message.bytes", "9000", "10")}, "9000", alter + "topics --entity-name t --add-config max.message.bytes=9000"},
		"a removed quota":           {[]diagnose.Change{quota("*", "2048", "")}, "", ""},
		"a masked value":            {[]diagnose.Change{setting("plugin.url", "***", "b")}, "plugin.url", ""},
		"an ACL":                    {[]diagnose.Change{acl}, "Ask who manages ACLs", ""},
		"partitions":                {[]diagnose.Change{{Aspect: diagnose.AspectTopics, Of: changelog.Topic("t"), Kind: diagnose.ChangePartitions, Before: "1", After: "2"}}, "can't be removed", ""},
		"a deploy":                  {[]diagnose.Change{deploy("3", 3)}, "roll it back", ""},
		"all members came back":     {[]diagnose.Change{members("3", "3", 3)}, "", ""},
		"a deploy's two marks":      {[]diagnose.Change{timeout, deploy("3", 3)}, "session.timeout.ms=6000", ""},
		"a deploy of one member":    {[]diagnose.Change{deploy("1", 1)}, "roll it back", ""},
		"a topic matches a pattern": {[]diagnose.Change{subscribed}, "is meant to read topic refunds", ""},
		"a deploy adds a topic":     {[]diagnose.Change{members("3", "3", 3), subscribed}, "roll it back", ""},
		"one member came back":      {[]diagnose.Change{members("3", "3", 1)}, "", ""},
		"a higher quota":            {[]diagnose.Change{quota("*", "2048", "9000")}, "", ""},
		"retention":                 {[]diagnose.Change{setting("retention.ms", "2", "1")}, "", ""},
		"a neighbour's quota":       {[]diagnose.Change{quota("other", "", "2048")}, "", ""},
		"two that fit":              {[]diagnose.Change{quota("*", "", "2048"), acl}, "", ""},
		"undone since":              {[]diagnose.Change{quota("*", "", "2048"), setting("retention.ms", "", "1"), setting("segment.ms", "", "1"), quota("*", "2048", "")}, "", ""},
	} {
		d := afterChanges(hang, c.changes...)
		steps, usual := set.Steps(d), set.Steps(hang)
		got := steps[0]
		if c.says == "" {
			if len(steps) != len(usual) {
				t.Errorf("%s: the first step is %q", name, got.Title)
			}
			continue
		}
		if len(steps) != len(usual)+1 || !strings.Contains(got.Title+" "+got.Text, c.says) || got.View.Command != c.command || got.MayFix() != (c.command != "" || got.ID == wording.ReleaseStepID) {
			t.Errorf("%s: %s. %s\n%s\nwant %q and\n%s", name, got.Title, got.Text, got.View.Command, c.says, c.command)
		}
		if next, _ := set.Next(d, []string{got.ID}); next.ID != usual[0].ID {
			t.Errorf("%s: then comes %s", name, next.ID)
		}
		if worked, err := set.Worked(got.Playbook, got.ID, d); worked || err != nil {
			t.Errorf("%s: it still hangs, and the step worked: %t, %v", name, worked, err)
		}
	}
	if first, _ := set.Next(afterChanges(diagnosisOf(t, "stuck-partition/live-poison"), quota("*", "", "2048")), nil); first.ID == wording.ChangeStepID {
		t.Error("a change displaces the step of a known cause")
	}
	stale := afterChanges(hang, quota("*", "", "2048"))
	stale.Changes.Compared[0].Status = diagnose.StatusForbidden
	if first, _ := set.Next(stale, nil); first.View.Command != "" {
		t.Errorf("the present value is unknown, and it advises %s", first.View.Command)
	}
}
