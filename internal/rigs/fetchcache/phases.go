package fetchcache

import (
	"context"
	"fmt"
	"strconv"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

const (
	// The hot broker leads the whole feed topic, and its neighbour does while it is down.
	hotBroker       = 3
	neighbourBroker = 2

	// The hot broker's demand is 152. Multiples of 8 are the same capacity with and without shards.
	firstSlots    = 96
	tooFewSlots   = 128
	fallbackSlots = 400

	// longDowntime lets the neighbour hold the hot broker's consumers for several scrapes.
	longDowntime stage.Seconds = 75
	// lastQuestions is the end of each phase, in which all questions are asked.
	lastQuestions stage.Seconds = 15
)

type phaseName string

const (
	calmPhase     phaseName = "calm"
	rollPhase     phaseName = "a rolling restart"
	silentPhase   phaseName = "a cache that is full without errors"
	thrashPhase   phaseName = "thrashing"
	restartPhase  phaseName = "a restart amid the thrashing"
	smallFixPhase phaseName = "too small a fix"
	advisedPhase  phaseName = "the advised fix"
)

// phase is an act and the wait after it. Its length includes the act, so that a run's length is known.
type phase struct {
	name   phaseName
	length stage.Seconds
	act    func(context.Context) error
}

// listPhases fits a run into 43 minutes with the silent phase, and into 39 without.
func (p *cachePlay) listPhases() []phase {
	starting := func(c crowd, clients string) func(context.Context) error {
		return func(ctx context.Context) error { return p.startCrowd(ctx, c, clients) }
	}
	rolling := func(slots int) func(context.Context) error {
		return func(ctx context.Context) error { return p.roll(ctx, slots) }
	}

	// Without the silent phase there is time to spare, also for a wave on the neighbour.
	spare := stage.Wave
	if p.options.Silent {
		spare = 0
	}
	restarting := func(ctx context.Context) error {
		return p.restart(ctx, hotBroker, firstSlots, p.scale(longDowntime+spare).Duration())
	}

	phases := []phase{
		{calmPhase, 60, starting(ordersCrowd, oldClients)},
		{rollPhase, 240 + spare, rolling(firstSlots)},
	}
	if p.options.Silent {
		phases = append(phases, phase{silentPhase, 600, starting(feedCrowd, newClients)})
	}
	return append(phases,
		phase{thrashPhase, 450 + spare, starting(feedCrowd, oldClients)},
		phase{restartPhase, 345 + spare, restarting},
		phase{smallFixPhase, 330, rolling(tooFewSlots)},
		phase{advisedPhase, 525, p.applyAdvice},
	)
}

func (p *cachePlay) scale(s stage.Seconds) stage.Seconds {
	return stage.Seconds(float64(s) * p.options.Scale)
}

func (p *cachePlay) playPhases(ctx context.Context) error {
	var end stage.Seconds

	for _, phase := range p.listPhases() {
		end += p.scale(phase.length)

		p.note("PHASE: %s, until %d s", phase.name, end)
		p.mu.Lock()
		p.run.phases = append(p.run.phases, phaseStart{phase.name, p.Now()})
		p.mu.Unlock()

		if err := phase.act(ctx); err != nil {
			return fmt.Errorf("playing %q: %w", phase.name, err)
		}

		p.WaitUntil(ctx, end-lastQuestions)
		p.askAndRecord(ctx, p.listQuestions()...)
		if !p.WaitUntil(ctx, end) {
			return ctx.Err()
		}
	}

	p.note("the end")
	return nil
}

func (p *cachePlay) applyAdvice(ctx context.Context) error {
	slots, advised := p.snapshot().findAdvisedSlots(p.Now())
	source := fmt.Sprintf("the card advises %d slots", slots)
	if !advised {
		slots = fallbackSlots
		source = fmt.Sprintf("no open card has a number of slots, so the rig takes %d of its own", slots)
	}

	p.note("%s", source)
	p.mu.Lock()
	p.run.advice = source
	p.mu.Unlock()

	return p.roll(ctx, slots)
}

// roll begins with the hot broker, which leaves it the most time for its waves.
func (p *cachePlay) roll(ctx context.Context, slots int) error {
	for broker := hotBroker; broker > 0; broker-- {
		if err := p.restart(ctx, broker, slots, 0); err != nil {
			return err
		}
		stage.Sleep(ctx, 10*time.Second) // the consumers come back to it
	}
	return nil
}

// restart returns when the broker leads its partitions again.
func (p *cachePlay) restart(ctx context.Context, broker, slots int, downtime time.Duration) error {
	p.note("broker %d gets SIGTERM", broker)
	p.mu.Lock()
	p.run.restarts = append(p.run.restarts, p.Now())
	p.mu.Unlock()

	if err := p.Cluster.StopBroker(ctx, broker, syscall.SIGTERM); err != nil {
		return err
	}
	if !stage.Sleep(ctx, downtime) {
		return ctx.Err()
	}

	setting := lab.Setting{Broker: broker, Key: stage.SlotsSetting, Value: strconv.Itoa(slots)}
	if err := p.Cluster.Reconfigure(setting); err != nil {
		return err
	}
	p.mu.Lock()
	p.slots[broker] = slots
	p.mu.Unlock()

	p.note("broker %d starts with %d slots", broker, slots)
	if err := p.Cluster.StartBroker(ctx, broker); err != nil {
		return err
	}
	if err := p.Cluster.PreferredElection(ctx); err != nil {
		return err
	}

	p.note("broker %d leads its partitions again", broker)
	p.mu.Lock()
	p.run.returns = append(p.run.returns, p.Now())
	p.mu.Unlock()
	return nil
}
