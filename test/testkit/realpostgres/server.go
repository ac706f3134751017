// Package realpostgres runs a real PostgreSQL server for tests, on loopback, with its data
// in a temporary folder. It wants Debian's package postgresql, or the programs in PATH.
package realpostgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver "pgx"
)

// Password is that of the server's one user.
const Password = "a-password-for-tests"

const name = "kafka_oncall"

// Server is one running server.
type Server struct {
	Addr string
	dir  string
	run  *exec.Cmd
	log  string
	next int
}

// Start makes an empty server and waits until it answers. It runs until Stop, or until the
// context ends.
func Start(ctx context.Context) (*Server, error) {
	// Not below a test's own folder: other users may not look into that, and PostgreSQL
	// refuses to run as root.
	dir, err := os.MkdirTemp("", "postgres")
	if err != nil {
		return nil, err
	}
	s := &Server{dir: dir, log: filepath.Join(dir, "log")}
	if err := s.start(ctx); err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

func (s *Server) start(ctx context.Context) error {
	bin, err := programs()
	if err != nil {
		return err
	}
	as, err := notRoot()
	if err != nil {
		return err
	}
	password := filepath.Join(s.dir, "password")
	if err := os.WriteFile(password, []byte(Password), 0o600); err != nil {
		return err
	}
	if as.Credential != nil {
		for _, path := range []string{s.dir, password} {
			if err := os.Chown(path, int(as.Credential.Uid), int(as.Credential.Gid)); err != nil {
				return err
			}
		}
	}
	data := filepath.Join(s.dir, "data")
	create := exec.CommandContext(ctx, filepath.Join(bin, "initdb"), "--no-sync", "--auth=scram-sha-256", "--encoding=UTF8", "--no-locale",
		"--username="+name, "--pwfile="+password, "--pgdata="+data)
	create.SysProcAttr, create.Dir = as, s.dir
	if out, err := create.CombinedOutput(); err != nil {
		return fmt.Errorf("making a PostgreSQL: %w\n%s", err, out)
	}
	var free net.ListenConfig
	ln, err := free.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	s.Addr = ln.Addr().String()
	ln.Close()
	_, port, _ := net.SplitHostPort(s.Addr)
	log, err := os.Create(s.log)
	if err != nil {
		return err
	}
	defer log.Close()
	s.run = exec.CommandContext(ctx, filepath.Join(bin, "postgres"), "-D", data, "-h", "127.0.0.1", "-p", port, "-k", "", "-F")
	s.run.SysProcAttr, s.run.Dir, s.run.Stdout, s.run.Stderr = as, s.dir, log, log
	if err := s.run.Start(); err != nil {
		s.run = nil
		return err
	}
	return s.wait(ctx)
}

// wait returns when the server answers.
func (s *Server) wait(ctx context.Context) error {
	db, err := sql.Open("pgx", s.URL("postgres", Password))
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for {
		err := db.PingContext(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			text, _ := os.ReadFile(s.log)
			return fmt.Errorf("PostgreSQL does not answer: %w\n%s", err, text)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// URL is a database's address; the password may be "".
func (s *Server) URL(database, password string) string {
	u := url.URL{Scheme: "postgres", Host: s.Addr, Path: database, User: url.User(name), RawQuery: "sslmode=disable"}
	if password != "" {
		u.User = url.UserPassword(name, password)
	}
	return u.String()
}

// Database makes an empty database and returns its address, without the password.
func (s *Server) Database(ctx context.Context) (string, error) {
	db, err := sql.Open("pgx", s.URL("postgres", Password))
	if err != nil {
		return "", err
	}
	defer func() { _ = db.Close() }()
	s.next++
	fresh := "test" + strconv.Itoa(s.next)
	if _, err := db.ExecContext(ctx, "CREATE DATABASE "+fresh); err != nil {
		return "", fmt.Errorf("making a database: %w", err)
	}
	return s.URL(fresh, ""), nil
}

// Stop ends the server and removes its data.
func (s *Server) Stop() error {
	if s.run != nil {
		_ = s.run.Process.Signal(syscall.SIGINT) // without waiting for its clients
		_ = s.run.Wait()
		s.run = nil
	}
	return os.RemoveAll(s.dir)
}

// programs finds the folder with initdb and postgres.
func programs() (string, error) {
	if path, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(path), nil
	}
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if err != nil || len(found) == 0 {
		return "", errors.New("there is no PostgreSQL here: install Debian's package postgresql")
	}
	return filepath.Dir(found[len(found)-1]), nil
}

// notRoot is what a process needs to run as another user than root.
func notRoot() (*syscall.SysProcAttr, error) {
	as := &syscall.SysProcAttr{}
	if os.Getuid() != 0 {
		return as, nil
	}
	u, err := user.Lookup("postgres")
	if err != nil {
		if u, err = user.Lookup("nobody"); err != nil {
			return nil, err
		}
	}
	uid, err := strconv.ParseUint(u.Uid, 10, 32)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.ParseUint(u.Gid, 10, 32)
	if err != nil {
		return nil, err
	}
	as.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	return as, nil
}
