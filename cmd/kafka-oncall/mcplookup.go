package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/lookup"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// lookupQuestion is what the tool lookup takes.
type lookupQuestion struct {
	What      string `json:"what" jsonschema:"members, holder, owner, groups, classic_groups, topics, leaders, replication, brokers, disks or restart"`
	Cluster   string `json:"cluster,omitempty" jsonschema:"name of the cluster; may be left out where there is only one"`
	Group     string `json:"group,omitempty" jsonschema:"consumer group"`
	Topic     string `json:"topic,omitempty" jsonschema:"topic"`
	Partition *int32 `json:"partition,omitempty" jsonschema:"partition number, for holder and leaders"`
	Broker    *int32 `json:"broker,omitempty" jsonschema:"broker id"`
}

// lookupKinds are the values of lookupQuestion.What.
var lookupKinds = map[string]question.Kind{
	"members": question.Members, "holder": question.Holder, "owner": question.Owner, "groups": question.Groups,
	"classic_groups": question.Protocol, "topics": question.Topics, "leaders": question.Leaders, "replication": question.Replication,
	"brokers": question.BrokerList, "disks": question.Disks, "restart": question.SafeRestart,
}

// maxLookupLines is more than fit into an answer, which counts those that it leaves out.
const maxLookupLines = 1000

func (s *assistant) lookUp(ctx context.Context, q lookupQuestion) (*answer, error) {
	kind, isKnown := lookupKinds[q.What]
	if !isKnown {
		return nil, fmt.Errorf("what %.40q: wants one of %s", q.What, strings.Join(slices.Sorted(maps.Keys(lookupKinds)), ", "))
	}

	asked := question.Question{Kind: kind, Partition: q.Partition}
	if q.Group != "" && kind == question.Holder {
		asked.Topic, q.Topic = q.Topic, ""
	}

	request, err := diagnose.Question{Group: q.Group, Topic: q.Topic, Broker: q.Broker}.Request()
	if err != nil {
		return nil, err
	}

	cluster, err := s.findCluster(q.Cluster)
	if err != nil {
		return nil, err
	}

	target := request.Target
	target.Cluster = cluster.Name

	switch {
	case kind == question.Owner && target.IsCluster():
		return nil, errors.New("name a group, a topic or a broker")
	case kind == question.Owner:
		return newLookupAnswer(describeOwner(s.cfg, target)), nil
	case !target.IsCluster() && !slices.Contains(kind.Subjects(), target.Kind()):
		return nil, fmt.Errorf("%s can't be looked up for a %s", q.What, target.Kind())
	}

	questions := []question.Question{asked}
	evidence, err := s.sources.readEvidence(ctx, cluster, lookup.NewRequest(target, questions))
	if err != nil {
		return nil, err
	}

	message, _ := lookup.Answer(evidence, questions, lookup.Place{MostLines: maxLookupLines})
	return newLookupAnswer(message), nil
}

func newLookupAnswer(message richtext.Message) *answer {
	out := &answer{}
	out.set("answer", message.Title.String())
	out.set("summary", message.Summary.String())

	for _, detail := range message.Details {
		for _, line := range detail.Lines {
			out.add(detail.Title, line.String())
		}
	}

	return out
}
