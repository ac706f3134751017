package main

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// version is set by `make build`; empty = what the build information says.
var version string

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print version and revision",
		Args:  noArgs(""),
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(c.OutOrStdout(), versionLine())
			return err
		},
	}
}

// addVersionFlags lets --version print what the command version prints, after any command too.
func addVersionFlags(root *cobra.Command) {
	root.Version = versionLine()
	root.SetVersionTemplate("{{.Version}}\n")
	root.Flags().BoolP("version", "v", false, "print version and revision")
	addHiddenVersionFlags(root)
}

func addHiddenVersionFlags(parent *cobra.Command) {
	for _, c := range parent.Commands() {
		// There `--version 3.9` is a slip for --kafka-version, and must not pass a pipeline with exit code 0.
		if c.Flags().Lookup("kafka-version") != nil {
			continue
		}

		c.Version = parent.Version
		c.Flags().Bool("version", false, "")
		c.Flags().Lookup("version").Hidden = true
		addHiddenVersionFlags(c)
	}
}

// versionLine names the build: module version, revision, whether the tree had
// changes, the Go release and the evidence schema it writes.
func versionLine() string {
	revision := "unknown"
	dirty := ""
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			switch {
			case s.Key == "vcs.revision":
				revision = s.Value[:min(12, len(s.Value))]
			case s.Key == "vcs.modified" && s.Value == "true":
				dirty = ", with changes"
			}
		}
	}

	return fmt.Sprintf("kafka-oncall %s (revision %s%s, %s, evidence schema %d)", buildName(), revision, dirty, runtime.Version(), diagnose.SchemaVersion)
}

// buildName is the version alone.
func buildName() string {
	if info, ok := debug.ReadBuildInfo(); ok && version == "" && info.Main.Version != "" {
		return info.Main.Version
	}
	return cmp.Or(version, "(devel)")
}
