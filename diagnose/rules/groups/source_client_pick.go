package groups

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// maxReplicas bounds the processes with one client id whose metrics are searched for a lost member.
const maxReplicas = 100

// anonymousClientID is what Java's client calls itself without a group in the name, in any application.
var anonymousClientID = regexp.MustCompile(`^consumer-\d+$`)

// pickClient finds the process behind the member, or says why it finds none. Replicas share their client id, so the
// address decides. Behind NAT it can't, and then the process is the one that had trouble at that time.
func (l *loss) pickClient() (_ *diagnose.Client, why string) {
	clients := l.history.facts.Evidence.Clients
	clientID := l.member.ClientID

	var sameHost, elsewhere []*diagnose.Client
	for i := range clients {
		client := &clients[i]

		switch address := findAddress(client); {
		case client.ClientID != clientID:
		case address != "" && address == hostOf(l.member):
			sameHost = append(sameHost, client)
		case !l.history.hasHadHost(address): // otherwise it is another member's
			elsewhere = append(elsewhere, client)
		}
	}

	candidates := sameHost
	if len(candidates) == 0 && !anonymousClientID.MatchString(clientID) {
		candidates = elsewhere
	}

	switch len(candidates) {
	case 0:
		return nil, "no client metrics of " + clientID
	case 1:
		return candidates[0], ""
	default:
		return l.pickTroubledClient(candidates)
	}
}

// pickTroubledClient returns the only one of several processes that had trouble. Another application may use the same
// client id, unless that names the group.
func (l *loss) pickTroubledClient(candidates []*diagnose.Client) (_ *diagnose.Client, why string) {
	why = fmt.Sprintf("%d clients share the id %s", len(candidates), l.member.ClientID)
	if len(candidates) > maxReplicas || !strings.Contains(l.member.ClientID, l.history.group.ID) {
		return nil, why
	}

	troubled := slices.DeleteFunc(candidates, func(client *diagnose.Client) bool {
		trouble, _ := l.findClientTrouble(client)
		return trouble == noTrouble
	})
	if len(troubled) != 1 {
		return nil, why
	}

	return troubled[0], ""
}

// findAddress returns the host of a client's scrape target.
func findAddress(client *diagnose.Client) string {
	address := client.Instance
	if port := strings.LastIndex(address, ":"); port > strings.LastIndex(address, "]") {
		address = address[:port]
	}

	return strings.Trim(address, "[]")
}

// hasHadHost reports whether any member of the group ran at an address.
func (s *groupHistory) hasHadHost(address string) bool {
	return address != "" && (s.hadHostBy("/"+address, len(s.listings)) || s.hadHostBy(address, len(s.listings)))
}
