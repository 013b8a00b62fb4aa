package database

import (
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// allowsPlainText reports whether a host is tried without TLS, as with the default sslmode, prefer.
func allowsPlainText(config *pgx.ConnConfig) bool {
	return slices.ContainsFunc(attemptsOf(config), func(attempt *pgconn.FallbackConfig) bool {
		return attempt.TLSConfig == nil && !isSocket(attempt.Host)
	})
}

// optionalTLSError is the error of a connection that needs no TLS. Its text, in which pgx has a line for each attempt,
// leaves out that a server offers none.
type optionalTLSError struct{ cause error }

func (e optionalTLSError) Error() string {
	const separator = "\n\t"
	lines := slices.DeleteFunc(strings.Split(e.cause.Error(), separator), func(line string) bool {
		return strings.HasSuffix(line, "server refused TLS connection")
	})
	if len(lines) < 2 { // the first line has no cause
		return e.cause.Error()
	}
	return strings.Join(lines, separator)
}

func (e optionalTLSError) Unwrap() error { return e.cause }
