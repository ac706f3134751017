package readkafka

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"golang.org/x/oauth2"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

const (
	// tokenMargin is how long before its end a token is replaced, and how long a refused one
	// is kept: the provider is spared a request for each connection.
	tokenMargin = 10 * time.Second
	// undatedTokenLife is how long a token is kept that doesn't tell when it ends.
	undatedTokenLife = time.Minute
)

// tokenCache keeps a token until shortly before it expires, or until a broker refuses it.
type tokenCache struct {
	fetch func() (*oauth2.Token, error)

	mu               sync.Mutex
	token            secret.Text
	fetched, renewAt time.Time
}

func (c *tokenCache) load(context.Context) (secret.Text, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !time.Now().Before(c.renewAt) {
		t, err := c.fetch()
		if err != nil {
			return "", err
		}
		c.token, c.fetched, c.renewAt = secret.Text(t.AccessToken), time.Now(), findExpiry(t).Add(-tokenMargin)
	}

	return c.token, nil
}

func (c *tokenCache) expire() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.renewAt = c.fetched.Add(tokenMargin)
}

// findExpiry falls back on the JWT's exp claim, since expires_in is optional (RFC 6749).
func findExpiry(t *oauth2.Token) time.Time {
	if !t.Expiry.IsZero() {
		return t.Expiry
	}

	var claims struct {
		Exp float64 `json:"exp"`
	}

	if parts := strings.Split(t.AccessToken, "."); len(parts) == 3 {
		if payload, err := base64.RawURLEncoding.DecodeString(parts[1]); err == nil && json.Unmarshal(payload, &claims) == nil && claims.Exp > 0 {
			return time.Unix(int64(claims.Exp), 0)
		}
	}

	return time.Now().Add(undatedTokenLife)
}

// renewingLogin expires the token that a broker refuses.
type renewingLogin struct {
	sasl.Mechanism
	cache *tokenCache
}

func (l renewingLogin) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	session, message, err := l.Mechanism.Authenticate(ctx, host)
	return renewingSession{session, l.cache}, message, err
}

type renewingSession struct {
	sasl.Session
	cache *tokenCache
}

func (s renewingSession) Challenge(answer []byte) (done bool, reply []byte, err error) {
	if len(answer) > 0 { // only a refusal has a body (RFC 7628)
		s.cache.expire()
	}
	return s.Session.Challenge(answer)
}
