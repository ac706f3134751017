package main

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// printMissingACLs prints the grants that `check` would, if Kafka's refusal has left a diagnosis without an answer.
func (a *app) printMissingACLs(ctx context.Context, cluster config.Cluster, diagnosis diagnose.Diagnosis) {
	isRefused := slices.ContainsFunc(diagnosis.BlindSpots, func(spot diagnose.BlindSpot) bool {
		return spot.Reading == string(diagnose.NeedAdmin) && spot.Status == diagnose.StatusForbidden
	})
	if !isRefused || diagnosis.Primary().Class != diagnose.Undecided {
		return
	}

	site, kafka, err := a.newSite(cluster, "")
	if err != nil {
		return // the diagnosis has connected with the same settings, and its step points to `check`
	}
	defer kafka.Close()

	site.Prometheus = preflight.API{}
	out := &render.Printer{Out: a.stderr, Width: render.WidthOf(a.stderr)}

	for _, result := range (preflight.Setup{Sites: []preflight.Site{site}, Now: a.now}).CheckClusters(ctx) {
		if result.State == preflight.Fault {
			out.Line("")
			printCheck(out, result)
		}
	}
}
