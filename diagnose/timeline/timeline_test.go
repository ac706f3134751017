package timeline

import "time"

var askedAt = time.Date(2026, 12, 21, 8, 0, 0, 0, time.UTC)

func ago(seconds int) time.Time { return askedAt.Add(-time.Duration(seconds) * time.Second) }
