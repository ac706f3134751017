package preflight

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// With this setting a resource is open to all until the first ACL matches it. Brokers don't
// disclose its value, so a grant is printed only for resources that were seen to be closed:
//   - a single resource that refused the bot;
//   - a pattern that already has an ACL;
//   - *, if a name that no narrower ACL matches was refused, which takes the list of ACLs.
const allowEveryone = "allow.everyone.if.no.acl.found"

// remedy is what can be done about a refused permission.
type remedy int

const (
	remedyGrant      remedy = iota
	remedyListFirst         // the ACLs can be listed after a grant on the cluster
	remedyUnknown           // the resource may be open to others
	remedyRemoveDeny        // a Deny wins over every Allow
	remedyPrincipal         // the Allow is there and has no effect
	remedyAdminAPI          // kafka-acls.sh would get another name
	remedyIAM               // MSK ignores ACLs for IAM identities
)

// refusal groups the missing permissions that share a finding.
type refusal struct {
	operation, resource string
	remedy              remedy
}

// reportPermissions names each missing permission, with a grant where that closes nothing.
func (f *findings) reportPermissions(site Site, a diagnose.Access) {
	before := len(f.all)
	var order []refusal
	refused := map[refusal][]diagnose.ResourcePattern{}
	var untried []diagnose.Right

	for _, r := range a.Rights {
		switch {
		case r.Status == diagnose.StatusForbidden:
			if isImplied(r, a.Rights) {
				continue
			}

			key := refusal{r.Operation, r.Resource, chooseRemedy(r, a)}
			if refused[key] == nil {
				order = append(order, key)
			}

			refused[key] = append(refused[key], r.Pattern())
		case r.Status == diagnose.StatusUnsupported && needsKafka4(r.Operation, r.Resource):
		case r.Status == diagnose.StatusUnsupported:
			f.add(Warning, "I couldn't try "+r.Operation+" on "+describePattern(r.Pattern())+": this cluster doesn't offer the request",
				"No permission changes that. Where a service leaves requests out, I may not see "+refusal{operation: r.Operation, resource: r.Resource}.describeLoss()+".")
		case !r.Usable():
			untried = append(untried, r)
		}
	}

	for _, key := range order {
		f.reportRefusal(site, a.Principal, key, refused[key])
	}

	if len(untried) > 0 {
		var names []string
		for _, r := range untried {
			names = append(names, r.Operation+" on "+describePattern(r.Pattern()))
		}
		f.add(Warning, "I couldn't try "+say.Some(names, len(names))+": "+untried[0].Error, "Run this again.")
	}

	if !a.ACLReading.Usable() && !a.IAM {
		f.add(Warning, "I can't list the ACLs, so I can't tell which topics and groups are open or hidden from me: "+cmp.Or(a.ACLReading.Error, "they weren't read"),
			"Add no ACL but those printed here. With "+allowEveryone+"=true, the first ACL on a resource locks every other client out of it.")
	}

	if len(f.all) == before {
		f.fine("I have every permission I need, so add no ACL for me")
	}
}

// isImplied reports whether the fix for another refused permission is also the fix for r.
func isImplied(r diagnose.Right, all []diagnose.Right) bool {
	return slices.ContainsFunc(all, func(o diagnose.Right) bool {
		wider := (o.Operation == r.Operation && o.Pattern() != r.Pattern()) || (o.Operation == "Read" && r.Operation == "Describe")
		return wider && o.Status == diagnose.StatusForbidden && o.Pattern().Covers(r.Pattern())
	})
}

func chooseRemedy(r diagnose.Right, a diagnose.Access) remedy {
	if a.IAM {
		return remedyIAM
	}

	p := r.Pattern()
	hasACL := false
	allowed := false

	for _, acl := range a.ACLs {
		if !acl.Covers(p) {
			continue
		}

		hasACL = true
		if (acl.Principal == a.Principal || acl.Principal == "User:*") && acl.Host == "*" && (acl.Operation == r.Operation || acl.Operation == "All") {
			if acl.Deny {
				return remedyRemoveDeny
			}
			allowed = true
		}
	}

	switch {
	case allowed:
		return remedyPrincipal
	case p.IsWildcard() && a.ACLReading.Status == diagnose.StatusForbidden:
		return remedyListFirst
	case p.IsWildcard() && !a.ACLReading.OK():
		return remedyUnknown
	case p.Resource == "cluster" && a.ACLReading.Usable() && !hasACL:
		// The broker listed the ACLs without one that allows it. So the cluster is open there,
		// and the refusal is from a controller that is set up otherwise.
		return remedyUnknown
	case !survivesACLTool(p.Name) || !survivesACLTool(a.Principal):
		return remedyAdminAPI
	}

	return remedyGrant
}

// survivesACLTool is false for a name that can't be pasted, or that kafka-acls.sh would trim into
// the name of another resource.
func survivesACLTool(name string) bool { return isPrintable(name) && name == strings.TrimSpace(name) }

func needsKafka4(operation, resource string) bool {
	return operation == "DescribeConfigs" && resource == "group"
}

const withoutOffsetsTopic = "Without it, serve and diagnose --watch estimate an eviction's trigger from the offsets. " +
	"The consumers' metrics, or their timeouts under groups in my configuration, make that surer"

func (f *findings) reportRefusal(site Site, principal string, r refusal, patterns []diagnose.ResourcePattern) {
	var names []string
	for _, p := range patterns {
		names = append(names, describePattern(p))
	}

	if patterns[0].IsWildcard() && (r.remedy == remedyListFirst || r.remedy == remedyUnknown) {
		names[0] = "some or " + names[0]
	}

	what := fmt.Sprintf("I can't see %s: %s has no ACL to %s %s", r.describeLoss(), principal, r.operation, say.Some(names, len(names)))
	if r.operation == "Read" {
		what += ". " + withoutOffsetsTopic
	}

	list := "kafka-acls.sh " + site.Admin + " --list"
	switch r.remedy {
	case remedyGrant:
		fix := "Access there is already restricted, so this grant locks nobody out"
		if needsKafka4(r.operation, r.resource) {
			fix += ". It needs the tools of Kafka 4"
		}
		f.add(Fault, what, fix+":", writeGrants(site, principal, r.operation, patterns)...)
	case remedyIAM:
		f.add(Fault, "I can't see "+r.describeLoss()+": the IAM policy doesn't allow it", "Allow "+r.nameIAMAction()+" on "+say.Some(names, len(names))+".")
	case remedyListFirst:
		f.add(Fault, what, "Grant Describe on the cluster first, and run this again: the ACLs tell me which grant locks nobody out.")
	case remedyUnknown:
		f.add(Fault, what, "I can't tell whether a grant would lock other clients out. Add it only if "+allowEveryone+" is false on all brokers and controllers (docs/kafka.md).")
	case remedyRemoveDeny:
		state := Warning // single topics and groups are hidden on purpose
		if patterns[0].IsWildcard() || r.resource == "cluster" || r.operation == "Read" {
			state = Fault
		}
		f.add(state, what, "A Deny ACL forbids it, and no grant overrides that. If it isn't meant for me, find it in this list:", list)
	case remedyPrincipal:
		f.add(Fault, what, "An ACL allows it already. The brokers know me by another principal, or deny my host: their authorizer log has both. Compare it with this list:", list)
	case remedyAdminAPI:
		f.add(Fault, what, "A name has outer blanks or unprintable characters, which don't get through kafka-acls.sh. Grant it on exactly that name with the Admin API.")
	}
}

func (r refusal) nameIAMAction() string {
	switch {
	case r.operation == "Read":
		return "kafka-cluster:ReadData and kafka-cluster:DescribeTopic"
	case r.operation == "DescribeConfigs" && r.resource != "group":
		return "kafka-cluster:Describe" + say.Upper(r.resource) + "DynamicConfiguration"
	}
	return "kafka-cluster:Describe" + say.Upper(r.resource)
}

// describeLoss says what is not seen without the permission.
func (r refusal) describeLoss() string {
	switch {
	case r.operation == "Read":
		return "consumers' timeouts, and when they committed"
	case r.resource == "group" && r.operation == "Describe":
		return "consumer groups"
	case r.resource == "group":
		return "groups' own timeouts"
	case r.resource == "topic" && r.operation == "Describe":
		return "topics and lag"
	case r.resource == "topic":
		return "which partitions refuse writes"
	case r.operation == "Describe":
		return "disks, controllers and partition reassignments"
	}

	return "the brokers' settings"
}

func describePattern(p diagnose.ResourcePattern) string {
	// Findings are tidied for display, which would turn " shop" into another group's name.
	if strings.Contains(p.Name, " ") || !isPrintable(p.Name) {
		p.Name = strings.ReplaceAll(strconv.Quote(p.Name), "  ", ` \x20`)
	}

	switch {
	case p.Resource == "cluster":
		return "the cluster"
	case p.IsWildcard():
		return "all " + p.Resource + "s"
	case p.Prefixed:
		return p.Resource + "s with prefix " + p.Name
	}

	return p.Resource + " " + p.Name
}

// namesPerGrant keeps a command short enough to read before it is pasted.
const namesPerGrant = 10

// writeGrants returns the commands for one operation. Each takes a single pattern type.
func writeGrants(site Site, principal, operation string, patterns []diagnose.ResourcePattern) []string {
	var commands []string
	for _, prefixed := range []bool{false, true} {
		same := slices.DeleteFunc(slices.Clone(patterns), func(p diagnose.ResourcePattern) bool { return p.Prefixed != prefixed })
		for batch := range slices.Chunk(same, namesPerGrant) {
			words := []string{"kafka-acls.sh", site.Admin, "--add --allow-principal", quoted(principal), "--operation", operation}
			for _, p := range batch {
				switch {
				case p.Resource == "cluster":
					words = append(words, "--cluster")
				case strings.HasPrefix(p.Name, "-"):
					words = append(words, "--"+p.Resource+"="+quoted(p.Name))
				default:
					words = append(words, "--"+p.Resource, quoted(p.Name))
				}
			}

			if prefixed {
				words = append(words, "--resource-pattern-type prefixed")
			}

			commands = append(commands, strings.Join(words, " "))
		}
	}

	return commands
}
