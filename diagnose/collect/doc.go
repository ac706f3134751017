// Package collect reads the world into an Evidence. It is the shell around
// package diagnose, and only cmd knows it.
//
//	k, err := collect.NewKafka(cfg.Kafka, log)            // reads only, by construction
//	p, err := prom.New(cfg.Prometheus, log)  // may be nil
//	w, err := collect.NewWatcher(watch.Config{Cluster: name}, k, log)
//	r := collect.NewRunner(collect.RunnerConfig{Cluster: name, Kafka: k, Prometheus: p, Watcher: w}, log)
//	e := r.Collect(ctx, diagnose.Request{Target: t})      // never fails
//
// One time budget is shared out. A source that is slow, refuses or breaks costs
// its own section only, and the section's Reading says what happened: a safe
// text without addresses, and a hint about the missing ACL or exporter rule.
//
// This package decides what a question needs, and puts the evidence together: see runner.go and collection.go.
// The reading is done by the packages below it. Those for Kafka import only the ones before them:
//
//   - readkafka: a client that can only read, and how a read went
//   - cluster: brokers, topics and leaders
//   - sweep: all groups in a handful of requests per broker
//   - offsetstopic: the offsets topic, newest first
//   - probe: settings, disks, controllers, and why a group is late
//   - watch: the last hour
//
// Prometheus, Loki and Connect have a package each.
package collect
