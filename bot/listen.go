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

// listen binds the address; without one there is only Handler.
func (s *Server) listen(ctx context.Context) (net.Listener, error) {
	if s.config.Load().Listen == "" {
		return nil, nil
	}

	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", s.config.Load().Listen)
	if err != nil {
		var op *net.OpError
		if errors.As(err, &op) {
			err = op.Err // it would name the address again
		}
		return nil, fmt.Errorf("listening on %s: %w", s.config.Load().Listen, err)
	}

	s.cleanups.add("listener", func(context.Context) error { return ignoreClosed(ln.Close()) })
	if a, ok := ln.Addr().(*net.TCPAddr); ok {
		s.addr.Store(a)
	}

	return ln, nil
}

func (s *Server) serve(ln net.Listener) {
	srv := &http.Server{
		Handler: s.Handler(), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 30 * time.Second,
		WriteTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10,
	}

	s.env.Loops.Go(func(context.Context) {
		serve := srv.Serve
		if file := s.config.Load().WebConfigFile; file != "" {
			serve = func(ln net.Listener) error {
				return web.Serve(ln, srv, &web.FlagConfig{WebConfigFile: &file}, s.env.Log)
			}
		}

		if err := serve(ln); err != nil && !errors.Is(err, http.ErrServerClosed) {
			s.env.Log.Error("the HTTP server ended", "error", err)
		}
	})

	s.cleanups.add("http", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, s.config.Load().StopTimeout/3)
		defer cancel()
		return errors.Join(srv.Shutdown(ctx), srv.Close())
	})
}

// Addr is where the server listens, nil before Start.
func (s *Server) Addr() *net.TCPAddr { return s.addr.Load() }

// Handler is the HTTP side, for tests without a network.
func (s *Server) Handler() http.Handler {
	return http.HandlerFunc(s.api.ServeHTTP)
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
