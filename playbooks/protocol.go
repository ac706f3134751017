package playbooks

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// groupProtocol is a value of the fact protocol. It is empty where that is unknown.
type groupProtocol string

const (
	protocolClassic  groupProtocol = "classic"
	protocolConsumer groupProtocol = "consumer" // KIP-848
	protocolStreams  groupProtocol = "streams"  // KIP-1071, which builds on KIP-848
)

func (v values) protocol() groupProtocol { return groupProtocol(v["protocol"].Text) }

// kip848 reports whether the group has the consumer protocol, or the one that builds on it.
func (v values) kip848() bool { return v.protocol().hasGroupSettings() }

// hasGroupSettings reports whether the session and the heartbeats are settings of the group. A client that has its
// own, or an assignor, then doesn't start.
func (p groupProtocol) hasGroupSettings() bool { return p == protocolConsumer || p == protocolStreams }

// nameSetting returns the group's setting that takes the place of a client's.
func (p groupProtocol) nameSetting(setting clients.Term) string {
	return string(p) + "." + string(setting)
}

// wording says the clients' settings as the group's. A step's texts for KIP-848 serve a streams group too.
func (p groupProtocol) wording() libraryWording {
	terms := map[string]string{"group.consumer.max.session.timeout.ms": "group." + string(p) + ".max.session.timeout.ms"}

	for _, setting := range []clients.Term{clients.SessionTimeout, clients.HeartbeatInterval} {
		terms[string(setting)] = p.nameSetting(setting)
		terms[protocolConsumer.nameSetting(setting)] = p.nameSetting(setting)
	}

	return libraryWording{terms: terms, always: true}
}

// describeProtocolCaveat says which protocol a step is for, if the group's is unknown and a KIP-848 client would refuse
// the change. Otherwise it is empty. The step must still have Java's names.
func (st step) describeProtocolCaveat(facts values) string {
	if facts.has("protocol") || st.safety != richtext.ChangeClient || !clients.ProfileOf(libraryOf(facts)).MayUseKIP848() {
		return ""
	}

	const onlyClassic = "That is for the classic protocol only."

	for _, setting := range []clients.Term{clients.SessionTimeout, clients.HeartbeatInterval} {
		if st.changes(setting) {
			return onlyClassic + " Under KIP-848, set the group's `" + protocolConsumer.nameSetting(setting) + "`."
		}
	}

	if st.changes(clients.Assignors) {
		return onlyClassic + " KIP-848 groups are cooperative already."
	}

	return ""
}

// changes reports whether a step has people change a client's setting. A user's step may name no remedy.
func (st step) changes(setting clients.Term) bool {
	isRemedy := slices.ContainsFunc(st.does, func(r diagnose.Remedy) bool { return r.Setting == string(setting) })

	return isRemedy || strings.Contains(st.command.skeleton(), string(setting)+"=")
}

// putFirst puts one of this file's sentences before a text.
func putFirst(sentence string, text template) template {
	if len(text) == 0 {
		return extend(nil, sentence)
	}

	return slices.Concat(extend(nil, sentence), template{{text: " "}}, text)
}
