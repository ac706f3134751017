package playbooks

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// readLogText returns evidence that has nothing but a log.
func readLogText(t *testing.T, log string) diagnose.Evidence {
	t.Helper()

	at := time.Date(2026, 5, 6, 12, 0, 0, 0, time.UTC)
	text, err := logs.Read(strings.NewReader(log), logs.Options{Now: at})
	if err != nil {
		t.Fatal(err)
	}

	return diagnose.Evidence{At: at, Logs: diagnose.Reading{Status: diagnose.StatusOK, Source: "log text: test"}, LogText: text}
}

func diagnoseLogText(t *testing.T, log string) diagnose.Diagnosis {
	t.Helper()

	return rules.Classify(readLogText(t, log), diagnose.DefaultLimits())
}

func joinSteps(steps []richtext.Step) string {
	var all []string
	for _, step := range steps {
		all = append(all, step.Title, step.Text, step.View.Diff, step.View.Command)
	}

	return strings.Join(all, "\n")
}

// classicSetting matches a change that keeps a KIP-848 client from starting.
var classicSetting = regexp.MustCompile(`(?:^|[^.])(?:session.timeout.ms=|heartbeat.interval.ms=|Switch .?partition.assignment)`)

// writeFencedLog returns the lines of a consumer that pauses for 53 s, and those of its coordinator.
func writeFencedLog(clientID, listing string) string {
	const member = "Zk3vQ1mXT0a9pLw2c8RrUg"

	log := listing
	for second := range 40 {
		log += fmt.Sprintf("[2026-05-06 10:00:%02d,000] INFO stored an order (shop.Orders)\n", second)
	}

	return log + "[2026-05-06 10:01:24,000] INFO [GroupCoordinator id=1] [GroupId orders] Member " + member +
		" fenced from the group because the member session expired.\n" +
		"[2026-05-06 10:01:32,000] INFO [Consumer clientId=" + clientID + ", groupId=orders] Member " + member +
		" with epoch 4 transitioned from STABLE to FENCED.\n"
}

func TestALoggedLossGetsTheSessionOfItsProtocol(t *testing.T) {
	const listing = "[2026-05-06 09:59:59,000] INFO ConsumerConfig values:\n\tgroup.id = orders\n\tgroup.protocol = CONSUMER\n" +
		"\tmax.poll.interval.ms = 300000\n\tsession.timeout.ms = 45000\n"

	for _, c := range []struct{ name, clientID, listing, listedAs, want string }{
		{"by its settings", "shop", listing, "", "consumer.session.timeout.ms"},
		{"by its lines", "shop", "", "", "consumer.session.timeout.ms"},
		{"by its thread", "orders-7f-StreamThread-1-consumer", listing, "", "streams.session.timeout.ms"},
		{"by the cluster", "shop", "", "streams", "streams.session.timeout.ms"},
	} {
		evidence := readLogText(t, writeFencedLog(c.clientID, c.listing))
		if c.listedAs != "" {
			evidence.GroupsReading = diagnose.Reading{Status: diagnose.StatusOK}
			evidence.Groups = []diagnose.Group{{ID: "orders", Protocol: c.listedAs}}
		}

		steps := joinSteps(defaultSet(t).Steps(rules.Classify(evidence, diagnose.DefaultLimits())))
		if classicSetting.MatchString(steps) || !strings.Contains(steps, "raise the group's "+c.want) {
			t.Errorf("%s: want %s in\n%s", c.name, c.want, steps)
		}
	}
}

func TestALongerSessionFitsItsProtocol(t *testing.T) {
	for protocol, want := range map[string]string{
		"classic":  "+ session.timeout.ms=",
		"consumer": "--add-config consumer.session.timeout.ms=",
		"streams":  "--add-config streams.session.timeout.ms=",
		"":         "for the classic protocol only",
	} {
		d := withFacts(livedThroughPause(), txt("protocol", protocol))
		if protocol == "" {
			d.Findings[0].Facts = slices.DeleteFunc(d.Findings[0].Facts, func(f diagnose.Fact) bool { return f.Name == "protocol" })
		}

		steps := joinSteps(defaultSet(t).Steps(d))
		isRefused := groupProtocol(protocol).hasGroupSettings() && classicSetting.MatchString(steps)
		warnsNeedlessly := protocol != "" && strings.Contains(steps, "classic protocol")

		if !strings.Contains(steps, want) || isRefused || warnsNeedlessly {
			t.Errorf("protocol %q: want %q in\n%s", protocol, want, steps)
		}
	}
}

func TestRunbooksNameTheProtocolOfAStep(t *testing.T) {
	classes := []diagnose.Class{diagnose.SessionTimeout, diagnose.RebalanceTimeout, diagnose.RebalanceStorm, diagnose.JoinSyncRace, diagnose.Undecided}

	for _, class := range classes {
		var items []RunbookItem
		for _, options := range []RunbookOptions{{}, {Short: true}, {Library: diagnose.LibraryLibrdkafka}} {
			runbook, _ := defaultSet(t).RunbookWith(class, options)
			for _, section := range runbook.Sections {
				items = append(items, section.Items...)
			}
		}

		items = slices.DeleteFunc(items, func(item RunbookItem) bool {
			return !classicSetting.MatchString(item.Title.String()+"\n"+item.Diff) && item.ID != "read-the-reasons"
		})
		if len(items) == 0 {
			t.Errorf("%s has no step for classic groups", class)
		}

		for _, item := range items {
			if !strings.Contains(item.Text.String(), "KIP-848") {
				t.Errorf("%s: %s", class, item.Line())
			}
		}
	}
}
