package playbooks

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// ListFacts returns every fact that the playbook of a rule's class can use, sorted by name.
func ListFacts(rule diagnose.Rule) []diagnose.FactSpec {
	byName := map[string]diagnose.FactSpec{}
	for _, spec := range slices.Concat(CommonFacts(), rule.Provides) {
		byName[spec.Name] = spec
	}

	for _, typed := range listTypedFacts(rule.Class) {
		spec := typed.spec()
		if len(typed.words) > 0 {
			spec.Meaning = strings.TrimSuffix(spec.Meaning, ".") + " (" + strings.Join(typed.words, ", ") + ")"
		}

		byName[spec.Name] = spec
	}

	return slices.SortedFunc(maps.Values(byName), func(a, b diagnose.FactSpec) int { return cmp.Compare(a.Name, b.Name) })
}

// exampleTexts name the consumer and its surroundings in a preview.
var exampleTexts = map[string]string{
	"group": "orders", "topic": "orders", "host": "10.0.0.7", "library": "java", "connector_path": "orders-sink",
	"who": "orders-1", "client": "orders-1", "client_id": "orders-1", "consumer": "orders-1", "member": "orders-1",

	// These let the steps with a hazard pass their guards.
	"skippable": "yes", "own_quota": "yes",
}

// Preview returns cards of a rule's class with example values. The first is the one that an incident begins with. Each
// other shows a step that the user's files or commands have changed, as if its conditions held.
func (s *Set) Preview(rule diagnose.Rule, now time.Time) []wording.View {
	book := s.byClass.get(rule.Class)
	if book == nil {
		return nil
	}

	s = s.ForTeam(s.team) // the example's group belongs to nobody
	diagnosis := book.newExampleDiagnosis(rule, now)

	var situation wording.Situation
	*wording.ExtraFactsOf(&situation) = wording.ExtraFacts{Team: s.team, Examples: book.exampleFacts()}

	first := s.Fill(wording.View{Target: diagnosis.Target, Phase: wording.PhaseFiring, Diagnosis: &diagnosis, LastCheck: now, Situation: situation}, nil)
	cards := []wording.View{first}

	facts, _ := book.prepareFacts(diagnosis, situation)
	for _, spec := range ListFacts(rule) {
		if _, isKnown := facts[spec.Name]; !isKnown {
			example := newExampleFact(spec, now)
			facts[spec.Name] = value{Unit: unit(spec.Unit), Number: example.Number, Text: example.Text, Original: example.Text}
		}
	}

	wording.ExtraFactsOf(&situation).Examples = facts

	for _, candidate := range book.steps {
		candidate.when = nil
		candidate.unless = nil

		filled, applies := book.fillStep(candidate, facts, diagnosis)
		if !applies {
			continue
		}

		s.addSiteCommand(&filled, diagnosis, situation)
		configured, _ := s.findSiteCommand(candidate.does, candidate.warnsOf)
		card := first
		card.Step = &filled

		switch {
		case cards[0].Step == nil: // the example meets no step's condition
			cards[0] = card
		case cards[0].Step.ID == filled.ID:
		case candidate.isChanged || configured != nil:
			cards = append(cards, card)
		}
	}

	return cards
}

func (b *playbook) newExampleDiagnosis(rule diagnose.Rule, now time.Time) diagnose.Diagnosis {
	entry, _ := diagnose.Lookup(b.Class)
	finding := diagnose.Finding{
		Class:      b.Class,
		Family:     entry.Family,
		Headline:   entry.Headline,
		Summary:    b.Meaning,
		Confidence: diagnose.Confirmed,
		Urgency:    diagnose.ActNow,
		Facts:      []diagnose.Fact{{Name: "group", Unit: diagnose.UnitText, Text: exampleTexts["group"]}, {Name: "broker", Number: 1}},
	}

	for _, spec := range rule.Provides {
		if !spec.Optional || exampleTexts[spec.Name] != "" {
			finding.Facts = append(finding.Facts, newExampleFact(spec, now))
		}
	}

	for name, example := range b.exampleFacts() {
		finding.Facts = append(finding.Facts, diagnose.Fact{Name: name, Unit: diagnose.Unit(example.Unit), Number: example.Number, Text: example.Text})
	}

	return diagnose.Diagnosis{At: now, Target: diagnose.Target{Cluster: "example"}, NextCheckSeconds: 60, Findings: []diagnose.Finding{finding}}
}

// newExampleFact makes up a value for a fact that `runbook.example` leaves out.
func newExampleFact(spec diagnose.FactSpec, now time.Time) diagnose.Fact {
	fact := diagnose.Fact{Name: spec.Name, Unit: spec.Unit}

	switch spec.Unit {
	case diagnose.UnitText:
		fact.Text = cmp.Or(exampleTexts[spec.Name], strings.ToUpper(spec.Name))
	case diagnose.UnitLink:
		fact.Text = "https://example.com"
	case diagnose.UnitTime:
		fact = diagnose.FactTime(spec.Name, now)
	case diagnose.UnitSeconds:
		fact.Number = 60
	case diagnose.UnitMillis:
		fact.Number = 60_000
	default:
		fact.Number = 3
	}

	return fact
}
