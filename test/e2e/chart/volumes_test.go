//go:build kubernetes

package chart

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

type volume struct {
	Name                  string
	PersistentVolumeClaim *struct{ ClaimName string }
	Projected             *struct{ Sources []source }
}

type source struct{ ConfigMap, Secret *projection }

type projection struct {
	Name     string
	Optional bool
	Items    []struct{ Key, Path string }
}

// syncVolumes brings a pod's volumes up to date, and returns bubblewrap's flag and folder for each.
func (n *node) syncVolumes(p pod, podDir string) (map[string][]string, error) {
	mounts := map[string][]string{}
	for _, v := range p.Spec.Volumes {
		flag, dir := "--bind", filepath.Join(podDir, v.Name)
		var err error
		switch {
		case v.PersistentVolumeClaim != nil:
			dir, err = n.bindClaim(p.Metadata.Namespace, v.PersistentVolumeClaim.ClaimName)
		case v.Projected != nil:
			flag, err = "--ro-bind", n.projectSources(p.Metadata.Namespace, v.Projected.Sources, dir)
		}
		if err := errors.Join(err, os.MkdirAll(dir, 0o755)); err != nil {
			return nil, err
		}
		mounts[v.Name] = []string{flag, dir}
	}
	return mounts, nil
}

// bindClaim names the folder by the claim's UID, so that the data is lost with the claim.
func (n *node) bindClaim(namespace, name string) (string, error) {
	var claim struct {
		Metadata metadata
		Status   struct{ Phase string }
	}
	path := "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims/" + name
	err := n.call(http.MethodGet, path, "", &claim)
	if err == nil && claim.Status.Phase != "Bound" {
		err = n.call(http.MethodPatch, path+"/status", `{"status": {"phase": "Bound"}}`, nil)
	}
	return filepath.Join(n.dir, claim.Metadata.UID), err
}

func (n *node) projectSources(namespace string, sources []source, dir string) error {
	files := map[string][]byte{}
	for _, s := range sources {
		from, data, err := n.readSource(namespace, s)
		if err != nil && !from.Optional {
			return err
		}
		if len(from.Items) == 0 {
			maps.Copy(files, data)
		}
		for _, item := range from.Items {
			files[item.Path] = data[item.Key]
		}
	}
	return swapFiles(dir, files)
}

func (n *node) readSource(namespace string, s source) (*projection, map[string][]byte, error) {
	if s.Secret != nil {
		var secret struct{ Data map[string][]byte }
		err := n.get(namespace, "secrets/"+s.Secret.Name, &secret)
		return s.Secret, secret.Data, err
	}
	var configMap struct{ Data map[string]string }
	err := n.get(namespace, "configmaps/"+s.ConfigMap.Name, &configMap)
	data := map[string][]byte{}
	for key, text := range configMap.Data {
		data[key] = []byte(text)
	}
	return s.ConfigMap, data, err
}

// swapFiles replaces all files at once by turning the link ..data, as the kubelet does.
func swapFiles(dir string, files map[string][]byte) error {
	version, link := fmt.Sprintf("..%x", sha256.Sum256(fmt.Append(nil, files))), filepath.Join(dir, "..data")
	if current, _ := os.Readlink(link); current == version {
		return nil
	}
	err := os.MkdirAll(filepath.Join(dir, version), 0o755)
	for name, data := range files {
		file := filepath.Join(dir, version, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, data, 0o640))
	}
	err = errors.Join(err, os.Symlink(version, link+"_tmp"), os.Rename(link+"_tmp", link))
	for name := range files {
		top, _, _ := strings.Cut(name, "/")
		os.Symlink("..data/"+top, filepath.Join(dir, top)) // most are there already
	}
	entries, _ := filepath.Glob(dir + "/*")
	for _, entry := range entries {
		if _, dangling := os.Stat(entry); dangling != nil {
			err = errors.Join(err, os.Remove(entry))
		}
	}
	return err
}
