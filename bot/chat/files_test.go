package chat

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestListsHaveEveryPartition(t *testing.T) {
	var all []diagnose.PartitionLine
	for i := range 150 {
		all = append(all, diagnose.PartitionLine{Partition: fmt.Sprintf("pay-%d", i), Consumer: "c\n1", Waiting: 7, BehindSeconds: 90})
	}
	got := formatLists(richtext.Message{Title: richtext.T("It stands still")}, all)
	if strings.Count(got, "\npay-") != 150 || !strings.Contains(got, "pay-149    7        1m30s   c 1\n") {
		t.Error(got)
	}
}
