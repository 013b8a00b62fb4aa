package database

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	oldestServer = 14 // the first version of PostgreSQL with standard function bodies
	closeTimeout = 5 * time.Second
)

// Books is a connection to a schema. It is not safe for concurrent use.
type Books struct {
	conn     *pgx.Conn
	target   Target
	isPooled bool // see [Books.IsPooled]
	// backend is the server's process that may hold the lock. Behind a pooler, each locked transaction replaces it.
	backend Backend
	role    string // whose privileges the connection has

	// [Books.Load] or [Books.Create] sets the fields below. After an error they may be outdated: close the connection.

	// state mirrors the table export_state after this connection's last write.
	state State
	// version is that of the books after this connection's last write. A transaction that finds another one fails.
	version Version
	// numbers is valid only for the books of that version.
	numbers numbers
	// hasAdditions means that the schema has layouts/001-additions.sql and 001-guard.sql.
	hasAdditions bool
	// keepsLosses means that it has layouts/001-losses.sql.
	keepsLosses bool
	// guardsPeriods means that it has layouts/001-seen.sql.
	guardsPeriods bool
	// losses are those of [Books.Losses]. Without keepsLosses, they last only as long as the connection.
	losses api.Losses
}

// Connect opens a connection to the first host that accepts writes. It changes nothing in the database.
func Connect(ctx context.Context, to Target) (*Books, error) {
	connection, err := to.currentConnection()
	if err != nil {
		return nil, err
	}
	config, err := configure(connection)
	if err != nil {
		return nil, err
	}

	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil && allowsPlainText(config) {
		err = optionalTLSError{err}
	}
	if sqlState(err) == wrongPassword && to.hasFixedPassword() {
		return nil, Unreachable(fmt.Errorf("%w: %w", ErrRefused, err))
	}
	if err != nil {
		return nil, Unreachable(fmt.Errorf("%w: %w", ErrConnect, err))
	}

	b := &Books{conn: conn, target: to, numbers: newNumbers()}
	if err := b.transact(ctx, to.timeout, b.examineServer); err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

func (b *Books) examineServer(ctx context.Context, tx pgx.Tx) error {
	var (
		version  int
		encoding string
		backend  Backend
	)
	err := tx.QueryRow(ctx, `
		SELECT current_setting('server_version_num')::integer / 10000, current_setting('server_encoding'), pg_backend_pid(),
		       coalesce((SELECT backend_start FROM pg_stat_activity WHERE pid = pg_backend_pid()), now()), current_user`,
	).Scan(&version, &encoding, &backend.pid, &backend.since, &b.role)
	if err != nil {
		return fmt.Errorf("read the settings of the database: %w", err)
	}
	if version < oldestServer {
		return fmt.Errorf("%w: it runs PostgreSQL %d, and %d or newer is required", ErrRefused, version, oldestServer)
	}
	if encoding != "UTF8" {
		return fmt.Errorf("%w: its encoding is %s, and memos need UTF8", ErrRefused, encoding)
	}

	// A pooler invents the process id that it announces, because cancellations must reach the pooler.
	b.isPooled = backend.pid != b.conn.PgConn().PID()
	if !b.isPooled {
		b.backend = backend
	}
	return nil
}

// IsPooled reports whether the connection leads to a pooler, whose connections to the server also serve other programs.
func (b *Books) IsPooled() bool { return b.isPooled }

// Close ends the connection, which releases the lock.
func (b *Books) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	_ = b.conn.Close(ctx) // the socket is closed in any case
}

// ErrConnect means that no connection to the database could be opened.
var ErrConnect = errors.New("connect to the database")

// Unreachable marks an error whose remedy is in the database or in its URL.
func Unreachable(err error) error {
	return termination.With(err, termination.Reason{Code: termination.NoDatabase})
}

// ErrRefused means that the database or its schema does not suit this export, or that it refuses a password that is in no file.
var ErrRefused = errors.New("cannot export to this database")

// Codes of SQLSTATE.
const (
	wrongPassword   = "28P01"
	noPrivilege     = "42501"
	undefinedTable  = "42P01"
	stillReferenced = "23503" // by a foreign key
)

// permanentClasses are the classes of SQLSTATE whose cause an administrator must remove.
var permanentClasses = map[string]bool{
	"22": true, // invalid data
	"28": true, // wrong user or password
	"3D": true, // no such database
	"3F": true, // no such schema
	"42": true, // a missing privilege, or objects that differ from the layout
}

// IsPermanent reports whether an error of this package would occur again with a new connection.
func IsPermanent(err error) bool {
	code := sqlState(err)
	if code == undefinedTable {
		return false // a restore has just dropped it
	}
	return permanentClasses[code[:min(2, len(code))]] || errors.Is(err, ErrRefused)
}

// sqlState returns the code of an error of the server, and "" for other errors.
func sqlState(err error) string {
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return server.Code
	}
	return ""
}
