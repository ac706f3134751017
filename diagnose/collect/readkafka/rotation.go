package readkafka

import (
	"cmp"
	"errors"
	"log/slog"
	"os"
	"sync"
)

// rotating holds settings that are read again for each connection. While their file is gone or half written, the last
// good ones hold.
type rotating[T any] struct {
	file string
	read func(last T) (T, error)
	log  *slog.Logger

	mu      sync.Mutex
	last    T
	failing bool
}

// followFile returns a function that gives the present settings. A pipe can be read only once, so its settings stay.
func followFile[T any](file string, first T, log *slog.Logger, read func(last T) (T, error)) func() T {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return func() T { return first }
	}
	return (&rotating[T]{file: file, read: read, log: cmp.Or(log, slog.New(slog.DiscardHandler)), last: first}).load
}

func (r *rotating[T]) load() T {
	r.mu.Lock()
	defer r.mu.Unlock()

	fresh, err := r.read(r.last)
	if err == nil {
		r.last = fresh
	} else if !r.failing {
		r.log.Warn("a file of the Kafka login could not be read again; what it held before is used", "file", r.file, "error", err)
	}

	r.failing = err != nil
	return r.last
}

// followSASL follows the user and the secrets of a command config.
func (c Config) followSASL(log *slog.Logger) func() SASLConfig {
	return followFile(c.CommandConfig, c.SASL, log, func(last SASLConfig) (SASLConfig, error) {
		f, err := readClientFile(c.CommandConfig)
		if err != nil {
			return last, err
		}

		s := f.takeSASL()

		// A new provider's secret must not go to the old one.
		if len(f.errs) == 0 && (s.Mechanism != last.Mechanism || s.OAuth.TokenURL != last.OAuth.TokenURL) {
			return last, errors.New("another SASL mechanism or token endpoint needs a restart")
		}

		return s, errors.Join(f.errs...)
	})
}

// followTLS follows the roots and the key store. How strictly brokers are checked stays as it was at the start.
func (c Config) followTLS(log *slog.Logger) (func() tlsSettings, error) {
	first, err := c.TLS.loadSettings()
	if c.TLS.loaded == nil {
		return followFile(c.TLS.CAFile, first, log, func(s tlsSettings) (_ tlsSettings, err error) {
			s.roots, err = loadRoots(c.TLS.CAFile)
			return s, err
		}), err
	}

	return followFile(c.CommandConfig, first, log, func(s tlsSettings) (tlsSettings, error) {
		f, err := readClientFile(c.CommandConfig)
		if err != nil {
			return s, err
		}

		f.takeRoots(&s)
		f.takeIdentity(&s)

		return s, errors.Join(f.errs...)
	}), err
}
