package wording

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// LayoutParts are the parts of a card that a layout may name.
var LayoutParts = []string{
	"headline", "urgency", "context", "meaning", "before", "also", "next", "avoid",
	"cluster", "alert", "severity", "class",
}

// CollectLayoutParts returns the card's parts by their names in [LayoutParts].
func CollectLayoutParts(card richtext.Message, view View) map[string]richtext.Rich {
	parts := map[string]richtext.Rich{
		"context":  card.Subject,
		"meaning":  card.Summary,
		"before":   card.Before,
		"also":     card.Also,
		"next":     card.Next,
		"avoid":    card.Avoid,
		"cluster":  richtext.T(richtext.Clean(view.Target.Cluster, richtext.MaxName)),
		"severity": richtext.T(findSeverity(view)),
	}

	if len(card.Title) > 1 {
		headline, urgency := splitTitle(card.Title)
		parts["urgency"] = richtext.T(strings.TrimSpace(urgency.symbol + " " + urgency.words))

		for _, span := range headline {
			span.Style = richtext.Plain // the layout sets the style
			parts["headline"] = append(parts["headline"], span)
		}
	}

	if len(view.Alerts) > 0 {
		parts["alert"] = richtext.T(richtext.Clean(view.Alerts[0].Name, richtext.MaxName))
	}
	if class := primary(view).Class; class != "" {
		parts["class"] = richtext.T(string(class))
	}

	return parts
}
