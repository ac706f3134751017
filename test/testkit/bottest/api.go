package bottest

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/openapitest"
)

// Client asks the API over HTTP, and holds each answer against its document.
type Client struct {
	R     *Rig
	Doc   *openapitest.Document
	Token string
}

// NewClient gives the rig's API a token. Call it before the server opens.
func NewClient(t *testing.T, r *Rig) *Client {
	t.Helper()
	doc, err := openapitest.Read(evidencetest.RepoPath("docs/openapi.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	r.Config.APITokens = []secret.Text{"s3cret"}
	return &Client{R: r, Doc: doc, Token: "s3cret"}
}

// Ask returns the code and the answer. path is as documented; id and query go in.
func (c *Client) Ask(method, path, id, query, body string) (int, string) {
	c.R.T.Helper()
	r := httptest.NewRequestWithContext(context.Background(), method, strings.ReplaceAll(path, "{id}", id)+query, strings.NewReader(body))
	if c.Token != "" {
		r.Header.Set("Authorization", "Bearer "+c.Token)
	}
	w := httptest.NewRecorder()
	c.R.Server.Handler().ServeHTTP(w, r)
	if err := c.Doc.Answer(method, path, w); err != nil {
		c.R.T.Error(err)
	}
	return w.Code, w.Body.String()
}
