package config

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
)

// reloadConfig says what, besides SIGHUP, makes the server read its configuration again.
type reloadConfig struct {
	// HTTP turns on POST /-/reload.
	HTTP bool `yaml:"http"`
	// Watch reloads when one of the files has changed.
	Watch bool `yaml:"watch"`
}

// ListReloadedFiles names the files that a reload reads. The clients of Kafka and of HTTP read their secrets by themselves.
func (c Config) ListReloadedFiles() []string {
	files := slices.Concat(
		[]string{c.File, c.TeamsFile, c.StorePasswordFile, c.Slack.BotTokenFile, c.Slack.AppTokenFile, c.Slack.SigningSecretFile},
		c.Webhook.BearerTokenFiles, c.API.BearerTokenFiles,
	)

	entries, _ := os.ReadDir(c.PlaybooksDir) // the reload says why it can't be read
	for _, e := range entries {
		if !e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			files = append(files, filepath.Join(c.PlaybooksDir, e.Name()))
		}
	}

	return slices.DeleteFunc(files, func(name string) bool { return name == "" })
}

// ListRestartKeys names the keys whose values in another configuration only a restart applies.
func (c Config) ListRestartKeys(next Config) []string {
	c.Server = c.Server.Reloaded(next.Server)
	c.TeamsFile = next.TeamsFile
	c.PlaybooksDir = next.PlaybooksDir
	c.StorePasswordFile = next.StorePasswordFile
	c.Webhook = next.Webhook
	c.API = next.API
	c.Slack.BotTokenFile = next.Slack.BotTokenFile
	c.Slack.DefaultChannel = next.Slack.DefaultChannel

	if (c.Slack.AppToken == "") == (next.Slack.AppToken == "") && (c.Slack.SigningSecret == "") == (next.Slack.SigningSecret == "") {
		c.Slack.AppTokenFile = next.Slack.AppTokenFile
		c.Slack.SigningSecretFile = next.Slack.SigningSecretFile
	}

	c.Clusters = slices.Clone(c.Clusters)
	for i, k := range c.Clusters {
		if from, err := next.Cluster(k.Name); err == nil {
			c.Clusters[i].Groups, c.Clusters[i].Topics, c.Clusters[i].Channels = from.Groups, from.Topics, from.Channels
			if k.Kafka.CommandConfig != "" { // the client reads that file for each connection
				c.Clusters[i].Kafka.SASL.Username = from.Kafka.SASL.Username
			}
		}
	}

	return listDifferingKeys("", reflect.ValueOf(c), reflect.ValueOf(next))
}

// listDifferingKeys compares two values by the fields that the file can set.
func listDifferingKeys(key string, a, b reflect.Value) (keys []string) {
	switch {
	case reflect.DeepEqual(a.Interface(), b.Interface()):
	case a.Kind() == reflect.Struct:
		for f := range a.Type().Fields() {
			if name, _, _ := strings.Cut(f.Tag.Get("yaml"), ","); f.IsExported() && name != "-" {
				keys = append(keys, listDifferingKeys(strings.Trim(key+"."+name, "."), a.FieldByIndex(f.Index), b.FieldByIndex(f.Index))...)
			}
		}
	case a.Kind() == reflect.Slice && a.Len() == b.Len() && a.Type().Elem().Kind() == reflect.Struct:
		for i := range a.Len() {
			keys = append(keys, listDifferingKeys(fmt.Sprintf("%s[%d]", key, i), a.Index(i), b.Index(i))...)
		}
	default:
		keys = append(keys, key)
	}

	return keys
}
