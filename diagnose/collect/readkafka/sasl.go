package readkafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/aws"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// ErrCredentials says that the bot's own credentials could not be loaded, so
// the broker was never asked.
var ErrCredentials = errors.New("the bot's Kafka credentials could not be loaded")

// mechanism builds the SASL mechanism. Secrets are read at each connection.
func (s SASLConfig) mechanism(current func() SASLConfig) (sasl.Mechanism, error) {
	loadSCRAM := func(context.Context) (scram.Auth, error) {
		s := current()
		pass, err := s.loadPassword()
		return scram.Auth{User: s.Username, Pass: pass.Reveal(), IsToken: s.delegationToken}, err
	}

	switch s.Mechanism {
	case mechPlain:
		return plain.Plain(func(context.Context) (plain.Auth, error) {
			s := current()
			pass, err := s.loadPassword()
			return plain.Auth{User: s.Username, Pass: pass.Reveal()}, err
		}), nil
	case mechScram2:
		return scram.Sha256(loadSCRAM), nil
	case mechScram5:
		return scram.Sha512(loadSCRAM), nil
	case mechOAuth:
		return s.OAuth.mechanism(func() OAuthConfig { return current().OAuth })
	case MechanismIAM:
		return newIAMMechanism(s.AWS)
	}

	return nil, fmt.Errorf("sasl: mechanism %q is not known", s.Mechanism)
}

func newIAMMechanism(c calls.AWSConfig) (sasl.Mechanism, error) {
	provider, err := calls.NewAWSProvider(c)
	if err != nil {
		return nil, fmt.Errorf("sasl.aws: %w", err)
	}

	return aws.ManagedStreamingIAM(func(ctx context.Context) (aws.Auth, error) {
		found, err := provider.Retrieve(ctx)
		if err != nil {
			return aws.Auth{}, fmt.Errorf("%w: %w", ErrCredentials, err)
		}
		return aws.Auth{AccessKey: found.AccessKeyID, SecretKey: found.SecretAccessKey, SessionToken: found.SessionToken, UserAgent: softwareName}, nil
	}), nil
}

func (s SASLConfig) loadPassword() (secret.Text, error) {
	pass, err := s.password().load()
	if err != nil {
		return "", fmt.Errorf("%w: sasl: %w", ErrCredentials, err)
	}
	return pass, nil
}

func (o OAuthConfig) mechanism(current func() OAuthConfig) (sasl.Mechanism, error) {
	if o.TokenURL == "" {
		return o.newLogin(o.fromFile), nil
	}

	cache, err := o.fromEndpoint(current)
	if err != nil {
		return nil, err
	}

	return renewingLogin{o.newLogin(cache.load), cache}, nil
}

func (o OAuthConfig) newLogin(token func(context.Context) (secret.Text, error)) sasl.Mechanism {
	return oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		t, err := token(ctx)
		if err != nil {
			return oauth.Auth{}, fmt.Errorf("%w: sasl.oauth: %w", ErrCredentials, err)
		}
		return oauth.Auth{Token: t.Reveal(), Extensions: o.Extensions}, nil
	})
}

func (o OAuthConfig) fromFile(context.Context) (secret.Text, error) {
	return source{field: "token", file: o.TokenFile}.load()
}

func (o OAuthConfig) fromEndpoint(current func() OAuthConfig) (*tokenCache, error) {
	client := &http.Client{Timeout: 5 * time.Second, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse // the client secret would go along
	}}

	if o.CAFile != "" && o.roots == nil {
		var err error
		if o.roots, err = loadRoots(o.CAFile); err != nil {
			return nil, fmt.Errorf("sasl.oauth: ca_file: %w", err)
		}
	}

	if o.roots != nil {
		client.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: o.roots, MinVersion: tls.VersionTLS12}}
	}

	return &tokenCache{fetch: func() (*oauth2.Token, error) {
		o := current()
		secret, err := o.secret().load()
		if err != nil {
			return nil, err
		}

		cc := clientcredentials.Config{ClientID: o.ClientID, ClientSecret: secret.Reveal(), TokenURL: o.TokenURL, Scopes: o.Scopes}

		// The token outlives the call that fetched it, so the caller's context
		// must not be bound to it; the HTTP client has its own timeout.
		t, err := cc.Token(context.WithValue(context.Background(), oauth2.HTTPClient, client))
		return t, tokenError(err)
	}}, nil
}

// tokenError keeps what helps and drops the answer's body and URL, which may
// hold secrets.
func tokenError(err error) error {
	var re *oauth2.RetrieveError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &re) && re.Response != nil:
		return fmt.Errorf("the token endpoint answered %d", re.Response.StatusCode)
	}

	return errors.New("the token endpoint did not answer")
}
