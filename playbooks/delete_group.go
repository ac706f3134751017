package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// OfferDeletion returns how to delete a retired group, which a diagnosis has found without members.
func OfferDeletion(group string, conn diagnose.Connection) (next Rich, command string) {
	deletion, err := parseTemplate(`kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --delete --group {group}`)
	if err != nil {
		return nil, ""
	}

	command, withheld, err := deletion.fillCommand(values{"group": literal(group)}, conn)
	if err != nil || withheld != "" {
		return nil, ""
	}

	next = richtext.MarkTerms("if nothing will read as this group again, delete it. " +
		"That drops its offsets, and Kafka refuses it while the group has members. " + restoreOffsets)

	return next, command
}
