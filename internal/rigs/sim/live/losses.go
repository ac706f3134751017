package live

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

// evictionPhrases are how a coordinator of Kafka 4 logs that it has dropped members.
var evictionPhrases = map[string]truth.Reason{
	"has failed, removing it from the group":     truth.SessionTimeout,
	"because the member session expired":         truth.SessionTimeout,
	"on pending sync request expiration":         truth.MissingSync,
	"removed dynamic members who haven't joined": truth.RebalanceTimeout,
	"because it failed to transition from epoch": truth.RebalanceTimeout,
}

// eviction is a line of a broker's log, which has the members' ids.
type eviction struct {
	at     time.Duration
	reason truth.Reason
	line   string
}

func readEvictions(folder string, start time.Time) (evictions []eviction, _ error) {
	for _, name := range listFiles(folder, "run/"+labName+"/broker-*/out.log") {
		text, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			return nil, fmt.Errorf("reading a broker's log: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			for phrase, reason := range evictionPhrases {
				if !strings.Contains(line, phrase) {
					continue
				}
				if at, found := findLogTime(line); found {
					evictions = append(evictions, eviction{at.Sub(start), reason, line})
				}
			}
		}
	}
	return evictions, nil
}

// listLosses counts each loss once, as the model does: a death or a poll timeout, and not the eviction that follows.
func listLosses(g draw.Group, logs []processLog, evictions []eviction) (losses []truth.Loss) {
	for _, l := range logs {
		add := func(at time.Duration, reason truth.Reason) {
			losses = append(losses, truth.Loss{At: at, Reason: reason, Client: l.name})
		}
		var last report
		var ids []string
		var timeouts []time.Duration
		for _, r := range l.reports {
			switch {
			case last.kind != "":
			case r.kind.isLastWord():
				last = r
			case r.kind == member:
				ids = append(ids, r.text)
			case r.kind == pollTimeout:
				timeouts = append(timeouts, r.at)
				add(r.at, truth.PollTimeout)
			}
		}
		if last.kind == crashedAndClosed && !g.Static {
			add(last.at, truth.CrashedAndLeft)
		} else if last.kind == crashedAndClosed || last.kind == died {
			add(last.at, truth.Died)
		}
		for _, e := range evictions {
			switch hasEnded := last.kind != "" && last.at <= e.at; {
			case !slices.ContainsFunc(ids, func(id string) bool { return strings.Contains(e.line, id) }):
			case hasEnded && last.kind == closed:
				add(e.at, truth.ClosedSilently)
			case hasEnded && last.kind == failed:
				add(last.at, truth.Died)
			case !hasEnded && !slices.ContainsFunc(timeouts, truth.Span{From: e.at - 2*draw.SessionTimeout, To: e.at}.Has):
				add(e.at, e.reason)
			}
		}
	}
	slices.SortStableFunc(losses, func(a, b truth.Loss) int { return cmp.Compare(a.At, b.At) })
	return losses
}
