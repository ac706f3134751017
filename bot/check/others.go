package check

import (
	"context"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

const (
	// OthersBudget is how long a check goes on starting diagnoses of further subjects. The next check begins with those
	// that it left out.
	OthersBudget = 3 * time.Second
	// othersParallel is how many further subjects are diagnosed at once while diagnoses are quick.
	othersParallel = 4
)

// measureOthers diagnoses the subjects of an incident besides its lead. Only how they stand is kept.
func (s *Scheduler) measureOthers(ctx context.Context, job Job) (healths []incident.Standing) {
	start := time.Now()
	measured := make([]*incident.Standing, len(job.Others)) // nil where one is left out
	parallel := s.limitOthers()

	var diagnoses errgroup.Group
	diagnoses.SetLimit(parallel)

	for i, other := range job.Others {
		isOverBudget := i >= parallel && time.Since(start) > OthersBudget
		if isOverBudget || ctx.Err() != nil {
			break
		}

		diagnoses.Go(func() error {
			health := s.measureOther(ctx, job, other)
			measured[i] = &health
			return nil
		})
	}
	_ = diagnoses.Wait() // none returns an error

	for _, health := range measured {
		if health != nil {
			healths = append(healths, *health)
		}
	}

	return healths
}

// measureOther diagnoses one further subject. If that fails, its health is unknown.
func (s *Scheduler) measureOther(ctx context.Context, job Job, other incident.Other) incident.Standing {
	request := makeRequestFor(job.Request.Target.Cluster, other)

	ctx, cancel := context.WithTimeout(ctx, s.chooseTimeout(request))
	defer cancel()

	// Groups that fail together alert together, and only the lead's first diagnosis has to read everything anew.
	followsNewLead := job.Purpose == purposeFirst && other.Subject.Kind == incident.SubjectGroup
	request.Routine = job.Request.Routine || followsNewLead

	evidence, diagnosis, err := s.Diagnose(ctx, Job{Incident: job.Incident, Request: request, Earlier: narrowEarlier(job.Earlier, request.Target.Group)})

	health := incident.Standing{Subject: other.Subject, State: diagnose.HealthUnknown}
	if err == nil {
		calls.Safely(s.Log, "assessing "+other.Subject.String(), func() {
			health = incident.Assess(diagnosis, other.Subject, incident.ReadTraits(evidence, s.Limits))
		})
	}

	health.Cluster = other.Cluster
	return health
}

// makeRequestFor returns the request that diagnoses a further subject: in its own cluster, or else in the given one.
func makeRequestFor(cluster string, other incident.Other) diagnose.Request {
	target := diagnose.Target{Cluster: cluster}
	if other.Cluster != "" {
		target.Cluster = other.Cluster
	}

	switch other.Subject.Kind {
	case incident.SubjectGroup:
		target.Group = other.Subject.Name
	case incident.SubjectTopic:
		target.Topic = other.Subject.Name
	case incident.SubjectBroker:
		if id, err := strconv.ParseInt(other.Subject.Name, 10, 32); err == nil {
			target.Broker = new(int32(id))
		}
	case incident.SubjectConnector:
		return diagnose.Request{Target: target, Connectors: &diagnose.Connectors{Names: []string{other.Subject.Name}}}
	case incident.SubjectInstance, incident.SubjectCluster, incident.SubjectChannel:
	}

	return diagnose.Request{Target: target}
}
