//go:build long

package service

import (
	"strings"
	"testing"
	"time"
)

func TestAPageLinksToTheOwnRunbooksAfterAReload(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.configure(withSlack + "runbook_url: https://wiki.example.com/kafka\n")
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)

		page := c.wantPages("shop orders firing").Annotations
		if want := "https://wiki.example.com/kafka/" + page["cause"] + ".md"; page["runbook_url"] != want {
			t.Errorf("the page links to %q, want %q", page["runbook_url"], want)
		}
		if want := "/kafka-diagnose playbook " + page["cause"]; !strings.HasSuffix(page["description"], want) {
			t.Errorf("the page says %q, want %q at its end", page["description"], want)
		}
	})
}
