//go:build kubernetes

package chart

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// cluster is a real control plane on loopback.
type cluster struct {
	url, token, kubeconfig string
	client                 *http.Client
}

func startCluster(t *testing.T) *cluster {
	dir := t.TempDir()
	etcd, peer, port := "http://127.0.0.1:"+findFreePort(t), "http://127.0.0.1:"+findFreePort(t), findFreePort(t)
	c := &cluster{
		url: "https://127.0.0.1:" + port, token: rand.Text(), kubeconfig: filepath.Join(dir, "kubeconfig"),
		client: &http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}},
	}
	writeFile(t, filepath.Join(dir, "tokens"), c.token+",admin,admin,system:masters\n")
	writeFile(t, c.kubeconfig, fmt.Sprintf(`---
{apiVersion: v1, kind: Config, current-context: test,
clusters: [{name: test, cluster: {server: %q, certificate-authority: apiserver.crt}}], users: [{name: admin, user: {token: %q}}],
contexts: [{name: test, context: {cluster: test, user: admin}}]}`, c.url, c.token))
	startServer(t, dir, "etcd", "--data-dir=etcd --listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls="+peer,
		"--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	startServer(t, dir, "kube-apiserver", "--etcd-servers="+etcd, "--secure-port="+port,
		"--bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.0.0.0/24",
		"--cert-dir=. --token-auth-file=tokens --authorization-mode=RBAC --kubelet-preferred-address-types=InternalIP",
		"--service-account-issuer=test --service-account-key-file=apiserver.key --service-account-signing-key-file=apiserver.key",
		// The node then gets kubectl's WebSocket, and needs no SPDY.
		"--feature-gates=TranslateStreamCloseWebsocketRequests=false")
	waitFor(t, "kube-apiserver", func() bool { return c.call(http.MethodGet, "/readyz", "", nil) == nil })
	startServer(t, dir, "kube-controller-manager", "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false",
		"--controllers=deployment,replicaset,job,garbagecollector,serviceaccount,pvc-protection,disruption")
	return c
}

// startServer splits its flags at spaces.
func startServer(t *testing.T, dir, program string, flags ...string) {
	var log bytes.Buffer
	cmd := exec.Command(program, strings.Fields(strings.Join(flags, " "))...)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = dir, &log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		if cmd.Wait(); cmd.ProcessState.Exited() {
			t.Errorf("%s ended early:\n%s", program, &log)
		}
	})
}

func (c *cluster) call(method, path, body string, answer any) error {
	req, err := http.NewRequest(method, c.url+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	if method == http.MethodPatch {
		req.Header.Set("Content-Type", "application/merge-patch+json")
	}
	resp, err := c.client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s", method, path, text)
	}
	if err != nil || answer == nil {
		return err
	}
	return json.Unmarshal(text, answer)
}

func (c *cluster) get(namespace, resource string, answer any) error {
	return c.call(http.MethodGet, "/api/v1/namespaces/"+namespace+"/"+resource, "", answer)
}

func findFreePort(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer l.Close()
	return fmt.Sprint(l.Addr().(*net.TCPAddr).Port)
}

func waitFor(t *testing.T, what string, done func() bool) {
	t.Helper()
	for ticks, deadline := time.Tick(300*time.Millisecond), time.After(3*time.Minute); !done(); {
		select {
		case <-ticks:
		case <-deadline:
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func writeFile(t *testing.T, file, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, []byte(text), 0o600))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
