package lab

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// Program is a command that runs beside the brokers.
type Program struct {
	Path string
	Args []string
	Env  []string // added to the environment
}

// With returns the program with further arguments.
func (p Program) With(args ...string) Program {
	p.Args = slices.Concat(p.Args, args)
	return p
}

// StartProgram starts p, which Down ends at the latest. Its standard error goes to NAME.log
// in Info().Dir; the caller closes its standard input.
func (c *Cluster) StartProgram(name string, p Program) (Proc, io.WriteCloser, error) {
	ch, err := start(launch{path: p.Path, args: p.Args, env: p.Env, out: filepath.Join(c.state.Dir, name+".log"), pipe: true})
	if err != nil {
		return Proc{}, nil, fmt.Errorf("%s: %w", name, err)
	}
	go func() {
		_, _ = io.Copy(io.Discard, ch.out)
		_ = ch.out.Close()
	}()
	return ch.Proc, ch.in, c.remember(name, ch.Proc)
}

// BuildJava compiles a source file without public classes against the dependencies of a pom.
// The program lacks the name of the main class.
func (c *Cluster) BuildJava(ctx context.Context, pom, source []byte) (Program, error) {
	deps, err := c.buildOnce(ctx, "pom.xml", pom, func(dir string) error { return copyDependencies(ctx, dir) })
	if err != nil {
		return Program{}, err
	}
	lib := jars{dir: deps}.classPath()
	classes, err := c.buildOnce(ctx, "Main.java", source, func(dir string) error {
		return tool(ctx, dir, "javac", "-proc:none", "-cp", lib, "Main.java")
	})
	args := slices.Concat(javaFlags, c.logging(), []string{"-Xmx512m", "-cp", classes + string(os.PathListSeparator) + lib})
	return Program{Path: "java", Args: args}, err
}

// BuildPython prepares a script that can import confluent_kafka.
func (c *Cluster) BuildPython(ctx context.Context, source []byte) (Program, error) {
	l, err := c.librdkafka(ctx)
	return Program{Path: l.path, Args: []string{"-c", string(source)}, Env: l.env}, err
}

// BuildPip prepares a script that can import the packages of a requirements.txt.
func (c *Cluster) BuildPip(ctx context.Context, requirements, source []byte) (Program, error) {
	dir, err := c.buildOnce(ctx, "requirements.txt", requirements, func(dir string) error {
		return tool(ctx, dir, "python3", "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target", "lib", "-r", "requirements.txt")
	})
	return Program{Path: "python3", Args: []string{"-c", string(source)}, Env: []string{"PYTHONPATH=" + filepath.Join(dir, "lib")}}, err
}

// BuildGo compiles a source file in a module of its own, so that its libraries stay out of ours.
func (c *Cluster) BuildGo(ctx context.Context, goMod, source []byte) (Program, error) {
	versioned := fmt.Appendf(nil, "%s\n// go.mod %x\n", source, sha256.Sum256(goMod))
	dir, err := c.buildOnce(ctx, "main.go", versioned, func(dir string) error {
		if err := os.WriteFile(filepath.Join(dir, "go.mod"), goMod, 0o644); err != nil {
			return err
		}
		return tool(ctx, dir, "go", "build", "-mod=mod", "-buildvcs=false", "-o", "program", "main.go")
	})
	return Program{Path: filepath.Join(dir, "program")}, err
}

// BuildSharedLibrary compiles a C source file for LD_PRELOAD, and returns its path.
func (c *Cluster) BuildSharedLibrary(ctx context.Context, source []byte) (string, error) {
	dir, err := c.buildOnce(ctx, "library.c", source, func(dir string) error {
		return tool(ctx, dir, "cc", "-shared", "-fPIC", "-o", "library.so", "library.c")
	})
	return filepath.Join(dir, "library.so"), err
}

//go:embed client/host.c
var hostSource []byte

// BuildHostPreload returns the path of a library for LD_PRELOAD. A process with it connects from the
// loopback address in CONSUMER_HOST, so that Kafka shows it on a host of its own.
func (c *Cluster) BuildHostPreload(ctx context.Context) (string, error) {
	return c.BuildSharedLibrary(ctx, hostSource)
}

// BuildNode prepares a script that can require the dependencies of a package.json.
func (c *Cluster) BuildNode(ctx context.Context, manifest, source []byte) (Program, error) {
	dir, err := c.buildOnce(ctx, "package.json", manifest, func(dir string) error {
		return tool(ctx, dir, "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts")
	})
	return Program{Path: "node", Args: []string{"-e", string(source)}, Env: []string{"NODE_PATH=" + filepath.Join(dir, "node_modules")}}, err
}

// buildOnce runs build in a cache folder that holds the file, unless that has succeeded
// for the same content before.
func (c *Cluster) buildOnce(ctx context.Context, file string, content []byte, build func(dir string) error) (string, error) {
	sum := sha256.Sum256(content)
	dir := filepath.Join(c.state.Cache, "programs", fmt.Sprintf("%x", sum[:6]))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("making the cache for %s: %w", file, err)
	}
	unlock, err := lockFile(ctx, filepath.Join(dir, "lock"))
	if err != nil {
		return "", err
	}
	defer unlock()
	mark := filepath.Join(dir, "built")
	if exists(mark) {
		return dir, nil
	}
	if err := os.WriteFile(filepath.Join(dir, file), content, 0o644); err != nil {
		return "", fmt.Errorf("writing %s: %w", file, err)
	}
	if err := build(dir); err != nil {
		return "", fmt.Errorf("building %s in %s: %w", file, dir, err)
	}
	return dir, os.WriteFile(mark, nil, 0o644)
}

// FreeAddr finds a loopback address for a program to listen on.
func FreeAddr() (string, error) {
	ports, err := freePorts(1)
	if err != nil {
		return "", err
	}
	return loopback(ports[0]), nil
}
