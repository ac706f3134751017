package mixed

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/matrix"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Group is one consumer group and the truth about it. Its name doesn't give its form away.
type Group struct {
	Name       string           `json:"name"`
	Form       string           `json:"form"`
	Library    stage.Library    `json:"library"`
	Members    int              `json:"members"`
	Partitions int              `json:"partitions"`
	Rate       float64          `json:"rate"` // records a second and partition
	Timestamps stage.Timestamps `json:"timestamps,omitempty"`
	Period     stage.Seconds    `json:"period,omitempty"` // between runs, commits, bursts or deploys

	KIP848    bool          `json:"kip848,omitempty"`
	PollLimit stage.Seconds `json:"poll_limit,omitempty"` // max.poll.interval.ms, or franz-go's rebalance timeout
	Trigger   stage.Trigger `json:"trigger,omitempty"`
	Lasts     stage.Seconds `json:"lasts,omitempty"`  // from the fault until it is mended, or the evicted member can return
	Origin    string        `json:"origin,omitempty"` // shared by groups that have one fault

	Acts     []Act         `json:"acts,omitempty"`      // of the responder, in order
	FrozenAt stage.Seconds `json:"frozen_at,omitempty"` // of one member, for an eviction before the fault

	Sick     bool             `json:"sick"`
	Outage   bool             `json:"outage,omitempty"` // the harm goes on, so Act now is right
	Accepted []diagnose.Class `json:"accepted,omitempty"`
	FaultAt  stage.Seconds    `json:"fault_at,omitempty"`
	// ScoredFrom ends the warm-up of a healthy group, and is the deadline of a fault.
	ScoredFrom stage.Seconds   `json:"scored_from"`
	AskAt      []stage.Seconds `json:"ask_at"`
	// Doubt says how logs or offsets contradict the plan. Such a group is not scored.
	Doubt string `json:"doubt,omitempty"`
}

func (g Group) topic() string      { return g.Name + ".in" }
func (g Group) otherTopic() string { return g.Name + ".other" }

// Scenario says what a draw measures.
type Scenario string

// The scenarios.
const (
	Health   Scenario = "health"   // all faults beside their healthy look-alikes
	Triggers Scenario = "triggers" // evictions at a busy coordinator
	Matrix   Scenario = "matrix"   // evictions of each client library, by each behaviour
	Restart  Scenario = "restart"  // a rolling restart of three brokers
	Thrash   Scenario = "thrash"   // the same while a fetch session cache thrashes

	Channel        Scenario = "channel"         // what Slack shows of faults that come and go
	ChannelBrokers Scenario = "channel-brokers" // the same of a restart, an eviction, thrashing and its fix
	ChannelLoops   Scenario = "channel-loops"   // the same of evictions that repeat until their fix
)

// Plan is everything that the seed decides.
type Plan struct {
	Scenario   Scenario      `json:"scenario,omitempty"`
	CommitRate int           `json:"commit_rate,omitempty"`
	Seed       uint64        `json:"seed"`
	WarmUp     stage.Seconds `json:"warm_up"`
	Length     stage.Seconds `json:"length"`
	Groups     []Group       `json:"groups"`
	Pairs      []matrix.Pair `json:"pairs,omitempty"` // of the scenario Matrix, which has no Groups
	Cure       bool          `json:"cure,omitempty"`
	PasteLog   bool          `json:"paste_log,omitempty"`
}

// Spec says what to draw.
type Spec struct {
	Scenario Scenario
	// CommitRate is the commit records a second of the neighbours; 0 starts none.
	CommitRate     int
	Seed           uint64
	Groups, Sick   int
	WarmUp, Length time.Duration
	// Forms limits the draw to these; empty is every form that fits into Length.
	Forms []string
	// Responder adds outages that somebody answers to the scenario Channel.
	Responder bool
	// Cure plans the scenario Matrix for [matrix.PlayCures].
	Cure bool
	// PasteLog gives the bot the client's log before a card is followed.
	PasteLog bool
}

const (
	// A fault is asked about at its deadline, and again between minTail and maxTail later.
	minTail, maxTail stage.Seconds = 30, 90
	// askEvery paces the questions before a deadline, and those about the cluster.
	askEvery stage.Seconds = 60
)

const healthyLooks = 3

// NewPlan draws the groups. No form comes twice before each of its kind has come once.
func NewPlan(s Spec) (Plan, error) {
	p := Plan{Scenario: s.Scenario, CommitRate: s.CommitRate, Seed: s.Seed, WarmUp: stage.ToSeconds(s.WarmUp), Length: stage.ToSeconds(s.Length)}
	if err := s.check(); err != nil {
		return p, err
	}
	r := rand.New(rand.NewPCG(s.Seed, 0))
	if s.Scenario == Matrix {
		err := p.drawMatrix(s)
		return p, err
	}
	numbers := r.Perm(s.Groups)
	if s.Scenario == ChannelLoops {
		err := p.drawLoops(r, s, numbers)
		return p, err
	}
	if s.Scenario.ReadsChannel() {
		err := p.drawCast(r, s, numbers)
		return p, err
	}
	if s.Scenario == Reports {
		err := p.drawReports(r, s, numbers)
		return p, err
	}
	if s.Scenario == Triggers {
		err := p.drawTriggers(r, s, numbers)
		return p, err
	}
	for _, kind := range []struct {
		name  string
		count int
	}{{"sick", s.Sick}, {"healthy", s.Groups - s.Sick}} {
		forms := slices.DeleteFunc(allForms(), func(f form) bool {
			wanted := slices.Contains(s.Forms, f.name) || len(s.Forms) == 0 && !f.wide
			return !wanted || f.deadline > 0 != (kind.name == "sick") || f.warmUp(p.WarmUp, f.period)+f.deadline+minTail > p.Length
		})
		if len(forms) == 0 && kind.count > 0 {
			return p, fmt.Errorf("no form for %d %s groups fits into %s after a warm-up of %s: allow more time or other forms", kind.count, kind.name, s.Length, s.WarmUp)
		}
		r.Shuffle(len(forms), func(i, j int) { forms[i], forms[j] = forms[j], forms[i] })
		for i := range kind.count {
			f := forms[i%len(forms)]
			g := drawGroup(r, f, numbers[len(p.Groups)]+1)
			p.drawMoments(r, f, &g)
			p.Groups = append(p.Groups, g)
		}
	}
	return p, nil
}

func (p *Plan) drawMatrix(s Spec) error {
	p.Cure = s.Cure
	p.PasteLog = s.PasteLog

	drawn := p.ToMatrix()
	err := drawn.Draw(s.Forms)
	p.Pairs = drawn.Pairs
	return err
}

// ToMatrix returns a plan of the scenario Matrix as its own rig takes it.
func (p Plan) ToMatrix() matrix.Plan {
	return matrix.Plan{Seed: p.Seed, WarmUp: p.WarmUp, Length: p.Length, Cure: p.Cure, PasteLog: p.PasteLog, Pairs: p.Pairs}
}

// DefaultSpec is the draw whose figures are published for a scenario.
func DefaultSpec(s Scenario) (Spec, error) {
	switch s {
	case Health:
		return Spec{Scenario: s, Groups: 75, Sick: 22, WarmUp: 4 * time.Minute, Length: 13 * time.Minute}, nil
	case Triggers:
		return Spec{Scenario: s, Groups: 78, Sick: 60, WarmUp: 2 * time.Minute, Length: 9 * time.Minute, CommitRate: 1000}, nil
	case Matrix:
		pairs := matrix.CountDefaultPairs()
		return Spec{Scenario: s, Groups: pairs, Sick: pairs, WarmUp: matrix.DefaultWarmUp.Duration(), Length: matrix.DefaultLength.Duration()}, nil
	case Reports:
		return Spec{Scenario: s, Groups: 16, Sick: 12, WarmUp: 4 * time.Minute, Length: 12 * time.Minute}, nil
	case Restart:
		return Spec{Scenario: s, Groups: 20, WarmUp: 2 * time.Minute, Length: 8 * time.Minute, CommitRate: 1000}, nil
	case Channel:
		return Spec{Scenario: s, Groups: 100, Sick: 25, WarmUp: 6 * time.Minute, Length: 23 * time.Minute, Responder: true}, nil
	case ChannelBrokers:
		return Spec{Scenario: s, Groups: 6, Sick: 1, WarmUp: time.Minute, Length: 25 * time.Minute}, nil
	case ChannelLoops:
		return Spec{Scenario: s, Groups: 52, Sick: 40, WarmUp: 90 * time.Second, Length: 27 * time.Minute}, nil
	case Thrash: // sessions can be evicted from an age of 2 minutes
		return Spec{Scenario: s, Groups: 12, WarmUp: 3 * time.Minute, Length: 10 * time.Minute, CommitRate: 1000}, nil
	}
	return Spec{}, fmt.Errorf("scenario %q: want health, triggers, matrix, reports, restart, thrash, channel, channel-brokers or channel-loops", s)
}

func (s Spec) check() error {
	switch {
	case s.CommitRate < 0 || s.CommitRate > 100_000:
		return fmt.Errorf("commit rate %d: want 0 to 100000 records a second", s.CommitRate)
	case (s.Scenario == Triggers || s.Scenario == ChannelLoops) && len(s.Forms) > 0:
		return fmt.Errorf("scenario %s has its own forms: leave --forms out", s.Scenario)
	case s.Responder && s.Scenario != Channel:
		return fmt.Errorf("scenario %s has no responder: leave --responder out", s.Scenario)
	case s.Cure && s.Scenario != Matrix:
		return fmt.Errorf("scenario %s tries no cures: leave --cure out", s.Scenario)
	case s.PasteLog && !s.Cure:
		return errors.New("a log is pasted only for a cure: add --cure, or leave --paste-log out")
	case s.Groups < 1 || s.Groups > 999:
		return fmt.Errorf("groups %d: want 1 to 999", s.Groups)
	case s.Sick < 0 || s.Sick > s.Groups:
		return fmt.Errorf("sick %d: want 0 to %d, the number of groups", s.Sick, s.Groups)
	case s.WarmUp < time.Minute:
		return fmt.Errorf("warm-up %s: want 1m or more, which is two scrapes", s.WarmUp)
	}
	known := FormNames()
	if s.Scenario.ReadsChannel() {
		known = channelFormNames()
	}
	if s.Scenario == Reports {
		known = reportFormNames()
	}
	if s.Scenario == Matrix {
		known = matrix.PairNames()
	}
	for _, name := range s.Forms {
		if !slices.Contains(known, name) {
			return fmt.Errorf("form %q: the lab knows %s", name, strings.Join(known, ", "))
		}
	}
	return nil
}

func drawGroup(r *rand.Rand, f form, number int) Group {
	g := Group{
		Name: fmt.Sprintf("%s-%03d", stage.Pick(r, stage.Services...), number), Form: f.name, Library: stage.Pick(r, f.libraries...),
		Members: f.members, Rate: f.rate, Timestamps: f.timestamps, Sick: f.deadline > 0, Outage: f.outage, Accepted: f.accepted,
	}
	if g.Library == stage.Connect {
		g.Name = stage.ConnectPrefix + g.Name
	}
	if g.Members == 0 {
		g.Members = stage.Pick(r, 1, 1, 2)
	}
	g.Partitions = g.Members + 2
	if f.wide {
		g.Members, g.Partitions = 2, 3
	}
	if g.Rate == 0 {
		g.Rate = stage.Pick(r, 0.2, 0.5, 2, 5)
	}
	if g.Sick && !f.needsTimestamps && r.IntN(4) == 0 {
		g.Timestamps = stage.Pick(r, stage.OldTimestamps, stage.AbsentTimestamps, stage.FutureTimestamps)
	}
	return g
}

func (p Plan) drawMoments(r *rand.Rand, f form, g *Group) {
	g.Period = stage.Between(r, f.period*2/3, f.period)
	warm := f.warmUp(p.WarmUp, g.Period)
	if !g.Sick {
		g.ScoredFrom = warm
		share := (p.Length - warm) / healthyLooks
		for i := range stage.Seconds(healthyLooks) {
			g.AskAt = append(g.AskAt, stage.Between(r, warm+i*share, warm+(i+1)*share-1))
		}
		return
	}
	g.FaultAt = stage.Between(r, warm, p.Length-f.deadline-minTail)
	g.ScoredFrom = g.FaultAt + f.deadline
	for at := g.FaultAt + stage.Between(r, askEvery/3, askEvery); at < g.ScoredFrom-askEvery/3; at += askEvery {
		g.AskAt = append(g.AskAt, at)
	}
	g.AskAt = append(g.AskAt, g.ScoredFrom, stage.Between(r, g.ScoredFrom+minTail, min(g.ScoredFrom+maxTail, p.Length)))
}
