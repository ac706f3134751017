// Package local runs the real server on the user's own clusters, with a page on this machine in Slack's place.
package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
)

// Options are what [Serve] needs besides its first configuration.
type Options struct {
	Service service.Options
	// Sources tell what the bot can see.
	Sources                     preflight.Setup
	WebhookAddress, PageAddress string
	// UserName is what the page calls its reader.
	UserName       string
	Stdout, Stderr io.Writer
}

// Serve runs until the context ends. cfg, and what a reload loads, must come from [config.Config.ForLocal].
func Serve(ctx context.Context, cfg config.Config, o Options) error {
	err := serve(ctx, cfg, o)
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

func serve(ctx context.Context, cfg config.Config, o Options) error {
	webhook, err := listen(ctx, o.WebhookAddress, "--listen")
	if err != nil {
		return fmt.Errorf("open the webhook: %w", err)
	}
	defer webhook.Close()

	page, err := listen(ctx, o.PageAddress, "--page")
	if err != nil {
		return fmt.Errorf("open the page: %w", err)
	}
	defer page.Close()

	checks, err := checkAtStart(ctx, o.Sources)
	if err != nil {
		return err
	}

	space, err := openWorkspace(o.UserName)
	if err != nil {
		return err
	}
	defer space.close()

	group, ctx := errgroup.WithContext(ctx)
	options := o.Service
	options.LoadConfig = func() (config.Config, error) {
		next, err := o.Service.LoadConfig()
		return space.connect(next), err
	}
	options.Started = func(server *bot.Server) {
		group.Go(func() error { return serveHTTP(ctx, webhook, server.Handler()) })
	}

	group.Go(func() error { return service.Serve(ctx, space.connect(cfg), o.Stderr, time.Now, options) })
	group.Go(func() error {
		if err := space.awaitBot(ctx); err != nil {
			return err
		}

		secret := rand.Text()
		hello := greeting{cfg: cfg, checks: checks, webhook: webhook.Addr().String(), pageURL: "http://" + page.Addr().String() + "/" + secret + "/"}
		if err := hello.print(o.Stdout); err != nil {
			return fmt.Errorf("print the page's address: %w", err)
		}

		return serveHTTP(ctx, page, requireSecret(secret, space.slack.Page(newFront(ctx, o.Sources))))
	})

	return group.Wait()
}

// listen binds an address. Its errors name the flag that changes it.
func listen(ctx context.Context, address, flag string) (net.Listener, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%s is in use, perhaps by another kafka-oncall. Stop that, or choose another port with %s HOST:PORT", address, flag)
	case err != nil:
		return nil, fmt.Errorf("%s %s: %w", flag, address, err)
	}

	return listener, nil
}

// serveHTTP answers until the context ends. It has no write timeout, because the page's checks wait for each source.
func serveHTTP(ctx context.Context, listener net.Listener, handler http.Handler) error {
	server := &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       30 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
	}
	context.AfterFunc(ctx, func() { _ = server.Close() })

	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve on %s: %w", listener.Addr(), err)
	}

	return nil
}
