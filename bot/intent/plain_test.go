package intent

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// describeParts writes what a message asks as testdata/plain.txt does.
func describeParts(in Intent) string {
	if in.Doubted || in.Unknown != "" {
		return "not understood"
	}

	var parts []string
	for _, part := range in.Split() {
		words := string(part.Verb)
		if part.Verb == Lookup || (part.Verb == Diagnose && playbooks.NeedsReplies(part.Sure) && part.ErrorName == "") {
			words = describe(part.Sure)
		}
		if part.Past != nil {
			words = "period"
		}

		for _, fit := range part.Fits {
			if !fit.IsCluster() {
				words += " of " + Label(fit)
			}
		}
		if len(part.Sure) > 0 && part.Sure[0].Partition != nil {
			words += fmt.Sprint(", partition ", *part.Sure[0].Partition)
		}

		parts = append(parts, words)
	}

	if len(in.Nearest) > 0 {
		parts = append(parts, "the rest isn't understood")
	}

	return strings.Join(parts, "; ")
}

func TestAPlainQuestionGetsItsOwnAnswerOrNone(t *testing.T) {
	table, err := os.ReadFile("testdata/plain.txt")
	if err != nil {
		t.Fatal(err)
	}

	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}

	known := Known{Clusters: []Cluster{prod}, Now: night, Playbooks: set, Terms: ListTerms(set)}

	var want string
	for line := range strings.Lines(string(table)) {
		text, isQuestion := strings.CutPrefix(strings.TrimRight(line, "\n"), "\t")
		if !isQuestion {
			want = text
			continue
		}

		in := Read(text, known)
		if got := describeParts(in); got != want {
			t.Errorf("%q: %s, want %s; unread: %q %q", text, got, want, in.Unread, in.Unknown)
		}
		if offers := in.ListOffers(); in.Doubted && in.Unknown == "" && len(offers) != 3 {
			t.Errorf("%q gets %d offers", text, len(offers))
		}
	}
}

// The terminal has no buttons, so people type what it offers.
func TestAnOfferCanBeTyped(t *testing.T) {
	kinds := []question.Kind{
		question.Sleep, question.Next, question.Why, question.Status, question.Incidents, question.Help, question.Holder, question.Offsets,
		question.Members, question.Timeouts, question.Library, question.Protocol, question.State, question.Coordinator, question.Groups,
		question.Topics, question.Leaders, question.Replication, question.BrokerList, question.Controller, question.Version,
		question.Started, question.Disks, question.SafeRestart, question.Unseen, question.Owner, question.Lost, question.Changed,
	}

	for _, kind := range kinds {
		q := question.Question{Kind: kind}
		in := readInThread(q.Label(), orders)
		if q.Kind.IsLookup() || q.Kind == question.Incidents {
			in = Read(q.Label(), Known{Clusters: []Cluster{prod}, Now: night})
		}

		if got := describe(in.Sure); got != string(q.Kind) {
			t.Errorf("%q is read as %q, want %s", q.Label(), got, q.Kind)
		}
	}
}

func BenchmarkRead(b *testing.B) {
	for _, groups := range []int{20, 2000, 20000} {
		cluster := Cluster{Name: "prod", Names: prod.Names}
		cluster.Groups = slices.Clone(prod.Groups)
		for i := range groups {
			cluster.Groups = append(cluster.Groups, fmt.Sprint("service-", i, "-events"))
		}

		b.Run(fmt.Sprint(groups), func(b *testing.B) {
			for b.Loop() {
				Read("which consumer has partition 3 of orders?", Known{Clusters: []Cluster{cluster}, Now: night})
			}
		})
	}
}
