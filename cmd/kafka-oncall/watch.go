package main

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Bounds of the pause between two checks of --watch.
const (
	shortestPause = 10 * time.Second
	longestPause  = time.Minute
)

// keepChecking looks once, and goes on for the given span, at the pace that the
// diagnosis asks for. It prints the first verdict and every change of class,
// confidence, urgency or subject, and returns the last one. Ctrl-C ends it early with
// what is known by then.
func keepChecking(ctx context.Context, length time.Duration, check func() (diagnose.Diagnosis, error), write func(diagnose.Diagnosis) error) (diagnose.Diagnosis, error) {
	end := time.Now().Add(length)
	d, err := check()
	if err != nil {
		return d, err
	}

	if err := write(d); err != nil {
		return d, err
	}

	for {
		left := time.Until(end)
		if left <= 0 {
			return d, nil
		}

		pause := min(max(time.Duration(d.NextCheckSeconds)*time.Second, shortestPause), longestPause)
		if left-pause < shortestPause {
			pause = left // the last check is at the end
		}

		select {
		case <-ctx.Done():
			return d, nil
		case <-time.After(pause):
		}

		next, err := check()
		if ctx.Err() != nil {
			return d, nil
		}

		if err != nil {
			return d, err
		}

		if changed(d, next) {
			if err := write(next); err != nil {
				return next, err
			}
		}

		d = next
	}
}

func changed(a, b diagnose.Diagnosis) bool {
	x := a.Primary()
	y := b.Primary()
	isSameCause := x.Class == y.Class && x.Subject == y.Subject

	return !isSameCause || x.Confidence != y.Confidence || x.Urgency != y.Urgency
}
