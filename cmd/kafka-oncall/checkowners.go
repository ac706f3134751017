package main

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// groupsShown bounds a line of owners; -o json has all groups.
const groupsShown = 20

// printOwners writes whose incidents go where.
func printOwners(p *render.Printer, results []preflight.Result) {
	for _, r := range results {
		for i, o := range r.Owners {
			if i == 0 {
				p.Line("\n  Groups in %s:", o.Cluster)
			}

			groups := strings.Join(o.Groups[:min(len(o.Groups), groupsShown)], ", ")
			if more := len(o.Groups) - groupsShown; more > 0 {
				groups += fmt.Sprintf(" and %d more (-o json lists all)", more)
			}

			p.Wrapped("    ", describeOwnership(o)+": "+richtext.Clean(groups, 4000))
		}
	}
}

func describeOwnership(o preflight.Ownership) string {
	var parts []string
	if o.Unowned {
		parts = append(parts, "no owner")
	}

	if o.Team != "" {
		parts = append(parts, "to team "+o.Team)
	}
	if o.Channel != "" {
		parts = append(parts, "in channel "+o.Channel)
	}

	return strings.Join(parts, ", ")
}
