package mixed

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// question is about a group, or without one about the cluster.
type question struct {
	group string
	due   stage.Seconds
	// early questions only measure the time to detection, and give way when the lab is late.
	early bool
}

const (
	// The API answers two questions at once.
	serveAtOnce, diagnoseAtOnce               = 2, 6
	earlyPatience               stage.Seconds = 10
)

func (p Plan) questions() []question {
	var all []question
	for at := p.Length; at >= p.WarmUp && p.Scenario != Triggers; at -= askEvery {
		all = append(all, question{due: at})
	}
	for _, g := range p.Groups {
		for _, at := range g.AskAt {
			all = append(all, question{g.Name, at, at < g.ScoredFrom})
		}
	}
	slices.SortStableFunc(all, func(a, b question) int { return cmp.Compare(a.due, b.due) })
	return all
}

// askAll puts every question in every way, each at its own pace.
func (s *drawStage) askAll(ctx context.Context, o Options, servers map[stage.Via]*stage.Server) (looks []Look) {
	var wg sync.WaitGroup
	var mu sync.Mutex
	questions := s.plan.questions()
	atOnce := map[stage.Via]int{stage.ViaDiagnose: diagnoseAtOnce}
	for via := range servers {
		atOnce[via] = serveAtOnce
	}
	for via, workers := range atOnce {
		queue := make(chan question, len(questions))
		for _, q := range questions {
			queue <- q
		}
		close(queue)
		for range workers {
			wg.Go(func() {
				for q := range queue {
					if !s.WaitUntil(ctx, q.due) || q.early && s.Now() > q.due+earlyPatience {
						continue
					}
					l := Look{Group: q.group, Via: via, Due: q.due, At: s.Now()}
					l.setAnswer(s.ask(ctx, o, servers[via], l))
					mu.Lock()
					looks = append(looks, l)
					if len(looks)%50 == 0 {
						s.Progress(fmt.Sprintf("%s: %d answers", l.At.Duration(), len(looks)))
					}
					mu.Unlock()
				}
			})
		}
	}
	wg.Wait()
	slices.SortStableFunc(looks, func(a, b Look) int { return cmp.Compare(a.At, b.At) })
	return looks
}

// ask returns the diagnosis as JSON, and keeps it.
func (s *drawStage) ask(ctx context.Context, o Options, srv *stage.Server, l Look) (answer []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	file := filepath.Join(o.Record, l.answerFile())
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return nil, err
	}
	if srv != nil {
		answer, err = srv.Diagnose(ctx, s.plan.findTarget(l.Group))
	} else {
		answer, err = stage.RunOncall(ctx, o.Oncall, lab.DiagnoseArgs(s.Cluster.Info(), s.plan.findTarget(l.Group), filepath.Join(o.Record, l.evidenceFile())))
	}
	if err != nil {
		return nil, err
	}
	return answer, os.WriteFile(file, answer, 0o644)
}
