package evidencefile_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

func TestChangesKeepKafkasWordsAndLoseNames(t *testing.T) {
	e := diagnose.Evidence{At: time.Unix(1e9, 0), WindowSeconds: 600, Target: diagnose.Target{Cluster: "c"}, Changes: &diagnose.Changes{List: []diagnose.Change{
		{Of: diagnose.Entity{Kind: diagnose.EntityTopic, Name: "webshop"}, Kind: diagnose.ChangeSetting, Key: "cleanup.policy", Before: "delete", After: "compact,delete"},
		{Of: diagnose.Entity{Kind: diagnose.EntityBroker, Name: "1"}, Kind: diagnose.ChangeSetting, Key: "super.users", Before: "User:alice", After: "User:alice;User:webshop"},
		{Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "webshop", User: "alice"}, Kind: diagnose.ChangeSetting, Key: "consumer_byte_rate", After: "2048"},
		{Kind: diagnose.ChangeAllow, Key: "Read", Item: "User:alice", Host: "192.168.7.9"},
		{Kind: diagnose.ChangeMembers, Names: []string{"192.168.7.9", "webshop"}},
	}}}
	hidden, err := evidencefile.NewNames().Hide(e)
	if err != nil {
		t.Fatal(err)
	}
	file, err := diagnose.Encode(hidden)
	if err != nil {
		t.Fatal(err)
	}
	for text, stays := range map[string]bool{"webshop": false, "alice": false, "192.168": false, "cleanup.policy": true, "compact,delete": true, "2048": true, "Read": true} {
		if strings.Contains(string(file), text) != stays {
			t.Errorf("%q should stay: %t", text, stays)
		}
	}
}
