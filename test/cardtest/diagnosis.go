package cardtest

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// Now is the time of every diagnosis that [Diagnose] builds.
var Now = time.Date(2026, 11, 30, 2, 16, 3, 0, time.UTC)

// NumberFact returns a fact that is a number.
func NumberFact(name string, u diagnose.Unit, n float64) diagnose.Fact {
	return diagnose.Fact{Name: name, Unit: u, Number: n}
}

// TextFact returns a fact that is a text.
func TextFact(name, s string) diagnose.Fact {
	return diagnose.Fact{Name: name, Unit: diagnose.UnitText, Text: s}
}

// TimeFact returns a fact that is a time.
func TimeFact(name string, t time.Time) diagnose.Fact {
	return diagnose.Fact{Name: name, Unit: diagnose.UnitTime, Text: t.Format(time.RFC3339)}
}

// Diagnose builds a diagnosis with one finding.
func Diagnose(c diagnose.Class, conf diagnose.Confidence, subject string, facts ...diagnose.Fact) diagnose.Diagnosis {
	e, _ := diagnose.Lookup(c)
	d := diagnose.Diagnosis{
		Schema: 1, At: Now, Target: diagnose.Target{Cluster: "kafka-prod"}, NextCheckSeconds: 60,
		Findings: []diagnose.Finding{{
			Class: c, Family: e.Family, Headline: e.Headline, Confidence: conf, Subject: subject, Facts: facts,
			Citations: []diagnose.Citation{}, Alternatives: []diagnose.Alternative{},
		}},
		RuledOut: []diagnose.RuledOut{}, BlindSpots: []diagnose.BlindSpot{}, Blast: diagnose.Blast{LagRecords: -1},
	}
	if id, ok := strings.CutPrefix(subject, "group "); ok {
		d.Target.Group = id
	} else if strings.HasPrefix(subject, "broker ") {
		n := int32(subject[len("broker ")] - '0')
		d.Target.Broker = &n
	}
	return d
}

// AfterChanges gives a diagnosis changes that came a minute apart, the first two minutes before its trouble.
func AfterChanges(d diagnose.Diagnosis, changes ...diagnose.Change) diagnose.Diagnosis {
	onset, group := changelog.FindOnset(d), diagnose.ParseSubject(d.Primary().Subject).Name
	all := diagnose.Changes{}
	for i, c := range changes {
		if c.Of.Kind == "" {
			c.Of = changelog.Group(group)
		}
		c.To = onset.Add(time.Duration(i-2) * time.Minute)
		c.From = c.To.Add(-30 * time.Second)
		all.List = append(all.List, c)
		all.Compared = append(all.Compared, diagnose.Comparison{Aspect: c.Aspect, Reading: diagnose.Reading{Status: diagnose.StatusOK, AsOf: d.At}, Since: onset.Add(-time.Hour)})
	}
	member := diagnose.Member{ClientID: "app; $(id)", Host: "/10.0.0.7", Partitions: []diagnose.TopicPartition{{Topic: "t"}}}
	if concerned := d.Primary().Scope.Members; len(concerned) > 0 {
		member.ID = concerned[0].ID
	}
	d.Changes = changelog.Report(&diagnose.Evidence{
		At: d.At, Target: diagnose.Target{Group: group}, Changes: &all,
		Groups: []diagnose.Group{{ID: group, Coordinator: 1, Snapshots: []diagnose.GroupSnapshot{{At: d.At, Members: []diagnose.Member{member}}}}},
	}, d)
	return d
}

// DiagnoseHang builds the diagnosis of consumers that hang in the group orders.
func DiagnoseHang(consumers ...string) diagnose.Diagnosis {
	d := Diagnose(diagnose.SlowBatch, diagnose.Likely, "group orders", TextFact("client", consumers[0]), TextFact("host", "10.0.0.1"),
		TextFact("all", "no"), TextFact("partition", "pay-0"), NumberFact("offset", diagnose.UnitCount, 7))
	d.Findings[0].Urgency = diagnose.ActNow
	for _, name := range consumers {
		d.Findings[0].Scope.Members = append(d.Findings[0].Scope.Members, diagnose.ScopeMember{Name: name})
	}
	return d
}
