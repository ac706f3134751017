package alertmanager

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"
)

// Decode reads one webhook. Errors are a *ShapeError, or what the reader
// returned (for example *http.MaxBytesError). Only alerts and their labels are required, so that a webhook can be
// written by hand.
func Decode(r io.Reader, b Bounds) (Delivery, error) {
	decoder := webhookDecoder{stream: json.NewDecoder(r), bounds: b}
	if err := decoder.readWebhook(); err != nil {
		return Delivery{}, decoder.explainSyntaxError(err)
	}

	if err := decoder.validate(); err != nil {
		return Delivery{}, err
	}

	decoder.inheritStatus()
	decoder.delivery.Grafana = decoder.version == grafanaVersion
	return decoder.delivery, nil
}

// grafanaVersion is what Grafana Alerting calls the same shape.
const grafanaVersion = "1"

// webhookDecoder reads a webhook field by field, so that it never holds more members than the bounds allow.
type webhookDecoder struct {
	stream   *json.Decoder
	bounds   Bounds
	delivery Delivery
	version  string
	status   string
	// withoutStatus lists the kept alerts that take the webhook's status, which may stand after them.
	withoutStatus []int
}

// readWebhook reads the body, which has to be exactly one JSON object.
func (d *webhookDecoder) readWebhook() error {
	if err := d.expectDelim('{', "the body is not a JSON object"); err != nil {
		return err
	}

	for d.stream.More() {
		token, err := d.stream.Token()
		if err != nil {
			return err
		}

		if err := d.readField(token.(string)); err != nil {
			return err
		}
	}

	if _, err := d.stream.Token(); err != nil { // the closing brace
		return err
	}
	if _, err := d.stream.Token(); !errors.Is(err, io.EOF) {
		return &ShapeError{"there is more after the JSON object"}
	}

	return nil
}

func (d *webhookDecoder) readField(name string) error {
	switch name {
	case "version":
		return d.readText(name, &d.version, 16)
	case "status":
		return d.readStatus()
	case "receiver":
		return d.readText(name, &d.delivery.Receiver, 256)
	case "groupKey":
		return d.readText(name, &d.delivery.GroupKey, 4096)
	case "notification_reason":
		return d.readText(name, &d.delivery.Reason, 64)
	case "externalURL":
		return d.readText(name, &d.delivery.ExternalURL, 2048)
	case "truncatedAlerts":
		return d.readValue(name, "a number", &d.delivery.Truncated)
	case "alerts":
		return d.readAlerts()
	default:
		return d.skipValue()
	}
}

// readStatus passes over a status that is no string, since alerts with their own don't need it.
func (d *webhookDecoder) readStatus() error {
	err := d.stream.Decode(&d.status)
	if _, isOtherType := errors.AsType[*json.UnmarshalTypeError](err); isOtherType {
		return nil
	}
	return err
}

// inheritStatus ends the alerts without a status if the whole webhook is resolved.
func (d *webhookDecoder) inheritStatus() {
	for _, index := range d.withoutStatus {
		d.delivery.Alerts[index].Firing = d.status != "resolved"
	}
}

func (d *webhookDecoder) readAlerts() error {
	if err := d.expectDelim('[', `field "alerts" is not a list`); err != nil {
		return err
	}

	for index := 0; d.stream.More(); index++ {
		var wire wireAlert
		if err := d.stream.Decode(&wire); err != nil {
			return d.explainMemberError(index, err)
		}

		if err := d.addMember(index, wire); err != nil {
			return err
		}
	}

	_, err := d.stream.Token() // the closing bracket
	return err
}

// addMember checks a member of the webhook and keeps it. Beyond the bound, it only counts it.
func (d *webhookDecoder) addMember(index int, wire wireAlert) error {
	inheritsStatus := wire.Status == ""
	if inheritsStatus {
		wire.Status = "firing"
	}

	if wire.Status != "firing" && wire.Status != "resolved" {
		return &ShapeError{fmt.Sprintf("alerts[%d].status is neither firing nor resolved", index)}
	}
	if len(wire.Labels) == 0 {
		return &ShapeError{fmt.Sprintf("alerts[%d] has no labels", index)}
	}

	firing := wire.Status == "firing"
	switch {
	case len(d.delivery.Alerts) < d.bounds.Members:
		if inheritsStatus {
			d.withoutStatus = append(d.withoutStatus, len(d.delivery.Alerts))
		}
		d.delivery.Alerts = append(d.delivery.Alerts, d.bounds.cutAlert(wire, &d.delivery.Cut))
	case firing:
		d.delivery.Cut.MembersFiring++
	default:
		d.delivery.Cut.MembersResolved++
	}

	return nil
}

// validate checks what can be checked only once all fields are read.
func (d *webhookDecoder) validate() error {
	switch {
	case d.version != "" && d.version != "4" && d.version != grafanaVersion:
		return &ShapeError{fmt.Sprintf(`field "version" is %q, not "4" (or Grafana's "1")`, d.version)}
	case len(d.delivery.Alerts) == 0:
		return &ShapeError{`field "alerts" is missing or empty`}
	case d.delivery.Truncated < 0:
		return &ShapeError{`field "truncatedAlerts" is negative`}
	}

	return nil
}

// wireAlert is a member as it is sent.
type wireAlert struct {
	Status       string    `json:"status"`
	Labels       wirePairs `json:"labels"`
	Annotations  wirePairs `json:"annotations"`
	StartsAt     time.Time `json:"startsAt"`
	EndsAt       time.Time `json:"endsAt"`
	GeneratorURL string    `json:"generatorURL"`
	Fingerprint  string    `json:"fingerprint"`
}
