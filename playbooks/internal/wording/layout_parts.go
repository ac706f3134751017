package wording

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// LayoutParts are the parts of a card that a layout may name.
var LayoutParts = []string{
	"headline", "urgency", "context", "meaning", "before", "also", "next", "avoid",
	"cluster", "alert", "severity", "class",
}

// CollectLayoutParts returns the card's parts by their names in [LayoutParts].
func CollectLayoutParts(card Message, view View) map[string]Rich {
	parts := map[string]Rich{
		"context":  card.Subject,
		"meaning":  card.Summary,
		"before":   card.Before,
		"also":     card.Also,
		"next":     card.Next,
		"avoid":    card.Avoid,
		"cluster":  T(Clean(view.Target.Cluster, richtext.MaxName)),
		"severity": T(findSeverity(view)),
	}

	if len(card.Title) > 1 {
		headline, urgency := splitTitle(card.Title)
		parts["urgency"] = T(strings.TrimSpace(urgency.symbol + " " + urgency.words))

		for _, span := range headline {
			span.Style = Plain // the layout sets the style
			parts["headline"] = append(parts["headline"], span)
		}
	}

	if len(view.Alerts) > 0 {
		parts["alert"] = T(Clean(view.Alerts[0].Name, richtext.MaxName))
	}
	if class := primary(view).Class; class != "" {
		parts["class"] = T(string(class))
	}

	return parts
}
