package lab

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// worker is the REST address of a distributed Connect worker.
type worker string

// connectJava has Connect with Kafka's file and mirror connectors on its class path, and lacks the main class.
func (c *Cluster) connectJava(ctx context.Context) (Program, error) {
	deps, err := c.buildOnce(ctx, "pom.xml", static("connect-pom.xml"), func(dir string) error { return copyDependencies(ctx, dir) })
	return Program{Path: "java", Args: slices.Concat(javaFlags, c.logging(), []string{"-Xmx384m", "-cp", jars{dir: deps}.classPath()})}, err
}

// workerProgram configures a worker.
func (c *Cluster) workerProgram(ctx context.Context, name string, w worker) (Program, error) {
	info := c.Info()
	java, err := c.connectJava(ctx)
	if err != nil {
		return Program{}, err
	}
	properties, err := render("connect.properties.tmpl", struct{ Name, Bootstrap, URL string }{name, info.Bootstrap, string(w)})
	if err != nil {
		return Program{}, err
	}
	file := filepath.Join(info.Dir, name+".properties")
	if err := os.WriteFile(file, properties, 0o644); err != nil {
		return Program{}, fmt.Errorf("configuring Connect: %w", err)
	}
	return java.With("org.apache.kafka.connect.cli.ConnectDistributed", file), nil
}

// startWorker runs a worker.
func (c *Cluster) startWorker(ctx context.Context, name string, w worker) (stop func(context.Context) error, err error) {
	program, err := c.workerProgram(ctx, name, w)
	if err != nil {
		return nil, err
	}
	proc, stdin, err := c.StartProgram(name, program)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) error {
		return errors.Join(stdin.Close(), proc.stop(ctx, syscall.SIGTERM, 20*time.Second), c.forget(name))
	}, nil
}

// create adds a connector as soon as the worker takes it.
func (w worker) create(ctx context.Context, connector string, config map[string]string) error {
	body, err := json.Marshal(config)
	if err != nil {
		return err
	}
	return w.repeat(ctx, http.MethodPut, url.PathEscape(connector)+"/config", body, func([]byte) bool { return true })
}

// waitTasks waits until n tasks of a connector are in a state.
func (w worker) waitTasks(ctx context.Context, connector string, n int, state string) error {
	type task struct{ State string }
	return w.repeat(ctx, http.MethodGet, url.PathEscape(connector)+"/status", nil, func(answer []byte) bool {
		var status struct{ Tasks []task }
		return json.Unmarshal(answer, &status) == nil && slices.Equal(status.Tasks, slices.Repeat([]task{{state}}, n))
	})
}

// repeat sends a request until its answer is accepted: a worker refuses while it starts or rebalances.
func (w worker) repeat(ctx context.Context, method, path string, body []byte, accept func([]byte) bool) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	var answer []byte
	err := poll(ctx, time.Second, "Connect's "+path, func(ctx context.Context) (bool, error) {
		req, err := http.NewRequestWithContext(ctx, method, string(w)+"/connectors/"+path, bytes.NewReader(body))
		if err != nil {
			return false, err
		}
		req.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return false, nil //nolint:nilerr // it doesn't listen yet
		}
		defer resp.Body.Close()
		answer, err = io.ReadAll(resp.Body)
		return resp.StatusCode < http.StatusMultipleChoices && accept(answer), err
	})
	if err != nil {
		return fmt.Errorf("%w; its last answer: %.600s", err, answer)
	}
	return nil
}
