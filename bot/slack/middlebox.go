package slack

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
)

// maxAnswer bounds an answer of the Web API. The largest is a page of history.
const maxAnswer = 64 << 20

// apiClient lets only Slack's own answers pass as status 200. slack-go takes any JSON
// without an error for success, so a proxy's {} would count as an edit that was made.
type apiClient struct {
	client *http.Client
	// base is the Web API's URL. Uploads go elsewhere and are answered in plain text.
	base string
}

// Do sends a request, and fails with ErrIntercepted if something else than Slack says 200.
func (c apiClient) Do(req *http.Request) (*http.Response, error) {
	resp, err := c.client.Do(req)
	if err != nil || resp.StatusCode != http.StatusOK || !strings.HasPrefix(req.URL.String(), c.base) {
		return resp, err
	}

	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	_ = resp.Body.Close()
	if err != nil {
		return nil, err
	}

	if parseResult(body) == "" {
		return nil, ErrIntercepted
	}
	if body, err = stripMessages(body); err != nil {
		return nil, err
	}

	resp.Body = io.NopCloser(bytes.NewReader(body))
	return resp, nil
}

// parseResult returns "ok" or the error word of Slack's JSON, and "" for any other text.
func parseResult(body []byte) string {
	var result struct {
		OK    *bool  `json:"ok"`
		Error string `json:"error"`
	}

	switch {
	case json.Unmarshal(body, &result) != nil || result.OK == nil:
		return ""
	case *result.OK:
		return "ok"
	}

	return result.Error
}

// plainResult is how a response URL answers where it doesn't use JSON.
var plainResult = regexp.MustCompile(`^(ok|[a-z]+(_[a-z]+)+)$`)

// newInterceptedError is ambiguous, because a proxy may replace the answer to a request
// that it has passed on.
func newInterceptedError(doing string, status int) error {
	return &RetryError{After: passingRetryAfter, Ambiguous: true, Err: fmt.Errorf("%s: HTTP %d: %w", doing, status, ErrIntercepted)}
}
