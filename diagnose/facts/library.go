package facts

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// LibraryShown is what the brokers show of a member's client library: names that a library
// gives by default, and the coordinator's connections.
func (f *Facts) LibraryShown(g *diagnose.Group, memberID, clientID string) []diagnose.Witness {
	var out []diagnose.Witness
	if lib := diagnose.ClientIDLibrary(clientID, g.ID); lib != "" {
		out = append(out, diagnose.Witness{Library: lib, By: "its client id"})
	}

	if lib := diagnose.MemberIDLibrary(memberID); lib != "" && g.Protocol == "consumer" {
		out = append(out, diagnose.Witness{Library: lib, By: "the form of its member id"})
	}

	if b := f.Broker(g.Coordinator); b != nil {
		if lib := onlyLibrary(b); lib != "" {
			out = append(out, diagnose.Witness{Library: lib, By: fmt.Sprintf("every connection at broker %d", b.ID)})
		}
	}

	return out
}

// onlyLibrary is the one library that all connections of a broker come from, apart
// from the bot's. One connection that names no library, or another, leaves it open.
func onlyLibrary(b *Broker) diagnose.Library {
	if !b.SoftwareReading.Usable() {
		return ""
	}

	var only diagnose.Library
	for _, s := range b.Software {
		if s.Name == diagnose.BotSoftware {
			continue
		}

		lib := s.Library()
		if lib == "" || (only != "" && lib != only) {
			return ""
		}

		only = lib
	}

	return only
}
