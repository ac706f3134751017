package check

import (
	"context"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/safely"
)

const (
	// OthersBudget is how long a look goes on to further subjects. The next look begins with
	// those that it left out.
	OthersBudget   = 3 * time.Second
	othersParallel = 4
)

// measureOthers diagnoses the subjects of an incident besides its lead. Only how they stand is kept.
func (s *Scheduler) measureOthers(ctx context.Context, j Job) (out []incident.Standing) {
	start := time.Now()
	found := make([]*incident.Standing, len(j.Others))
	var g errgroup.Group
	parallel := s.limitOthers()
	g.SetLimit(parallel)

	for i, o := range j.Others {
		if (i >= parallel && time.Since(start) > OthersBudget) || ctx.Err() != nil {
			break
		}

		g.Go(func() error {
			call, cancel := context.WithTimeout(ctx, s.Config().LookTimeout)
			defer cancel()

			x := incident.Standing{Subject: o.Subject, State: diagnose.HealthUnknown}
			if e, d, err := s.Diagnose(call, Job{Incident: j.Incident, Request: requestOther(j.Request.Target.Cluster, o)}); err == nil {
				safely.Do(s.Log, "assessing "+o.Subject.String(), func() { x = incident.Assess(d, o.Subject, incident.ReadTraits(e, s.Limits)) })
			}

			x.Cluster, found[i] = o.Cluster, &x
			return nil
		})
	}

	_ = g.Wait() // none fails
	for _, x := range found {
		if x != nil {
			out = append(out, *x)
		}
	}

	return out
}

func requestOther(cluster string, o incident.Other) diagnose.Request {
	t := diagnose.Target{Cluster: cluster}
	if o.Cluster != "" {
		t.Cluster = o.Cluster
	}

	switch o.Subject.Kind {
	case incident.SubjectGroup:
		t.Group = o.Subject.Name
	case incident.SubjectTopic:
		t.Topic = o.Subject.Name
	case incident.SubjectBroker:
		if id, err := strconv.ParseInt(o.Subject.Name, 10, 32); err == nil {
			t.Broker = new(int32(id))
		}
	case incident.SubjectConnector:
		return diagnose.Request{Target: t, Connectors: &diagnose.Connectors{Names: []string{o.Subject.Name}}}
	case incident.SubjectInstance, incident.SubjectCluster, incident.SubjectChannel:
	}

	return diagnose.Request{Target: t}
}
