package slack

import (
	"bytes"
	"context"
	"errors"
	"net/http"

	slackapi "github.com/slack-go/slack"
)

// Upload is a file for a thread.
type Upload struct {
	Name string
	Body []byte
}

const methodUpload = "files.completeUploadExternal"

// Upload puts files into a thread, as one message. ErrAuth may also mean that the app has
// no right to: it was installed from an older manifest.
func (s *Sender) Upload(ctx context.Context, channel, thread string, files []Upload) error {
	return s.call(ctx, methodUpload, "uploading files to Slack", func() error {
		var sent []slackapi.FileSummary
		for _, f := range files {
			to, err := s.api.get().GetUploadURLExternalContext(ctx, slackapi.GetUploadURLExternalParameters{FileName: f.Name, FileSize: len(f.Body)})
			if err != nil {
				return err
			}

			if err := s.postFile(ctx, to.UploadURL, f.Body); err != nil {
				return err
			}

			sent = append(sent, slackapi.FileSummary{ID: to.FileID, Title: f.Name})
		}

		_, err := s.api.get().CompleteUploadExternalContext(ctx, slackapi.CompleteUploadExternalParameters{Files: sent, Channel: channel, ThreadTimestamp: thread})
		return err
	})
}

// postFile sends the bytes as they are, which needs no token. slack-go's form ends with two closing boundaries.
func (s *Sender) postFile(ctx context.Context, to string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil || (req.URL.Scheme != "https" && req.URL.Host != s.ownHost) {
		return errors.New("the address for the file is no https URL")
	}

	req.Header.Set("Content-Type", "application/octet-stream")
	resp, err := s.uploads.Do(req)
	if err != nil {
		return err
	}

	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return slackapi.StatusCodeError{Code: resp.StatusCode, Status: resp.Status}
	}

	return nil
}
