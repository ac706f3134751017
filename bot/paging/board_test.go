package paging

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

func TestAnEndOnAnotherCardEndsNoNewPage(t *testing.T) {
	now := time.Now()
	labels := incident.PageLabels{Incident: "overflow", Severity: incident.PageCritical}

	board := newPageBoard(1)
	board.put([]boardEntry{
		{incident: "split", pages: []Alert{{Page: incident.Page{PageLabels: labels, Ended: now}}}},
		{incident: "overflow", pages: []Alert{{Page: incident.Page{PageLabels: labels, Began: now}}}},
	})

	if due := board.listDue(now); len(due) != 1 || !due[0].Ended.IsZero() {
		t.Errorf("it posts %v, want only the firing page", due)
	}
}
