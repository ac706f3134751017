package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestHaltEndsByOffsets(t *testing.T) {
	p := diagnose.TopicPartition{Topic: "t", Partition: 1}
	row := varyOutcome(t, func() (Standing, Halt) {
		halt := Halt{Kind: diagnose.SignStalled, At: at(-m), Offset: Offset{p, 100, 200}, Reached: 100}
		return Standing{At: start, State: diagnose.Healthy, Traits: Traits{Offsets: []Offset{{p, 100, 900}, {End: 7}}}, Course: Course{Halt: halt}}, halt
	}, func(x Standing) Halt { return x.Course.Halt.follow(x) })
	commit := func(x *Standing, n int64) { x.Traits.Offsets[0].Committed = n }
	row("no commit", nil)
	row("one record", func(x *Standing, _ *Halt) { commit(x, 101) })
	row("one back", func(x *Standing, _ *Halt) { commit(x, 99) })
	row("two records", func(x *Standing, w *Halt) { commit(x, 102); w.Moves, w.Reached = 1, 102 })
	row("two back", func(x *Standing, w *Halt) { commit(x, 98); w.Moves, w.Reached = 1, 98 })
	row("less than half", func(x *Standing, w *Halt) { commit(x, 149); w.Moves, w.Reached = 1, 149 })
	row("half", func(x *Standing, w *Halt) { commit(x, 150); *w = Halt{} })
	row("a second move", func(x *Standing, w *Halt) { commit(x, 102); x.Course.Halt.Moves, *w = 1, Halt{} })
	row("the last record", func(x *Standing, w *Halt) { commit(x, 101); x.Course.Halt.Offset.End, *w = 101, Halt{} })
	row("one of two records", func(x *Standing, w *Halt) { commit(x, 101); x.Course.Halt.Offset.End, w.Offset.End = 102, 102 })
	other := diagnose.TopicPartition{}
	row("half, in another partition that had stopped", func(x *Standing, w *Halt) {
		x.Course.Halt.Resting, x.Traits.Offsets[1].Committed, *w = []diagnose.TopicPartition{p, other}, 50, Halt{}
	})
	row("one record in each of them", func(x *Standing, w *Halt) {
		commit(x, 101)
		w.Resting = []diagnose.TopicPartition{other}
		x.Course.Halt.Resting, x.Traits.Offsets[1].Committed = w.Resting, 1
	})
	row("one of two partitions can't be read", func(x *Standing, w *Halt) {
		w.Resting, w.Summed, w.Offset, w.Reached, w.Moves = []diagnose.TopicPartition{{Topic: "t", Partition: 2}}, 2, Offset{p, 200, 400}, 200, 1
		x.State, x.Course.Halt = diagnose.HealthUnknown, *w
	})
	row("half, in a partition that hadn't stopped", func(x *Standing, _ *Halt) { x.Traits.Offsets[1].Committed = 50 })
	row("retired", func(x *Standing, w *Halt) { commit(x, 200); x.Retired, w.Moves, w.Reached = true, 1, 200 })
	row("it may have stopped again", func(x *Standing, w *Halt) {
		commit(x, 200)
		x.State, x.Sign.Kind, w.Moves, w.Reached = diagnose.HealthUnknown, diagnose.SignUnread, 1, 200
	})
	row("it has stopped again", func(x *Standing, w *Halt) {
		commit(x, 300)
		x.State, x.Sign, x.Course.Halt.Moves = diagnose.Unhealthy, diagnose.Sign{Kind: diagnose.SignUnread, Partition: p}, 1
		*w = Halt{Kind: diagnose.SignUnread, At: start, Offset: Offset{p, 300, 900}, Summed: 1, Reached: 300}
	})
}

func TestHaltEndsByHealthWithoutOffsets(t *testing.T) {
	halt := Halt{Kind: diagnose.SignStalled, At: start, Reached: 100}
	row := varyInput(t, func() Standing { return Standing{At: at(5 * m), State: diagnose.Healthy} }, halt.follow)
	row("well", Halt{}, nil)
	row("well with an old sign", Halt{}, func(x *Standing) { x.Sign.Since = at(-h) })
	row("unmeasured", halt, func(x *Standing) { x.State = diagnose.HealthUnknown })
	row("a job that hasn't run", halt, func(x *Standing) { x.Sign = diagnose.Sign{Kind: diagnose.SignBetweenRuns, Since: at(-s)} })
	row("a job that has run", Halt{}, func(x *Standing) { x.Sign = diagnose.Sign{Kind: diagnose.SignBetweenRuns, Since: start} })
	row("only behind for five minutes", Halt{}, func(x *Standing) { x.State, x.Sign.Kind = diagnose.Unhealthy, diagnose.SignBehind })
	row("only behind for less", halt, func(x *Standing) { x.State, x.Sign.Kind, x.At = diagnose.Unhealthy, diagnose.SignBehind, at(5*m-s) })
}
