package slack

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/slack-go/slack/socketmode"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// TrySocket opens a connection, waits for Slack's hello and leaves. It returns how many other
// connections the app has: those of a bot that runs. What is delivered meanwhile isn't
// acknowledged, so that Slack brings it to another one.
func TrySocket(ctx context.Context, cfg Config) (others int, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*connectTimeout)
	defer cancel()

	var hello *socketmode.Request
	s := NewSocket(cfg, nil, slog.New(slog.DiscardHandler), nil)
	err = s.runClient(ctx, func(_ *socketmode.Client, event socketmode.Event) {
		if event.Type == socketmode.EventTypeHello {
			hello = event.Request
			cancel()
		}
	})

	if hello == nil {
		return 0, err
	}

	return max(0, hello.NumConnections-1), nil
}

// TryRequests asks the server behind a URL what Slack asks first, signed as Slack signs it. An
// answer proves that the address leads to a bot with this secret, as seen from here.
func TryRequests(ctx context.Context, cfg Config, base string) error {
	const hello = `{"type":"url_verification","challenge":"kafka-oncall-check"}`
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimRight(base, "/")+RequestPath+"events", strings.NewReader(hello))
	if err != nil {
		return fmt.Errorf("asking the server as Slack does: %w", err)
	}

	stamp := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, []byte(cfg.SigningSecret.Reveal()))
	_, _ = mac.Write([]byte("v0:" + stamp + ":" + hello))
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("X-Slack-Request-Timestamp", stamp)
	req.Header.Set("X-Slack-Signature", "v0="+hex.EncodeToString(mac.Sum(nil)))
	resp, err := cfg.httpClient().Do(req)
	if err != nil {
		return fmt.Errorf("nothing answers there: %w", calls.ExplainNetError(err))
	}
	defer resp.Body.Close()

	body, _ := io.ReadAll(io.LimitReader(resp.Body, 1000))
	switch {
	case resp.StatusCode == http.StatusUnauthorized:
		return errors.New("the server there has another signing secret, or its clock is wrong")
	case resp.StatusCode != http.StatusOK || string(body) != "kafka-oncall-check":
		return fmt.Errorf("what answers there isn't this bot (%d)", resp.StatusCode)
	}

	return nil
}
