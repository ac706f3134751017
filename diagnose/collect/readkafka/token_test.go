package readkafka

import (
	"encoding/base64"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/oauth2"
)

func TestTokenIsRenewed(t *testing.T) {
	jwt := func() *oauth2.Token {
		claims := fmt.Appendf(nil, `{"exp":%d}`, time.Now().Add(time.Hour).Unix())
		return &oauth2.Token{AccessToken: "e30." + base64.RawURLEncoding.EncodeToString(claims) + ".x"}
	}
	for name, c := range map[string]struct {
		issue  func() *oauth2.Token
		answer string
		kept   time.Duration
	}{
		"expires_in": {func() *oauth2.Token { return &oauth2.Token{AccessToken: "x", Expiry: time.Now().Add(time.Hour)} }, "", time.Hour - tokenMargin},
		"exp":        {jwt, "", time.Hour - tokenMargin},
		"neither":    {func() *oauth2.Token { return &oauth2.Token{AccessToken: "x"} }, "", undatedTokenLife - tokenMargin},
		"refused":    {jwt, `{"status":"invalid_token"}`, tokenMargin},
	} {
		synctest.Test(t, func(t *testing.T) {
			fetched := 0
			cache := &tokenCache{fetch: func() (*oauth2.Token, error) { fetched++; return c.issue(), nil }}
			login := renewingLogin{OAuthConfig{}.newLogin(cache.load), cache}
			for i, wait := range []time.Duration{0, c.kept - time.Second, time.Second} {
				time.Sleep(wait)
				session, _, err := login.Authenticate(t.Context(), "broker")
				must(t, err)
				_, _, err = session.Challenge([]byte(c.answer))
				must(t, err)
				if want := max(1, i); fetched != want {
					t.Errorf("%s: %d tokens by login %d, want %d", name, fetched, i+1, want)
				}
			}
		})
	}
}
