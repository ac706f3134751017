package ledger

// Lesson is the former name of [Override].
//
// Deprecated: use [Override].
type Lesson = Override

// Habit is the former name of [Schedule].
//
// Deprecated: use [Schedule].
type Habit = Schedule
