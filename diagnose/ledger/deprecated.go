package ledger

// Lesson is the former name of [Override].
//
// Deprecated: use [Override].
type Lesson = Override
