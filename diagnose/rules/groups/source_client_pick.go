package groups

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// maxReplicas is the most processes with one client id among which a lost member's process is searched.
const maxReplicas = 100

// anonymousClientID matches a default Java client id without the group's name, such as consumer-1. Any application may
// have that id.
var anonymousClientID = regexp.MustCompile(`^consumer-\d+$`)

// pickClient finds the scraped process of the lost member, or returns nil. Replicas share their client id,
// so the host's address decides. Behind NAT the addresses differ, and the process is then the only one whose metrics
// show trouble at that time.
func (l *loss) pickClient() *diagnose.Client {
	clients := l.history.facts.Evidence.Clients
	clientID := l.member.ClientID

	var sameHost, elsewhere []*diagnose.Client
	for i := range clients {
		client := &clients[i]

		switch address := findAddress(client); {
		case client.ClientID != clientID:
		case address != "" && address == diagnose.MemberAddress(l.member.Host):
			sameHost = append(sameHost, client)
		case !l.history.hasHadHost(address): // a process on another member's host is that member's
			elsewhere = append(elsewhere, client)
		}
	}

	candidates := sameHost
	if len(candidates) == 0 && !anonymousClientID.MatchString(clientID) {
		candidates = elsewhere
	}

	switch len(candidates) {
	case 0:
		return nil
	case 1:
		return candidates[0]
	default:
		return l.pickTroubledClient(candidates)
	}
}

// pickTroubledClient picks the lost member's process among scraped processes that share its client id. It returns the
// one whose metrics show trouble at the time of the loss, if there is exactly one. The client id must contain the
// group's name, since another application may use any other id.
func (l *loss) pickTroubledClient(candidates []*diagnose.Client) *diagnose.Client {
	if len(candidates) > maxReplicas || !strings.Contains(l.member.ClientID, l.history.group.ID) {
		return nil
	}

	troubled := slices.DeleteFunc(candidates, func(client *diagnose.Client) bool {
		trouble, _ := l.findClientTrouble(client)
		return trouble == noTrouble
	})
	if len(troubled) != 1 {
		return nil
	}

	return troubled[0]
}

// findAddress returns the host from which a consumer's metrics were scraped, without the port. The host is normalised
// by [diagnose.MemberAddress], so that it can be compared with the hosts of the group's members.
func findAddress(client *diagnose.Client) string {
	address := client.Instance
	if port := strings.LastIndex(address, ":"); port > strings.LastIndex(address, "]") {
		address = address[:port]
	}

	return diagnose.MemberAddress(strings.Trim(address, "[]"))
}

// hasHadHost reports whether any past or present member of the group connected from this address. When the bot looks
// for a lost consumer's metrics, it uses this to skip a process on another member's host, since those metrics are that
// member's.
func (s *groupHistory) hasHadHost(address string) bool {
	for host := range s.indexHosts().firstListing {
		if address != "" && diagnose.MemberAddress(host) == address {
			return true
		}
	}

	return false
}
