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
	// AwayAtEnd counts the lost consumers that the group was still short of when it recovered. After a hang, HungAtEnd
	// counts them instead, by the latest check, because somebody may have to restart them.
	AwayAtEnd, HungAtEnd int
	// Looped says that the group kept losing consumers.
	Looped bool
	// Evictions are the group's by the latest check before its recovery.
	Evictions diagnose.Evictions
}

// AwayConsumer is a lost consumer that its group is still short of.
type AwayConsumer struct {
	Name, Host string
	Since      time.Time
	// MembersBefore counts the group's consumers before the loss.
	MembersBefore int
}

// describeSecondTrouble tells of lost consumers that the card's cause doesn't cover. It names no cause for them,
// because a responder may have restarted them.
func describeSecondTrouble(view View, finding diagnose.Finding) richtext.Rich {
	history := view.History
	if !history.Stage.isInTrouble() || history.isClosed() || history.isRetired() {
		return nil
	}
	if history.Stage == StageUnseen || history.Present.Empty || history.isCommonOutage() {
		return nil
	}

	listsMembers := len(finding.Members) > 0 && !finding.Class.Decides()
	cardTellsLosses := finding.Class.Is(diagnose.TellsLosses) || finding.Class.Empties() || listsMembers
	cardTellsWhoIsAway := cardTellsLosses && (!history.Past.Kept || history.Stage == StageStillHangs)

	// Until a second check confirms what ended a hang, its card still says that the consumer heartbeats.
	losses := history.Losses
	showsHang := finding.Class.Is(diagnose.Hangs) && !history.Past.Kept

	switch {
	case showsHang && timeline.Later(losses.Last, losses.Away.Since).After(view.Diagnosis.At):
		return nil
	case !losses.Away.Since.IsZero() && !cardTellsWhoIsAway:
		if cardTellsLosses && losses.Away.Since.Equal(finding.Dropout().At) { // the card's own loss is no second trouble
			return richtext.T(history.describeGroupSize())
		}

		return describeAway(history)
	case !losses.Last.IsZero() && !cardTellsLosses && view.findEvictions().Count < 2: // else the line So far counts it
		return richtext.T("Also: a consumer left the group at " + say.Clock(losses.Last) + ".")
	}

	return nil
}

func describeAway(history History) richtext.Rich {
	away := history.Losses.Away
	line := richtext.T("Also: it lost a consumer")
	if away.Name != "" {
		line = richtext.Rich{{Text: "Also: it lost consumer "}, {Text: richtext.Clean(away.Name, richtext.MaxName), Style: richtext.Code}}
	}

	words := ""
	if away.Host != "" {
		words = " on " + richtext.Clean(away.Host, richtext.MaxName)
	}

	words += " at " + say.Clock(away.Since) + ", which isn't back. " + history.describeGroupSize()

	return append(line, richtext.Span{Text: words})
}

func (c History) describeGroupSize() string {
	return "It has " + richtext.Count(c.Present.Members, "consumer") + " now, and had " + say.Count(c.Losses.Away.MembersBefore) + "."
}

// missesSeveral reports whether more than one lost consumer is away.
func (c History) missesSeveral() bool { return c.Losses.Away.MembersBefore-c.Present.Members > 1 }
