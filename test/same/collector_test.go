//go:build same

package same

import (
	"context"
	"errors"
	"hash/fnv"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// delay takes a time that depends only on the key. Calls that begin together so end apart, and in a fixed order.
func delay(key string) {
	hash := fnv.New32a()
	hash.Write([]byte(key))

	time.Sleep(30*time.Millisecond + time.Duration(hash.Sum32()%400_000)*time.Microsecond)
}

// collector gives the bot a real watcher and runner, with all that a env.Collector may also be.
// The program's own collector has no exported way to dial in memory.
type collector struct {
	*watch.Watcher

	runner *collect.Runner
	calls  *transcript
	began  time.Time

	mu       sync.Mutex
	troubles map[string]watcher.Trouble
	// recorded, if set, answers in place of the scripted cluster, which has no metrics.
	recorded *diagnose.Evidence
	isBroken bool
	// foretold are reported beside the troubles of the suspects.
	foretold []watcher.Trouble
	// unseen, if set, are the groups that the watcher is said not to see.
	unseen []diagnose.CoverageGap
}

// change is how a story sets the fields while the bot runs.
func (c *collector) change(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *collector) Collect(ctx context.Context, request diagnose.Request) (diagnose.Evidence, error) {
	question := formatLine(request)
	c.calls.add("collect %s", question)
	delay(question)

	c.mu.Lock()
	recorded := c.recorded
	isBroken := c.isBroken
	c.mu.Unlock()

	switch {
	case isBroken:
		return diagnose.Evidence{}, errors.New("the collector is broken")
	case recorded != nil:
		return *recorded, nil
	}

	request.Target.Cluster = clusterName
	request.Routine = false // two readers date a waiting record side by side, and a routine check may reuse either's date

	return sortEvidence(c.runner.Collect(ctx, request)), nil
}

// diagnoseSuspects keeps the troubles that Reports tells of, until the context ends.
func (c *collector) diagnoseSuspects(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(30 * time.Second):
		}

		suspicion := c.Suspects()
		var subjects []incident.Subject
		for _, suspect := range suspicion.Groups {
			subjects = append(subjects, incident.Subject{Kind: incident.SubjectGroup, Name: suspect.Group})
		}
		if suspicion.Cluster {
			subjects = append(subjects, incident.Subject{Kind: incident.SubjectCluster})
		}

		troubles := map[string]watcher.Trouble{}
		for _, subject := range subjects {
			if trouble, isUnhealthy := c.assess(ctx, subject); isUnhealthy {
				troubles[subject.Name] = trouble
			}
		}
		c.change(func() { c.troubles = troubles })
	}
}

func (c *collector) assess(ctx context.Context, subject incident.Subject) (trouble watcher.Trouble, isUnhealthy bool) {
	limits := diagnose.DefaultLimits()
	target := diagnose.Target{Cluster: clusterName, Group: subject.Name}
	evidence := c.runner.Collect(ctx, diagnose.Request{Target: target})
	health := incident.Read(rules.Classify(evidence, limits), subject, incident.ReadTraits(evidence, limits))

	trouble = watcher.Trouble{Reading: health, Signs: []diagnose.SignKind{health.Sign.Kind}, Found: time.Now()}
	if earlier, isKnown := c.troubles[subject.Name]; isKnown {
		trouble.Found = earlier.Found
	}
	return trouble, health.State == diagnose.Unhealthy
}

func (c *collector) Reports() []watcher.Report {
	delay("reports")

	c.mu.Lock()
	defer c.mu.Unlock()

	report := watcher.Report{Cluster: clusterName, Began: c.began, Coverage: readCoverage(c.Watcher)}
	if c.unseen != nil {
		report.Coverage.Groups = diagnose.Census{Unseen: c.unseen}
	}

	if completed := c.began.Add(3 * time.Minute); time.Now().After(completed) {
		report.Complete = true
		report.Completed = completed
	}

	for _, name := range slices.Sorted(maps.Keys(c.troubles)) {
		report.Troubles = append(report.Troubles, c.troubles[name])
	}
	report.Troubles = append(report.Troubles, c.foretold...)

	return []watcher.Report{report}
}

func (c *collector) Recall(request diagnose.Request) (diagnose.Evidence, bool) {
	c.calls.add("recall %s", formatLine(request))
	return diagnose.Evidence{}, false // the program recalls only when diagnoses are late
}

func (c *collector) RecallReading(request diagnose.Request) (diagnose.Evidence, bool) {
	delay(formatLine(request))
	return c.runner.RecallReading(request)
}

func (c *collector) Names(ctx context.Context, _ string) diagnose.Names {
	return readNames(ctx, c.runner)
}

func (c *collector) ChangeLogs() map[string]*changelog.ChangeLog {
	return map[string]*changelog.ChangeLog{clusterName: c.ChangeLog()}
}

func (c *collector) SetOverrides(all []ledger.Override) {
	c.Watcher.SetOverrides(all)
}

func (c *collector) IsIgnored(_, group string) bool {
	return c.Watcher.IsIgnored(group)
}

func (c *collector) IsConfigured(_, group string) bool {
	return c.Watcher.IsConfigured(group)
}

func (c *collector) IsTopicConfigured(_, topic string) bool {
	return c.Watcher.IsTopicConfigured(topic)
}

func (c *collector) LastRead(_, group string) time.Time {
	return c.Watcher.LastRead(group)
}
