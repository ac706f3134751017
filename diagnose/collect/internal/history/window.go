package history

import "time"

const DefaultWindow = 10 * time.Minute

// Span is the window that is judged.
type Span struct{ From, To time.Time }
