package diagnose

import "strings"

// ResourcePattern names the resources that an ACL is about.
type ResourcePattern struct {
	// Resource is cluster, group or topic. Name is empty for the cluster, and * for all.
	Resource, Name string
	// Prefixed makes Name stand for every name that starts with it.
	Prefixed bool
}

// IsWildcard reports whether p matches every resource of its type.
func (p ResourcePattern) IsWildcard() bool { return p.Name == "*" && !p.Prefixed }

// Covers reports whether p matches every resource that other matches.
func (p ResourcePattern) Covers(other ResourcePattern) bool {
	switch {
	case p.Resource != other.Resource:
		return false
	case p == other, p.IsWildcard():
		return true
	}
	return p.Prefixed && !other.IsWildcard() && strings.HasPrefix(other.Name, p.Name)
}

// ACL is one entry of a cluster's authorizer.
type ACL struct {
	ResourcePattern
	// Principal and Host may be User:* and *. Operation is spelled as for kafka-acls.sh.
	Principal, Host, Operation string
	Deny                       bool
}

// Pattern returns the resources that the right is about.
func (r Right) Pattern() ResourcePattern {
	return ResourcePattern{Resource: r.Resource, Name: r.Name, Prefixed: r.Prefixed}
}
