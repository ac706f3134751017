package playbooks_test

import (
	"fmt"
	"log"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// stoppedGroup is a diagnosis as package rules returns it, cut down to what the examples need.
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

// A diagnosis becomes a card in two steps: Fill picks the playbook's next step, and Root words the card.
func Example() {
	set, err := playbooks.Default()
	if err != nil {
		log.Fatal(err)
	}

	view := playbooks.View{Target: stoppedGroup.Target, Diagnosis: &stoppedGroup}
	card := playbooks.Root(set.Fill(view, nil))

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

// Next walks through a playbook: the caller keeps the ids of the steps that are done.
func ExampleSet_Next() {
	set, err := playbooks.Default()
	if err != nil {
		log.Fatal(err)
	}

	var done []string
	for {
		step, ok := set.Next(stoppedGroup, done)
		if !ok {
			break
		}

		fmt.Printf("%s (%s)\n", step.Title, step.Safety.Words())
		fmt.Println(step.View.Verify)
		done = append(done, step.ID)
	}

	// Output:
	// Check whether the service behind group orders is stopped, scaled to 0 or crashing (read-only)
	// The members of the group: a consumer reads again. Give it 2 min.
}
