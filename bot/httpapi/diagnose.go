package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// serveDiagnosis answers POST /api/v1/diagnose.
func (a *api) serveDiagnosis(w http.ResponseWriter, r *http.Request) (any, error) {
	request, err := a.readQuestion(w, r)
	if err != nil {
		return nil, err
	}

	select {
	case a.diagnosisSlots <- struct{}{}:
		defer func() { <-a.diagnosisSlots }()
	default:
		w.Header().Set("Retry-After", strconv.Itoa(int(retryAfter.Seconds())))
		text := fmt.Sprintf("%d diagnoses are being made for others. Ask again in %.0f s.",
			MaxDiagnoses, retryAfter.Seconds())
		return nil, clientError{http.StatusTooManyRequests, text}
	}

	start := time.Now()
	timeout := a.server.Config().CheckTimeout

	// The HTTP server's write timeout may be shorter than a diagnosis. Not every writer has a deadline to move.
	_ = http.NewResponseController(w).SetWriteDeadline(start.Add(timeout + retryAfter))

	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()

	incidents, err := history.ReadUnclosed(ctx, a.server.Store)
	if err != nil {
		return nil, err
	}

	earlier := diagnose.Earlier{Groups: incident.RecallGroups(incidents, request.Target)}
	job := check.Job{Purpose: check.PurposeAPI, Request: request, Earlier: &earlier}
	evidence, diagnosis, err := a.server.Checks.Diagnose(ctx, job)
	if r.Context().Err() != nil {
		return nil, clientError{http.StatusServiceUnavailable, "Stopped before the answer was there. Ask again."}
	}

	a.server.Checks.RecordDiagnosis(job, start, diagnosis, err)

	switch {
	case err != nil:
		return nil, clientError{http.StatusBadGateway, check.ExplainFailure(err, timeout)}
	case evidence.Unread():
		reasons := strings.Join(playbooks.WhyUnread(evidence), ". ")
		return nil, clientError{http.StatusBadGateway, "Nothing could be read. " + reasons}
	case evidence.Mistyped():
		return nil, clientError{http.StatusNotFound, richtext.Clean(diagnosis.Primary().Summary, maxErrorText)}
	}

	return a.server.Config().Playbooks.ReportAnswer(wording.View{
		Target:        request.Target,
		Diagnosis:     &diagnosis,
		LastCheck:     a.server.Now(),
		OpenIncidents: a.server.Chat.ListOpenIncidents(r.Context(), incidents, request.Target, &diagnosis),
	}), nil
}

// readQuestion reads what a request asks to have diagnosed. One without a body asks about the whole cluster.
func (a *api) readQuestion(w http.ResponseWriter, r *http.Request) (diagnose.Request, error) {
	question, err := decodeQuestion(http.MaxBytesReader(w, r.Body, MaxBody))

	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		text := fmt.Sprintf("The question is larger than %d bytes.", tooLarge.Limit)
		return diagnose.Request{}, clientError{http.StatusRequestEntityTooLarge, text}
	case err != nil && !errors.Is(err, io.EOF):
		text := fmt.Sprintf(`The question can't be read: %v. Send for example {"group": "orders", "since": "30m"}.`, err)
		return diagnose.Request{}, clientError{http.StatusBadRequest, richtext.Clean(text, maxErrorText)}
	}

	request, err := a.checkQuestion(question)
	if err != nil {
		return request, err
	}

	return request, a.requireCluster(request.Target)
}

// decodeQuestion reads exactly one JSON object. The error is io.EOF for an empty body.
func decodeQuestion(body io.Reader) (diagnose.Question, error) {
	decoder := json.NewDecoder(body)
	decoder.DisallowUnknownFields()

	var question diagnose.Question
	if err := decoder.Decode(&question); err != nil {
		return question, err
	}

	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return question, errors.New("there is more after the JSON object")
	}

	return question, nil
}
