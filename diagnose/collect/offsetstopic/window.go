package offsetstopic

import "time"

// DefaultWindow is the span that is judged where nobody names one.
const DefaultWindow = 10 * time.Minute

// Span is the window that is judged.
type Span struct{ From, To time.Time }
