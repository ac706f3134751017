package local

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
)

const (
	userID      = "U0LOCAL001"
	maxMessages = 500
	// maxStoreBytes is low because a temporary folder may be in memory.
	maxStoreBytes = 256 << 20
)

// workspace is what ends with the process: a Slack of one channel and one person, and the database's folder.
type workspace struct {
	slack *slackdouble.Server
	dir   string
}

func openWorkspace(userName string) (*workspace, error) {
	// In memory, the double's API has no port that another program could reach.
	double, err := slackdouble.StartInMemory(slackdouble.Options{
		Users:       []slackdouble.User{{ID: userID, Name: userName, Zone: "Local"}},
		MaxMessages: maxMessages,
	})
	if err != nil {
		return nil, fmt.Errorf("start the page's channel: %w", err)
	}

	dir, err := os.MkdirTemp("", "kafka-oncall-local-")
	if err != nil {
		double.Close()
		return nil, fmt.Errorf("make a temporary folder (TMPDIR says where): %w", err)
	}

	return &workspace{slack: double, dir: dir}, nil
}

func (w *workspace) close() {
	w.slack.Close()
	os.RemoveAll(w.dir)
}

// connect returns the configuration with this workspace as its Slack and its database.
func (w *workspace) connect(cfg config.Config) config.Config {
	cfg.Server.Listen = "" // Serve has bound the webhook's address already
	cfg.Server.Store = filepath.Join(w.dir, "kafka-oncall.db")
	cfg.Server.MaxStoreBytes = maxStoreBytes
	cfg.Server.Channel = slackdouble.DefaultChannel
	cfg.Server.Call.Who = []string{userID}

	cfg.Slack = slack.Config{
		BotToken:    slackdouble.DefaultBotToken,
		AppToken:    slackdouble.DefaultAppToken,
		APIURL:      w.slack.APIURL(),
		Dial:        w.slack.Dial(),
		Connections: 1,
		Timeout:     10 * time.Second,
	}

	return cfg
}

// awaitBot returns once the bot takes commands.
func (w *workspace) awaitBot(ctx context.Context) error {
	if w.slack.Wait(ctx, "the bot", func() bool { return w.slack.Connections() > 0 }) != nil {
		return ctx.Err() // Wait gives the cause, which would make Ctrl-C a failure
	}
	return nil
}
