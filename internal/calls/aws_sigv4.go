package calls

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
)

var workspaceURL = regexp.MustCompile(`^https://aps-workspaces(?:-fips)?\.([a-z0-9-]+)\.(?:amazonaws\.com|api\.aws)(?::443)?/`)

// SignAWSRequests adds SigV4 to a Prometheus or Alertmanager transport if c is set, or if the URL is
// that of an Amazon workspace, which takes nothing else. Otherwise it returns next.
func SignAWSRequests(next http.RoundTripper, url string, c AWSConfig) (http.RoundTripper, error) {
	if m := workspaceURL.FindStringSubmatch(url); m != nil {
		c.Region = cmp.Or(c.Region, m[1])
	}
	if c == (AWSConfig{}) {
		return next, nil
	}
	if c.Region == "" {
		return nil, errors.New("region is missing, for example eu-west-1")
	}

	provider, err := NewAWSProvider(c)
	if err != nil {
		return nil, err
	}

	return &signingTransport{next, provider, c.Region, v4.NewSigner()}, nil
}

type signingTransport struct {
	next     http.RoundTripper
	provider aws.CredentialsProvider
	region   string
	signer   *v4.Signer
}

func (t *signingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	signed := req.Clone(req.Context())
	var body bytes.Buffer
	if req.Body != nil && req.Body != http.NoBody {
		_, err := body.ReadFrom(req.Body)
		if err = errors.Join(err, req.Body.Close()); err != nil {
			return nil, fmt.Errorf("read the request to sign: %w", err)
		}
		signed.Body = io.NopCloser(&body)
	}

	credentials, err := t.provider.Retrieve(req.Context())
	if err != nil {
		return nil, err
	}

	// Prometheus' client sets it without a value, so it would be signed and never sent.
	signed.Header.Del("Idempotency-Key")
	hash := sha256.Sum256(body.Bytes())
	if err := t.signer.SignHTTP(req.Context(), credentials, signed, hex.EncodeToString(hash[:]), "aps", t.region, time.Now()); err != nil {
		return nil, fmt.Errorf("sign the request: %w", err)
	}

	return t.next.RoundTrip(signed)
}
