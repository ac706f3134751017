//go:build kubernetes

package chart

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"
)

type metadata struct{ Name, Namespace, UID, DeletionTimestamp string }

type pod struct {
	Metadata metadata
	Spec     struct {
		NodeName, RestartPolicy, ServiceAccountName string
		SecurityContext                             struct{ RunAsUser int }
		Volumes                                     []volume
		Containers                                  []struct {
			Image          string
			Args           []string
			Env            []struct{ Name, Value string }
			VolumeMounts   []struct{ Name, MountPath string }
			ReadinessProbe *struct{ HTTPGet struct{ Path string } }
			Stdin          bool
		}
	}
}

// node stands in for the scheduler and the kubelet, which needs a container runtime.
type node struct {
	*cluster
	t   *testing.T
	dir string
	// images has the program of each image.
	images map[string]string

	mu         sync.Mutex
	containers map[string]*container // by the pod's UID
}

func startNode(t *testing.T, c *cluster, images map[string]string) *node {
	n := &node{cluster: c, t: t, dir: t.TempDir(), images: images, containers: map[string]*container{}}
	server := httptest.NewTLSServer(n.newKubeletHandler())
	must(t, c.call(http.MethodPost, "/api/v1/nodes", fmt.Sprintf(`{"metadata": {"name": "node"}, "status": {
"addresses": [{"type": "InternalIP", "address": "127.0.0.1"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": %d}}}}`,
		server.Listener.Addr().(*net.TCPAddr).Port), nil))
	var loop sync.WaitGroup
	loop.Go(func() {
		for ticks := time.Tick(400 * time.Millisecond); t.Context().Err() == nil; <-ticks {
			n.syncPods()
		}
	})
	t.Cleanup(func() {
		loop.Wait()
		for _, c := range n.containers {
			c.signal(syscall.SIGKILL)
			<-c.done
		}
		server.Close()
	})
	return n
}

func (n *node) syncPods() {
	var pods struct{ Items []pod }
	if err := n.call(http.MethodGet, "/api/v1/pods", "", &pods); err != nil {
		n.t.Log(err)
	}
	for _, p := range pods.Items {
		if err := n.syncPod(p); err != nil {
			n.t.Logf("pod %s: %v", p.Metadata.Name, err)
		}
	}
}

func (n *node) getContainer(p pod) *container {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.containers[p.Metadata.UID]
}

func (n *node) syncPod(p pod) error {
	path := "/api/v1/namespaces/" + p.Metadata.Namespace + "/pods/" + p.Metadata.Name
	c := n.getContainer(p)
	switch {
	case p.Metadata.DeletionTimestamp != "" && (c == nil || c.hasEnded()):
		return n.call(http.MethodDelete, path+"?gracePeriodSeconds=0", "", nil)
	case p.Metadata.DeletionTimestamp != "":
		c.terminate.Do(func() { c.signal(syscall.SIGTERM) })
		return nil
	case p.Spec.NodeName == "":
		return n.call(http.MethodPost, path+"/binding", fmt.Sprintf(`{"metadata": {"name": %q}, "target": {"name": "node"}}`, p.Metadata.Name), nil)
	case n.images[p.Spec.Containers[0].Image] == "":
		return nil // pending, as when a pull fails
	}
	dir := filepath.Join(n.dir, p.Metadata.UID)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	// A running pod keeps its files if their source is gone.
	mounts, err := n.syncVolumes(p, dir)
	if c == nil || c.hasEnded() && p.Spec.RestartPolicy == "Always" && time.Since(c.started) > 10*time.Second {
		if err != nil {
			return err
		}
		if c, err = startContainer(p, dir, n.images[p.Spec.Containers[0].Image], mounts, "127.0.0.1:"+findFreePort(n.t)); err != nil {
			return err
		}
		n.mu.Lock()
		n.containers[p.Metadata.UID] = c
		n.mu.Unlock()
	}
	if status := n.probeStatus(p, c); status != c.reported {
		if err := n.call(http.MethodPatch, path+"/status", status, nil); err != nil {
			return err
		}
		c.reported = status
	}
	return nil
}

func (n *node) probeStatus(p pod, c *container) string {
	phase, ready := "Running", "False"
	switch probe := p.Spec.Containers[0].ReadinessProbe; {
	case probe != nil:
		if resp, err := n.client.Get("http://" + c.address + probe.HTTPGet.Path); err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				ready = "True"
			}
		}
	case !c.hasEnded():
		ready = "True"
	case c.err == nil:
		phase = "Succeeded"
	default:
		phase = "Failed"
	}
	return fmt.Sprintf(`{"status": {"phase": %q, "conditions": [{"type": "Ready", "status": %q}]}}`, phase, ready)
}
