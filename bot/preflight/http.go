package preflight

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// API is an HTTP server that the configuration names.
type API struct {
	// Name is what people call it: Prometheus. Key is where it stands in the
	// configuration: clusters[0].prometheus.
	Name, Key, URL string
	HTTP           *http.Client
}

// trouble is what is wrong with a server, in words for whoever set it up.
type trouble struct{ what, fix string }

// maxAnswer bounds an answer.
const maxAnswer = 16 << 20

// get reads JSON. ahead is how far the server's clock is ahead, as far as it says.
func (a API) get(ctx context.Context, path string, into any) (ahead time.Duration, t *trouble) {
	return a.call(ctx, http.MethodGet, path, nil, into)
}

// call sends a request; into is nil where no answer is wanted.
func (a API) call(ctx context.Context, method, path string, send []byte, into any) (ahead time.Duration, t *trouble) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, method, strings.TrimRight(a.URL, "/")+path, bytes.NewReader(send))
	if err != nil {
		return 0, &trouble{a.Name + "'s address isn't a URL", "Correct " + a.Key + ".url."}
	}

	req.Header.Set("Content-Type", "application/json")
	began := time.Now()
	resp, err := a.HTTP.Do(req)
	if err != nil {
		return 0, a.unreached(err)
	}
	defer resp.Body.Close()

	if at, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		// The header has whole seconds, cut off.
		ahead = at.Add(500 * time.Millisecond).Sub(began.Add(time.Since(began) / 2))
	}

	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	switch {
	case resp.StatusCode != http.StatusOK:
		return ahead, a.refused(ctx, resp, string(body[:min(len(body), 200)]))
	case err != nil:
		return ahead, a.unreached(err)
	case into != nil && json.Unmarshal(body, into) != nil:
		return ahead, &trouble{"Something else than " + a.Name + " answers at " + a.shown(), "A login page or a proxy may be in between. Check " + a.Key + ".url and http_client."}
	}

	return ahead, nil
}

// page reads a page as it is, "" if there is none.
func (a API) page(ctx context.Context, path string) string {
	page, _ := read(ctx, a.HTTP, strings.TrimRight(a.URL, "/")+path)
	return page
}

// read returns a page with its status, 0 without an answer.
func read(ctx context.Context, client *http.Client, address string) (string, int) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return "", 0
	}

	resp, err := client.Do(req)
	if err != nil {
		return "", 0
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return "", 0
	}

	return string(body), resp.StatusCode
}

// shown is the address without what may be secret.
func (a API) shown() string {
	u, err := url.Parse(a.URL)
	if err != nil {
		return "the configured address"
	}
	u.User = nil
	u.RawQuery = ""
	return u.String()
}

// unreached words an error below HTTP.
func (a API) unreached(err error) *trouble {
	u, _ := url.Parse(a.URL) // it was dialled
	at := a.Key + ".url"
	var aws *calls.AWSCredentialsError

	switch kind := calls.ClassifyNetError(err); {
	case errors.As(err, &aws):
		return &trouble{"Requests to " + a.Name + " can't be signed: " + aws.Error(), say.Upper(calls.AWSHint) + "."}
	case kind == calls.UnknownHost:
		return &trouble{fmt.Sprintf("%s can't be reached: there is no host %s", a.Name, u.Hostname()), "Check the name in " + at + ", and the DNS of this machine."}
	case kind == calls.Refused:
		return &trouble{fmt.Sprintf("%s can't be reached: nothing listens at %s", a.Name, u.Host), "Check the port in " + at + ", and that " + a.Name + " runs."}
	case kind == calls.NotTLS:
		return &trouble{a.Name + " speaks http there, not https", fmt.Sprintf("Set %s to http://%s%s.", at, u.Host, u.Path)}
	case kind == calls.BadCertificate:
		return &trouble{a.Name + "'s certificate isn't trusted", "Set " + a.Key + ".http_client.tls_config.ca_file to the authority that signed it, and check the host's name."}
	case kind == calls.ProxyRefused, kind == calls.TLSRefused:
		return &trouble{a.Name + " can't be reached: " + calls.ExplainNetError(err).Error(), "Check " + a.Key + ".http_client."}
	case kind == calls.Timeout:
		return &trouble{a.Name + " doesn't answer at " + a.shown(), "A firewall may drop the connection. Check " + at + " and the network."}
	}

	return &trouble{"The connection to " + a.Name + " breaks at " + a.shown(), "Check " + at + ": is it the right port, http or https?"}
}

// refused words a status that isn't 200.
func (a API) refused(ctx context.Context, resp *http.Response, body string) *trouble {
	at := a.Key + ".url"
	switch code := resp.StatusCode; {
	case strings.Contains(body, "HTTP request to an HTTPS server"):
		return &trouble{a.Name + " speaks https there, not http", "Set " + at + " to " + strings.Replace(a.shown(), "http://", "https://", 1) + "."}
	case code == http.StatusUnauthorized && strings.Contains(body, "no org id"):
		return &trouble{a.Name + ` wants a tenant: it answers "no org id"`, "Set X-Scope-OrgID under " + a.Key + ".http_client.http_headers."}
	case code == http.StatusUnauthorized, code == http.StatusForbidden:
		return &trouble{fmt.Sprintf("%s refuses access (%d)", a.Name, code), "Set " + a.Key + ".http_client: basic_auth or authorization, with the password in a file."}
	case code >= 300 && code < 400:
		return &trouble{a.Name + "'s address leads to another one", "Write that one into " + at + ": " + location(resp) + "."}
	case code == http.StatusNotFound, code == http.StatusGone, code == http.StatusMethodNotAllowed:
		fix := "Check the port and the path in " + at + "."
		if to := a.prefix(ctx); to != "" {
			fix = "Set " + at + " to " + to + "."
		}
		return &trouble{fmt.Sprintf("%s isn't at %s (%d)", a.Name, a.shown(), code), fix}
	}

	return &trouble{fmt.Sprintf("%s answers %d at %s", a.Name, resp.StatusCode, a.shown()), "Look at its log."}
}

// prefix is where the server's own front page leads: behind a path prefix it says so.
func (a API) prefix(ctx context.Context) string {
	u, err := url.Parse(a.URL)
	if err != nil {
		return ""
	}

	u.Path = "/"
	u.RawQuery = ""
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return ""
	}

	resp, err := a.HTTP.Do(req)
	if err != nil {
		return ""
	}
	defer resp.Body.Close()

	to, err := resp.Location()
	if err != nil || to.Host != u.Host {
		return ""
	}

	path := strings.TrimRight(to.Path, "/")
	for _, page := range []string{"/classic/graph", "/graph", "/query"} { // the longer one first
		path = strings.TrimSuffix(path, page)
	}

	to.Path = path
	to.RawQuery = ""
	to.Fragment = ""

	if found := strings.TrimRight(to.String(), "/"); found != strings.TrimRight(a.URL, "/") {
		return found
	}

	return ""
}

func location(resp *http.Response) string {
	to, err := resp.Location()
	if err != nil {
		return "it doesn't say which"
	}
	to.User = nil
	to.RawQuery = ""
	return to.String()
}

// maxSkew is how far clocks may be apart. Beyond it the newest samples are missed, and
// times in a thread mislead.
const maxSkew = 10 * time.Second

// clock says whether this machine's clock agrees with another one.
func (f *findings) clock(with string, ahead time.Duration) {
	if ahead.Abs() <= maxSkew {
		return
	}

	how := "behind"
	if ahead < 0 {
		how = "ahead of"
	}

	f.add(Fault, fmt.Sprintf("This machine's clock is %s %s %s", say.Span(ahead.Abs().Round(time.Second)), how, with), "Let both machines take their time from NTP.", "timedatectl status", "chronyc tracking")
}
