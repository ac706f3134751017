package basics

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func diskFullRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.DiskFull,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"a log directory is offline, or less than 2 % of its disk is free, or it is full within hours at its pace, which is followed for six times as long as it was watched",
			"or less than 5 % is free, or less than 10 % and it may be full within a day",
			"or less than 30 % is free while an alert on its space fires",
			"or a broker is down, and its disk was full when it was last seen, or at its pace right after",
		},
		Corroboration: []string{"the pace was watched for at least 10 min, or the disk is full already"},
		Source:        "KIP-827 (Kafka 3.3); a broker whose last log directory fails stops itself (KIP-112), measured within 0.1 s of the first write that fails",
		Explains:      []diagnose.Class{diagnose.BrokerDown, diagnose.PartitionsOffline, diagnose.UnderReplicated},
		Provides: []diagnose.FactSpec{
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker's id"},
			{Name: "dir", Unit: diagnose.UnitText, Meaning: "the log directory"},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "its largest topic, if a lower retention would free much", Optional: true},
			{Name: "stored", Unit: diagnose.UnitBytes, Meaning: "what that topic takes of the disk", Optional: true},
			{Name: "retention", Unit: diagnose.UnitText, Meaning: "its retention.ms, as in 7 days, or unlimited", Optional: true},
			{Name: "state", Unit: diagnose.UnitText, Meaning: "given up (the directory, by its broker), stopped its broker, or filling"},
		},
	}, Judge: judgeDiskFull, Covers: diskCovers, Spares: spareWhileFilling, Signs: []diagnose.SignKind{diagnose.SignDisk, diagnose.SignUnreachable, diagnose.SignLeaderless, diagnose.SignUnderReplicated, diagnose.SignNoCoordinator}}
}

func judgeDiskFull(f *facts.Facts) []diagnose.Outcome {
	if f.Evidence.Basics.DisksReading.Known() == diagnose.StatusSkipped || Unreachable(f.Evidence) {
		return nil
	}

	var out []diagnose.Outcome
	for i, d := range f.Evidence.Basics.Disks {
		if s, ok := health.MeasureDisk(d); ok || isAlertedDisk(f, d) {
			o := describeDisk(f, d, max(0, s.Due.Sub(d.AsOf)), false, fmt.Sprintf("basics.disks[%d]", i))
			o.Urgency = s.Urgency
			nameLargestTopics(f, d, &o)
			out = append(out, o)
		}
	}

	for i, a := range f.Evidence.Basics.Absent {
		if j := slices.IndexFunc(a.Disks, func(a0 diagnose.Disk) bool { return health.RanOutOfDisk(a, a0) }); j >= 0 {
			out = append(out, describeDisk(f, a.Disks[j], 0, true, fmt.Sprintf("basics.absent[%d].disks[%d]", i, j)))
		}
	}

	if len(out) > 0 {
		return out
	}

	return judgeCluster(f, "the brokers' disks", f.Evidence.Basics.DisksReading, func() diagnose.Outcome {
		if slices.ContainsFunc(f.Evidence.Basics.Disks, func(d diagnose.Disk) bool { return d.Total < 0 }) {
			return diagnose.Outcome{Answer: diagnose.No, Because: "no log directory is offline; how full the disks are is not visible before Kafka 3.3"}
		}
		if len(f.Evidence.Basics.Absent) > 0 || f.Evidence.Basics.DisksReading.Status == diagnose.StatusPartial {
			return diagnose.Excluded("the disks that could be read have room")
		}

		return diagnose.Excluded("every disk has room")
	})
}

// describeDisk words a disk that has failed, is full or fills. left is the time until it is full, 0 if unknown; down
// says that its broker is offline.
func describeDisk(f *facts.Facts, d diagnose.Disk, left time.Duration, down bool, path string) diagnose.Outcome {
	who := fmt.Sprintf("Broker %d", d.Broker)
	state := "filling"
	seen := d.Dir + " is offline"

	if !d.Failed {
		seen = fmt.Sprintf("%s has %s of %s free", d.Dir, say.Bytes(float64(d.Usable)), say.Bytes(float64(d.Total)))
	}

	unnoticed := !down && !health.IsDiskFull(d) && f.Evidence.Target.Group != ""
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfBroker(d.Broker), Aside: !asksForBroker(f, d.Broker) || unnoticed, NextCheckSeconds: 300,
		Headline: who + "'s disk is nearly full", Past: who + "'s disk was full, or nearly",
		Summary: seen + ". The broker stops at the first write that fails.", Citations: []diagnose.Citation{facts.Cite(path, seen, d.Reading)},
	}

	o.Citations[0].Restated = !down && !d.Failed
	switch {
	case down:
		o.Headline = who + " is offline; its disk was full"
		state = "stopped its broker"
		o.Summary, o.Impact = describeOfflineImpact(f)
	case d.Failed:
		o.Headline = who + " has an offline log directory"
		o.Summary = d.Dir + " failed with an I/O error. Its partitions are under-replicated or have no leader."
	case health.IsDiskFull(d):
		o.Headline = who + "'s disk is full"
	case left > 0:
		o.Headline = who + "'s disk will be full in " + say.Ago(left)
	}

	if d.Failed {
		state = "given up"
	}

	o.Facts = []diagnose.Fact{diagnose.FactText("broker", fmt.Sprint(d.Broker)), diagnose.FactText("dir", d.Dir), diagnose.FactText("state", state)}
	return o
}

// isAlertedDisk reports whether an alert on disk space fires and this disk has less than 30 % free. With more room,
// the alert is about another file system.
func isAlertedDisk(f *facts.Facts, d diagnose.Disk) bool {
	return d.Usable >= 0 && float64(d.Usable) < 0.3*float64(d.Total) && asksForBroker(f, d.Broker) && f.AlertMeasure().Has(alertrule.DiskSpace)
}

// diskCovers: a full disk explains that its broker is down, and that its replicas are out of sync.
func diskCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	if cause.Subject == symptom.Subject {
		return true
	}

	b := f.Evidence.Basics
	failed := slices.ContainsFunc(b.Disks, func(d diagnose.Disk) bool { return d.Failed && facts.OfBroker(d.Broker) == cause.Subject })

	return failed && symptom.Class != diagnose.BrokerDown && !slices.ContainsFunc(b.Partitions.Faulty, func(p diagnose.FaultyPartition) bool {
		return !slices.ContainsFunc(health.OutOfSync(p), func(id int32) bool { return facts.OfBroker(id) == cause.Subject })
	})
}

// nameLargestTopics adds what fills a disk. A topic under a tenth of the used space is cited, not blamed.
func nameLargestTopics(f *facts.Facts, d diagnose.Disk, o *diagnose.Outcome) {
	first := true
	for i, t := range f.Evidence.Basics.Activity.Stored {
		if t.Broker != d.Broker || t.Dir != d.Dir {
			continue
		}

		words := DescribeStoredTopic(t)
		o.Citations = append(o.Citations, facts.Cite(fmt.Sprintf("basics.activity.stored[%d]", i), words, d.Reading))
		if first && t.Bytes >= (d.Total-d.Usable)/10 {
			o.Summary += " " + say.Upper(words) + "."
			o.Citations[len(o.Citations)-1].Restated = true
			if !t.Compacted {
				o.Facts = append(o.Facts, describeRetentionFacts(t)...)
			}
		}

		first = false
	}
}

func describeRetentionFacts(t diagnose.StoredTopic) []diagnose.Fact {
	v := facts.Values{diagnose.FactText("topic", t.Topic), {Name: "stored", Unit: diagnose.UnitBytes, Number: float64(t.Bytes)}}
	if t.RetentionMS != 0 {
		v.Text("retention", cmp.Or(describeRetentionTime(t), "unlimited"))
	}
	return v
}

// describeRetentionTime is empty where there is no limit, or it is unknown.
func describeRetentionTime(t diagnose.StoredTopic) string {
	if t.RetentionMS <= 0 || t.RetentionMS >= math.MaxInt64/int64(time.Millisecond) {
		return ""
	}
	return say.Ago(time.Duration(t.RetentionMS) * time.Millisecond)
}

// DescribeStoredTopic says how much of a disk a topic takes, and what limits it.
func DescribeStoredTopic(t diagnose.StoredTopic) string {
	return fmt.Sprintf("topic %s takes %s (%s)", t.Topic, say.Bytes(float64(t.Bytes)), describeRetention(t))
}

func describeRetention(t diagnose.StoredTopic) string {
	var limits []string
	if age := describeRetentionTime(t); age != "" {
		limits = append(limits, age)
	}

	if t.RetentionBytes > 0 {
		limits = append(limits, say.Bytes(float64(t.RetentionBytes))+" a partition")
	}

	switch {
	case t.Compacted:
		return "compacted"
	case t.RetentionMS == 0:
		return "retention unknown"
	}

	return "retention " + cmp.Or(strings.Join(limits, " or "), "unlimited")
}
