package playbooks

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Losses are what was measured of a group's members, whichever cause leads its card.
type Losses struct {
	// Last is when it last lost a consumer, zero unless that came after the card's cause was named.
	Last time.Time
	// Away is zero unless a lost consumer is neither back nor replaced.
	Away AwayConsumer
}

// AwayConsumer is a lost consumer that its group is still short of.
type AwayConsumer struct {
	Name, Host string
	Since      time.Time
	// Members are the group's now, and MembersBefore those before the loss.
	Members, MembersBefore int
}

// describeSecondTrouble tells the losses that the card's cause doesn't. It names no cause for them: they may be a
// responder's restart.
func describeSecondTrouble(v View, f diagnose.Finding) Rich {
	c := v.Course
	isOpen := c.Ailed && c.Recovered.IsZero() && c.Closure.As == "" && !c.Retired
	if !isOpen || c.Blind || c.Empty || len(c.Groups) > 0 {
		return nil
	}

	tellsLosses := f.Class.Is(diagnose.TellsLosses) || f.Class.Empties() || (len(f.Members) > 0 && !f.Class.Decides())
	tellsWhoIsAway := tellsLosses && (!c.Kept || c.StillHangs)

	switch away := c.Losses.Away; {
	case !away.Since.IsZero() && !tellsWhoIsAway:
		return describeAway(away)
	case tellsLosses, c.Losses.Last.IsZero():
		return nil
	}

	return T("Also: a consumer left the group at " + say.Clock(c.Losses.Last) + ".")
}

func describeAway(away AwayConsumer) Rich {
	line := T("Also: it lost a consumer")
	if away.Name != "" {
		line = Rich{{Text: "Also: it lost consumer "}, {Text: Clean(away.Name, maxName), Style: Code}}
	}

	words := ""
	if away.Host != "" {
		words = " on " + Clean(away.Host, maxName)
	}

	words += " at " + say.Clock(away.Since) + ", which isn't back. It has " + Count(away.Members, "consumer") +
		" now, and had " + say.Count(away.MembersBefore) + "."

	return append(line, Span{Text: words})
}
