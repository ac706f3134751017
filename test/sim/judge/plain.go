package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// JudgePlainAlert scores the yardstick: an alert that mentions on-call once a group's oldest unread record is
// 5 minutes old, and resolves when it no longer is. It sees committed offsets, every 15 s, and names no cause.
// It leaves out scheduled jobs, as its operator would.
func JudgePlainAlert(run truth.Run) Verdict {
	var transcript []Message
	for _, g := range run.Groups {
		if g.IsJob {
			continue
		}

		thread := "" // while it fires
		for at := draw.LeadIn; at <= draw.End; at += 15 * time.Second {
			var age time.Duration
			for _, p := range g.Partitions {
				age = max(age, p.MeasureAge(p.Committed.At(at), at))
			}
			switch fires := age >= outageWait; {
			case fires && thread == "":
				thread = g.Name + formatClock(at)
				transcript = append(transcript, Message{At: at, Thread: thread, IsCard: true, Mentions: true, Lines: []string{"🔴 " + g.Name}})
			case !fires && thread != "":
				transcript = append(transcript, Message{At: at, Thread: thread, IsCard: true, IsEdit: true, Lines: []string{"🟢 " + g.Name}})
				thread = ""
			}
		}
	}
	run.Actions, run.BotFailures, run.Paging = nil, nil, truth.Paging{} // they concern the bot
	run.Diagnoses = nil
	v := Judge(run, transcript)

	// It makes no promise, and has no words.
	notFor := []Bar{BrokenPromises, MissingFaults, RedWithoutStep}
	v.Checks = slices.DeleteFunc(v.Checks, func(c Check) bool { return slices.Contains(notFor, c.Bar) })
	return v
}
