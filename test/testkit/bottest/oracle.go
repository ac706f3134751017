package bottest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// OverrideOracle is an oracle that lists its groups and takes overrides. Its configuration has a rule for the group "configured".
type OverrideOracle struct {
	*Oracle
	state     sync.Mutex
	Groups    []string
	overrides []ledger.Override
}

// Names lists its groups.
func (p *OverrideOracle) Names(context.Context, string) diagnose.Names {
	p.state.Lock()
	defer p.state.Unlock()
	return diagnose.Names{Groups: p.Groups, Topics: map[string]int{}}
}

// SetOverrides takes what the bot hands over.
func (p *OverrideOracle) SetOverrides(all []ledger.Override) {
	p.state.Lock()
	defer p.state.Unlock()
	p.overrides = all
}

// IsConfigured has a rule only for the group "configured".
func (p *OverrideOracle) IsConfigured(_, group string) bool { return group == "configured" }

// ListOverrides words the overrides that it holds.
func (p *OverrideOracle) ListOverrides() (out []string) {
	p.state.Lock()
	defer p.state.Unlock()
	for _, l := range p.overrides {
		out = append(out, fmt.Sprint(l.Group, " ", l.Period+max(0, l.Until.Sub(l.At))))
	}
	return out
}

// NamingOracle also lists names. A cluster that it lacks never answers.
type NamingOracle struct {
	*Oracle
	Known map[string]diagnose.Names
}

// Names returns those of a cluster. Without any it doesn't answer.
func (o NamingOracle) Names(ctx context.Context, cluster string) diagnose.Names {
	names, ok := o.Known[cluster]
	if !ok {
		<-ctx.Done()
	}
	return names
}

// Lose has the group lose a member now, and rebalance.
func (o *Oracle) Lose(group, host string) {
	now := time.Now().UTC()
	e := ledger.Of([]diagnose.Loss{{Host: "/" + host, ClientID: "pay-a", By: now}}, nil)
	e.Rebalances = 2
	o.Mu.Lock()
	defer o.Mu.Unlock()
	o.episodes = append(o.episodes, ledger.Episode{Cluster: "kafka-prod", Group: group, Broker: 2, From: now, To: now, Events: e})
}

// Chronicler is a collector with a change log of kafka-prod, as each replica has its own.
type Chronicler struct {
	NamingOracle
	ChangeLog *changelog.ChangeLog
}

// NewChronicler has one change log, for kafka-prod.
func NewChronicler(o *Oracle) Chronicler {
	names := map[string]diagnose.Names{"kafka-prod": {Groups: []string{"billing"}, Topics: map[string]int{"orders": 3}}}
	return Chronicler{NamingOracle{o, names}, &changelog.ChangeLog{}}
}

// ChangeLogs hands the change log to the bot.
func (c Chronicler) ChangeLogs() map[string]*changelog.ChangeLog {
	return map[string]*changelog.ChangeLog{"kafka-prod": c.ChangeLog}
}

// ReadTopics lists topics with their partitions, and returns when.
func (c Chronicler) ReadTopics(partitions map[string]int) time.Time {
	snapshots, now := map[diagnose.Entity]changelog.Snapshot{}, time.Now().UTC()
	for name, n := range partitions {
		snapshots[changelog.Topic(name)] = changelog.Snapshot{Values: []changelog.Value{{Kind: diagnose.ChangePartitions, Text: fmt.Sprint(n)}}}
	}
	c.ChangeLog.Observe(changelog.Reading{Aspect: diagnose.AspectTopics, Extent: changelog.All, Began: now, Ended: now, Snapshots: snapshots})
	return now
}

// LostOrders is the group orders, unseen for long enough to count as lost.
func LostOrders() diagnose.CoverageGap {
	return diagnose.CoverageGap{Name: "orders", Reason: diagnose.GapTimeout, Since: time.Now().Add(-diagnose.CoverageLostAfter)}
}

// Oracle stands in for the collectors and the rules.
type Oracle struct {
	// host, if set, is where the consumers of all groups run.
	Host  string
	Mu    sync.Mutex
	Say   func(ctx context.Context, r diagnose.Request) (diagnose.Diagnosis, error)
	asked []diagnose.Request
	// found are the diagnoses, by the trigger in their evidence.
	found map[*diagnose.Trigger]diagnose.Diagnosis
	// keepsSubjects says that the first finding isn't made to be about the target.
	KeepsSubjects bool
	// unread says that no source answers.
	Unread bool
	// names are the groups that there are; none = whichever is asked about.
	Names []string
	// episodes are handed over once.
	episodes []ledger.Episode
	// reports stands in for the watcher; nil = it finds nothing.
	Watcher func() []watcher.Report
}

// Reports is what the watcher has found.
func (o *Oracle) Reports() []watcher.Report {
	o.Mu.Lock()
	reports := o.Watcher
	o.Mu.Unlock()
	if reports == nil {
		return nil
	}
	return reports()
}

// TakeEpisodes is what groups did.
func (o *Oracle) TakeEpisodes() []ledger.Episode {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	out := o.episodes
	o.episodes = nil
	return out
}

// Collect returns evidence that Classify knows again.
func (o *Oracle) Collect(ctx context.Context, r diagnose.Request) (diagnose.Evidence, error) {
	o.Mu.Lock()
	o.asked = append(o.asked, r)
	say := o.Say
	keepsSubjects := o.KeepsSubjects
	o.Mu.Unlock()
	d, err := say(ctx, r)
	d.Target = r.Target
	if name := incident.SubjectOf(r.Target).String(); name != "cluster" && len(d.Findings) > 0 && !keepsSubjects {
		d.Findings[0].Subject = name
	}
	e := diagnose.Evidence{Schema: 1, At: time.Now().UTC(), Target: r.Target, Trigger: &diagnose.Trigger{}}
	o.Mu.Lock()
	defer o.Mu.Unlock()
	if !o.Unread {
		e.Cluster.Status = diagnose.StatusOK
	}
	if len(o.Names) > 0 && !slices.Contains(o.Names, r.Target.Group) {
		e.TargetReading.Status, e.Near = diagnose.StatusEmpty, o.Names
	}
	if o.Host != "" && r.Target.Group != "" {
		e.Groups = []diagnose.Group{{ID: r.Target.Group, Snapshots: []diagnose.GroupSnapshot{{Members: []diagnose.Member{{Host: o.Host}}}}}}
	}
	o.found[e.Trigger] = d
	return e, err
}

// Classify answers as told.
func (o *Oracle) Classify(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	if e.Trigger == nil {
		return rules.Classify(e, l) // of log text, that nobody foretold
	}
	return o.found[e.Trigger]
}

// Set has each diagnosis find this class.
func (o *Oracle) Set(class diagnose.Class, c diagnose.Confidence) {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	o.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
		return NewDiagnosis(class, c), nil
	}
}

// Change is for a server that runs.
func (o *Oracle) Change(how func(*Oracle)) {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	how(o)
}

// After is Set for diagnoses that take d.
func (o *Oracle) After(d time.Duration, class diagnose.Class, c diagnose.Confidence) {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	o.Say = func(ctx context.Context, _ diagnose.Request) (diagnose.Diagnosis, error) {
		select {
		case <-time.After(d):
			return NewDiagnosis(class, c), nil
		case <-ctx.Done():
			return diagnose.Diagnosis{}, ctx.Err()
		}
	}
}

// Requests returns what it was asked so far.
func (o *Oracle) Requests() []diagnose.Request {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	return slices.Clone(o.asked)
}

// NewDiagnosis has one finding, about broker 3.
func NewDiagnosis(class diagnose.Class, c diagnose.Confidence) diagnose.Diagnosis {
	e, _ := diagnose.Lookup(class)
	f := diagnose.Finding{
		Class: class, Family: e.Family, Headline: e.Headline, Confidence: c, Subject: "broker 3", Summary: "A sentence about " + string(class) + ".",
		Citations: []diagnose.Citation{{Path: "brokers[3]", Value: "an observation", Source: "test"}},
	}
	if class == diagnose.RestartBurst {
		soon := time.Now().Add(time.Minute)
		f.Touched = []diagnose.Touched{{Subject: "broker 1", Until: soon}, {Subject: "group orders", Until: soon}}
	}
	if class == diagnose.ProcessGone { // its first step is then a fix, and no question
		f.Facts = []diagnose.Fact{diagnose.FactText("reason", "crash")}
	}
	return diagnose.Diagnosis{Schema: 1, Findings: []diagnose.Finding{f}}
}
