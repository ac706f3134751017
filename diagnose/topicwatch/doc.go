// Package topicwatch decides from samples of end offsets which topics have fallen silent, or get far fewer writes. It is pure: no clock, no I/O.
//
// It promises, for samples about a minute apart:
//
//  1. A topic is reported only after it was seen written, and then read unchanged for 5 minutes. One that can't be read is not silent.
//  2. None is reported that was seen to pause in the day before, or of which that day is unknown. Of a [Mirrored] topic
//     whose records cover less, 10 minutes are enough.
//  3. None is reported while the same hours of last week are known to have been silent.
//  4. Any other that is wanted is reported within 10 minutes of its last write, or 12 while lookups fail, unless other reports wait before it.
//  5. Topics that stop within 90 s of the first are reported at once.
//  6. Only an end offset that has risen says that a topic is written again.
//  7. Kafka is asked about a silence at most [MaxRequests] times for one [LookUp], and for at most three of those.
//  8. A fall is reported once writes have been under a quarter for 10 minutes, if yesterday is known and neither it nor last week had the like.
//     Kafka is asked about no fall before that.
//  9. The report ends when writes are back at half their old level, or after [NewLevelAfter].
//
// It knows no holidays, so a holiday's silence is reported. A restart forgets last week's pauses: with under a week
// of retention, a weekly pause is then reported again.
package topicwatch
