package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// The bounds are those of the HTTP API: diagnoses for alerts go first.
const (
	mcpParallel = 2
	mcpMaxBody  = 16 << 10
	// mcpGrace is the time for an answer after its diagnosis.
	mcpGrace = 5 * time.Second
)

// newMCPHandler offers the tools of `kafka-oncall mcp` from a running server. The caller checks the bearer token.
func (a *app) newMCPHandler(cfg config.Config, clusters *service.Clusters, playbooks func() *playbooks.Set) http.Handler {
	return a.newMCPTransport(cfg, clusters.Collect, playbooks)
}

type collectFunc func(context.Context, diagnose.Request) (diagnose.Evidence, error)

func (a *app) newMCPTransport(cfg config.Config, collect collectFunc, playbooks func() *playbooks.Set) http.Handler {
	from := &serverSources{
		cfg: cfg, collect: collect, log: service.NewLogger(a.stderr, cfg.Log),
		diagnosing: make(chan struct{}, mcpParallel), reading: make(chan struct{}, mcpParallel),
	}

	server := (&assistant{a: a, cfg: cfg, playbooks: playbooks, sources: from}).server()
	server.AddReceivingMiddleware(from.guardCalls)
	transport := mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return server }, &mcp.StreamableHTTPOptions{
		Stateless:    true, // any replica can take any request
		JSONResponse: true, MaxRequestBodyBytes: mcpMaxBody, PropagateRequestCancellation: true,
		// A proxy or sidecar on loopback passes on the public host name. A page that rebinds DNS has no token.
		DisableLocalhostProtection: true,
	})

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// The server's own bound may be shorter than a diagnosis. Not every writer has one.
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(cfg.Server.CheckTimeout + mcpGrace))
		transport.ServeHTTP(w, r)
	})
}

// serverSources are the clusters and the database of a running server. Their errors name none of its files.
type serverSources struct {
	cfg     config.Config
	collect collectFunc
	log     *slog.Logger
	// diagnosing and reading have room for the diagnoses, and the reads of the database, that run at once.
	diagnosing, reading chan struct{}
}

var errSeeLog = errors.New("that didn't work; the bot's log has the reason")

// guardCalls bounds a call's time. The SDK runs it in a goroutine of its own, where a panic would end the server.
func (s *serverSources) guardCalls(next mcp.MethodHandler) mcp.MethodHandler {
	return func(ctx context.Context, method string, r mcp.Request) (_ mcp.Result, err error) {
		defer func() {
			if p := recover(); p != nil {
				s.log.Error("an MCP call panicked", "panic", p, "stack", string(debug.Stack()))
				err = errSeeLog
			}
		}()

		ctx, cancel := context.WithTimeout(ctx, s.cfg.Server.CheckTimeout)
		defer cancel()

		return next(ctx, method, r)
	}
}

func (s *serverSources) readEvidence(ctx context.Context, _ config.Cluster, r diagnose.Request) (e diagnose.Evidence, err error) {
	select {
	case s.diagnosing <- struct{}{}:
		defer func() { <-s.diagnosing }()
	default:
		return e, fmt.Errorf("%d diagnoses are being made already; ask again in a few seconds", mcpParallel)
	}

	shared, err := s.collect(ctx, r)
	if errors.Is(ctx.Err(), context.Canceled) { // what was cut short must not answer the next caller
		return e, ctx.Err()
	}

	if err == nil {
		e, err = copyEvidence(shared)
	}

	if err != nil {
		s.log.Error("an MCP call got no evidence", "cluster", r.Target.Cluster, "error", err)
		return e, errSeeLog
	}

	switch quoteNames(&e); {
	case e.Unread():
		return e, errors.New("nothing could be read. " + strings.Join(playbooks.WhyUnread(e), ". "))
	case e.Mistyped():
		return e, errors.New(rules.Classify(e, s.cfg.Limits).Primary().Summary)
	}

	return e, nil
}

// copyEvidence returns evidence that may be written to. The server's shares its lists with the watcher's memory.
func copyEvidence(e diagnose.Evidence) (own diagnose.Evidence, err error) {
	data, err := json.Marshal(e)
	if err == nil {
		err = json.Unmarshal(data, &own)
	}
	return own, err
}

// readStore doesn't load the configuration's file, which may have been changed for the worse since.
func (s *serverSources) readStore(ctx context.Context, read func(*store.Store) error) error {
	select {
	case s.reading <- struct{}{}:
		defer func() { <-s.reading }()
	case <-ctx.Done():
		return ctx.Err()
	}

	var db *store.Store
	password, err := s.cfg.StorePassword()
	if err == nil {
		db, err = store.OpenToRead(ctx, store.Options{Path: s.cfg.Server.Store, Password: password.Reveal()})
	}

	if err == nil {
		err = errors.Join(read(db), db.Close())
	}

	if err != nil {
		s.log.Error("an MCP call could not read the database", "error", err)
		return errSeeLog
	}

	return nil
}
