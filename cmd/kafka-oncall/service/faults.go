package service

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// All brokers are diagnosed together. This file splits that diagnosis into faults, so that each has a clock of its own.

// failover is how long a partition with several replicas may be without a leader. No restart needs that long.
const failover = 30 * time.Second

var wholeCluster = incident.Subject{Kind: incident.SubjectCluster}

// brokerFault is one thing that is wrong with a broker or the cluster.
type brokerFault struct {
	class   diagnose.Class
	subject incident.Subject
	grade   faultGrade
}

// faultGrade tells apart what a fault does, so that it is news when an old one does more.
type faultGrade int

const (
	gradePlain faultGrade = iota
	gradeUrgent
	// gradeNoFailover leaves a partition with several replicas without a leader.
	gradeNoFailover
	gradeRestartLoop
)

// isSilentBroker says that a broker is listed and doesn't answer.
func (f brokerFault) isSilentBroker() bool {
	return f.class == diagnose.BrokerUnresponsive || f.class == diagnose.AdvertisedAddress
}

// patience is how long the fault must last to count.
func (f brokerFault) patience() time.Duration {
	switch f.grade {
	case gradeNoFailover:
		return failover
	case gradeRestartLoop: // the diagnosis has added it up
		return 0
	default:
		return lasting
	}
}

// brokerFinding is a finding about brokers that needs somebody, with its faults.
type brokerFinding struct {
	// health is the cluster's, were this finding the only one.
	health incident.Reading
	faults []brokerFault
	// leads says that it is the first of its diagnosis, those about groups included.
	leads bool
}

// assessCluster leaves aside what a diagnosis says of groups and connectors: they are reported by themselves.
func assessCluster(d diagnose.Diagnosis, b diagnose.Basics) assessment {
	assess := func(findings ...diagnose.Finding) incident.Reading {
		d := d
		d.Findings = findings
		return incident.Read(d, wholeCluster, incident.Traits{})
	}

	isOfClient := func(f diagnose.Finding) bool {
		kind := diagnose.ParseSubject(f.Subject).Kind
		return kind == diagnose.SubjectGroup || kind == diagnose.SubjectConnector
	}

	x := assessment{Reading: assess(slices.DeleteFunc(slices.Clone(d.Findings), isOfClient)...)}
	for _, s := range b.Silent {
		if s.ServesOthers() {
			x.cutOff = append(x.cutOff, incident.Broker(s.ID))
		}
	}

	for i, f := range d.Findings {
		if isOfClient(f) || !f.Urgency.Exceeds(diagnose.UrgencyUnknown) {
			continue
		}

		// Another fault's signs may have raised what is only a restart so far.
		if f.Class == diagnose.BrokerDown && f.Confidence == diagnose.Provisional && f.Urgency != diagnose.ActNow {
			x.Pending = true
			continue
		}

		x.findings = append(x.findings, brokerFinding{assess(f), listFaults(f, b), i == 0})
	}

	return x
}

func listFaults(f diagnose.Finding, b diagnose.Basics) (all []brokerFault) {
	add := func(sub incident.Subject, grade faultGrade) {
		if x := (brokerFault{f.Class, sub, grade}); !slices.Contains(all, x) {
			all = append(all, x)
		}
	}

	for _, sub := range listSubjects(f, b) {
		if add(sub, gradePlain); f.Urgency == diagnose.ActNow {
			add(sub, gradeUrgent)
		}
	}

	if f.IsRestartLoop() {
		add(parseSubject(f), gradeRestartLoop)
	}

	for _, p := range b.Partitions.Faulty {
		if f.Impact.Offline > 0 && p.Leader < 0 && len(p.Replicas) > 1 {
			add(incident.Broker(p.Replicas[0]), gradeNoFailover)
		}
	}

	return all
}

func parseSubject(f diagnose.Finding) incident.Subject {
	if s := diagnose.ParseSubject(f.Subject); s.Kind == diagnose.SubjectBroker {
		return incident.Subject{Kind: incident.SubjectBroker, Name: s.Name}
	}
	return wholeCluster
}

// listSubjects names the brokers behind a finding that sums several up, and else its own subject.
func listSubjects(f diagnose.Finding, b diagnose.Basics) (all []incident.Subject) {
	var absent []incident.Subject
	for _, a := range b.Absent {
		absent = append(absent, incident.Broker(a.ID))
	}

	switch {
	case f.Class == diagnose.BrokerDown && parseSubject(f) == wholeCluster:
		all = absent
	case f.Class == diagnose.UnderReplicated:
		for _, p := range b.Partitions.Faulty {
			for _, id := range p.Replicas {
				if p.Leader >= 0 && !p.Moving && !slices.Contains(p.InSync, id) && !slices.Contains(absent, incident.Broker(id)) {
					all = append(all, incident.Broker(id))
				}
			}
		}
	}

	if len(all) == 0 {
		return []incident.Subject{parseSubject(f)}
	}

	return all
}
