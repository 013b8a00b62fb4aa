package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"regexp"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const (
	oldestServer   = 14 // the first version of PostgreSQL with standard function bodies
	connectTimeout = 10 * time.Second
	closeTimeout   = 5 * time.Second
)

// ErrRefused means that the database or its schema does not suit this export.
var ErrRefused = errors.New("cannot export to this database")

// Target is a schema in a database.
type Target struct {
	Database, Schema string

	config *pgx.ConnConfig
}

// plainName matches the names of schemas that a query need not quote.
var plainName = regexp.MustCompile(`^[a-z_][a-z0-9_]{0,62}$`)

// NewTarget checks a connection string and the name of a schema. It connects to nothing.
func NewTarget(connection, schema string) (Target, error) {
	if !plainName.MatchString(schema) {
		return Target{}, fmt.Errorf("schema %q: use up to 63 lower-case letters, digits and underscores, not a digit first", schema)
	}

	config, err := pgx.ParseConfig(connection)
	if err != nil || isMisread(config, connection) {
		// The error of pgx quotes the string, and cannot hide the password in a malformed one.
		return Target{}, errors.New("the address of the database is invalid, or names a file that cannot be read: " +
			"write it like postgres://user:password@host/database, and percent-encode the special characters of a password")
	}
	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, connectTimeout)
	config.RuntimeParams["application_name"] = cmp.Or(config.RuntimeParams["application_name"], "posnet export")
	config.RuntimeParams["client_encoding"] = "UTF8"

	return Target{Database: cmp.Or(config.Database, config.User), Schema: schema, config: config}, nil
}

// isMisread reports whether a part of a password may have been taken for a host, a database or a setting, which logs and
// metrics show. That happens to a password with an unencoded @ or /, and to a URL with another scheme.
func isMisread(config *pgx.ConnConfig, connection string) bool {
	hosts := []string{config.Host}
	for _, fallback := range config.Fallbacks {
		hosts = append(hosts, fallback.Host)
	}
	for _, host := range hosts {
		isSocket := strings.HasPrefix(host, "/")
		if !isSocket && strings.Contains(host, "@") {
			return true
		}
	}

	for setting := range config.RuntimeParams {
		if strings.ContainsAny(setting, "@:/") {
			return true
		}
	}

	isUnencoded := strings.Contains(connection, "/"+config.Database)
	return isUnencoded && strings.Contains(config.Database, "@")
}

// Books is a connection to a schema. It is not safe for concurrent use.
type Books struct {
	conn    *pgx.Conn
	schema  string
	state   State
	numbers numbers
}

// Connect opens a connection. It changes nothing in the database.
func Connect(ctx context.Context, to Target) (*Books, error) {
	conn, err := pgx.ConnectConfig(ctx, to.config)
	if err != nil {
		return nil, fmt.Errorf("connect to the database: %w", err)
	}

	b := &Books{conn: conn, schema: to.Schema, numbers: newNumbers()}
	if err := b.prepareSession(ctx); err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

func (b *Books) prepareSession(ctx context.Context) error {
	var version int
	var encoding string
	const settings = `SELECT current_setting('server_version_num')::integer / 10000, current_setting('server_encoding')`
	if err := b.conn.QueryRow(ctx, settings).Scan(&version, &encoding); err != nil {
		return fmt.Errorf("read the settings of the database: %w", err)
	}
	if version < oldestServer {
		return fmt.Errorf("%w: it runs PostgreSQL %d, and %d or newer is required", ErrRefused, version, oldestServer)
	}
	if encoding != "UTF8" {
		return fmt.Errorf("%w: its encoding is %s, and memos need UTF8", ErrRefused, encoding)
	}

	// Keepalives release the lock of an exporter whose machine has failed within a minute, instead of two hours.
	// Compiling a query just in time takes longer than any of the exporter's queries.
	_, err := b.conn.Exec(ctx, `
		SET search_path = `+pgx.Identifier{b.schema}.Sanitize()+`;
		SET tcp_keepalives_idle = 20;
		SET tcp_keepalives_interval = 10;
		SET tcp_keepalives_count = 3;
		SET tcp_user_timeout = 60000;
		SET jit = off`)
	if err != nil {
		return fmt.Errorf("configure the connection to the database: %w", err)
	}
	return nil
}

// TryLock makes this connection the only exporter of its schema until it closes. It returns false if there is another.
func (b *Books) TryLock(ctx context.Context) (locked bool, err error) {
	key := fnv.New64a() // every release must compute the same key
	_, _ = key.Write([]byte("posnet export " + b.schema))

	err = b.conn.QueryRow(ctx, `SELECT pg_try_advisory_lock($1)`, int64(key.Sum64())).Scan(&locked)
	if err != nil {
		return false, fmt.Errorf("lock the schema: %w", err)
	}
	return locked, nil
}

// Close ends the connection, which releases the lock.
func (b *Books) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	_ = b.conn.Close(ctx) // the socket is closed in any case
}

// permanentClasses are the classes of SQLSTATE that need a person.
var permanentClasses = map[string]bool{
	"22": true, // invalid data
	"23": true, // a constraint is violated
	"28": true, // wrong user or password
	"3D": true, // no such database
	"3F": true, // no such schema
	"42": true, // a missing privilege, or objects that differ from the layout
}

// IsPermanent reports whether an error of this package would occur again with a new connection.
func IsPermanent(err error) bool {
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return permanentClasses[server.Code[:min(2, len(server.Code))]]
	}
	return errors.Is(err, ErrRefused)
}
