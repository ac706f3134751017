package bench

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// keepChannel writes all messages and edits into a file, which go test keeps with -artifacts.
func (p *process) keepChannel(b *testing.B, name string) {
	var text []byte
	teller := p.slack.Teller(160)
	for _, entry := range p.slack.Journal(0) {
		if told := teller.Tell(entry); told != "" {
			text = fmt.Appendln(text, told)
		}
	}

	if err := os.WriteFile(filepath.Join(b.ArtifactDir(), name+".txt"), text, 0o600); err != nil {
		b.Error(err)
	}
}

// programNames are for files, in the order of the columns.
var programNames = []string{"ours", "peer"}

const mention = "<@" + slackdouble.DefaultUser + ">"

// milestones are when the channel first had a group on a card, mentioned somebody under such a card, and had the last
// of those cards turn green. Each is zero if that hasn't happened.
type milestones struct{ card, mention, green time.Time }

func (p *process) findMilestones(group string) milestones {
	var found milestones
	isOpen := map[string]bool{} // by thread

	for _, entry := range p.slack.Journal(0) {
		if entry.Kind != slackdouble.Posted && entry.Kind != slackdouble.Edited {
			continue
		}

		message := entry.Message
		thread := cmp.Or(message.ThreadTS, message.TS)
		if thread == message.TS {
			card := message.Terminal()
			isGreen := strings.HasPrefix(card, "🟢")

			switch {
			case isGreen && isOpen[thread]:
				delete(isOpen, thread)
				found.green = entry.At
			case !isGreen && strings.Contains(card, group):
				isOpen[thread] = true
				found.card = cmp.Or(found.card, entry.At)
			}
		}

		if isOpen[thread] && strings.Contains(message.Text, mention) {
			found.mention = cmp.Or(found.mention, entry.At)
		}
	}

	if len(isOpen) > 0 {
		found.green = time.Time{}
	}
	return found
}

var gatheredGroups = regexp.MustCompile(`(\d+) groups stopped`)

// countMentioned counts the groups that are on a card with a mention at a moment. A card that gathers groups names only
// a few, so its own count is taken.
func (p *process) countMentioned(groups []string, at time.Time) (count int) {
	cards := map[string]string{}
	mentioned := map[string]bool{}

	for _, entry := range p.slack.Journal(0) {
		message := entry.Message
		if message == nil || entry.At.After(at) {
			continue
		}

		thread := cmp.Or(message.ThreadTS, message.TS)
		if thread == message.TS {
			cards[thread] = message.Terminal()
		}
		if strings.Contains(message.Text, mention) {
			mentioned[thread] = true
		}
	}

	var otherCards strings.Builder
	for thread := range mentioned {
		headline, _, _ := strings.Cut(cards[thread], "\n")
		gathered := gatheredGroups.FindStringSubmatch(headline)

		switch {
		case !strings.HasPrefix(headline, "🔴"):
		case gathered != nil:
			n, _ := strconv.Atoi(gathered[1])
			count += n
		default:
			otherCards.WriteString(cards[thread])
		}
	}

	for _, group := range groups {
		if strings.Contains(otherCards.String(), group) {
			count++
		}
	}
	return count
}

// describeWaits says how many of the moments have come, and how long after a start.
func describeWaits(start time.Time, moments ...time.Time) string {
	var waits []time.Duration
	for _, moment := range moments {
		if !moment.IsZero() {
			waits = append(waits, moment.Sub(start))
		}
	}

	switch {
	case len(waits) == 0:
		return "none"
	case len(moments) == 1:
		return fmt.Sprintf("%.0f s", waits[0].Seconds())
	}
	return fmt.Sprintf("%d of %d: median %.0f s, last %.0f s", len(waits), len(moments), quantile(waits, 50).Seconds(), quantile(waits, 100).Seconds())
}
