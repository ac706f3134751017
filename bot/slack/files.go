package slack

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// File is attached to a message.
type File struct {
	Name string `json:"name"`
	URL  string `json:"url"`
	Size int64  `json:"size"`
}

// Attached is what came with a mention: its files, and the messages that it forwards.
type Attached struct {
	Files []File `json:"files"`
	// Forwarded is the text of those messages. It is somebody else's, so it is only read as a log, and never stored.
	Forwarded string `json:"-"`
}

// sharedFile is a file as Slack describes it. One that is kept elsewhere, or hidden from the bot, has no address.
type sharedFile struct {
	Name string
	URL  string `json:"url_private_download"`
	Size int64
}

func listFiles(shared []sharedFile) []File {
	var files []File
	for _, f := range shared[:min(len(shared), maxFiles)] {
		files = append(files, File{Name: clip(sanitize(f.Name), 120), URL: f.URL, Size: f.Size})
	}
	return files
}

// decodeAttached returns the files and forwards of a mention, nil without any.
func decodeAttached(files, attachments json.RawMessage, botUser string) *Attached {
	// A field of an unexpected type stays empty, and must not cost the mention.
	var message sharedMessage
	_ = json.Unmarshal(files, &message.Files)
	_ = json.Unmarshal(attachments, &message.Attachments)

	message.Attachments = listForwards(message.Attachments)
	if len(message.Files)+len(message.Attachments) == 0 {
		return nil
	}

	message = message.withoutOwnWords(botUser)
	return &Attached{Files: gatherFiles(message), Forwarded: clip(gatherText(message), maxShortcutText)}
}

// Files fetches what is attached to messages. The token goes to Slack's own hosts and
// nowhere else, whatever a message says.
type Files struct {
	client *http.Client
	cfg    *Config
	host   string
}

// fileWait bounds the fetching of one file.
const fileWait = time.Minute

// NewFiles makes one; it fetches nothing yet.
func NewFiles(cfg Config) *Files {
	client := cfg.httpClient()
	client.Timeout = fileWait
	return &Files{client: client, cfg: &cfg, host: ownHost(cfg)}
}

// ownHost is what stands in for Slack, "" for Slack itself.
func ownHost(cfg Config) string {
	u, err := url.Parse(cfg.APIURL)
	if err != nil {
		return ""
	}
	return u.Host
}

// ErrFile says that Slack doesn't give a file to the bot.
var ErrFile = errors.New("slack: the file may not be read")

// fileHosts serve Slack's files. Enterprise Grid redirects to the origin, which needs the token again.
var fileHosts = []string{"files.slack.com", "files-origin.slack.com", "files.slack-gov.com", "files-origin.slack-gov.com"}

const (
	maxFileRedirects = 3
	fetchingFile     = "fetching a file from Slack"
)

// Fetch opens a file; the caller bounds and closes it.
func (f *Files) Fetch(ctx context.Context, file File) (io.ReadCloser, error) {
	address := file.URL
	for range maxFileRedirects + 1 {
		resp, err := f.get(ctx, address)
		if err != nil {
			return nil, err
		}

		// Without the right to read it, Slack sends a page to log in, or leads there.
		isPage := strings.HasPrefix(resp.Header.Get("Content-Type"), "text/html")
		if resp.StatusCode == http.StatusOK && !isPage {
			return resp.Body, nil
		}

		_ = resp.Body.Close()

		next, err := resp.Location()
		if isRedirect := resp.StatusCode/100 == 3; !isRedirect || err != nil {
			return nil, fmt.Errorf("%s: status %d: %w", fetchingFile, resp.StatusCode, ErrFile)
		}

		if strings.HasPrefix(address, "https:") && next.Scheme != "https" {
			return nil, fmt.Errorf("%s: it is redirected to an address without TLS: %w", fetchingFile, ErrFile)
		}

		address = next.String()
	}

	return nil, fmt.Errorf("%s: it is redirected more than %d times: %w", fetchingFile, maxFileRedirects, ErrFile)
}

// get sends one request with the token, if the address is Slack's. It follows no redirect.
func (f *Files) get(ctx context.Context, address string) (*http.Response, error) {
	if !leadsTo(address, f.host, fileHosts...) {
		return nil, fmt.Errorf("%s: its address isn't one of Slack's file hosts: %w", fetchingFile, ErrFile)
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, fmt.Errorf("%s: its address is no URL: %w", fetchingFile, ErrFile)
	}

	req.Header.Set("Authorization", "Bearer "+f.cfg.Secrets().BotToken.Reveal())

	resp, err := f.client.Do(req)
	if err != nil {
		return nil, classifyNetwork(fetchingFile, err)
	}

	return resp, nil
}

// leadsTo says that an address is one of Slack's hosts, or what stands in for Slack. An api_url at
// slack.com or slack-gov.com admits the hosts of that domain.
func leadsTo(to, own string, hosts ...string) bool {
	u, err := url.Parse(to)
	if err != nil || u.User != nil {
		return false
	}

	if own != "" && u.Host == own {
		return true
	}

	_, domain, _ := strings.Cut(u.Host, ".")
	return u.Scheme == "https" && slices.Contains(hosts, u.Host) && (own == "" || own == domain)
}
