package database

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"time"

	"github.com/jackc/pgx/v5"
)

// errLocked means that another connection has the lock of the schema.
var errLocked = errors.New("another exporter has locked the schema")

// lockKey is the advisory lock of the schema. Every release must compute the same key.
func (b *Books) lockKey() int64 {
	key := fnv.New64a()
	_, _ = key.Write([]byte("posnet export " + b.target.Schema))
	return int64(key.Sum64())
}

// lockTransaction takes the lock until the end of a transaction. That always succeeds after [Books.TryLock].
func (b *Books) lockTransaction(ctx context.Context, tx pgx.Tx) error {
	var locked bool
	var backend Backend
	const query = `SELECT pg_try_advisory_xact_lock($1), pg_backend_pid(), now()`
	if err := tx.QueryRow(ctx, query, b.lockKey()).Scan(&locked, &backend.pid, &backend.since); err != nil {
		return fmt.Errorf("lock the schema: %w", err)
	}
	if !locked {
		return errLocked
	}

	if b.isPooled {
		b.backend = backend
	}
	return nil
}

// TryLock makes this connection the only exporter of its schema until it closes. It returns false if there is another.
// Do not call it behind a pooler, where the lock would outlive the connection.
func (b *Books) TryLock(ctx context.Context) (locked bool, err error) {
	// These settings release the lock of an exporter whose machine has failed, or whose proxy keeps a dead connection.
	idleLimit := max(2*b.target.timeout, time.Minute)
	settings := fmt.Sprintf(`
		SET tcp_keepalives_idle = 20;
		SET tcp_keepalives_interval = 10;
		SET tcp_keepalives_count = 3;
		SET tcp_user_timeout = 60000;
		SET idle_session_timeout = %d`, idleLimit.Milliseconds())

	err = b.transact(ctx, b.target.timeout, func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, settings); err != nil {
			return err
		}
		return tx.QueryRow(ctx, `SELECT pg_try_advisory_lock($1)`, b.lockKey()).Scan(&locked)
	})
	if err != nil {
		return false, fmt.Errorf("lock the schema: %w", err)
	}
	return locked, nil
}

// Backend is the process of the server in which a connection may have the lock.
type Backend struct {
	pid   uint32    // 0: none
	since time.Time // when the process began; behind a pooler, when the transaction did
}

// Backend returns what [Books.EndAbandoned] needs after this connection has closed.
func (b *Books) Backend() Backend { return b.backend }

// EndAbandoned ends the backend of an earlier connection of this exporter, if the server has not noticed that it was
// closed. Otherwise the exporter would wait for its own lock.
func (b *Books) EndAbandoned(ctx context.Context, old Backend) error {
	if old.pid == 0 {
		return nil
	}

	const query = `SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_activity WHERE pid = $1 AND $2 IN (backend_start, xact_start)`
	err := b.transact(ctx, b.target.timeout, func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, query, old.pid, old.since)
		return err
	})
	if err != nil && sqlState(err) != noPrivilege { // without the privilege, the timeouts of the server end it
		return fmt.Errorf("end the previous connection: %w", err)
	}
	return nil
}

// Activity is what an exporter can see of another one without disturbing it.
type Activity struct {
	IsLocked bool // another connection has the lock
	HasBooks bool // if false, the fields below are zero

	Height        uint64
	ExportedUntil time.Time
	row           string // as in [Version]
}

// IsAt reports whether the books have not been written since they had a version.
func (a Activity) IsAt(v Version) bool { return a.row == v.row }

// Follows reports whether the books have been written since an earlier look at them.
func (a Activity) Follows(earlier Activity) bool { return earlier.HasBooks && a.row != earlier.row }

// Watch looks at the schema without its lock. Every layout must keep the columns that it reads.
func (b *Books) Watch(ctx context.Context) (a Activity, err error) {
	err = b.transact(ctx, b.target.timeout, func(ctx context.Context, tx pgx.Tx) error {
		var exists bool
		err := tx.QueryRow(ctx, `
			SELECT to_regclass('export_state') IS NOT NULL, EXISTS (
				SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database
				WHERE locktype = 'advisory' AND datname = current_database() AND pid <> pg_backend_pid()
				  AND (classid::bigint << 32 | objid::bigint) = $1 AND objsubid = 1)`,
			b.lockKey()).Scan(&exists, &a.IsLocked)
		if err != nil || !exists {
			return err
		}

		err = tx.QueryRow(ctx, `SELECT xmin::text, height, exported_until FROM export_state`).Scan(&a.row, &a.Height, &a.ExportedUntil)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		a.HasBooks = true
		return err
	})
	if err != nil {
		return Activity{}, fmt.Errorf("look for another exporter: %w", err)
	}
	return a, nil
}
