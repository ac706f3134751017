package bot

import (
	"strings"
	"testing"
	"time"
)

func TestAFullDatabaseIsLoggedOnceWithItsFix(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.MaxStoreBytes = int64(len(template))
		r.start()
		pass(time.Minute)
		r.stop()

		log := r.log.String()
		if strings.Count(log, "the database can't be written") != 1 || !strings.Contains(log, "max_store_bytes") {
			t.Errorf("the log is\n%s", log)
		}
	})
}
