package database

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/posnet/posnet/pkg/program/terminal"
)

const (
	defaultTimeout = time.Minute
	// slowFactor is how many times longer than other transactions sums and migrations may take at first.
	slowFactor = 10
	// maxConnectionBytes bounds the file of a connection string.
	maxConnectionBytes = 64 << 10
)

// Target is a schema in a database.
type Target struct {
	Database, Schema string

	timeout     time.Duration // of a transaction
	slowTimeout time.Duration // of one that sums entries or migrates the schema

	connection string
	file       string // if set, it replaces connection at each attempt
}

// plainName matches the names of schemas that a query need not quote.
var plainName = regexp.MustCompile(`^[a-z_][a-z0-9_]{0,62}$`)

// NewTarget checks a connection string and the name of a schema. It connects to nothing.
func NewTarget(connection, schema string) (Target, error) {
	if !plainName.MatchString(schema) {
		return Target{}, fmt.Errorf("schema %q: use up to 63 lower-case letters, digits and underscores, not a digit first", schema)
	}
	config, err := configure(connection)
	if err != nil {
		return Target{}, err
	}

	target := Target{Database: cmp.Or(config.Database, config.User), Schema: schema, connection: connection}
	return target.WithTimeout(defaultTimeout), nil
}

// NewFileTarget is [NewTarget] for a connection string in a file. Each connection reads the file again, unless it is a pipe.
func NewFileTarget(file, schema string) (Target, error) {
	connection, err := readConnection(file)
	if err != nil {
		return Target{}, err
	}
	target, err := NewTarget(connection, schema)
	if err != nil {
		return Target{}, err
	}

	if info, err := os.Stat(file); err != nil || info.Mode().IsRegular() {
		target.file = file
	}
	return target, nil
}

// WithTimeout returns the target with another limit for each transaction. Sums and migrations may take ten times as long.
func (t Target) WithTimeout(timeout time.Duration) Target {
	t.timeout = min(timeout, longestTimeout)
	t.slowTimeout = min(slowFactor*t.timeout, longestTimeout)
	return t
}

// WithMoreTime returns the target with twice the limit for sums and migrations, whose time grows with the books.
func (t Target) WithMoreTime() Target {
	t.slowTimeout = min(2*t.slowTimeout, longestTimeout)
	return t
}

// currentConnection returns the connection string for the next attempt.
func (t Target) currentConnection() (string, error) {
	if t.file == "" {
		return t.connection, nil
	}
	return readConnection(t.file)
}

// hasFixedPassword reports whether only a restart can change the password: it is in no file.
func (t Target) hasFixedPassword() bool {
	usesService := os.Getenv("PGSERVICE") != "" || strings.Contains(t.connection, "service=")
	if t.file != "" || usesService {
		return false
	}

	config, err := parse(withParameter(t.connection, "passfile", os.DevNull))
	return err == nil && config.Password != ""
}

// readConnection returns the connection string in a file.
func readConnection(path string) (string, error) {
	content, err := readAtMost(path, maxConnectionBytes+1)
	if err != nil {
		return "", fmt.Errorf("read the file with the address of the database: %w", terminal.HideSecret(err))
	}
	if len(content) > maxConnectionBytes {
		return "", fmt.Errorf("the file with the address of the database has more than %d bytes", maxConnectionBytes)
	}

	connection := strings.TrimSpace(strings.TrimPrefix(string(content), "\ufeff"))
	if connection == "" {
		return "", errors.New("the file with the address of the database is empty")
	}
	return connection, nil
}

func readAtMost(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, limit))
}
