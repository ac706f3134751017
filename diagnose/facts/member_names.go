package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// NameMember is the client id, or the short member id where another member has the same client id and host.
func NameMember(m diagnose.Member, all []diagnose.Member) string {
	if slices.ContainsFunc(all, func(x diagnose.Member) bool { return x.ID != m.ID && x.ClientID == m.ClientID && x.Host == m.Host }) {
		return ShortMemberID(m.ID, m.ClientID)
	}
	return cmp.Or(m.ClientID, m.ID)
}

// ShortMemberID cuts a member id after the first part of its UUID. A KIP-848 client's own id stays whole.
func ShortMemberID(id, clientID string) string {
	uuid, prefixed := strings.CutPrefix(id, clientID+"-")
	if !prefixed {
		return id
	}
	uuid, _, _ = strings.Cut(uuid, "-")
	return clientID + "-" + uuid
}
