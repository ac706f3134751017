package playbooks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// idShown is how much of a member id's random part tells consumers apart.
const idShown = 8

// addConsumers adds the words by which a step names the first of a finding's consumers, and the others.
func (v values) addConsumers(members []diagnose.ScopeMember) {
	consumer := v["client"].Text
	host := v["host"].Text
	where := ""
	if len(members) > 0 {
		consumer = cmp.Or(richtext.Clean(members[0].Name, richtext.MaxLine), consumer)
		host = cmp.Or(host, richtext.Clean(members[0].Host, richtext.MaxName))
	}

	if consumer != "" {
		v["consumer"] = literal(consumer)
	}
	if host != "" {
		where = " on " + host
	}

	if who, ok := v["who"]; ok {
		who.Text = v.nameConsumer(who.Original, v["member"].Original)
		v["who"] = who
	}

	// A consumer that was lost again stands in the scope under each of its member ids.
	switch lost := int(v["lost_consumers"].Number); {
	case lost == 0 || lost >= len(members):
	case lost == 1:
		members = nil
	default:
		where = where + " (one of " + say.Count(lost) + " lost)"
		members = nil
	}

	v["on_host"], v["same_for_others"] = literal(where), literal(v.extendToOthers(members))
}

// nameConsumer is the client id. Outside Java a default one is the same in every process, so the start of the member id is added.
func (v values) nameConsumer(client, memberID string) string {
	name := richtext.Clean(client, richtext.MaxLine)
	lib := diagnose.ClientIDLibrary(client, v["group"].Original)
	if lib == "" || lib == diagnose.LibraryJava || memberID == "" || memberID == client {
		return name
	}

	own, prefixed := strings.CutPrefix(memberID, client+"-")
	if own = richtext.Clean(string(richtext.First(idShown, []rune(own))), richtext.MaxName); prefixed {
		return name + "-" + own
	}

	return name + " (member id " + own + "…)" // under KIP-848 the client makes up the whole id
}

// extendToOthers continues a step that names the first of some consumers.
func (v values) extendToOthers(members []diagnose.ScopeMember) string {
	if len(members) < 2 {
		return ""
	}

	var names []string
	for _, m := range members[1:] {
		name := richtext.Clean(m.Name, richtext.MaxName)
		switch {
		case m.Host != "" && m.Host != members[0].Host:
			name += " on " + richtext.Clean(m.Host, richtext.MaxName)
		case m.Name == members[0].Name:
			name = richtext.Clean(v.nameConsumer(m.Name, m.ID), richtext.MaxName)
		}

		names = append(names, name)
	}

	if slices.Contains(names, v["consumer"].Text) {
		return " Repeat for the other" + say.Fitting(len(names), "", " "+say.Count(len(names))) + "."
	}

	return " Repeat for " + richtext.ListNames(names, 1) + "."
}
