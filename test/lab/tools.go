package lab

import (
	"archive/zip"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// toolScripts names the script of Kafka's distribution for each main class. Packages are
// left out because the tools moved from Scala to Java one by one.
var toolScripts = map[string]string{
	"AclCommand":                "kafka-acls.sh",
	"BrokerApiVersionsCommand":  "kafka-broker-api-versions.sh",
	"ConfigCommand":             "kafka-configs.sh",
	"ConsoleConsumer":           "kafka-console-consumer.sh",
	"ConsoleShareConsumer":      "kafka-console-share-consumer.sh",
	"ConsumerGroupCommand":      "kafka-consumer-groups.sh",
	"FeatureCommand":            "kafka-features.sh",
	"LogDirsCommand":            "kafka-log-dirs.sh",
	"MetadataQuorumCommand":     "kafka-metadata-quorum.sh",
	"ReassignPartitionsCommand": "kafka-reassign-partitions.sh",
	"ShareGroupCommand":         "kafka-share-groups.sh",
	"StreamsGroupCommand":       "kafka-streams-groups.sh",
	"TopicCommand":              "kafka-topics.sh",
	"TransactionsCommand":       "kafka-transactions.sh",
}

// Tools are the command-line tools of one Kafka version.
type Tools struct {
	// Dir holds kafka-topics.sh and the others that the version has; put it on PATH.
	Dir string
}

// InstallTools writes the scripts of o.Version below o.Dir, fetching its jars into o.Cache
// if needed. They work against a cluster of any version.
func InstallTools(ctx context.Context, o Options) (Tools, error) {
	o, err := o.withDefaults()
	if err != nil {
		return Tools{}, err
	}
	j, err := fetchJars(ctx, o)
	if err != nil {
		return Tools{}, err
	}
	classes, err := j.findToolClasses()
	if err != nil {
		return Tools{}, err
	}
	dir := filepath.Join(o.Dir, "tools-"+o.Version)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return Tools{}, fmt.Errorf("making the tools folder: %w", err)
	}
	for script, class := range classes {
		words := slices.Concat([]string{"java", "-Xmx256m"}, javaFlags, []string{"-cp", j.classPath(), class})
		for i, w := range words {
			words[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
		text := "#!/bin/sh\nexec " + strings.Join(words, " ") + " \"$@\"\n"
		if err := os.WriteFile(filepath.Join(dir, script), []byte(text), 0o755); err != nil {
			return Tools{}, fmt.Errorf("writing %s: %w", script, err)
		}
	}
	return Tools{Dir: dir}, nil
}

// Command prepares a line as if pasted into bash, with the tools on PATH and env
// (NAME=value) set. A pipeline fails if any part of it does.
func (t Tools) Command(ctx context.Context, line string, env ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-o", "pipefail", "-c", line)
	cmd.Env = slices.Concat(os.Environ(), env, []string{"PATH=" + t.Dir + string(os.PathListSeparator) + os.Getenv("PATH")})
	return cmd
}

// findToolClasses returns the main class of each script that the jars hold.
func (j jars) findToolClasses() (map[string]string, error) {
	files, err := filepath.Glob(filepath.Join(j.dir, "lib", "kafka*.jar"))
	if err != nil {
		return nil, fmt.Errorf("listing the jars: %w", err)
	}
	classes := map[string]string{}
	for _, file := range files {
		jar, err := zip.OpenReader(file)
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", file, err)
		}
		for _, entry := range jar.File {
			name := strings.TrimSuffix(entry.Name, ".class")
			// kafka-tools sorts before kafka_2.13, which keeps deprecated forwarders.
			if script, ok := toolScripts[path.Base(name)]; ok && classes[script] == "" {
				classes[script] = strings.ReplaceAll(name, "/", ".")
			}
		}
		_ = jar.Close()
	}
	return classes, nil
}
