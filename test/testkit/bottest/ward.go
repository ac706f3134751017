package bottest

import (
	"context"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// ailment is what is wrong with a group.
type ailment struct {
	class diagnose.Class
	Sign  diagnose.Sign
	found time.Time
}

// Ward is a cluster whose groups can be made unhealthy. Diagnoses and the watcher's reports agree.
type Ward struct {
	Mu        sync.Mutex
	Began     time.Time
	Unhealthy map[string]ailment
}

// NewWard has the oracle measure the health of groups, and report those that are unhealthy.
func NewWard(o *Oracle) *Ward {
	w := &Ward{Began: time.Now(), Unhealthy: map[string]ailment{}}
	o.Change(func(o *Oracle) {
		o.Watcher = w.report
		o.Say = func(_ context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			w.Mu.Lock()
			defer w.Mu.Unlock()
			return w.Diagnose(q.Target.Group), nil
		}
	})
	return w
}

// Stop makes a group need somebody now. It has consumed nothing for that long.
func (w *Ward) Stop(group string, class diagnose.Class, ago time.Duration) {
	sign := diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.Unhealthy, Urgency: diagnose.ActNow, Since: time.Now().Add(-ago), Records: 900}
	if class == diagnose.GroupWithoutMembers {
		sign.Kind = diagnose.SignUnread
	}
	sign.Partition.Topic = group + "-in"
	w.Mu.Lock()
	defer w.Mu.Unlock()
	w.Unhealthy[group] = ailment{class, sign, time.Now()}
}

// Mend lets a group recover.
func (w *Ward) Mend(group string) {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	delete(w.Unhealthy, group)
}

// Diagnose answers a question that names no group with one that is unhealthy, as a scan does.
func (w *Ward) Diagnose(group string) diagnose.Diagnosis {
	if group == "" && len(w.Unhealthy) > 0 {
		group = slices.Min(slices.Collect(maps.Keys(w.Unhealthy)))
	}
	d, h := NewDiagnosis(diagnose.Quiet, diagnose.Confirmed), diagnose.Health{Subject: "group " + group, State: diagnose.Healthy, Urgency: diagnose.NothingToDo}
	if a, ok := w.Unhealthy[group]; ok {
		d = NewDiagnosis(a.class, diagnose.Likely)
		d.Findings[0].Headline = "Group " + group + " has stopped"
		h.State, h.Urgency, h.Signs = diagnose.Unhealthy, a.Sign.Urgency, []diagnose.Sign{a.Sign}
	}
	if group == "" {
		h.Subject = "cluster kafka-prod"
	}
	d.Findings[0].Subject, d.Findings[0].Urgency = h.Subject, h.Urgency
	d.At, d.Health = time.Now(), []diagnose.Health{h}
	return d
}

// report is as new as the watcher's last round, of which there is one in 30 s.
func (w *Ward) report() []watcher.Report {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	r := watcher.Report{Cluster: "kafka-prod", Began: w.Began, Complete: true}
	for _, group := range slices.Sorted(maps.Keys(w.Unhealthy)) {
		t := watcher.Trouble{Found: w.Unhealthy[group].found}
		t.Reading = incident.Read(w.Diagnose(group), incident.Subject{Kind: incident.SubjectGroup, Name: group}, incident.Traits{})
		t.At = t.Found.Add(time.Since(t.Found).Truncate(30 * time.Second))
		r.Troubles = append(r.Troubles, t)
	}
	return []watcher.Report{r}
}

// NewWatched is a rig that opens threads for what its watcher finds, and has somebody to mention.
func NewWatched(t *testing.T) (*Rig, *Ward) {
	t.Helper()
	r := NewRig(t)
	r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod", OpenThreads: true}}
	r.Config.Call.Who = []string{"S0PLATFORM"}
	return r, NewWard(r.Oracle)
}

// StoppedThread is the thread of the group orders once it has stopped.
const StoppedThread = `
	🔴 Group orders has stopped — Act now
	  Act now: Group orders has stopped
	  Why I think so
`
