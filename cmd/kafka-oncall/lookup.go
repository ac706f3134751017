package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/lookup"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// lookUp answers plain questions, such as how full the disks are.
func (a *app) lookUp(ctx context.Context, f diagnoseFlags, in intent.Intent) error {
	if f.at != "" || f.watch > 0 || f.record != "" || len(f.logs) > 0 {
		return usage("that question is about Kafka as it is now, so it takes no --at, --watch, --record or log")
	}

	cluster, cfg, err := a.source(f)
	if err != nil {
		return err
	}

	target := in.Fits[0]
	if in.Verb == intent.Owner {
		return a.writeLookup(f.output, describeOwner(cfg, target))
	}

	col, err := a.newCollector(cluster, a)
	if err != nil {
		return &exitError{exitUsage, err}
	}

	ctx, stop := stoppable(ctx)
	defer stop()

	evidence := col.Collect(ctx, lookup.NewRequest(target, in.Sure))
	message, outcome := lookup.Answer(evidence, in.Sure, lookup.Place{MostLines: math.MaxInt})
	if err := a.writeLookup(f.output, message); err != nil {
		return err
	}

	switch {
	case evidence.Overview == nil:
		return &exitError{code: exitFailed}
	case outcome == lookup.Harmful:
		return &exitError{code: exitFound}
	case outcome == lookup.Unnamed:
		return &exitError{code: exitUsage}
	case outcome == lookup.Unseen:
		return &exitError{code: exitUndecided}
	}

	return nil
}

func describeOwner(cfg config.Config, target diagnose.Target) richtext.Message {
	owner := cfg.Server.FindOwner(target.Cluster, incident.SubjectOf(target))
	return lookup.DescribeOwner(target, lookup.Team{Name: owner.Team, Channel: owner.Channel})
}

func (a *app) writeLookup(output string, message richtext.Message) (err error) {
	switch output {
	case outputJSON:
		err = json.NewEncoder(a.stdout).Encode(newLookupJSON(message))
	case outputMarkdown:
		err = render.Markdown(a.stdout, message)
	case outputText:
		err = render.Answer(a.stdout, a.env, a.now().Location(), message)
	default:
		return usage("-o %s: wants text, json or markdown", output)
	}

	if err != nil {
		return fmt.Errorf("write the answer: %w", err)
	}
	return nil
}

// lookupJSON is an answer's words. They are for people, and may change with any release.
type lookupJSON struct {
	Answer  string              `json:"answer"`
	Summary string              `json:"summary,omitempty"`
	Lists   map[string][]string `json:"lists,omitempty"`
}

func newLookupJSON(message richtext.Message) lookupJSON {
	out := lookupJSON{Answer: message.Title.String(), Summary: message.Summary.String(), Lists: map[string][]string{}}
	for _, detail := range message.Details {
		for _, line := range detail.Lines {
			out.Lists[detail.Title] = append(out.Lists[detail.Title], line.String())
		}
	}

	return out
}
