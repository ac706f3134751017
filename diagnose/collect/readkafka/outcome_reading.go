package readkafka

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// ReadingOK is the reading of something that was read whole.
func ReadingOK(source string, asOf time.Time) diagnose.Reading {
	return diagnose.Reading{Status: diagnose.StatusOK, AsOf: asOf, Source: source}
}

// ReadingSkipped is the reading of something nobody asked for, with the reason.
func ReadingSkipped(why string) diagnose.Reading {
	return diagnose.Reading{Status: diagnose.StatusSkipped, Error: why}
}

// WithDuration stamps the duration.
func WithDuration(r diagnose.Reading, since, now time.Time) diagnose.Reading {
	r.DurationMS = now.Sub(since).Milliseconds()
	return r
}

// IsSilence reports whether a broker gave no answer at all, not even an error.
func IsSilence(r diagnose.Reading) bool {
	return r.Status == diagnose.StatusTimeout || r.Status == diagnose.StatusUnreachable
}

// ListNames shows at most three names.
func ListNames(names []string) string {
	const most = 3
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
