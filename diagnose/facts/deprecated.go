package facts

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// SideShow is the former name of [Facts.OutOfScope].
//
// Deprecated: use [Facts.OutOfScope].
func (f *Facts) SideShow(subject string) bool { return f.OutOfScope(subject) }

// Foreign is the former name of [Facts.NotApacheKafka].
//
// Deprecated: use [Facts.NotApacheKafka].
func (f *Facts) Foreign() bool { return f.NotApacheKafka() }

// Latest is the later of two moments.
//
// Deprecated: use [time.Time.After].
func Latest(a, b time.Time) time.Time { return moment.Later(a, b) }

// Earliest is the earlier of two moments.
//
// Deprecated: use [time.Time.Before].
func Earliest(a, b time.Time) time.Time { return moment.Earlier(a, b) }
