package probe

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// ReadACLs lists the ACLs on the cluster, groups and topics, sorted by name.
func (pr *Prober) ReadACLs(ctx context.Context, now time.Time) ([]diagnose.ACL, diagnose.Reading) {
	const source = "kafka: DescribeAcls"

	described, err := pr.client.ACLs(ctx)
	switch {
	case errors.Is(err, kerr.SecurityDisabled):
		return nil, diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: now, Source: source, Error: "the broker has no authorizer"}
	case err != nil:
		return nil, readkafka.NewFailure(err, "").Reading(source, now)
	}

	var acls []diagnose.ACL
	for _, acl := range described {
		pattern := diagnose.ResourcePattern{
			Resource: strings.ToLower(acl.Type.String()),
			Name:     acl.Name,
			Prefixed: acl.Pattern == kadm.ACLPatternPrefixed,
		}

		if pattern.Covers(diagnose.ResourcePattern{Resource: "cluster", Name: "kafka-cluster"}) {
			pattern = diagnose.ResourcePattern{Resource: "cluster"}
		} else if pattern.Resource != "group" && pattern.Resource != "topic" {
			continue
		}

		acls = append(acls, diagnose.ACL{
			ResourcePattern: pattern,
			Principal:       acl.Principal,
			Host:            acl.Host,
			Operation:       spellOperation(acl.Operation),
			Deny:            acl.Permission == kmsg.ACLPermissionTypeDeny,
		})
	}

	slices.SortStableFunc(acls, func(a, b diagnose.ACL) int { return cmp.Compare(a.Name, b.Name) })
	return acls, readkafka.ReadingOK(source, now)
}

// spellOperation turns DESCRIBE_CONFIGS into DescribeConfigs.
func spellOperation(op kmsg.ACLOperation) string {
	words := strings.Split(strings.ToLower(op.String()), "_")
	for i, w := range words {
		words[i] = say.Upper(w)
	}
	return strings.Join(words, "")
}

// listPatterns returns the wildcard of a resource type, then each other pattern that has an
// ACL. Every resource is authorized like one of them.
func listPatterns(acls []diagnose.ACL, resource string) []diagnose.ResourcePattern {
	patterns := []diagnose.ResourcePattern{{Resource: resource, Name: "*"}}
	seen := map[diagnose.ResourcePattern]bool{patterns[0]: true}
	for _, a := range acls {
		if a.Resource == resource && !seen[a.ResourcePattern] {
			seen[a.ResourcePattern] = true
			patterns = append(patterns, a.ResourcePattern)
		}
	}

	return patterns
}

// pickProbeName returns a name that p matches and no narrower pattern does, so that the broker's
// answer for it is the answer for p. Kafka authorizes before it looks whether a name exists
// or is valid.
func pickProbeName(p diagnose.ResourcePattern, all []diagnose.ResourcePattern) string {
	prefix := ""
	if p.Prefixed {
		prefix = p.Name
	} else if !p.IsWildcard() {
		return p.Name
	}

	const probe = "kafka-oncall-check"
	try := diagnose.ResourcePattern{Resource: p.Resource, Name: prefix + probe}
	isNarrower := func(o diagnose.ResourcePattern) bool { return o.Covers(try) && !o.Covers(p) }

	// A narrower pattern rules out one first character, so this ends.
	for first := 'a'; slices.ContainsFunc(all, isNarrower); first++ {
		try.Name = prefix + string(first) + "-" + probe
	}

	return try.Name
}
