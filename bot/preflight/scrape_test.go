package preflight

import "testing"

func TestScrapeCountsRejectedWebhooks(t *testing.T) {
	const name = "kafka_oncall_webhook_requests_total"
	for page, want := range map[string]int{
		name + `{code="401"} 3` + "\n" + name + `{code="200"} 9`:                 3,
		name + `{code="401"} 1.2e+06`:                                            1_200_000,
		name + `{pod="a",code="401"} 1` + "\n" + name + `{code="401",pod="b"} 2`: 3,
		"<html>" + name + "</html>":                                              0,
		"":                                                                       0,
	} {
		if s := parseScrape(page + "\n"); s.countRejectedWebhooks() != want || s.isFromBot() != (want > 0) {
			t.Errorf("%q: got %v, want %d", page, s, want)
		}
	}
}
