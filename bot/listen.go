package bot

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/exporter-toolkit/web"
)

// listen binds Config.Listen. Without an address it returns nil, and requests come only through Handler.
func (s *Server) listen(ctx context.Context) (net.Listener, error) {
	address := s.config.Load().Listen
	if address == "" {
		return nil, nil
	}

	var config net.ListenConfig
	listener, err := config.Listen(ctx, "tcp", address)
	if err != nil {
		var opErr *net.OpError
		if errors.As(err, &opErr) {
			err = opErr.Err // the outer error would name the address a second time
		}
		return nil, fmt.Errorf("listening on %s: %w", address, err)
	}

	s.cleanups.add("listener", func(context.Context) error { return ignoreClosed(listener.Close()) })
	if bound, ok := listener.Addr().(*net.TCPAddr); ok {
		s.addr.Store(bound)
	}

	return listener, nil
}

// serve answers HTTP requests in the background, until the server stops.
func (s *Server) serve(listener net.Listener) {
	httpServer := &http.Server{
		Handler:           s.Handler(),
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       30 * time.Second,
		WriteTimeout:      30 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
	}

	s.env.Loops.Go(func(context.Context) {
		var err error
		if file := s.config.Load().WebConfigFile; file != "" {
			err = web.Serve(listener, httpServer, &web.FlagConfig{WebConfigFile: &file}, s.env.Log)
		} else {
			err = httpServer.Serve(listener)
		}

		if err != nil && !errors.Is(err, http.ErrServerClosed) {
			s.env.Log.Error("the HTTP server ended", "error", err)
		}
	})

	s.cleanups.add("http", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, s.config.Load().StopTimeout/3)
		defer cancel()

		return errors.Join(httpServer.Shutdown(ctx), httpServer.Close())
	})
}

// Addr is where the server listens, nil before Start.
func (s *Server) Addr() *net.TCPAddr { return s.addr.Load() }

// Handler serves the webhook and the API, for callers that have their own HTTP server or none, such as tests.
func (s *Server) Handler() http.Handler {
	return http.HandlerFunc(s.api.ServeHTTP)
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
