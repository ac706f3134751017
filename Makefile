# kafka-oncall. `make help` lists the verbs.
GO      ?= go
BIN     ?= bin/kafka-oncall
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
K8S     ?= $(CURDIR)/.klab/kubernetes
CHART    = deploy/helm/kafka-oncall
LDFLAGS  = -s -w -X main.version=$(VERSION)
LINT     = $(GO) tool -modfile=tools/golangci-lint/go.mod golangci-lint
# Our build tags are read from the source, so that a new one is checked too. UNTAGGED are
# the packages with files that a tag switches off.
TAGS     = $(shell grep -rh --include='*.go' '^//go:build' . | cut -d' ' -f2- | grep -oE '[a-z0-9_.]+' | grep -vxE 'linux|darwin|windows|unix|cgo|race|ignore' | sort -u | paste -sd, -)
UNTAGGED = $(sort $(dir $(shell grep -rlE --include='*.go' '^//go:build.*!' .)))
BENCHED  = $(sort $(dir $(shell grep -rl --include='*_test.go' '^func Benchmark' .)))

.PHONY: help build test test-long vet lint fmt update demo simulate e2e soak bench bench-smoke release image manifests chart-e2e rules fuzz clean

help: ## list the verbs
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## /{printf "%-12s %s\n",$$1,$$2}' $(MAKEFILE_LIST)

build: ## static binary in bin/
	CGO_ENABLED=0 $(GO) build -trimpath -ldflags '$(LDFLAGS)' -o $(BIN) ./cmd/kafka-oncall

test: ## go test ./... with the race detector
	$(GO) test -race -shuffle=on -timeout 1h ./...

test-long: ## go test ./... with the long simulations, the scores of the whole corpus and all generated inputs
	$(GO) test -tags long -timeout 1h ./...

vet: ## go vet, with all build tags
	$(GO) vet -tags $(TAGS) ./...
	$(GO) vet $(UNTAGGED)

lint: ## linters with all build tags, formatting, playbooks
	$(LINT) run --build-tags $(TAGS) ./...
	$(LINT) run $(UNTAGGED)
	$(LINT) fmt --diff ./...
	$(GO) run ./cmd/kafka-oncall playbooks lint

fmt: ## format the code
	$(LINT) fmt ./...

update: ## rewrite golden files; read the diff by eye
	$(GO) test -tags long ./test/corpus/synthetic -update
	$(GO) test -tags long -timeout 1h ./diagnose/offsets ./diagnose/rules ./playbooks ./bot ./bot/slack ./cmd/kafka-oncall ./diagnose/score ./test/lab -update

demo: ## the main job, with no Kafka, Prometheus or Slack
	$(GO) run ./cmd/kafka-oncall demo

simulate: ## score the bot on drawn consumer groups in fake time: SEEDS=1-10, or SEEDS=7 GROUP=search09; on fetch session caches: STORIES=1-200
ifdef STORIES
	cd cmd/kafka-oncall/service && $(GO) test -tags long -run '^TestSimulatorStories$$' -timeout 0 -stories '$(STORIES)' -evidence '$(abspath $(EVIDENCE))' $(if $(TRANSCRIPT),-transcript)
else
	cd cmd/kafka-oncall/service && $(GO) test -tags long -run '^TestSimulator$$' -timeout 0 -seeds '$(or $(SEEDS),1-10)' -group '$(GROUP)' -by '$(BY)' -responders=$(or $(RESPONDERS),true) -mishaps=$(or $(MISHAPS),false) -related=$(or $(RELATED),false) $(if $(TRANSCRIPT),-transcript)
endif

rules: ## check and test the Prometheus rules and Alertmanager's routes (needs promtool and amtool)
	promtool check rules deploy/prometheus/rules-brokers.yaml deploy/prometheus/rules-groups.yaml deploy/prometheus/rules-clients.yaml deploy/prometheus/rules-bot.yaml
	promtool test rules deploy/prometheus/rules-brokers.test.yaml deploy/prometheus/rules-groups.test.yaml deploy/prometheus/rules-clients.test.yaml deploy/prometheus/rules-bot.test.yaml deploy/prometheus/cache-slots.test.yaml
	amtool check-config deploy/alertmanager/receiver.yaml
	amtool config routes test --config.file=deploy/alertmanager/receiver.yaml --verify.receivers=kafka-oncall,default alertname=KafkaBrokerDown

e2e: ## real brokers, Prometheus, Alertmanager and PostgreSQL on loopback (Java 17, Maven, Debian's packages)
	$(GO) test -tags e2e -count=1 -parallel 4 -timeout 50m -v ./test/e2e/...

soak: ## every scenario on 4.4.0 and 3.9.2, three times each, 200 kills, 120 failing replicas, and 100,000 messages
	KAFKA_ONCALL_MESSAGES=100000 $(GO) test -count=1 -timeout 1h -run TestAnyMessage ./bot/slack
	KAFKA_ONCALL_SOAK=3 $(GO) test -tags e2e -count=1 -parallel 4 -timeout 4h -v ./test/e2e/...

bench: ## figures as ratios against a peer in the same run (needs what e2e needs)
	$(GO) test -run '^$$' -bench . -benchmem ./diagnose/rules
	$(GO) test -run '^$$' -bench . -benchtime 1x -timeout 3h ./test/bench

bench-smoke: ## each benchmark once at its smallest size, to show that it runs
	$(GO) test -short -vet=off -run '^$$' -bench . -benchtime 1x $(BENCHED)

fuzz: ## ten seconds of each fuzz target
	@for p in $$($(GO) list ./...); do for f in $$($(GO) test -list '^Fuzz' $$p 2>/dev/null | grep '^Fuzz'); do $(GO) test -run '^$$' -fuzz "^$$f$$" -fuzztime 10s $$p || exit 1; done; done

release: ## a release's files in dist/, publishing nothing (needs goreleaser and syft)
	goreleaser release --snapshot --clean

image: ## a container image from this source (needs a container engine)
	docker build --build-arg VERSION=$(VERSION) -t kafka-oncall:$(VERSION) .

manifests: ## the chart's copies of the alert rules, and deploy/kubernetes from the chart (needs helm)
	rm -f $(CHART)/rules/*.yaml
	cp $(filter-out %.test.yaml,$(wildcard deploy/prometheus/rules-*.yaml)) $(CHART)/rules/
	helm template kafka-oncall $(CHART) >deploy/kubernetes/kafka-oncall.yaml
	helm template kafka-oncall $(CHART) --set restore=true --show-only templates/restore.yaml >deploy/kubernetes/restore/pod.yaml

chart-e2e: ## install, upgrade and roll back the chart on kube-apiserver and etcd, on loopback (see docs/kubernetes.md)
	test -d $(K8S)/bin || micromamba create -y -q -p $(K8S) -c conda-forge kubernetes-server=1.34 kubernetes-client=1.34 etcd kubernetes-helm=4
	PATH="$(K8S)/bin:$$PATH" $(GO) test -tags kubernetes -count=1 -timeout 30m -v -run 'TestChart/$(RUN)' ./test/e2e/chart

clean: ## remove build output
	rm -rf bin dist
