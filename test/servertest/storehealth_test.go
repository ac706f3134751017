package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestAFullDatabaseIsLoggedOnceWithItsFix(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxStoreBytes = int64(len(bottest.Template))
		r.Start()
		bottest.Pass(time.Minute)
		r.Stop()

		log := r.Log.String()
		if strings.Count(log, "the database can't be written") != 1 || !strings.Contains(log, "max_store_bytes") {
			t.Errorf("the log is\n%s", log)
		}
	})
}
