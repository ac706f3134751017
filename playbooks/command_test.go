package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func fillForGroup(t *testing.T, source, group string, cluster diagnose.Cluster) string {
	t.Helper()
	parsed, err := parseTemplate(source)
	if err != nil {
		t.Fatal(err)
	}
	command, withheld, err := parsed.fillCommand(factsOf(diag(diagnose.Quiet, diagnose.Likely, "group "+group)), cluster.Connection())
	if err != nil || (command == "") == (withheld == "") {
		t.Fatalf("%s: command %q, reason %q, error %v", source, command, withheld, err)
	}
	return command
}

func TestSecuredClustersGetTheClientConfig(t *testing.T) {
	for source, want := range map[string]string{
		`kafka-transactions.sh --bootstrap-server "$B" list`:                         `kafka-transactions.sh --bootstrap-server "$B" + list`,
		`/opt/kafka-topics --list --bootstrap-server={cluster}:9092|wc`:              `/opt/kafka-topics --list --bootstrap-server=kafka-prod:9092 +|wc`,
		`kafka-topics.sh --bootstrap-server b && kafka-acls.sh --bootstrap-server b`: `kafka-topics.sh --bootstrap-server b + && kafka-acls.sh --bootstrap-server b +`,
		`kafka-console-consumer.sh --bootstrap-server b`:                             `kafka-console-consumer.sh --bootstrap-server b --consumer.config admin.properties`,
		`kafka-topics.sh --bootstrap-server b --command-config ours`:                 `kafka-topics.sh --bootstrap-server b --command-config ours`,
		`kafka-consumer-groups.sh --bootstrap-server b --group {group}`:              `kafka-consumer-groups.sh --bootstrap-server b + --group 'a --bootstrap-server c'`,
	} {
		got := fillForGroup(t, source, "a --bootstrap-server c", diagnose.Cluster{Secured: true})
		if want = strings.ReplaceAll(want, "+", "--command-config admin.properties"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestCommandsCarryTheUsersClientConfig(t *testing.T) {
	for file, want := range map[string]string{"/etc/client.properties": "/etc/client.properties", "my $1": "'my $1'", "a`b": "admin.properties"} {
		got := fillForGroup(t, "kafka-groups.sh --bootstrap-server b --group {group}", "a b", diagnose.Cluster{Secured: true, CommandConfig: file})
		if got != "kafka-groups.sh --bootstrap-server b --command-config "+want+" --group 'a b'" {
			t.Errorf("%s: %s", file, got)
		}
	}
}

func TestCommandsAreWithheldFromOlderBrokers(t *testing.T) {
	for version, want := range map[string]bool{
		"": true, "managed": true, "4.0 or newer": true, "4.1.0": true, "4.10": true,
		"4.0.1": false, "3.9": false, "3.1 to 3.4": false, "older than 3.0": false, "3.9 and 4.2 or newer": false,
	} {
		if got := fillForGroup(t, "kafka-streams-groups.sh --list", "g", diagnose.Cluster{Version: version}); (got != "") != want {
			t.Errorf("version %q: command %q, want shown = %t", version, got, want)
		}
	}
}

func TestOnlyPlainNamesGoWhereQuotesDoNotProtect(t *testing.T) {
	for _, source := range []string{`ssh host tool {group}`, `sh -c 'tool {group}'`, "cat <<E\n{group}\nE", `tool \{group}`, `tool "$(cat "{group}")"`} {
		if got := fillForGroup(t, source, "$(pwd)", diagnose.Cluster{}); got != "" {
			t.Errorf("shown: %s", got)
		}
		if fillForGroup(t, source, "orders", diagnose.Cluster{}) == "" {
			t.Errorf("withheld for a plain name: %s", source)
		}
	}
}
