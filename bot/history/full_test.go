package history

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// full writes a month of groups that are all as restless as may be kept: as many
// episodes each, with as many names, as there is room for.
func full(t testing.TB, groups int, areJudged bool) (path string, s *store.Store) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "db")
	s, err := store.Open(t.Context(), store.Options{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	for g := range groups {
		err := s.Update(t.Context(), "filling", func(tx *store.Tx) error { return fillGroup(t.Context(), tx, g, areJudged) })
		if err != nil {
			t.Fatal(err)
		}
	}
	return path, s
}

func fillGroup(ctx context.Context, tx *store.Tx, g int, areJudged bool) error {
	group := fmt.Sprintf("payments-service.settlements-%04d", g)
	for n := range ledger.MostOfGroup {
		at := seven.Add(time.Duration(n)*9*time.Hour + time.Duration(g)*time.Second)
		var losses []diagnose.Loss
		for c := range 6 {
			losses = append(losses, diagnose.Loss{Host: fmt.Sprintf("/10.21.%d.%d", g%250, c), ClientID: fmt.Sprintf("consumer-%s-%d", group, c), By: at})
		}
		e := ledger.Of(losses, nil)
		e.Rebalances, e.Class = 14, diagnose.PollInterval
		if areJudged {
			e.Judged = []diagnose.EarlierLoss{
				{Class: diagnose.SessionTimeout, Times: 2, First: at, Last: at},
				{Class: diagnose.PollInterval, Times: 3, First: at, Last: at},
				{Class: diagnose.PollInterval, Times: 1, First: at, Last: at, Consumer: losses[0].ClientID, Host: losses[0].Host},
			}
		}
		e.Still = &ledger.Still{Topic: fmt.Sprint("payments.settlements.", g%300), Partition: 3, Since: at, Until: at.Add(time.Hour)}
		row, err := Pack(ledger.Episode{Cluster: "production", Group: group, Broker: int32(g % 9), From: at, To: at.Add(time.Hour), Events: e})
		if err != nil {
			return err
		}
		if err := tx.SaveEpisode(ctx, row); err != nil {
			return err
		}
	}
	return nil
}

func megabytes(t testing.TB, path string) float64 {
	t.Helper()
	sum := int64(0)
	for _, f := range []string{path, path + "-wal"} {
		if info, err := os.Stat(f); err == nil {
			sum += info.Size()
		}
	}
	return float64(sum) / 1e6
}

// 2,000 groups may take 200 MB in a month, even if none of them ever settles, and 300 MB if checks judge every episode.
func TestALedgerIsSmall(t *testing.T) {
	groups := sample.Size(50, 15)

	for areJudged, bound := range map[bool]float64{false: 200, true: 300} {
		path, s := full(t, groups, areJudged)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if got, most := megabytes(t, path), bound/2000*float64(groups); got > most {
			t.Errorf("%d restless groups take %.1f MB, at most %.1f may be", groups, got, most)
		}
	}
}

// How long it takes to answer from the largest ledger there may be.
func BenchmarkHistory(b *testing.B) {
	groups := 2000
	if testing.Short() {
		groups = 101 // the queries name group 100
	}
	path, s := full(b, groups, true)
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	broker := int32(3)
	for name, q := range map[string]store.EpisodeQuery{
		"group": {Cluster: "production", Group: "payments-service.settlements-0100"}, "topic": {Cluster: "production", Topic: "payments.settlements.100"},
		"broker": {Cluster: "production", Broker: &broker, Most: 1000}, "cluster": {Cluster: "production", Most: 1000}, "nothing": {Cluster: "production", Topic: "none"},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				s, err := store.OpenToRead(b.Context(), store.Options{Path: path})
				if err != nil {
					b.Fatal(err)
				}
				if _, err := Episodes(b.Context(), s, q); err != nil {
					b.Fatal(err)
				}
				if err := s.Close(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(megabytes(b, path), "MB")
		})
	}
}
