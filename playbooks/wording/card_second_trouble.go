package wording

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Losses are what was measured of a group's members, whichever cause leads its card.
type Losses struct {
	// Last is when the group last lost a consumer, zero unless that came after the card's cause was named.
	Last time.Time
	// Away is zero unless a lost consumer is neither back nor replaced.
	Away AwayConsumer
	// AwayAtEnd counts the lost consumers that the group was still short of when it recovered.
	AwayAtEnd int
}

// AwayConsumer is a lost consumer that its group is still short of.
type AwayConsumer struct {
	Name, Host string
	Since      time.Time
	// Members are the group's now, and MembersBefore those before the loss.
	Members, MembersBefore int
}

// describeSecondTrouble tells of lost consumers that the card's cause doesn't cover. It names no cause for them,
// because a responder may have restarted them.
func describeSecondTrouble(view View, finding diagnose.Finding) richtext.Rich {
	course := view.Course
	if !course.hasOpenTrouble() || course.isClosed() || course.Retired {
		return nil
	}
	if course.Blind || course.Empty || course.isCommonOutage() {
		return nil
	}

	listsMembers := len(finding.Members) > 0 && !finding.Class.Decides()
	cardTellsLosses := finding.Class.Is(diagnose.TellsLosses) || finding.Class.Empties() || listsMembers
	cardTellsWhoIsAway := cardTellsLosses && (!course.Kept || course.StillHangs)

	// Until a second check confirms what ended a hang, its card still says that the consumer heartbeats.
	losses := course.Losses
	showsHang := finding.Class.Is(diagnose.Hangs) && !course.Kept

	switch {
	case showsHang && timeline.Later(losses.Last, losses.Away.Since).After(view.Diagnosis.At):
		return nil
	case !losses.Away.Since.IsZero() && !cardTellsWhoIsAway:
		if cardTellsLosses && losses.Away.Since.Equal(finding.Dropout().At) { // the card's own loss is no second trouble
			return richtext.T(losses.Away.describeGroupSize())
		}

		return describeAway(losses.Away)
	case !losses.Last.IsZero() && !cardTellsLosses && view.findEvictions().Count < 2: // else the line So far counts it
		return richtext.T("Also: a consumer left the group at " + say.Clock(losses.Last) + ".")
	}

	return nil
}

func describeAway(away AwayConsumer) richtext.Rich {
	line := richtext.T("Also: it lost a consumer")
	if away.Name != "" {
		line = richtext.Rich{{Text: "Also: it lost consumer "}, {Text: richtext.Clean(away.Name, richtext.MaxName), Style: richtext.Code}}
	}

	words := ""
	if away.Host != "" {
		words = " on " + richtext.Clean(away.Host, richtext.MaxName)
	}

	words += " at " + say.Clock(away.Since) + ", which isn't back. " + away.describeGroupSize()

	return append(line, richtext.Span{Text: words})
}

func (a AwayConsumer) describeGroupSize() string {
	return "It has " + richtext.Count(a.Members, "consumer") + " now, and had " + say.Count(a.MembersBefore) + "."
}

func (a AwayConsumer) isOneOfSeveral() bool { return a.MembersBefore-a.Members > 1 }
