// Package paging posts incidents to Alertmanager as alerts, and renews them until they end. Package incident decides
// what is paged.
package paging

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
)

// Deps are a Service's neighbours.
type Deps struct {
	env.Env
	Cards     *card.Writer
	Workspace *outbox.Workspace
	Pagers    []Pager
}

// Service holds the pages of the stored incidents.
type Service struct {
	Deps
	board *pageBoard
	// hasLed says that this replica leads, or was the last that it knows to have led.
	hasLed atomic.Bool
}

// New returns a Service without pages.
func New(deps Deps) *Service {
	return &Service{Deps: deps, board: newPageBoard(len(deps.Pagers))}
}

// Run renews the pages in each Alertmanager, so that one which hangs holds up no other.
func (s *Service) Run(ctx context.Context) {
	var pagers sync.WaitGroup
	for i, pager := range s.Pagers {
		pagers.Go(func() { s.renewPages(ctx, pager, s.board.changed[i]) })
	}
	pagers.Wait()
}

// ListDue returns the pages that are being posted.
func (s *Service) ListDue() []Alert { return s.board.listDue(s.Now()) }

// IsResponsible reports whether this replica renews the pages: it leads, or it has led and knows of no successor.
func (s *Service) IsResponsible() bool { return s.hasLed.Load() }

// Forget drops all pages without ending them, as another replica leads.
func (s *Service) Forget() {
	s.hasLed.Store(false)
	s.board.keepOnly(nil)
}
