package playbooks_test

import (
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// stoppedGroup is a diagnosis as package rules returns it, cut down to what the example needs.
var stoppedGroup = diagnose.Diagnosis{
	Target: diagnose.Target{Cluster: "prod", Group: "orders"},
	Findings: []diagnose.Finding{{
		Class:      diagnose.GroupWithoutMembers,
		Subject:    "group orders",
		Headline:   "Group orders has no consumers",
		Summary:    "1,200 records are waiting.",
		Urgency:    diagnose.ActNow,
		Confidence: diagnose.Confirmed,
	}},
}

// A diagnosis becomes a card in two steps: Fill picks the playbook's next step, and Card words the card.
func Example() {
	set, err := playbooks.Default()
	if err != nil {
		log.Fatal(err)
	}

	view := wording.View{Target: stoppedGroup.Target, Diagnosis: &stoppedGroup}
	card := wording.Card(set.Fill(view, nil))

	fmt.Println(card.Title)
	fmt.Println(card.Subject)
	fmt.Println(card.Summary)
	fmt.Println("Next:", card.Next)

	// Output:
	// 🔴 Group orders has no consumers — Act now
	// cluster prod
	// 1,200 records are waiting.
	// Next: check whether the service behind group orders is stopped, scaled to 0 or crashing. Read its last error, then restart it.
}

// Next walks through a playbook, here the one for a consumer's log line. The caller keeps the ids of the steps
// that are done.
func ExampleSet_Next() {
	set, err := playbooks.Default()
	if err != nil {
		log.Fatal(err)
	}

	const line = "2026-03-02 12:00:00,000 WARN [Consumer clientId=consumer-orders-1, groupId=orders] " +
		"consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer " +
		"than the configured max.poll.interval.ms"

	now := time.Date(2026, time.March, 2, 12, 1, 0, 0, time.UTC)
	text, err := logs.Read(strings.NewReader(line), logs.Options{Now: now})
	if err != nil {
		log.Fatal(err)
	}
	diagnosis := rules.Classify(logs.Evidence(text, now), diagnose.DefaultLimits())

	var done []string
	for {
		step, ok := set.Next(diagnosis, done)
		if !ok {
			break
		}

		fmt.Printf("%s (%s)\n", step.Title, step.Safety.Words())
		done = append(done, step.ID)
	}

	// Output:
	// Take fewer records per poll: max.poll.records=10 (changes the client)
	// Find what consumer-orders-1 did last, in its log or a thread dump (read-only)
	// If the work is only slow, allow more time between polls (changes the client)
	// Turn off auto-commit, then give slow work to a worker thread, and pause() until it is done (changes the client)
}
