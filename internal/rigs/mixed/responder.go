package mixed

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
)

const (
	// answerPatience is how long the responder waits for an answer.
	answerPatience stage.Seconds = 60
	// donePatience is how long the responder looks for a Done after a step.
	donePatience stage.Seconds = 10
)

// deed is an act in Slack as it turned out.
type deed struct {
	Act
	Group string `json:"group"`
	// TS is that of the card. Skipped says why nothing was done.
	TS      string `json:"ts,omitempty"`
	Skipped string `json:"skipped,omitempty"`
}

// responder plays the plan's acts in the Slack of one set-up.
type responder struct {
	stage  *drawStage
	server *stage.Server
	// asking keeps answers in the order of their questions.
	asking sync.Mutex

	mu    sync.Mutex
	deeds []deed
}

func (r *responder) listDeeds() []deed {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.deeds)
}

func (r *responder) answerGroup(ctx context.Context, g Group) {
	for i, act := range g.Acts {
		if !act.Action.isInSlack() || !r.stage.WaitUntil(ctx, act.At) {
			continue
		}
		giveUp := r.stage.plan.Length - doneAfter
		switch {
		case act.At < g.FaultAt: // it is meant for the earlier trouble
			giveUp = g.FaultAt
		case act.Action == pressDone:
			giveUp = act.At + donePatience
		case i+1 < len(g.Acts):
			giveUp = g.Acts[i+1].At
		}
		d, err := r.attempt(ctx, g, act.Action)
		for err != nil && r.stage.Now() < giveUp && stage.Sleep(ctx, 3*time.Second) {
			d, err = r.attempt(ctx, g, act.Action)
		}
		if err != nil {
			d.Skipped = err.Error()
		}
		r.mu.Lock()
		r.deeds = append(r.deeds, d)
		r.mu.Unlock()
	}
}

func (r *responder) attempt(ctx context.Context, g Group, action Action) (d deed, err error) {
	if action.asks() {
		r.asking.Lock()
		defer r.asking.Unlock()
	}
	d = deed{Act: Act{r.stage.Now(), action}, Group: g.Name}
	public, _ := r.server.ListVersions(r.stage.Start)
	card, found := findWorstCard(stage.SplitThreads(public), g, d.At)
	d.TS = card.TS
	switch {
	case !found:
		err = errors.New("no card names the group")
	case action == askOnceGreen && !card.IsGreen():
		err = errors.New("the card isn't green")
	case action.asks():
		err = r.askAbout(ctx, g)
	case action == pressDone:
		_, err = r.server.Slack.Click(slackdouble.DefaultUser, slackdouble.DefaultChannel, card.TS, "step_done")
	case !card.ShowsTrouble():
		err = errors.New("the card shows no trouble")
	default:
		_, err = r.server.Slack.Click(slackdouble.DefaultUser, slackdouble.DefaultChannel, card.TS, "acknowledge")
	}
	return d, err
}

// askAbout leaves it to the score to miss an answer.
func (r *responder) askAbout(ctx context.Context, g Group) error {
	asked := r.stage.Now()
	if _, err := r.server.Slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose group "+g.Name); err != nil {
		return err
	}
	for stage.Sleep(ctx, time.Second) && r.stage.Now() < asked+answerPatience {
		_, private := r.server.ListVersions(r.stage.Start)
		if _, answered := findAnswer(private, g.Name, asked); answered {
			break
		}
	}
	return nil
}

// findAnswer gives the first private verdict on a group after a question.
func findAnswer(private []stage.Version, group string, asked stage.Seconds) (stage.Version, bool) {
	for _, v := range private {
		if v.At >= asked && v.At <= asked+answerPatience && v.Urgency() != stage.Unmarked && strings.Contains(strings.Join(v.Lines, "\n"), group) {
			return v, true
		}
	}
	return stage.Version{}, false
}
